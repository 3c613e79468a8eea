-- The data that a promotion or a join gives up. Each member that can have such data gets one of three verdicts:
--   behind    the promoted member lags behind it, or may. The rule `behind` objects, unless the member is discarded
--   discard   only a person can decide to give up its data, with --discard
--   possible  it may have more than quorate can read or compare. The plan names this loss, and the step needs approval

local members, memory, text = library "clusters/members", library "clusters/memory", library "common/text"
local sides, start = library "clusters/sides", library "clusters/start"
local lib = {}

-- The member with the data that it had when its step first began. The step itself can change or hide this data.
function lib.as_begun(c, name)
  local m = c.members[name]
  if not m.began_with then return m end
  return members.copy_data({ role = m.began_with.role, was_second_leader = m.began_with.was_second_leader,
                             unreachable = m.unreachable }, m.began_with)
end

-- The data that counts for a promotion. A restore from a snapshot can lower the position, and a late write can raise it.
function lib.candidate(c, name)
  local now, before = c.members[name], lib.as_begun(c, name)
  local data_end = now.role == "down" and now.position and members.facts(now).data_end
  if data_end and before == now and not members.reaches(now.position, data_end) then -- its position is that of a checkpoint
    now = copy(now)
    now.position = data_end
    return now
  end
  local has_risen = now.position and
    (not before.position or now.history == before.history and members.reaches(now.position, before.position) and
       not members.reaches(before.position, now.position))
  return has_risen and before ~= now and members.copy_data(before, now) or before
end

local function is_stopped_unread(m) return m.role == "down" and not m.unreachable and not members.is_exact(m) end

local function has_run(m) return members.answers(m) or m.was_running end

-- One stopped member without an exact position is the old leader of an ordinary failover. With more, or with no running member,
-- nothing shows that the promoted member has the writes that the cluster has confirmed. An empty member has none of them.
local function needs_reading(c, own, m)
  if members.was_empty(c, own) then return true end -- "0 or later" does not prove any data
  if not is_stopped_unread(m) then return false end
  if not m.position and not any(c.members, has_run) then return true end
  return (members.shows_divergence(c) or c.has_bounds) and count(c.members, is_stopped_unread) > 1
end

local function judge_promotion(c, own, m)
  if m.position and not members.contains(c, own, m) then
    if not own.position or members.contains(c, m, own) then return "behind" end
    return m.unreachable and "possible" or "discard"
  end
  if members.is_exact(m) or members.covers(c, own, m) then return nil end
  if members.answers(m) then return "behind" end
  if c.demoted then return nil end
  return needs_reading(c, own, m) and "discard" or "possible"
end

local function judge_join(c, leader, m)
  local is_copy = m.history == leader.history and not members.lacks_source(leader, m)
  if m.role == "following" and (is_copy or not m.position) then
    -- A higher counter comes from a later reading, or from a write on the follower.
    return members.has_counters(m.position) and not members.contains(c, leader, m) and "possible" or nil
  end
  if m.position and not members.contains(c, leader, m) then return "discard" end
  if members.is_exact(m) or members.covers(c, leader, m) then return nil end
  local is_suspect = members.was_empty(c, leader) or members.are_rivals(c, leader, m)
  return (members.answers(m) or is_suspect and not m.position) and "discard" or "possible"
end

-- A restart ends only when the member follows. So it overwrites the data of a member that cannot follow with this data.
local function judge_restart(c, leader, m)
  return not m.restart and m.role ~= "following" and m.position and not members.contains(c, leader, m) and "discard" or nil
end

local function judge_by_memory(c, keeper, m)
  return memory.may_be_outdated(keeper, m) and not members.is_empty(c, m) and "possible" or nil
end

-- Whatever the positions are, the keeper has none of the data of another database.
-- A recovery of a majority gives the cluster a new ID. It has judged the members that it has replaced.
local function judge_database(c, keeper, m)
  if c.kind == "majority" and memory.may_be_outdated(m, keeper) then return nil end
  return members.is_other_database(keeper, m) and not members.has_no_data(c, m) and "discard" or nil
end

-- A recovery of a majority gives its member a new ID and a new log, also if it then fails. A retry compares the former ones.
local function with_former_identity(c, m)
  local before = m.began_with
  if not before or not members.is_other_database(before, m) or members.has_no_data(c, m) then return m end
  return members.copy_data({ role = before.role, value = before.value, memory = m.memory }, before)
end

-- Returns the member whose data stays, and the verdicts as { NAME = VERDICT }.
local function judge_members(c, with)
  local verdicts, new = {}, with.promotes
  if new then
    local has_ended = c.members[new].role == "leading" and members.was_tried(c.members[new], "promotes")
    if has_ended then return new, verdicts end
    if with.demotes then -- the system hands over all data of the old leader, so only a third member can lose data
      local is_third = members.shows_divergence(c) and with.joins and with.joins ~= with.demotes and with.joins ~= new
      if is_third then verdicts[with.joins] = judge_join(c, c.members[with.demotes], c.members[with.joins]) end
      return with.demotes, verdicts
    end
    local own, identity = lib.candidate(c, new), with_former_identity(c, c.members[new])
    for name, m in pairs(c.members) do
      if name ~= new then
        local order = members.compare_logs(identity, m) -- logs say more than positions, which lag behind them
        verdicts[name] = judge_database(c, identity, m) or order == "behind" and "discard" or
          not order and judge_promotion(c, own, m) or judge_by_memory(c, c.members[new], m)
      end
    end
    return new, verdicts
  end
  local leaders = with.joins and members.with_role(c, "leading", with.joins) or {}
  if #leaders ~= 1 then return nil, verdicts end
  local leader, judge_data = c.members[leaders[1]], with.joins == with.stops and judge_restart or judge_join
  local m = c.members[with.joins]
  verdicts[with.joins] = not members.works(m) and judge_database(c, leader, m) or
    members.shows_divergence(c) and judge_data(c, leader, lib.as_begun(c, with.joins)) or judge_by_memory(c, leader, m)
  return leaders[1], verdicts
end

-- After the action `discard`, a plan knows nothing about the restored data. The run compares the real positions, and the
-- operator has then named each member with --discard.
local function judge(c, with)
  local keeper, verdicts = judge_members(c, with)
  if not c.is_discarded or not keeper then return keeper, verdicts end
  verdicts = {}
  for name, m in pairs(c.members) do
    local is_affected = name ~= keeper and (with.promotes or name == with.joins)
    verdicts[name] = is_affected and not members.is_empty(c, m) and "possible" or nil
  end
  return keeper, verdicts
end

-- The members whose data a restore replaces, each with the evidence. A member that cannot be read can have data, too.
function lib.restore_discards(c, loss)
  local found = {}
  for i, name in ipairs(members.names(c, function(m) return not members.is_empty(c, m) end)) do
    local m = c.members[name]
    local absence = m.unreachable and "it cannot be reached, and " or "it "
    local key_count = members.facts(m).keys
    local origin = m.position and " from " .. members.data_text(c, m) .. members.evidence_suffix(m) or ""
    if key_count then origin = " from " .. key_count .. text.plural(key_count, " key", " keys") end
    local change = c.is_solo and "is replaced by the backup" or "goes back in time" .. origin
    found[name] = absence .. change .. (i == 1 and ". The restore loses " .. loss or "")
  end
  return found
end

-- The sorted names of the members with this verdict.
function lib.members_with(c, with, verdict)
  local _, verdicts = judge(c, with)
  return members.names(c, function(_, name) return verdicts[name] == verdict end)
end

local function describe_pair(c, with, name, keeper)
  if c.is_solo then return "it can have newer data than " .. keeper end
  local m = name == with.joins and lib.as_begun(c, name) or c.members[name]
  local own = keeper == with.promotes and lib.candidate(c, keeper) or c.members[keeper]
  local databases = sides.describe_databases(c, list{ keeper, name })
  if databases then
    return "it has another database than " .. keeper .. sides.suffix(c, name, list{ name }) .. ". " ..
      string.sub(databases, 1, -2)
  end
  local absence = m.unreachable and "it cannot be reached" or "it is stopped"
  local facts = (m.role == "down" and with.promotes and absence .. ", and has " or "it has ") .. members.data_text(c, m) ..
    members.evidence_suffix(m) .. ". " .. keeper .. " has " .. members.data_text(c, own) .. members.evidence_suffix(own)
  if with.promotes and members.compare_logs(c.members[keeper], m) == "behind" then
    local more = m.value.log.index - c.members[keeper].value.log.index
    local entries = more > 0 and more .. text.plural(more, " more entry", " more entries") or "newer entries"
    return facts .. ". The log of " .. name .. " has " .. entries .. ", which can be acknowledged writes"
  end
  for _, pair in ipairs { { own, m, keeper, name }, { m, own, name, keeper } } do
    local fork = pair[1].forks and pair[2].history and pair[1].forks[pair[2].history]
    if fork then
      facts = facts .. ". The history of " .. pair[3] .. " left that of " .. pair[4] .. " at " .. members.position_text(fork, c)
    end
  end
  if members.are_rivals(c, own, m) and not members.is_empty(c, own) then
    local split = members.describe_split(c, name, m, keeper, own)
    local is_reversed = memory.may_be_outdated(c.members[keeper], c.members[name])
    return facts .. ". Both have led or were promoted, so each can have writes that the other lacks" ..
      (split and ". " .. split or "") ..
      (is_reversed and ". A promotion has replaced " .. keeper .. ", so this can give up all writes since then" or "")
  end
  if m.role ~= "down" or members.is_exact(m) or not with.promotes then return facts end
  local way = start.object(c, name) and "run diagnose, because its start is not safe" or
    "start it so that its position can be read"
  return facts .. ". " .. name .. " can have the newest writes. To keep them, " .. way
end

-- The members that the step needs in --discard, each with the evidence. A member that is only ahead is listed if it is discarded.
function lib.discards(c, with)
  local keeper, verdicts = judge(c, with)
  local found = {}
  for name, verdict in pairs(verdicts) do
    if verdict == "discard" or verdict == "behind" and (with.discarded or {})[name] then
      found[name] = describe_pair(c, with, name, keeper)
    end
  end
  return found
end

-- Returns the members whose data the step can lose. A member that this run has demoted was judged at its demotion.
function lib.list_losers(c, with)
  local _, verdicts = judge(c, with)
  local demoted = with.promotes and not with.demotes and c.demoted
  return filter(sorted(keys(verdicts)), function(name) return verdicts[name] ~= "behind" or name ~= demoted end)
end

-- The stopped members whose commits the promoted member has.
local function list_covered(c, keeper)
  local own = lib.candidate(c, keeper)
  return members.names(c, function(m, name) return name ~= keeper and members.covers(c, own, m) end)
end

function lib.is_lossless(c, with)
  return with.promotes ~= nil and not with.demotes and not lib.list_losers(c, with)[1] and
    list_covered(c, with.promotes)[1] ~= nil
end

-- What the step destroys, or nil. The text has no positions, so a saved plan stays valid while they rise.
function lib.describe(c, with)
  local names, keeper = lib.list_losers(c, with), judge(c, with)
  if with.demotes or not with.promotes then
    local counted = names[1] and members.lacking_text(c, c.members[keeper], lib.as_begun(c, names[1]))
    return names[1] and "any data on " .. names[1] .. " that " .. keeper .. " lacks" .. (counted and ": " .. counted or "")
  end
  if c.demoted and not names[1] then return nil end
  local is_restored = c.is_discarded or c.is_solo or members.is_single(c) and not members.answers(c.members[keeper])
  if is_restored then return "the writes that the restored data lacks" end
  local own = lib.candidate(c, keeper)
  if lib.is_lossless(c, with) then -- an earlier step of the plan can be the one that moves these commits
    return "nothing, because " .. keeper .. " has all commits of " .. text.names(list_covered(c, keeper)) ..
      " at the time of the promotion"
  end
  local places = map(names, function(name)
    local counted = members.lacking_text(c, own, c.members[name])
    return counted and name .. " (" .. counted .. ")" or name
  end)
  return "any writes that the new leader has not received" ..
    (names[1] and ", such as those only on " .. text.names(places) or "")
end

return lib
