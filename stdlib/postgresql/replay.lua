-- What the replay of a side copy has shown. `plan` is from postgresql.plan_side.

local times, text = library "postgresql/times", library "common/text"
local loaded = library "postgresql/loaded"
local m = {}

local function without_period(words) return (string.gsub(trim(words), "[.%s]+$", "")) end

local function describe_reach(result)
  if not result.last_commit then return "the end of the backup, at " .. times.format_lsn(result.position) end
  return "the commit of " .. string.gsub(result.last_commit, "%.%d+", "") .. ", at " .. times.format_lsn(result.position)
end

-- Why the WAL ends before the end that is known to exist, or nil.
local function describe_gap(plan, result)
  if result.archive == "has" then
    return "The WAL file " .. result.file .. " in the archive is damaged, or is from another server"
  end
  -- A wrong restore_command looks like the end of the archive. But an archive has the WAL of its backup.
  if result.is_archive_silent then
    return "The archive has returned no WAL file at all. Check restore_command and archive_command"
  end
  if result.later_file then
    return "The archive has a gap: it lacks the WAL file " .. result.file .. ", but " .. result.later_file .. " exists"
  end
  if (plan.known_end or 0) > (result.position or 0) then
    return "The archive lacks the WAL from the file " .. result.file .. " on, but production has reached " ..
      times.format_lsn(plan.known_end)
  end
end

m.find_side_failure = func {
  summary = "find_side_failure(plan, point, result) → why scripts/side/replay.sh has not reached its target, or nil",
  description = "Without a target, a gap is not a failure. describe_side names it.",
  call = function(plan, point, result)
    local target = plan.target
    if result.outcome == "target" then
      -- No server can stop before the end of its backup. Both times are in UTC, and differ only in the length of their fraction.
      local is_late = target.seconds and string.sub(result.last_commit or "", 1, -4) >= string.sub(target.text, 1, -4)
      return is_late and "The backup " .. plan.backup.label .. " has ended after the target, and already has " ..
        describe_reach(result) .. ". Choose a later target, or " .. plan.if_damaged or nil
    end
    if result.outcome == "failed" then
      return "The server of the side copy has stopped: " .. without_period(result.error) .. ". If the backup is damaged or " ..
        "has ended after the target, " .. plan.if_damaged
    end
    if result.archive == "promotes" then
      return "The side copy has reached its target before it could accept queries. Choose a later target, or " .. plan.if_damaged
    end
    if result.position and target.lsn and result.position >= target.lsn then return nil end
    local can_reach, remedy = "The backup " .. plan.backup.label .. " needs this file", "If it is lost, " .. plan.if_damaged
    if result.position then
      can_reach = "A restore can reach " .. describe_reach(result)
      remedy = "To restore this much, start a new run with --input before=" .. times.format_lsn(result.position)
    end
    if point ~= "" then remedy = "Take a new backup now, and then start a new test" end
    if result.archive == "fails" then
      return "quorate cannot fetch " .. result.file .. ": " .. without_period(text.without_credentials(result.error or "")) ..
        ". " .. can_reach .. ". " .. remedy .. ". Or repair the archive, and try again"
    end
    if result.position and point == "" and not target.text then return nil end
    local gap = describe_gap(plan, result)
    if not gap and point == "" and result.position then
      gap = "The target " .. target.text .. " is outside the archive, because no commit follows it"
    end
    return (gap or "The archive lacks the WAL file " .. result.file) .. ". " .. can_reach .. ". " .. remedy
  end,
}

local function describe_query(plan, report)
  local has_check, database = plan.env.CHECK ~= "select true", plan.env.DATABASE
  if report.check == "true" then
    return has_check and "restore_check is true." or "No restore_check tests the data."
  end
  if report.check == "false" then return "restore_check is false in the database " .. database .. "." end
  if report.check == "other" then return "restore_check must return true or false, as in: select count(*) > 0 from orders." end
  if contains(report.check_error or "", "lock timeout") then
    return "restore_check cannot read a table, because a transaction had locked it at the target. Try another moment."
  end
  return (has_check and "restore_check" or "A query") .. " fails in the database " .. database .. ": " ..
    without_period(report.check_error or "") .. "."
end

-- A test proves that the copy equals production, in which an interrupted DROP DATABASE can have left the same database.
local function list_unusable(plan, report)
  local invalid = filter(report.invalid or list{}, function(name) return not contains(plan.invalid_in_production or {}, name) end)
  return concat(map(invalid, function(name) return name .. " is invalid, because a DROP DATABASE has begun" end),
                report.unusable or list{})
end

local function describe_check(plan, report)
  local unusable = list_unusable(plan, report)
  if not unusable[1] then return "Each database accepts a login. " .. describe_query(plan, report) end
  return "In the copy, the database " .. table.concat(map(take(unusable, 3), without_period), ". The database ") .. ". " ..
    (unusable[4] and #unusable - 3 .. " more databases are unusable. " or "") ..
    (plan.target.text and "An earlier target can have it. " or "") .. describe_query(plan, report)
end

-- The databases that only the first of these results of scripts/lib/objects.sh has. It is empty if one of them is missing.
local function list_own_databases(objects, other)
  if not (objects or {}).databases or not (other or {}).databases then return list{} end
  return filter(objects.databases, function(name) return not contains(other.databases, name) end)
end

-- A table that production still has can have newer rows, so the old rows get a new table.
local function list_loads(plan, report, production)
  local is_known = plan.env.DATABASE ~= "postgres" or all(report.databases or list{}, function(name)
    return contains({ "postgres", "template0", "template1" }, name)
  end)
  local database = is_known and text.shell_word(plan.env.DATABASE) or "DATABASE"
  local function client(program, host, port)
    return "sudo -u postgres " .. text.shell_word(plan.env.BIN .. "/" .. program) .. " -h " .. text.shell_word(host) ..
      " -p " .. port
  end
  -- pg_dump takes a partitioned table without its partitions, and so without its rows.
  local partitions = report.has_partitions and "$(" .. client("psql", report.socket, 5432) .. " -XAt -d " .. database ..
    [[ -c "select '--table=' || relid from pg_partition_tree('TABLE')") ]] or ""
  local dump = client("pg_dump", report.socket, 5432) .. " --table=TABLE " .. partitions .. database
  local found = list{ "To take one table from it: " .. dump }
  if not plan.production then return found end
  local load = client("psql", plan.production.host, plan.production.port) .. " -X1 -v ON_ERROR_STOP=1 -d " .. database
  local dropped = filter(list_own_databases(report, production), function(name) return string.find(name, "^[%w_][%w_.-]*$") end)
  for _, name in ipairs(plan.node == plan.member and take(dropped, 3) or {}) do
    found[#found + 1] = "To load the dropped database " .. name .. " back, and keep all later commits: " ..
      client("pg_dump", report.socket, 5432) .. " --create " .. name .. " | " ..
      client("psql", plan.production.host, plan.production.port) .. " -Xq -v ON_ERROR_STOP=1 -d postgres"
  end
  if plan.node ~= plan.member then
    return concat(found, list{ "To load a dropped table back, give that output to this command on " .. plan.member .. ": " ..
      load .. " -f -" })
  end
  if plan.dumps then
    local name = is_known and text.shell_word(plan.env.DATABASE .. "_restored") or "DATABASE_restored"
    local locale = "$(" .. client("psql", report.socket, 5432) .. " -XAtF ' ' -d " .. database .. [[ -c "select '-E', ]] ..
      [[getdatabaseencoding(), '--lc-collate', datcollate, '--lc-ctype', datctype from pg_database ]] ..
      [[where datname = current_database()") ]]
    found[#found + 1] = "To load one database under a new name: " ..
      client("createdb", plan.production.host, plan.production.port) .. " -T template0 " .. locale .. name .. " && " ..
      client("pg_dump", report.socket, 5432) .. " " .. database .. " | " ..
      client("psql", plan.production.host, plan.production.port) .. " -Xq1 -v ON_ERROR_STOP=1 -d " .. name .. " -f -"
  end
  return concat(found, list{ "To load a dropped table back: " .. dump .. " | " .. load .. " -f -",
    "To load the old rows of a table into the new table TABLE_restored: " .. client("psql", report.socket, 5432) .. " -X -d " ..
    database .. " -c 'copy (table TABLE) to stdout' | " .. load ..
    " -c 'create table TABLE_restored (like TABLE)' -c 'copy TABLE_restored from stdin'" })
end

-- The reasons for which the copy can differ from what the operator wants.
local function list_gaps(plan, report)
  local gaps, ending = list{}, "The copy ends with " .. describe_reach(report) .. ", on timeline " .. plan.timeline .. "."
  if report.outcome == "end" and not plan.target.text then
    local gap = describe_gap(plan, report)
    gaps[#gaps + 1] = gap and gap .. "."
    gaps[#gaps + 1] = plan.silence and plan.silence .. ", which can have newer WAL."
  end
  local hidden = (report.hidden_wal or {})[1]
  gaps[#gaps + 1] = hidden and hidden .. ", and can have WAL that the archive lacks. Correct this, and start a new run."
  gaps[#gaps + 1] = report.search_error and "quorate could not search the archive for later commits: " ..
    without_period(text.without_credentials(report.search_error)) .. "."
  gaps[#gaps + 1] = report.abandoned_timeline and "The target " .. plan.target.text .. " lies on timeline " ..
    report.abandoned_timeline .. ", which a restore or a failover has abandoned. For the data of that time, start a new run " ..
    "with --input timeline=" .. report.abandoned_timeline .. "."
  gaps[#gaps + 1] = report.rival_timeline and "Timeline " .. report.rival_timeline .. " has a later commit than the copy, at " ..
    string.gsub(report.rival_commit, "%.%d+", "") .. "+00, so it can be production's. For its data, start a new run with " ..
    "--input timeline=" .. report.rival_timeline .. "."
  local asks = plan.is_older_choice and not plan.target.text
  gaps[#gaps + 1] = (gaps[1] or asks) and ending or nil
  gaps[#gaps + 1] = gaps[1] and plan.omitted
  gaps[#gaps + 1] = plan.backup.has_errors and "pgBackRest has found damaged pages in the backup " .. plan.backup.label .. "."
  return gaps
end

local function list_misplaced(plan, report)
  return map(plan.purpose == "restore" and take(report.misplaced or list{}, 3) or list{}, function(folder)
    return "postgres cannot write " .. folder .. ", so these files would move to the disk of the data. To keep " ..
      "their place, mount their disk, and start a new run after this command there: sudo install -d -o postgres -g postgres " ..
      "-m 700 " .. text.shell_word(folder)
  end)
end

local function describe_former_wal(report)
  if not report.former_wal then return "" end
  return " The backup's server had its pg_wal in " .. report.former_wal .. ". The copy has read " .. report.from_disk ..
    text.plural(report.from_disk, " file", " files") .. " from there."
end

local function describe_replayed(plan, report, production)
  local reached = plan.purpose == "test" and "the restore point of this run" or describe_reach(report)
  return { faults = list{}, remarks = list{}, doubts = list_gaps(plan, report), lacking = list_own_databases(production, report),
           summary = "The backup " .. plan.backup.label .. " (" .. plan.size .. ", " .. plan.age .. " old) has reached " ..
             reached .. ". This took " .. text.span(report.seconds) .. "." .. describe_former_wal(report) }
end

m.describe_side = func {
  summary = "describe_side(plan, report[, production, run_id]) → { summary, check, check_passed, gap, warning, reach, … }",
  description = "The arguments are from scripts/side/report.sh and scripts/restore/read-objects.sh. `lacking` names the " ..
    "databases that only production has.",
  call = function(plan, report, production, run_id)
    local result = (plan.dumps and loaded.judge or describe_replayed)(plan, report, production)
    local gaps, lacking = concat(result.doubts, list_misplaced(plan, report)), result.lacking
    return {
      summary = result.summary, check = table.concat(concat(result.faults, describe_check(plan, report)), " "),
      check_passed = report.check == "true" and not list_unusable(plan, report)[1] and not result.faults[1],
      gap = gaps[1] and table.concat(gaps, " "), remarks = result.remarks[1] and table.concat(result.remarks, " "),
      warning = (gaps[1] or result.remarks[1]) and table.concat(concat(gaps, result.remarks), " "),
      lacking = lacking[1] and text.plural(#lacking, "the database ", "the databases ") .. text.names(lacking, 20),
      reach = "The side copy runs in " .. report.folder .. " on " .. plan.node .. ". " ..
        table.concat(list_loads(plan, report, production), "\n") .. "\nTo delete it: sudo -u postgres sh " ..
        text.shell_word(report.folder .. "/remove") ..
        (run_id and "\nIf you need no more than this, give up the run: " .. suggest("unlock", run_id) or ""),
    }
  end,
}

return m
