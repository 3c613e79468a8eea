local name = ...
local members, leaderless = library "clusters/members", library "clusters/leaderless"
local sides, text = library "clusters/sides", library "common/text"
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
    local fix = not members.find_manager(c) and leaderless.fixes(backup.runbook) or nil
    if backup.origin and fix and not any(c.members, function(m) return members.facts(m).has_data or m.unreachable end) then
      return list{ { what = name .. " runs without the data of its backup", evidence = list{ backup.evidence }, fix = fix } }
    end
    return list{ {
      what = name .. ": " .. c.leader .. loss,
      evidence = list{ backup.evidence },
      advice = backup.advice or
        "If its data folder is not mounted, stop the server, and mount the folder. Otherwise restore the backup.",
      fix = fix,
    } }
  end,
}

local function read_backups(c) return c.leader and seen(seen(c.state or {}, "backups") or {}, c.leader) end

-- Why the reading `backups` could not read the backups that the site names, or nil.
local function explain_unread(c)
  local answer = read_backups(c)
  if not answer then return nil end
  if not answer.ok then return text.without_credentials(lines(trim(answer.stderr or ""))[1] or "the reading has failed") end
  local value = seen(answer, "value")
  return type(value) == "table" and value.unreadable or nil
end

findings.unread_backups = finding {
  summary = "The leader has no data of users, and quorate cannot read its backups",
  causes = { "A new machine lacks the disk, the settings or the keys with which the lost one has reached its backups." },
  remedy = "Make the backups readable. If they have another database, quorate repair then offers the restore.",
  severity = "fault",
  is_cause = true,
  needs = { name },
  when = function(state)
    local c = state[name]
    local are_empty = c.leader and members.facts(c.members[c.leader]).is_empty == true and
      all(c.members, function(m) return m.unreachable or members.has_no_data(c, m) end)
    local why = are_empty and explain_unread(c)
    return why and list{ {
      what = name .. ": " .. c.leader .. " has no table, and quorate cannot read its backups", evidence = list{ why },
      advice = "Keep the clients away, because the data can be in these backups. Correct this cause, and run diagnose again.",
    } } or nil
  end,
}

findings.other_backups = finding {
  summary = "The backups do not confirm that the leader has the right data",
  causes = { "A new machine has started with a new database.", "An upgrade has given the database a new ID." },
  remedy = "Restore the backup, or take a new one.",
  severity = "warning",
  is_symptom = true,
  needs = { name },
  when = function(state)
    local c = state[name]
    local answer = read_backups(c)
    local value = answer and answer.ok and seen(answer, "value")
    local doubt = type(value) == "table" and value.doubt
    if not doubt or doubt.database ~= members.facts(c.members[c.leader]).database then return nil end
    local ways = doubt.fix and not members.find_manager(c) and list{ copy(doubt.fix) }
    return list{ { what = name .. ": " .. c.leader .. " " .. doubt.what,
                   advice = ways and { text = doubt.advice, fix = ways } or doubt.advice } }
  end,
}

return findings
