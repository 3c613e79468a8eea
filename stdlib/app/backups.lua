-- The backups in the repository, and the plan for the next one.

local history, text = library "app/history", library "common/text"
local m = {}

local longest_gap = 2 * 86400 -- seconds. A nightly backup may fail once

local function read_snapshot(snapshot)
  local tags = history.read_tags(snapshot.tags)
  return { id = snapshot.short_id, at = tonumber(tags.at or "") or 0, run = tags.run, origin = tags.origin,
           is_doubtful = tags.doubtful, lacks = lib.some(tags.lacks), time = history.format_time(snapshot.time),
           pause = history.identify_pause(tags), data_nodes = tags.pause and history.list_nodes(tags.data) }
end

local function read_sizes(rows)
  local sizes = map(rows.size or list{}, function(row) return { kib = math.tointeger(row[1]), path = row[2], node = row[3] } end)
  return sorted(sizes, function(size) return -size.kib end)
end

-- Other programs can use a folder outside the project.
local function describe_outside(sizes, root, project, parts)
  local outside = filter(sizes, function(size)
    return not lib.is_within(size.path, size.node and parts[size.node].root or root) and
      not (project ~= "" and lib.is_within(size.path, project))
  end)
  return outside[1] and "Outside the project, the backup has " .. text.names(map(outside, function(size)
    return size.path .. (size.node and " on " .. size.node or "") .. " (" .. text.bytes(size.kib * 1024) .. ")"
  end)) .. "."
end

-- → node → { has_data, address, root }, or nil for a backup of one machine
local function read_parts(rows)
  return rows.part and to_map(rows.part, lib.key_of, function(row)
    return { has_data = row[2] == "data", address = row[3] ~= "" and row[3] or nil, root = row[4] }
  end)
end

local function read_contents(rows)
  local format, run, node, address, root, project, name = lib.first(rows, "backup")
  if not format then return nil end
  local sizes, lacking = read_sizes(rows), lib.column(rows, "lacks")
  local parts = read_parts(rows)
  local notes = list{ describe_outside(sizes, root, project, parts) }
  notes[#notes + 1] = lacking[1] and "The backup lacks " .. table.concat(lacking, "; ") .. "."
  return { format = format, run = run, node = node, address = address ~= "" and address or nil, kib = sum(sizes, "kib"),
           folders = lib.write_rows(map(sizes, "path")), notes = notes, name = name, folder = project ~= "" and project or nil,
           doubt = lib.first(rows, "doubt"), has_only_files = rows.only_files and true, parts = parts, sizes = sizes,
           lacking_images = rows.no_image and text.names(lib.column(rows, "no_image")) }
end

local function describe_ambiguity(variable)
  return variable and '\nIn credentials, the value of ' .. variable .. ' has " #", which quorate takes as a part of it. If a ' ..
    "comment begins there, put the value in quotes." or ""
end

local function read_first(rows, kind)
  local snapshot = json.decode(lib.first(rows, kind) or "[]")[1]
  return snapshot and read_snapshot(snapshot)
end

local function describe_doubtful(snapshot)
  return "The snapshot " .. snapshot.id .. " of " .. snapshot.time .. " is the newest, but doubtful"
end

m.parse_backups = func {
  summary = "parse_backups(stdout) → the reading `backups` (see MEMBERS.md), with `list` and `contents` or a `problem`",
  call = function(stdout)
    local rows = lib.read_rows(stdout)
    local problem, listed = lib.first(rows, "problem"), lib.first(rows, "snapshots")
    if problem or not listed then
      problem = problem or rows.error and "restic cannot open the repository. A new one needs `restic init`. restic says: " ..
        trim(lib.first(rows, "error")) .. describe_ambiguity(lib.first(rows, "ambiguous"))
      return { problem = problem, unchecked = problem and "the backups, because restic cannot list them" }
    end
    local all = sorted(map(json.decode(listed), read_snapshot), function(snapshot) return -snapshot.at end)
    local found = { list = take(all, 2), series = lib.first(rows, "series"), contents = read_contents(rows),
                    error = lib.first(rows, "error"), is_local = lib.is_own_disk(lib.first(rows, "filesystem")),
                    tested_by = "app/test-restore", warnings = list{} }
    local doubtful = read_first(rows, "doubtful")
    if rows.entry then
      found.now, found.history, found.orphans, found.headless = math.tointeger(lib.first(rows, "now")), history.read(rows)
    end
    found.wanted = read_first(rows, "wanted")
    local stored = found.contents and history.read_parts(rows)[(found.wanted or all[1] or {}).pause or ""]
    for _, part in ipairs(stored or {}) do (found.contents.parts[part.node] or {}).id = part.id end
    found.doubtful = doubtful and doubtful.at > (all[1] or { at = 0 }).at and doubtful or nil
    found.warnings[1] = found.doubtful and describe_doubtful(doubtful) .. ". app/backup names the cause"
    if not all[1] then
      found.missing = "Run app/backup now, and each night from cron."
      return found
    end
    found.newest_age = math.tointeger(lib.first(rows, "now")) - all[1].at
    found.restores = { runbook = "app/restore", age = found.newest_age, is_on_members = found.is_local, origin = all[1].origin,
                       evidence = "The backup " .. all[1].id .. " is from " .. all[1].time,
                       advice = "If the present data is right, run app/backup with --input accept_new=true." }
    found.warnings[#found.warnings + 1] = found.is_local and
      "the repository is on this machine, and would be lost with it. To cover this loss, use a remote repository" or nil
    found.warnings[#found.warnings + 1] = found.newest_age > longest_gap and "the newest backup is old. Check cron" or nil
    return found
  end,
}

m.known_backups = func {
  summary = "known_backups(cluster, name) → the reading `backups` of this member, or { problem }",
  call = lib.read_backups,
}

local function offer_doubtful(found)
  return found.doubtful and describe_doubtful(found.doubtful) .. ". To take it, add --input backup=" .. found.doubtful.id .. "."
end

local function find_refusal(found, wanted)
  local listing = " app/list shows all backups."
  if not found.list then return found.problem or "quorate cannot list the backups." end
  if wanted and not found.wanted then return wanted .. " is no verified backup of " .. found.series .. "." .. listing end
  if not wanted and not found.list[1] then
    return "The repository has no backup for the host " .. found.series .. ", which is SITE-CLUSTER." ..
      (found.doubtful and " " .. offer_doubtful(found) or " To list all hosts: restic snapshots --tag verified")
  end
  local contents = found.contents
  if not contents then return "restic cannot read this backup: " .. trim(found.error or "") .. "." .. listing end
  if not contains({ "1", "2" }, contents.format) then return "This backup needs a newer version of quorate." end
  local missing = keys(filter(contents.parts or {}, function(part) return not part.id end))
  if missing[1] then return "This backup has lost the part of " .. text.names(missing) .. "." .. listing end
  if not contents.has_only_files then return nil end
  return "This snapshot has only files, because the application had no container. Restore the last backup, stop the " ..
    "application, and copy what you need from this snapshot: restic restore " .. wanted .. " --target FOLDER"
end

-- The journal can be lost, so only the repository counts.
local function warn_of_test(all, id)
  local own, passed = find(all, function(backup) return history.short_id(backup) == id end), history.find_passed(all)
  if not own or not own.test or own.test.has_passed then return nil end
  return "The backup " .. id .. " has FAILED its test of " .. own.test.time .. ". " .. (passed and "The newest backup that " ..
    "has passed is from " .. passed.time .. ". To take it, add --input backup=" .. history.short_id(passed) .. "." or
    "No backup has passed.")
end

m.choose_backup = func {
  summary = "choose_backup(reading[, id]) → { id, title, time, kib, folders, notes, node, address, previous }, or { refusal }",
  call = function(answer, wanted)
    local found = lib.read_listing(answer)
    local refusal = find_refusal(found, wanted)
    if refusal then return { refusal = refusal } end
    local backup, snapshot = copy(found.contents), found.wanted or found.list[1]
    backup.id, backup.time, backup.previous = snapshot.id, snapshot.time, not wanted and (found.list[2] or {}).id or nil
    backup.newest_origin = (found.list[1] or snapshot).origin
    backup.tags = "run=" .. (snapshot.run or "") .. ",at=" .. (snapshot.at or 0)
    backup.warning = warn_of_test(found.history or list{}, snapshot.id)
    if snapshot.is_doubtful then
      table.insert(backup.notes, "It is DOUBTFUL. " .. (backup.doubt or "It is not a whole copy of one instant."))
    else
      backup.notes[#backup.notes + 1] = offer_doubtful(found)
    end
    backup.title = "the backup " .. backup.id .. " of " .. backup.time .. " (" .. text.bytes(backup.kib * 1024) .. ")"
    return backup
  end,
}

m.describe_renaming = func {
  summary = "describe_renaming(backup, project) → why a restore under this name would not work, or nil",
  call = function(backup, project) return lib.describe_renaming(backup.name, project, backup.id) end,
}

m.describe_move = func {
  summary = "describe_move(backup, member) → what a person must know if the project's folder has moved since, or \"\"",
  call = function(backup, member)
    local present = member.has_containers and (member.layout or {}).project
    if not present or not backup.folder or present == backup.folder then return "" end
    return "The project is in " .. present .. " now, but the backup is of " .. backup.folder .. ". The restored containers " ..
      "will use " .. backup.folder .. ", so run Compose only there afterwards. " .. present .. " stays as it is. "
  end,
}

m.describe_doubt = func {
  summary = "describe_doubt(test_problem, other_doubt, backup) → what a person must know before a restore goes on",
  call = function(problem, doubt, backup)
    local older = backup.previous and "\nFor the backup before it, start a new run with --input backup=" .. backup.previous or ""
    return doubt .. (problem ~= "" and "In the test, " .. problem .. older or "")
  end,
}

-- A size in a lack changes each night.
local function identify_lack(lack) return (string.gsub(lack, "[%d.]+ %a?B%f[%A]", "")) end

m.name_new_lacks = func {
  summary = "name_new_lacks(backups, stdout) → the lines of scripts/list-lacks.sh that the newest backup does not have, or nil",
  call = function(backups, stdout)
    local known = map(((backups.list or {})[1] or {}).lacks or list{}, identify_lack)
    local new = filter(lines(stdout or ""), function(lack) return not contains(known, identify_lack(lack)) end)
    return new[1] and text.names(new)
  end,
}

local function describe_change(member)
  local replaced = member.replaced or member.emptied
  if replaced then return text.few_names(replaced) .. " lacks the data of the last backup, so it can be empty." end
  if member.left then return member.left end
  if member.unused then return "No container mounts " .. text.few_names(member.unused) .. ", which the last backup has." end
  return member.crashed and "The data of " .. text.names(member.crashed) .. " can be damaged by a crash. Run diagnose."
end

-- → { mode, notes, change }
local function plan_machine(member, backups, answer)
  local rows = lib.read_rows(answer and answer.stdout or "")
  local sizes, spare, staged = read_sizes(rows), lib.first(rows, "spare")
  local has_room = (tonumber(spare or 0) or 0) + (tonumber(staged or 0) or 0) >= 2 * sum(sizes, "kib") -- also for the test
  local notes = list{}
  notes[#notes + 1] = not backups.is_local and not has_room and "The pause includes the upload of the last changes, because " ..
    "no local copy fits into " .. member.root .. "." or nil
  notes[#notes + 1] = describe_outside(sizes, member.root, member.layout.project or "")
  notes[#notes + 1] = member.idle and "It also has " .. text.names(member.idle) .. ", which no container of the project mounts."
  notes[#notes + 1] = member.lacking and "The backup lacks " .. member.lacking .. "."
  notes[#notes + 1] = member.failing and "Now, " .. table.concat(member.evidence, ", ") .. "."
  return { mode = not backups.is_local and has_room and "staged" or "direct", notes = notes, change = describe_change(member) }
end

m.plan_copy = func {
  summary = "plan_copy(cluster, backups, reading[, name, readings]) → { mode, notes, change, machines } of the next backup",
  description = "A reading is from scripts/measure.sh. `readings` and `machines` have an entry for each machine of a stack.",
  call = function(cluster, backups, answer, name, answers)
    name = name or cluster.leader
    local member = lib.facts(cluster, name)
    if not member.root then return {} end
    local machines = to_map(lib.list_parts(cluster, name), function(node) return node end, function(node)
      return plan_machine(lib.facts(cluster, node), backups, node == name and answer or (answers or {})[node])
    end)
    local changed = find(keys(machines), function(node) return machines[node].change ~= nil end)
    local is_foreign = backups.restores and member.origins and not contains(member.origins, backups.restores.origin)
    local pause = member.runs and "Docker calls a paused container unhealthy until its next check, and a proxy can react to " ..
      "this." or "No container runs, so there is no pause."
    return { mode = machines[name].mode, notes = concat(list{ pause }, machines[name].notes), machines = machines,
             change = changed and lib.locate_sentence(changed, name, machines[changed].change) or
               is_foreign and "The newest backup is of other data, so this machine's can be empty or old." or nil }
  end,
}

return m
