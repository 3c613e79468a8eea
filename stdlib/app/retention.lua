-- The list of the backups, and the choice of those that app/prune deletes.

local history, text = library "app/history", library "common/text"
local m = {}

local clock_tolerance = 3600 -- seconds. The backup can be from another machine
local most_named = 40 -- lines of a plan

local function count_of(items, noun) return #items .. " " .. noun .. text.plural(#items, "", "s") end

local function describe_test(backup)
  if not backup.test then return "not tested" end
  return (backup.test.has_passed and "passed " or "FAILED ") .. string.sub(backup.test.time, 1, 10)
end

local function describe_lacks(backup, newer)
  if backup.missing then return "THE PART OF " .. text.names(backup.missing) .. ", which was deleted" end
  if not backup.lacks then return "not recorded" end
  local lacks = table.concat(backup.lacks, "; ")
  local is_repeated = #lacks > 20 and newer and lacks == table.concat(newer.lacks or {}, "; ")
  return is_repeated and "as below" or lacks ~= "" and lacks or "nothing"
end

m.describe_history = func {
  summary = "describe_history(reading) → { text } with a line for each backup, the newest last, or { refusal }",
  call = function(answer)
    local found = lib.read_listing(answer)
    if not found.list then return { refusal = found.problem or "quorate cannot list the backups." } end
    local all, format = found.history or list{}, "%-8s  %-26s  %8s  %-17s  %s\n"
    if not all[1] then return { text = "The repository has no backup for the host " .. found.series .. ". Run app/backup.\n" } end
    local rows = list{ string.format(format, "ID", "TIME", "SIZE", "TEST", "LACKS") }
    for index = #all, 1, -1 do
      local backup = all[index]
      rows[#rows + 1] = string.format(format, history.short_id(backup), backup.time,
        backup.bytes and text.bytes(backup.bytes) or "?", describe_test(backup),
        describe_lacks(backup, all[index - 1]) .. (backup.is_doubtful and ". It is DOUBTFUL" or ""))
    end
    rows[#rows + 1] = all[1].nodes and "The newest backup has a part of " .. text.names(all[1].nodes, 20) .. ".\n"
    return { text = table.concat(rows) .. "To restore one of them, run app/restore with --input backup=ID.\n" }
  end,
}

-- The days since Monday, 1 March 2004. Years begin in March here, so that a leap day is the last one.
local function count_days(time)
  local year, month, day = string.match(time, "^(%d+)%-(%d+)%-(%d+)")
  local months = (year - 2004) * 12 + (month - 3)
  local years = months // 12
  return years * 365 + years // 4 + (months % 12 * 153 + 2) // 5 + day - 1
end

-- As for `restic forget`, a date is that of the backup's own time zone, and a week begins on Monday.
local periods = {
  daily = function(time) return string.sub(time, 1, 10) end,
  weekly = function(time) return count_days(time) // 7 end,
  monthly = function(time) return string.sub(time, 1, 7) end,
}

-- → the IDs of the last backup of each period, as a set
local function choose_by_numbers(backups, numbers)
  local kept = {}
  for name, period_of in pairs(periods) do
    local met, left = {}, numbers[name]
    for _, backup in ipairs(backups) do
      local period = not backup.is_doubtful and period_of(backup.time)
      if left > 0 and period and not met[period] then kept[backup.id], met[period], left = true, true, left - 1 end
    end
  end
  return kept
end

-- A doubtful snapshot stays until a later backup goes. → the backups that stay, and those that go
local function divide(backups, numbers, passed)
  local chosen, kept, doomed = choose_by_numbers(backups, numbers), list{}, list{}
  for _, backup in ipairs(backups) do
    local stays = backup.at >= passed.at or chosen[backup.id] or backup.own_tag or backup.is_doubtful and not doomed[1]
    table.insert(stays and kept or doomed, backup)
  end
  return kept, doomed
end

-- A restore ends one origin, and begins the next. If another origin still gets snapshots, it is that of a second machine.
local function leave_out_rivals(backups)
  local own = (find(backups, function(backup) return not backup.is_doubtful end) or {}).origin
  local of_own, is_rival = filter(backups, function(backup) return backup.origin == own end), {}
  for _, backup in ipairs(own and backups or {}) do
    if backup.origin and backup.origin ~= own and backup.at > of_own[#of_own].at then is_rival[backup.origin] = true end
  end
  return filter(backups, function(backup) return not is_rival[backup.origin or ""] end)
end

local function write_orders(kept, doomed, orphans)
  local rows, is_kept = list{}, to_map(kept, "key", "id")
  local function delete(ids, from) for index = from, #ids do rows[#rows + 1] = { "delete", ids[index] } end end
  for _, backup in ipairs(kept) do
    for _, id in ipairs(concat(backup.id, backup.parts or list{})) do rows[#rows + 1] = { "keep", id } end
  end
  delete(map(doomed, "id"), 1)
  for _, backup in ipairs(doomed) do delete(is_kept[backup.key] and {} or concat(backup.results, backup.parts or list{}), 1) end
  for _, backup in ipairs(kept) do delete(backup.results, 2) end
  delete(orphans, 1)
  return table.concat(unique(map(rows, function(row) return table.concat(row, "\t") .. "\n" end)))
end

local function list_notes(kept, doomed, passed)
  local notes = map(take(doomed, most_named), function(backup)
    return "Delete " .. history.short_id(backup) .. " of " .. backup.time .. (backup.is_doubtful and " (doubtful)" or "")
  end)
  notes[#notes + 1] = doomed[most_named + 1] and "Delete " .. #doomed - most_named .. " earlier ones, too" or nil
  notes[#notes + 1] = "Keep " .. text.names(map(kept, history.short_id), most_named) .. ". The newest backup that has passed " ..
    "its test is " .. history.short_id(passed) .. " of " .. passed.time .. "."
  return notes
end

m.plan_prune = func {
  summary = "plan_prune(reading, { daily, weekly, monthly }) → { loss, notes, orders }, { kept, warning } or { refusal }",
  call = function(answer, numbers)
    local found = lib.read_listing(answer)
    if not found.list then return { refusal = found.problem or "quorate cannot list the backups." } end
    local all = found.history or list{}
    if all[1] and all[1].at > found.now + clock_tolerance then
      return { refusal = "The backup " .. history.short_id(all[1]) .. " of " .. all[1].time .. " is from the future, so it " ..
        "would count as the newest. Correct the clock of the machine. If the clock was wrong at that backup, run app/backup, " ..
        "and delete the old one: restic forget " .. history.short_id(all[1]) }
    end
    all = leave_out_rivals(all)
    local passed = history.find_passed(all)
    if not passed then
      local verified = filter(all, function(backup) return not backup.is_doubtful end)
      local has_old = #verified > math.max(1, count(choose_by_numbers(all, numbers)))
      return { kept = "no backup has passed its test, so all stay",
               warning = has_old and "Old backups stay, because no backup has passed its test. Run app/test-restore." or nil }
    end
    local kept, doomed = divide(all, numbers, passed)
    if not doomed[1] then return { kept = "no backup is old enough" } end
    local span = doomed[2] and "from " .. doomed[#doomed].time .. " to " .. doomed[1].time or "of " .. doomed[1].time
    -- A later part can belong to a backup that still runs.
    local headless = filter(found.headless or list{}, function(part) return part.at < passed.at and not part.own_tag end)
    return { loss = count_of(doomed, "backup") .. " " .. span, notes = list_notes(kept, doomed, passed),
             orders = write_orders(kept, doomed, concat(found.orphans, map(headless, "id"))) }
  end,
}

return m
