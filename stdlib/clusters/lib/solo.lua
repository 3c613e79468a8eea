-- The findings and faults of a cluster without followers. It runs on one member, and the others are spare or retired. So these
-- texts have no leaders, positions or rejoins. If the instance spans several members, its `head` leads and the others follow.

local members, memory, text = library "clusters/members", library "clusters/memory", library "common/text"
local leaderless, server_log, unread = library "clusters/leaderless", library "clusters/server_log", library "clusters/unread"
local solo = {}

local function rank(c, m)
  if m.unreachable then return 5 end
  if memory.is_replaced(m) then return 4 end
  if m.role == "leading" then return 0 end
  if m.role == "unknown" then return 3 end
  return members.is_empty(c, m) and 2 or 1
end

-- The member that has the work, or else the best one to get it.
function solo.choose(c)
  local best = c.leader or sorted(keys(c.members), function(name) return rank(c, c.members[name]) .. name end)[1]
  local head = not c.leader and c.members[members.facts(c.members[best]).head or ""]
  return head and not head.unreachable and members.facts(c.members[best]).head or best
end

local if_retired = "If this machine is retired, remove it from `members` or from their group."

function solo.object_to_start(c, name)
  if memory.is_replaced(c.members[name]) then return "A restore on another machine has replaced " .. name .. "." end
  local rival = members.names(c, function(m, other)
    local is_own = other == name or members.facts(m).head == name
    return not is_own and (m.role == "leading" or not memory.is_replaced(m) and not members.is_empty(c, m))
  end)[1]
  if not rival or c.leader == name then return nil end
  return rival .. " can have newer data, or can run it. " .. if_retired
end

local function describe(c, name)
  local m = c.members[name]
  if m.unreachable or m.role == "unknown" then return "quorate cannot read " .. name .. (m.why and " (" .. m.why .. ")" or "") end
  return name .. ": " .. (members.evidence_text(m) or members.works(m) and "it runs" or "it is stopped")
end

local function list_evidence(c, names)
  return concat(map(names, function(name) return describe(c, name) end), server_log.list_evidence(c, names))
end

local function try_start(c, name, evidence)
  local facts = members.facts(c.members[name])
  if not facts.started_by or solo.object_to_start(c, name) then return nil end
  return { fix = leaderless.fixes(facts.started_by, { node = name }), evidence = evidence,
           advice = facts.last_stop ~= "crash" and "It was stopped, which can be maintenance. If so, wait for its end." or nil }
end

local function advise_outage(c, name)
  local m, lost = c.members[name], members.names(c, function(one) return one.unreachable and not memory.is_replaced(one) end)
  if c.unknown[1] then return unread.advise_each(c, c.unknown) end
  if m.unreachable then
    return "Start the machine of " .. text.few_names(lost[1] and lost or { name }) .. ", or repair the network to it. " ..
      "If it is lost, add an empty machine under `nodes`, and to `members` or their group. Then run quorate repair."
  end
  if lost[1] then return "Start the machine of " .. text.few_names(lost) .. " if you can, because this loses nothing.", true end
  if members.is_empty(c, m) then return nil, true end
  if members.facts(m).advice then return members.facts(m).advice end
  return solo.object_to_start(c, name) or "Remove the cause that the log names. A start loses nothing.", true
end

-- The first entry of `faults` explains the others, and a stop.
function solo.find_fault(c, cluster)
  local name = solo.choose(c)
  local fault = not c.leading[2] and not memory.is_replaced(c.members[name]) and (c.members[name].faults or {})[1]
  if not fault then return nil end
  local evidence = list_evidence(c, list{ name })
  return list{ { what = cluster .. ": " .. fault.message, evidence = evidence, advice = fault.remedy,
                 fix = leaderless.fixes(fault.repair), first_try = try_start(c, name, evidence) } }
end

function solo.find_outage(c, cluster)
  if c.leading[1] or solo.find_fault(c, cluster) then return nil end
  local name, evidence = solo.choose(c), list_evidence(c, keys(c.members))
  local advice, can_repair = advise_outage(c, name)
  local is_seen = all(c.members, function(m) return m.role ~= "unknown" and not m.unreachable end)
  return list{ { what = is_seen and cluster .. " does not run" or "quorate finds no machine on which " .. cluster .. " runs",
                 evidence = evidence, advice = advice, first_try = try_start(c, name, evidence),
                 fix = can_repair and leaderless.fixes(leaderless.runbooks(c).repair) or nil } }
end

-- It runs twice, or only with the data from before a restore.
function solo.find_rival(c, cluster)
  local old = filter(c.leading, function(name) return memory.is_replaced(c.members[name]) end)
  local command = members.facts(c.members[old[1] or c.leading[1]]).stop
  local where = old[1] and text.few_names(old) .. ", which a restore has replaced" or "each machine but the right one"
  return list{ { what = cluster .. " runs on " .. (c.leader and "its former machine " or "") .. text.few_names(c.leading),
                 evidence = list{ "Each machine can have writes that the others lack." },
                 advice = "Stop it on " .. where .. ", and keep its data" .. (command and ": " .. command or ".") } }
end

-- A spare machine is no fault.
function solo.list_unread(c, cluster, role)
  local names = filter(c.leader and c[role] or list{}, function(name) return role == "unknown" or c.members[name].unreachable end)
  return map(names, function(name)
    return { severity = "warning", what = cluster .. ": " .. describe(c, name), advice = if_retired }
  end)
end

function solo.picture(c)
  local function label(m)
    if m.unreachable or m.role == "unknown" then return "no answer" end
    if members.works(m) then return nil end
    return members.is_empty(c, m) and "empty" or "stopped"
  end
  -- A restore fences each machine, and the model does not know which of them then get a part of the data.
  local known = filter(c.members, function(m) return not (c.leader and m.fenced and m.role == "down") or m.unreachable end)
  local all = values(map(known, function(m, name) return { name = name, state = label(m) } end))
  local running = c.is_discarded and "runs with the restored data on " or "runs on "
  return (members.with_role(c, "leading")[1] and running or "") .. text.members(all)
end

return solo
