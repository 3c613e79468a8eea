-- The capabilities of a swarm. A capability is a condition that runbooks can require (`requires`).

local applications, moves = library "swarm/applications", library "swarm/moves"
local capabilities = {}

-- Without a leader, quorate knows only the errors that the engines report.
local function without_leader(s)
  local r = list{}
  for name, e in pairs(s.engines) do
    if e.answers and e.local_state == "error" then r[#r + 1] = name .. " has an error (" .. lib.error_text(e) .. ")" end
  end
  return #r > 0 and lib.sentences(r) or "the state of the nodes is not known, because quorate found no leader"
end

-- The problem of a node that is down. The result is nil if swarm.problem_summary reports this node already. That function reports a node whose engine answers
-- without this node ID, for example after an error. It also reports a manager that answers quorate, but is unreachable for the leader.
local function down(s, id, n)
  local e = n.name and s.engines[n.name] or {}
  local m = s.managers[id]
  if e.answers and (e.node_id ~= id or e.control and m and m.reachability == "unreachable") then return nil end
  local text = lib.label(n, id) .. " is " .. n.state .. (n.message and " (" .. n.message .. ")" or "")
  if e.refuses then return text .. " according to the leader, but its engine runs (" .. tostring(e.why) .. "). Repair the network between them" end
  local danger = n.name and library "swarm/startup".danger(s, n.name)
  if danger then return text .. ". " .. danger end
  if not e.answers then return text .. ". Start its engine, or use " .. (n.in_raft and "swarm/replace-manager" or "swarm/clean-nodes") end
  if id == s.leader then return text .. " according to its own record, although it is the leader. See the log of its engine" end
  return text .. " according to the leader, but its engine answers quorate. Repair the network between them"
end

capabilities.healthy = capability {
  summary = "Every node of the swarm works, and every service runs all its tasks",
  needs = { "swarm" },
  holds = function(state)
    local s = state.swarm
    if applications.explain_engines(state) then return nil, "the site has no swarm" end
    if s.split then return false, swarm.problem_summary(s) end
    if not seen(s.quorum, "held") then return false, without_leader(s) end
    local r, trouble = list{}, swarm.problem_summary(s)
    if trouble ~= "" then r[1] = trouble end
    for id, m in pairs(s.managers) do
      local move = moves.certain(s, id)
      r[#r + 1] = move and moves.describe(lib.label(m, id), move) or nil
    end
    for id, n in pairs(s.nodes) do
      if (n.state == "down" or n.state == "disconnected") and not n.ghost then r[#r + 1] = down(s, id, n) end
    end
    r[#r + 1] = swarm.instability(s)
    -- If quorate could not read the services, it reports only the problems of the nodes. If the nodes have no problems in this case, the result is not known.
    local short = (#r == 0 or seen(s, "services")) and swarm.faulty_services(s) or list{}
    if #short > 0 then r[#r + 1] = "services lack tasks: " .. table.concat(short, ", ") end
    return #r == 0, lib.sentences(r)
  end,
}

capabilities.quorum = capability {
  summary = "The swarm has a leader with a majority, and no second leader",
  needs = { "swarm" },
  holds = function(state)
    local s = state.swarm
    if applications.explain_engines(state) then return nil, "the site has no swarm" end
    if s.split then return false, "the managers name two different leaders" end
    local why = swarm.quorum_problem(s)
    return why == "", why
  end,
}

return capabilities
