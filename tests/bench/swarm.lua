-- lua5.4 swarm.lua WORKERS SERVICES FAULT: prints a world file with three managers, many workers and many services.
-- Each service has four tasks. Some services have local volumes, constraints, or a task on each node. FAULT is one of `faults`.

local workers, services, fault = tonumber(arg[1]), tonumber(arg[2]), arg[3]

local function id(i) return ("id" .. i .. ("x"):rep(25)):sub(1, 25) end
local function address(i) return "10.0." .. i // 200 .. "." .. i % 200 + 1 end

local members, size = {}, workers + 3
for i = 1, 3 do members[id(i)] = address(i) .. ":2377" end
local s = { cluster = { autolock = "off", id = "c1" }, split = false, engines = {}, managers = {}, nodes = {}, services = {},
            leader = id(1),
            leaders = { [id(1)] = { name = "node1", named_by = { "node1", "node2", "node3" } } },
            quorum = { held = true, voters = 3, needed = 2, answering = 3, why = "all managers answer" } }
local world = { world = "large", nodes = {}, state = { swarm = s } }

for i = 1, size do
  local name, is_manager = "node" .. i, i <= 3
  world.nodes[name] = { address = address(i) }
  s.nodes[id(i)] = { name = name, host = name, role = is_manager and "manager" or "worker", in_raft = is_manager, state = "ready",
                     availability = "active", labels = {}, addr = address(i), ghost = false }
  s.engines[name] = { answers = true, local_state = "active", control = is_manager, node_id = id(i), address = address(i), host = name,
                      site_address = address(i), version = "28.5.2", root_dir = "/var/lib/docker", swarm_dir = "present",
                      disk_free_percent = 40 + i % 50, clock_offset_ms = i % 7, key_locked = false, members = members,
                      cert_expires = "2037-06-21T08:26:00Z", joined_through = address(1) .. ":2377",
                      leader = is_manager and id(1) or nil, cluster_id = is_manager and "c1" or nil }
  s.managers[id(i)] = is_manager and
    { name = name, host = name, addr = members[id(i)], answers = true, in_raft = true, leader = id(1),
                                       reachability = "reachable", members = { id(1), id(2), id(3) } } or nil
end

for k = 1, services do
  local service = { id = "s" .. k, mode = "replicated", desired = 4, running = 4, local_volume = k % 10 == 0,
                    constrained = k % 20 == 0,
                    force_update = k % 3, spread = {} }
  for j = 0, 3 do service.spread[id(4 + (4 * k + j) % workers)] = 1 end
  if k <= 2 then
    service.mode, service.desired, service.running = "global", size, size
    for i = 1, size do service.spread[id(i)] = 1 end
  end
  s.services["svc" .. k] = service
end

local function silence(i)
  s.engines["node" .. i] = { answers = false, control = false, why = "refused", address = address(i), site_address = address(i),
                             members = {} }
  s.nodes[id(i)].state = "down"
  for _, service in pairs(s.services) do
    local n = service.spread[id(i)] or 0
    service.spread[id(i)], service.running = nil, service.running - n
    if service.mode == "global" then service.desired = service.desired - n end
  end
  local m = s.managers[id(i)]
  if m then m.answers, m.reachability, m.leader, m.members, s.quorum.answering = false, "unreachable", nil, nil,
    s.quorum.answering - 1 end
  if m then table.remove(s.leaders[id(1)].named_by) end
end

local function each_service(step, change)
  for k = 3, services, step do change(s.services["svc" .. k], k) end
end

local function lose_leader()
  s.quorum.held, s.leader, s.leaders, s.nodes, s.services = false, nil, {}, {}, {}
  for _, m in pairs(s.managers) do m.reachability, m.leader = "unknown", nil end
  for _, e in pairs(s.engines) do e.leader = nil end
end

local faults = {}
function faults.none() end
function faults.standalone()
  for _, e in pairs(s.engines) do e.standalone = { containers = { { name = "exporter", has_policy = true, networks = {} } } } end
end
function faults.uneven() each_service(1, function(service, k) service.spread = { [id(4 + k % workers)] = 4 } end) end
function faults.worker_down() silence(size) end
function faults.manager_down() silence(3) end
function faults.no_quorum() silence(3) silence(2) lose_leader() end

function faults.no_leader() lose_leader() end

function faults.stuck()
  each_service(10, function(service, k)
    service.running, service.spread = 1, { [id(4 + k % workers)] = 1 }
    service.problems = { { kind = "stuck", tasks = 3, what = "its tasks wait", next = "Restart them" } }
  end)
end

-- In the next two faults, only an item in the middle of similar items breaks the rule swarm.local_volume.
function faults.three_workers_down()
  silence(size) silence(size - 1) silence(size - 2)
  s.services.svc10.running, s.services.svc10.spread = 3, { [id(4)] = 3 }
end

function faults.paused()
  silence(size)
  for k = 10, 50, 10 do
    local service, n = s.services["svc" .. k], k == 30 and 3 or 4
    service.update, service.running, service.spread = "paused", n, { [id(4)] = n }
  end
end

-- svc20 has two tasks on each node but one. This node runs other tasks, like the workers around it.
function faults.one_idle()
  for k = 10, 30, 10 do
    local service = s.services["svc" .. k]
    service.local_volume, service.constrained, service.spread = false, false, {}
    for i = 1, size do service.spread[id(i)] = (k ~= 20 or i ~= size - 3) and 2 or nil end
    service.desired = 2 * (k == 20 and size - 1 or size)
    service.running = service.desired
  end
end

function faults.locked()
  silence(3)
  local e = s.engines.node3
  e.answers, e.local_state, e.why, e.key_locked, e.swarm_dir, s.cluster.autolock = true, "locked", nil, true, "present", "on"
end

function faults.expiring() s.engines["node" .. size].cert_expires = "2020-01-01T00:00:00Z" end

function faults.new_address()
  s.engines.node3.site_address, s.engines.node3.address, world.nodes.node3.address = "10.9.0.3", "10.9.0.3", "10.9.0.3"
  s.managers[id(3)].reachability, s.quorum.answering = "unreachable", 2
end

function faults.all_lost()
  silence(3) silence(2) silence(1) lose_leader()
  s.engines.node1 = { answers = true, local_state = "inactive", control = false, address = address(1), host = "node1",
                      version = "28.5.2",
                      root_dir = "/var/lib/docker", swarm_dir = "empty", key_locked = false, members = {} }
  world.state.backup = { file = "/b.tgz", found = true, readable = true, why = "a backup", kind = "swarm", encrypted = false,
                         age = 60,
                         node = "node1", address = address(1), engine = "28.5.2", manifest = true, unlock_key = false }
end

-- node3 has forced its own cluster, which has an old copy of the services.
function faults.two_swarms()
  silence(3)
  local own, m = { [id(3)] = members[id(3)] }, s.managers[id(3)]
  s.engines.node3 = { answers = true, local_state = "active", control = true, node_id = id(3), address = address(3), host = "node3",
                      version = "28.5.2", root_dir = "/var/lib/docker", swarm_dir = "present", key_locked = false, members = own,
                      leader = id(3), cluster_id = "c1" }
  local other = { cluster = s.cluster, quorum = { held = true, voters = 1, needed = 1, answering = 1, why = "forced" },
                  services = {},
                  nodes = { [id(3)] = { name = "node3", host = "node3", role = "manager", in_raft = true, state = "ready",
                                        availability = "active", labels = {}, addr = address(3), ghost = false } },
                  managers = { [id(3)] = { name = "node3", host = "node3", addr = m.addr, answers = true, in_raft = true,
                                           leader = id(3),
                                           reachability = "reachable", members = { id(3) } } } }
  for name, x in pairs(s.services) do
    other.services[name] = { id = x.id, mode = x.mode, desired = x.desired, running = 0, local_volume = x.local_volume,
                             constrained = x.constrained, force_update = x.force_update, spread = {} }
  end
  s.split, s.others, s.leaders[id(3)] = true, { [id(3)] = other }, { name = "node3", named_by = { "node3" } }
end

assert(faults[fault], "unknown fault")()

local function put(v)
  if type(v) ~= "table" then return io.write(type(v) == "string" and '"' .. v .. '"' or tostring(v)) end
  local is_list, keys = #v > 0, {}
  for k in pairs(v) do keys[#keys + 1] = k end
  table.sort(keys)
  io.write(is_list and "[" or "{")
  for i, k in ipairs(keys) do
    io.write(i > 1 and "," or "", is_list and "" or '"' .. k .. '": ')
    put(v[k])
  end
  io.write(is_list and "]" or "}\n")
end
put(world)
