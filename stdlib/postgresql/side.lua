-- Plans a side copy: which backup it takes, and whether it fits.

local times, timelines, text = library "postgresql/times", library "postgresql/timelines", library "common/text"
local backup_list, other_way = library "postgresql/backup_list", library "postgresql/other_way"
local readings, dumps = library "postgresql/readings", library "postgresql/dumps"
local m = {}

local most_branches = 8 -- each costs the fetch of a few WAL files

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

local function find_tool_problem(cluster, settings, answer, plan)
  local name = plan.member
  local host = plan.purpose == "test" and postgresql.backups_host(settings, name, cluster) or name
  if not answer.ok then return "quorate cannot list the backups on " .. host .. ": " .. describe_error(answer) end
  local found = answer.value
  if found.why then return "pgBackRest cannot list the backups on " .. host .. ": " .. without_period(found.why) .. "." end
  if not found.tool then
    return "quorate does not know whether you have a backup. It finds no pgBackRest in the archive_command of " .. name ..
      ", and no stanza with its data folder as pg1-path. Under 'with' of the cluster, set dumps for a folder of pg_dump " ..
      "or pg_dumpall, or base_backups for one of pg_basebackup. quorate cannot use other backup tools."
  end
end

local function describe_no_backup(settings, found)
  if found.tool == "pgbackrest" then return "The repository of pgBackRest has no backup. Take one with: pgbackrest backup" end
  if found.unreadable[1] then return "The user postgres cannot read " .. found.unreadable[1] .. ". Give it this right." end
  return settings.base_backups .. " has no complete backup. quorate expects a folder or a tar file of pg_basebackup for each."
end

-- An empty server never decides which database is the right one. Without another member, the wanted backup does. The operator
-- can also name a backup of another database.
local function find_system(cluster, found, target, options)
  local own = lib.facts(cluster, cluster.leader or options.member)
  local system = own.database or found.system
  if options.purpose == "test" and system then return system end
  local named = find(found.backups, function(backup) return backup.label == options.backup end)
  local holder = find(cluster.members, function(_, name)
    local facts = lib.facts(cluster, name)
    return facts.database ~= nil and facts.database ~= system and not facts.is_empty
  end)
  holder = holder and holder.value.database
  if named and not timelines.is_of_system(named, system) then -- a tar file shows no system ID
    return named.system or holder and timelines.is_of_system(named, holder) and holder or nil
  end
  if system and not own.is_empty and not found.is_empty then return system end
  if holder then return holder end
  local wanted = filter(found.backups, function(backup) return backup.started < (target.seconds or math.huge) end)
  local newest = named or wanted[#wanted] or found.backups[1]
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

local function to_words(entries)
  return table.concat(map(entries, function(entry) return entry.timeline .. ":" .. entry.begin end), " ")
end

local function list_archives(found, system)
  return table.concat(map(filter(backup_list.list_archives(found, system), "repository"), function(archive)
    return archive.repository .. ":archive/" .. found.stanza .. "/" .. archive.id
  end), " ")
end

-- The replay keeps its WAL until half of the side server's max_wal_size is full. Only the whole archive has a known size.
local function measure_least_wal(found, plan)
  local last = backup_list.find_archive_end(found, plan.system)
  local is_known = last and last.timeline == plan.timeline and not plan.target.text
  return is_known and math.max(0, math.min(last.position - plan.backup.stop, 128 << 20)) or 0
end

-- Adds what each tool needs, after the choice of the backup.
local function complete_plan(plan, cluster, settings, site, found, options)
  plan.size, plan.age = text.bytes(plan.backup.bytes), text.span(found.now - plan.backup.started)
  plan.is_tight = (found.room or 0) < plan.backup.bytes
  plan.may_be_tight = plan.may_be_tight or plan.is_tight
  if options.beside and (settings.restore_on or settings.restore_folder) then
    table.insert(plan.notes, "It ignores restore_on and restore_folder, because only a copy beside the data can replace it.")
  end
  -- Several clusters can share restore_folder.
  local owner = site.name .. "-" .. keys(cluster.members)[1] .. "-" .. (lib.facts(cluster, plan.member).env.UNIT or "")
  plan.env = postgresql.extend(postgresql.extend(postgresql.backups_env(cluster, settings, plan.member, plan.node), plan.env), {
    SIDE = "quorate-side-" .. options.purpose,
    SIDE_FOLDER = not options.beside and settings.restore_folder or "",
    SIDE_OWNER = "-" .. string.gsub(owner, "[^%w.-]", "_"),
    BACKUP = plan.backup.label, BACKUP_KIB = plan.backup.bytes // 1024, IS_MEASURED = options.beside == true,
    IF_FULL = "Free space there" .. (options.beside and "" or ", or set restore_folder or restore_on under 'with'"),
    CHECK = settings.restore_check or "select true", DATABASE = settings.restore_database or "postgres",
  })
end

local function build_replay_env(found, plan, choice, options)
  local target, archive_end = plan.target, backup_list.find_archive_end(found, plan.system)
  local is_end_known = archive_end and archive_end.timeline == plan.timeline
  return {
    BACKUP_TIMELINE = plan.backup.timeline, BACKUP_FILE = plan.backup.first_file or "",
    WAL_KIB = measure_least_wal(found, plan) // 1024,
    IF_DAMAGED = plan.if_damaged, SYSTEM = plan.system or "", TIMELINE = plan.timeline,
    HISTORY = to_words(choice.path), BRANCHES = target.seconds and to_words(take(choice.branches, most_branches)) or "",
    RIVALS = not target.text and to_words(take(choice.rivals, most_branches)) or "",
    BACKUP_TIME = times.format_time(plan.backup.started), ARCHIVES = list_archives(found, plan.system),
    REPOSITORY = plan.backup.repository or "", WAL_REPOSITORY = backup_list.find_last_repository(found) or "",
    TARGET_TYPE = target.lsn and "lsn" or target.seconds and "time" or "", TARGET = target.text or "",
    ARCHIVE_END = is_end_known and archive_end.position or "",
    -- A test must prove the archive alone.
    DISK_WAL = options.purpose ~= "test" and plan.node == plan.member,
  }
end

-- Fills the plan, and returns the kind and the words of a refusal, or nil.
local function fill_plan(plan, cluster, settings, site, answer, options)
  if plan.target.error then return "target", plan.target.error end
  if not site.nodes[plan.node] then return "tool", "restore_on names " .. plan.node .. ", which is not a node of the site." end
  if not lib.facts(cluster, plan.member).env then
    return "tool", "quorate knows no instance of this cluster on " .. plan.member .. ". Run diagnose."
  end
  local problem = find_tool_problem(cluster, settings, answer, plan)
  local is_read = answer.ok and not answer.value.why and not (answer.value.unreadable or {})[1]
  local last_resort = is_read and postgresql.describe_last_resort(cluster) or ""
  if problem then return "tool", problem .. last_resort end
  local found, target = answer.value, plan.target
  if found.tool == "dumps" then
    local databases = (readings.known_facts(cluster, cluster.leader or "") or {}).databases
    local env, refusal = dumps.fill_plan(plan, found, settings, options, databases)
    if refusal then return "none", refusal .. (found.dumps[1] and "" or last_resort) end
    plan.env = env
    return complete_plan(plan, cluster, settings, site, found, options)
  end
  if not found.backups[1] then return "none", describe_no_backup(settings, found) .. last_resort end

  plan.system = find_system(cluster, found, target, options)
  local own = filter(found.backups, function(backup) return timelines.is_of_system(backup, plan.system) end)
  if not own[1] then
    local other = found.backups[#found.backups].system
    plan.foreign_backup = found.backups[#found.backups].label
    return "system", "The backups are of another database. The cluster has the system ID " .. plan.system .. ", but they " ..
      (other and "have " .. other or "are older than its initdb") .. ". Correct archive_command or base_backups, or take a " ..
      "new backup."
  end

  local choice = timelines.choose(cluster, found, plan.member, plan.system, own, options.timeline)
  plan.timelines, plan.timeline, plan.notes = choice.timelines, choice.timeline, list{ choice.note }
  plan.omitted, plan.has_rivals = choice.omitted, choice.omitted ~= nil or (choice.rivals or {})[1] ~= nil
  plan.is_older_choice = choice.is_older_choice
  plan.timelines_env = choice.timelines and postgresql.extend(postgresql.backups_env(cluster, settings, plan.member, plan.member),
    { RIVALS = to_words(choice.rivals), ARCHIVES = list_archives(found, plan.system), BACKUP_FILE = own[#own].first_file or "" })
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
  local newest = choose_backup(offered, target, found.tool)
  plan.backup = choose_backup(filter(offered, function(backup) return not backup.has_errors end), target, found.tool) or newest
  if not plan.backup then
    return "too-early", "The target " .. target.text .. " is before the end of the backup " .. offered[1].label ..
      (options.backup and "" or ", which is the oldest one") .. ". The earliest target is " ..
      (target.lsn and times.format_lsn(offered[1].stop) or times.format_time(offered[1].stopped + 1)) .. "."
  end

  local may_differ = plan.node == plan.member and found.version and plan.backup.version
  if may_differ and found.version ~= plan.backup.version then
    return "version", "The backup " .. plan.backup.label .. " is of PostgreSQL " .. plan.backup.version .. ", but " ..
      plan.member .. " has " .. found.version .. ". Install the version of the backup."
  end
  if plan.backup ~= newest then
    table.insert(plan.notes, "The newer backup " .. newest.label .. " has damaged pages, as pgBackRest reports.")
  end

  plan.repository_hosts = unique(map(filter(found.places or list{}, "host"), "host"))
  plan.stanza = found.stanza
  plan.silence = backup_list.describe_silence(found)
  plan.archive_command = found.stanza and other_way.call_pgbackrest(found.stanza, found.config) .. " archive-push %p"
  plan.notes[#plan.notes + 1] = plan.silence and plan.silence .. "."
  local own_system = lib.facts(cluster, plan.member).database or found.system
  plan.is_new_member = not own_system or not timelines.is_of_system(plan.backup, own_system)
  plan.other_way = plan.purpose == "restore" and other_way.describe(found, plan) or nil
  plan.if_damaged = advise_other_backup(usable, plan.backup, target, found.tool)
  plan.env = build_replay_env(found, plan, choice, options)
  plan.may_be_tight = (found.room or 0) < plan.backup.bytes + measure_least_wal(found, plan)
  complete_plan(plan, cluster, settings, site, found, options)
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
    local production = options.purpose == "test" and readings.known_facts(cluster, cluster.leader or "") or {}
    plan.invalid_in_production = production.invalid_databases
    plan.kind, plan.refusal = fill_plan(plan, cluster, settings, site, answer, options)
    plan.uses_dumps = answer and answer.ok and answer.value.tool == "dumps" or nil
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
    local is_measured = answer and seen(answer, "ok")
    if not (plan.is_tight or plan.may_be_tight and is_measured) then return {} end -- the copy watches its own room, too
    if not answer.ok then return { lack = "quorate cannot measure the room for a side copy: " .. describe_error(answer) } end
    local disks, verdict = sum_by_disk(answer.stdout), {}
    for _, id in ipairs(sorted(keys(disks))) do
      local disk = disks[id]
      local room = disk.room + disk.copy -- a new copy replaces the old one
      if disk.need > room then
        local words = "The side copy needs " .. text.bytes(disk.need) .. " in " .. disk.folder .. " on " .. plan.node ..
          ", but may take only " .. text.bytes(room) .. "."
        -- A twentieth of the free space stays free. Only the load shows the size of a dump's tables.
        if plan.dumps or disk.need > room + disk.tables * 19 // 20 then return { lack = words } end
        verdict = { lack = words, fits_in_place = true }
      end
    end
    return verdict
  end,
}

m.source_env = func {
  summary = "source_env(cluster, settings, plan) → the variables of scripts/side/source.sh",
  call = function(cluster, settings, plan)
    local production = plan.production or {}
    return postgresql.extend(postgresql.backups_env(cluster, settings, plan.member, plan.member),
      plan.dumps and { HAS_DUMPS = true, MEMBER_SOCKET = production.host or "", MEMBER_PORT = production.port or "" })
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

return m
