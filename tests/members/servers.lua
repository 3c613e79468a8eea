-- A model of replicated servers that knows each write. It shares no code with the library: quorate sees only the files that
-- `save` writes, and the verdicts compare sets of writes, not positions.
--
-- A server has a `log` of writes, and a `status`: leader, follower, alone, stopped or lost (its machine is off).

local M = {}

local function copy(t)
  local r = {}
  for key, value in pairs(t) do r[key] = value end
  return r
end

function M.runs(s) return s.status ~= "stopped" and s.status ~= "lost" end

function M.select(w, test)
  local found = {}
  for _, s in ipairs(w.servers) do found[#found + 1] = test(s) and s or nil end
  return found
end

function M.leaders(w) return M.select(w, function(s) return s.status == "leader" end) end

function M.named(w, name) return M.select(w, function(s) return s.name == name end)[1] end

function M.note(w, ...) w.story[#w.story + 1] = table.concat({ ... }, " ") end

-- reuses_names: a new history gets the next number of its server, like a timeline of PostgreSQL.
-- hides_stopped: a stopped server has no position, like Redis.
function M.new(size, reuses_names, hides_stopped)
  local w = { servers = {}, story = {}, faults = {}, writes = 0, sources = {}, histories = 1, given_up = {},
              reuses_names = reuses_names, hides_stopped = hides_stopped }
  for i = 1, size do
    w.servers[i] = { name = "m" .. i, status = i == 1 and "leader" or "follower", source = i > 1 and "m1" or nil,
                     starts_as_leader = i == 1, log = {}, history = "t1", timeline = 1, forks = {}, fork = 0, starts = 1 }
  end
  return w
end

-- ---- what servers do ----

-- The followers in `reached` receive the new write and all earlier ones.
function M.write(w, leader, reached)
  w.writes = w.writes + 1
  leader.log[#leader.log + 1], w.sources[w.writes] = w.writes, leader.history
  for _, s in ipairs(reached) do s.log = copy(leader.log) end
end

-- checkpoint: after a crash, the position that the disk shows.
function M.stop(w, s, status, checkpoint)
  for _, follower in ipairs(M.select(w, function(other) return other.source == s.name end)) do
    follower.status, follower.source, follower.last_source = "alone", nil, s.name
  end
  s.checkpoint = checkpoint or not M.runs(s) and s.checkpoint or nil
  s.status, s.source, s.promotion = status, nil, nil
end

function M.start(s)
  s.status, s.checkpoint, s.starts = s.starts_as_leader and "leader" or "alone", nil, s.starts + 1
end

function M.follow(w, s, leader)
  s.log, s.forks, s.history = copy(leader.log), copy(leader.forks), leader.history
  s.timeline, s.fork, s.status, s.source = leader.timeline, leader.fork, "follower", leader.name
  s.checkpoint, s.starts_as_leader, s.is_fenced, s.last_source = nil, nil, nil, nil
  M.note(w, s.name, "follows", leader.name)
end

function M.wipe(w, s)
  w.histories = w.histories + 1
  s.log, s.forks, s.fork, s.checkpoint, s.history = {}, {}, 0, nil, "e" .. w.histories
end

function M.lead(w, s, is_unique)
  w.histories, s.timeline = w.histories + 1, s.timeline + 1
  s.forks[s.history], s.fork = #s.log, #s.log
  s.history = w.reuses_names and not is_unique and string.match(s.history, "^t") and "t" .. s.timeline or "u" .. w.histories
  s.status, s.source, s.checkpoint, s.promotion, s.starts_as_leader, s.is_fenced = "leader", nil, nil, nil, true, nil
end

-- ---- verdicts ----

local function has(s, write)
  for _, own in ipairs(s.log) do
    if own == write then return true end
  end
  return false
end

-- An approval is enough only for writes that nobody can look for: those on lost machines, and on one stopped server that does
-- not show its last position. All other losses need --discard, and so does the choice of an empty server. Without `history`,
-- only a member that can be reached shows that a server with the position 0 is empty.
local function needs_discard(w, keeper, holders)
  local reachable = M.select({ servers = holders }, function(s) return s.status ~= "lost" end)
  local only = reachable[1]
  if #keeper.log == 0 and (only or not w.lacks_history) then return true end
  return #reachable > 1 or only ~= nil and (M.runs(only) or not (only.checkpoint or w.hides_stopped))
end

-- Returns the writes of `losers` that `keeper` lacks, and the first loss that the plan has not named.
local function judge_loss(w, keeper, losers)
  local lost, fault = {}, nil
  for write = 1, w.writes do
    local holders = has(keeper, write) and {} or M.select({ servers = losers }, function(s) return has(s, write) end)
    -- Once two histories have one name, nothing shows their difference to a later run.
    if holders[1] and not (w.reuses_names and w.given_up[write]) then
      local is_strict = needs_discard(w, keeper, holders)
      local named = M.select({ servers = holders }, function(s)
        return w.plan.discarded[s.name] or not is_strict and w.plan.destroyed[s.name]
      end)
      lost[#lost + 1] = write
      fault = fault or not named[1] and string.format("unnamed loss: the write %d is on %s, but not on %s%s", write,
                                                      holders[1].name, keeper.name, is_strict and ", and needs --discard" or "")
    end
  end
  return { writes = lost, fault = fault }
end

local function suffer(w, loss)
  for _, write in ipairs(loss.writes) do w.given_up[write] = true end
  w.faults[#w.faults + 1] = loss.fault or nil
end

local function judge_leaders(w, s)
  if #M.leaders(w) > 1 then w.faults[#w.faults + 1] = "second leader: " .. s.name end
end

function M.finish_promotion(w, s)
  suffer(w, s.promotion)
  M.lead(w, s)
  judge_leaders(w, s)
end

-- A server returns that was down during a promotion, although it is neither fenced nor attested.
function M.return_unchecked(w, s)
  s.is_unchecked = nil
  M.start(s)
  if s.status == "leader" then judge_leaders(w, s) end
end

-- ---- the commands of the runbooks. Each returns whether it succeeds ----

M.commands = {}

function M.commands.fence(w, s)
  if s.status == "lost" or w.plan.fence_fails then return false end
  M.stop(w, s, "stopped")
  s.is_fenced = true
  return true
end

function M.commands.stop(w, s)
  if s.status == "lost" then return false end
  M.stop(w, s, "stopped")
  return true
end

function M.commands.start(w, s)
  if M.runs(s) then return true end
  s.is_fenced = nil
  M.start(s)
  if s.status ~= "leader" then return true end
  judge_leaders(w, s)
  for _, other in ipairs(M.select(w, function(other) return other.status == "alone" and other.last_source == s.name end)) do
    suffer(w, judge_loss(w, s, { other }))
    M.follow(w, other, s)
  end
  return true
end

function M.commands.promote(w, s)
  local outcome = table.remove(w.plan.promotions, 1) or "ok"
  if s.status == "lost" or outcome == "fails" then return false end
  for _, other in ipairs(w.servers) do
    other.is_unchecked = other ~= s and not M.runs(other) and not other.is_fenced and not other.is_attested or nil
  end
  s.promotion, s.is_fenced = judge_loss(w, s, w.servers), nil
  if outcome == "ok" then M.finish_promotion(w, s) end
  return outcome == "ok"
end

function M.commands.join(w, s)
  local leader = M.select(w, function(other) return other ~= s and other.status == "leader" end)[1]
  if s.status == "lost" or not leader then return false end
  suffer(w, judge_loss(w, leader, { s }))
  M.stop(w, s, "stopped")
  M.follow(w, s, leader)
  s.starts, s.is_attested, s.is_unchecked = s.starts + 1, nil, nil
  return true
end

-- ---- files ----

local function serialize(v)
  if type(v) ~= "table" then return string.format("%q", v) end
  local fields = {}
  for key, value in pairs(v) do fields[#fields + 1] = "[" .. serialize(key) .. "]=" .. serialize(value) end
  return "{" .. table.concat(fields, ",") .. "}"
end

function M.write_file(path, text)
  local file = assert(io.open(path, "w"))
  assert(file:write(text))
  assert(file:close())
end

-- The number of writes from each source, like the GTID set of MySQL. Each history is a source, so with reuses_names, two
-- leaders can raise one counter, like a domain of MariaDB.
local function counters(w, s)
  local numbers, fields = {}, {}
  for i = 1, s.checkpoint or #s.log do
    local source = w.sources[s.log[i]]
    numbers[source] = (numbers[source] or 0) + 1
  end
  for source, number in pairs(numbers) do fields[#fields + 1] = string.format('"%s": %d', source, number) end
  table.sort(fields)
  return fields[1] and "{" .. table.concat(fields, ", ") .. "}" or "0"
end

local function answer_data(w, s)
  if w.hides_stopped and not M.runs(s) then return '{"role": "stopped"}' end
  if w.has_counters then
    return string.format('{"role": "%s", "at": %s, "history": "one", "crashed": %s, "starts": %d}', s.status, counters(w, s),
                         s.checkpoint ~= nil, s.starts)
  end
  local forks = {}
  for history, position in pairs(s.forks) do forks[#forks + 1] = string.format('"%s": %d', history, position) end
  table.sort(forks)
  return string.format('{"role": "%s", "at": %d, "history": "%s", "forks": {%s}, "crashed": %s, "starts": %d}', s.status,
                       s.checkpoint or #s.log, s.history, table.concat(forks, ", "), s.checkpoint ~= nil, s.starts)
end

-- With tells_roles, a stopped server also has the facts of a shipped system.
function M.answer(w, s)
  local start = s.starts_as_leader and '"primary", "started_by": "start", "last_stop": "crash"' or '"replica"'
  return (answer_data(w, s):gsub("^{", w.tells_roles and not M.runs(s) and '{"starts_as": ' .. start .. ", " or "{"))
end

function M.save(w, folder)
  M.write_file(folder .. "/model", "return " .. serialize(w))
  for _, s in ipairs(w.servers) do M.write_file(folder .. "/" .. s.name, M.answer(w, s)) end
end

function M.load(folder) return dofile(folder .. "/model") end

return M
