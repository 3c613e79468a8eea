-- Chooses among the files of scripts/dumps/lib/find.sh: the newest dump of each database, of the roles, and of the cluster.

local names, times = library "postgresql/dump_names", library "postgresql/times"
local lib = {}

local day, night = 86400, 6 * 3600
lib.longest_pause = 7 * day -- of a series that still runs

local is_dump = { archive = true, create = true, plain = true, cluster = true, roles = true }

function lib.read_row(field)
  return { path = field[2], changed = tonumber(field[3]), zone = field[4], bytes = tonumber(field[5]), kind = field[6],
           database = field[7] ~= "" and field[7] or nil, created = field[8] ~= "" and field[8] or nil,
           has_tables = (field[9] or "") ~= "" or nil, is_schema = field[9] == "schema" or nil }
end

-- ---- the time of each file

local function read_offset(zone)
  local utc = times.parse_time "2000-01-02 00:00Z"
  return utc - (times.parse_time("2000-01-02 00:00" .. zone) or utc)
end

-- 03-04-27 has three readings. The files of a folder share one: that with the fewest impossible days, and then the latest one.
local function rank_orders(files, now)
  local dates = map(filter(files, "date"), "date")
  local function is_possible(midnight) return midnight ~= nil and midnight < now + day end
  local ambiguous = filter(dates, function(date) return not date.days.certain end)
  return sorted(list{ "certain", "year_first", "day_first", "month_first" }, function(order)
    local possible = filter(ambiguous, function(date) return is_possible(date.days[order]) end)
    local latest = sorted(map(possible, function(date) return -date.days[order] end))[1] or 0
    return latest - #possible * now
  end)
end

-- The day on which the file has changed wins. → the time, and the day as text if no more is known
local function find_time_in_path(file, date, orders)
  local offset, days = date.is_utc and 0 or read_offset(file.zone), list{}
  for _, order in ipairs(orders) do days[#days + 1] = date.days[order] end
  local midnight = (find(days, function(one) return (file.changed + offset - one) // day == 0 end) or days[1]) - offset
  if date.clock then return midnight + date.clock end
  local time = math.min(math.max(file.changed, midnight), midnight + day - 1)
  return time, time ~= file.changed and string.sub(times.format_time(midnight + offset), 1, 10) or nil
end

-- A copy of the folder gives each file a new time. A file with no other time then ranks last, like one of a week or a month.
local function add_times(files, now)
  local orders = rank_orders(files, now)
  for _, file in ipairs(files) do
    local time, only_day = file.created and times.parse_time(file.created .. file.zone), nil
    if not time and file.date then time, only_day = find_time_in_path(file, file.date, orders) end
    file.is_dated = time ~= nil and time < now + day
    file.time = file.is_dated and time or file.changed
    file.has_clock = file.is_dated and not only_day
    file.when = file.is_dated and only_day or times.format_time(file.time)
  end
  local is_copied = any(files, function(file) return is_dump[file.kind] and file.changed > file.time + 2 * day end)
  for _, file in ipairs(files) do
    file.is_ranked = file.is_dated or not (is_copied or file.is_partial)
    file.rank = file.time - (file.is_ranked and 0 or now)
  end
end

local function is_of_earlier_night(file, other) return file.rank <= other.rank - night end

-- A daily job can vary by some hours. Other files, such as its log, can follow at any time of its day.
local function is_of_earlier_day(file, other) return file.rank <= other.rank - day + night end

-- ---- what each file is a dump of

local function find_subject(file, known, only)
  if file.kind == "roles" or file.kind == "cluster" then return file.kind end
  if file.kind == "cut" then return "cluster" end
  file.is_named_by_path = not file.database
  file.database = file.database or names.name_database(file.path, file.series, known, only)
  return "database " .. file.database
end

-- A file that is no dump counts if its series has one. So does one with the name of a dump, such as shop.sql.gz, if it is
-- empty, or if the server has this database and no dump of this day has it.
local function add_subjects(files, known, only)
  local owners, newest = {}, {}
  for _, file in ipairs(sorted(filter(files, function(one) return is_dump[one.kind] end), "rank")) do
    file.is_good, file.subject = true, find_subject(file, known, only)
    owners[file.series], newest[file.subject] = file.subject, file
  end
  for _, file in ipairs(filter(files, function(one) return not one.is_good end)) do
    local subject = names.is_named_like_dump(file.series) and find_subject(file, known, file.kind ~= "other" and only or nil)
    local is_missed = subject and contains(known, file.database or "") and
      (not newest[subject] or is_of_earlier_day(newest[subject], file))
    file.subject = owners[file.series] or (file.kind ~= "other" or is_missed) and subject or nil
  end
end

-- → the files that count, the newest first, and the others that can be dumps. `databases`: those of the server.
-- `checked`: restore_database.
function lib.list_files(found, databases, checked)
  local function is_unread(file) return file.kind == "open" or file.kind == "link" end
  local files = map(filter(found.dumps, function(file) return not is_unread(file) end), function(file)
    file = copy(file)
    file.series, file.date, file.is_partial = names.read_path(file.path, found.now)
    return file
  end)
  local own = filter(databases or list{}, function(name) return name ~= "postgres" and name ~= "template1" end)
  add_times(files, found.now)
  add_subjects(files, concat(own, list{ checked }), checked or not own[2] and own[1] or nil)
  -- An archive also has the owner and the settings of its database.
  local by_kind = sorted(sorted(filter(files, "subject"), "path"), function(file) return file.kind == "plain" and 1 or 0 end)
  -- Debian's pg_backupcluster writes databases.sql, which only creates them.
  local unused = filter(files, function(file)
    return not file.subject and file.database and not string.find("/" .. file.path, "/databases%.sql$")
  end)
  return sorted(by_kind, function(file) return -file.rank end), concat(filter(found.dumps, is_unread), unused)
end

-- ---- the choice

local function has_data(file) return file.kind ~= "roles" end
local function is_tiny_beside(file, other) return file.bytes * 10 < other.bytes end

-- The newest file of each series that still runs.
local function list_heads(files)
  local is_seen = {}
  return filter(files, function(file)
    local is_first = not is_seen[file.series]
    is_seen[file.series] = true
    return is_first and file.rank > files[1].rank - lib.longest_pause
  end)
end

local function has_rows(file) return file.has_tables and not file.is_schema end

local function is_same_job(file, other) return names.name_job(file.series) == names.name_job(other.series) end

-- A series can have only the schema on purpose, if a dump with rows has been taken on one of its days. Otherwise, its job is
-- broken if it has had rows before. → the files without the other dumps of the schema, and the newest doubtful one among those
local function without_schema_jobs(good)
  local whole, series, jobs, is_deliberate = find(good, has_rows), {}, {}, {}
  if not whole then return good end
  for _, file in ipairs(good) do
    if has_rows(file) then series[file.series], jobs[names.name_job(file.series)] = true, true end
    if file.is_schema and not is_of_earlier_day(whole, file) then is_deliberate[file.series] = true end
  end
  local function stays(file)
    return not file.is_schema or series[file.series] or not is_deliberate[file.series] and jobs[names.name_job(file.series)]
  end
  return filter(good, stays), find(good, function(file)
    return not (stays(file) or is_deliberate[file.series] or string.find(string.lower(file.series), "schema"))
  end)
end

local function is_compressed(file)
  return names.is_packed(file.path) or file.kind == "archive" and not string.find(file.path, "%.tar$")
end

-- A small dump can have only one table. Within a job, compression can explain a further factor of ten, and an earlier night must
-- not hide that the dump has shrunk.
local function is_part_of(file, other)
  local is_own = is_same_job(file, other)
  if is_own and is_of_earlier_night(other, file) or other.is_schema and not file.is_schema then return false end
  if is_own and file.is_schema and has_rows(other) then return true end
  local factor = is_own and is_compressed(file) and not is_compressed(other) and 10 or 1
  return is_tiny_beside({ bytes = file.bytes * factor }, other)
end

local function choose_good(heads)
  local rivals = filter(heads, function(file) return file.rank > heads[1].rank - day - night end)
  return find(rivals, function(file) return not any(rivals, function(other) return is_part_of(file, other) end) end)
end

-- Another series can have a copy of the same dump.
local function find_earlier(file, good)
  local older = filter(good, function(other)
    local is_earlier = other.series == file.series and other.rank <= file.rank or is_of_earlier_night(other, file) or
      other.rank < file.rank and other.bytes ~= file.bytes and not is_tiny_beside(other, file)
    return is_earlier and other ~= file and not other.is_schema
  end)
  local own = filter(older, function(other) return is_same_job(file, other) end)
  return find(own, function(other) return names.is_named_like_dump(other.series) end) or own[1] or older[1]
end

-- The other files that can be the right one: `larger`, `twin` and `undated`, and `rival`, which is newer or
-- from another job.
local function add_alternatives(choice, good, heads)
  local file = choice.file
  choice.larger = find(good, function(other)
    return other.time > file.time - lib.longest_pause and is_tiny_beside(file, other)
  end)
  choice.twin = not file.is_dated and find(good, function(other)
    return not other.is_dated and math.abs(file.time - other.time) < 60 and other.bytes ~= file.bytes and
      not is_tiny_beside(other, file)
  end) or nil
  choice.undated = file.is_ranked and find(good, function(other) return not other.is_ranked and not other.is_partial end) or nil
  choice.rival = find(heads, function(other) return other.rank > file.rank or not is_same_job(file, other) end)
end

-- → { file, earlier, bad, schema, is_pinned }, and the alternatives
local function choose_for_subject(files, is_pinned)
  local good = filter(files, "is_good")
  local pinned = find(good, is_pinned)
  local schema
  good, schema = without_schema_jobs(good)
  local heads = list_heads(good)
  local file = pinned or choose_good(heads)
  if not file then return { bad = files[1] } end
  local choice = { file = file, is_pinned = pinned ~= nil, earlier = find_earlier(file, good) }
  if pinned then return choice end
  choice.bad = find(list_heads(files), function(head) return not head.is_good and head.rank > file.rank - night end)
  choice.schema = schema
  add_alternatives(choice, good, heads)
  return choice
end

local function is_better(whole, file)
  if whole.is_schema and has_rows(file) or file.is_schema and has_rows(whole) then return file.is_schema == true end
  return whole.time >= file.time and not is_tiny_beside(whole, file)
end

local function order_loads(choices)
  local whole, roles, loads = choices.cluster, choices.roles, list{}
  whole, roles = whole and whole.file and whole, roles and roles.file and roles
  for subject, choice in pairs(choices) do
    local is_covered = whole and choice.file and not choice.is_pinned and (whole.is_pinned or is_better(whole.file, choice.file))
    local is_too_new = is_covered and whole.is_pinned and choice.file.time > whole.file.time
    if choice.file and subject ~= "cluster" and not (is_too_new or subject == "roles" and is_covered) then
      choice.order = is_covered and "fills" or "replaces"
      table.insert(loads, choice == roles and 1 or #loads + 1, choice)
    end
  end
  if whole then table.insert(loads, 1, whole) end
  return loads
end

-- `pinned`: the path of a dump, or of a folder with dumps. → { loads, bad, ended }: lists of choices, and `newest` and `oldest`
function lib.choose(files, before, pinned)
  local function is_pinned(file) return pinned ~= nil and string.sub(file.path .. "/", 1, #pinned + 1) == pinned .. "/" end
  local groups = {}
  for _, file in ipairs(files) do
    if file.time < (before or math.huge) then
      groups[file.subject] = groups[file.subject] or list{}
      table.insert(groups[file.subject], file)
    end
  end
  local choices = map(groups, function(group) return choose_for_subject(group, is_pinned) end)
  local newest = find(sorted(map(filter(values(choices), "file"), "file"), function(file) return -file.rank end), has_data)
  if not newest then return { loads = list{}, ended = list{}, bad = filter(values(choices), "bad") } end
  -- Old roles are better than none.
  local function has_ended(choice, subject)
    return subject ~= "roles" and not choice.is_pinned and (choice.bad or choice.file).time < newest.time - lib.longest_pause
  end
  local running = filter(choices, function(choice, subject) return not has_ended(choice, subject) end)
  local loads = order_loads(running)
  local with_data = sorted(filter(map(loads, "file"), has_data), "time")
  return { loads = loads, bad = filter(values(running), "bad"), oldest = with_data[1],
           newest = with_data[#with_data], ended = filter(values(filter(choices, has_ended)), "file"),
           is_pinned = any(choices, "is_pinned") }
end

return lib
