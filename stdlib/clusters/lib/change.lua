-- The model of a step with `promotes`, `demotes`, `joins`, `stops` or `fences`.
--
-- The interpreter applies the effect in stages. The stage `work` predicts the roles, which a run observes instead. The other
-- stages record what no member can report, such as a fence. A run keeps these facts in its state (see `refresh`).

local members, checks = library "clusters/members", library "clusters/checks"
local memory = library "clusters/memory"
local lib = {}

local step_keys = { "demotes", "fences", "stops", "promotes", "joins" }

local function set_pending(c, with, value)
  for _, key in ipairs(step_keys) do
    local m = with[key] and c.members[with[key]]
    if m then
      local pending = copy(m.pending or {})
      pending[key] = value
      m.pending = next(pending) ~= nil and pending or nil
      m.tried_before = m.pending and m.tried_before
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

function lib.go_down(c, name, is_fence)
  local m = c.members[name]
  local led, worked = m.role == "leading", members.works(m)
  if m.role ~= "down" then set_role(m, "down") end
  members.set_downstream(c, name, "alone")
  local may_have_written = led and c.demoted ~= name or members.is_unconfirmed(m) and not c.demoted
  if may_have_written and m.position then m.at_least = true end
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
    local m = c.members[follower]
    local merged = m.history == old.history and members.merge_counters(old.position, m.position) -- it keeps its own writes
    if old.position then members.copy_data(m, old) end
    m.position = merged or m.position
  end
  set_role(old, c.kind == "majority" and "following" or "alone")
end

local function join(c, name)
  local m, leader = c.members[name], members.with_role(c, "leading")[1]
  if leader == name or not leader and m.role == "following" and c.kind == "primary" then return end
  set_role(m, leader and "following" or c.kind == "majority" and "alone" or "leading")
  if leader and c.members[leader].position then members.copy_data(m, c.members[leader]) end
  if leader and members.is_other_database(m, c.members[leader]) then m.value.database = c.members[leader].value.database end
  if leader then members.set_downstream(c, name, "following") end
  lib.elect(c)
end

local function promote(c, name, is_switchover)
  set_role(c.members[name], "leading")
  local new = c.members[name]
  new.at_least, new.commits, new.upstream = nil, nil, nil
  for _, m in pairs(c.members) do -- its log has the writes of these members
    local is_raised = m.position and members.compare_logs(new, m) == "covers" and not members.reaches(new.position, m.position)
    if is_raised then new.position = copy(m.position) end
  end
  members.set_downstream(c, name, "following")
  for _, m in pairs(is_switchover and {} or c.members) do m.voters = nil end
end

-- A promotion often begins a new history. It continues the old one, even if the site has no `forks` or the system forgets them.
local function inherit_history(m)
  local before = m.began_with
  if not before or not before.history or not before.position or not m.history or m.history == before.history then return end
  local forks = copy(before.forks or {})
  forks[before.history] = copy(before.position)
  for history, position in pairs(m.forks or {}) do forks[history] = copy(position) end
  m.forks = forks
end

-- Notes the facts that the step itself will change. A repeated step keeps the data of its first attempt, but each
-- attempt of a restart needs its own proof.
local function note_beginning(c, with)
  for _, key in ipairs { "demotes", "fences", "stops" } do
    local m = with[key] and c.members[with[key]]
    if m and key ~= "demotes" and members.answers(m) then m.was_running = true end
    if m and m.role == "leading" and members.with_role(c, "leading", with[key])[1] and members.shows_divergence(c) then
      m.was_second_leader = true
    end
  end
  local name = with.promotes or not is_restart(with) and with.joins
  local m = name and c.members[name]
  if m and not members.was_tried(m, with.promotes and "promotes" or "joins") then
    m.began_with = members.copy_data({ role = m.role, was_second_leader = m.was_second_leader }, m)
    local facts = members.facts(m)
    if with.promotes and c.kind == "majority" and facts.database then
      m.began_with.value = { database = facts.database, log = copy(facts.log) }
    end
    m.began_with.working = not with.promotes and members.names(c, members.works) or nil
  end
  m = is_restart(with) and c.members[with.stops]
  if m then m.restart = { started = m.started, is_seen = m.role == "down" or nil } end
end

local stages = {}

function stages.begin(c, with)
  local stopped = with.stops and c.members[with.stops]
  if stopped and not members.was_tried(stopped, "stops") then
    stopped.may_lead = stopped.role == "leading" or stopped.role == "unknown" or stopped.role == "down"
    stopped.keeps_leader = c.kind == "majority" and (c.demoted or #members.with_role(c, "leading") > 0) and
      #checks.remaining(c, with.stops) >= members.needed(c) or nil
  end
  note_beginning(c, with)
  for _, key in ipairs(step_keys) do
    local m = with[key] and c.members[with[key]]
    if m then m.tried_before = m.pending and copy(m.pending) end
  end
  if with.promotes then memory.begin_promotion(c, with.promotes, checks.is_switchover(c, with)) end
  set_pending(c, with, "running")
end

function stages.work(c, with)
  if with.on and c.members[with.on] and c.members[with.on].unreachable and (with.fences == with.on or with.stops == with.on) then
    return "quorate cannot reach " .. with.on
  end
  if with.demotes then demote(c, with.demotes) end
  if with.fences then lib.go_down(c, with.fences, true) end
  if with.stops and not is_restart(with) then lib.go_down(c, with.stops, with.stops == with.demotes) end
  if with.promotes then promote(c, with.promotes, checks.is_switchover(c, with)) end
  if with.joins then join(c, with.joins) end
  if is_restart(with) and c.members[with.stops].restart then c.members[with.stops].restart.is_seen = true end
  return nil
end

function stages.unfenced(c, with)
  if with.demotes then c.demoted = with.demotes end
  if with.stops then c.members[with.stops].keeps_leader = nil end
  if with.promotes then
    for name, m in pairs(c.kind == "majority" and not c.demoted and c.members or {}) do
      m.voter = name == with.promotes
    end
    inherit_history(c.members[with.promotes])
    c.promoted, c.demoted = with.promotes, nil
  end
  local changed = c.members[with.promotes or with.joins or ""]
  if changed then changed.began_with, changed.restart, changed.was_second_leader, changed.was_running = nil, nil, nil, nil end
  if with.joins then c.members[with.joins].voter, c.members[with.joins].may_lead = nil, nil end
  if with.joins then memory.join(c.members[with.joins], is_restart(with)) end
  set_pending(c, with, nil)
end

function stages.ok(c, with)
  if with.fences then
    c.members[with.fences].fenced = true
    memory.fence(c.members[with.fences])
  end
  stages.unfenced(c, with)
end

local function select_pending(c, with)
  local pending = {}
  for _, key in ipairs(step_keys) do
    local m = with[key] and c.members[with[key]]
    pending[key] = m and members.was_tried(m, key) and with[key] or nil
  end
  return pending
end

-- The promotion of a fenced member lifts the fence, and can still start the member. After `unsent`, nothing is left to fail.
function stages.failed(c, with)
  with = select_pending(c, with)
  if with.promotes then c.members[with.promotes].fenced = nil end
  set_pending(c, with, "failed")
end

-- A command that was never sent leaves no fact. Those of an earlier attempt stay.
function stages.unsent(c, with)
  for key, name in pairs(select_pending(c, with)) do
    local m = c.members[name]
    local is_first = not (m.tried_before and m.tried_before[key]) and (key ~= "promotes" or memory.cancel_promotion(m))
    set_pending(c, { [key] = name }, not is_first and "failed" or nil)
    if is_first and (key == "promotes" or key == "joins") then m.began_with = nil end
    if is_first and key == "stops" then m.may_lead, m.keeps_leader, m.restart = nil, nil, nil end
  end
end

-- Some systems give the lead to the member that joins, for example because of its priority. All that worked must then follow it.
local function leads_healthy_cluster(c, name)
  local m = c.members[name]
  local working = m.began_with and m.began_with.working or {}
  return m.role == "leading" and working[1] ~= nil and not (m.faults and m.faults[1]) and
    all(working, function(other) return other == name or c.members[other].role == "following" end)
end

-- A command such as `reboot` returns before the member stops. So a member that works proves nothing yet.
local function is_not_restarted(m) return m.restart ~= nil and not m.restart.is_seen and m.restart.started ~= nil end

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
    why = unless(members.works(c.members[with.joins]), with.joins, "the restarted member must lead or follow") or
      is_not_restarted(c.members[with.joins]) and with.joins .. " has not restarted: its 'started' has not changed"
  elseif with.joins and with.joins ~= with.promotes then
    why = unless(role "joins" == "following" or leads_healthy_cluster(c, with.joins), with.joins, "the new member must follow")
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
    discarded = { type = "map", description = "the members whose data the operator has given up" },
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
