-- One trial of the advice. After promotions, crashes and restarts by hand, the operator follows a random NEXT or ELSE of
-- `diagnose`: a command, or each sentence that orders a change of a member without a condition.
--
-- The faults of a trial are those of servers.lua. A leader that starts is copied by the servers that have followed it.

local servers, trial = require "servers", require "trial"
local M = {}

local last_round = 6

local function pick(items) return items[1] and items[math.random(#items)] end
local function chance(percent) return math.random(100) <= percent end
local function is_replica(s) return s.status == "follower" or s.status == "alone" end

-- ---- the past ----

local function lose(w, s)
  local how = pick { "crashes", "crashes", "stops", "is lost" }
  servers.note(w, s.name, how)
  servers.stop(w, s, how == "is lost" and "lost" or "stopped", how ~= "stops" and math.random(s.fork, #s.log) or nil)
end

local function write(w)
  for _, leader in ipairs(servers.leaders(w)) do
    servers.write(w, leader, servers.select(w, function(s) return s.source == leader.name and chance(70) end))
  end
end

local function promote_by_hand(w)
  local new = pick(servers.select(w, is_replica))
  if not new then return end
  servers.note(w, new.name, "is promoted by hand")
  servers.lead(w, new, true)
  for _, s in ipairs(servers.select(w, function(s) return is_replica(s) and #s.log <= #new.log and chance(50) end)) do
    servers.follow(w, s, new)
  end
end

local function make_past()
  local w = servers.new(math.random(2, 4), false, chance(25))
  servers.write(w, w.servers[1], servers.select(w, is_replica))
  for turn = 1, math.random(3) do
    if turn > 1 then promote_by_hand(w) end
    write(w)
    local replica, leader = pick(servers.select(w, is_replica)), servers.leaders(w)[1]
    if replica and chance(30) then lose(w, replica) end
    if leader then lose(w, leader) end
    if leader and leader.status == "stopped" and not w.hides_stopped and chance(15) then
      servers.note(w, leader.name, "gets a new disk")
      servers.wipe(w, leader)
    end
  end
  local restarted = chance(30) and pick(servers.select(w, function(s) return s.status == "stopped" and #s.log > 0 end))
  if restarted then
    servers.note(w, restarted.name, "is started by hand")
    servers.start(restarted)
  end
  return w
end

-- ---- the operator ----

local function list_names(w, text)
  return servers.select(w, function(s) return text:find "^the members" or text:find(s.name, 1, true) end)
end

local function follow_sentence(w, sentence, screen)
  local started = sentence:match "^Start ([^.]*)" or sentence:match "^Then start ([^.]*)"
  for _, s in ipairs(started and list_names(w, (started:gsub(", so that.*", ""))) or {}) do
    servers.note(w, "the operator starts", s.name)
    servers.commands.start(w, s)
  end
  local joiner = sentence:match "^Make (m%d) a follower"
  if joiner then
    servers.note(w, "the operator lets", joiner, "join")
    w.plan = { discarded = {}, destroyed = { [joiner] = screen:find("gives up any data on " .. joiner) } }
    servers.commands.join(w, servers.named(w, joiner))
  end
end

local function list_offers(screen)
  local offers, text = {}, (screen .. "\n\n"):match "\nNEXT (.-)\n\n" or ""
  for offer in text:gsub("\nELSE ", "\0"):gmatch "[^\0]+" do offers[#offers + 1] = offer end
  return offers
end

local function follow_offer(w, session, offer, screen)
  local runbook, node = offer:match "quorate plan (%a+)", offer:match "node=(%w+)"
  local member = node and (servers.named(w, node) or pick(servers.select(w, is_replica)))
  if runbook and member and chance(70) then return trial.run_once(w, session, runbook, member) end
  for sentence in offer:gsub("%s+", " "):gmatch "%s*([^.]+)" do follow_sentence(w, sentence, screen) end
  return w
end

-- What the site adds to cluster.yaml: nothing, its runbooks, or also a system's knowledge of its stopped members.
local runbooks = "    repair: failover\n    rejoin: rejoin\n"
local additions = { "", runbooks, runbooks .. "    parse: value\n" }

function M.run(seed, session)
  math.randomseed(seed)
  local w = make_past()
  w.tells_roles = seed % 3 == 2
  session.cluster = "library: ['" .. session.here .. "/runbooks']\n" .. session.cluster .. additions[seed % 3 + 1]
  for _ = 1, last_round do
    w.plan = { discarded = {}, destroyed = {} }
    trial.write_site(w, session)
    servers.save(w, session.folder)
    local screen, status = session.shell [[env COLUMNS=1000 sh -c '"$Q" diagnose -v']]
    servers.note(w, screen)
    if status > 1 then w.faults[1] = "error: " .. screen end
    local offer = pick(list_offers(screen))
    if not offer or w.faults[1] then break end
    local lines = #w.story
    w = follow_offer(w, session, offer, screen)
    session.count(#w.story > lines and "followed advice" or "advice without a change")
    if w.faults[1] or #w.story == lines and not list_offers(screen)[2] then break end
    write(w)
  end
  return w.faults, w.story
end

return M
