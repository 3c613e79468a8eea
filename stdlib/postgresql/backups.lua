-- Reads the backups of a member (scripts/side/list.sh). `settings` is cluster.with.

local times, text = library "postgresql/times", library "common/text"
local readings, timelines = library "postgresql/readings", library "postgresql/timelines"
local m = {}

local default_segment = 16 << 20
local oldest_good = 8 * 86400 -- seconds. A weekly backup may be a day late

local function read_file_name(name, segment)
  local timeline, high, low = string.match(name or "", "^(%x%x%x%x%x%x%x%x)(%x%x%x%x%x%x%x%x)(%x%x%x%x%x%x%x%x)")
  if not timeline then return nil end
  return tonumber(timeline, 16), (tonumber(high, 16) << 32) + tonumber(low, 16) * segment
end

-- Without the member's pg_control, a position and the name of its file show the size of a WAL file, which is a power of two.
local function infer_segment(backups)
  for _, backup in ipairs(backups) do
    local stop, number = times.parse_lsn((backup.lsn or {}).stop), tonumber(string.sub(backup.archive.stop or "", 17), 16)
    if stop and number and number > 0 then return 1 << math.floor(math.log((stop - 1 & 0xFFFFFFFF) // number + 0.5, 2)) end
  end
end

-- `pgbackrest info` ends with 0 after most errors. Its status 2 means "no valid backups". It has LSNs since version 2.38.
-- Returns the system ID of each archive.
local function add_pgbackrest(found, info, segment)
  local stanza = json.decode((string.gsub(info, '("system%-id":)(%d+)', '%1"%2"')))[1]
  if not stanza then found.why = "its repository has no stanza"; return {} end
  if stanza.status.code ~= 0 and stanza.status.code ~= 2 and not (stanza.backup or {})[1] then
    local failed = find(stanza.repo or {}, function(repo) return repo.status.code ~= 0 end) or stanza
    found.why = string.gsub(lines(failed.status.message)[1], "%s+", " ")
  end
  segment = segment or infer_segment(stanza.backup or {}) or default_segment
  local function find_system(database)
    return find(stanza.db, function(db) return db.id == database.id and db["repo-key"] == database["repo-key"] end)["system-id"]
  end
  for _, backup in ipairs(stanza.backup or {}) do
    local timeline, last = read_file_name(backup.archive.stop, segment)
    if timeline then
      table.insert(found.backups, { label = backup.label, system = find_system(backup.database), timeline = timeline,
        stop = times.parse_lsn((backup.lsn or {}).stop) or last + segment, started = backup.timestamp.start,
        stopped = backup.timestamp.stop, bytes = backup.info.size })
    end
  end
  local systems = {}
  for _, archive in ipairs(stanza.archive or {}) do
    local timeline, last = read_file_name(archive.max, segment)
    local system, known = find_system(archive.database), found.archive_end
    systems[archive.id] = system
    local is_later = timeline and (not known or known.system ~= system or known.position < last + segment)
    if is_later and system == (found.system or system) then
      found.archive_end = { system = system, timeline = timeline, position = last + segment }
    end
  end
  return systems
end

-- The start has the form of backup_label: "0/2000028 (file 000000010000000000000002)".
local function read_plain_backup(field)
  return { label = field[2], system = field[3] ~= "" and field[3] or nil, timeline = tonumber(field[4]),
    stop = times.parse_lsn(field[6]) or times.parse_lsn(string.match(field[5], "%S*")), started = tonumber(field[7]),
    stopped = tonumber(field[8]), bytes = tonumber(field[9]), first_file = string.match(field[5], "file (%x+)") }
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
    local found = { backups = list{}, histories = {}, copies = list{}, unreadable = list{} }
    local segment, forks, systems = nil, list{}, {}
    for _, line in ipairs(lines(stdout)) do
      local field = {}
      for word in string.gmatch(line .. "\t", "([^\t]*)\t") do field[#field + 1] = word end
      local key, value = field[1], field[2]
      if key == "tool" or key == "system" then found[key] = value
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

m.judge_backups = func {
  summary = "judge_backups(found) → for check --live: the age of the newest backup in the result of parse_backups, or why not",
  call = function(found)
    if found.why then return { unchecked = "the backups, because pgBackRest reports: " .. found.why } end
    if not found.tool and found.archives then
      return { unchecked = "the backups, because quorate finds no pgBackRest in archive_command, and base_backups is not set" }
    end
    local own = filter(found.backups, function(backup) return timelines.is_of_system(backup, found.system) end)
    local newest = own[#own]
    if not newest and found.unreadable[1] then
      return { unchecked = "the backups, because postgres cannot read " .. found.unreadable[1] }
    end
    if not found.tool then
      return { missing = "Archive the WAL with pgBackRest, or with your own command and base_backups under 'with'." }
    end
    if not newest then
      return { missing = (found.backups[1] and "The backups are of another database. " or "") .. "Take one with " ..
                         (found.tool == "plain" and "pg_basebackup." or "pgbackrest backup.") }
    end
    local age, warnings = found.now - newest.started, list{}
    if age > oldest_good then warnings[1] = "the newest backup is old, so a restore takes longer. Check the backup job" end
    for _, side in ipairs(found.copies) do
      if found.now - side.changed > 3600 then
        table.insert(warnings, "an old side copy takes room on the primary. To delete it there: sudo -u postgres sh " ..
          text.shell_word(side.folder .. "/remove"))
      end
    end
    return { newest_age = age, tested_by = "postgresql/test-restore", warnings = warnings,
             restores = { runbook = "postgresql/restore", age = age } }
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
  summary = "backups_host(settings, member) → the node that lists the backups: with base_backups restore_on, or the member",
  call = function(settings, name) return settings.base_backups and settings.restore_on or name end,
}

m.backups_env = func {
  summary = "backups_env(cluster, settings, member[, node]) → the variables with which scripts/side finds the backups",
  why = "The variables of production's socket are missing, so that no script of the side copy can reach it by mistake.",
  call = function(cluster, settings, name, node)
    node = node or postgresql.backups_host(settings, name)
    local own = lib.facts(cluster, name).env or {}
    local env = { BIN = own.BIN or "", SIDE = "quorate-side-restore", SIDE_FOLDER = "", SIDE_OWNER = "",
                  BASE_BACKUPS = settings.base_backups or "" }
    if node == name then env.UNIT, env.CONFIG, env.PGDATA = own.UNIT, own.CONFIG, own.PGDATA end
    return env
  end,
}

return m
