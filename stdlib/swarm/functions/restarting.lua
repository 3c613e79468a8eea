-- The functions of swarm/restart.

local control, firewall, health = library "swarm/engine_control", library "swarm/firewall", library "swarm/health"
local restart_plan = library "swarm/restart_plan"
local functions = {}

functions.engines_to_restart = func {
  summary = "engines_to_restart(swarm) → the sorted names of the engines that lack Docker's rules in iptables",
  call = function(s) return keys(filter(s.engines, firewall.is_broken)) end,
}

-- An engine that hangs comes first, because the quorum can need it. The leader is last, so that there is only one election.
functions.restart_order = func {
  summary = "restart_order(swarm, names) → these engines in the order of their restarts, each once",
  call = function(s, names)
    return sorted(filter(keys(s.engines), function(name) return contains(names, name) end), function(name)
      if s.engines[name].hangs then return 0 end
      if not s.engines[name].control then return 1 end
      return swarm.is_leader(s, name) and 3 or 2
    end)
  end,
}

functions.obstacle_to_restarting = func {
  summary = "obstacle_to_restarting(swarm, names) → why quorate does not restart these engines, or \"\"",
  call = function(s, names)
    for _, name in ipairs(names) do
      local why = restart_plan.refusal(s, name)
      if why then return why end
    end
    return ""
  end,
}

functions.restart_needs_key = func {
  summary = "restart_needs_key(swarm, names) → whether one of these engines can be locked after its restart, while no " ..
    "other manager returns the unlock key",
  call = function(s, names)
    return seen(s.cluster, "autolock") ~= "off" and
      any(names, function(name) return s.engines[name] ~= nil and restart_plan.interrupts_quorum(s, name) end)
  end,
}

functions.services_at_risk = func {
  summary = "services_at_risk(swarm, names, accepted) → the services that can leave their local volumes on these nodes " ..
    "during a restart, without those in `accepted`",
  call = function(s, names, accepted)
    local found = {}
    for _, name in ipairs(names) do
      for _, service in ipairs(restart_plan.list_movable(s, name)) do found[service] = not contains(accepted, service) or nil end
    end
    return keys(found)
  end,
}

functions.describe_moves = func {
  summary = "describe_moves(swarm, services) → what these services can lose during a restart, and how to prevent it",
  call = function(s, names)
    return table.concat(map(names, function(name) return restart_plan.describe_move(s, name) end), "\n")
  end,
}

functions.restart_notes = func {
  summary = "restart_notes(swarm, name) → the warnings for the restart of this engine, as a list",
  call = function(s, name) return restart_plan.list_notes(s, name) end,
}

functions.complete_services = func {
  summary = "complete_services(swarm) → the sorted names of the services that run all their tasks",
  call = function(s)
    return keys(filter(seen(s, "services") or {}, function(service) return not health.lacks_tasks(service) end))
  end,
}

functions.are_complete = func {
  summary = "are_complete(swarm, services) → whether these services run all their tasks, unless they were removed",
  call = function(s, names)
    return #names == 0 or swarm.has_quorum(s) and
      not any(names, function(name) return s.services[name] ~= nil and health.lacks_tasks(s.services[name]) end)
  end,
}

functions.has_rules = func {
  summary = "has_rules(swarm, name) → false if quorate sees that this engine lacks Docker's rules in iptables, or still " ..
    "waits for those of a published port",
  call = function(s, name)
    local e = s.engines[name] or {}
    return not firewall.is_broken(e) and not (e.firewall or {}).late_ports
  end,
}

functions.after_restart = func {
  summary = "after_restart(swarm, name) → the predicted swarm when this engine is back after its restart",
  call = function(before, name)
    local s = copy(before)
    local e = s.engines[name]
    if not e then return s end -- the sample of a large swarm omits workers
    if e.local_state == "inactive" and e.startup then return swarm.after_start(before, list{ name }) end
    if e.hangs then
      control.started({ swarm = s }, { node = name })
      e.hangs, e.refuses = nil, nil
      if e.node_id and s.quorum.held and not s.nodes[e.node_id] then -- without a leader, the probe has read no records
        s.nodes[e.node_id] = lib.new_record(name, e, e.control and "manager" or "worker", e.control)
      end
    end
    local n, member = s.nodes[e.node_id or ""], s.managers[e.node_id or ""]
    if n then e.local_state, e.error, n.state = "active", nil, "ready" end
    if n and member then
      e.control, member.answers, member.reachability = true, true, "reachable"
      lib.settle(s)
    end
    return s
  end,
}

return functions
