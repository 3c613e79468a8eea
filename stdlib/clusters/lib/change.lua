-- The model of a step with `promotes`, `demotes`, `joins`, `stops` or `fences`.
--
-- The interpreter applies the effect in stages. The stage `work` predicts the roles, which a run observes instead. The other
-- stages record what no member can report, such as a fence. A run keeps these facts in its state (see `refresh`).

local members, checks = library "clusters/members", library "clusters/checks"
local lib = {}

local step_keys = { "demotes", "fences", "stops", "promotes", "joins" }

local function set_pending(c, with, value)
  for _, key in ipairs(step_keys) do
    local m = with[key] and c.members[with[key]]
    if m then
      local pending = copy(m.pending or {})
      pending[key] = value
      m.pending = next(pending) ~= nil and pending or nil
    end
  end
end

local function is_restart(with) return with.stops ~= nil and with.stops == with.joins end

local function set_role(m, role) m.role, m.why, m.unreachable = role, nil, nil end

local function replace_role(c, old, new)
  for _, name in ipairs(members.with_role(c, old)) do set_role(c.members[name], new) end
end

-- Predicts an election in a cluster of the kind `majority`. The real cluster can elect another member.
function lib.elect(c)
  if c.kind ~= "majority" or #members.with_role(c, "leading") > 0 then return end
  local voters = members.voters(c, members.answers)
  if #voters < members.needed(c) then return end
  for _, name in ipairs(voters) do set_role(c.members[name], "following") end
  local candidates = #voters > 1 and filter(voters, function(name) return name ~= c.demoted end) or voters
  set_role(c.members[members.best(c, candidates) or candidates[1]], "leading")
end

local function go_down(c, name, is_fence)
  local m = c.members[name]
  local led, worked = m.role == "leading", members.works(m)
  if m.role ~= "down" then set_role(m, "down") end
  if c.kind == "majority" and worked and #members.voters(c, members.works) < members.needed(c) then
    replace_role(c, "leading", "alone")
    replace_role(c, "following", "alone")
  elseif c.kind == "majority" and (led or c.demoted) then
    lib.elect(c)
  elseif (led or is_fence or c.demoted == name) and #members.with_role(c, "leading") == 0 then
    replace_role(c, "following", "alone")
  end
end

local function demote(c, name)
  local old = c.members[name]
  for _, follower in ipairs(members.with_role(c, "following")) do
    c.members[follower].position = copy(old.position or c.members[follower].position)
  end
  set_role(old, c.kind == "majority" and "following" or "alone")
end

local function join(c, name)
  local m, leader = c.members[name], members.with_role(c, "leading")[1]
  if leader == name or not leader and m.role == "following" and c.kind == "primary" then return end
  set_role(m, leader and "following" or c.kind == "majority" and "alone" or "leading")
  m.position = copy(leader and c.members[leader].position or m.position)
  lib.elect(c)
end

local stages = {}

function stages.begin(c, with)
  local stopped, promoted = with.stops and c.members[with.stops], with.promotes and c.members[with.promotes]
  if stopped and not members.was_tried(stopped, "stops") then
    stopped.may_lead = stopped.role == "leading" or stopped.role == "unknown" or stopped.role == "down"
    stopped.keeps_leader = c.kind == "majority" and (c.demoted or #members.with_role(c, "leading") > 0) and
      #checks.remaining(c, with.stops) >= members.needed(c) or nil
  end
  if promoted and not promoted.promoted_at then promoted.promoted_at = copy(promoted.position) end
  set_pending(c, with, "running")
end

function stages.work(c, with)
  if with.on and c.members[with.on] and c.members[with.on].unreachable and (with.fences == with.on or with.stops == with.on) then
    return "quorate cannot reach " .. with.on
  end
  if with.demotes then demote(c, with.demotes) end
  if with.fences then go_down(c, with.fences, true) end
  if with.stops and not is_restart(with) then go_down(c, with.stops, with.stops == with.demotes) end
  if with.promotes then set_role(c.members[with.promotes], "leading") end
  if with.joins then join(c, with.joins) end
  return nil
end

function stages.unfenced(c, with)
  if with.demotes then c.demoted = with.demotes end
  if with.stops then c.members[with.stops].keeps_leader = nil end
  if with.promotes then
    for name, m in pairs(c.kind == "majority" and not c.demoted and c.members or {}) do
      m.voter = name == with.promotes
    end
    c.members[with.promotes].promoted_at, c.promoted, c.demoted = nil, with.promotes, nil
  end
  if with.joins then c.members[with.joins].voter, c.members[with.joins].may_lead = nil, nil end
  for _, key in ipairs(step_keys) do
    if with[key] then c.members[with[key]].may_take_over = nil end
  end
  set_pending(c, with, nil)
end

function stages.ok(c, with)
  if with.fences then c.members[with.fences].fenced = true end
  stages.unfenced(c, with)
end

function stages.failed(c, with) set_pending(c, with, "failed") end

function stages.unseen(c, with)
  if with.promotes then c.members[with.promotes].may_take_over = true end
  stages.failed(c, with)
end

-- If several keys name one member, it must have the role of the last key in `step_keys`. A promoted member cannot follow.
local function find_missing(c, with)
  local function unless(holds, name, goal) return not holds and goal .. ", but " .. members.describe(c, name) or nil end
  local function role(key) return c.members[with[key]].role end
  local function stays_down(key) return with[key] and with[key] ~= with.promotes and with[key] ~= with.joins end
  local leaders, followers = members.with_role(c, "leading"), members.with_role(c, "following")
  local why = with.demotes and with.demotes ~= with.promotes and
      unless(role "demotes" ~= "leading" and role "demotes" ~= "unknown", with.demotes, "the leader must step down")
    or stays_down "fences" and unless(role "fences" == "down", with.fences, "a fenced member must be down")
    or with.fences and #leaders == 0 and followers[1] and unless(false, followers[1], "the followers must lose their leader")
    or with.promotes and unless(role "promotes" == "leading", with.promotes, "the promoted member must lead")
    or stays_down "stops" and unless(role "stops" == "down", with.stops, "the stopped member must be down")
  if why then return why end
  if is_restart(with) then
    why = unless(members.works(c.members[with.joins]), with.joins, "the restarted member must lead or follow")
  elseif with.joins and with.joins ~= with.promotes then
    why = unless(role "joins" == "following", with.joins, "the new member must follow")
  end
  if why then return why end
  if #leaders > 1 and (with.promotes or with.joins) then return members.subject(leaders, "leads", "lead") end
  return with.stops and c.members[with.stops].keeps_leader and #leaders == 0 and "the other members have no leader" or nil
end

local function member_input(description) return { type = "node", description = description } end

function lib.inputs()
  return {
    promotes = member_input "the member that becomes the leader",
    demotes = member_input "the leader that steps down",
    joins = member_input "the member that begins to follow",
    stops = member_input "the member that stops",
    fences = member_input "the member that cannot return afterwards",
    on = { type = "string", description = "the node on which the step runs" },
    stage = { type = "string", enum = sorted(keys(stages)), description = "the part of the effect to apply" },
  }
end

function lib.effect(c, with)
  local refusal = stages[with.stage or "work"](c, with)
  if refusal then return false, refusal end
  members.summarize(c)
  return nil
end

function lib.done(c, with)
  local missing = find_missing(c, with)
  return not missing, missing
end

function lib.refuse(ctx, _) ctx.fail("this action only models a step. Give your own step a key such as 'promotes'") end

return lib
