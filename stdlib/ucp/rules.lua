-- Rules that no step, event or plan may break.

local rules = {}

rules.healthy_at_end = rule {
  summary = "If UCP is installed at the end, it is healthy on every manager that answers",
  needs = { "ucp" },
  why = "DTR needs UCP for logins, deployments and administration",
  finally = function(state)
    local u = state.ucp
    if not lib.installed(u) then return nil end
    if not u.quorum.held then return "ucp-kv has no quorum: " .. ucp.picture(u) end
    if not u.auth.held then return "ucp-auth-store has no quorum: " .. ucp.picture(u) end
    for node, m in pairs(u.managers) do
      if m.answers and m.kv ~= "absent" and m.ping ~= "healthy" then return "UCP on " .. node .. " is not healthy: " .. ucp.picture(u) end
    end
    return nil
  end,
}

local function differs(a, b)
  if not a or not b then return true end
  return a.kv ~= b.kv or a.auth ~= b.auth
end

-- A recovery must repair the swarm first, then UCP, and then DTR. The rule allows a restore of UCP if no machine is in a swarm, because this restore creates a
-- new swarm (see actions/restore.lua).
rules.layer = rule {
  summary = "UCP is never changed while the swarm has no quorum, except by a restore if there is no swarm",
  needs = { "swarm", "ucp" },
  why = "services of the swarm uninstall and restore UCP. Recover the swarm first",
  never = function(state, before, by)
    if by == "event" or not before or not before.swarm or not before.ucp or before.swarm.quorum.held then return nil end
    local is, had = lib.installed(state.ucp), lib.installed(before.ucp)
    if is and not had and not lib.any_swarm(before.swarm) then return nil end
    local now, was = state.ucp.managers, before.ucp.managers
    local where
    if is ~= had then where = is and "installed" or "uninstalled" end
    for node in pairs(was) do
      if not where and differs(was[node], now[node]) then where = "changed on " .. node end
    end
    for node in pairs(now) do
      if not where and not was[node] then where = "changed on " .. node end
    end
    if not where then return nil end
    return "UCP is " .. where .. " while the swarm has no quorum. First recover the swarm: " ..
      suggest{ runbook = "swarm/recover-quorum" }
  end,
}

rules.restore_over_installed = rule {
  summary = "UCP is never restored while parts of another UCP are left",
  needs = { "swarm", "ucp" },
  why = "the parts of the old UCP could continue to run with the old certificates and databases. First uninstall the old UCP from all nodes",
  never = function(state, before, by)
    if by == "event" or not before or not before.ucp or not lib.installed(state.ucp) then return nil end
    local was = before.ucp
    if lib.installed(was) then
      if was.id == nil or state.ucp.id == was.id then return nil end
      return "UCP is restored while another UCP is installed: " .. (ucp.heading(was) or "UCP") .. ": " .. ucp.picture(was)
    end
    local node, n = next(lib.left(was))
    if node then
      return "UCP is restored while " .. node .. " has " .. n .. " containers and volumes of another UCP"
    end
    return nil
  end,
}

-- A restore on a machine in no swarm creates a new swarm (see actions/restore.lua). If another swarm exists, there would be two swarms.
rules.second_swarm = rule {
  summary = "UCP is never restored in a new swarm while machines are in another swarm",
  needs = { "swarm", "ucp" },
  why = "services, nodes and tokens stay with the old swarm, and the new UCP does not know them. Restore UCP on a manager of the old swarm",
  never = function(state, before, by)
    if by == "event" or not before or not before.swarm or not before.ucp or lib.installed(before.ucp) or not lib.installed(state.ucp) then return nil end
    if not lib.any_swarm(before.swarm) then return nil end
    for node in pairs(state.ucp.managers) do
      local e = before.swarm.engines[node]
      if e and e.answers and e.local_state == "inactive" then
        return "UCP is restored on " .. node .. ", which creates a second swarm. The existing swarm is: " .. swarm.picture(before.swarm)
      end
    end
    return nil
  end,
}

local function lives(m) return m and m.answers and m.kv ~= "absent" end

-- If nodes are down, UCP's tool fails after it has removed only a part of UCP (see actions/uninstall.lua).
rules.uninstall_with_dead_nodes = rule {
  summary = "UCP is never uninstalled while the swarm has nodes that are not ready",
  needs = { "swarm", "ucp" },
  why = "uninstall-ucp waits for every node of the swarm, times out, and leaves parts of UCP behind. Remove the records of dead nodes first",
  never = function(state, before, by)
    if by == "event" or not before or not before.ucp or not before.swarm or not before.swarm.quorum.held then return nil end
    local gone = lib.installed(before.ucp) and not lib.installed(state.ucp)
    for node, m in pairs(before.ucp.managers) do
      local now, e = state.ucp.managers[node], before.swarm.engines[node]
      if lives(m) and e and e.control and (not now or (now.answers and now.kv == "absent")) then gone = true end
    end
    if not gone then return nil end
    for id, n in pairs(before.swarm.nodes) do
      if n.state ~= "ready" then return "UCP is uninstalled while " .. (n.name or n.host or id) .. " is " .. n.state .. " in the swarm" end
    end
    return nil
  end,
}

return rules
