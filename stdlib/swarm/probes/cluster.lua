-- Reads the engines, managers, nodes and services of a swarm, and finds out whether the swarm has its quorum. The sources are GET /version, /info, /nodes,
-- /swarm, /services, /tasks and /networks/bridge, and the files of the engines if quorate can read them.

local with_engine = library "docker/nodes".with_engine
local address = library "common/address"
local places, service_state = library "swarm/places", library "swarm/service_state"

-- ---- engines ------------------------------------------------------------------------------------------------------

-- The size of a manager's newest Raft snapshot; 0 before the first snapshot. A file name consists of the Raft term and index, both with a fixed width. So the
-- last name belongs to the newest snapshot (https://github.com/moby/swarmkit/issues/3113).
local function read_snapshot_size(ctx, name, e)
  if e.swarm_dir ~= "present" then return unobserved("quorate cannot read files on the leader " .. name) end
  local folder = e.root_dir .. "/swarm/raft/snap-v3-encrypted"
  local names, why = ctx.list(name, folder)
  if not names then return unobserved(name .. ": " .. tostring(why)) end
  names = filter(names, function(file) return string.find(file, "%.snap$") ~= nil end)
  if #names == 0 then return 0 end
  local bytes, problem = ctx.size(name, folder .. "/" .. names[#names])
  return bytes or unobserved(name .. ": " .. problem)
end

-- Different engines with the same node ID are clones. But one engine can also have two names in the site. The ID of the network `bridge` shows whether two
-- answers come from one engine, because each start of an engine creates this network with a new ID (seen on Docker Engine 20.10.24). If an engine does not
-- return this network, it counts as a clone. → { [node ID] = names }, or nil if there are no clones
local function read_clones(ctx, engines)
  local by_id, r = {}, {}
  for name, e in pairs(engines) do
    if e.answers and e.node_id then
      by_id[e.node_id] = by_id[e.node_id] or list{}
      by_id[e.node_id][#by_id[e.node_id] + 1] = name
    end
  end
  for id, names in pairs(by_id) do
    local starts = {}
    for _, name in ipairs(#names > 1 and names or list{}) do
      local bridge = ctx.docker(name):get("/networks/bridge", { timeout = 25 })
      starts[bridge.ok and bridge.body.Id or name] = true
    end
    if count(starts) > 1 then r[id] = names end
  end
  return next(r) ~= nil and r or nil
end

-- Sets `started` for each manager. Each start of an engine creates the network `bridge` again, unless live-restore keeps
-- containers running, which a swarm does not allow (seen on Docker Engine 28.5.2).
local function read_start_times(ctx, engines)
  ctx.all(map(filter(engines, "control"), function(e, name)
    return function()
      local bridge = ctx.docker(name):get("/networks/bridge", { timeout = 10 })
      e.started = bridge.ok and swarm.parse_time(bridge.body.Created) or nil
    end
  end))
end

-- ---- records --------------------------------------------------------------------------------------------------------

-- Returns two maps whose values are the names of nodes in the site:
-- - ids: by the node ID that its engine reports
-- - hosts: by its address in the site, by the hosts in its engine's URLs, or else by the addresses of a machine that is in
--   no swarm; false if several nodes share the address
local function read_names(ctx, engines)
  local r = { ids = copy(lib.engine_names{ engines = engines }), hosts = {} }
  local function add(addr, name)
    local host = address.host_key(addr)
    if host then r.hosts[host] = (r.hosts[host] == nil or r.hosts[host] == name) and name end
  end
  for name, e in pairs(engines) do
    local id = e.stored_id or e.local_state == "inactive" and (e.startup or {}).node_id
    if id then r.ids[id] = r.ids[id] or name end
  end
  for name, node in pairs(ctx.nodes) do
    add(node.address, name)
    for _, host in ipairs(node.hosts or {}) do add(host, name) end
  end
  local in_site = copy(r.hosts)
  local machines = filter(engines, "machine") -- a comparison rules out the addresses that each machine has, such as 127.0.0.1
  for name, e in pairs(count(machines) > 1 and machines or {}) do
    for _, addr in ipairs(e.machine.addresses) do add(addr, e.local_state == "inactive" and name) end
  end
  for host, name in pairs(in_site) do r.hosts[host] = name end
  return r
end

-- The name of a record in the site, or nil. If an engine reports the ID of the record, the result is the name of this engine. Otherwise, the function looks for
-- an engine at the record's address. It ignores this engine if the engine's own record has another address. The function does not use host names, because
-- machines can share them. `addresses`: the addresses of all records, by ID.
local function name_of(names, engines, id, addresses)
  if names.ids[id] then return names.ids[id] end
  local host = address.host_key(addresses[id])
  local name = host and names.hosts[host]
  if name and not engines[name] then -- the node has no `engine`, but the swarm says that it is a member
    engines[name] = { answers = false, why = "the site has no URL for its engine", site_address = host }
  end
  local e = name and engines[name]
  local theirs = e and e.answers and e.node_id and addresses[e.node_id]
  return (not theirs or address.same_host(theirs, addresses[id])) and name or nil
end

-- Sets `shared_host` and `alias`, so that no label names two machines. A new machine can have taken the name of a lost one.
local function mark_shared(records, names, engines)
  local first, users = {}, {}
  for id, r in pairs(records) do
    local other, host = r.host and first[r.host], address.host_key(r.addr)
    if other then r.shared_host, records[other].shared_host = true, true end
    if r.host then first[r.host] = id end
    if host then users[host] = (users[host] or 0) + 1 end
  end
  for _, r in pairs(filter(records, function(one) return not one.name end)) do
    local host = address.host_key(r.addr)
    if r.host and engines[r.host] then r.shared_host = true end
    r.alias = host and users[host] == 1 and names.hosts[host] == nil and address.host(r.addr) or nil
  end
end

-- Why a record is a ghost, or nil. A record is a ghost if the engine of its machine has another node ID now, or is in no swarm.
local function ghost_why(engines, id, record)
  local e = record.name and engines[record.name]
  if not e or not e.answers or e.node_id == id then return nil end
  local returns_with_restart = (e.startup or {}).node_id == id and (record.in_raft or record.role == "worker")
  if e.local_state == "inactive" and returns_with_restart then return nil end
  return e.node_id and record.name .. " has the node ID " .. e.node_id .. " now" or e.local_state == "inactive" and record.name .. " is in no swarm" or nil
end

local function read_nodes(names, engines, raw)
  local nodes, addresses = {}, {}
  for _, n in ipairs(raw) do addresses[n.ID] = address.host(n.ManagerStatus and n.ManagerStatus.Addr) or address.host(n.Status and n.Status.Addr) end
  for _, n in ipairs(raw) do
    local m, status, spec = n.ManagerStatus, n.Status or {}, n.Spec or {}
    local host = n.Description and n.Description.Hostname
    if host == "" then host = nil end
    nodes[n.ID] = { name = name_of(names, engines, n.ID, addresses), host = host, role = spec.Role, in_raft = m ~= nil,
                    state = status.State or "unknown", availability = spec.Availability or "active", labels = copy(spec.Labels or {}),
                    addr = addresses[n.ID], message = status.Message ~= "" and status.Message or nil }
    if not nodes[n.ID].name then nodes[n.ID].version = n.Description and n.Description.Engine and
      n.Description.Engine.EngineVersion end
  end
  mark_shared(nodes, names, engines)
  for id, n in pairs(nodes) do
    n.why = ghost_why(engines, id, n)
    n.ghost = n.why ~= nil
  end
  return nodes
end

-- ---- the state -------------------------------------------------------------------------------------------------------

-- The members of Raft: the leader's list or, without a leader, the members that the engines list.
local function read_managers(names, engines, main)
  local managers = {}
  local ids = {}
  if main then
    for id, n in pairs(main.members) do ids[id] = n.ManagerStatus.Addr end
  else
    ids = copy(lib.believed(engines))
    for _, e in pairs(engines) do
      if e.answers and e.control and e.node_id and not ids[e.node_id] then ids[e.node_id] = e.address end
    end
  end
  for id, addr in pairs(ids) do
    local record = main and main.members[id]
    local host = record and record.Description and record.Description.Hostname
    local name = name_of(names, engines, id, ids)
    local e = name and engines[name]
    local mine = e ~= nil and e.answers and e.node_id == id
    managers[id] = { name = name, host = host or (mine and e.host) or nil, addr = addr, answers = mine and e.control,
                     reachability = record and record.ManagerStatus.Reachability or "unknown", in_raft = true,
                     members = mine and keys(e.members) or list{}, leader = mine and e.leader or nil }
    -- If a manager leaves by force and joins again at the same address, the leader lists the old member as down and reachable (seen on Docker Engine
    -- 20.10.24). The old member has no vote any more.
    if record and (record.Status or {}).State == "down" and e and e.answers and e.node_id and not mine then managers[id].reachability = "unreachable" end
  end
  mark_shared(managers, names, engines)
  return managers
end

-- Chooses a leader whose majority is proved. Otherwise, chooses the leader that most managers name.
local function choose_leader(leaders)
  local best
  for id, l in pairs(leaders) do
    local b = best and leaders[best]
    if not b or (l.proved and not b.proved) or (l.proved == b.proved and #l.named_by > #b.named_by) then best = id end
  end
  return best
end

-- Sets `leaders`. Also sets `split` if the swarms of two leaders have the same cluster ID, or if neither cluster ID is known.
local function read_leaders(names, s, leaders, main_id)
  local ours = main_id and s.engines[leaders[main_id].named_by[1]].cluster_id
  for id, l in pairs(leaders) do
    s.leaders[id] = { name = names.ids[id], named_by = l.named_by }
    if main_id and id ~= main_id and s.engines[l.named_by[1]].cluster_id == ours then s.split = true end
  end
end

local function read_autolock(s)
  for _, e in pairs(s.engines) do
    local locked = e.answers and seen(e, "key_locked")
    if e.answers and (e.local_state == "locked" or locked == true) then return "on" end -- one encrypted key proves autolock
    if e.answers and e.control and locked == false then s.cluster.autolock = "off" end
  end
  return s.cluster.autolock
end

-- An engine that has missed a rotation of the CA stays pending, and reports no error (seen on Docker Engine 20.10.24).
-- `settings`: the answer to GET /swarm.
local function mark_old_roots(ctx, engines, nodes, settings)
  local root = string.gsub((settings.TLSInfo or {}).TrustRoot or "", "%s", "")
  if root == "" or settings.RootRotationInProgress then return end
  local pending = filter(engines, function(e)
    return e.local_state == "pending" and e.swarm_dir == "present" and nodes[e.node_id or ""] ~= nil
  end)
  ctx.all(map(pending, function(e, name)
    return function()
      local own = ctx.read(name, e.root_dir .. "/swarm/certificates/swarm-root-ca.crt", 65536)
      e.has_old_root = own and not string.find(string.gsub(own, "%s", ""), root, 1, true) or nil
    end
  end))
end

-- Reads the members of Raft, the nodes, the services and the settings of the swarm of the leader `id`. `l`: this leader, from swarm.observe_leadership. → the
-- parts of the state that describe one swarm
local function read_swarm(ctx, names, engines, id, l)
  local voice = find(l.named_by, function(name) return engines[name].node_id == id end) or l.named_by[1]
  local r = { cluster = { autolock = "unknown", id = engines[voice].cluster_id } }
  r.places = places.read_all(ctx.docker(voice), ctx.now())
  for name, place in pairs(places.all(r)) do -- the address of an old record can be out of date
    if engines[name] and place.node_id then names.ids[place.node_id] = names.ids[place.node_id] or name end
  end
  r.managers = read_managers(names, engines, l)
  r.nodes = read_nodes(names, engines, l.nodes)
  local services, raw = service_state.read(ctx, voice, engines, r.nodes, l.nodes, places.all(r))
  raw = raw or { services = {}, tasks = {} }
  r.services, raw.nodes = services, l.nodes
  r.gossip_gap = library "swarm/gossip".read(ctx, voice, engines, r, raw)
  library "swarm/firewall".read_all(ctx, engines, r, raw, ctx.now() + (seen(engines[voice], "clock_offset_ms") or 0))
  r.overlay_traffic = library "swarm/overlay_traffic".read(ctx, engines, r.nodes, raw.tasks)
  r.duplicate_addresses = library "swarm/duplicate_addresses".read(ctx, voice, r)
  local got = ctx.docker(voice):get("/swarm", { timeout = 20 })
  if got.ok then
    mark_old_roots(ctx, engines, r.nodes, got.body)
    local encryption = got.body.Spec and got.body.Spec.EncryptionConfig or {}
    r.cluster.autolock = encryption.AutoLockManagers and "on" or "off"
    r.cluster.id, r.cluster.custom_ca = got.body.ID, swarm.has_custom_ca(got.body) or nil
    local created = swarm.parse_time(got.body.CreatedAt)
    r.cluster.created = created and created - (seen(engines[voice], "clock_offset_ms") or 0)
    r.cluster.data_path_port = not contains({ 0, 4789 }, got.body.DataPathPort) and got.body.DataPathPort or nil
  end
  return r
end

local function votes(l) return l.votes .. " of " .. count(l.members) .. " managers answer, and name the same leader" end

-- The swarms of the other leaders, by the ID of the leader; nil if there are none.
local function read_others(ctx, names, engines, leaders, main_id)
  local r = {}
  for id, l in pairs(leaders) do
    if id ~= main_id then
      r[id] = read_swarm(ctx, names, engines, id, l)
      lib.recount(r[id], votes(l))
      if not l.proved then r[id].quorum.held = unobserved("too few managers name " .. (names.ids[id] or id) .. " as their leader to prove its majority") end
    end
  end
  return next(r) ~= nil and r or nil
end

local function run(ctx)
  local engines = ctx.all(map(with_engine(ctx.nodes), function(_, name)
    return function() return swarm.read_engine(ctx, name) end
  end))
  library "swarm/own_addresses".read(ctx, engines)
  library "swarm/startup".read_all(ctx, engines)
  library "swarm/data_root".read_all(ctx, engines)
  local found = ctx.all{ leadership = function() return swarm.observe_leadership(ctx, engines) end,
                         containers = function() library "swarm/running".read_all(ctx, engines) end }.leadership
  for name, v in pairs(found.views) do
    engines[name].leader = v.leader
    engines[name].error = engines[name].error or (not v.leader and v.why) or nil
  end
  local leader = found.held == true and choose_leader(found.leaders) or nil
  local main = leader and found.leaders[leader]
  local s = { cluster = { autolock = "unknown" }, engines = engines, leaders = {}, split = false, nodes = {}, services = {},
              clones = read_clones(ctx, engines), lacks_site = ctx.site.lacks_file }
  local names = read_names(ctx, engines)
  read_leaders(names, s, found.leaders, leader)
  if main then
    for key, value in pairs(read_swarm(ctx, names, engines, leader, main)) do s[key] = value end
    s.others = read_others(ctx, names, engines, found.leaders, leader)
    if s.split then read_start_times(ctx, engines) end
    local name = names.ids[leader]
    if name then engines[name].snapshot_bytes = read_snapshot_size(ctx, name, engines[name]) end
  else
    s.managers = read_managers(names, engines)
    s.cluster.autolock = read_autolock(s) -- without a quorum, the API does not report autolock (seen on Docker Engine 20.10.24)
  end
  library "swarm/stopped_manager".fill_in(s)
  lib.recount(s, found.why or main and votes(main))
  s.leader, s.quorum.held, s.quorum.watched, s.quorum.wiped = leader, found.held, found.watched, found.wiped
  library "swarm/wiped".mark(s)
  library "swarm/heirs".read_former_names(ctx, s)
  if main then
    local elections = library "swarm/elections"
    s.quorum.elections, s.quorum.unknown_for = elections.count(ctx, engines, main), elections.unknown_for(ctx, engines, main)
  end
  if main then library "swarm/settling".read_uptimes(ctx, s) end
  library "swarm/trouble".read_all(ctx, s)
  if found.held == nil then
    s.quorum.held = unobserved(found.why)
    if s.quorum.voters == 0 then s.quorum.voters, s.quorum.needed = s.quorum.held, s.quorum.held end
  end
  ctx.all{ logs = function() library "swarm/survivor_logs".read_all(ctx, s) end,
           leftovers = function() library "swarm/leftovers".read_all(ctx, s) end,
           reach = function() library "swarm/reach".read_all(ctx, s) end,
           tasks = function() library "swarm/task_data".read_all(ctx, s) end,
           containers = main and function() library "swarm/standalone".read_all(ctx, s, main.named_by[1]) end }
  library "swarm/last_probe".set(s)
  return s
end

return probe {
  summary = "Engines, managers, quorum, nodes and services of a swarm",
  schema = library "swarm/cluster_schema",
  timeout = "5m", -- above several requests with the longest `timeout` of a site
  run = run,
}
