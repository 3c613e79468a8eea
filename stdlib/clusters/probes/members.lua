-- Turns the answers of the members into the state of a cluster. The interpreter has run the site's command or request, and has
-- evaluated the site's expressions. Each answer has `facts`: { KEY = { value } or { error } }.

local members, memory, unread = library "clusters/members", library "clusters/memory", library "clusters/unread"

local function holds(fact) return fact ~= nil and fact.value ~= nil and fact.value ~= false end

local function failure_of(answer)
  return answer.error or answer.message or "the answer has the status " .. tostring(answer.status)
end

-- A refused ssh connection proves that the machine runs, and a failed jump host proves nothing about it. Silence behind a jump
-- host is like a partition. But if no member answers, the jump host is the more likely cause.
local function is_unreachable(name, answer, has_contact)
  local is_lost = answer.cause == "unreachable" or answer.cause == "silent" and has_contact
  return answer.unreachable or answer.failure == "connect" and is_lost and answer.on == name
end

-- These statuses are refused logins (RFC 9110, 15.5).
local function is_denied(answer) return contains({ 401, 403, 407 }, answer.status) end

-- Returns the role, the reason, and for some unknown roles the cause.
local function role_of(answer, is_lost)
  if is_lost or answer.is_request and answer.status == 0 and not answer.failure then
    return "down", failure_of(answer)
  end
  if not answer.facts then return "unknown", failure_of(answer) end
  local facts = answer.facts
  -- Some systems report a role through the status of a request.
  local is_readable = answer.ok or answer.is_request and not is_denied(answer)
  local leads, follows = is_readable and holds(facts.leads), is_readable and holds(facts.follows)
  if holds(facts.down) and (leads or follows) then
    return "unknown", "both 'down' and '" .. (leads and "leads" or "follows") .. "' hold", "expression"
  end
  -- The command's own sudo has failed. This can look like a stopped server, for example with `down: status ~= 0`.
  if answer.sudo_failure and not leads and not follows then return "unknown", answer.sudo_failure, "become" end
  if holds(facts.down) then return "down", not answer.ok and failure_of(answer) or nil end
  if leads then return "leading" end
  if not answer.ok and not follows then return "unknown", failure_of(answer) end
  for _, key in ipairs(follows and { "leads" } or { "leads", "follows", "down" }) do
    if facts[key] and facts[key].error then return "unknown", "'" .. key .. "' failed: " .. facts[key].error, "expression" end
  end
  if follows then return "following" end
  if answer.is_empty and not holds(facts.position) then return "unknown", "the answer is empty", "empty" end
  return "alone"
end

-- Systems often send numbers with 64 bits as text.
local function position_of(value)
  if type(value) ~= "table" then return tonumber(value) end
  local numbers = value[1] ~= nil and list{} or {}
  for key, counter in pairs(value) do
    numbers[key] = type(counter) ~= "table" and tonumber(counter) or nil
    if not numbers[key] then return nil end
  end
  local is_map = all(keys(numbers), function(key) return type(key) == "string" end)
  -- An empty table is usually a pattern that has not matched, so it does not count as no data.
  return next(numbers) and (is_map or #numbers == count(numbers)) and numbers or nil
end

local function explain_position(fact)
  if not fact then return "the site has no 'position'" end
  if fact.error then return "'position' failed: " .. fact.error end
  if fact.value == nil then return "'position' gives no value" end
  if type(fact.value) == "table" and not next(fact.value) then return "'position' is empty. For a member without data, give 0" end
  local is_short = type(fact.value) == "string" and #fact.value <= 40
  return "'position' must give a number, or a list or a map of numbers" .. (is_short and ", not '" .. fact.value .. "'" or "")
end

local function value_of(fact) return fact and fact.value end

-- Returns nil unless the value is a text, a number, or a list of them. { 7, 2 } gives "7/2".
local function name_of(value)
  if type(value) == "table" then
    local parts = list{}
    for i = 1, count(value) do
      parts[i] = name_of(value[i])
      if not parts[i] then return nil end
    end
    return parts[1] and table.concat(parts, "/")
  end
  if type(value) == "number" then return tostring(math.tointeger(value) or value) end
  return type(value) == "string" and value ~= "" and value or nil
end

-- Returns the forks or nil, and an error.
local function forks_of(fact)
  if fact and fact.error then return nil, "'forks' failed: " .. fact.error end
  if not holds(fact) then return nil end
  local forks, why = {}, "'forks' must give a map from histories to positions"
  if type(fact.value) ~= "table" then return nil, why end
  for history, position in pairs(fact.value) do
    if not name_of(history) or not position_of(position) then return nil, why end
    forks[name_of(history)] = position_of(position)
  end
  return next(forks) and forks
end

-- A position without its history proves nothing, unless it is 0. An `at_least` that fails counts as true.
local function read_data(m, facts)
  local position = position_of(value_of(facts.position))
  local forks, why = forks_of(facts.forks)
  m.history, m.forks = name_of(value_of(facts.history)), forks
  if not position then
    why = explain_position(facts.position)
  elseif facts.history and not members.reaches(position, 0) then -- such as the seqno -1 of a crashed Galera node
    why = "'position' gives " .. members.position_text(position) .. ", which is less than no data"
  elseif facts.history and members.is_zero(position) then
    why = nil
  elseif facts.history and not m.history then
    why = facts.history.error and "'history' failed: " .. facts.history.error or "'history' gives no text or number"
  end
  m.position = not why and position or nil
  m.why_no_position = members.answers(m) and why or nil
  m.at_least = m.position and facts.at_least and (holds(facts.at_least) or facts.at_least.error ~= nil) or nil
end

local function read_faults(m, name, answer, faults)
  for i, fault in ipairs(faults) do
    local fact = answer.facts["fault " .. i]
    if holds(fact) then
      m.faults = m.faults or list{}
      local names = type(fact.value) == "table" and name_of(fact.value) and map(take(fact.value, 12), name_of)
      m.faults[#m.faults + 1] = { message = fault.message .. (names and ": " .. table.concat(names, ", ") or ""),
                                  repair = fault.repair, remedy = fault.remedy }
    elseif fact.error and members.answers(m) then
      m.unchecked = "quorate could not check this fault of " .. name .. ": " .. fault.message .. " (" .. fact.error .. ")"
    end
  end
end

-- An error can name its own cause, like the status 503 or 2 of a sealed Vault. No output and a refused login name none.
local function has_content(answer)
  if answer.is_request then return not is_denied(answer) end
  return not answer.is_empty
end

local function member_of(name, answer, faults, has_contact)
  local m = { unreachable = is_unreachable(name, answer, has_contact) or nil }
  m.role, m.why, m.cause = role_of(answer, m.unreachable)
  if m.role == "unknown" then m.cause = m.cause or unread.cause_of(name, answer) end
  if answer.facts and (m.role ~= "unknown" or has_content(answer)) then read_faults(m, name, answer, faults) end
  m.value = answer.facts and value_of(answer.facts.parse)
  if (m.why or m.role == "down") and type(m.value) == "table" and type(m.value.reason) == "string" then m.why = m.value.reason end
  if m.role == "unknown" or not answer.facts then return m end
  local facts = answer.facts
  read_data(m, facts)
  local reason = type(m.value) == "table" and m.value.why_no_position
  if m.why_no_position and type(reason) == "string" then m.why_no_position = reason end
  m.commits = m.role == "down" and m.position and members.read_commits(m.value) or nil
  m.started = name_of(value_of(facts.started))
  local voters = math.tointeger(tonumber(value_of(facts.voters)) or 0)
  m.voters = voters and voters > 0 and voters or nil
  if facts.eligible and (facts.eligible.value == false or facts.eligible.error) then m.eligible = false end
  return m
end

-- The members are read at different moments. The leader has at least the data that its followers have received from it.
-- A higher counter in a map can be the follower's own write, so it proves nothing about the leader.
local function raise_leader(c)
  local leaders = members.with_role(c, "leading")
  local leader = c.has_history and #leaders == 1 and c.members[leaders[1]]
  for _, m in pairs(leader and leader.position and c.members or {}) do
    local is_comparable = m.role == "following" and m.position and m.history == leader.history and
      not members.has_counters(m.position) and not members.has_counters(leader.position)
    if is_comparable and not members.reaches(leader.position, m.position) then leader.position = copy(m.position) end
  end
end

-- A follower can copy from another follower. Both report their connection, so neither a name nor a moving address can mislead.
local function link_cascades(c)
  local senders = {}
  for name, m in pairs(c.members) do
    local connections = m.role ~= "leading" and type(m.value) == "table" and m.value.connections
    for _, connection in ipairs(type(connections) == "table" and connections or {}) do senders[connection] = name end
  end
  for name, m in pairs(c.members) do
    local sender = m.role == "following" and type(m.value) == "table" and senders[m.value.connection or ""]
    if sender and sender ~= name then m.upstream = sender end
  end
  for _, name in ipairs(members.with_role(c, "alone")) do members.set_downstream(c, name, "alone") end
end

-- Some facts follow only from several answers, such as which members form one instance.
local function combine(c)
  local names = map(values(c.members), function(m) return members.facts(m).combined_by or "" end)
  for _, name in ipairs(c.is_solo and unique(names) or {}) do
    if name ~= "" then library(name).combine(c.members) end
  end
end

local function names(description)
  return { type = "list", required = true, of = { type = "string" }, description = description }
end

local member = { type = "map", keys = {
  role = { type = "string", required = true, enum = members.roles, description = "what the member does" },
  position = { moves = true,
               description = "how much data the member has: a number, or a list or map of numbers. nil: not known" },
  history = { type = "string", description = "the history that `position` counts in" },
  forks = { type = "map", description = "earlier histories → the position at which this history left them" },
  at_least = { type = "boolean", description = "true: the member can have more data than `position` says" },
  commits = { moves = true, description = "`value.commits` of a stopped member: { from, last, counts }. `counts` samples " ..
                "its commits after the position `from` as { position, the number from there on }, the newest first. " ..
                "`last` is a time" },
  started = { type = "string", moves = true, description = "a value that changes at each start of the member" },
  eligible = { type = "boolean", description = "false: the member is never `best`" },
  upstream = { type = "string", moves = true, description = "the follower from which this member copies. " ..
                 "Its `value.connections` has this member's `value.connection`" },
  voters = { type = "integer", description = "the number of voters that the member knows" },
  value = { moves = true, description = "the result of `parse`, or nil. Its field `managed_by` names another manager. " ..
              "`unfenced_by` names the runbook that removes a present fence. `position_format: lsn` shows positions as LSNs. " ..
              "`starts_stale: true` says that a stopped leader can lack its last writes. For a member that is " ..
              "down or unknown, `reason` says why, `advice` what to do, and `start` has its start command, or " ..
              "`started_by` its runbook. `safe_boot` says how a replaced member boots without its server. " ..
              "With `starts_as: primary` (else replica) and `last_stop: crash` (else clean or unknown), a repair " ..
              "tries `started_by` first. `database` is the ID that all copies of one database share. `is_empty: true` " ..
              "says that the member has no data of users. `data_bytes` is its size, and orders a choice, like `keys`. " ..
              "`log` has the `term` and the `index` at the end of a Raft log. Within one `database`, it decides a promotion. " ..
              "`lacks_files: true` says that a stopped member has no data folder to start from. " ..
              "`failing_risks` lists the IDs of the risks that explain a fault of the member. " ..
              "If the member does not follow, the remedy of this risk replaces the runbook under `rejoin`. " ..
              "`evidence` lists phrases such as " ..
              "\"200 keys\", and `last_error` has a line of the server's log. Each decision about the member shows them. " ..
              "`why_no_position` says why it has no position. `has_failed_start: true` says that its last start has failed. " ..
              "`forced_by` names the runbook that lets a fenced member lead. `outside_source` is the address that it follows, " ..
              "if no node has it, and `replicas` counts its own followers. `client_failures` lists { cause, remedy }, " ..
              "and `client_risks` the IDs of the risks that measure such a failure" },
  why = { type = "string", evidence = true, description = "why the member is down or unknown" },
  cause = { type = "string", evidence = true, enum = unread.causes, description = "the kind of `why`, for an unknown role" },
  why_no_position = { type = "string", evidence = true, description = "why a member that answers has no position" },
  unreachable = { type = "boolean", description = "true: quorate cannot reach the member's machine" },
  was_unreachable = { type = "boolean", description = "true: this run could not reach the machine, and saw no role since" },
  faults = { type = "list", description = "the entries of the site's `faults` that hold, as { message, repair, remedy }" },
  unchecked = { type = "string", evidence = true, description = "an entry of `faults` that could not be evaluated" },
  fenced = { type = "boolean", description = "true: this run has fenced the member" },
  voter = { type = "boolean", description = "false: this run has promoted another member, and this one has not joined" },
  pending = { type = "map", description = "the steps for this member that have not succeeded yet: KEY → running or failed" },
  tried_before = { type = "map", description = "`pending` before the last step for this member began" },
  began_with = { type = "map", description = "the role and the data before a promotion or join that has not succeeded yet" },
  promoted_at = { description = "only in runs of 0.3.0: the position of `began_with`" },
  restart = { type = "map", description = "a restart that has not succeeded yet: the earlier `started`, and `is_seen`" },
  was_running = { type = "boolean", description = "true: the member answered when this run began to stop it" },
  was_second_leader = { type = "boolean", description = "true: this run has stopped the member while it and another one led" },
  may_take_over = { type = "boolean", description = "only in runs of 0.3.0: like `memory.promotion`" },
  memory = { type = "map", evidence = true,
             description = "promotion, attested, fenced or replaced → { run, user, ended }. The facts of this run lack `run`" },
  may_lead = { type = "boolean", description = "false: the member did not lead when this run stopped it" },
  keeps_leader = { type = "boolean", description = "true: the other members must have a leader after this one has stopped" },
} }

return probe {
  summary = "The members of a cluster and their roles",
  inputs = {
    kind = { type = "string", required = true, enum = { "primary", "majority" }, description = "as in the site" },
    answers = { type = "map", required = true, description = "the answer of each member" },
    memory = { type = "map", description = "the facts of earlier runs, by member" },
    faults = { type = "list", description = "as in the site" },
    has_history = { type = "boolean", description = "true: the site has `history`" },
    has_bounds = { type = "boolean", description = "true: the site has `at_least`" },
    is_solo = { type = "boolean", description = "true: the site has no `follows`, so only one member runs" },
    runbooks = { type = "map", description = "the site's `repair`, `rejoin` and `resolve`" },
  },
  schema = { type = "map", keys = {
    kind = { type = "string", required = true, description = "primary or majority" },
    members = { type = "map", required = true, of = member, description = "the members, by the name of their node" },
    has_history = { type = "boolean", description = "true: the site has `history`" },
    has_bounds = { type = "boolean", description = "true: the site has `at_least`" },
    is_solo = { type = "boolean", description = "true: the site has no `follows`, so only one member runs" },
    leader = { type = "string", description = "the leader. nil without a leader, or with several" },
    best = { type = "string", moves = true, description = "the eligible member with the most data. nil after a divergence" },
    leading = names "the members that lead",
    following = names "the members that follow a leader",
    alone = names "the members that answer, but neither lead nor follow",
    down = names "the members that do not run, or whose machine cannot be reached",
    unknown = names "the members whose role quorate could not find out",
    fenced = names "the members that this run has fenced",
    faulty = names "the members for which an entry of the site's `faults` holds",
    demoted = { type = "string", description = "the member that this run has demoted, until a member leads" },
    promoted = { type = "string", description = "the member that this run has promoted" },
    is_discarded = { type = "boolean", evidence = true, description = "only in plans: the action `discard` has begun a restore" },
    state = { evidence = true, description = "the readings under the cluster's `state`: name → member → answer" },
    risks = { type = "list", evidence = true, description = "the entries of `risks` that hold, as { id, member, before, " ..
                "optional, message, remedy }. An entry that quorate could not check has the reason in `unchecked` instead. " ..
                "With `is_reading`, the ID is that of a reading which has no answer during an outage" },
    runbooks = { type = "map", evidence = true, description = "the site's `repair`, `rejoin` and `resolve`" },
  } },
  run = function(_, with)
    local c = { kind = with.kind, runbooks = with.runbooks, members = {},
                has_history = with.has_history, has_bounds = with.has_bounds, is_solo = with.is_solo }
    local has_contact = any(with.answers, function(answer) return answer.facts ~= nil end)
    for name, answer in pairs(with.answers) do
      c.members[name] = member_of(name, answer, with.faults or {}, has_contact)
      memory.recall(c.members[name], (with.memory or {})[name])
    end
    combine(c)
    link_cascades(c)
    raise_leader(c)
    return members.summarize(c)
  end,
}
