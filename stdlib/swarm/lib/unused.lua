-- A swarm that a restore can end, such as the empty one that `docker swarm init` leaves on a former manager. `s` is state.swarm.

local address, swarm_lib = library "common/address", library "swarm"
local lib = {}

-- Whether the site has one working swarm. After a predicted recovery, quorate knows neither the ID nor the services.
function lib.is_single(s)
  return swarm.has_quorum(s) and s.cluster.id ~= nil and not s.split and not s.others and seen(s, "services") ~= nil
end

function lib.is_unused(s) return lib.is_single(s) and next(s.services) == nil end

-- The sorted names of its machines that answer, with the leader last.
function lib.members(s)
  local names = keys(filter(s.engines, function(e) return s.nodes[e.node_id or ""] ~= nil end))
  return sorted(names, function(name) return s.engines[name].node_id == s.leader and 2 or s.engines[name].control and 1 or 0 end)
end

-- The engines without a record that still run tasks, by name.
function lib.strays(s) return filter(s.engines, function(e) return seen(e, "tasks") and not s.nodes[e.node_id or ""] end) end

-- Changes a state as if these machines had left. Only the other engines then know managers.
function lib.dissolve(s, names)
  for _, name in ipairs(names) do
    local e = s.engines[name]
    e.local_state, e.control, e.node_id, e.error, e.leader, e.cluster_id = "inactive", false, nil, nil, nil, nil
    e.members, e.cert_expires, e.joined_through, e.addresses, e.address = {}, nil, nil, nil, e.site_address
    if e.swarm_dir ~= "unknown" then e.swarm_dir, e.key_locked = "empty", false end
  end
  s.dissolved = s.leader or s.dissolved -- a resume can repeat the step, which then finds no leader
  s.cluster, s.nodes, s.leaders, s.places, s.services = { autolock = "unknown" }, {}, {}, nil, {}
  s.managers = map(swarm_lib.believed(s.engines), function(addr)
    local _, name = find(s.engines, function(e) return address.same_host(e.site_address, addr) end)
    return { name = name, addr = addr, answers = false, reachability = "unknown", in_raft = true, members = list{} }
  end)
  swarm_lib.recount(s, "predicted: the new swarm has ended")
end

-- The state that a restore finds after it has ended an unused swarm, or the swarm with the ID `replaced`.
function lib.without(s, replaced)
  if not lib.is_unused(s) and not (lib.is_single(s) and s.cluster.id == replaced) then return s end
  local after = copy(s)
  lib.dissolve(after, lib.members(s))
  return after
end

return lib
