-- Functions that predict the state at the end of a runbook's successful `wait` step.

local health = library "swarm/health"
local predictions = {}

-- A task that waits for a suitable node may start after a node has joined. Repairing the nodes does not remove other causes, such as a missing image.
-- `lacking`: the names of the services that lack tasks.
local function start_tasks(s, lacking)
  for _, name in ipairs(lacking) do
    local service = s.services[name]
    local blocked = library "swarm/placement".lacks_node(s, service) and service.desired or service.completed or 0
    for _, p in ipairs(service.problems or list{}) do
      if p.kind ~= "node" and p.kind ~= "port" and health.is_fault(p) then blocked = blocked + p.tasks end
    end
    service.running = math.min(service.desired, math.max(service.running, service.desired - blocked))
  end
end

-- The new machines have the names of the lost machines. The engines of the new machines answer, and are in no swarm.
predictions.after_machines_back = func {
  summary = "after_machines_back(swarm) → the predicted state after people have replaced the lost machines",
  call = function(s)
    s = copy(s)
    for _, x in ipairs(swarm.leftover_nodes(s)) do
      local e = s.engines[x.name]
      if e and not e.answers then
        e.answers, e.local_state, e.control, e.swarm_dir, e.why, e.members = true, "inactive", false, "empty", nil, {}
        local n = s.nodes[x.node_id]
        n.ghost, n.why = true, x.name .. " is in no swarm (inactive)"
      end
    end
    return s
  end,
}

predictions.after_machine_ready = func {
  summary = "after_machine_ready(swarm, name) → the predicted state after the machine of this node was replaced by an empty one",
  call = function(s, name)
    s = copy(s)
    local e = s.engines[name]
    if e and not e.answers then e.answers, e.local_state, e.control, e.swarm_dir, e.why, e.members = true, "inactive", false, "empty", nil, {} end
    return s
  end,
}

predictions.after_node_down = func {
  summary = "after_node_down(swarm, node_id) → the predicted state after the swarm has noticed that this node is down",
  call = function(s, id)
    s = copy(s)
    if s.nodes[id] then s.nodes[id].state, s.nodes[id].in_raft = "down", false end
    return s
  end,
}

-- A node in the state `unknown` becomes ready if its engine answers. Otherwise, the node becomes down. The swarm starts the missing tasks.
predictions.after_node_states_known = func {
  summary = "after_node_states_known(swarm) → the predicted state after a forced cluster has determined the state of each node",
  call = function(s)
    local names, lacking = lib.engine_names(s), health.survey(s).lacking
    s = copy(s)
    library "swarm/heirs".predict_records(s)
    for id, n in pairs(s.nodes) do
      if n.state == "unknown" then n.state = names[id] and "ready" or "down" end
    end
    start_tasks(s, lacking)
    return s
  end,
}

-- The managers whose engines answer reach each other again. The worker `ready` reaches them, too. The state of the other workers stays unknown, because it
-- depends on the network. quorate could not read the labels and the availability without a quorum, so new records get the defaults.
predictions.after_old_addresses_added = func {
  summary = "after_old_addresses_added(swarm, name) → the predicted state after people have given the managers their old addresses again, and the worker `name` reaches them",
  call = function(s, ready)
    s = copy(s)
    for name, e in pairs(s.engines) do
      local id = e.answers and e.node_id
      local m = id and s.managers[id]
      if m then m.answers, m.reachability = true, "reachable" end
      if id and not s.nodes[id] then
        s.nodes[id] = lib.new_record(name, e, m and "manager" or "worker", m ~= nil, "unknown")
        s.nodes[id].availability, s.nodes[id].labels, s.nodes[id].ghost = "active", {}, false
      end
      if id and (m or name == ready) then s.nodes[id].state = "ready" end
    end
    for id, m in pairs(s.managers) do
      if not s.nodes[id] then
        s.nodes[id] = lib.new_record(m.name, m, "manager", true, "down")
        s.nodes[id].availability, s.nodes[id].labels, s.nodes[id].ghost = "active", {}, lib.is_replaced(s, id, m)
      end
    end
    lib.settle(s)
    return s
  end,
}

predictions.after_services_started = func {
  summary = "after_services_started(swarm) → the predicted state after the swarm has started the tasks that only waited for a node",
  call = function(s)
    local lacking = health.survey(s).lacking
    s = copy(s)
    start_tasks(s, lacking)
    return s
  end,
}

predictions.after_workers_ready = func {
  summary = "after_workers_ready(swarm) → the predicted state after every node whose engine answers has become ready, except former managers",
  call = function(s)
    local names = lib.engine_names(s)
    s = copy(s)
    for id, n in pairs(s.nodes) do
      if names[id] and (n.role ~= "manager" or n.in_raft) then n.state = "ready" end
    end
    for _, e in pairs(s.engines) do -- a worker that has started without a manager is pending until it finds one
      local is_worker = e.node_id and not e.control and not (e.members or {})[e.node_id]
      if is_worker and e.local_state == "pending" and not e.has_old_root then e.local_state, e.error = "active", nil end
    end
    return s
  end,
}

return predictions
