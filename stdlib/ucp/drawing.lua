-- Describes UCP for HTML pages. The state can come from the journal of an older release.

-- Returns the state of a manager. The optional second result replaces the default label of this state.
local function manager_state(m)
  if m.ping == "healthy" then return "up", "healthy" end
  if not m.answers then return "silent" end
  if m.kv == "absent" then return "faulty", "no ucp-kv" end
  if m.kv == "stopped" or m.auth == "stopped" then return "faulty", "stopped" end
  if m.ping == "unhealthy" then return "faulty", "unhealthy" end
  return m.ping == "silent" and "silent" or "unknown"
end

local function read_quorum(name, q)
  local held, why = seen(q, "held")
  return { name = name, held = held, available = seen(q, "answering"), voters = seen(q, "voters"), needed = seen(q, "needed"), why = why or seen(q, "why") }
end

return func {
  summary = "drawing(ucp) → the managers and the quorums of both databases, for HTML pages",
  call = function(u)
    local installed, why = seen(u, "installed")
    if not installed then
      return { title = "UCP", notes = list{ installed == false and "UCP is not installed" or "It is not known whether UCP is installed: " .. tostring(why) } }
    end
    local members = map(u.managers, function(m)
      local state, label = manager_state(m)
      return { state = state, label = label }
    end)
    return { title = "UCP", unit = "manager", backup = { runbook = "ucp/backup", inputs = { file = "FILE" } }, members = members,
             quorum = list{ read_quorum("ucp-kv", u.quorum), read_quorum("ucp-auth-store", u.auth) } }
  end,
}
