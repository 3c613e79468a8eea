-- Decisions of swarm/recover-quorum and its helper swarm/rejoin-node.

local reach = library "swarm/reach"
local rejoining = {}

rejoining.usual_manager_count = func {
  summary = "usual_manager_count(swarm) → the largest odd number that is not above the number of members; 1 if it is not known",
  call = function(s) return odd_at_most(math.max(1, seen(s.quorum, "voters") or 1)) end,
}

rejoining.is_answering_manager = func {
  summary = "is_answering_manager(swarm, name) → whether that engine answers, and has the state of a manager",
  call = function(s, name) return (s.engines[name] or {}).answers == true and s.engines[name].control end,
}

-- No machine can join a leader that it does not reach. So the record of a waiting machine stays, with its labels.
rejoining.replaceable_nodes = func {
  summary = "replaceable_nodes(swarm) → the old records that can be replaced now; leftover_nodes, without the records of " ..
    "waiting machines that cannot join yet",
  call = function(s)
    local e, r = s.leader and lib.engine_of(s, s.leader), swarm.leftover_nodes(s)
    r = filter(r, function(x) return not x.is_cut_off end)
    if not e or library "swarm/own_addresses".has(e, s.managers[s.leader].addr) ~= false then return r end
    return filter(r, function(x) return not swarm.can_join(s, x.name) end)
  end,
}

rejoining.is_cut_off = func {
  summary = "is_cut_off(swarm, name) → whether this machine is known not to reach the port of the leader",
  call = reach.is_cut_off,
}

rejoining.is_leader_isolated = func {
  summary = "is_leader_isolated(swarm) → whether no tested machine reaches the port of the leader",
  call = reach.is_leader_isolated,
}

rejoining.describe_cut_off = func {
  summary = "describe_cut_off(swarm) → why machines with an old record have not joined, or \"\"",
  call = function(s)
    local names = map(filter(swarm.leftover_nodes(s), "is_cut_off"), "name")
    if #names == 0 then return "" end
    return library "common/text".few_names(names) .. " cannot connect to the leader at " .. s.managers[s.leader].addr ..
      ", and so cannot join. To find a way: " .. suggest("diagnose")
  end,
}

rejoining.is_down = func {
  public = true,
  summary = "is_down(swarm, node_id) → whether node_state is \"down\" or \"gone\", or the node has certainly lost its state",
  call = function(s, id)
    local state = swarm.node_state(s, id)
    return state == "down" or state == "gone" or library "swarm/wiped".is_gone(s.nodes[id] or {})
  end,
}

rejoining.must_leave = func {
  summary = "must_leave(swarm, record, answered) → whether the machine of this item of leftover_nodes still has the state of " ..
    "the old swarm. answered: its engine had the node ID of the record when the item was listed",
  call = function(s, record, answered)
    if answered then return swarm.has_engine(s, record.name, record.node_id) end
    return swarm.has_old_state(s, record.name, record.node_id) and record.role == "manager"
  end,
}

rejoining.new_role = func {
  summary = "new_role(swarm, inputs) → the role of the old record, or \"worker\" if the swarm has enough managers. " ..
    "inputs: those of swarm/rejoin-node",
  call = function(s, inputs) return s.quorum.voters < inputs.managers and inputs.record.role or "worker" end,
}

-- An old worker joins only if its swarm folder is certainly empty. Otherwise, the run would stop for an attestation.
rejoining.should_join = func {
  summary = "should_join(swarm, record, machine, wanted) → whether a machine joins after its old record was deleted. " ..
    "machine: { answered, stayed }. stayed: it did not have to leave the old swarm. " ..
    "wanted: { managers, reserved, as_worker }. swarm/rejoin-node describes the other keys",
  call = function(s, record, machine, wanted)
    if not machine.answered and not swarm.can_join(s, record.name) then return false end
    if s.quorum.voters < wanted.managers and (machine.answered or record.role == "manager") then return true end
    if contains(wanted.reserved, record.name) then return false end
    if wanted.as_worker and (machine.answered or not machine.stayed or record.role == "manager") then return true end
    return record.role == "worker" and (machine.answered or s.engines[record.name].swarm_dir == "empty")
  end,
}

rejoining.space_problem = func {
  summary = "space_problem(swarm, name, role) → what to do if the disk of this node is too full to join, or \"\"",
  call = function(s, name, role) return library "swarm/join_needs".space_problem(name, s.engines[name] or {}, role) or "" end,
}

rejoining.after_space_freed = func {
  summary = "after_space_freed(swarm, name) → the predicted swarm when this node has enough disk space",
  call = function(before, name)
    local s = copy(before)
    s.engines[name].disk_low_mib = nil
    return s
  end,
}

return rejoining
