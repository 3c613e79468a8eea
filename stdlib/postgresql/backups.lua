-- Reads the backups of a member (scripts/side/list.sh). `settings` is cluster.with.

local times, text = library "postgresql/times", library "common/text"
local backups, readings = library "postgresql/backup_list", library "postgresql/readings"
local timelines, dumps, dump_choice = library "postgresql/timelines", library "postgresql/dumps", library "postgresql/dump_choice"
local m = {}

local default_segment = 16 << 20
local oldest_good = 8 * 86400 -- seconds. A weekly backup may be a day late

local function read_file_name(name, segment)
  local timeline, high, low = string.match(name or "", "^(%x%x%x%x%x%x%x%x)(%x%x%x%x%x%x%x%x)(%x%x%x%x%x%x%x%x)")
  if not timeline then return nil end
  return tonumber(timeline, 16), (tonumber(high, 16) << 32) + tonumber(low, 16) * segment
end

-- Without the member's pg_control, a position and the name of its file show the size of a WAL file, which is a power of two.
local function infer_segment(entries)
  for _, backup in ipairs(entries) do
    local stop, number = times.parse_lsn((backup.lsn or {}).stop), tonumber(string.sub(backup.archive.stop or "", 17), 16)
    if stop and number and number > 0 then return 1 << math.floor(math.log((stop - 1 & 0xFFFFFFFF) // number + 0.5, 2)) end
  end
end

local function describe_status(status) return (string.gsub(lines(status.message or "an error")[1], "%s+", " ")) end

-- The status 2 means "no valid backups". A repository without its stanza can be a disk that is not mounted.
local function add_repositories(found, stanza)
  for _, repository in ipairs(stanza.repo or {}) do
    local is_silent = repository.status.code ~= 0 and repository.status.code ~= 2
    table.insert(found.repositories, { key = repository.key, why = is_silent and describe_status(repository.status) or nil })
  end
  if stanza.status.code ~= 0 and stanza.status.code ~= 2 and not (stanza.backup or {})[1] then
    found.why = (find(found.repositories, "why") or {}).why or describe_status(stanza.status)
  end
end

-- `pgbackrest info` ends with 0 after most errors. It has LSNs since version 2.38. Returns the system ID of each archive.
local function add_pgbackrest(found, info, own_segment)
  local stanza = json.decode((string.gsub(info, '("system%-id":)(%d+)', '%1"%2"')))[1]
  if not stanza then found.why = "its repository has no stanza"; return {} end
  found.stanza = stanza.name
  add_repositories(found, stanza)
  local function find_database(entry)
    return find(stanza.db, function(db) return db.id == entry.database.id and db["repo-key"] == entry.database["repo-key"] end)
  end
  local segments = { [found.system or ""] = own_segment } -- by system ID. A new initdb can have another size
  local function find_segment(system)
    segments[system] = segments[system] or infer_segment(filter(stanza.backup or list{}, function(backup)
      return find_database(backup)["system-id"] == system
    end)) or own_segment or default_segment
    return segments[system]
  end
  for _, backup in ipairs(stanza.backup or {}) do
    local database = find_database(backup)
    local segment = find_segment(database["system-id"])
    local timeline, last = read_file_name(backup.archive.stop, segment)
    if timeline then
      table.insert(found.backups, { label = backup.label, system = database["system-id"], version = database.version,
        repository = database["repo-key"], timeline = timeline, first_file = backup.archive.start,
        stop = times.parse_lsn((backup.lsn or {}).stop) or last + segment, started = backup.timestamp.start,
        stopped = backup.timestamp.stop, bytes = backup.info.size, has_errors = backup.error == true or nil })
    end
  end
  local systems = {}
  for _, archive in ipairs(stanza.archive or {}) do
    local system, key = find_database(archive)["system-id"], archive.database["repo-key"]
    local segment = find_segment(system)
    local timeline, last = read_file_name(archive.max, segment)
    systems[archive.id], systems[tostring(key) .. "/" .. archive.id] = system, system
    table.insert(found.archives_of_tool, { system = system, repository = key, id = archive.id, timeline = timeline,
                                           position = timeline and last + segment })
  end
  found.archive_end = backups.find_archive_end(found, found.system or (found.backups[#found.backups] or {}).system)
  return systems
end

-- The start has the form of backup_label: "0/2000028 (file 000000010000000000000002)".
local function read_plain_backup(field)
  return { label = field[2], system = field[3] ~= "" and field[3] or nil, timeline = tonumber(field[4]),
    stop = times.parse_lsn(field[6]) or times.parse_lsn(string.match(field[5], "%S*")), started = tonumber(field[7]),
    stopped = tonumber(field[8]), bytes = tonumber(field[9]), first_file = string.match(field[5], "file (%x+)"),
    repository = 1, version = field[10] ~= "" and field[10] or nil }
end

-- The member's files come first, and count before those of the archive.
local function add_forks(found, rows, systems)
  local sources = {}
  for _, field in ipairs(rows) do
    local source, timeline = field[5] or "", tostring(tonumber(string.sub(field[2], 1, 8), 16))
    local system = source == "member" and found.system or systems[source] or "any"
    if found.tool == "plain" then system = "any" end
    local histories = found.histories[system] or {}
    found.histories[system], sources[system .. ":" .. timeline] = histories, sources[system .. ":" .. timeline] or source
    if sources[system .. ":" .. timeline] == source then
      histories[timeline] = histories[timeline] or list{}
      table.insert(histories[timeline], { timeline = tonumber(field[3]), fork = times.parse_lsn(field[4]) })
    end
  end
end

m.parse_backups = func {
  summary = "parse_backups(stdout) → the tool, the backups (the oldest first), the timelines, and the room for a side copy",
  call = function(stdout)
    local found = { backups = list{}, histories = {}, copies = list{}, unreadable = list{}, repositories = list{},
                    archives_of_tool = list{}, places = list{}, member_hosts = list{}, dumps = list{} }
    local segment, forks, systems = nil, list{}, {}
    for _, line in ipairs(lines(stdout)) do
      local field = {}
      for word in string.gmatch(line .. "\t", "([^\t]*)\t") do field[#field + 1] = word end
      local key, value = field[1], field[2]
      if contains({ "tool", "system", "version", "archive_mode", "config", "host", "dump_folder", "timer" }, key) then
        found[key] = value
      elseif key == "dump" then table.insert(found.dumps, dump_choice.read_row(field))
      elseif key == "member" then table.insert(found.member_hosts, value)
      elseif key == "empty" then found.is_empty = true
      elseif key == "place" then table.insert(found.places, { repository = tonumber(value), folder = field[3], host = field[4] })
      elseif key == "archives" then found.archives = true
      elseif key == "now" then found.now = tonumber(value)
      elseif key == "room" then found.room = tonumber(value) * 1024
      elseif key == "segment" then segment = tonumber(value)
      elseif key == "timeline" then found.timeline = math.max(found.timeline or 0, tonumber(value))
      elseif key == "copy" then table.insert(found.copies, { folder = value, changed = tonumber(field[3]) })
      elseif key == "unreadable" then table.insert(found.unreadable, value)
      elseif key == "fork" then table.insert(forks, field)
      elseif key == "backup" then table.insert(found.backups, read_plain_backup(field))
      elseif key == "pgbackrest" then systems = add_pgbackrest(found, value, segment)
      end
    end
    add_forks(found, forks, systems)
    found.backups = sorted(found.backups, "started")
    return found
  end,
}

-- The folders of all backups if they are on the members; otherwise nil.
local function find_folders_on_members(found, own)
  local places = filter(found.places, function(place) return contains(found.member_hosts, place.host or found.host) end)
  local function is_on_member(backup) return any(places, function(place) return place.repository == backup.repository end) end
  return not backups.describe_silence(found) and all(own, is_on_member) and map(places, "folder") or nil
end

local function list_old_copies(found)
  return map(filter(found.copies, function(side) return found.now - side.changed > 3600 end), function(side)
    return "an old side copy takes room on the primary. To delete it there: sudo -u postgres sh " ..
      text.shell_word(side.folder .. "/remove")
  end)
end

local function list_warnings(found, newest, folders)
  local warnings = list{}
  local function warn(words) warnings[#warnings + 1] = words or nil end
  warn(found.now - newest.started > oldest_good and "the newest backup is old, so a restore takes longer. Check the backup job")
  warn(newest.has_errors and "pgBackRest has found damaged pages in the backup " .. newest.label .. ", so production can " ..
    "be damaged, too. To list them: pgbackrest info --stanza=" .. text.shell_word(found.stanza) .. " --set=" .. newest.label)
  warn(found.archive_mode == "off" and "archive_mode is off, so a restore would lose all commits since the archive has " ..
    "ended. Switch it on, and take a new backup")
  warn(backups.describe_silence(found))
  warn(folders and "all backups are on the members, in " .. text.names(folders) .. ", and would be lost with them. Keep a " ..
    "copy of the backups and the archive on another machine")
  warn(found.dump_folder and "quorate neither tests nor restores the dumps, because " ..
    (found.tool == "plain" and "base_backups" or "pgBackRest") .. " comes first")
  return concat(warnings, list_old_copies(found))
end

local function advise_dumps(found)
  local job = "add this line to /etc/crontab, create the folder for postgres, and set `dumps: /var/backups/postgresql`:\n" ..
    "0 2 * * * postgres pg_dumpall -f /var/backups/postgresql/all-$(date +\\%F).sql"
  if found.timer then
    job = "set `dumps: /var/backups/postgresql/" .. found.timer .. "`, and start Debian's weekly timer:\n" ..
      "sudo systemctl enable --now pg_dump@" .. found.timer .. ".timer pg_dump@" .. found.timer .. ".service"
  end
  return "if you have dumps, name their folder as `dumps` under 'with'. For a restore to any time, archive the WAL with " ..
    "pgBackRest. To begin with dumps, " .. job
end

local function judge_foreign_backups(found)
  local newest = found.backups[#found.backups]
  local advice = "Take one with " .. (found.tool == "plain" and "pg_basebackup." or "pgbackrest backup.")
  if not newest then
    return { missing = advice, doubt = found.is_empty and {
      database = found.system, what = "has no table, and quorate finds no backup",
      advice = "If this machine replaces a lost one, mount the disk with the backups. Otherwise this is a new database." } }
  end
  local age = found.now - newest.started
  if not found.is_empty then
    return { missing = "The backups are of another database. " .. advice, doubt = {
      database = found.system,
      what = "has tables, but all backups are of another database. The newest is " .. text.span(age) .. " old",
      advice = "If the present data is right, take a new backup, which ends this warning.",
      fix = { runbook = "postgresql/restore", inputs = { backup = newest.label },
              advice = "If this is a new machine, on which an application has only created its tables" } } }
  end
  return { missing = "The server is empty, and the backups are of another database. Run diagnose.",
           restores = { runbook = "postgresql/restore", age = age, empty_database = found.system,
                        evidence = "It has no table, and the backup " .. newest.label .. " (" .. text.span(age) ..
                          " old) is of another database" } }
end

local function judge_unreadable(why) return { unchecked = "the backups, because " .. why, unreadable = why } end

m.judge_backups = func {
  summary = "judge_backups(found) → for check --live: the age of the newest backup in the result of parse_backups, or why not",
  call = function(found)
    if found.why then return judge_unreadable("pgBackRest reports: " .. found.why) end
    if not found.tool and found.archives then
      return { unchecked = "the backups, because quorate finds no pgBackRest in archive_command, and neither base_backups " ..
                           "nor dumps is set" }
    end
    if not found.tool then
      return { unchecked = "the backups, because the server archives no WAL. quorate does not know whether you have dumps or " ..
                           "snapshots", warnings = list{ advise_dumps(found) } }
    end
    if found.tool == "dumps" then
      return dumps.judge(found, find_folders_on_members(found, { { repository = 1 } }), list_old_copies(found))
    end
    local own = filter(found.backups, function(backup) return timelines.is_of_system(backup, found.system) end)
    local newest = own[#own]
    if not newest and found.unreadable[1] then return judge_unreadable("postgres cannot read " .. found.unreadable[1]) end
    local silence = not newest and backups.describe_silence(found)
    if silence and not (found.is_empty and found.backups[1]) then return judge_unreadable(silence) end
    if not newest then return judge_foreign_backups(found) end
    local age, folders = found.now - newest.started, find_folders_on_members(found, own)
    return { newest_age = age, tested_by = "postgresql/test-restore", warnings = list_warnings(found, newest, folders),
             restores = { runbook = "postgresql/restore", age = age, is_on_members = folders and true } }
  end,
}

m.has_backup = func {
  summary = "has_backup(cluster) → whether the primary's tool has a backup that quorate can restore",
  call = function(cluster) return (readings.known_facts(cluster, cluster.leader or "", "backups") or {}).newest_age ~= nil end,
}

m.member_for_test = func {
  summary = "member_for_test(cluster, settings) → restore_on if it is a member, or else the primary, or else any member",
  call = function(cluster, settings)
    local spare = settings.restore_on
    return spare and cluster.members[spare] and spare or cluster.leader or keys(cluster.members)[1]
  end,
}

m.backups_host = func {
  summary = "backups_host(settings, member[, cluster]) → the node that lists the backups: restore_on, or the member",
  why = "Only the member knows its pgBackRest, which comes before the dumps.",
  call = function(settings, name, cluster)
    local has_only_dumps = settings.dumps and cluster and not postgresql.has_archive(cluster, name)
    return (settings.base_backups or has_only_dumps) and settings.restore_on or name
  end,
}

m.brief_backups_env = func {
  summary = "brief_backups_env(cluster, settings, site, member) → the variables of scripts/side/list.sh for each command",
  call = function(cluster, settings, site, name)
    local hosts = keys(cluster.members)
    for member in pairs(cluster.members) do hosts = concat(hosts, list{ site.nodes[member].address }) end
    return postgresql.extend(postgresql.backups_env(cluster, settings, name),
      { BRIEF = 1, HOST = postgresql.backups_host(settings, name, cluster), MEMBER_HOSTS = table.concat(hosts, " ") })
  end,
}

m.backups_env = func {
  summary = "backups_env(cluster, settings, member[, node]) → the variables with which scripts/side finds the backups",
  why = "The variables of production's socket are missing, so that no script of the side copy can reach it by mistake.",
  call = function(cluster, settings, name, node)
    node = node or postgresql.backups_host(settings, name, cluster)
    local own = lib.facts(cluster, name).env or {}
    local env = { BIN = own.BIN or "", SIDE = "quorate-side-restore", SIDE_FOLDER = "", SIDE_OWNER = "",
                  BASE_BACKUPS = settings.base_backups or "" }
    if node == name then env.UNIT, env.CONFIG, env.PGDATA = own.UNIT, own.CONFIG, own.PGDATA end
    env.DUMPS = settings.dumps
    if settings.dumps and node ~= name then
      env.MEMBER_SYSTEM, env.MEMBER_IS_EMPTY = lib.facts(cluster, name).database or "", lib.facts(cluster, name).is_empty == true
    end
    return env
  end,
}

return m
