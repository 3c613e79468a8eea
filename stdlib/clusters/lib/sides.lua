-- A choice between members: what each of them has, and which one comes first.

local members, memory, text = library "clusters/members", library "clusters/memory", library "common/text"
local lib = {}

-- The answer of the cluster's reading `own_data`, which has the facts that are too slow for each look. It can be empty.
local function read_own_data(c, name)
  local answer = seen((c.state or {}).own_data or {}, name)
  local value = answer and answer.ok and seen(answer, "value")
  return type(value) == "table" and value or {}
end

-- `restores` in the leader's answer to the cluster's reading `backups`, which describes a backup with data.
function lib.find_backup(c)
  local answer = seen((c.state or {}).backups or {}, c.leader)
  local value = answer and answer.ok and seen(answer, "value")
  return type(value) == "table" and value.restores or nil
end

-- The last position that both members have, or nil.
local function find_parting(c, m, other)
  if m.history ~= other.history then return members.find_fork(m, other) end
  return not members.are_rivals(c, m, other) and other.position or nil
end

-- The commits of the member that another one of `names` lacks, as { count, at_least, last }. nil: they are not counted.
local function count_written(c, name, names)
  local read = read_own_data(c, name)
  if read.commits then return { count = read.commits, at_least = read.at_least, last = read.last } end
  local m, most = c.members[name], nil
  local commits = m.commits or members.read_commits(m.value)
  for _, other in ipairs(commits and names or {}) do
    local parting = other ~= name and find_parting(c, m, c.members[other])
    if parting then
      local number, is_exact = members.count_after(commits, parting)
      if not most or number > most.count then
        most = { count = number, at_least = not is_exact, last = commits.last }
      end
    end
  end
  return most
end

local function describe_written(own)
  if own.count == 0 and own.at_least then return nil end
  local amount = (own.at_least and "at least " or "") .. own.count .. text.plural(own.count, " commit", " commits")
  local has_time = own.count > 0 and own.last and own.last ~= ""
  return amount .. " since they parted" .. (has_time and ", the last at " .. own.last or "")
end

local function describe_tables(read)
  if not math.tointeger(read.tables) or not math.tointeger(read.table_bytes) then return nil end
  local rows = read.table_bytes == 0 and " without rows" or " with " .. text.bytes(read.table_bytes) .. " of rows"
  return read.tables .. text.plural(read.tables, " table", " tables") .. rows
end

-- Whether the member has no data, or only empty tables.
function lib.is_bare(c, name) return members.has_no_data(c, c.members[name]) or read_own_data(c, name).table_bytes == 0 end

-- Returns a text such as "82 commits since they parted, the last at 02:14:07, 31 MB", or nil.
function lib.describe(c, name, names)
  local own, phrases = count_written(c, name, names), list{}
  phrases[#phrases + 1] = members.facts(c.members[name]).is_empty == true and "no data of users" or nil
  phrases[#phrases + 1] = own and describe_written(own)
  phrases[#phrases + 1] = not phrases[1] and describe_tables(read_own_data(c, name)) or nil
  phrases[#phrases + 1] = members.evidence_text(c.members[name], read_own_data(c, name).bytes)
  return phrases[1] and table.concat(phrases, ", ")
end

-- The first measure that all these members have, as a function of the name. Different measures cannot be compared.
local function choose_measure(c, names)
  local function count_writes(name) return (count_written(c, name, names) or {}).count end
  local function measure_wal(name)
    local other = #names == 2 and names[names[1] == name and 2 or 1]
    return other and members.measure_wal(c, c.members[name], c.members[other]) or nil
  end
  local function count_keys(name) return tonumber(members.facts(c.members[name]).keys) end
  local function count_bytes(name) return tonumber(members.facts(c.members[name]).data_bytes or read_own_data(c, name).bytes) end
  local function measure_tables(name) return tonumber(read_own_data(c, name).table_bytes) end
  for _, measure in ipairs { count_writes, measure_wal, count_keys, measure_tables, count_bytes } do
    if all(names, measure) then return measure end
  end
  return function() return 0 end
end

-- A server without data comes last. Before it comes a member that a promotion has replaced. Of the others, more data wins.
function lib.order(c, names)
  local measure = choose_measure(c, names)
  return sorted(sorted(names, function(name) return -measure(name) end), function(name)
    return (members.has_no_data(c, c.members[name]) and 2 or 0) + (memory.is_replaced(c.members[name]) and 1 or 0)
  end)
end

-- Returns a text such as " (200 keys), which a run has promoted", or "".
function lib.suffix(c, name, names)
  local data = lib.describe(c, name, names)
  local unreplaced = filter(names, function(other) return not memory.is_replaced(c.members[other]) end)
  local past = ""
  if not contains(unreplaced, name) then
    past = ", which a failover has replaced"
  elseif #unreplaced == 1 and #names > 1 and c.members[name].role == "leading" then
    past = ", which a run has promoted"
  end
  return (data and " (" .. data .. ")" or "") .. past
end

-- A fix for each member that can stay. `input` is the input of the runbook that names this member.
function lib.choices(c, names, runbook, input)
  return map(lib.order(c, names), function(name)
    return { runbook = runbook, inputs = { [input] = name }, advice = "To keep " .. name .. lib.suffix(c, name, names) }
  end)
end

-- Returns a sentence if these members, by default all, have different IDs in `value.database`. Otherwise nil.
function lib.describe_databases(c, names)
  local groups, by_id = list{}, {}
  for _, name in ipairs(lib.order(c, names or sorted(keys(c.members)))) do
    local id = members.facts(c.members[name]).database
    if id and not by_id[id] then
      by_id[id] = { id = id, names = list{} }
      groups[#groups + 1] = by_id[id]
    end
    if id then by_id[id].names[#by_id[id].names + 1] = name end
  end
  if not groups[2] then return nil end
  local others = map(filter(groups, function(group) return group ~= groups[1] end), function(group)
    local is_empty = all(group.names, function(name) return members.has_no_data(c, c.members[name]) end)
    return members.subject(sorted(group.names), "has", "have") .. " another database" ..
      (is_empty and ", which is empty" or "") .. " (ID " .. tostring(group.id) .. ")"
  end)
  local meaning = c.kind == "majority" and "They exchange no writes, as after a recovery or a new installation." or
    "They share no data, as after a new installation."
  return members.subject(sorted(groups[1].names), "has", "have") .. " the database with the ID " .. tostring(groups[1].id) ..
    ". " .. table.concat(others, ", and ") .. ". " .. meaning
end

return lib
