-- The decisions about a side copy: which backup it takes, and what its replay has shown.

local times, timelines, text = library "postgresql/times", library "postgresql/timelines", library "common/text"
local m = {}

local function without_period(words) return (string.gsub(trim(words), "[.%s]+$", "")) end

m.parse_target = func {
  summary = "parse_target(text) → { lsn, text }, { seconds, text } for a time, {} without a text, or { error }",
  call = function(given)
    given = trim(given or "")
    if given == "" then return {} end
    local lsn = times.parse_lsn(given)
    if lsn then return { lsn = lsn, text = times.format_lsn(lsn) } end
    local seconds, fraction = times.parse_time(given)
    if seconds then return { seconds = seconds, text = times.format_time(seconds, string.sub(fraction, 1, 7)) } end
    return { error = "'" .. given .. "' is neither a time with its zone, such as '2026-03-14 02:10:00+01', nor an LSN, such " ..
      "as 16/B374D848." }
  end,
}

local function describe_error(answer)
  return without_period(text.without_credentials(lines(trim(answer.stderr))[1] or "the exit status is " .. answer.status)) .. "."
end

local function find_tool_problem(settings, answer, plan)
  local name = plan.member
  local host = plan.purpose == "test" and postgresql.backups_host(settings, name) or name
  if not answer.ok then return "quorate cannot list the backups on " .. host .. ": " .. describe_error(answer) end
  local found = answer.value
  if found.why then return "pgBackRest cannot list the backups on " .. host .. ": " .. without_period(found.why) .. "." end
  if not found.tool then
    return "quorate finds no pgBackRest in the archive_command of " .. name .. ". For backups of pg_basebackup, set " ..
      "base_backups under 'with' of the cluster. quorate cannot use other backup tools."
  end
end

local function describe_no_backup(settings, found)
  if found.tool == "pgbackrest" then return "The repository of pgBackRest has no backup. Take one with: pgbackrest backup" end
  if found.unreadable[1] then return "The user postgres cannot read " .. found.unreadable[1] .. ". Give it this right." end
  return settings.base_backups .. " has no complete backup. quorate expects a folder or a tar file of pg_basebackup for each."
end

-- An empty server never decides which database is the right one. Without another member, the wanted backup does.
local function find_system(cluster, found, target, options)
  local own = lib.facts(cluster, cluster.leader or options.member)
  local system = own.database or found.system
  if system and (options.purpose == "test" or not own.is_empty) then return system end
  local holder = find(cluster.members, function(_, name)
    return lib.facts(cluster, name).database ~= nil and not lib.facts(cluster, name).is_empty
  end)
  if holder then return holder.value.database end
  local wanted = filter(found.backups, function(backup)
    return backup.label == (options.backup or backup.label) and backup.started < (target.seconds or math.huge)
  end)
  local newest = wanted[#wanted] or found.backups[1]
  return system and timelines.is_of_system(newest, system) and system or newest.system
end

-- A backup becomes consistent only at its end. A copied backup can seem to have ended later, so its start is the second choice.
local function choose_backup(backups, target, tool)
  local function find_newest(test) return filter(backups, test)[count(backups, test)] end
  if target.lsn then return find_newest(function(backup) return backup.stop <= target.lsn end) end
  if not target.seconds then return backups[#backups] end
  return find_newest(function(backup) return backup.stopped < target.seconds end) or
    tool == "plain" and find_newest(function(backup) return backup.started < target.seconds end) or nil
end

local function find_late_target(cluster, found, target, choice)
  if target.seconds and target.seconds > found.now then
    return "The target " .. target.text .. " is in the future. It is now " .. times.format_time(found.now) .. ". Check its zone."
  end
  if target.lsn and cluster.leader and choice.position and target.lsn > choice.position then
    return "The target " .. target.text .. " is beyond the end of production's WAL, which is " ..
      times.format_lsn(choice.position) .. "."
  end
end

local function advise_other_backup(backups, backup, target, tool)
  local older = choose_backup(filter(backups, function(other) return other.started < backup.started end), target, tool)
  if not older then return "take a new backup. This is the oldest backup" end
  return "use the backup before it: start a new run with --input " .. text.shell_word("backup=" .. older.label)
end

local function build_env(cluster, settings, site, found, plan, choice, options)
  local target, archive_end = plan.target, found.archive_end
  local is_end_known = archive_end and archive_end.timeline == plan.timeline and archive_end.system == plan.system
  -- Several clusters can share restore_folder.
  local owner = site.name .. "-" .. keys(cluster.members)[1] .. "-" .. (lib.facts(cluster, plan.member).env.UNIT or "")
  return postgresql.extend(postgresql.backups_env(cluster, settings, plan.member, plan.node), {
    SIDE = "quorate-side-" .. options.purpose,
    SIDE_FOLDER = not options.beside and settings.restore_folder or "",
    SIDE_OWNER = "-" .. string.gsub(owner, "[^%w.-]", "_"),
    BACKUP = plan.backup.label, BACKUP_TIMELINE = plan.backup.timeline, BACKUP_KIB = plan.backup.bytes // 1024,
    BACKUP_FILE = plan.backup.first_file or "", IS_MEASURED = options.beside == true,
    IF_FULL = "Free space there" .. (options.beside and "" or ", or set restore_folder or restore_on under 'with'"),
    IF_DAMAGED = plan.if_damaged, SYSTEM = plan.system or "", TIMELINE = plan.timeline,
    HISTORY = table.concat(map(choice.path, function(entry) return entry.timeline .. ":" .. entry.begin end), " "),
    TARGET_TYPE = target.lsn and "lsn" or target.seconds and "time" or "", TARGET = target.text or "",
    ARCHIVE_END = is_end_known and archive_end.position or "",
    -- A test must prove the archive alone.
    DISK_WAL = options.purpose ~= "test" and plan.node == plan.member,
    CHECK = settings.restore_check or "select true", DATABASE = settings.restore_database or "postgres",
  })
end

-- Fills the plan, and returns the kind and the words of a refusal, or nil.
local function fill_plan(plan, cluster, settings, site, answer, options)
  if plan.target.error then return "target", plan.target.error end
  if not site.nodes[plan.node] then return "tool", "restore_on names " .. plan.node .. ", which is not a node of the site." end
  if not lib.facts(cluster, plan.member).env then
    return "tool", "quorate knows no instance of this cluster on " .. plan.member .. ". Run diagnose."
  end
  local problem = find_tool_problem(settings, answer, plan)
  local is_read = answer.ok and not answer.value.why and not (answer.value.unreadable or {})[1]
  local last_resort = is_read and postgresql.describe_last_resort(cluster) or ""
  if problem then return "tool", problem .. last_resort end
  local found, target = answer.value, plan.target
  if not found.backups[1] then return "none", describe_no_backup(settings, found) .. last_resort end

  plan.system = find_system(cluster, found, target, options)
  local own = filter(found.backups, function(backup) return timelines.is_of_system(backup, plan.system) end)
  if not own[1] then
    local other = found.backups[#found.backups].system
    return "system", "The backups are of another database. The cluster has the system ID " .. plan.system .. ", but they " ..
      (other and "have " .. other or "are older than its initdb") .. ". Correct archive_command or base_backups, or take a " ..
      "new backup."
  end

  local choice = timelines.choose(cluster, found, plan.member, plan.system, own, options.timeline)
  plan.timelines, plan.timeline, plan.notes = choice.timelines, choice.timeline, list{ choice.note }
  if choice.refusal then return "timeline", choice.refusal end
  local usable = filter(own, function(backup) return timelines.is_on_path(choice.path, backup.timeline, backup.stop) end)
  if not usable[1] then
    return "timeline", "No backup is in the history of timeline " .. choice.timeline .. ". The newest one, " .. own[#own].label ..
      ", is of timeline " .. own[#own].timeline .. ". Take a new backup. To restore that other history, add --input timeline=" ..
      own[#own].timeline .. "."
  end
  plan.known_end = math.max(choice.position or 0, usable[#usable].stop)

  problem = find_late_target(cluster, found, target, choice)
  if problem then return "target", problem end
  local offered = filter(usable, function(backup) return backup.label == (options.backup or backup.label) end)
  if not offered[1] then
    return "none", "This history lacks the backup " .. options.backup .. ". The newest ones are " ..
      text.names(take(map(sorted(usable, function(backup) return -backup.started end), "label"), 3)) .. "."
  end
  plan.backup = choose_backup(offered, target, found.tool)
  if not plan.backup then
    return "too-early", "The target " .. target.text .. " is before the end of the backup " .. offered[1].label ..
      (options.backup and "" or ", which is the oldest one") .. ". The earliest target is " ..
      (target.lsn and times.format_lsn(offered[1].stop) or times.format_time(offered[1].stopped + 1)) .. "."
  end

  plan.if_damaged = advise_other_backup(usable, plan.backup, target, found.tool)
  plan.env = build_env(cluster, settings, site, found, plan, choice, options)
  plan.size, plan.age = text.bytes(plan.backup.bytes), text.span(found.now - plan.backup.started)
  plan.is_tight = (found.room or 0) < plan.backup.bytes
  if options.beside and (settings.restore_on or settings.restore_folder) then
    table.insert(plan.notes, "It ignores restore_on and restore_folder, because only a copy beside the data can replace it.")
  end
end

m.plan_side = func {
  summary = "plan_side(cluster, settings, site, reading, options) → the node, backup and `env` of a side copy, or a `refusal`",
  description = "The reading is that of scripts/side/list.sh. The options are member, purpose (test or restore), before, " ..
    "timeline, backup, and beside, which ignores restore_on and restore_folder.",
  call = function(cluster, settings, site, answer, options)
    local node = not options.beside and settings.restore_on or options.member
    local plan = { member = options.member, node = node, purpose = options.purpose, env = {}, notes = list{},
                   target = postgresql.parse_target(options.before),
                   is_beside = node == options.member and (options.beside or not settings.restore_folder) }
    local own = cluster.leader == options.member and lib.facts(cluster, options.member).env or {}
    plan.production = own.PGHOST and { host = own.PGHOST, port = own.PGPORT or 5432 } or nil
    plan.kind, plan.refusal = fill_plan(plan, cluster, settings, site, answer, options)
    return plan
  end,
}

local function sum_by_disk(stdout)
  local disks = {}
  for kind, kib, id, folder in string.gmatch(stdout, "(%l+)\t(%-?%d+)\t(%d+)\t([^\n]*)") do
    disks[id] = disks[id] or { need = 0, room = 0, copy = 0, tables = 0, folder = folder }
    disks[id][kind] = disks[id][kind] + tonumber(kib) * 1024
  end
  return disks
end

m.judge_room = func {
  summary = "judge_room(plan, reading) → { lack, fits_in_place }: a sentence if the side copy does not fit beside the member",
  description = "The reading is that of scripts/side/measure.sh. Only a plan with `is_tight` needs it. A restore in place " ..
    "first deletes the member's tables.",
  call = function(plan, answer)
    if not plan.is_tight then return {} end
    if not answer.ok then return { lack = "quorate cannot measure the room for a side copy: " .. describe_error(answer) } end
    local disks, verdict = sum_by_disk(answer.stdout), {}
    for _, id in ipairs(sorted(keys(disks))) do
      local disk = disks[id]
      local room = disk.room + disk.copy -- a new copy replaces the old one
      if disk.need > room then
        local words = "The side copy needs " .. text.bytes(disk.need) .. " in " .. disk.folder .. " on " .. plan.node ..
          ", but may take only " .. text.bytes(room) .. "."
        -- A twentieth of the free space stays free.
        if disk.need > room + disk.tables * 19 // 20 then return { lack = words } end
        verdict = { lack = words, fits_in_place = true }
      end
    end
    return verdict
  end,
}

m.side_env = func {
  summary = "side_env(plan, point[, source]) → the plan's `env`, with a restore point as the target, and the member's tool",
  call = function(plan, point, source)
    local env = postgresql.extend(plan.env, { SOURCE = source })
    if point ~= "" then env.TARGET_TYPE, env.TARGET = "name", point end
    return env
  end,
}

local function describe_reach(result)
  if not result.last_commit then return "the end of the backup, at " .. times.format_lsn(result.position) end
  return "the commit of " .. string.gsub(result.last_commit, "%.%d+", "") .. ", at " .. times.format_lsn(result.position)
end

-- Why the WAL ends before the end that is known to exist, or nil.
local function describe_gap(plan, result)
  if result.archive == "has" then
    return "The WAL file " .. result.file .. " in the archive is damaged, or is from another server"
  end
  -- A wrong restore_command looks like the end of the archive. But an archive has the WAL of its backup.
  if result.is_archive_silent then
    return "The archive has returned no WAL file at all. Check restore_command and archive_command"
  end
  if result.later_file then
    return "The archive has a gap: it lacks the WAL file " .. result.file .. ", but " .. result.later_file .. " exists"
  end
  if (plan.known_end or 0) > (result.position or 0) then
    return "The archive lacks the WAL from the file " .. result.file .. " on, but production has reached " ..
      times.format_lsn(plan.known_end)
  end
end

m.find_side_failure = func {
  summary = "find_side_failure(plan, point, result) → why scripts/side/replay.sh has not reached its target, or nil",
  description = "Without a target, a gap is not a failure. describe_side names it.",
  call = function(plan, point, result)
    if result.outcome == "target" then return nil end
    local target = plan.target
    if result.outcome == "failed" then
      return "The server of the side copy has stopped: " .. without_period(result.error) .. ". If the backup is damaged or " ..
        "has ended after the target, " .. plan.if_damaged
    end
    if result.archive == "promotes" then
      return "The side copy has reached its target before it could accept queries. Choose a later target, or " .. plan.if_damaged
    end
    if result.position and target.lsn and result.position >= target.lsn then return nil end
    local can_reach, remedy = "The backup " .. plan.backup.label .. " needs this file", "If it is lost, " .. plan.if_damaged
    if result.position then
      can_reach = "A restore can reach " .. describe_reach(result)
      remedy = "To restore this much, start a new run with --input before=" .. times.format_lsn(result.position)
    end
    if point ~= "" then remedy = "Take a new backup now, and then start a new test" end
    if result.archive == "fails" then
      return "quorate cannot fetch " .. result.file .. ": " .. without_period(text.without_credentials(result.error or "")) ..
        ". " .. can_reach .. ". " .. remedy .. ". Or repair the archive, and try again"
    end
    if result.position and point == "" and not target.text then return nil end
    local gap = describe_gap(plan, result)
    if not gap and point == "" and result.position then
      gap = "The target " .. target.text .. " is outside the archive, because no commit follows it"
    end
    return (gap or "The archive lacks the WAL file " .. result.file) .. ". " .. can_reach .. ". " .. remedy
  end,
}

local function describe_check(plan, report)
  local has_check, database = plan.env.CHECK ~= "select true", plan.env.DATABASE
  if report.check == "true" then
    return has_check and "restore_check is true." or "The database " .. database .. " answers. No restore_check tests its data."
  end
  if report.check == "false" then return "restore_check is false in the database " .. database .. "." end
  if report.check == "other" then return "restore_check must return true or false, as in: select count(*) > 0 from orders." end
  if contains(report.check_error or "", "lock timeout") then
    return "restore_check cannot read a table, because a transaction had locked it at the target. Try another moment."
  end
  return (has_check and "restore_check" or "A query") .. " fails in the database " .. database .. ": " ..
    without_period(report.check_error or "") .. "."
end

-- A table that production still has can have newer rows, so the old rows get a new table.
local function list_loads(plan, report)
  local database = text.shell_word(plan.env.DATABASE)
  local function client(program, host, port)
    return "sudo -u postgres " .. text.shell_word(plan.env.BIN .. "/" .. program) .. " -h " .. text.shell_word(host) ..
      " -p " .. port
  end
  local dump = client("pg_dump", report.socket, 5432) .. " --table=TABLE " .. database
  local found = list{ "To take one table from it: " .. dump }
  if not plan.production then return found end
  local load = client("psql", plan.production.host, plan.production.port) .. " -X1 -v ON_ERROR_STOP=1 -d " .. database
  if plan.node ~= plan.member then
    return concat(found, list{ "To load a dropped table back, give that output to this command on " .. plan.member .. ": " ..
      load .. " -f -" })
  end
  return concat(found, list{ "To load a dropped table back: " .. dump .. " | " .. load .. " -f -",
    "To load the old rows of a table into the new table TABLE_restored: " .. client("psql", report.socket, 5432) .. " -X -d " ..
    database .. " -c 'copy (table TABLE) to stdout' | " .. load ..
    " -c 'create table TABLE_restored (like TABLE)' -c 'copy TABLE_restored from stdin'" })
end

m.describe_side = func {
  summary = "describe_side(plan, report) → { summary, check, check_passed, gap, reach } for scripts/side/report.sh",
  call = function(plan, report)
    local gap = report.outcome == "end" and not plan.target.text and describe_gap(plan, report)
    local reached = plan.purpose == "test" and "the restore point of this run" or describe_reach(report)
    return {
      summary = "The backup " .. plan.backup.label .. " (" .. plan.size .. ", " .. plan.age .. " old) has reached " ..
        reached .. ". This took " .. text.span(report.seconds) .. ".",
      check = describe_check(plan, report), check_passed = report.check == "true",
      gap = gap and gap .. ". The copy ends with " .. describe_reach(report) .. "." or nil,
      reach = "The side copy runs in " .. report.folder .. " on " .. plan.node .. ". " ..
        table.concat(list_loads(plan, report), "\n") .. "\nTo delete it: sudo -u postgres sh " ..
        text.shell_word(report.folder .. "/remove"),
    }
  end,
}

return m
