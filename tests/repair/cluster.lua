-- A model of machines and their swarms, and the conversion of this model to a world file. The model uses no function of the library, so that it does not share
-- the library's bugs.
--
-- A cluster has the lists `machines` and `swarms`. The first swarm is the original one.
-- machine: name, address, state (the engine's LocalNodeState, or "off"), error, expires, through, swarm (as stored on its disk), id (the node ID on its disk)
-- swarm: id, records { [node ID] = { machine, address, manager, labels } }, services { [name] = { desired, stuck, spread } },
--   no_election (its managers elect no leader, although they reach each other)
-- `backup` of a cluster is nil, or has the machine and the address of a backup.

local E = require "harness".env
local pairs, keys, count, filter, map, list = E.pairs, E.keys, E.count, E.filter, E.map, E.list
local M = { now = "2026-12-01T00:00:00Z" }

function M.join(c, m, swarm, manager)
  c.ids = c.ids + 1
  local _, first = next(filter(c.machines, function(other) return other.swarm == swarm and M.is_manager(other) end))
  m.id, m.swarm, m.state, m.expires = string.format("id%02d%s", c.ids, m.name), swarm, "active", "2027-02-21T08:00:00Z"
  m.through = first and first.address .. ":2377"
  swarm.records[m.id] = { machine = m, address = m.address, manager = manager, labels = { zone = "z" .. c.ids % 3 } }
end

function M.leave(m) m.id, m.swarm, m.state, m.expires, m.through = nil, nil, "inactive", nil, nil end
function M.is_manager(m) return m.swarm ~= nil and m.swarm.records[m.id].manager end
function M.members(swarm) return filter(swarm.records, "manager") end

function M.has_state(swarm, id)
  local m = swarm.records[id].machine
  return m.swarm == swarm and m.id == id
end

function M.runs(swarm, id) return M.has_state(swarm, id) and swarm.records[id].machine.state == "active" end

-- Returns the node ID of the leader, or nil. In this model, managers with new addresses cannot reach each other.
function M.leader(swarm)
  local members = M.members(swarm)
  local voters = keys(filter(members, function(r, id) return M.runs(swarm, id) and (r.address == r.machine.address or count(members) == 1) end))
  return not swarm.no_election and #voters > count(members) // 2 and voters[1] or nil
end

-- The numbers of the members that run, and of those that run or are only locked.
function M.count_members(swarm)
  local members = M.members(swarm)
  local running = count(members, function(_, id) return M.runs(swarm, id) end)
  return running, running + count(members, function(r, id) return M.has_state(swarm, id) and r.machine.state == "locked" end)
end

function M.is_ready(swarm, id)
  local leader = swarm.records[M.leader(swarm)]
  return M.runs(swarm, id) and (not leader or leader == swarm.records[id] or leader.address == leader.machine.address)
end

-- Ends the tasks on nodes that are down. If the swarm has a leader, the function starts these tasks again on the nodes with the fewest tasks of the service.
function M.schedule(swarm)
  local ready = filter(keys(swarm.records), function(id) return M.is_ready(swarm, id) end)
  for _, s in pairs(swarm.services) do
    s.spread, s.running = filter(s.spread, function(_, id) return E.contains(ready, id) end), 0
    for _, n in pairs(s.spread) do s.running = s.running + n end
    while M.leader(swarm) and s.running < s.desired - s.stuck do
      local id = E.sorted(ready, function(x) return s.spread[x] or 0 end)[1]
      s.spread[id], s.running = (s.spread[id] or 0) + 1, s.running + 1
    end
  end
end

function M.new(managers, workers, autolock)
  local swarm = { id = "first", records = {},
                  services = { web = { desired = managers + workers, stuck = 0, spread = {} }, mail = { desired = 2, stuck = 0, spread = {} } } }
  local c = { machines = list{}, swarms = list{ swarm }, ids = 0, autolock = autolock }
  for i = 1, managers + workers do
    c.machines[i] = { name = "node" .. i, address = "10.0.0." .. i }
    M.join(c, c.machines[i], swarm, i <= managers)
  end
  M.schedule(swarm)
  return c
end

-- ---- the world file ---------------------------------------------------------------------------------------------------

local no_leader = "The swarm does not have a leader"

local function describe_engine(c, m)
  local e = { answers = m.state ~= "off", control = false, address = m.address, site_address = m.address, members = {} }
  if not e.answers then
    e.why = "connection refused"
    return e
  end
  e.local_state, e.error, e.host, e.version, e.root_dir = m.state, m.error, m.name, "20.10.24", "/var/lib/docker"
  e.swarm_dir, e.key_locked, e.cert_expires, e.joined_through = m.id and "present" or "empty", c.autolock and M.is_manager(m), m.expires, m.through
  if m.state ~= "active" and m.state ~= "locked" then return e end
  e.members = map(M.members(m.swarm), function(r) return r.address .. ":2377" end)
  if m.state == "locked" then
    -- The probe can read the files of each machine in this model. It finds the node ID and the members of a locked engine there.
    e.stored_id = m.id
    return e
  end
  e.node_id, e.control = m.id, M.is_manager(m)
  if e.control then
    e.leader = M.leader(m.swarm)
    e.cluster_id, e.error = e.leader and m.swarm.id, not e.leader and no_leader or nil
  end
  return e
end

local function describe_service(s, name)
  local stuck = { kind = "stuck", tasks = s.stuck, what = "its tasks wait, although nothing is missing", next = "Restart them" }
  return { id = name, mode = "replicated", desired = s.desired, running = s.running, spread = s.spread, local_volume = false, constrained = false,
           force_update = 0, problems = s.stuck > 0 and list{ stuck } or nil }
end

-- A probe cannot read the nodes and services of a swarm that has no quorum. The world file contains them anyway, because they become visible again when the
-- quorum returns.
local function describe_swarm(c, swarm)
  local leader, members = M.leader(swarm), M.members(swarm)
  local s = { cluster = { id = swarm.id, autolock = c.autolock and "on" or "off" }, services = map(swarm.services, describe_service) }
  s.managers = map(members, function(r, id)
    local m, runs = r.machine, M.runs(swarm, id)
    return { name = m.name, host = m.name, addr = r.address .. ":2377", answers = m.id == id and m.state == "active", in_raft = true, leader = runs and leader or nil,
             reachability = not leader and "unknown" or runs and "reachable" or "unreachable", members = runs and keys(members) or list{} }
  end)
  s.nodes = map(swarm.records, function(r, id)
    local m = r.machine
    local ghost = m.id ~= id and (m.state == "active" or m.state == "inactive")
    return { name = m.name, host = m.name, role = r.manager and "manager" or "worker", in_raft = r.manager, state = M.is_ready(swarm, id) and "ready" or "down",
             availability = "active", labels = r.labels, addr = r.address, ghost = ghost, why = ghost and m.name .. " has left" or nil }
  end)
  local answering = count(members, function(_, id) return M.runs(swarm, id) end)
  s.quorum = { held = answering == 0 and { ["$unobserved"] = "no manager answers" } or leader ~= nil, voters = count(members), needed = count(members) // 2 + 1,
               answering = answering, why = leader and "the managers name a leader" or no_leader }
  return s
end

-- → the parts backup_folder and backup. The backup is one day older than M.now.
local function describe_backup(c)
  local file, made = "/backups/swarm.tgz", 1795996800000
  return { folder = "/backups", days = 7, doubts = list{},
           files = list{ { file = file, kind = "swarm", made = made, readable = true } } },
    { file = file, found = true, readable = true, why = "a backup of a swarm", kind = "swarm", format = "tar.gz",
      encrypted = false, engine = "20.10.24",
      cluster_id = "first", node = c.backup.machine.name, address = c.backup.address, unlock_key = c.autolock, age = 86400,
        manifest = true }
end

function M.to_world(c)
  local nodes, engines, leaders = {}, {}, {}
  for _, m in ipairs(c.machines) do nodes[m.name], engines[m.name] = { address = m.address }, describe_engine(c, m) end
  for _, swarm in ipairs(c.swarms) do
    local id = M.leader(swarm)
    if id then leaders[id] = { name = swarm.records[id].machine.name, named_by = keys(filter(engines, function(e) return e.leader == id end)) } end
  end
  local led = filter(c.swarms, function(swarm) return M.leader(swarm) ~= nil end)
  local first, second = led[1] or E.find(c.swarms, function(swarm) return M.count_members(swarm) > 0 end) or c.swarms[1], led[2]
  local s = describe_swarm(c, first)
  s.engines, s.leader, s.leaders, s.split = engines, M.leader(first), leaders, second ~= nil and second.id == first.id
  s.others = second and { [M.leader(second)] = describe_swarm(c, second) }
  local state = { swarm = s }
  if c.backup and select(2, M.count_members(first)) == 0 then
    state.backup_folder, state.backup = describe_backup(c)
    for id, n in pairs(s.nodes) do
      -- the records become visible after the restore
      if s.managers[id] and n.name == c.backup.machine.name then n.ghost, n.why = false, nil end
    end
  end
  return { world = "random", at = M.now, nodes = nodes, state = state }
end

return M
