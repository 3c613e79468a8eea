-- The start of a stopped member. It is the cheapest repair, but a former leader leads again, and its followers copy it.
-- All advice to start a member passes `object`. The preconditions of the runbook in `value.started_by` add what only the system
-- knows.

local members, memory, text = library "clusters/members", library "clusters/memory", library "common/text"
local lib = {}

local function can_have_led(m)
  if members.is_unconfirmed(m) then return true end
  if m.role == "down" then return members.facts(m).starts_as ~= "replica" and not memory.is_replaced(m) end
  return m.role ~= "alone"
end

local function has_data_that_counts(c, m)
  return not members.has_no_data(c, m) and not (m.role == "down" and memory.is_replaced(m))
end

local function has_newer_data(c, m, own)
  if members.has_no_data(c, own) or members.is_other_database(m, own) then return true end
  if m.history and own.history and m.history ~= own.history then return not members.contains(c, own, m) end
  if not members.is_exact(own) or m.position == nil then return false end
  local data_end = members.facts(own).data_end -- a position can name the beginning of the last record
  if data_end then return not members.reaches(data_end, m.position) end
  return not members.contains(c, own, m)
end

-- A promotion begins a new history. Without histories, only exact positions show that it has had no writes.
local function can_have_led_since(c, m, own)
  if not can_have_led(m) then return false end
  if m.history and own.history then return m.history ~= own.history and not members.contains(c, own, m) end
  return not (members.is_exact(m) and members.contains(c, own, m))
end

local function object_by_roles(c, name)
  local leaders, late = members.with_role(c, "leading"), memory.late_members(c, name)[1]
  if leaders[1] then return members.subject(leaders, "leads", "lead") end
  if c.following[1] then return members.subject(c.following, "follows", "follow") .. " a leader" end
  if c.unknown[1] then return text.few_names(c.unknown) .. " may lead" end
  return late and memory.describe_promotion(c, late)
end

local function list_witnesses(c)
  return filter(c.alone, function(other) return not members.is_empty(c, c.members[other]) end)
end

-- Whether the data that the stopped member will load, `stored`, contains that of each other member, running or stopped.
function lib.has_all_writes(c, m)
  local stored, witnesses = members.facts(m).stored, list_witnesses(c)
  if type(stored) ~= "table" or not witnesses[1] then return false end
  return all(witnesses, function(name)
    return members.is_exact(c.members[name]) and members.contains(c, stored, c.members[name])
  end) and all(c.down, function(name)
    local other = c.members[name]
    local theirs = members.facts(other).stored
    return other == m or not has_data_that_counts(c, other) or type(theirs) == "table" and members.contains(c, stored, theirs)
  end)
end

-- A text that changes with the running members and their data.
function lib.identify_witnesses(c)
  return json.encode(map(c.alone, function(name)
    local m = c.members[name]
    return { name = name, started = m.started, history = m.history, position = m.position }
  end))
end

-- The result of a comparison that has kept this member from its start, if the other members are still the same.
function lib.find_comparison(c, name)
  local compared = members.facts(c.members[name]).compared
  return type(compared) == "table" and compared.witnesses == lib.identify_witnesses(c) and compared or nil
end

-- With `compares_data`, the runbook in `started_by` compares the files with the data of the running members.
local function is_unproven(c, m)
  local facts = members.facts(m)
  return facts.starts_stale and not (facts.compares_data and list_witnesses(c)[1]) and not lib.has_all_writes(c, m)
end

local function object_by_data(c, name)
  local own = c.members[name]
  local others = members.names(c, function(m, other) return other ~= name and has_data_that_counts(c, m) end)
  local function is_stale(member) return members.facts(c.members[member]).starts_stale end
  if is_unproven(c, own) and not all(others, is_stale) then
    return "it can start empty or with old data, and the other members would copy this"
  end
  local newer = find(others, function(other) return has_newer_data(c, c.members[other], own) end)
  if newer and members.has_no_data(c, own) then return "it has no data, and the other members would copy this" end
  if newer and (c.members[newer].forks or {})[own.history or ""] then return "another member has led since" end
  if newer then return newer .. " has data that it lacks" end
  local rival = find(others, function(other) return can_have_led_since(c, c.members[other], own) end)
  return rival and "quorate cannot exclude that " .. rival .. " has led since", rival ~= nil
end

-- `banned_because` is from another cluster on the same machine (findings.lua).
-- Returns why the stopped member must not start with its data and settings, or nil. The second result is true for a mere doubt.
function lib.object(c, name)
  local own = c.members[name]
  if own.banned_because then return own.banned_because end
  if members.is_single(c) or c.kind == "primary" and members.facts(own).starts_as == "replica" then return nil end
  if memory.is_replaced(own) and not all(c.members, memory.is_replaced) then return "another member has led since" end
  if c.kind == "primary" then
    local why = object_by_roles(c, name)
    if why then return why end
    return object_by_data(c, name)
  end
  if members.has_no_data(c, own) then return "it has no data, and can form an empty cluster" end
  return memory.fact(own, "attested") and memory.describe_exclusion(c, name) or nil
end

-- Returns the stopped primary that quorate starts before any other repair, or nil.
function lib.find_member(c)
  local suspects = members.names(c, can_have_led)
  if c.kind ~= "primary" or #suspects ~= 1 or members.find_manager(c) then return nil end
  local own = c.members[suspects[1]]
  local facts = members.facts(own)
  local is_offered = facts.starts_as == "primary" and type(facts.started_by) == "string" and facts.last_stop ~= nil
  if not is_offered or is_unproven(c, own) or own.role ~= "down" or members.is_unconfirmed(own) then return nil end
  -- A power cut can have cost it its last writes.
  local may_lack_writes = facts.last_stop == "unknown" and
    any(c.members, function(m) return m ~= own and has_data_that_counts(c, m) end)
  return not may_lack_writes and not lib.object(c, suspects[1]) and suspects[1] or nil
end

local function describe_purpose(c, name)
  local is_fenced = members.facts(c.members[name]).unfenced_by
  return (is_fenced and "To remove the fence of " .. name .. " and start it" or "To start " .. name) ..
    (members.is_single(c) and "" or " instead of a promotion")
end

-- The runbook that starts the member as a fix, or nil.
local function find_runbook(c, name)
  local facts = members.facts(c.members[name])
  local runbook = facts.unfenced_by or not is_unproven(c, c.members[name]) and facts.started_by
  return type(runbook) == "string" and { runbook = runbook, inputs = { node = name }, advice = describe_purpose(c, name) } or nil
end

local function may_lead(c, name) return c.kind == "primary" and members.facts(c.members[name]).starts_as ~= "replica" end

-- The likely leader comes first. After a crash, its position can seem to be behind.
local function order(c, names)
  return sorted(names, function(name)
    local m = c.members[name]
    if members.facts(m).starts_as == "primary" then return 0 end
    if m.at_least then return 1 end
    return name == c.best and 2 or 3
  end)
end

-- Sorts these stopped members into { allowed, refused = { name, why }, doubtful }. Only one allowed member can lead.
local function judge(c, names)
  local verdict, has_leader = { allowed = list{}, refused = list{}, doubtful = list{} }, false
  for _, name in ipairs(order(c, names)) do
    local why, is_doubt = lib.object(c, name)
    if why and is_doubt then
      verdict.doubtful[#verdict.doubtful + 1] = name
    elseif why then
      verdict.refused[#verdict.refused + 1] = { name = name, why = why }
    elseif not (has_leader and may_lead(c, name)) then
      verdict.allowed[#verdict.allowed + 1], has_leader = name, has_leader or may_lead(c, name)
    end
  end
  return verdict
end

local function describe_objections(c, verdict)
  local parts = map(take(verdict.refused, 2), function(one)
    local m = c.members[one.name]
    local is_for_any_role = c.kind == "majority" or m.banned_because or members.facts(m).starts_as
    return "Do not start " .. one.name .. (is_for_any_role and "" or " as the leader") .. ", because " .. one.why .. "."
  end)
  if verdict.doubtful[1] and not any(verdict.allowed, function(name) return may_lead(c, name) end) then
    local suspects = members.names(c, function(m) return m.role == "down" and can_have_led(m) end)
    local lost = filter(suspects, function(name) return c.members[name].unreachable end)
    parts[#parts + 1] = lost[1] and "Repair the network to " .. text.few_names(lost) .. ", or keep the clients away from " ..
      "each machine that boots."
    parts[#parts + 1] = "quorate cannot tell which of " .. text.few_names(suspects) .. " has led last, and only that member " ..
      "may lead again. Read their logs and settings."
  end
  return parts
end

local function describe_failed_starts(c, names)
  local failed = filter(sorted(names), function(name) return members.facts(c.members[name]).has_failed_start end)
  return failed[1] and "The last start of " .. text.few_names(failed) .. " has failed. Remove the cause that " ..
    text.plural(#failed, "its log names.", "their logs name.")
end

-- A member that joins anew starts with the same settings. So the cause of its failed start comes first, if it has its data.
function lib.advise_after_failure(c, name)
  local m = c.members[name]
  if m.role ~= "down" or lib.object(c, name) or members.has_no_data(c, m) or members.facts(m).lacks_files then return nil end
  return describe_failed_starts(c, list{ name })
end

-- Returns the advice for the start of these stopped members, or nil. `purpose` continues the sentence "Start NAME", and `reason`
-- follows it. A member with a runbook gets no such sentence, because `list_ways` has its fix. The second result says whether
-- one of them may start, and the third whether the advice only forbids.
function lib.advise_start(c, names, purpose, reason)
  local verdict, parts = judge(c, names), list{}
  parts[1] = describe_failed_starts(c, verdict.allowed)
  local by_hand = filter(verdict.allowed, function(name) return not find_runbook(c, name) end)
  parts[#parts + 1] = by_hand[1] and (parts[1] and "Then start " or "Start ") .. text.few_names(sorted(by_hand)) .. purpose .. "."
  if not parts[1] and verdict.allowed[1] and not members.is_single(c) then
    local first = verdict.allowed[1]
    parts[1] = "For a start of " .. first .. ", use only " .. find_runbook(c, first).runbook .. "."
  end
  parts[#parts + 1] = verdict.allowed[1] and reason or nil
  parts = concat(parts, describe_objections(c, verdict))
  return parts[1] and table.concat(parts, " "), verdict.allowed[1] ~= nil, not verdict.allowed[1] and not verdict.doubtful[1]
end

-- Returns the fixes that start a stopped member, and the command for each member that only a person can start.
function lib.list_ways(c)
  local fixes, notes = list{}, list{}
  for _, name in ipairs(not members.find_manager(c) and take(judge(c, c.down).allowed, 3) or {}) do
    local fix, command = find_runbook(c, name), members.facts(c.members[name]).start
    fixes[#fixes + 1] = fix
    if not fix and type(command) == "string" then
      notes[#notes + 1] = describe_purpose(c, name) .. ", run this there: " .. command
    end
  end
  return fixes, notes
end

-- After a comparison has kept a member from its start, a person chooses. `promotions` are fixes. → the advice with the choices
-- and a line of evidence, or nil
function lib.offer_sides(c, promotions)
  local name = find(c.down, function(one) return lib.find_comparison(c, one) and not lib.object(c, one) end)
  if not name or members.find_manager(c) then return nil end
  local compared, runbook = lib.find_comparison(c, name), members.facts(c.members[name]).started_by
  local stopped = not c.alone[1] and (compared.rivals or {})[1]
  local others = stopped and list{ { runbook = runbook, inputs = { node = stopped },
                                     advice = "To start " .. stopped .. ", so that it can be promoted" } } or promotions
  local own = list{ compared.inputs and { runbook = runbook, inputs = copy(compared.inputs),
                                          advice = "To start " .. name .. " with the data in its files" } }
  local fixes = compared.is_ahead and concat(own, others) or concat(others, own)
  local advice = own[1] and "Choose the data for your clients. The other side stays as a copy, if it fits." or
    name .. " cannot start."
  return fixes[1] and { text = advice, fix = fixes }, name .. ": " .. compared.evidence
end

-- A fence that no run has set cannot know of a restore by hand. The runbook in `value.forced_by` promotes this member.
function lib.describe_forced_start(c, name, cluster)
  local runbook = members.facts(c.members[name]).forced_by
  if type(runbook) ~= "string" or memory.is_replaced(c.members[name]) then return nil end
  local first = c.leader and "the cluster gives up the writes of " .. c.leader .. ". Then stop " .. c.leader .. ", and " or ""
  return "If " .. name .. " was restored on purpose, and must lead, " .. first .. "read this plan:\n" ..
    suggest({ runbook = runbook, cluster = cluster, inputs = { node = name } })
end

-- Returns why a person must agree to the start, or nil after a crash. With a second result, the text is only a hint.
function lib.advise(c, name)
  local facts = members.facts(c.members[name])
  if facts.unfenced_by or memory.describe_exclusion(c, name) then
    local work = members.is_single(c) and "A run has fenced " .. name or
      "A run has taken " .. name .. " out of the cluster, but no other member leads in its place"
    return work .. ". If a colleague continues this work, wait for its end."
  end
  if facts.has_failed_start then return describe_failed_starts(c, list{ name }), true end
  if facts.last_stop == "crash" then return nil end
  local stop = name .. " was stopped cleanly"
  if facts.last_stop ~= "clean" then stop = "quorate does not know why " .. name .. " has stopped" end
  return stop .. ". This can be maintenance. If so, wait for its end."
end

return lib
