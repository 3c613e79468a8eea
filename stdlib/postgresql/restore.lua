-- The decisions of postgresql/restore: the member that gets the backup, the commits to choose from, and the loss.

local members, text, times = library "clusters/members", library "common/text", library "postgresql/times"
local m = {}

local function has_instance(cluster, name) return lib.facts(cluster, name).env ~= nil end
local function has_data(cluster, name) return not members.has_no_data(cluster, cluster.members[name]) end

local function is_of_other_database(cluster, name, plan)
  local database = lib.facts(cluster, name).database
  return database ~= nil and plan ~= nil and plan.backup ~= nil and not plan.dumps and database ~= plan.system
end

local function read_timeline(member) return tonumber(string.match(member.history or "", "^%d+:(%d+)")) or 0 end

-- A stopped member's position is only its last checkpoint.
local function read_wal_end(member) return ((member.value or {}).wal or {}).last or member.position or 0 end

m.member_to_restore = func {
  summary = "member_to_restore(cluster) → the primary, or else the member whose disk has the newest WAL, or nil",
  description = "Among equal members, it prefers the former primary, because the clients know its address.",
  call = function(cluster)
    local function rank(name)
      local member, facts = cluster.members[name], lib.facts(cluster, name)
      local was_primary = not facts.was_replica and member.role == "down"
      local has_wal = facts.wal or facts.wal_error -- without a control file, quorate sees the files, but cannot read them
      local timeline = has_data(cluster, name) and read_timeline(member) or 0
      return { timeline, has_wal and 1 or 0, was_primary and 1 or 0, read_wal_end(member) }
    end
    local best = cluster.leader
    for _, name in ipairs(best and {} or lib.select_members(cluster, function(name) return has_instance(cluster, name) end)) do
      if not best or not members.reaches(rank(best), rank(name)) then best = name end
    end
    return best
  end,
}

m.has_working_data = func {
  summary = "has_working_data(cluster[, plan]) → whether a primary runs, and is not a new installation",
  why = "A server that has lost its last database is not new. The backup of the plan shows this.",
  call = function(cluster, plan)
    if not cluster.leader then return false end
    if is_of_other_database(cluster, cluster.leader, plan) then return false end
    return has_data(cluster, cluster.leader) or plan ~= nil and plan.system ~= nil and plan.backup ~= nil
  end,
}

m.list_beyond_archive = func {
  summary = "list_beyond_archive(cluster, reading, discarded[, plan]) → the replicas that can have WAL that the archive lacks",
  description = "The reading is that of scripts/side/list.sh. Without a known end of the archive, each replica with data counts.",
  call = function(cluster, reading, discarded, plan)
    local archive = reading and reading.ok and reading.value.archive_end
    return lib.select_members(cluster, function(name, member)
      local is_replica = member.role == "alone" or member.role == "following" or lib.facts(cluster, name).was_replica
      if not is_replica or not member.history or not has_data(cluster, name) or contains(discarded, name) then return false end
      if is_of_other_database(cluster, name, plan) then return false end
      if not archive or not member.position then return true end
      return not members.reaches({ archive.timeline, archive.position }, { read_timeline(member), read_wal_end(member) })
    end)
  end,
}

local function describe_last_commit(commits, timeline)
  local said = commits and seen(commits, "ok") and commits.stdout or ""
  local time = string.match("\n" .. said, "\n" .. timeline .. " ([^.\n]*)")
  if time then return " (timeline " .. timeline .. " has its last commit at " .. time .. "+00)" end
  return said ~= "" and " (the last commit of timeline " .. timeline .. " is not known)" or ""
end

m.timeline_choices = func {
  summary = "timeline_choices(plan, before[, backup, commits]) → a `fix` for each history that can be production's",
  description = "`commits` is the answer of scripts/restore/read-timelines.sh.",
  call = function(plan, before, backup, commits)
    if plan.earlier then
      return list{ { runbook = "postgresql/restore", inputs = plan.earlier.inputs, advice = plan.earlier.advice } }
    end
    if plan.foreign_backup then
      return list{ { runbook = "postgresql/restore", inputs = { backup = plan.foreign_backup, before = before },
                     advice = "If " .. plan.member .. " is a new machine, and you do not need its present data" } }
    end
    return map(plan.timelines or list{}, function(timeline)
      local origin = timeline == plan.timelines[1] and "comes from a failover or a restore of this cluster" or "comes from a copy"
      return { runbook = "postgresql/restore", inputs = { timeline = timeline, before = before, backup = backup },
               advice = "If the timeline " .. plan.timelines[1] .. " " .. origin .. describe_last_commit(commits, timeline) }
    end)
  end,
}

m.advise_room = func {
  summary = "advise_room(room, is_working) → the remedy for the `lack` of judge_room",
  call = function(room, is_working)
    if is_working then
      return "A fifth of the disk stays free. Free space there, or enlarge the disk. To take only some tables, set " ..
        "restore_folder or restore_on under 'with', and omit --discard."
    end
    return "Free space there, or enlarge the disk." ..
      (room.fits_in_place and " Or stop the server: the restore then deletes its tables first." or "")
  end,
}

m.restore_env = func {
  summary = "restore_env(cluster, plan, position) → the variables of scripts/restore, for a side copy that has this position",
  call = function(cluster, plan, position)
    if not plan.is_beside then return plan.env end
    local timelines = sorted(map(values(cluster.members), read_timeline))
    return postgresql.extend(postgresql.env(cluster, plan.member, plan.env),
      { POSITION = position or "", HIGHEST_TIMELINE = timelines[#timelines], OTHER_WAY = plan.other_way or "" })
  end,
}

m.members_to_replace = func {
  summary = "members_to_replace(cluster, member) → the members that a restore fences. This member is the last one",
  why = "Its clients can work until its own fence.",
  call = function(cluster, node)
    local others = lib.select_members(cluster, function(name) return name ~= node and has_instance(cluster, name) end)
    return filter(concat(others, list{ node }), function(name) return not cluster.members[name].fenced end)
  end,
}

m.members_to_copy = func {
  summary = "members_to_copy(cluster, site, site_login) → the fenced members that can copy the restored primary",
  why = "A missing login or address must not refuse the restore itself.",
  call = function(cluster, site, site_login)
    if not cluster.leader or not site.nodes[cluster.leader].address then return list{} end
    return filter(cluster.fenced, function(name)
      return name ~= cluster.leader and postgresql.login_owner(cluster, name, site_login) ~= nil
    end)
  end,
}

-- ---- the commits in the WAL

m.parse_commits = func {
  summary = "parse_commits(stdout) → { total, is_complete, oldest, newest, suspects } for scripts/restore/read-commits.sh",
  call = function(stdout)
    local found = { suspects = list{} }
    for _, line in ipairs(lines(stdout)) do
      local field = {}
      for word in string.gmatch(line .. "\t", "([^\t]*)\t") do field[#field + 1] = word end
      if field[1] == "commits" then
        found.total, found.is_complete, found.oldest, found.newest = tonumber(field[2]), field[3] == "1", field[4], field[5]
      elseif times.parse_lsn(field[2]) then
        table.insert(found.suspects, { kind = field[1], lsn = times.parse_lsn(field[2]), time = field[3],
                                       rows = tonumber(field[4]), database = field[5] or "", table = field[6] or "" })
      end
    end
    return found
  end,
}

local function describe_suspect(suspect)
  if suspect.kind == "database" then return "dropped a database" end
  local database = suspect.database ~= "" and "the database " .. suspect.database or "a database that quorate cannot name"
  if suspect.kind == "drop" then return "dropped, emptied or rewrote a table or an index in " .. database end
  local place = suspect.table ~= "" and "the table " .. suspect.table .. " of " .. database or database
  return "deleted or changed " .. suspect.rows .. " rows in " .. place
end

-- No restore can end before the end of the oldest backup.
local function list_suspects(commits, backups)
  if not (commits and commits.ok and backups and backups.ok and backups.value.backups[1]) then return list{} end
  local reachable = filter(commits.value.suspects, function(suspect) return suspect.lsn >= backups.value.backups[1].stop end)
  return sorted(reachable, function(suspect) return -suspect.lsn end)
end

m.restore_targets = func {
  summary = "restore_targets(commits, backups) → a `fix` for each commit that has destroyed much, the newest first",
  description = "The arguments are the readings of scripts/restore/read-commits.sh and scripts/side/list.sh.",
  call = function(commits, backups)
    return map(list_suspects(commits, backups), function(suspect)
      return { runbook = "postgresql/restore", inputs = { before = times.format_lsn(suspect.lsn) }, later = true,
               advice = "To go back before the commit of " .. suspect.time .. "+00, which " .. describe_suspect(suspect) }
    end)
  end,
}

m.describe_search = func {
  summary = "describe_search(commits, backups) → a sentence on the commits that restore_targets has examined",
  call = function(commits, backups)
    if not (commits and commits.ok and commits.value.total) then return "quorate cannot read the commits in the WAL." end
    if commits.value.total == 0 then return "quorate finds no commit in the newest WAL." end
    local result = list_suspects(commits, backups)[1] and "The following ones have destroyed the most." or
      "None after the oldest backup has dropped a table or changed several rows."
    return "quorate has read the commits since " .. commits.value.oldest .. "+00. " .. result
  end,
}

m.describe_lost_commits = func {
  summary = "describe_lost_commits(plan, stdout, is_running[, databases]) → the loss of a restore to the plan's target, in words",
  description = "`stdout` is that of scripts/restore/read-commits.sh. A running primary commits more until its fence.",
  call = function(plan, stdout, is_running, databases)
    if not (plan.target.text or plan.dumps) then return "" end
    if databases then return databases .. ", and " .. postgresql.describe_lost_commits(plan, stdout, is_running) end
    if plan.dumps then return "all commits since the dump of " .. plan.dumps.since end
    local commits, since = postgresql.parse_commits(stdout), " from " .. plan.target.text .. " on"
    if not commits.total or commits.total == 0 and not commits.is_complete then return "all commits" .. since end
    if commits.total == 0 and is_running then return "no commit so far, but each one until the fence" end
    local number = (commits.is_complete and "" or "at least ") .. commits.total ..
      text.plural(commits.total, " commit", " commits")
    local last = commits.total > 0 and ", the last at " .. commits.newest .. "+00" or ""
    return number .. since .. last .. (is_running and ", and each further one until the fence" or "")
  end,
}

m.describe_restore_loss = func {
  summary = "describe_restore_loss(cluster, plan) → the loss of a restore whose side copy cannot measure it first",
  call = function(cluster, plan)
    if plan.dumps then return "all commits since the dump of " .. plan.dumps.since .. ", and each database without a dump" end
    if is_of_other_database(cluster, plan.member, plan) then
      return "the present database of " .. plan.member .. ", and any commits that the archive lacks"
    end
    if plan.target.text then return "all commits from " .. plan.target.text .. " on" end
    return "any commits that neither the archive nor the disk of " .. tostring(plan.member) .. " has" ..
      (plan.has_rivals and " on timeline " .. plan.timeline or "")
  end,
}

m.describe_doubt = func {
  summary = "describe_doubt(side) → why a person must accept this result of describe_side, or nil",
  call = function(side)
    if side.check_passed then return side.gap end
    return (side.gap and side.gap .. " " or "") .. side.check
  end,
}

return m
