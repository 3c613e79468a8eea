-- Draws the conclusions from `value`, the output of scripts/state.sh. A member that the script refuses has no `value.raw`.

local origin, needs, text = library "etcd/origin", library "etcd/needs", library "common/text"
local wal, logs, resources = library "common/wal", library "etcd/log", library "etcd/resources"
local m = {}

local function raw_of(value) return type(value) == "table" and value.raw or {} end

-- An ID has 64 bits without a sign, so it wraps around like the numbers of protobuf.decode.
local function hexadecimal(digits)
  local id = 0
  for digit in string.gmatch(digits, "%d") do id = id * 10 + tonumber(digit) end
  return string.format("%x", id)
end

-- The member's own list, or nil. The gateway puts it into an object.
local function read_members(value)
  local answer = raw_of(value).member_list
  return answer and (answer.members or answer)
end

local function read_origin(value)
  local raw = raw_of(value)
  return raw.log and origin.read(base64.decode(raw.log.start), raw.now * 1000)
end

-- Whether the log begins with the cluster and has all its files, so that it can replace the database. A restored cluster begins
-- with a database. Only the probe etcd.logs finds a gap within a file.
local function has_whole_log(value)
  local raw = raw_of(value)
  local found = raw.log and logs.find_start(raw.log.names or {}) == 0 and read_origin(value)
  return found and found.founded ~= nil and not found.restored and raw.can_unshare and raw.log_end ~= nil or false
end

m.count_voters = func {
  summary = "count_voters(value) → the number of voters in the member's own list, or nil",
  call = function(value)
    local members = read_members(value)
    return members and count(members, function(member) return not member.isLearner end)
  end,
}

m.count_unstarted = func {
  summary = "count_unstarted(value) → the number of members that were added, but have never started",
  why = "Only a founder has a name before its first start. If the site lists it, it is merely down.",
  call = function(value)
    local members = read_members(value) or {}
    return count(members, function(member)
      if #members > value.raw.site_size then return member.clientURLs == nil end
      return (member.name or "") == ""
    end)
  end,
}

m.is_stray = func {
  summary = "is_stray(value) → whether the member has started without data, and has formed a cluster of one",
  why = "A cluster of one is intended after a restore or a force, which leave traces in its files.",
  call = function(value)
    local members, raw = read_members(value), raw_of(value)
    return members ~= nil and #members == 1 and raw.site_size > 1 and raw.started_as == "new" and not raw.has_past
  end,
}

m.revision = func {
  summary = "revision(value) → the member's revision. 0 stands for no data, 1 for data outside the database, and nil for unknown",
  why = "A new database has the revision 1, also if the v2 store has keys, or if the log of a stopped member has writes. " ..
    "So has a member whose log can replace its damaged database.",
  call = function(value)
    local revision, log = raw_of(value).revision, raw_of(value).log
    if not revision and value.role == "stopped" and has_whole_log(value) then revision = 1 end
    if revision ~= 0 and revision ~= 1 then return revision end
    local has_applied_log = value.role ~= "stopped" and value.role ~= "starting"
    local has_writes = value.v2 or log and not has_applied_log and (log.files > 1 or read_origin(value).may_have_writes)
    return has_writes and 1 or 0
  end,
}

-- A line of the server's log without its time and its details. zap writes JSON, which scripts/lib/member.sh can have cut off.
local function condense(line)
  local function read(key)
    local quoted = string.match(string.gsub(line, '\\"', "'"), '"' .. key .. '":"([^"]*)')
    return quoted and (string.gsub(quoted, "\\n.*", ""))
  end
  local message, cause = read "msg", read "error"
  local plain = message and message .. (cause and ": " .. cause or "") or string.match(line, "^[%d%-:. ]+ %u | (.*)") or line
  return text.without_credentials(string.sub(plain, 1, 300))
end

local function is_fatal(line)
  return any({ '"level":"fatal"', '"level":"panic"', " C | ", "^panic:", "^fatal error:", "^flag", "^invalid value",
               "permanently removed" }, function(pattern) return string.find(line, pattern) end)
end

m.last_error = func {
  summary = "last_error(value) → the line of the server's log that best explains why the member does not work, or nil",
  description = "For a stopped member, only an error that has ended it counts. Its other complaints can be old.",
  call = function(value)
    local said = raw_of(value).log_lines or {}
    local complaints = take(said, #said - 1) -- the last line of the log follows them
    local fatal = filter(complaints, is_fatal)
    -- After a line of zap, Go repeats the message of a panic without its cause.
    local line = find(fatal, function(one) return string.find(one, '^{.*"error":') end) or fatal[#fatal]
    if value.role ~= "stopped" or value.crashed then line = line or complaints[#complaints] end
    if value.crashed then line = line or said[#said] end
    return line and condense(line)
  end,
}

local function describe_age(seconds)
  for _, unit in ipairs { { 86400, " days" }, { 3600, " hours" }, { 60, " minutes" } } do
    if seconds >= 2 * unit[1] then return seconds // unit[1] .. unit[2] end
  end
  return math.max(seconds, 0) .. " s"
end

local function list_evidence(raw, facts)
  local phrases = list{}
  phrases[#phrases + 1] = raw.status_error and "etcdctl says: " .. text.without_credentials(raw.status_error)
  phrases[#phrases + 1] = facts.no_descriptors and raw.descriptors.open .. " of " .. raw.descriptors.limit .. " open files"
  phrases[#phrases + 1] = raw.keys and raw.keys .. text.plural(raw.keys, " key", " keys")
  phrases[#phrases + 1] = facts.log and "log up to entry " .. facts.log.index .. " of term " .. facts.log.term
  phrases[#phrases + 1] = facts.lost_database and "its database is unreadable, but its log can replace it"
  phrases[#phrases + 1] = facts.stale_database and "its database ends at entry " .. raw.applied .. ", before its last .snap file"
  phrases[#phrases + 1] = facts.old_peer and "the member list has its old URL " .. facts.old_peer
  phrases[#phrases + 1] = raw.db_changed and "database changed " .. describe_age(raw.now - raw.db_changed) .. " ago"
  return phrases
end

local function decode_hexadecimal(digits)
  return (string.gsub(digits, "..", function(pair) return string.char(tonumber(pair, 16)) end))
end

-- etcd starts from its newest .snap file, and fails if the database is older. A replay can begin at an older one, if the log
-- still has the entries from there on.
local function add_stale_database(facts, raw)
  local first, is_stale = logs.find_start(raw.log.names), false
  local has_start = first == 0
  for _, name in ipairs(raw.snap_files or {}) do
    local index = tonumber(string.match(name, "(%x+)%.snap$") or "", 16) -- of its last entry
    if index and (index <= raw.applied or contains(raw.snap_files, string.format("%016x.snap.db", index))) then
      has_start, is_stale = has_start or index >= first, false
    elseif index then
      is_stale = true
    end
  end
  facts.stale_database, facts.log_gap = is_stale or nil, is_stale and not has_start or nil
end

local function add_log(facts, value)
  local raw = value.raw
  facts.log = raw.log_end and wal.estimate_position(decode_hexadecimal(raw.log_end.entry), decode_hexadecimal(raw.log_end.state))
  facts.has_whole_log = has_whole_log(value) or nil
  facts.lost_database = not raw.revision and facts.revision ~= nil or nil
  facts.applied = facts.lost_database and 0 or raw.applied
  if value.role == "stopped" and raw.revision and raw.applied and raw.log then add_stale_database(facts, raw) end
end

local function add_members(facts, value)
  local members = read_members(value)
  if not members then return end
  facts.voters, facts.unstarted, facts.stray = etcd.count_voters(value), etcd.count_unstarted(value), etcd.is_stray(value) or nil
  facts.peers, facts.member_ids = list{}, map(members, function(member) return hexadecimal(member.ID) end)
  for _, member in ipairs(members) do facts.peers = concat(facts.peers, member.peerURLs) end
  local own = find(members, function(member) return member.name == value.name end)
  facts.client_url = own and (own.clientURLs or {})[1]
  facts.unconnected = value.raw.connections and facts.voters - 1 - value.raw.connections
end

local function add_origin(facts, value)
  local found = read_origin(value)
  if not found then return end
  facts.member_id, facts.cluster, facts.founded, facts.restored = found.member, found.cluster, found.founded, found.restored
  facts.database = found.database
  facts.born = found.founded or value.raw.log.changed * 1000 + 999
end

-- What the member would do at a start without data. Without initial-cluster, etcd lists only the member itself.
local function add_first_start(facts, raw)
  if raw.starts_as ~= "new" or raw.site_size < 2 then return end
  local has_others = raw.has_discovery or string.find(raw.starts_with or "", ",")
  facts[has_others and "founds_with_others" or "founds_alone"] = true
end

m.read_answer = func {
  summary = "read_answer(value) → the facts about a member, as the runbooks read them in cluster.members[NAME].value",
  description = "The result lacks the bytes of the log, because they can have the values of keys.",
  call = function(value)
    if type(value) ~= "table" or not value.raw then return value end
    local raw, facts = value.raw, copy(value)
    facts.raw, facts.revision, facts.keys, facts.old_peer = nil, etcd.revision(value), raw.keys, raw.old_peer
    add_log(facts, value)
    resources.add_facts(facts, value)
    facts.refuses_writes = value.role == "leader" and (value.nospace or value.corrupt or value.stalled) or nil
    facts.evidence = list_evidence(raw, facts)
    add_members(facts, value)
    add_origin(facts, value)
    add_first_start(facts, raw)
    facts.lacks = needs.list_lacks(value, facts.peers)
    facts.keeps_revision = not raw.can_bump and value.role ~= "leader" and value.role ~= "follower" or nil
    local said = etcd.last_error(value)
    if value.crashed then facts.reason = "its log ends with: " .. (said or "nothing") else facts.last_error = said end
    facts.reason = raw.ending or facts.reason
    -- The kubelet starts a pod again and again, so a fatal line in its newest log is that of a start.
    if value.layout == "kubeadm" and value.last_stop == "crash" and said then facts.has_failed_start = true end
    facts.failing_risks = value.role == "alone" and list{ "peer-port" } or nil
    facts.started_by = value.role == "stopped" and "etcd/start" or nil
    return facts
  end,
}

return m
