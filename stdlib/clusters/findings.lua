local name = ...
local members, leaderless, text = library "clusters/members", library "clusters/leaderless", library "common/text"
local losses, memory, unread = library "clusters/losses", library "clusters/memory", library "clusters/unread"
local risks, sides, start = library "clusters/risks", library "clusters/sides", library "clusters/start"
local server_log, joins, solo = library "clusters/server_log", library "clusters/joins", library "clusters/solo"
local runbooks, fixes = leaderless.runbooks, leaderless.fixes
local findings = {}

local function sentence(s) return string.upper(string.sub(s, 1, 1)) .. string.sub(s, 2) .. "." end

-- What earlier runs have left about these members.
local function recalled(c, names)
  local facts = list{}
  for _, member in ipairs(names) do
    local exclusion = memory.describe_exclusion(c, member)
    if members.is_unconfirmed(c.members[member]) then facts[#facts + 1] = sentence(memory.describe_promotion(c, member)) end
    facts[#facts + 1] = exclusion and sentence(exclusion)
    facts[#facts + 1] = start.describe_forced_start(c, member, name)
  end
  return facts
end

-- Counted commits say more than the last checkpoint, which makes a crashed leader seem to be behind.
local function compare_commits(c, member)
  local best, m = c.best ~= member and c.members[c.best or ""], c.members[member]
  if not best or not members.count_lacking(c, best, m) then return nil end
  local lacked = members.lacking_text(c, best, m)
  return ". " .. c.best .. (lacked and " lacks " .. lacked or " has all its commits")
end

-- Returns a text such as ", at position 5", or "".
local function describe_data(c, member)
  if members.is_single(c) then return members.is_empty(c, c.members[member]) and ", without data" or "" end
  local m, some = c.members[member], find(values(c.members), function(other) return other.history end)
  local has_one_history = all(c.members, function(other) return not other.history or other.history == some.history end)
  local shown = has_one_history and { position = m.position, at_least = m.at_least } or m
  local data = compare_commits(c, member) or members.is_empty(c, m) and ", without data" or
    m.position and ", at " .. members.data_text(c, shown) or ""
  return data .. (m.eligible == false and (m.position or members.answers(m)) and ", not eligible" or "")
end

-- A short screen loses the last facts first. `notes` come before the lines of the logs, which can be many.
local function evidence(c, names, notes)
  names = take(names, 12)
  local facts = map(names, function(member)
    local own = sides.describe(c, member, contains(c.leading, member) and c.leading or list{})
    return members.describe(c, member) .. describe_data(c, member) .. (own and ": " .. own or "")
  end)
  return concat(facts, list{ sides.describe_databases(c, names) }, recalled(c, names), notes or list{},
                server_log.list_evidence(c, names))
end

-- What these members report about themselves, for a finding that does not describe their roles.
local function reports(c, names)
  local facts = list{}
  for _, member in ipairs(names) do
    local own = members.evidence_text(c.members[member])
    facts[#facts + 1] = own and member .. (member == c.leader and " (leader): " or ": ") .. own or nil
  end
  return facts
end

-- The start of a machine also starts its members of the other clusters. The second result says why it must never start.
local function warn_of_machine(state, member)
  if not state[name].members[member].unreachable then return nil end
  for _, part in ipairs(sorted(keys(state))) do
    local other = part ~= name and seen(state, part)
    local all = type(other) == "table" and seen(other, "leading") and seen(other, "members")
    local m = type(all) == "table" and seen(all, member)
    if type(m) == "table" and memory.fact(m, "attested") then
      if seen(other, "kind") == "primary" then
        return "Before you start " .. member .. ", keep the clients of " .. part .. " from it, as a repair has attested."
      end
      local ban = "a repair of " .. part .. " has attested that it never returns"
      return "Do not start " .. member .. " with its old disk, because " .. ban .. ".", ban
    end
  end
end

local function has_one_leader(c) return #members.with_role(c, "leading") == 1 end

findings.healthy = capability {
  summary = "One member leads, all others follow, and no entry of the site's `faults` holds",
  needs = { name },
  holds = function(state)
    local c = state[name]
    local bad = members.names(c, function(m) return not members.works(m) and not (c.is_solo and c.leader) end)
    if bad[1] then return false, members.describe(c, bad[1]) end
    local faulty = find(c.faulty, function(member) return not c.is_solo or member == c.leader end)
    if faulty then return false, faulty .. ": " .. c.members[faulty].faults[1].message end
    local outage = members.describe_outage(c)
    return not outage, outage
  end,
}

findings.two_leaders = finding {
  summary = "Several members lead",
  causes = {
    "An old leader has started again after the promotion of another member.",
    "A member was promoted while the leader still ran.",
    "A member has started without its data or settings, and leads a new cluster.",
  },
  remedy = "Each leader can have writes that the others lack. Choose the leader that stays, and run the cluster's runbook " ..
    "under `resolve`. Without one, stop the other leaders, and keep a copy of their data.",
  severity = "fault",
  is_choice = true,
  needs = { name },
  when = function(state)
    local c = state[name]
    if #c.leading < 2 then return nil end
    if c.is_solo then return solo.find_rival(c, name) end
    local fix = fixes(runbooks(c).resolve)
    local a, b = c.leading[1], c.leading[2]
    local split = #c.leading == 2 and members.describe_split(c, a, c.members[a], b, c.members[b])
    local notes = list{ "Each leader can have writes that the others lack.", split and sentence(split) or nil }
    local facts = evidence(c, sorted(keys(c.members)), notes)
    local returned = filter(memory.excluded(c), function(member) return contains(c.leading, member) end)
    local choice = #returned == #c.leading - 1 and "Stop " .. text.few_names(returned) .. ", which an earlier run has replaced, " ..
      "and keep a copy of the data." or "Choose the leader that stays. Stop the other leaders, and keep a copy of their data."
    return list{ {
      what = name .. " has " .. (#c.leading == 2 and "two" or #c.leading) .. " leaders: " .. text.few_names(c.leading),
      evidence = facts, fix = fix,
      advice = not fix and choice .. " Then run " .. suggest "diagnose" .. " again." or nil,
    } }
  end,
}

local function describe_no_leader(c)
  local refusing = members.names(c, function(m) return m.role == "unknown" and m.cause == "become" end)
  if refusing[1] then
    local question = members.is_single(c) and " works" or " has a leader"
    return "quorate cannot see whether " .. name .. question .. ", because sudo fails on " .. text.few_names(refusing)
  end
  if members.is_single(c) and c.down[1] then return "the server of " .. name .. " is down" end
  if members.is_single(c) and c.unknown[1] then return "quorate cannot see whether " .. name .. " works" end
  return (c.unknown[1] or c.following[1]) and "quorate finds no leader of " .. name or name .. " has no leader"
end

-- A fix for each member that a person can promote, with the evidence for this choice. The rule `behind` would refuse the plan
-- without `discard`.
local function choices(c)
  local repair = (fixes(runbooks(c).repair) or {})[1]
  local candidates = repair and leaderless.candidates(c) or list{}
  return map(candidates, function(member)
    local ahead = losses.members_with(c, { promotes = member }, "behind")
    local loss = ahead[1] and ", and give up the data of " .. text.names(ahead) or ""
    return { runbook = repair.runbook, member = member, is_default = member == c.best, discard = ahead[1] and ahead,
             advice = "To promote " .. member .. describe_data(c, member) .. sides.suffix(c, member, candidates) .. loss }
  end)
end

local function list_promotions(c)
  local offered, repair = choices(c), c.alone[1] and (fixes(runbooks(c).repair) or {})[1]
  if repair then repair.advice = "To promote a replica instead of a start" end
  return offered[1] and offered or list{ repair }
end

-- With a majority, the first runbook under `rejoin` starts members. A person must agree if one of them was stopped cleanly.
local function try_start_after_stop(c, names, inputs, facts)
  local member = find(names, function(one)
    local m = c.members[one]
    return members.facts(m).last_stop == "clean" and not members.has_no_data(c, m) and not members.facts(m).fenced
  end)
  if c.kind ~= "majority" or not member or not runbooks(c).rejoin then return nil end
  return { fix = take(fixes(runbooks(c).rejoin, inputs), 1), advice = start.advise(c, member), evidence = facts[1] and facts }
end

local function try_start(c)
  if c.kind == "majority" then return try_start_after_stop(c, c.down, nil, evidence(c, sorted(keys(c.members)))) end
  local member = start.find_member(c)
  if not member then return nil end
  local facts, promotion = evidence(c, sorted(keys(c.members))), c.alone[1] and (fixes(runbooks(c).repair) or {})[1]
  if promotion then promotion.advice = "To promote a replica instead of a start" end
  local advice, is_hint = start.advise(c, member)
  return { fix = fixes(c.members[member].value.started_by, { node = member }), advice = advice, only_before_loss = is_hint,
           evidence = facts, alternatives = promotion }
end

local function is_among_repairs(c, fix)
  return fix ~= nil and any(fixes(runbooks(c).repair) or {}, function(repair) return repair.runbook == fix.runbook end)
end

findings.no_leader = finding {
  summary = "No member leads",
  causes = {
    "The leader or its machine has stopped.",
    "With kind majority: too few members run, or they do not reach each other.",
    "The leader runs, but quorate cannot read it, the site lacks it, or `leads` is wrong.",
  },
  remedy = "Repair the machines and the network. quorate diagnose names each member whose start is safe. Otherwise run the " ..
    "cluster's runbook under `repair`. A promotion can lose the newest writes.",
  severity = "fault",
  needs = { name },
  when = function(state)
    local c = state[name]
    if c.is_solo then return solo.find_outage(c, name) end
    if c.leading[1] then return nil end
    local warnings = ""
    for _, member in ipairs(take(c.down, 12)) do
      local warning, ban = warn_of_machine(state, member)
      if ban then
        c = copy(c)
        c.members[member].banned_because = ban
      elseif warning then
        warnings = warnings .. " " .. warning
      end
    end
    local sides_advice, comparison = start.offer_sides(c, list_promotions(c))
    if sides_advice then
      return list{ { what = describe_no_leader(c), advice = sides_advice,
                     evidence = concat(list{ comparison }, evidence(c, sorted(keys(c.members)))) } }
    end
    local advice, can_promote, caution = leaderless.advise(c)
    advice = advice and advice .. warnings
    local offered = (not can_promote or c.best) and advice and choices(c) or list{}
    local starts, notes = start.list_ways(c)
    local first_try = try_start(c)
    notes[#notes + 1] = caution and caution .. warnings
    -- `repair` tries a start only once, and a choice already fills the screen.
    if is_among_repairs(c, starts[1]) then starts = list{} end
    if advice and not first_try and not offered[1] then offered, starts = take(starts, 1), nil end
    return list{ {
      what = describe_no_leader(c), wait = leaderless.awaited(c),
      evidence = evidence(c, sorted(keys(c.members)), notes), alternatives = starts, first_try = first_try,
      advice = offered[1] and { text = advice, fix = offered } or advice,
      -- A runbook without a loss starts members itself. That is safe unless an earlier run has changed the roles.
      only_before_loss = not memory.excluded(c)[1] and not memory.late_members(c)[1],
      fix = can_promote and fixes(runbooks(c).repair) or nil,
    } }
  end,
}

findings.replaced_leader = finding {
  summary = "The only leader is a member that a promotion has replaced",
  causes = { "After a promotion, the new leader has stopped, and the old leader has started again." },
  remedy = "Keep clients away, because the old leader can lack the writes since the promotion. To keep these writes, stop the " ..
    "old leader and its followers, and run quorate diagnose again. To give them up, run the cluster's runbook under `rejoin` " ..
    "for the member that has them.",
  severity = "fault",
  is_cause = true,
  needs = { name },
  when = function(state)
    local c = state[name]
    if not c.leader or not memory.is_replaced(c.members[c.leader]) then return nil end
    if c.is_solo then return solo.find_rival(c, name) end
    local old = members.names(c, members.works)
    local later = members.names(c, function(m) return not members.works(m) and not memory.is_replaced(m) end)[1]
    local rejoins = later and fixes(runbooks(c).rejoin, { node = later })
    for _, fix in ipairs(rejoins or {}) do fix.advice = "To give them up" end
    return list{ {
      what = name .. ": " .. c.leader .. " leads, although another member was promoted in its place",
      evidence = evidence(c, sorted(keys(c.members))),
      advice = c.leader .. " can lack the writes since that promotion. Keep clients away from it. To keep these writes, stop " ..
        text.few_names(old) .. ", and run " .. suggest "diagnose" .. " again.",
      alternatives = rejoins,
    } }
  end,
}

-- The risks in `value.failing_risks` have become a fault of the member, so their causes and remedies explain it.
local function explain_by_risks(c, member)
  local facts = list{}
  for _, risk in ipairs(members.facts(c.members[member]).failing_risks and risks.group(c) or {}) do
    if risks.is_failing(c, member, risk) then facts = concat(facts, lines(risk.text)) end
  end
  return facts
end

findings.member_fault = finding {
  summary = "An entry of the site's `faults` holds for a member",
  causes = { "A member reports a problem other than its role, such as refused writes." },
  remedy = "Follow the message, or run the entry's runbook under `repair`. For a cluster with a system, quorate doc SYSTEM " ..
    "explains each entry.",
  severity = "fault",
  is_cause = true,
  needs = { name },
  when = function(state)
    local c, by_message, found, unchecked = state[name], {}, list{}, list{}
    if c.is_solo then return solo.find_fault(c, name) end
    for _, member in ipairs(sorted(keys(c.members))) do
      unchecked[#unchecked + 1] = c.members[member].unchecked
      -- The faults of a leader that has returned after its replacement would only distract from the second leader.
      local is_outdated = c.leading[2] and contains(c.leading, member) and memory.is_replaced(c.members[member])
      for _, fault in ipairs(not is_outdated and c.members[member].faults or {}) do
        local same = by_message[fault.message] or
          { names = list{}, repair = fault.repair, advice = unread.advise_fault(c, member, fault) }
        by_message[fault.message], same.names[#same.names + 1] = same, member
      end
    end
    for message, same in pairs(by_message) do
      local fix = #c.leading < 2 and not members.find_manager(c) and fixes(same.repair) or nil
      for _, one in ipairs(fix or {}) do one.offered_inputs = { node = same.names[1] } end
      local facts = concat(list{ "reported by " .. text.few_names(same.names) }, explain_by_risks(c, same.names[1]),
                           reports(c, take(same.names, 3)), server_log.list_evidence(c, same.names))
      found[#found + 1] = { what = name .. ": " .. message, evidence = facts, fix = fix, advice = same.advice }
    end
    return found, unchecked
  end,
}

-- Without exactly one leader, the findings above describe all members.
local function each_member(c, role, advice)
  if c.is_solo then return solo.list_unread(c, name, role) end
  return has_one_leader(c) and map(c[role], function(member)
    local can_rejoin = role ~= "unknown" and runbooks(c).rejoin ~= nil and not c.members[member].unreachable
    -- The leader is the measure for all members, so it appears once.
    local shows_leader = member == concat(c.alone, c.down)[1] and not contains(c.faulty, c.leader) and reports(c, { member })[1]
    local databases = sides.describe_databases(c, list{ c.leader, member })
    local causes, remedy = risks.explain_join(c, member)
    local facts = concat(causes, reports(c, { member, shows_leader and c.leader or nil }), list{ databases },
                         recalled(c, { member }), server_log.list_evidence(c, { member }))
    local first = joins.advise_before(c, member) or not can_rejoin and advice(member) or nil
    if role ~= "unknown" and not can_rejoin and memory.describe_exclusion(c, member) then
      first = joins.advise_excluded(c, member)
    end
    local choice = joins.offer_own_data(c, member)
    if databases or choice then facts = concat(joins.describe_sides(c, member), facts) end
    local last_resort
    if can_rejoin and (databases or choice) and sides.is_bare(c, c.leader) and not sides.is_bare(c, member) then
      can_rejoin, last_resort = false, fixes(runbooks(c).rejoin, { node = member }) -- an empty server never wins by default
      for _, fix in ipairs(last_resort) do fix.advice = "Only if you do not need the data of " .. member end
      first = joins.advise_reading(c, member) or first
    end
    first = choice or first
    -- A repaired link lets the member drop its data, so the warning of a loss comes first.
    if remedy and can_rejoin and not first then first, can_rejoin = remedy, false end
    if memory.is_replaced(c.members[c.leader]) and role ~= "unknown" then first, can_rejoin = nil, false end
    local hint = can_rejoin and not first and start.advise_after_failure(c, member) or nil
    return { what = name .. ": " .. members.describe(c, member), evidence = facts[1] and facts, advice = first or hint,
             only_before_loss = hint ~= nil, alternatives = last_resort,
             is_lasting = c.members[member].unreachable and memory.fact(c.members[member], "attested") ~= nil,
             first_try = can_rejoin and try_start_after_stop(c, { member }, { node = member }, facts) or nil,
             fix = can_rejoin and fixes(runbooks(c).rejoin, { node = member }) or nil }
  end) or nil
end

findings.member_alone = finding {
  summary = "A member answers, but neither leads nor follows",
  causes = {
    "The member is still starting, or is copying the data of the leader.",
    "It cannot reach the leader or log in there, or it still follows a former leader.",
    "Its data has diverged, or is too old to catch up.",
  },
  remedy = "Read the log of the member, and repair the network or the login. If it still does not follow, run the cluster's " ..
    "runbook under `rejoin`.",
  severity = "fault",
  needs = { name },
  when = function(state)
    local c = state[name]
    return each_member(c, "alone",
                       function(member) return "Read the log of " .. member .. ". It must follow " .. c.leader .. "." end)
  end,
}

findings.member_down = finding {
  summary = "A member is down",
  causes = {
    "The server has stopped, or a run has fenced it.",
    "The machine is off, or quorate cannot reach it.",
  },
  remedy = "Run the cluster's runbook under `rejoin`. Without one, follow the advice of quorate diagnose. A former leader " ..
    "can lead again with its old data and settings.",
  severity = "fault",
  needs = { name },
  when = function(state)
    local c = state[name]
    return each_member(c, "down", function(member)
      local warning, is_final = warn_of_machine(state, member)
      if is_final then return warning .. " Replace it by a machine with the same software and settings, but without data." end
      if warning then return warning end
      return joins.advise_stopped(c, member)
    end)
  end,
}

findings.member_unknown = finding {
  summary = "quorate cannot find out the role of a member",
  causes = {
    "ssh, sudo or the server refuses the login of quorate.",
    "The member does not answer in time.",
    "The command of the cluster fails, or its answer is empty.",
  },
  remedy = "Repair the cause that quorate diagnose names. Until then, quorate promotes no member, because this one may lead.",
  severity = "fault",
  needs = { name },
  when = function(state)
    local c = state[name]
    return each_member(c, "unknown", function(member) return unread.advise(c, member) end)
  end,
}

findings.pending_promotion = finding {
  summary = "A member follows, but its promotion in an earlier run can still take effect",
  causes = { "A run has begun to promote the member, and has ended before it saw the result." },
  remedy = "Restart the member in a step with `stops` and `joins`. Until then, quorate promotes no other member.",
  severity = "warning",
  needs = { name },
  when = function(state)
    local c = state[name]
    local late = filter(memory.late_members(c), function(member) return c.members[member].role == "following" end)
    return has_one_leader(c) and map(late, function(member)
      return { what = name .. ": " .. memory.describe_promotion(c, member),
               advice = "Restart " .. member .. " in a step with 'stops' and 'joins'. Until then, quorate promotes no other member." }
    end) or nil
  end,
}

findings.foreign_follower = finding {
  summary = "A member follows, but has data of a history that the leader lacks",
  causes = {
    "The member follows a second leader outside the site.",
    "The leader has just changed, and the member has not caught up.",
    "With a map as position: a client has written to the member itself.",
  },
  remedy = "Run quorate diagnose again in a minute. If the finding stays, check which server the member follows.",
  severity = "warning",
  is_symptom = true,
  needs = { name },
  when = function(state)
    local c = state[name]
    local leader = c.leader and c.members[c.leader]
    local foreign = leader and members.is_exact(leader) and filter(c.following, function(member)
      local m = c.members[member]
      return m.position and (m.history ~= leader.history or members.lacks_source(leader, m)) and
        not members.contains(c, leader, m)
    end)
    return foreign and map(foreign, function(member)
      return { what = name .. ": " .. member .. " follows, but has data that the leader " .. c.leader .. " lacks",
               evidence = evidence(c, list{ c.leader, member }),
               advice = "If this lasts, check whom " .. member .. " follows. It can be a second leader outside the site." ..
                 (members.lacks_source(leader, c.members[member]) and " Or a client has written to " .. member .. "." or "") }
    end) or nil
  end,
}

findings.managed_elsewhere = finding {
  summary = "Another program manages the cluster",
  causes = { "A program such as Patroni or Sentinel chooses the leader. It would work against a run." },
  remedy = "Change roles with that program. quorate changes them only after you have removed it from the cluster.",
  severity = "warning",
  needs = { name },
  when = function(state)
    local manager, witness = members.find_manager(state[name])
    return manager and list{ { what = manager .. " manages " .. name .. ", so quorate changes no roles in it",
                               evidence = list{ "reported by " .. witness } } }
  end,
}

findings.risk = finding {
  summary = "An entry of the cluster's `risks` holds for a member",
  causes = { "A later repair or a boot can fail, or some clients fail already." },
  remedy = "Follow the advice at a quiet time. A risk never blocks a repair. For a cluster with a system, quorate doc SYSTEM " ..
    "lists the entries.",
  severity = "warning",
  is_symptom = true,
  needs = { name },
  when = function(state)
    local found, unchecked = list{}, list{}
    for _, risk in ipairs(risks.group_warnings(state[name])) do
      if risk.unchecked then
        unchecked[#unchecked + 1] = name .. ": " .. risk.what
      elseif not risk.optional then
        -- A screen wraps the advice, but keeps each line of the evidence.
        found[#found + 1] = { what = name .. " (" .. text.few_names(risk.members) .. "): " .. risk.message,
                              advice = not risk.lines and risk.remedy or nil, evidence = risk.lines and lines(risk.remedy) }
      end
    end
    return found, unchecked
  end,
}

findings.server_log = finding {
  summary = "The log of a member has severe lines from the last minutes",
  causes = { "The server has a problem that its role does not show, or has just had one." },
  remedy = "Read the whole log on the member. The warning ends when these lines are ten minutes old.",
  severity = "warning",
  is_symptom = true,
  needs = { name },
  when = function(state)
    local c = state[name]
    -- The log of each other member is the evidence of its fault.
    local sound = members.names(c, function(m, member) return members.works(m) and not contains(c.faulty, member) end)
    local kinds, failures = server_log.list_warnings(c, has_one_leader(c) and sound or list{})
    local first = kinds[1] and name .. ": t" .. string.sub(table.remove(kinds, 1), 2)
    return list{ first and { what = first, evidence = kinds[1] and kinds } }, failures
  end,
}

findings.no_reserve = finding {
  summary = "The cluster cannot lose another member, or its leader has lost the majority",
  causes = { "Other members are down or do not follow, or the cluster has too few members." },
  remedy = "Repair the other members, or add a member. Stop no member until then.",
  severity = "warning",
  needs = { name },
  when = function(state)
    local c = state[name]
    local is_enough = c.kind == "majority" and #members.voters(c, members.works) > members.needed(c) or
      c.kind == "primary" and c.following[1] ~= nil
    if not has_one_leader(c) or is_enough or members.is_single(c) or c.is_solo or c.unknown[1] then return nil end
    local why = c.kind == "primary" and "no member follows " .. c.leader or
      #members.voters(c, members.works) .. " of " .. members.size(c) .. " members work, and " ..
       members.needed(c) .. " are needed"
    local is_lost = c.kind == "majority" and #members.voters(c, members.works) < members.needed(c)
    if not is_lost then return list{ { what = name .. " cannot lose another member: " .. why } } end
    -- A machine that is silent for quorate can still reach the leader.
    local is_sure = #members.voters(c, function(m) return members.works(m) or m.unreachable end) < members.needed(c) and
      members.describe_outage(c)
    return list{ { what = name .. (is_sure and " has" or " can have") .. " lost its majority: " .. why,
                   evidence = list{ c.leader .. " says that it leads, but it cannot commit writes without a majority." } } }
  end,
}

return findings
