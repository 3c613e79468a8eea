-- Functions for runbooks that add managers.

local address, placement = library "common/address", library "swarm/placement"
local health = library "swarm/health"
local promotion = {}

promotion.next_manager_count = func {
  public = true,
  summary = "next_manager_count(swarm) → the smallest odd number of managers with which the swarm tolerates more failures " ..
    "than now",
  call = function(s)
    local voters = seen(s.quorum, "voters") or 1 -- if the number is not known, runbooks must not add managers anyway
    return voters + 1 + voters % 2
  end,
}

-- New managers listen on the port of the leader, unless a step gives another address.
promotion.manager_address = func {
  summary = "manager_address(swarm, host[, listen_addr]) → the address and port at which a new manager will be reached; for " ..
    "predictions",
  call = function(s, host, listen_addr)
    local leader = s.leader and s.managers[s.leader]
    -- After some outcomes of swarm.leave, the address is only known during the run.
    if type(listen_addr) ~= "string" then listen_addr = nil end
    return address.with_port(host, string.match(listen_addr or leader and leader.addr or "", ":(%d+)$") or "2377")
  end,
}

-- The ways to become a manager, in the order of preference. An empty machine of the site has usually lost its place as a
-- manager. If quorate cannot read the swarm folder of a machine, the machine needs an attestation before it joins.
local effort = { join = 1, promote = 2, join_unseen = 3, rejoin = 4 }

local function joined_through_manager(s, e)
  return any(s.managers, function(m) return m.reachability == "reachable" and address.same_host(m.addr, e.joined_through) end)
end

-- The services with tasks on each node: { [node ID] = { [name] = number of tasks } }
local function find_tasks(s)
  local r = {}
  for name, service in pairs(seen(s, "services") or {}) do
    for id, n in pairs(service.spread or {}) do
      r[id] = r[id] or {}
      r[id][name] = n
    end
  end
  return r
end

-- The harm to a service if the worker `name` becomes a manager in this way, as a sentence without a full stop; or nil.
local function find_risk(s, name, id, way, tasks)
  if way == "rejoin" and not seen(s, "services") then return "quorate could not read which tasks run on " .. name end
  for service_name in pairs(tasks) do
    local service = s.services[service_name]
    if way == "rejoin" and placement.needs_id(service, id) then
      return placement.describe_bound_services(s, name, id)
    elseif service.local_volume and placement.needs_worker(service) and service.mode ~= "global" then
      return "The service " .. service_name .. " runs only on workers, so it loses access to its local volume on " .. name
    elseif way == "rejoin" and service.local_volume and not placement.is_pinned(s, service, id) then
      return "The service " .. service_name .. " can start on another node, without its local volume on " .. name
    end
  end
  return nil
end

local function is_ready_worker(n) return n ~= nil and n.state == "ready" and n.role == "worker" end

-- `tasks`: see find_tasks. → nil if the machine cannot become a manager
local function candidate(s, name, tasks)
  local e = s.engines[name]
  if swarm.can_join(s, name) then
    local _, old = find(s.nodes, function(n) return n.name == name and n.ghost end) -- its record has the labels
    return lib.node_item(s, name, old, { way = "join", stops = 0,
      effort = e.swarm_dir == "empty" and effort.join or effort.join_unseen })
  end
  local id = e.node_id
  if not e.answers or e.control or e.local_state ~= "active" or not is_ready_worker(id and s.nodes[id]) then return nil end
  if lib.engine_names(s)[id] ~= name or (s.clones and s.clones[id]) then return nil end
  local way, stops = joined_through_manager(s, e) and "promote" or "rejoin", 0
  for _, n in pairs(way == "rejoin" and tasks[id] or {}) do stops = stops + n end
  return lib.node_item(s, name, id, { way = way, stops = stops, effort = effort[way],
    risk = find_risk(s, name, id, way, tasks[id] or {}) })
end

-- The name of a service that would have no node if the swarm had no workers, or nil.
local function find_worker_service(s)
  local _, name = find(seen(s, "services") or {},
    function(x) return x.mode == "replicated" and x.desired > 0 and placement.needs_worker(x) end)
  return name
end

local function count_running(s)
  return map(filter(seen(s, "services") or {}, function(x) return x.mode == "replicated" end), function(x) return x.running end)
end

-- Chooses the machines that become managers.
--
-- After its promotion, a worker connects to the address through which it joined the swarm. If no manager has this address any
-- more, the promotion fails, and the engine cannot take part in the swarm (seen on Docker Engine 20.10.24). So this worker has to
-- leave and join again instead. quorate also chooses this way if it does not know the address. quorate chooses a machine with a
-- risk for a service only if the operator has named it.
promotion.new_managers = func {
  public = true,
  summary = "new_managers(swarm, wanted, names, label) → the machines to add so that the swarm has `wanted` managers, as a " ..
    "list of {name, node_id, labels, availability, way, risk, running}. way: promote, join or rejoin. running: for " ..
    "rejoin, the number of tasks of each service. risk: the harm to a service, or nil. names: the machines to choose " ..
    "from, or an empty list. label: a node label whose value should differ between the managers",
  call = function(s, wanted, names, label)
    local left, used, r, tasks = {}, {}, list{}, find_tasks(s)
    local needs_worker = find_worker_service(s)
    local workers = count(s.nodes, function(n) return is_ready_worker(n) and n.availability == "active" end)
    for _, name in ipairs(#names > 0 and names or keys(s.engines)) do
      left[name] = s.engines[name] and candidate(s, name, tasks)
    end
    for id in pairs(s.managers) do
      local zone = s.nodes[id] and (s.nodes[id].labels or {})[label]
      if zone then used[zone] = (used[zone] or 0) + 1 end
    end
    while s.quorum.voters + #r < wanted do
      for name, x in pairs(needs_worker and workers == 1 and left or {}) do
        if x.way ~= "join" and x.availability == "active" then
          x.risk = x.risk or name .. " is the last worker, and the service " .. needs_worker .. " runs only on workers"
        end
      end
      local best = sorted(filter(left, function(x) return #names > 0 or not x.risk end), function(x)
        local zone = x.labels[label]
        -- A machine without this label may be in any zone, so it is not preferred to a machine with the label.
        local in_zone = zone and (used[zone] or 0) or wanted
        return string.format("%d %d %06d %d %09d %s", x.risk and 1 or 0, math.min(x.stops, 1), in_zone, x.effort, x.stops, x.name)
      end)[1]
      if not best then break end
      if best.way ~= "join" and best.availability == "active" then workers = workers - 1 end
      local zone = best.labels[label]
      if zone then used[zone] = (used[zone] or 0) + 1 end
      left[best.name], best.effort, best.stops = nil, nil, nil
      best.running = best.way == "rejoin" and count_running(s) or nil
      r[#r + 1] = best
    end
    return r
  end,
}

-- A service that lacked tasks before the run must not block the run.
promotion.services_behind = func {
  summary = "services_behind(swarm, before) → the names of the services that lack tasks, and run fewer tasks than in `before` " ..
    "(`running` from new_managers)",
  call = function(s, before)
    return keys(filter(before, function(n, name)
      local service = s.services[name]
      return service ~= nil and service.running < math.min(n, service.desired)
    end))
  end,
}

promotion.running_tasks = func {
  summary = "running_tasks(swarm) → the number of running tasks of each service, without jobs",
  call = function(s)
    return map(filter(seen(s, "services") or {}, function(x) return x.mode ~= "job" end), function(x) return x.running end)
  end,
}

-- A service whose tasks have finished runs fewer tasks, but is not underreplicated.
promotion.services_with_lost_tasks = func {
  summary = "services_with_lost_tasks(swarm, before) → the names of the underreplicated services that run fewer tasks than in " ..
    "`before` (from running_tasks)",
  call = function(s, before)
    return library "swarm/waiting_data".without_homeless(s, keys(filter(before, function(n, name)
      local service = s.services[name]
      return service ~= nil and service.running < n and health.lacks_tasks(service)
    end)))
  end,
}

return promotion
