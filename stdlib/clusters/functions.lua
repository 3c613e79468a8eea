local name = ...
local members, checks, text = library "clusters/members", library "clusters/checks", library "common/text"
local losses, memory, risks = library "clusters/losses", library "clusters/memory", library "clusters/risks"
local backups, solo = library "clusters/backups", library "clusters/solo"
local functions = {}

local remembered = { "fenced", "voter", "pending", "began_with", "memory", "may_lead", "keeps_leader", "restart",
                     "was_second_leader", "was_running", "tried_before" }

-- A member that has stopped shows less of its data than it showed before. A leader can have written more since then, and so
-- can a member whose promotion is unconfirmed.
local function remember_data(c, m, was)
  local is_same_history = m.history == was.history
  local shows_less = was.position and not members.answers(m) and
    (not m.position or m.at_least and is_same_history and members.reaches(was.position, m.position))
  if shows_less then
    local commits = is_same_history and m.commits or nil -- only the present answer can limit the data
    members.copy_data(m, was).commits = commits
    m.at_least = m.at_least or (was.role == "leading" or members.is_unconfirmed(was)) and c.demoted == nil or nil
    if m.eligible == nil then m.eligible = was.eligible end
  elseif m.at_least and is_same_history and not members.answers(m) and members.merge_counters(was.position, m.position) then
    m.position = members.merge_counters(was.position, m.position)
  elseif not m.position and not c.has_history then
    m.position = copy(was.position)
  elseif is_same_history and was.forks then
    m.forks = m.forks or {}
    for history, position in pairs(was.forks) do m.forks[history] = m.forks[history] or copy(position) end
  end
end

local function note_restart(m)
  local restart = m.restart
  if not restart then return end
  -- A machine can be unreachable for a moment without a restart. If it has rebooted, `started` shows this.
  local was_down = m.role == "down" and not (m.unreachable and restart.started)
  if was_down or restart.started and m.started and m.started ~= restart.started then restart.is_seen = true end
end

-- A rollback can have removed the fence, or another run before this one was resumed.
local function has_lost_fence(m, was)
  local before = members.facts(was)
  return members.facts(m).has_no_fence and (before.unfenced_by or before.fenced)
end

-- Each look of a run gets the risks from its beginning. After a restart, they say nothing about the clients of this member.
local function is_outdated(c, earlier, risk)
  local m, was = c.members[risk.member or ""], earlier.members[risk.member or ""]
  local ids = m and was and members.facts(m).client_risks
  if risk.unchecked or type(ids) ~= "table" or not contains(ids, risk.id) then return false end
  local was_listed = any(earlier.risks, function(other) return other.id == risk.id and other.member == risk.member end)
  return m.started ~= was.started or not was_listed
end

functions.refresh = func {
  summary = "refresh(cluster, earlier) → the cluster with all its lists, and with the facts that only the run knows",
  call = function(observed, earlier)
    local c = copy(observed)
    if earlier then c.demoted, c.promoted = earlier.demoted, earlier.promoted end
    if earlier and not c.risks then c.state, c.risks = copy(earlier.state), copy(earlier.risks) end
    if earlier and earlier.risks then c.risks = filter(c.risks, function(risk) return not is_outdated(c, earlier, risk) end) end
    for member, was in pairs(earlier and earlier.members or {}) do
      local m = c.members[member]
      if m then
        local recalled = m.memory
        for _, key in ipairs(remembered) do m[key] = copy(was[key]) end
        memory.recall(m, recalled)
        if was.may_take_over then m.memory = { promotion = {} } end
        m.was_unreachable = not members.answers(m) and (was.unreachable or was.was_unreachable) or nil
        if was.promoted_at then m.began_with = { position = copy(was.promoted_at) } end
        if m.role == "alone" then m.upstream = m.upstream or was.upstream end
        if has_lost_fence(m, was) then m.fenced = nil end
        remember_data(c, m, was)
        note_restart(m)
      end
    end
    return members.summarize(c)
  end,
}

functions.simulate = func {
  summary = "simulate(description, names) → a healthy cluster whose first member leads, for tests",
  call = function(description, names)
    local c = { kind = description.kind, runbooks = description.runbooks, members = {},
                has_history = description.has_history, has_bounds = description.has_bounds, is_solo = description.is_solo }
    local other = c.is_solo and { role = "down", position = 0 } or { role = "following", position = 1 }
    for i, member in ipairs(names) do c.members[member] = i == 1 and { role = "leading", position = 1 } or copy(other) end
    return members.summarize(c)
  end,
}

functions.contains = func {
  summary = "contains(cluster, a, b) → whether the member a has all data up to the position of the member b",
  call = function(c, a, b)
    local function member(n) return c.members[n] or error(tostring(n) .. " is not a member of " .. name, 0) end
    return members.contains(c, member(a), member(b))
  end,
}

functions.lacks = func {
  summary = "lacks(cluster, a, b) → a text for the commits of the stopped member b that a lacks, or nil if none are counted",
  call = function(c, a, b) return members.lacking_text(c, c.members[a], c.members[b]) end,
}

functions.with_position = func {
  summary = "with_position(cluster, member, position) → the cluster after a step has given the member more data, for `effect`",
  call = function(c, member, position)
    local after = copy(c)
    after.members[member].position = position
    return members.summarize(after)
  end,
}

functions.needed = func {
  summary = "needed(cluster) → the number of voters that form a majority",
  call = members.needed,
}

functions.has_outage = func {
  summary = "has_outage(cluster) → whether it lacks exactly one rightful leader or its quorum, or the leader refuses writes",
  call = function(c) return members.describe_outage(c) ~= nil end,
}

functions.is_leaderless = func {
  summary = "is_leaderless(cluster) → whether the answers show that no member leads, and that none can be elected",
  call = function(c)
    if any(c.members, function(m) return members.works(m) or m.role == "unknown" end) then return false end
    -- If quorate reaches no machine, its own network can be the cause.
    if not any(c.members, function(m) return not m.unreachable end) then return false end
    return c.kind ~= "majority" or #members.voters(c, members.answers) < members.needed(c)
  end,
}

functions.loss_to_confirm = func {
  summary = "loss_to_confirm(cluster, change) → the loss that must last for `confirm` before the step, or nil",
  call = function(c, with)
    if not with.promotes or checks.is_switchover(c, with) or c.members[with.promotes].role == "leading" then return nil end
    if c.kind == "primary" and all(c.members, function(m) return m.fenced end) then return nil end -- as in a restore
    return name .. (c.is_solo and " runs nowhere" or " has no leader")
  end,
}

functions.result_to_confirm = func {
  summary = "result_to_confirm(cluster, change) → the result that must last for `confirm` after the step, or nil",
  call = function(c, with)
    local restart = with.joins and with.joins == with.stops and c.members[with.joins].restart
    return restart and not restart.is_seen and with.joins .. " keeps working, because nothing proves its restart" or nil
  end,
}

functions.list_losers = func {
  summary = "list_losers(cluster, change) → the members whose data the step can lose",
  call = losses.list_losers,
}

functions.is_lossless = func {
  summary = "is_lossless(cluster, change) → whether the promoted member has all commits of the stopped ones",
  call = losses.is_lossless,
}

functions.describe_loss = func {
  summary = "describe_loss(cluster, change) → the data that the step can destroy, or nil",
  call = losses.describe,
}

functions.group_risks = func {
  summary = "group_risks(cluster, changes) → the risks in words, for a plan with these changes of members, or else all",
  call = risks.group,
}

functions.review_backups = func {
  summary = "review_backups(cluster, runs) → the age of the newest backup and of its last test, and the warnings, or nil",
  call = function(c, runs) return backups.review(c, runs, name) end,
}

local labels = { alone = "alone", down = "down", unknown = "unknown" }

functions.picture = func {
  summary = "picture(cluster) → one line, such as \"db2 (leader), db3; down: db1\"",
  call = function(c)
    if c.is_solo then return solo.picture(c) end
    local all, leaders = list{}, members.with_role(c, "leading")
    for _, member in ipairs(sorted(keys(c.members))) do
      local m = c.members[member]
      all[#all + 1] = { name = member .. (m.role == "leading" and " (leader)" or ""),
                        state = m.fenced and m.role == "down" and "fenced" or labels[m.role] }
    end
    local may_lead = #members.with_role(c, "unknown") + #members.with_role(c, "following") > 0
    return text.members(all) .. (#leaders > 1 and ". SPLIT BRAIN" or #leaders == 1 and "" or
                                 may_lead and ". No leader answers" or ". NO LEADER") ..
      (c.is_discarded and ", with the restored data" or "")
  end,
}

local drawn = { leading = { "leader" }, following = { "up", "follows" }, alone = { "faulty", "alone" },
                down = { "silent", "down" }, unknown = { "unknown" } }

functions.drawing = func {
  summary = "drawing(cluster) → the members and their roles, for HTML pages",
  call = function(c)
    local group, notes, leaders = { members = list{} }, list{}, members.with_role(c, "leading")
    for i, member in ipairs(sorted(keys(c.members))) do
      local m = c.members[member]
      group.members[i] = { name = member, state = drawn[m.role][1], label = m.fenced and "fenced" or drawn[m.role][2] }
      if c.is_solo and m.role == "leading" then group.members[i] = { name = member, state = "up", label = "runs" } end
      if m.position and not c.is_solo then notes[#notes + 1] = member .. " " .. members.position_text(m.position, c) end
    end
    if c.kind == "majority" then
      group.quorum = { available = #members.voters(c, members.works), voters = members.size(c), needed = members.needed(c) }
      if #leaders > 0 or #members.with_role(c, "unknown") + #members.with_role(c, "following") == 0 then
        group.quorum.held = #leaders > 0
      end
    end
    return { title = name, unit = "member", groups = list{ group }, split = #leaders > 1,
             notes = notes[1] and list{ "Positions: " .. text.names(notes, 12) } }
  end,
}

return functions
