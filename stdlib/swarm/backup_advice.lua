-- What to do if swarm/backup refuses a manager.

local advice = {}

advice.other_backup_node = func {
  summary = "other_backup_node(swarm) → a fix that backs up a manager which can be stopped now, or nil",
  call = function(s)
    for name, e in pairs(swarm.has_quorum(s) and s.engines or {}) do
      if e.control and swarm.is_working_manager(s, name) and not swarm.is_leader(s, name) and
        swarm.keeps_quorum_without(s, name) then
        return { advice = "Choose another manager", runbook = "swarm/backup", inputs = { node = name } }
      end
    end
    return nil
  end,
}

return advice
