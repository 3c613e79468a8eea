-- What the load of dumps has shown. `report` is from scripts/side/report.sh, `production` from scripts/restore/read-objects.sh.

local text = library "common/text"
local lib = {}

local most_named = 5

local function name_all(one, many, names) return text.plural(#names, one, many) .. " " .. text.names(names, 20) end

-- → database → { tables, rows }
local function read_rows(objects)
  local sizes = {}
  for _, line in ipairs(objects.rows or {}) do
    local tables, rows, name = string.match(line, "^(%d+) (%d+) (.*)$")
    if name then sizes[name] = { tables = tonumber(tables), rows = tonumber(rows) } end
  end
  return sizes
end

local function describe_error(plan, line)
  local number, errors, at, state, statement, message = string.match(line, "^(%d+) (%d+)|(%d*)|(.-)|(.-)|(.*)$")
  local cause = message ~= "" and message or state == "psql" and "psql refuses a command" or "the error " .. state
  return "The dump " .. plan.dumps.loads[tonumber(number)].path .. " has " .. errors ..
    text.plural(tonumber(errors), " error", " errors, the first") .. " in line " .. at ..
    (statement ~= "" and " (" .. statement .. ")" or "") .. ": " .. cause .. "." ..
    (string.find(statement, "^CREATE EXTENSION") and " Check its package, and shared_preload_libraries." or "")
end

function lib.list_errors(plan, report)
  local errors = map(take(report.errors or list{}, most_named), function(line) return describe_error(plan, line) end)
  errors[#errors + 1] = #(report.errors or {}) > most_named and #report.errors - most_named .. " more dumps have errors." or nil
  return errors
end

-- The databases of production that no dump has, without postgres and template1 if they have no table.
local function list_undumped(report, production)
  local own, present = read_rows(report), read_rows(production)
  return filter(production.databases or list{}, function(name)
    if not contains({ "postgres", "template0", "template1" }, name) then return not contains(report.databases, name) end
    return (present[name] or { tables = 0 }).tables > 0 and (own[name] or { tables = 0 }).tables == 0
  end)
end

-- → the sentences on databases with far too few rows, and on those that lack tables
local function compare_sizes(report, production, undumped)
  local own, small, partial = read_rows(report), list{}, list{}
  for name, present in pairs(read_rows(production)) do
    local loaded = not contains(undumped, name) and own[name] or present
    if loaded.rows < present.rows // 10 then
      small[#small + 1] = "The dump of " .. name .. " has " .. loaded.rows .. text.plural(loaded.rows, " row", " rows") ..
        ", but production has about " .. present.rows .. "."
    elseif loaded.tables < present.tables then
      partial[#partial + 1] = "The dump of " .. name .. " has " .. loaded.tables .. " of production's " .. present.tables ..
        " tables."
    end
  end
  return take(small, most_named), take(partial, most_named)
end

local function read_tables(objects)
  return filter(map(objects.tables or list{}, function(line)
    local rows, marks, name = string.match(line, "^(%d+) %-(%a*) (.*)$")
    return { rows = tonumber(rows), name = name, marks = marks }
  end), "name")
end

-- A restore asks about each table. A nightly test must not warn of a queue that has got a few rows since the dump.
-- → a sentence on the tables of which the copy has nothing, and a list of those on incomplete tables
local function compare_tables(plan, report, production, undumped)
  local own, lacking, ownerless, keyless = {}, list{}, list{}, list{}
  for _, one in ipairs(read_tables(report)) do own[one.name] = one end
  for _, present in ipairs(read_tables(production)) do
    local loaded, owner = own[present.name], string.match(present.name, "^(.*)%.pg_catalog%.pg_largeobject$")
    local function lacks(mark) return string.find(present.marks, mark) and not string.find(loaded.marks, mark) end
    local counts = plan.purpose ~= "test" and present.rows > 0 or present.rows >= 10 and not string.find(present.marks, "u")
    if not any(undumped, function(database) return string.sub(present.name, 1, #database + 1) == database .. "." end) then
      if not loaded or counts and loaded.rows == 0 then
        lacking[#lacking + 1] = owner and "the large objects of " .. owner or present.name
      else
        if lacks "o" or lacks "r" then ownerless[#ownerless + 1] = present.name end
        if lacks "i" then keyless[#keyless + 1] = present.name end
      end
    end
  end
  local incomplete = list{}
  incomplete[#incomplete + 1] = ownerless[1] and "The dumps lack the owner or the rights of " .. text.names(ownerless, 10) ..
    ", so clients can be refused. Omit --no-owner and --no-privileges."
  incomplete[#incomplete + 1] = keyless[1] and "The dumps lack all keys and indexes of " .. text.names(keyless, 10) ..
    ". If these are older than the dumps, omit --section."
  return lacking[1] and "Production has data that the dumps lack completely: " .. text.names(lacking, 10) .. ".", incomplete
end

local function describe_undumped(report, production, undumped)
  local strangers = filter(report.databases or list{}, function(name) return not contains(production.databases, name) end)
  local guessed = filter(strangers, function(name) return contains(report.bare or {}, name) end)
  return "No dump has the " .. name_all("database", "databases", undumped) .. "." .. (guessed[1] and " If the file of " ..
    guessed[1] .. " is its dump, give this file the name of the database." or "")
end

-- A load skips a dump of the schema if the dump of the cluster has its database.
local function describe_rowless(plan, report)
  local paths = list{}
  for number, load in ipairs(plan.dumps.loads) do
    if load.is_schema and not contains(report.skipped or {}, tostring(number)) then paths[#paths + 1] = load.path end
  end
  return paths[1] and text.names(paths, most_named) .. text.plural(#paths, " has", " have") .. " only the schema, and no rows."
end

local function describe_missing_roles(names) return "No dump has the " .. name_all("role", "roles", names) end

local function list_remarks(plan, report, production)
  local remarks, is_test = list{}, plan.purpose == "test"
  local roles = sorted(unique(concat(report.missing_roles or list{}, filter(production.roles or list{}, function(name)
    return not contains(report.roles or {}, name)
  end))))
  remarks[#remarks + 1] = is_test and roles[1] and describe_missing_roles(roles) ..
    ", so a new machine would lack the passwords. Also run pg_dumpall --globals-only." or nil
  local unprotected = filter(production.with_password or list{}, function(name)
    return not contains(roles, name) and not contains(report.with_password or {}, name)
  end)
  remarks[#remarks + 1] = is_test and unprotected[1] and "The dumps lack the password of the " ..
    name_all("role", "roles", unprotected) .. ", so a new machine would refuse its clients. Omit --no-role-passwords." or nil
  remarks[#remarks + 1] = report.needs_public and not (report.errors or {})[1] and "The dumps load only with search_path = " ..
    "public, because a function names an object without its schema. pg_restore and psql alone would fail. Correct it with: " ..
    "alter function NAME set search_path = public." or nil
  remarks[#remarks + 1] = is_test and (report.unfilled or {})[1] and "Without a network, the side copy cannot fill the " ..
    name_all("view", "views", report.unfilled) .. "." or nil
  remarks[#remarks + 1] = report.is_unanalyzed and "ANALYZE has failed in the side copy." or nil
  return remarks
end

-- → { summary, faults, doubts, remarks, lacking }. A fault fails a test, and a doubt warns. A restore asks about both.
function lib.judge(plan, report, production)
  production = production or {}
  local undumped, own = list_undumped(report, production), read_rows(report)
  local small, partial = compare_sizes(report, production, undumped)
  local lacking, incomplete = compare_tables(plan, report, production, undumped)
  local faults, doubts = concat(plan.dumps.faults, lib.list_errors(plan, report), small), copy(plan.dumps.doubts)
  local with_tables = keys(filter(read_rows(production), function(size) return size.tables > 0 end))
  local has_nothing = with_tables[1] and all(with_tables, function(name) return contains(undumped, name) end)
  if undumped[1] then table.insert(has_nothing and faults or doubts, describe_undumped(report, production, undumped)) end
  local unread = production.unusable or {}
  for _, sentence in ipairs(lacking and { lacking } or partial) do -- the lists of tables have a limit
    table.insert(small[1] and faults or doubts, sentence)
  end
  doubts = concat(doubts, incomplete)
  doubts[#doubts + 1] = report.lacks_member_roles and "quorate could not copy the roles and passwords of the running server, " ..
    "so the copy has only those of the dumps." or nil
  doubts[#doubts + 1] = unread[1] and "quorate could not compare a dump, because in production " .. unread[1] .. "." or nil
  doubts[#doubts + 1] = plan.dumps.has_production and not production.rows and "quorate could not read the databases of " ..
    "production, so one can lack a dump." or nil
  if plan.purpose ~= "test" then
    doubts[#doubts + 1] = describe_rowless(plan, report)
    doubts[#doubts + 1] = (report.dropped or {})[1] and not production.rows and "The dump of the cluster has " ..
      text.names(report.dropped, 10) .. ", but a newer dump of the database does not. To take only the former, name it with " ..
      "--input backup=FILE." or nil
    doubts[#doubts + 1] = plan.dumps.has_unread_data and "The server is stopped, so quorate has not compared it with the " ..
      "dumps. A database or table without a dump stays only in the copy of the old data." or nil
    doubts[#doubts + 1] = not any(own, function(size) return size.rows > 0 end) and "The dumps have no row." or nil
    faults[#faults + 1] = (report.errors or {})[1] and "To load the dumps again after a correction, first give up this run " ..
      "with quorate unlock." or nil
    doubts[#doubts + 1] = plan.dumps.is_old and "The newest dump is " .. plan.age .. " old." or nil
  end
  local sizes = values(map(filter(own, function(size) return size.tables > 0 end), function(size, name)
    return name .. " (" .. size.rows .. text.plural(size.rows, " row)", " rows)")
  end))
  return { faults = faults, doubts = doubts, lacking = undumped,
           remarks = list_remarks(plan, report, production),
           summary = "The dumps " .. plan.backup.label .. " (" .. plan.size .. ", " .. plan.age .. " old) have " ..
             (sizes[1] and text.names(sizes, 10) or "no table") .. ". Their load took " .. text.span(report.seconds) .. "." ..
             (plan.dumps.laggard and " The oldest one is " .. plan.dumps.laggard .. "." or "") }
end

-- What a person must do after the restore.
function lib.list_work(plan, report)
  local work = lib.list_errors(plan, report)
  work[#work + 1] = (report.missing_roles or {})[1] and describe_missing_roles(report.missing_roles) ..
    ", so quorate has created each without a login. For a client's role, run: alter role NAME login password 'PASSWORD'" or nil
  work[#work + 1] = (report.unfilled or {})[1] and "The side copy had no network for the " ..
    name_all("view", "views", report.unfilled) .. ". Run: refresh materialized view NAME" or nil
  work[#work + 1] = (report.disabled or {})[1] and "A dump disables the " .. name_all("subscription", "subscriptions",
    report.disabled) .. ". Its tables get no changes, and its publisher keeps WAL, until you set it up again: " ..
    "https://www.postgresql.org/docs/current/app-pgdump.html#PG-DUMP-NOTES" or nil
  return work
end

function lib.describe_settings(plan, report)
  local has_roles = plan.dumps.has_production or any(plan.dumps.loads, function(load) return not load.database end)
  local has_postgres = any(plan.dumps.loads, function(load) return load.kind == "cluster" or load.database == "postgres" end)
  local bare = (report.bare or {})[1] and " A dump without --create lacks the owner, the locale, the rights and the " ..
    "settings of its database, and even its name. Check them for " .. text.names(report.bare, 20) .. "."
  return "Dumps have no settings, so postgresql.conf and pg_hba.conf are those that the machine had." .. (bare or "") ..
    (report.has_guessed_locale and " No server ran, so check the encoding and the locale of postgres and template1." or "") ..
    (has_roles and "" or " No dump has the roles, so create the logins of your clients again.") ..
    (has_roles and (report.roles or {})[1] and not (report.with_password or {})[1] and " No role has a password. If your " ..
      "clients need one, set it again." or "") ..
    (has_postgres and "" or " No dump has the database postgres, so it lacks any extension or right that it had.")
end

return lib
