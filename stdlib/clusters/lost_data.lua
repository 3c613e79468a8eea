local name = ...
local members, leaderless = library "clusters/members", library "clusters/leaderless"
local sides = library "clusters/sides"
local findings = {}

-- A server that has run since its backup can be empty on purpose.
local function describe_loss(c, backup)
  local origins = backup.origin and members.facts(c.members[c.leader]).origins
  if origins then return not contains(origins, backup.origin) and " has other data than the newest backup" end
  local empty = backup.empty_database
  if empty then -- the reading can be older than a restore
    local function is_new(m) return (members.facts(m).database or empty) == empty or members.has_no_data(c, m) end
    return members.facts(c.members[c.leader]).database == empty and all(c.members, is_new) and
      " is a new installation, and lacks the data of the backup"
  end
  local are_empty = all(c.members, function(m) return m.unreachable or members.is_empty(c, m) end)
  return are_empty and backup.has_restarted and " has restarted since the last backup, and has no data"
end

findings.lost_data = finding {
  summary = "The leader has started without data, but a backup has data",
  causes = { "The server has lost its files, or saves nothing. Its followers have then copied it." },
  remedy = "Check that the data folder is mounted. Otherwise restore the backup.",
  severity = "fault",
  is_cause = true,
  needs = { name },
  when = function(state)
    local c = state[name]
    local backup = c.leader and sides.find_backup(c)
    local loss = backup and describe_loss(c, backup)
    if not loss then return nil end
    return list{ {
      what = name .. ": " .. c.leader .. loss,
      evidence = list{ backup.evidence },
      advice = backup.advice or
        "If its data folder is not mounted, stop the server, and mount the folder. Otherwise restore the backup.",
      fix = not members.find_manager(c) and leaderless.fixes(backup.runbook) or nil,
    } }
  end,
}

return findings
