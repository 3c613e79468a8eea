-- The role with which the last machine of the discarded swarm joins.

local roles = {}

roles.last_role = func {
  summary = "last_role(swarm) → \"manager\" if the swarm to keep has an even number of managers, otherwise \"worker\"",
  call = function(s) return s.quorum.voters % 2 == 0 and "manager" or "worker" end,
}

roles.describe_last_role = func {
  summary = "describe_last_role(swarm) → a note with last_role, and the reason if a manager becomes a worker",
  call = function(s)
    if merge.last_role(s) == "manager" then return "It joins as a manager" end
    return "It joins as a worker, because an even number of managers (" .. s.quorum.voters + 1 .. ") adds no fault tolerance"
  end,
}

return roles
