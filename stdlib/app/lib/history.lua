-- All snapshots of an application, with the results of their tests. scripts/list.sh prints them as the rows `entry`.

local lib = library "app"
local history = {}

local bare_tags = { "verified", "doubtful", "passed", "failed", "part" }
local named_tags = { "at", "run", "origin", "kib", "lacks", "tested", "on", "pause", "parts", "data" }

function history.format_time(time)
  return (string.gsub(string.gsub(time, "^(.-)T([%d:]+)[.%d]*", "%1 %2 "), "Z$", "UTC"))
end

-- A person can have added a tag.
function history.read_tags(tags)
  local found = { lacks = list{} }
  for _, tag in ipairs(tags) do
    local name, value = string.match(tag, "^(%l+)=(.*)")
    if name == "lacks" then
      table.insert(found.lacks, value)
    elseif contains(named_tags, name or "") then
      found[name] = value
    elseif contains(bare_tags, tag) then
      found[tag] = true
    else
      found.own_tag = tag
    end
  end
  return found
end

-- A run that was resumed can have several snapshots.
local function identify(tags) return tags.run and tonumber(tags.at or "") and tags.run .. " " .. tags.at end

-- `restic copy` changes IDs, so a head finds its parts by their tags. → pause → list of { node, id, at, own_tag }
function history.read_parts(rows)
  local parts = {}
  for _, row in ipairs(rows.entry or {}) do
    local node, tags = string.match(row[1], "^part@(.+)"), history.read_tags(list{ table.unpack(row, 5) })
    local key = node and tags.part and history.identify_pause(tags)
    if key then
      parts[key] = parts[key] or list{}
      table.insert(parts[key], { node = node, id = row[2], at = tonumber(tags.at), own_tag = tags.own_tag })
    end
  end
  return parts
end

function history.identify_pause(tags) return tags.pause and identify(tags) and identify(tags) .. " " .. tags.pause end

function history.list_nodes(tag) return tag and tag ~= "" and split(tag, "+") or list{} end

local function add_parts(backup, tags, parts)
  local own = parts[history.identify_pause(tags) or ""] or list{}
  backup.parts, backup.own_tag = map(own, "id"), backup.own_tag or (find(own, "own_tag") or {}).own_tag
  backup.nodes = lib.some(history.list_nodes(tags.parts))
  backup.missing = lib.some(filter(backup.nodes or list{}, function(node) return not contains(map(own, "node"), node) end))
end

-- → the backups, the newest first; the IDs of the results without a backup; and the parts without a head. A snapshot without
-- quorate's tags is a stranger's, whatever its host is.
function history.read(rows)
  local backups, results, orphans, parts, has_head = list{}, {}, list{}, history.read_parts(rows), {}
  for _, row in ipairs(rows.entry or {}) do
    local kind, id, time, bytes = table.unpack(row)
    local tags = history.read_tags(list{ table.unpack(row, 5) })
    local key = identify(tags)
    if key and kind == "result" and tags.tested then
      results[key] = results[key] or list{}
      table.insert(results[key], { id = id, at = tonumber(tags.tested) or 0, has_passed = tags.passed == true,
                                   time = tags.on or time })
    elseif key and kind == "backup" and (tags.verified or tags.doubtful) then
      backups[#backups + 1] = { id = id, key = key, at = tonumber(tags.at), time = history.format_time(time),
                                bytes = tags.kib and (tonumber(tags.kib) or 0) * 1024 or tonumber(bytes),
                                lacks = tags.kib and tags.lacks, is_doubtful = tags.doubtful, own_tag = tags.own_tag,
                                origin = tags.origin }
      add_parts(backups[#backups], tags, parts)
      has_head[history.identify_pause(tags) or ""] = true
    end
  end
  local has_backup = {}
  for _, backup in ipairs(backups) do
    -- Within one second, the failure counts.
    local own = sorted(results[backup.key] or list{}, function(result) return -2 * result.at + (result.has_passed and 1 or 0) end)
    backup.test = own[1] and { has_passed = own[1].has_passed, time = history.format_time(own[1].time) }
    backup.results, has_backup[backup.key] = map(own, "id"), true
  end
  for key, own in pairs(results) do
    for _, result in ipairs(not has_backup[key] and own or {}) do orphans[#orphans + 1] = result.id end
  end
  -- restic lists snapshots of the same time in any order, and a plan must not change with it.
  return sorted(sorted(backups, "id"), function(backup) return -backup.at end), orphans,
    concat(list{}, table.unpack(values(filter(parts, function(_, key) return not has_head[key] end))))
end

function history.short_id(backup) return string.sub(backup.id, 1, 8) end

function history.find_passed(backups)
  return find(backups, function(backup) return not (backup.is_doubtful or backup.missing) and (backup.test or {}).has_passed end)
end

return history
