-- The faults and risks of services. quorate can only read services while the swarm has its quorum.

local names_text, plural = library "common/text".few_names, library "common/text".plural
local findings = {}

findings.tasks_missing = finding {
  summary = "Services lack tasks",
  severity = "fault",
  needs = { "swarm" },
  when = function(state)
    local s = state.swarm
    if not swarm.has_quorum(s) or s.split then return nil end
    if not seen(s, "services") then
      local _, why = seen(s, "services")
      return nil, list{ "the services (" .. tostring(why) .. ")" }
    end
    local short, reasons = swarm.underreplicated_services(s), list{}
    if #short == 0 then return nil end
    for name, service in pairs(s.services) do
      local lacks = service.mode ~= "job" and service.running < service.desired
      for _, text in ipairs(lacks and service.waiting or list{}) do reasons[#reasons + 1] = name .. ": " .. text end
    end
    local found = { what = plural(#short, "This service lacks tasks: ", "These services lack tasks: ") .. names_text(short), evidence = take(reasons, 5) }
    if #swarm.stuck_services(s) > 0 then
      found.fix = { runbook = "swarm/repair-services" }
    else
      found.advice = "To see each cause and the next command: quorate plan swarm/repair-services"
    end
    return list{ found }
  end,
}

findings.uneven_tasks = finding {
  summary = "The tasks of a service are unevenly distributed",
  severity = "warning",
  needs = { "swarm" },
  when = function(state)
    local s = state.swarm
    local names = swarm.has_quorum(s) and not s.split and seen(s, "services") and swarm.unbalanced_services(s) or list{}
    if #names == 0 then return nil end
    return list{ { what = "The tasks of " .. names_text(names) .. " are unevenly distributed over the nodes", fix = { runbook = "swarm/rebalance" } } }
  end,
}

return findings
