-- Queries about the state of a cluster. They read no key that `summarize` computes, because a test can set a role.

local text, memory = library "common/text", library "clusters/memory"
local lib = {}

lib.roles = { "leading", "following", "alone", "down", "unknown" }

-- The sorted names of the members for which test(member, name) is true.
function lib.names(c, test)
  local r = list{}
  for name, m in pairs(c.members) do
    if test(m, name) then r[#r + 1] = name end
  end
  return sorted(r)
end

-- The members with this role, without the member `except`.
function lib.with_role(c, role, except)
  return lib.names(c, function(m, name) return m.role == role and name ~= except end)
end

function lib.has_one_leader(c) return #lib.with_role(c, "leading") == 1 end

-- The result of the site's `parse`, or an empty table.
function lib.facts(m) return type(m.value) == "table" and m.value or {} end

function lib.works(m) return m.role == "leading" or m.role == "following" end

function lib.answers(m) return lib.works(m) or m.role == "alone" end

-- Whether a step with this key, such as "stops", has begun for the member and has not ended.
function lib.is_running(m, key) return m.pending ~= nil and m.pending[key] == "running" end

-- Whether a step with this key has begun for the member earlier in this run, and has not succeeded.
function lib.was_tried(m, key) return m.pending ~= nil and m.pending[key] ~= nil end

-- Whether a promotion of the member has begun, and may have taken effect or can still do so.
function lib.is_unconfirmed(m) return memory.fact(m, "promotion") ~= nil end

-- Gives this role to each member that copies from the member `name`, also through others. It is "following" or "alone".
function lib.set_downstream(c, name, role)
  for _, other in ipairs(lib.with_role(c, role == "alone" and "following" or "alone")) do
    local m = c.members[other]
    if m.upstream == name then
      m.role, m.why = role, role == "alone" and "it copies from " .. name .. ", which follows no leader" or nil
      lib.set_downstream(c, other, role)
    end
  end
end

function lib.voters(c, test)
  return lib.names(c, function(m, name) return m.voter ~= false and (not test or test(m, name)) end)
end

-- The number of voters. The leader knows it best, and a stopped member least. Without the site's `voters`, each member counts.
function lib.size(c)
  for _, test in ipairs { function(m) return m.role == "leading" end, lib.answers, function() return true end } do
    local size = 0
    for _, m in pairs(c.members) do size = math.max(size, test(m) and m.voters or 0) end
    if size > 0 then return math.max(size, #lib.voters(c, lib.works)) end
  end
  return #lib.voters(c)
end

function lib.needed(c) return quorum(lib.size(c)) end

-- The site has chosen a single server, so no advice mentions other members.
function lib.is_single(c) return count(c.members) == 1 and lib.size(c) == 1 end

-- Returns why the cluster does not do its work, or nil. A member that quorate cannot read may still vote.
function lib.describe_outage(c)
  local leaders = lib.with_role(c, "leading")
  if #leaders ~= 1 then return leaders[1] and lib.subject(leaders, "leads", "lead") or "no member leads" end
  local leader = c.members[leaders[1]]
  if memory.is_replaced(leader) then return "a promotion has replaced " .. leaders[1] end
  if lib.facts(leader).refuses_writes == true then return leaders[1] .. " refuses writes" end
  local lost = lib.voters(c, function(m) return m.role == "down" or m.role == "alone" end)
  if c.kind == "majority" and lib.size(c) - #lost < lib.needed(c) then return leaders[1] .. " has lost its majority" end
end

-- ---- data ----

-- Whether the position is a map of independent counters, such as the GTID domains of MariaDB.
function lib.has_counters(p) return type(p) == "table" and p[1] == nil end

-- Returns the position as a map of counters, or nil if it has another form.
local function counters_of(p) return p == 0 and {} or lib.has_counters(p) and p or nil end

local function reaches_counters(a, b)
  a, b = counters_of(a), counters_of(b)
  if not a or not b then return false end
  return all(concat(keys(a), keys(b)), function(source) return (a[source] or 0) >= (b[source] or 0) end)
end

-- Returns the higher value of each counter, or nil unless both positions are maps.
function lib.merge_counters(a, b)
  if not lib.has_counters(a) or not lib.has_counters(b) then return nil end
  local merged = copy(a)
  for source, counter in pairs(b) do merged[source] = math.max(counter, merged[source] or counter) end
  return merged
end

-- Whether the known position a is not behind b. The first number of a list counts most.
-- Of two maps, each can be behind the other.
function lib.reaches(a, b)
  if lib.has_counters(a) or lib.has_counters(b) then return reaches_counters(a, b) end
  a, b = type(a) == "table" and a or { a }, type(b) == "table" and b or { b }
  for i = 1, math.max(#a, #b) do
    local x, y = a[i] or 0, b[i] or 0
    if x ~= y then return x > y end
  end
  return true
end

function lib.is_zero(p) return lib.reaches(p, 0) and lib.reaches(0, p) end

-- Whether b has writes of a source from which a has none. Unlike a higher counter, this is no effect of the moment of a reading.
function lib.lacks_source(a, b)
  local own, other = counters_of(a.position), counters_of(b.position)
  if not own or not other then return false end
  return any(keys(other), function(source) return other[source] > 0 and (own[source] or 0) == 0 end)
end

-- Whether the positions can show that members have diverged.
function lib.shows_divergence(c)
  return c.has_history or any(c.members, function(m) return lib.has_counters(m.position) end)
end

local function has_lsns(c)
  return any(c.members, function(m) return type(m.value) == "table" and m.value.position_format == "lsn" end)
end

-- With the cluster c, the text has the format that its members ask for.
function lib.position_text(p, c)
  if lib.has_counters(p) then
    return "{" .. table.concat(map(sorted(keys(p)), function(source) return source .. "=" .. tostring(p[source]) end), " ") .. "}"
  end
  if type(p) == "table" then return table.concat(map(p, tostring), "/") end
  local bytes = c and has_lsns(c) and math.tointeger(p)
  return bytes and string.format("%X/%X", bytes >> 32, bytes & 0xFFFFFFFF) or tostring(p)
end

-- The keys of a member that describe its data.
local data_keys = { "position", "history", "forks", "at_least", "commits" }

function lib.copy_data(to, from)
  for _, key in ipairs(data_keys) do to[key] = copy(from[key]) end
  return to
end

function lib.is_exact(m) return m.position ~= nil and not m.at_least end

-- Whether the member had no data when its position was read.
function lib.was_empty(c, m) return c.has_history and m.position ~= nil and lib.is_zero(m.position) end

function lib.is_empty(c, m) return lib.was_empty(c, m) and not m.at_least or false end

-- A new installation can have a position, although it has no data of users.
function lib.has_no_data(c, m) return lib.is_empty(c, m) or lib.facts(m).is_empty == true end

function lib.is_other_database(a, b)
  local own, other = lib.facts(a).database, lib.facts(b).database
  return own ~= nil and other ~= nil and own ~= other
end

-- Compares the Raft logs in `value.log` of two members with data of one database: by their last term, and then their last index.
-- Returns "covers" if a has all acknowledged writes of b, "behind" if b has a newer log, or else nil.
function lib.compare_logs(a, b)
  local function read_end(m)
    local log = m.position ~= 0 and lib.facts(m).database and lib.facts(m).log
    return type(log) == "table" and math.tointeger(log.term) and math.tointeger(log.index) and { log.term, log.index }
  end
  local own, other = a.position and read_end(a), read_end(b)
  if not own or not other or lib.is_other_database(a, b) then return nil end
  return lib.reaches(own, other) and "covers" or "behind"
end

-- The position at which the history of one member left that of the other, or nil.
function lib.find_fork(a, b) return (a.forks or {})[b.history or ""] or (b.forks or {})[a.history or ""] end

local function claims_lead(m)
  return m.role == "leading" or m.was_second_leader or lib.was_tried(m, "promotes") or lib.is_unconfirmed(m)
end

-- Two leaders can write different data under one history and position (seen on PostgreSQL 15, after two promotions).
function lib.are_rivals(c, a, b) return a ~= b and claims_lead(a) and claims_lead(b) and lib.shows_divergence(c) or false end

-- Whether the member a certainly has all data up to the position of the member b. All rules about data rest on this relation.
function lib.contains(c, a, b)
  if a == b or lib.was_empty(c, b) then return true end
  if not b.position or lib.is_empty(c, a) or lib.are_rivals(c, a, b) then return false end
  local limit = a.position
  if a.history ~= b.history then limit = a.forks and b.history and a.forks[b.history] end
  return limit ~= nil and lib.reaches(limit, b.position)
end

-- Returns `commits` of a member's value if it has the right form, or else nil.
function lib.read_commits(value)
  local commits = type(value) == "table" and value.commits
  local function is_sample(sample) return type(sample) == "table" and tonumber(sample[1]) and math.tointeger(sample[2]) end
  local is_valid = type(commits) == "table" and tonumber(commits.from) and type(commits.counts) == "table"
  return is_valid and all(commits.counts, is_sample) and commits or nil
end

-- The number of these commits after the position, and whether this number is exact.
function lib.count_after(commits, limit)
  local number = 0
  for _, sample in ipairs(commits.counts) do
    if not lib.reaches(sample[1], limit) then return number, sample[2] == number + 1 end
    number = sample[2]
  end
  return number, lib.reaches(limit, commits.from)
end

-- The number of commits of the stopped member b that a lacks, and whether this number is exact. nil: b has not counted them.
function lib.count_lacking(c, a, b)
  local limit = a.position
  if a.history ~= b.history then limit = a.forks and b.history and a.forks[b.history] end
  if not b.commits or not limit or lib.are_rivals(c, a, b) then return nil end
  return lib.count_after(b.commits, limit)
end

-- Whether a has all data of b, also beyond an inexact position of b.
function lib.covers(c, a, b)
  local number, is_exact = lib.count_lacking(c, a, b)
  return number == 0 and is_exact
end

function lib.have_diverged(c, a, b)
  return a.position ~= nil and b.position ~= nil and not lib.contains(c, a, b) and not lib.contains(c, b, a)
end

-- A promotion at the top of a cascade keeps the cascade.
local function rank(m)
  if m.role == "leading" then return 3 end
  if not lib.answers(m) then return 0 end
  return m.upstream and 1 or 2
end

-- The eligible member that contains the other eligible members among `names`, which are sorted. Of equal members, prefers one
-- that answers. Members without a position do not count. Returns nil if the result has diverged from any member.
function lib.best(c, names)
  local best
  for _, name in ipairs(names) do
    local m, b = c.members[name], best and c.members[best]
    if m.position and m.eligible ~= false and
       (not b or lib.contains(c, m, b) and (rank(m) > rank(b) or not lib.contains(c, b, m))) then best = name end
  end
  -- With `history`, a member that answers without a position has data. So an empty member is not the best one.
  local unread = best and lib.is_empty(c, c.members[best]) and
    filter(names, function(name) return lib.answers(c.members[name]) and not c.members[name].position end) or {}
  local only = #unread == 1 and c.members[unread[1]]
  if unread[1] then return only and only.history and only.eligible ~= false and unread[1] or nil end
  local function rules_out(name)
    local m, b = c.members[name], c.members[best]
    if lib.is_other_database(m, b) and not lib.has_no_data(c, m) and lib.has_no_data(c, b) then return true end
    return m.position and not lib.contains(c, b, m) and (m.eligible ~= false or not lib.contains(c, m, b))
  end
  return best and not (lib.shows_divergence(c) and any(names, rules_out)) and best or nil
end

-- The members answer at different moments, so a follower can seem to be ahead of its leader. Among several leaders, the history
-- tells which one it follows.
local function leader_instead(c, name)
  local m = name and c.members[name]
  if not m or m.role ~= "following" or not m.history or #c.leading < 2 then return name end
  local own = filter(c.leading, function(leader) return c.members[leader].history == m.history end)
  return #own == 1 and c.members[own[1]].eligible ~= false and own[1] or name
end

-- ---- texts ----

-- Like a commit of git, a long random ID is known by its beginning.
local function shorten_history(c, history)
  local short = #history >= 40 and string.match(history, "^%x+$") and string.sub(history, 1, 8)
  local function is_other(m) return m.history ~= history and string.sub(m.history or "", 1, 8) == short end
  return short and not any(c.members, is_other) and short or history
end

-- With LSNs, a history is SYSTEM:TIMELINE@FORK. The timeline names it, unless only the other parts tell the members apart.
local function history_text(c, history)
  local function parse(name) return string.match(name, "^(%d+):(%d+)") end
  local system, timeline = parse(history)
  local is_clear = timeline and has_lsns(c) and all(c.members, function(m)
    if not m.history or m.history == history then return true end
    local other_system, other_timeline = parse(m.history)
    return other_system == system and other_timeline ~= timeline
  end)
  return is_clear and " on timeline " .. timeline or " in the history " .. shorten_history(c, history)
end

-- With LSNs, the bytes of WAL that the member has written since its fork with the other one. Otherwise nil.
function lib.measure_wal(c, m, other)
  local fork, position = math.tointeger(lib.find_fork(m, other)), math.tointeger(m.position)
  return has_lsns(c) and fork and position and position >= fork and position - fork or nil
end

-- With LSNs, returns a sentence without its full stop on how much each of two members has written since their fork, or nil.
function lib.describe_split(c, name, m, other_name, other)
  local function measure(one, another)
    local bytes = lib.measure_wal(c, one, another)
    return bytes and (one.at_least and "at least " or "") .. text.bytes(bytes)
  end
  local own, theirs = measure(m, other), measure(other, m)
  return own and theirs and "Since the histories parted, " .. name .. " has written " .. own .. " of WAL, and " .. other_name ..
    " " .. theirs or nil
end

-- Returns a text such as "position 95 or later in the history t2".
function lib.data_text(c, m)
  if lib.is_empty(c, m) then return "no data" end
  local position = m.position and "position " .. lib.position_text(m.position, c) or "an unknown position"
  return position .. (m.position and m.at_least and " or later" or "") .. (m.history and history_text(c, m.history) or "")
end

-- Returns a text such as "3 commits, the last at 02:14:07", or nil if a lacks no commit of b, or b has not counted them.
function lib.lacking_text(c, a, b)
  local number, is_exact = lib.count_lacking(c, a, b)
  if not number or lib.covers(c, a, b) then return nil end
  if number == 0 then return "an unknown number of commits" end
  local time = b.commits.last and b.commits.last ~= "" and (number == 1 and " at " or ", the last at ") .. b.commits.last or ""
  return (is_exact and "" or "at least ") .. number .. text.plural(number, " commit", " commits") .. time
end

local role_texts = { leading = "leads", following = "follows", alone = "neither leads nor follows", down = "is down",
                     unknown = "has an unknown role" }

-- Returns a text such as "db1 is down (Connection refused)".
function lib.describe(c, name)
  local m = c.members[name]
  if c.is_solo and lib.works(m) then return name .. " runs" end
  return name .. " " .. role_texts[m.role] .. (m.why and " (" .. m.why .. ")" or "")
end

-- Returns the member's `value.evidence` and `value.data_bytes` as a text such as "200 keys, no link for 41 s, 31 MB", or nil.
function lib.evidence_text(m, measured_bytes)
  local given, bytes = lib.facts(m).evidence, math.tointeger(tonumber(lib.facts(m).data_bytes or measured_bytes))
  local phrases = filter(type(given) == "table" and values(given) or list{}, function(one) return type(one) == "string" end)
  phrases = concat(take(phrases, 8), list{ bytes and text.bytes(bytes) })
  return phrases[1] and table.concat(phrases, ", ") or nil
end

-- The same in brackets with a leading space, or "".
function lib.evidence_suffix(m)
  local evidence = lib.evidence_text(m)
  return evidence and " (" .. evidence .. ")" or ""
end

-- The members that answer without an exact position. Each of them can have the newest data.
function lib.without_position(c) return lib.names(c, function(m) return lib.answers(m) and not lib.is_exact(m) end) end

function lib.describe_no_position(c, name)
  local m = c.members[name]
  local why = m.position and "it is " .. lib.position_text(m.position, c) .. " or later" or m.why_no_position
  return "the position of " .. name .. " is not known" .. (why and " (" .. why .. ")" or "")
end

-- Returns a text such as "db1 leads" or "db1 and db2 lead".
function lib.subject(names, one, many) return text.few_names(names) .. " " .. text.plural(#names, one, many) end

-- Computes the keys that follow from the members, in place.
function lib.summarize(c)
  for name, m in pairs(c.members) do
    if not role_texts[m.role] then
      error("the role of " .. name .. " must be one of " .. table.concat(lib.roles, ", ") .. ", not " .. tostring(m.role), 0)
    end
    if m.fenced and lib.answers(m) then m.fenced = nil end
  end
  for _, role in ipairs(lib.roles) do c[role] = lib.with_role(c, role) end
  memory.observe(c)
  -- A switchover has ended if the cluster has chosen a leader itself. A later promotion then needs all checks.
  if c.demoted and c.leading[1] and not any(c.members, function(m) return lib.was_tried(m, "promotes") end) then
    c.demoted = nil
  end
  c.faulty = lib.names(c, function(m) return m.faults ~= nil and #m.faults > 0 end)
  c.fenced = lib.names(c, function(m) return m.fenced end)
  c.leader = #c.leading == 1 and c.leading[1] or nil
  c.best = leader_instead(c, lib.best(c, sorted(keys(c.members))))
  return c
end

-- Returns the name of a program that does failovers itself, and the first member that reports it.
function lib.find_manager(c)
  for _, name in ipairs(sorted(keys(c.members))) do
    local value = c.members[name].value
    if type(value) == "table" and type(value.managed_by) == "string" and value.managed_by ~= "" then
      return value.managed_by, name
    end
  end
end

return lib
