-- The decisions of postgresql/rejoin: a start, a rewind or a copy, and what stays of the old data.

local members, readings = library "clusters/members", library "postgresql/readings"
local m = {}

-- In a rehearsal, a command without a mock prints nothing. These answers describe a member with a little WAL beyond the fork.
local rehearsed = {
  member = { timeline = 1, past = "", slot = "" },
  primary = { system = "0", timeline = 2, shared = 1, oldest = 0 },
}

local function rehearse_examination(history, given)
  return { has_data = true, has_same_system = true, is_ancestor = true, is_copy_outside = true, wal_end = history.SHARED + 1,
           has_restore_command = true, own_commits = given.has_commits and 1 or 0 }
end

m.history = func {
  summary = "history(run, member[, primary]) → the answers of read-member.sh and read-primary.sh, as variables for scripts",
  description = "TIMELINE is the member's timeline, and CURRENT the primary's. SHARED is the position at which they have " ..
    "parted, or 0. OLDEST is the first position that the primary still has.",
  call = function(run, member, primary)
    if run.rehearsal then member, primary = member or rehearsed.member, primary or rehearsed.primary end
    primary = primary or {}
    return { TIMELINE = member.timeline, PAST = member.past, SLOT = member.slot, SYSTEM = primary.system,
             CURRENT = primary.timeline, SHARED = primary.shared, OLDEST = primary.oldest,
             MARK = member.mark, WAS_PRIMARY = member.was_primary }
  end,
}

-- Why the member can neither start nor be rewound with its present data, or nil.
local function find_unusable(found, history)
  if not found.has_data then return "it has no data" end
  if not found.has_same_system then return "it has another database, with another system ID" end
  if not found.is_ancestor then return "the primary does not descend from its timeline " .. history.TIMELINE end
  if found.wal_error then return "its WAL is not usable (" .. string.gsub(trim(found.wal_error), "%.$", "") .. ")" end
  if not found.has_restore_command and math.min(found.wal_end, history.SHARED) < history.OLDEST then
    return "the primary has removed WAL that it needs"
  end
end

-- Why the WAL that only the member has needs a copy of the primary, or nil.
local function find_rewind_obstacle(found, history, given, may_have_commits)
  if history.TIMELINE == history.CURRENT then return "it is ahead of the primary on the same timeline" end
  if may_have_commits and not given.is_discarded then
    return found.own_commits and "a rewind would delete its own commits (" .. found.own_commits .. ")" or
      "pg_waldump cannot show that a rewind deletes no commit"
  end
  if found.rewind_error then return "pg_rewind cannot work (" .. trim(found.rewind_error) .. ")" end
  if may_have_commits and given.is_promised and not found.is_copy_outside then
    return "pg_rewind would delete a copy of its commits in a mount point"
  end
end

-- Returns the way, and why the primary is copied.
local function find_way(found, history, given, may_have_commits)
  if given.copy then return "copy", "the input copy is true" end
  if found.unfinished then return "copy", "an earlier " .. found.unfinished .. " did not finish" end
  if found.is_synced then return "start" end
  local reason = find_unusable(found, history)
  if reason then return "copy", reason end
  if found.wal_end <= history.SHARED then return "start" end
  reason = find_rewind_obstacle(found, history, given, may_have_commits)
  return reason and "copy" or "rewind", reason
end

m.choose_way = func {
  summary = "choose_way(run, found, history, given) → { way, reason, rewinds_commits, old_data }: how a member can follow again",
  description = "`found` is the answer of scripts/examine.sh. `given` has `copy`, `is_discarded`, and `is_promised` and " ..
    "`has_commits` of plan_keeping. `way` is start, rewind or copy. `reason` says why the primary is copied, if this happens. " ..
    "`old_data` is the input of postgresql/copy.",
  call = function(run, found, history, given)
    if run.rehearsal and not found then found = rehearse_examination(history, given) end
    local is_behind = found.wal_end ~= nil and found.wal_end <= history.SHARED
    local may_have_commits = found.own_commits ~= 0 and not is_behind
    local way, reason = find_way(found, history, given, may_have_commits)
    local must_keep = may_have_commits and given.is_promised
    local old_data = "keep"
    if way == "rewind" and must_keep then
      old_data = "delete"
    elseif given.is_discarded and not must_keep then
      old_data = "keep_if_room"
    end
    return { way = way, reason = reason or "pg_rewind has failed", rewinds_commits = way == "rewind" and may_have_commits,
             old_data = old_data }
  end,
}

-- Whether the answers leave open that the member has data that the primary lacks.
local function may_have_own_data(cluster, name, primary)
  local member, leader = cluster.members[name], cluster.members[primary]
  if member.role == "following" and member.history == leader.history then return false end
  local is_contained = members.is_exact(member) and members.contains(cluster, leader, member)
  return not is_contained and not members.covers(cluster, leader, member)
end

m.may_lose_data = func {
  summary = "may_lose_data(cluster, member, run) → whether a step with `joins` has begun for the member, or it is discarded",
  call = function(cluster, name, run)
    return contains(run.discarded, name) or (cluster.members[name].pending or {}).joins ~= nil
  end,
}

m.has_other_database = func {
  summary = "has_other_database(cluster, member) → whether the member runs, and another member has another database",
  call = function(cluster, name)
    local own = lib.facts(cluster, name)
    return own.primary ~= nil and any(keys(cluster.members), function(other)
      return (lib.facts(cluster, other).database or own.database) ~= own.database
    end)
  end,
}

m.members_to_measure = func {
  summary = "members_to_measure(cluster) → the sides of a choice, and the members that may have to rejoin a primary",
  call = function(cluster)
    if postgresql.manager(cluster) then return list{} end
    return lib.select_members(cluster, function(name, member)
      if not lib.facts(cluster, name).env then return false end
      if postgresql.has_other_database(cluster, name) then return true end
      return contains(lib.list_sides(cluster), name) or any(postgresql.primaries_except(cluster, name), function(primary)
        return member.role ~= "following" or may_have_own_data(cluster, name, primary)
      end)
    end)
  end,
}

m.plan_keeping = func {
  summary = "plan_keeping(cluster, member, keep, is_discarded) → { is_promised, has_commits, note, loss }: whether its data " ..
    "stays",
  why = "The plan must say that no copy stays. So only the room that quorate has read before the plan can excuse the copy.",
  call = function(cluster, name, keep, is_discarded)
    local primary = name and postgresql.primaries_except(cluster, name)[1]
    if not primary then return { is_promised = keep, has_commits = false, note = "" } end
    local lack = (readings.known_facts(cluster, name, "own_data") or {}).lack or ""
    local commits = postgresql.own_commits(cluster, name, primary)
    local keeping = { is_promised = keep and lack == "", has_commits = commits ~= "", note = "" }
    if not may_have_own_data(cluster, name, primary) then return keeping end
    local data = commits ~= "" and "the old data (with " .. commits .. ")" or "the old data"
    if keeping.is_promised then
      keeping.note = "A copy of " .. data .. " stays on " .. name .. "."
    else
      keeping.note = (is_discarded and "No" or "With --discard, no") .. " copy of " .. data .. " stays on " .. name ..
        (keep and ", because it does not fit. " .. trim(lack) or ", because keep is false.")
      keeping.loss = is_discarded and "the last copy of " .. data .. " of " .. name or nil
    end
    return keeping
  end,
}

return m
