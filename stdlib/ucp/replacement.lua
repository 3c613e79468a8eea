-- Functions for the runbook ucp/replace-manager.

local text = library "common/text"
local replacement = {}

local function is_healthy(m) return m ~= nil and m.ping == "healthy" and (not m.answers or m.kv == "running" and m.auth == "running") end

-- A /_ping without an answer does not prove a fault, because a firewall can block quorate's request.
local function has_fault(m) return m ~= nil and m.answers and (m.ping == "unhealthy" or m.kv ~= "running" or m.auth ~= "running") end

local function swarm_manager(s, name) return find(s.managers, function(m, id) return (m.name or m.host or id) == name end) end

replacement.faulty_managers = func {
  public = true,
  summary = "faulty_managers(ucp, swarm) → sorted names of the managers that are lost, are broken, or have an observed fault of UCP",
  call = function(u, s)
    local names = {}
    for _, name in ipairs(swarm.broken_managers(s)) do names[name] = true end
    for name, m in pairs(u.managers) do
      if has_fault(m) and swarm_manager(s, name) then names[name] = true end
    end
    return keys(names)
  end,
}

-- The engine refuses to demote an available manager if the swarm would lose its quorum (see swarm.lib.demote). So the managers that the swarm cannot reach come
-- first.
replacement.unhealthy_records = func {
  summary = "unhealthy_records(ucp, swarm, names) → list of {name, node_id, labels, availability} of the unhealthy managers in `names`",
  call = function(u, s, names)
    local broken = swarm.broken_managers(s)
    local records = filter(swarm.manager_records(s, names), function(r) return contains(broken, r.name) or not is_healthy(u.managers[r.name]) end)
    return sorted(records, function(r) return (contains(broken, r.name) and "0" or "1") .. r.name end)
  end,
}

replacement.other_managers_problem = func {
  summary = "other_managers_problem(ucp, swarm, names) → why the managers that are not in `names` cannot keep the quorums of the swarm and UCP, or \"\"",
  call = function(u, s, names)
    if not swarm.has_quorum(s) or s.split then return swarm.problem_summary(s) end
    if not (u.quorum.held and u.auth.held) then return ucp.problem_summary(u) end
    local healthy = 0
    for id, m in pairs(s.managers) do
      local name = m.name or m.host or id
      local found = u.managers[name]
      if not contains(names, name) then
        if m.reachability ~= "reachable" then return "the leader of the swarm does not reach " .. name end
        if not is_healthy(found) then return "quorate could not confirm that UCP is healthy on " .. name .. (found and found.why and " (" .. found.why .. ")" or "") end
        healthy = healthy + 1
      end
    end
    local needed = math.max(s.quorum.needed, u.quorum.needed, u.auth.needed)
    return healthy < needed and "the quorum needs " .. needed .. " healthy managers, but only " .. healthy .. " would remain" or ""
  end,
}

-- Why this manager cannot be replaced, and what to do; nil if it can be replaced.
local function manager_obstacle(u, s, name)
  local m, id = swarm_manager(s, name)
  if not m then return name .. " is not a manager of the swarm. To list the managers: " .. suggest("diagnose") end
  local e, availability, is_broken = s.engines[name], (s.nodes[id] or {}).availability or "active", contains(swarm.broken_managers(s), name)
  if not e then return "The site does not contain " .. name .. ", so quorate cannot join this node to the swarm again. Add the node to the site" end
  if e.local_state == "locked" then return name .. " is locked. Unlock it instead: " .. suggest{ runbook = "swarm/unlock" } end
  if not is_broken and is_healthy(u.managers[name]) then return "UCP is healthy on " .. name .. ", so quorate does not replace this manager" end
  if not is_broken and not e.answers then
    return name .. " may still run, but quorate cannot use its engine (" .. tostring(e.why) .. "). Repair the connection to this engine"
  end
  if not is_broken and m.reachability ~= "reachable" then
    return "The leader of the swarm does not reach " .. name .. ", although its engine answers quorate. Repair the network first"
  end
  if e.answers and e.node_id and count(s.managers, function(x) return x.name == name end) > 1 then
    return "The swarm has several records of " .. name .. ". Remove the old record first: " ..
      suggest{ runbook = "swarm/clean-nodes" }
  end
  if availability ~= "active" then
    return name .. " has the availability '" .. availability .. "', so the swarm does not start UCP's agent there. First run on a manager: " ..
      "docker node update --availability active " .. id
  end
  return nil
end

replacement.obstacle_to_replacing = func {
  summary = "obstacle_to_replacing(ucp, swarm, names) → why these managers cannot be replaced, and what to do, or \"\"",
  call = function(u, s, names)
    if lib.busy(u) then
      return "UCP's tool runs on " .. text.names(keys(u.busy), 5) .. ". A backup or an upgrade can stop UCP on a manager, so wait until the tool has ended"
    end
    for _, name in ipairs(names) do
      local obstacle = manager_obstacle(u, s, name)
      if obstacle then return obstacle end
    end
    for name, m in pairs(u.managers) do
      if m.answers and not swarm_manager(s, name) then
        return name .. " is not a manager of the swarm, but still has UCP's databases. If the databases remain after a few minutes, restart the " ..
          "engine of " .. name .. ". If they still remain" ..
          (ucp.other_managers_problem(u, s, list{ name }) == "" and ", switch this machine off" or
            ", first repair the other managers")
      end
    end
    local problem = ucp.other_managers_problem(u, s, names)
    if problem ~= "" then
      return "quorate replaces no manager, because " .. problem .. ". Check the managers, and the network between them and this machine. To name the faulty " ..
        "managers yourself: " .. suggest{ runbook = "ucp/replace-manager", inputs = { managers = "NODE" } }
    end
    return #names == 0 and "UCP is healthy on every manager, so there is nothing to replace" or ""
  end,
}

replacement.has_databases = func {
  summary = "has_databases(ucp, node) → whether the node answers, and has a container or a volume of UCP's databases",
  call = function(u, node)
    local m = u.managers[node]
    return m ~= nil and m.answers and (m.kv ~= "absent" or m.auth ~= "absent")
  end,
}

replacement.is_healthy_on = func {
  summary = "is_healthy_on(ucp, node) → whether the node is a healthy manager of UCP",
  call = function(u, node) return is_healthy(u.managers[node]) end,
}

replacement.after_manager_ready = func {
  summary = "after_manager_ready(ucp, node) → the predicted state of UCP after it was set up on this new manager",
  call = function(u, node)
    u = copy(u)
    lib.set_manager(u, node, "running", "healthy", u.version)
    lib.recount(u)
    return u
  end,
}

return replacement
