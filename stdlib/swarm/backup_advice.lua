-- What to do if swarm/backup refuses a manager.

local text = library "common/text"
local advice = {}

advice.other_backup_node = func {
  summary = "other_backup_node(swarm, file) → the command that backs up a manager which can be stopped now, or else what to do first",
  call = function(s, file)
    for name, e in pairs(swarm.has_quorum(s) and s.engines or {}) do
      if e.control and swarm.is_working_manager(s, name) and not swarm.is_leader(s, name) and swarm.keeps_quorum_without(s, name) then
        return "Choose another manager: quorate run swarm/backup --input file=" .. text.shell_word(file) .. " --input node=" .. name
      end
    end
    return "No other manager can be stopped without an outage. To see what the swarm needs first: quorate diagnose"
  end,
}

return advice
