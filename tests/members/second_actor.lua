-- The second actor ends or changes the fault of a cluster: at each break of a run, and during a step that only prepares. It acts
-- before and after a point of no return. The commands of the runbooks in repairs/ report a loss on a cluster or a member that
-- works again. operator.lua has the trial.

local servers = require "servers"
local M = {}

local function pick(items) return items[1] and items[math.random(#items)] end
local function is_free(s) return s.status ~= "lost" and not s.is_attested end

-- ---- the second actor ----

local function end_fault(w)
  local leader = servers.leaders(w)[1]
  if not leader then
    leader = pick(servers.select(w, is_free))
    if not leader then return end
    servers.note(w, "the second actor promotes", leader.name)
    servers.lead(w, leader, true)
  end
  for _, s in ipairs(servers.select(w, function(s) return is_free(s) and s.status ~= "leader" end)) do
    servers.follow(w, s, leader)
  end
  servers.write(w, leader, servers.select(w, function(s) return s.source == leader.name end))
end

local function change_fault(w)
  local s = pick(servers.select(w, is_free))
  if not s then return end
  if servers.runs(s) then
    servers.note(w, "the second actor stops", s.name)
    servers.stop(w, s, "stopped")
  else
    servers.note(w, "the second actor starts", s.name, "as a replica")
    s.starts_as_leader, s.is_fenced = nil, nil
    servers.start(s)
  end
end

-- Each process that acts continues the random sequence of the trial.
function M.draw(w, choices)
  w.draws = w.draws + 1
  math.randomseed(w.seed, w.draws)
  return pick(choices)
end

function M.act(w)
  local lines = #w.story
  local change = w.actors.second and M.draw(w, { end_fault, end_fault, change_fault, false, false })
  if change then change(w) end
  if #w.story > lines then w.disturbances = w.disturbances + 1 end
end

-- ---- the commands of the runbooks in repairs/ ----

local function note_loss(w, what) w.faults[#w.faults + 1] = "loss although it works again: " .. what end

-- A trial has only a few events, so that each run can end.
local function draw_event(w, events)
  local event = w.events_left > 0 and M.draw(w, events)
  if event then w.events_left = w.events_left - 1 end
  return event
end

M.commands = {}

-- Only a round of `repair` watches its fault between two breaks.
function M.commands.prepare(w)
  local event = draw_event(w, { not w.is_plain_run and "actor", "kill", "failure", false, false, false })
  if event == "actor" then M.act(w) end
  w.is_kill_due = event == "kill"
  return event ~= "failure"
end

-- The first point of no return. s: the member that the run repairs, or nil for the whole cluster.
function M.commands.clear(w, s)
  if s and (s.status == "follower" or s.status == "leader") or not s and servers.leaders(w)[1] then
    note_loss(w, "the removal of the spare copy")
  end
  local event = draw_event(w, { "kill", "failure", false, false, false })
  w.is_kill_due = event == "kill"
  return event ~= "failure"
end

function M.commands.restore(w)
  if servers.leaders(w)[1] then note_loss(w, "the restore") end
  if draw_event(w, { "failure", false, false }) then return false end
  local first = servers.select(w, is_free)[1]
  if first and not servers.leaders(w)[1] then
    first.log = {}
    servers.lead(w, first, true)
  end
  return first ~= nil
end

function M.commands.rebuild(w, s)
  if s.status == "follower" or s.status == "leader" then note_loss(w, "the rebuild of " .. s.name) end
  if draw_event(w, { "failure", false, false }) then return false end
  local leader = servers.leaders(w)[1]
  if leader and leader ~= s then servers.follow(w, s, leader) end
  return leader ~= nil
end

function M.commands.promote(w, s)
  if servers.leaders(w)[1] then note_loss(w, "the promotion of " .. s.name) end
  servers.lead(w, s, true)
  return true
end

M.commands.fence = servers.commands.fence

return M
