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

-- Sets `shared_host` in all records that share their host name with another record.
local function mark_shared(records)
  local first = {}
  for id, r in pairs(records) do
    local other = r.host and first[r.host]
    if other then r.shared_host, records[other].shared_host = true, true end
    if r.host then first[r.host] = id end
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
  mark_shared(nodes)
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
  mark_shared(managers)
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
              clones = read_clones(ctx, engines) }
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

-- ---- the schema ------------------------------------------------------------------------------------------------------

local function text(description) return { type = "string", description = description } end
local function flag(description) return { type = "boolean", description = description } end
local function number(description) return { type = "integer", description = description } end
local function evidence(entry) entry.evidence = true return entry end -- quorate shows this value, but does not compare it with predictions
local function moving(entry) entry.moves = true return entry end -- the swarm can change this value at any time
local function map_of(keys, description) return { type = "map", of = { type = "map", keys = keys }, description = description } end

-- The keys that describe one swarm.
local one_swarm = {
  cluster = { type = "map", keys = {
    id = text("ID of the cluster; two swarms can have the same ID"),
    created = evidence(number("its time of birth, in ms since 1970 on the clock of this machine")),
    custom_ca = evidence(flag("an external or custom CA signs the certificates of the nodes")),
    data_path_port = evidence(number("UDP port of the overlay networks; absent if it is 4789")),
    autolock = { type = "string", enum = { "on", "off", "unknown" }, description = "whether the managers' keys are encrypted on disk" } } },
  quorum = { type = "map", keys = {
    held = flag("whether there is a leader with a majority; not observed if this cannot be determined"), voters = number("number of members of Raft"),
    needed = number("smallest number of members that is a majority"),
    answering = number("number of members that the leader reaches; without a leader, number of members that answer"),
    watched = evidence(number("for how many seconds this process has seen the loss of the quorum; absent in the first probe")),
    wiped = evidence{ type = "list", of = text("node ID"),
                      description = "the managers that have lost their state; only set if no election can succeed" },
    elections = evidence(number("number of elections in the last two minutes; absent if the records of the nodes show none")),
    unknown_for = evidence(number("for how many seconds the leader has not known the state of some nodes")),
    why = evidence(text("the reason for the value of `held`, in one line")) } },
  managers = map_of({
    name = text("name in the site"), host = text("host name"), shared_host = flag("other machines have this host name, too"), addr = text("address and port"),
    answers = flag("the engine with this node ID answers as a manager"),
    reachability = text("reachability that the leader reports"), members = { type = "list", of = text("node ID") },
    in_raft = flag("whether the manager is a member of Raft"),
    leader = text("ID of the leader that the manager names") }, "the members of Raft, by ID"),
  nodes = map_of({
    name = text("name in the site"), host = text("host name"), shared_host = flag("other machines have this host name, too"),
    role = { type = "string", enum = { "manager", "worker" }, description = "Spec.Role" },
    in_raft = flag("whether the node is a member of Raft, whatever its role is"), state = moving(text("unknown, down, ready, disconnected")),
    availability = text("active, pause, drain"),
    labels = { type = "map", of = text("value"), description = "node labels" }, addr = text("address"),
    message = evidence(text("the leader's message about the state of the node")),
    version = evidence(text("engine version, if the node is not in the site")),
    alive_at = evidence(number("a time at which the node has still worked, in ms since 1970; only set if it is down or a ghost")),
    last_services = evidence{ type = "list", of = text("service"), description = "services whose tasks ran on the node before it went down" },
    ghost = moving(flag("the machine of this record has another node ID now, or is in no swarm")),
    is_wiped = evidence(flag("the manager had certainly lost its state when this process forced the cluster")),
    why = evidence(text("why the record is a ghost")) },
    "the records, by ID; empty without a quorum"),
  places = places.schema,
  services = map_of({
    id = text("service ID"), mode = text("replicated, global or job"), desired = number("number of tasks that should run; 0 for a job"),
    running = moving(number("number of tasks that run on ready nodes; 0 for a job")),
    completed = moving(number("number of tasks that have finished their work; absent if there are none")),
    completions = moving(number("number of tasks that a job must complete")),
    local_volume = flag("the tasks keep data on their node"), constrained = flag("the service has placement constraints or preferences"),
    constraints = moving{ type = "list", of = text("constraint"), description = "the placement constraints, if there are any" },
    homes = evidence{ type = "list", of = text("node ID"), description = "if it runs nowhere: the few active nodes that fit" },
    volumes = evidence{ type = "list", of = text("name"),
                        description = "its local volumes and folders; only set if a join can start a task" },
    awaits_node = evidence(flag("it has data, and runs with too few tasks, is global, or is scaled to 0")),
    has_data = evidence(flag("it writes to a local volume or to a folder of its machine")),
    overlay = flag("the tasks use a network of the swarm, or the routing mesh"),
    unsuitable_nodes = moving(number("number of ready, active nodes that cannot take a task; only set if a node has several " ..
                                     "tasks")),
    waiting = evidence{ type = "list", of = text("reason"), description = "why tasks do not run, if the service lacks tasks" },
    problems = evidence{ type = "list", description = "why tasks are missing or fail, and the state of an update", of = { type = "map", keys = {
      kind = { type = "string", description = "stuck: the tasks wait although nothing is missing, so a restart can help",
               enum = { "stuck", "image", "node", "address", "port", "update", "failure", "ended", "starting", "hanging", "loop",
                        "mount",
                        "overlap", "rejected", "stalled", "taskless", "inactive" } },
      tasks = number("number of tasks that do not run because of this cause"), what = text("the cause"), next = text("what a person can do"),
      before_restart = text("what a person must do before a restart can help"), since = text("time of the oldest evidence"),
      restart = { type = "map", description = "set if a restart of the engines of these nodes is the repair", keys = {
        otherwise = text("what a person can do if it does not help") } },
        nodes = { type = "list", of = text("name"), description = "the nodes of these tasks" } } } },
    movable_volumes = library "swarm/volumes".schema,
    may_be_server = evidence(flag("tasks count as completed, but the signs for this are weak")),
    force_update = number("counter ForceUpdate of the service"), update = moving(text("state of the last update")),
    restart_paused = evidence(flag("the paused update is a forced update with the same image")),
    spread = moving{ type = "map", of = number("running tasks"), description = "by node ID" } },
    "by name; empty without a quorum. swarm.service_health judges a service"),
  duplicate_addresses = evidence{ type = "map",
                                  description = "set if containers of a manager have the addresses of others", keys = {
    node = text("the manager"), conflicts = { type = "list", of = text("text"), description = "the address and its users" } } },
  gossip_gap = evidence{ type = "map",
                         description = "set if the overlay networks of a manager lack nodes that are ready", keys = {
    from = text("the manager"), missing = { type = "list", of = text("name"), description = "the nodes" },
    is_outside = flag("the manager takes no part in the gossip"),
    lacks_ingress = flag("the manager has not created the ingress network, although services need it"),
    is_new = flag("one of these nodes has just connected, so the gap can close by itself") } },
  overlay_traffic = evidence{ type = "map", description = "set if overlay networks carry traffic between nodes", keys = {
    working = number("number of tested connections between two nodes that work"),
    broken = { type = "list", description = "the connections that do not work", of = { type = "map", keys = {
      has_open_ports = flag("another connection between these nodes works"),
      has_ping = flag("a ping crosses it, but TCP does not"),
      network = text("name of the network"), nodes = { type = "list", of = text("name"), description = "the two nodes" } } } },
    limited = { type = "list", description = "the connections that lose large packets", of = { type = "map", keys = {
      network = text("name of the network"), nodes = { type = "list", of = text("name"), description = "the two nodes" },
      size = number("bytes of the largest packet of the network"), limit = number("bytes of the largest packet that arrives"),
      mtu = number("the MTU between the machines"), is_ingress = flag("it is the ingress network"),
      is_encrypted = flag("the network is encrypted") } } },
    why_no_size = text("why quorate could not test large packets on a connection that works"),
    untested = { type = "list", of = text("name"), description = "the nodes that quorate could not test" },
    why = text("the reason for this"), has_encryption = flag("one of the networks is encrypted"),
    omitted = { type = "list", of = text("name"), description = "the networks that exceed the limit of the test" } } },
}

return probe {
  summary = "Engines, managers, quorum, nodes and services of a swarm",
  schema = { type = "map", keys = {
    cluster = one_swarm.cluster, quorum = one_swarm.quorum, managers = one_swarm.managers, nodes = one_swarm.nodes, services = one_swarm.services,
    gossip_gap = one_swarm.gossip_gap, duplicate_addresses = one_swarm.duplicate_addresses,
    overlay_traffic = one_swarm.overlay_traffic, places = one_swarm.places,
    others = map_of(one_swarm, "other swarms that engines of the site are in, by the ID of their leader; absent if there are none"),
    leader = text("node ID of the leader; absent if the swarm has no leader"),
    leaders = map_of({ name = text("name of the leader in the site"), named_by = { type = "list", of = text("name in the site") } },
      "each leader that an engine names, by ID"),
    split = flag("engines with the same cluster ID name different leaders"),
    clones = { type = "map", of = { type = "list", of = text("name in the site") }, description = "different engines with the same node ID, by node ID" },
    engines = map_of({
      answers = flag("whether the engine reported its state"), why = evidence(text("why the engine did not report its state")),
      refuses = flag("the engine runs, but did not report its state"),
      closed = evidence(flag("nothing listens on the sockets of the engine")),
      local_state = { type = "string", enum = { "inactive", "pending", "active", "locked", "error" }, description = "LocalNodeState" },
      control = flag("whether the engine is a manager: ControlAvailable"), node_id = text("node ID that the engine reports"),
      error = evidence(text("error of the engine")), address = text("address in the swarm"), site_address = text("address in the site"),
      host = text("host name"), version = evidence(text("engine version")), root_dir = text("DockerRootDir"),
      cluster_id = text("ID of the cluster that the engine reports"),
      swarm_dir = { type = "string", enum = { "empty", "present", "unknown" }, description = "content of the swarm folder" },
      disk_free_percent = evidence(number("free disk space of the root folder, in percent")),
      disk_low_mib = evidence(number("the same in MiB; only set if it is too little for a new manager")),
      inodes_low = evidence(number("its free inodes; only set if less than 5 % are free")),
      clock_offset_ms = evidence(number("clock of the engine minus the clock of this machine, in ms")),
      started = evidence(number("start of the engine, in ms since 1970; only set for the managers of two swarms with one ID")),
      uptime = evidence(number("seconds since the start of the engine; only set if this can explain a fault")),
      snapshot_bytes = evidence(number("size of the newest Raft snapshot; only set for the leader")),
      cert_expires = evidence(text("time when the node certificate expires")),
      key_locked = flag("the key of the node is encrypted, because the swarm is autolocked"),
      key_decrypted = evidence(flag("the engine uses a key that quorate has decrypted for a recovery")),
      timed_out = evidence(flag("the request over ssh has timed out, although the machine may have reacted")),
      slow_seconds = evidence(number("how long its first answer took, if quorate had to ask again")),
      hangs = evidence(flag("dockerd runs on the machine, but does not answer. `refuses` is then set, too")),
      raft_log = library "swarm/survivor_logs".schema, leftovers = library "swarm/leftovers".schema,
      stored_logs = library "swarm/leftovers".stored_logs_schema, reach = library "swarm/reach".schema,
      elsewhere = library "swarm/data_root".schema, other_roots = library "swarm/data_root".other_roots_schema,
      is_folder_unused = evidence(flag("the engine has started before its disk was mounted, and does not use this disk yet")),
      has_old_root = evidence(flag("the engine trusts another root CA than its swarm has")),
      stored_id = evidence(text("node ID of a locked engine, from its files. `members` is then from its files, too")),
      url_address = evidence(text("IP address in the engine's URL, if it differs from the address in the site")),
      machine = evidence{ type = "map", description = "the network of the machine, if quorate has a shell there", keys = {
        addresses = { type = "list", of = text("address"), description = "its IP addresses" },
        routes = map_of({ source = text("source address"), route = text("the route, as words for ip route replace") },
          "by the addresses of some other nodes") } },
      startup = evidence{ type = "map", description = "read over ssh if the engine is stopped or cannot work", keys = {
        fatal = text("the line of its log with which its last start has failed"), has_process = flag("a dockerd runs"),
        has_old_role = flag("it was demoted, but still has the certificate of a manager"),
        has_raft_log = flag("its swarm folder has a Raft log"),
        has_raft_panic = flag("its last start has ended with a panic in Raft"),
        is_masked = flag("systemd must not start it"), live_restore = text("the file that switches live-restore on"),
        nftables = text("the file or unit that selects the firewall backend nftables"),
        changed = text("a file of its configuration that has changed since the engine ended"),
        root = text("its data folder"), free_mib = number("free space there"), role = text("manager or worker"),
        node_id = text("node ID in its certificate"), is_locked = flag("its key is encrypted"),
        members = { type = "map", of = text("address"), description = "the managers that it has stored, by ID" },
        damaged = { type = "list", of = text("file"), description = "damaged files that can be rebuilt" } } },
      live_restore = evidence(text("the file that switches live-restore on at the next start of a running engine")),
      nftables = evidence(text("the same for the firewall backend nftables")),
      invalid_settings = evidence(text("why the engine would refuse its settings at its next start")),
      volumes = evidence{ type = "list", of = text("name"), description = "those of the services' `volumes` whose data it has" },
      lacks = library "swarm/local_data".schema,
      tasks = evidence{ type = "map", of = number("running tasks"), description = "by service, if no leader reports them" },
      tasks_of = evidence(text("ID of the swarm of these tasks, if the node has no record")),
      facts = evidence{ type = "map", of = text("value"), description = "outside of a swarm: its values for constraints" },
      saved_tasks = evidence{ type = "list", of = text("path"), description = "the folders in which quorate has saved tasks" },
      only_copies = evidence{ type = "map", of = { type = "list", of = text("service") },
                              description = "by folder of `saved_tasks`: the services that a reset saved from another swarm" },
      failed_containers = library "swarm/standalone".schema, standalone = library "swarm/running".schema,
      ended_containers = library "swarm/running".ended_schema,
      runs_tasks = evidence(flag("a task runs on the engine")),
      has_host_ports = evidence(flag("a running container publishes a port for other machines")),
      engine_id = evidence(text("ID of the engine, which outlasts its swarms")),
      has_old_error = evidence(flag("the manager works, but still reports the state error. `local_state` is then active")),
      trouble = library "swarm/trouble".schema, firewall = library "swarm/firewall".schema,
      joined_through = evidence(text("address of the manager through which the engine joined the swarm")),
      addresses = evidence{ type = "map", of = text("address"), description = "listen_addr and data_path_addr of the engine, if quorate can read its files" },
      leader = text("ID of the leader that the engine names"),
      members = { type = "map", of = text("address"), description = "the managers that the engine knows, by ID" } }, "by name in the site"),
    dissolved = evidence(text("ID of the leader whose new swarm a step has ended. Only in predictions")),
    address_problem = evidence(text("why the addresses of the last node that has joined do not work. Only in predictions")),
    gone = evidence(map_of({
      name = text("name in the site"), host = text("host name"), shared_host = flag("other machines have this host name, too"), addr = text("address and port"),
      members = { type = "list", of = text("node ID"), description = "the members that the manager knew" } },
      "removed managers that do not answer, by ID. Only predictions have this key, because no engine reports these managers")),
  } },
  timeout = "5m", -- above several requests with the longest `timeout` of a site
  run = run,
}
