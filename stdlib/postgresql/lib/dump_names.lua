-- What the path of a dump says: its date, its series and its database. A series is the paths that differ only in their dates.

local times = library "postgresql/times"
local lib = {}

local days_and_months = "monday tuesday wednesday thursday friday saturday sunday mon tue wed thu fri sat sun january " ..
  "february march april may june july august september october november december"
local is_calendar_word = to_map(split(days_and_months, " "), function(word) return word end, function() return true end)
local dump_endings = { "sql", "psql", "pgsql", "dump", "pgdump", "dmp", "backup", "bak", "custom", "dir" }
local packed_endings = { "gz", "zst", "zstd", "xz", "bz2", "lz4", "tgz" }
local other_endings = concat(packed_endings, { "tar", "out", "tmp", "part" })
local fillers = { "backup", "backups", "dump", "dumps", "pgdump", "bak", "full", "latest", "last", "nightly", "daily", "week",
                  "weekly", "monthly" }
-- These can also be a part of a database's name.
local doubtful_fillers = { "db", "database", "pg", "postgres", "postgresql", "sql" }

local function to_seconds(year, month, day, clock) return times.parse_time(year .. "-" .. month .. "-" .. day .. " " .. clock) end

-- → the seconds since midnight, whether they are in UTC, and the rest of the text
local function read_clock(rest)
  local hour, minute, after = string.match(rest, "^[-_T. @]?(%d%d)[-_:.h]?(%d%d)(.*)$")
  if not hour or tonumber(hour) > 23 or tonumber(minute) > 59 then return nil, false, rest end
  local second, last = string.match(after, "^[-_:.m]?([0-5]%d)(.*)$")
  after = string.gsub(last or after, "^[ms]%f[%A]", "")
  local zone = string.match(after, "^Z") or string.match(after, "^%+%d%d:?%d%d") or ""
  local shift = zone ~= "" and to_seconds(2000, "01", "02", "00:00" .. zone) or nil
  local seconds = tonumber(hour) * 3600 + tonumber(minute) * 60 + tonumber(second or 0)
  return seconds + (shift and shift - to_seconds(2000, "01", "02", "00:00Z") or 0), shift ~= nil, string.sub(after, #zone + 1)
end

-- Each form has the orders of its three numbers. A year with two digits is 2020 to 2039, so that few other numbers are dates.
local forms = {
  { "^(20%d%d)([-_./]?)(%d%d)%2(%d%d)(.*)$", certain = "ymd" },
  { "^(%d%d)([-_.]?)(%d%d)%2(20%d%d)(.*)$", day_first = "dmy", month_first = "mdy" },
  { "^(%d%d)([-_.]?)(%d%d)%2(%d%d)%f[%D](.*)$", year_first = "ymd", day_first = "dmy", month_first = "mdy" },
  { "^(%d%d)([-_.]?)(%a%a%a)%2(20%d%d)(.*)$", certain = "dmy" },
  { "^(%d%d)([-_.]?)(%a%a%a)%2(%d%d)%f[%D](.*)$", day_first = "dmy" },
  { "^(20%d%d)([-_.]?)(%a%a%a)%2(%d%d)(.*)$", certain = "ymd" },
}

local function find_midnight(order, numbers)
  local function pick(letter) return numbers[string.find(order, letter, 1, true)] end
  local year, month = string.gsub(pick "y", "^[23]%d$", "20%0"), pick "m"
  local named = string.find(" jan feb mar apr may jun jul aug sep oct nov dec", " " .. string.lower(month), 1, true)
  return #year == 4 and to_seconds(year, named and string.format("%02d", named // 4 + 1) or month, pick "d", "00:00Z") or nil
end

-- → { days = order → the midnight that the beginning of the text can mean, as if in UTC }, and the rest
local function read_day(words)
  for _, form in ipairs(forms) do
    local first, _, second, third, rest = string.match(words, form[1])
    local days = {}
    for name, order in pairs(first and form or {}) do
      days[name] = name ~= 1 and find_midnight(order, { first, second, third }) or nil
    end
    if next(days) then return { days = days }, rest end
  end
end

local function read_date(words)
  local date, rest = read_day(words)
  if date then
    date.clock, date.is_utc, rest = read_clock(rest)
    return date, (string.gsub(rest, "^%d+", ""))
  end
  local epoch = string.match(words, "^1[4-9]%d%d%d%d%d%d%d%d%f[%D]")
  return epoch and { days = { certain = tonumber(epoch) }, clock = 0, is_utc = true }, epoch and string.sub(words, 11)
end

-- A number before a date belongs to the name, as in odoo_20240315_2027-01-08.sql. So does one that would be a date in the future.
local function is_part_of_name(digits, date, now)
  local following = string.match(digits, "^%d%d%d%d%d%d+[-_.](20%d%d.*)$")
  return following and (read_day(following) or { days = {} }).days.certain ~= nil or
    string.find(digits, "^%d%d%d%d%d%d%f[%D]") and all(date.days, function(midnight) return midnight > now + 86400 end)
end

-- → the series, in which * stands for each date; the last date { days, clock, is_utc }; whether a date is partial
function lib.read_path(path, now)
  local series, rest, last = "", path, nil
  while string.find(rest, "%d") do
    local before, digits = string.match(rest, "^(%D*)(.*)$")
    local date, after = read_date(digits)
    date = date and not is_part_of_name(digits, date, now or math.huge) and date
    if date and not (last and last.clock and not date.clock and last.days.certain == date.days.certain) then last = date end
    series = series .. before .. (date and "*" or string.match(digits, "^%d+"))
    rest = date and after or string.match(digits, "^%d+(.*)$")
  end
  series = string.gsub(series .. rest, "%a+", function(word) return is_calendar_word[string.lower(word)] and "*" end)
  series = string.gsub(string.gsub(series, "week%.%d+", "*"), "%.%d%d?%f[.\0]", ".*")
  local partial = 0
  if not last then series, partial = string.gsub(series, "%f[%d]20%d%d[-_]?W?%d%d%f[%D]", "*") end
  return series, last, partial > 0
end

-- → the file's name without its endings, and whether one of them is that of a dump
local function strip_endings(name)
  local stem, ending = string.match(name, "^(.+)%.([^.]+)$")
  local is_dump = contains(dump_endings, string.lower(ending or ""))
  if not (is_dump or ending == "*" or contains(other_endings, ending or "")) then return name, false end
  local bare, has_dump_ending = strip_endings(stem)
  return bare, is_dump or has_dump_ending
end

function lib.is_named_like_dump(series) return (select(2, strip_endings(string.match(series, "[^/]*$")))) end

function lib.is_packed(path)
  return any(packed_endings, function(ending) return string.find(path, "%." .. ending .. "%f[%W][^/]*$") ~= nil end)
end

-- A name without a known ending can have another one, as in shop.pg or shop.sql.gz.in_progress.
local function find_stem(name)
  local stem = strip_endings(name)
  return stem == name and strip_endings(string.match(name, "^(.+)%.%a[%a_-]*$") or name) or stem
end

local function strip_words(name, words)
  local first, tail = string.match(name, "^([^-_. ]+)[-_. ]*(.*)$")
  if first and contains(words, string.lower(first)) then return strip_words(tail, words) end
  local head, last = string.match(name, "^(.-)[-_. ]+([^-_. ]+)$")
  return last and contains(words, string.lower(last)) and strip_words(head, words) or name
end

-- One job can write several series, such as a daily and a monthly one, or two formats. They have the same words.
function lib.name_job(series)
  local words = list{}
  for word in string.gmatch((string.gsub(series, "[^/]+$", find_stem)), "[^-_./* ]+") do
    words[#words + 1] = not contains(fillers, string.lower(word)) and word or nil
  end
  return table.concat(sorted(unique(words)), " ")
end

-- The first text between the dates, in the name of the file or else of its folders.
local function list_pieces(series)
  local folders, pieces = split(series, "/"), list{}
  folders[#folders] = find_stem(folders[#folders])
  for i = #folders, 1, -1 do
    for piece in string.gmatch(folders[i], "[^*]+") do
      piece = string.match(piece, "^[-_. ]*(.-)[-_. ]*$")
      pieces[#pieces + 1] = piece ~= "" and piece or nil
    end
  end
  return pieces
end

-- The database of a dump that names none. `known`: the names that the site and its server have. `only`: the name for a file
-- such as backup.sql.
function lib.name_database(path, series, known, only)
  local file = strip_endings(string.match(path, "[^/]*$"))
  local whole = sorted(filter(known, function(name)
    return string.sub(file, 1, #name) == name and string.find(lib.read_path(string.sub(file, #name + 1)), "^[-_. *]*$") ~= nil
  end), function(name) return -#name end)[1]
  if whole then return whole end
  local pieces = list_pieces(series)
  for _, piece in ipairs(pieces) do
    local name, core = strip_words(piece, fillers), strip_words(piece, concat(fillers, doubtful_fillers))
    local match = find({ piece, name, core }, function(one) return contains(known, one) end)
    if match or name == "postgres" or core ~= "" then return match or name end
  end
  return only or pieces[1] or "restored"
end

return lib
