-- One trial: a random past of a cluster, and then some runs of quorate with more faults between them.
-- The operator gives each attestation and each discard that a plan asks for, and accepts no risk.

local servers = require "servers"
local M = {}

local last_round = 4

local function pick(items) return items[1] and items[math.random(#items)] end
local function chance(percent) return math.random(100) <= percent end
local function any_server(w, test) return pick(servers.select(w, test)) end

-- ---- faults ----

local function write_some(w)
  for _, leader in ipairs(servers.leaders(w)) do
    for _ = 1, math.random(3) do
      local reached = servers.select(w, function(s) return s.source == leader.name and chance(60) end)
      servers.write(w, leader, reached)
    end
  end
end

local function fail(w, s)
  if not s then return end
  local how = pick { "crashes", "crashes", "stops", "is lost" }
  servers.note(w, s.name, how)
  servers.stop(w, s, how == "is lost" and "lost" or "stopped", how ~= "stops" and math.random(s.fork, #s.log) or nil)
end

local function promote_by_hand(w, s, is_unique)
  servers.note(w, s.name, "is promoted by hand")
  servers.lead(w, s, is_unique)
end

local function is_replica(s) return s.status == "follower" or s.status == "alone" end

local pasts = {
  function(w) fail(w, any_server(w, is_replica)) end,
  function(w) -- the old leader can continue
    local s = any_server(w, is_replica)
    if s then promote_by_hand(w, s, true) end
  end,
  function(w)
    local s = any_server(w, servers.runs)
    if not s then return end
    servers.note(w, s.name, "restarts without data")
    servers.stop(w, s, "stopped")
    servers.wipe(w, s)
    servers.start(s)
  end,
}

-- Two histories can get one name. Only the roles show this, so both leaders keep running.
local function split(w)
  fail(w, w.servers[1])
  promote_by_hand(w, w.servers[2])
  promote_by_hand(w, w.servers[3])
  write_some(w)
end

function M.make_cluster()
  local w = servers.new(math.random(3, 4), chance(50), chance(25))
  write_some(w)
  servers.write(w, w.servers[1], servers.select(w, is_replica))
  if w.reuses_names and chance(25) then
    split(w)
    return w
  end
  write_some(w)
  for _ = 1, math.random(0, 2) do
    pick(pasts)(w)
    if chance(70) then write_some(w) end
  end
  for _, leader in ipairs(servers.leaders(w)) do
    if chance(80) then fail(w, leader) end
  end
  return w
end

local function let_time_pass(w, is_last)
  for _, s in ipairs(w.servers) do
    if s.promotion and (is_last or chance(25)) then
      servers.note(w, "the promotion of", s.name, "takes effect")
      servers.finish_promotion(w, s)
    elseif s.promotion and servers.runs(s) and chance(20) then
      fail(w, s)
    elseif s.is_unchecked and not servers.runs(s) and not s.is_fenced and not s.is_attested then
      servers.note(w, s.name, "returns")
      servers.return_unchecked(w, s)
    end
  end
  local leaders = servers.leaders(w)
  write_some(w)
  if #leaders == 1 and chance(30) then fail(w, leaders[1]) end
  local lost = #leaders == 1 and chance(30) and any_server(w, function(s) return s.status == "lost" end)
  if lost then
    servers.note(w, "the machine of", lost.name, "returns, but its server stays stopped")
    lost.status = "stopped"
  end
end

-- ---- the operator ----

local function choose_runbook(w)
  local leaders = servers.leaders(w)
  if #leaders > 1 then return "resolve", pick(leaders) end
  local function is_idle(s) return s.status == "alone" or s.status == "stopped" end
  if leaders[1] then return "rejoin", any_server(w, is_idle) end
  return chance(80) and "failover" or "either", chance(85) and any_server(w, is_replica) or any_server(w, is_idle)
end

function M.write_site(w, session)
  local lines = { "site: trial", "nodes:", "  reader: { ssh: reader }" }
  for _, s in ipairs(w.servers) do
    lines[#lines + 1] = "  " .. s.name .. (s.status == "lost" and ": { ssh: lost, groups: [db, lost] }" or ": { groups: [db] }")
  end
  local cluster = w.lacks_history and session.cluster:gsub(" +history: .-\n +forks: .-\n", "") or session.cluster
  servers.write_file(session.folder .. "/site.yaml", table.concat(lines, "\n") .. "\n" .. cluster)
end

-- The members in these fields of the plan, as a set and as a value for an option.
local function members_in(plan, pattern, member_pattern)
  local set, names = {}, {}
  for field in plan:gmatch(pattern) do
    for name in field:gmatch(member_pattern) do
      names[#names + 1], set[name] = not set[name] and name or nil, true
    end
  end
  return set, table.concat(names, ",")
end

local function option(name, value) return value ~= "" and " --" .. name .. " " .. value or "" end

function M.run_once(w, session, runbook, node)
  local words = session.here .. "/runbooks/" .. runbook .. ".yaml -i node=" .. node.name
  local volunteered = chance(25) and any_server(w, function(s) return s ~= node end)
  words = words .. option("discard", volunteered and volunteered.name or "")
  M.write_site(w, session)
  servers.save(w, session.folder)
  for _, s in ipairs(w.servers) do servers.note(w, " ", s.name, servers.answer(w, s), "has", table.concat(s.log, ",")) end
  local plan, status = session.quorate("plan -o json " .. words)
  servers.note(w, "plan", runbook, node.name, volunteered and "--discard " .. volunteered.name or "", "ends with", status)
  if status ~= 0 and status ~= 5 then
    w.faults[#w.faults + 1] = status ~= 4 and "error: " .. plan or nil
    return w
  end
  local attested = members_in(plan, '"attests":(%b{})', '"(m%d)":')
  local discarded, discard = members_in(plan, '"discards":(%b{})', '"(m%d)":')
  local promotions = { pick { "ok", "ok", "late", "late", "fails" }, pick { "ok", "late" } }
  w.plan = { discarded = discarded, destroyed = members_in(plan, '"destroys":"([^"]*)"', "m%d"), promotions = promotions,
             fence_fails = chance(10) }
  local attest = {}
  for _, s in ipairs(w.servers) do -- the plan assumes that each fence succeeds
    local is_attested = attested[s.name] or runbook == "failover" and s.status == "lost"
    s.is_attested, attest[#attest + 1] = is_attested or s.is_attested, is_attested and s.name or nil
    -- The operator attests only what is true: a stopped server stays stopped, so a late promotion cannot start it.
    if is_attested and not servers.runs(s) then s.promotion = nil end
  end
  local options = option("attest", table.concat(attest, ",")) .. option("discard", discard)
  servers.note(w, "run" .. options)
  servers.save(w, session.folder)
  local output, ended = session.quorate("run --yes " .. words .. options)
  w = servers.load(session.folder)
  servers.note(w, "the run ends with", ended)
  w.faults[#w.faults + 1] = not ({ [0] = true, true, [4] = true, [5] = true })[ended] and "error: " .. output or nil
  session.count(runbook .. " " .. ended)
  return w
end

-- Returns the faults, the story, and the number of rounds. most_rounds can be nil.
function M.run(seed, session, most_rounds)
  math.randomseed(seed)
  local w = M.make_cluster()
  w.has_counters = seed % 5 == 0
  -- Only `history` makes 0 mean "no data", which matters if stopped servers have no position.
  w.lacks_history = seed % 10 == 5 and not w.hides_stopped
  for round = 1, most_rounds or last_round do
    local runbook, node = choose_runbook(w)
    if node then w = M.run_once(w, session, runbook, node) end
    if not w.faults[1] then let_time_pass(w, round == last_round) end
    if w.faults[1] then return w.faults, w.story, round end
  end
  return w.faults, w.story
end

return M
