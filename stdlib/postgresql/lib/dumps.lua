-- The dumps as the backups of a member: for check --live, and for the plan of a side copy. `found` is from parse_backups.

local choices, text, times = library "postgresql/dump_choice", library "common/text", library "postgresql/times"
local names = library "postgresql/dump_names"
local lib = {}

local most_named = 5

local function name_file(found, file) return found.dump_folder .. "/" .. file.path end
local function option(name, value) return "--input " .. text.shell_word(name .. "=" .. value) end

local function describe_bad(found, choice)
  local program = string.match(choice.bad.kind, "^needs (.*)")
  local fault = program and "needs the program " .. program or choice.bad.kind == "cut" and "is not complete" or
    choice.bad.kind ~= "empty" and "is no dump" or choice.bad.bytes > 64 and "cannot be unpacked" or "is empty"
  return "The newest file for the " .. choice.bad.subject .. ", " .. name_file(found, choice.bad) .. ", " .. fault .. "."
end

local function name_other(found, choice, relation, other)
  return other and name_file(found, choice.file) .. relation .. other.path .. ". For this one, add " ..
    option("backup", other.path) .. "." or nil
end

-- Another series can have another compression, so only a restore doubts a dump that is small beside it.
local function describe_shrunk(found, choice, purpose)
  local counts = choice.larger and (purpose == "restore" or choice.larger.series == choice.file.series)
  return counts and name_other(found, choice, " has less than a tenth of the size of ", choice.larger) or nil
end

-- A sentence on why this dump can be the wrong one, or nil.
local function doubt_choice(found, chosen, choice, purpose)
  local is_old = choice.file.time < chosen.newest.time - choices.longest_pause and not choice.is_pinned
  return describe_shrunk(found, choice, purpose) or
    name_other(found, choice, " can be older than, or of another database than ", choice.twin) or
    name_other(found, choice, " can be older than ", found.now - choice.file.time > choices.longest_pause and choice.undated) or
    name_other(found, choice, " and another file have the " .. choice.file.subject .. ", or parts of it. quorate leaves out ",
               choice.rival) or
    choice.schema and name_file(found, choice.file) .. " is of " .. choice.file.when .. ". The newer " .. choice.schema.path ..
      " has only the schema, so check the job that takes it." or
    is_old and "The newest dump of the " .. choice.file.subject .. " is of " .. choice.file.when .. "." or nil
end

-- After the loss of the machine, no server knows the names of the databases.
local function doubt_name(file, checked)
  local alone = file.is_named_by_path and names.name_database(file.path, file.series, list{ checked }, checked)
  return alone and alone ~= file.database and "On a new machine, " .. file.path .. " would become the database " .. alone ..
    ". Give pg_dump the option --create." or nil
end

-- Digits that are no known date can still count the nights, as in shop_05.sql.
local function doubt_numbers(chosen, databases)
  local first = {}
  for _, file in ipairs(filter(map(chosen.loads, "file"), "is_named_by_path")) do
    local shape = string.gsub(file.database, "%d+", "*")
    if not contains(databases or {}, file.database) then
      if first[shape] then
        return first[shape].path .. " and " .. file.path .. " would become two databases. If they are dumps of the same one, " ..
          "name each like shop_2026-03-14.sql."
      end
      first[shape] = file
    end
  end
end

-- The time in a name or an archive is that of the start, and has no zone. Only the time of the file proves the end.
local function doubt_target(choice, before)
  local file = choice.file
  local is_close = file.changed < file.time + 86400 or file.has_clock and (before or 0) - file.time < 14 * 3600
  return before and file.changed > before and is_close and file.kind ~= "roles" and
    file.path .. " has changed after the target, so it can already lack your data." ..
    (choice.earlier and " For the dump before it, add " .. option("backup", choice.earlier.path) .. "." or "") or nil
end

local function find_installation(found) return found.system and (math.tointeger(tonumber(found.system)) or 0) >> 32 end

-- The job also runs on a new and empty server.
local function doubt_installation(found, chosen)
  local installed = find_installation(found)
  local later = installed and chosen.oldest.time < installed and find(chosen.loads, function(choice)
    return choice.file.time > installed and not choice.is_pinned
  end)
  return later and later.file.path .. " is newer than the installation of this server, and " .. chosen.oldest.path ..
    " is older. For the dumps of the former server, add " .. option("before", times.format_time(installed)) .. "." or nil
end

local unused_reasons = { open = "a program still writes it", link = "a link out of the folder", other = "no dump of PostgreSQL" }

-- A healthy folder can have a running job, and the dumps of other systems. So a test names only links.
local function doubt_unused(unused, chosen, purpose)
  local recent = filter(unused, function(file)
    return file.kind == "link" or purpose == "restore" and file.changed > chosen.oldest.time - choices.longest_pause
  end)
  return recent[1] and "quorate leaves out " .. text.names(map(recent, function(file)
    return file.path .. " (" .. unused_reasons[file.kind] .. ")"
  end), most_named) .. "." or nil
end

local function list_doubts(found, chosen, plan, checked, databases, unused)
  local purpose = plan.purpose
  local doubts = map(chosen.ended, function(choice)
    return "quorate skips the " .. choice.file.subject .. ", whose dumps have ended on " .. choice.file.when ..
      ". To load it, add " .. option("backup", choice.file.path) .. "."
  end)
  doubts[#doubts + 1] = doubt_numbers(chosen, databases)
  doubts[#doubts + 1] = purpose == "restore" and doubt_installation(found, chosen) or nil
  doubts[#doubts + 1] = doubt_unused(unused, chosen, purpose)
  for _, choice in ipairs(chosen.loads) do
    doubts[#doubts + 1] = doubt_choice(found, chosen, choice, purpose)
    doubts[#doubts + 1] = doubt_target(choice, plan.target.seconds)
    doubts[#doubts + 1] = purpose == "test" and doubt_name(choice.file, checked) or nil
  end
  return concat(take(doubts, most_named), list{ doubts[most_named + 1] and #doubts - most_named .. " more dumps are doubtful." })
end

local function describe_none(found, chosen)
  local other = sorted(filter(found.dumps, function(file) return file.kind == "other" end), "bytes")
  local bad = chosen.bad[1] and " " .. describe_bad(found, chosen.bad[1]) or other[1] and " " .. other[#other].path ..
    " is no such file. If it is an archive of dumps, unpack it." or ""
  local link = find(found.dumps, function(file) return file.kind == "link" end)
  bad = bad .. (link and " It does not follow the link " .. link.path .. "." or "")
  return found.dump_folder .. " has no dump of a database. quorate reads the files of pg_dump and pg_dumpall, also " ..
    "compressed, but not encrypted." .. bad
end

local function lower_first(sentence)
  return (string.gsub(string.gsub(sentence, "^The ", "the "), "%.$", ""))
end

-- ---- check --live

local function was_installed_after(found, file) return (find_installation(found) or 0) > file.time end

-- After a loss, the nightly job dumps the new and empty server.
local function find_lost_tables(found, files, chosen)
  return found.is_empty and (find(map(chosen.loads, "file"), "has_tables") or find(files, function(file)
    return file.has_tables and was_installed_after(found, file)
  end)) or nil
end

-- `folders`: of all dumps, if they are on the members. → like judge_backups
function lib.judge(found, folders, warnings)
  local files = choices.list_files(found)
  local chosen = choices.choose(files)
  if not chosen.newest then
    local unread = find(chosen.bad, function(choice) return choice.bad.kind ~= "empty" end)
    return { missing = describe_none(found, chosen), unreadable = unread and describe_bad(found, unread),
             doubt = found.is_empty and { database = found.system, what = "has no table, and quorate finds no dump",
               advice = "If this machine replaces a lost one, copy the dumps into " .. found.dump_folder .. "." } or nil }
  end
  local age, lost = found.now - chosen.newest.time, find_lost_tables(found, files, chosen)
  if lost then
    return { missing = "The server is empty, and the dumps have tables. Run diagnose.",
             restores = { runbook = "postgresql/restore", age = found.now - lost.time, empty_database = found.system,
                          evidence = "It has no table, but the dump " .. name_file(found, lost) .. " (" ..
                            text.span(found.now - lost.time) .. " old) has" } }
  end
  local faults = map(chosen.bad, function(choice) return describe_bad(found, choice) end)
  for _, choice in ipairs(chosen.loads) do faults[#faults + 1] = describe_shrunk(found, choice) end
  warnings = concat(map(take(faults, most_named), lower_first), warnings)
  warnings[#warnings + 1] = age > choices.longest_pause and "the newest dump is old. Check the job that takes it" or nil
  warnings[#warnings + 1] = folders and "all dumps are on the members, in " .. text.names(folders) .. ", and would be lost " ..
    "with them. Keep a copy on another machine" or nil
  -- A restore of quorate begins a later timeline.
  local is_new = not found.is_empty and (found.timeline or 1) == 1 and was_installed_after(found, chosen.newest)
  return { newest_age = age, tested_by = "postgresql/test-restore", warnings = warnings,
           restores = { runbook = "postgresql/restore", age = age, is_on_members = folders and true },
           doubt = is_new and {
             database = found.system, advice = "If the present data is right, take a new dump, which ends this warning.",
             what = "has tables, but all dumps are older than its installation. The newest is " .. text.span(age) .. " old",
             fix = { runbook = "postgresql/restore",
                     advice = "If this is a new machine, on which an application has only created its tables" } } or nil }
end

-- ---- the plan

local function describe_vendor_way(found, chosen)
  local first = sorted(map(chosen.loads, "file"), function(file) return file.kind == "roles" and 0 or -file.bytes end)[1]
  local loader = first.kind == "archive" and "pg_restore --create -d postgres" or
    "psql -X -d " .. (first.kind == "plain" and text.shell_word(first.database) or "postgres")
  return "To restore without quorate, load each dump into an empty server, the roles first. Unpack it, and give it to " ..
    "its program. For " .. name_file(found, first) .. ", this is: sudo -u postgres " .. loader
end

-- A restore takes an earlier dump only if a person names it.
local function refuse_bad(found, files, chosen, options)
  local bad = sorted(filter(chosen.bad, "file"), function(choice) return choice.bad.time end)
  if bad[1] then
    local is_single = not bad[2] and not options.backup
    return table.concat(map(take(bad, most_named), function(choice) return describe_bad(found, choice) end), " "),
      { advice = "To take the dump of " .. bad[1].file.when .. " instead",
        inputs = { backup = is_single and bad[1].file.path or options.backup,
                   before = is_single and options.before or not is_single and times.format_time(bad[1].bad.time) or nil } }
  end
  local lost = not (options.backup or options.before or any(map(chosen.loads, "file"), "has_tables")) and found.is_empty and
    find(files, "has_tables")
  if not lost then return nil end
  local later = filter(map(chosen.loads, "file"), function(file) return file.time > lost.time end)
  local empty = sorted(filter(files, function(file) return file.time > lost.time + 3600 end), "time")[1] or later[1]
  return "The newest dumps have no table, so they can be from after the loss.",
    { advice = "To take the dumps of " .. lost.when .. " instead",
      inputs = empty and { before = times.format_time(empty.time) } or { backup = lost.path } }
end

local function find_option_problem(found, plan, files, chosen, options)
  if plan.target.lsn or options.timeline then return "A dump has neither an LSN nor a timeline. Give `before` a time." end
  if (plan.target.seconds or 0) > found.now then
    return "The target " .. plan.target.text .. " is in the future. It is now " .. times.format_time(found.now) .. "."
  end
  local good = filter(files, "is_good")
  if options.backup and good[1] and not chosen.is_pinned then
    return found.dump_folder .. " has no dump " .. options.backup .. (options.before and " before this target" or "") ..
      ". The newest ones are " .. text.names(map(take(good, 3), "path")) .. "."
  end
  if chosen.newest then return nil end
  local oldest = plan.target.text and sorted(good, "time")[1]
  return oldest and oldest.time >= plan.target.seconds and "No dump is older than " .. plan.target.text ..
    ". The oldest is of " .. oldest.when .. "." or describe_none(found, chosen)
end

local function advise_earlier(choice, purpose)
  if not choice.earlier then return "It has no earlier dump" end
  return (purpose == "test" and "Repair the job that takes it. To test" or "To restore") .. " the dump of " ..
    choice.earlier.when .. ", start a new run with " .. option("backup", choice.earlier.path)
end

local function describe_loads(loads)
  local phrases = map(loads, function(load) return load.path .. (load.database and " as " .. load.database or "") end)
  return "It loads " .. text.names(phrases, 10) .. "."
end

-- Fills the plan. → the variables for scripts/dumps/load.sh, or nil and a refusal. `databases`: those of the primary.
function lib.fill_plan(plan, found, settings, options, databases)
  local files, unused = choices.list_files(found, databases, settings.restore_database)
  local prefix = string.gsub(found.dump_folder, "/*$", "/", 1)
  local pinned = options.backup and string.gsub(options.backup, "/+$", "")
  if pinned and string.sub(pinned, 1, #prefix) == prefix then pinned = string.sub(pinned, #prefix + 1) end
  local chosen = choices.choose(files, plan.target.seconds, pinned)
  local problem = find_option_problem(found, plan, files, chosen, options)
  if not problem and plan.purpose == "restore" then problem, plan.earlier = refuse_bad(found, files, chosen, options) end
  if problem then return nil, problem end
  plan.dumps = {
    loads = map(chosen.loads, function(choice)
      local file = choice.file
      return { path = file.path, kind = file.kind, database = file.database, time = file.time, is_schema = file.is_schema }
    end),
    faults = map(take(chosen.bad, most_named), function(choice) return describe_bad(found, choice) end),
    doubts = list_doubts(found, chosen, plan, settings.restore_database, databases, unused), since = chosen.oldest.when,
    laggard = chosen.oldest.time < chosen.newest.time - 43200 and chosen.oldest.path .. ", of " .. chosen.oldest.when or nil,
    has_unread_data = plan.production == nil and found.system ~= nil and not found.is_empty or nil,
    has_production = plan.production ~= nil and not found.is_empty,
    is_old = not (options.backup or options.before) and found.now - chosen.newest.time > choices.longest_pause,
  }
  plan.backup = { label = "of " .. chosen.newest.when, started = chosen.newest.time,
                  bytes = sum(map(chosen.loads, "file"), "bytes") }
  plan.notes = list{ describe_loads(plan.dumps.loads) }
  plan.other_way = plan.purpose == "restore" and describe_vendor_way(found, chosen) or nil
  local production = plan.node == plan.member and plan.production or {}
  return {
    LOADS = table.concat(map(chosen.loads, function(choice)
      return table.concat({ choice.file.kind, choice.file.database or "-", choice.order or "replaces", choice.file.path }, "\t")
    end), "\n"),
    DAMAGED = table.concat(map(chosen.loads, function(choice) return advise_earlier(choice, plan.purpose) end), "\n"),
    MEMBER_SOCKET = production.host or "", MEMBER_PORT = production.port or "", TIMELINE = 1, DISK_WAL = false,
  }
end

return lib
