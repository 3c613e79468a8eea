-- The files of redis/backup, and what they say about a cluster. A backup is an entry of `files` in the result of read_backups.

local m = {}

local hour, most_days = 3600, 7

-- ---- the header of a file (rdbSaveInfoAuxFields in src/rdb.c of Redis)

local function decode_hex(text)
  return (string.gsub(text or "", "%x%x", function(pair) return string.char(tonumber(pair, 16)) end))
end

local integer_sizes = { [0xC0] = 1, [0xC1] = 2, [0xC2] = 4 }

-- → a short text or an integer, and the position after it. Returns nil for a long or compressed text.
local function read_string(bytes, at)
  local first = string.byte(bytes, at) or 0xFF
  local size = first < 64 and first or integer_sizes[first]
  if not size or at + size > #bytes then return nil end
  if first < 64 then return string.sub(bytes, at + 1, at + size), at + size + 1 end
  local number = 0
  for i = size, 1, -1 do number = number << 8 | string.byte(bytes, at + i) end
  return number, at + size + 1
end

local function read_fields(bytes)
  local fields, at = {}, #"REDIS0011" + 1
  while at and string.byte(bytes, at) == 0xFA do
    local name, value_at = read_string(bytes, at + 1)
    if not name then break end
    fields[name], at = read_string(bytes, value_at)
  end
  return fields
end

local function to_integer(value) return math.tointeger(tonumber(value or "")) end

local function find_damage(found, format)
  if found.is_unreadable then
    return "is missing on the machine where you run quorate, or you may not read it. If it is on a member, copy it here"
  end
  if not format then return "is not an RDB file of Redis. If it is compressed, unpack it" end
  return not found.has_end and "is damaged, because its end is missing" or nil
end

local function read_backup(found, now)
  local head = decode_hex(found.head)
  local format = to_integer(string.match(head, "^REDIS(%d%d%d%d)") or string.match(head, "^VALKEY(%d%d%d)"))
  local fields = read_fields(head)
  local made = to_integer(fields.ctime)
  return { file = found.file, bytes = found.bytes, keys = to_integer(found.keys), format = format, made = made,
           age = made and math.max(0, now - made), memory = to_integer(fields["used-mem"]), damage = find_damage(found, format) }
end

m.read_backups = func {
  summary = "read_backups(value) → the answer of scripts/read-backups.sh as { files, problem }, with the newest file first",
  description = "A file has `file`, `bytes`, `format`, and if they are known `keys`, `made`, `age`, `memory` and `damage`.",
  call = function(value)
    if type(value) ~= "table" then return { files = list{}, problem = "quorate could not read the folder with the backups" } end
    return { files = list(map(value.files, function(found) return read_backup(found, value.now) end)),
             problem = value.denied and "You have no permission to read " .. value.denied }
  end,
}

-- ---- which backup a server can use

local valkey_format = 80

-- An unknown release can know any format. The side server then decides.
local function can_load(version, format)
  local product, release = lib.parse_version(version)
  if product == "Valkey" then return format <= 11 or release >= 9000 and format >= valkey_format end
  if not product then return true end
  for _, limit in ipairs { { 7000, 9 }, { 7002, 10 }, { 7004, 11 }, { 8004, 12 } } do
    if release < limit[1] then return format <= limit[2] end
  end
  return format < valkey_format
end

m.explain_unusable = func {
  summary = "explain_unusable(backup, version) → why a server with this version cannot restore the backup, or nil",
  call = function(backup, version)
    if not backup.file then return nil end
    if backup.damage then return backup.file .. " " .. backup.damage end
    if backup.keys == 0 then return backup.file .. " has no keys" end
    if can_load(version, backup.format) then return nil end
    return backup.file .. " has the format " .. backup.format .. ", which " .. version .. " cannot load. Install the " ..
      (backup.format >= valkey_format and "Valkey" or "newer Redis") .. " that has written it"
  end,
}

m.other_backup = func {
  summary = "other_backup(backups, backup, version) → the newest other backup that seems usable, or an empty table",
  why = "Only a side server finds damage in the middle of a file. An earlier backup comes first, so that the advice does not " ..
    "alternate between two damaged files.",
  call = function(backups, backup, version)
    local _, place = find(backups, function(other) return other.file == backup.file end)
    local function is_usable(other) return other.file ~= backup.file and not redis.explain_unusable(other, version) end
    return find(backups, function(other, i) return i > (place or 0) and is_usable(other) end) or find(backups, is_usable) or {}
  end,
}

m.fuller_backup = func {
  summary = "fuller_backup(backups, keys) → the newest whole backup with more than twice this number of keys, or nil",
  call = function(backups, number)
    return number and (find(backups, function(backup) return not backup.damage and (backup.keys or 0) > 2 * number end))
  end,
}

-- ---- words

local function format_time(seconds)
  local days = seconds // (24 * hour) + 719468 -- since 1 March of the year 0, so that a leap day ends its year
  local era, day_of_era = days // 146097, days % 146097
  local year = (day_of_era - day_of_era // 1460 + day_of_era // 36524 - day_of_era // 146096) // 365
  local day_of_year = day_of_era - (365 * year + year // 4 - year // 100)
  local month = (5 * day_of_year + 2) // 153
  return string.format("%d-%02d-%02d %02d:%02d:%02d UTC", era * 400 + year + month // 10, (month + 2) % 12 + 1,
                       day_of_year - (153 * month + 2) // 5 + 1, seconds // hour % 24, seconds // 60 % 60, seconds % 60)
end

m.describe_age = func {
  summary = "describe_age(backup) → a suffix for its name, such as \" (5 h old)\", or an empty text",
  call = function(backup)
    if not backup.age then return "" end
    local hours = backup.age // hour
    return " (" .. (hours < 72 and hours .. " h" or hours // 24 .. " days") .. " old)"
  end,
}

m.describe_restore_loss = func {
  summary = "describe_restore_loss(backup) → the writes that its restore loses",
  why = "The text has nothing that changes while clients write, so an approval stays valid. The plan adds each member's keys.",
  call = function(backup)
    return "all writes since " .. (backup.made and format_time(backup.made) or "the backup") ..
      (backup.keys and " (backup: " .. backup.keys .. " keys)" or "")
  end,
}

-- ---- the reading `backups` of system.yaml

m.first_reachable = func {
  summary = "first_reachable(cluster) → a list with one member that quorate can read, or an empty list",
  call = function(cluster) return take(concat(cluster.leading, cluster.alone, redis.reachable_members(cluster)), 1) end,
}

m.judge_backups = func {
  summary = "judge_backups(value) → the result of read_backups, with `restores` if a backup has keys",
  call = function(value)
    local backups = redis.read_backups(value)
    local fuller = redis.fuller_backup(backups.files, 0)
    backups.newest_age = backups.files[1] and backups.files[1].age
    backups.missing = not backups.files[1] and not backups.problem and "Run redis/backup each day from cron." or nil
    if not fuller then return backups end
    local uptime = to_integer(value.uptime)
    backups.restores = { runbook = "redis/restore", age = fuller.age,
                         has_restarted = uptime and fuller.age and uptime <= fuller.age,
                         evidence = "The backup " .. fuller.file .. " has " .. fuller.keys .. " keys" }
    return backups
  end,
}

-- A failover must work without this reading.
local function known_backups(cluster)
  local answers = seen(seen(cluster, "state") or {}, "backups") or {}
  local answer = keys(answers)[1] and seen(answers, keys(answers)[1])
  return answer and answer.ok and seen(answer, "value") or { files = {} }
end

m.find_backup_problem = func {
  summary = "find_backup_problem(cluster, member) → why the newest backup is not good enough, or nil. Also nil without backups",
  call = function(cluster, name)
    local newest = name == cluster.leader and known_backups(cluster).files[1]
    if not newest then return nil end
    if newest.damage then return "the newest backup " .. newest.file .. " " .. newest.damage end
    local days = (newest.age or 0) // (24 * hour)
    return days > most_days and "the newest backup is " .. days .. " days old" or nil
  end,
}

m.backup_for_empty = func {
  summary = "backup_for_empty(cluster, member) → a backup with keys if no running member has any, or nil",
  call = function(cluster, name)
    local has_keys = any(keys(cluster.members), function(other) return (lib.facts(cluster, other).keys or 0) > 0 end)
    return lib.facts(cluster, name).keys == 0 and not has_keys and redis.fuller_backup(known_backups(cluster).files, 0) or nil
  end,
}

m.find_keys_in_backup = func {
  summary = "find_keys_in_backup(cluster, member) → a backup with far more keys than an empty or restarted primary, or nil",
  why = "Clients write to a server that has started empty, so it does not stay empty.",
  call = function(cluster, name)
    local backups, number = known_backups(cluster), lib.facts(cluster, name).keys
    local is_suspect = number == 0 or (backups.restores or {}).has_restarted
    return name == cluster.leader and is_suspect and redis.fuller_backup(backups.files, number) or nil
  end,
}

return m
