-- The decisions of postgresql/resolve and postgresql/start: which members are primaries, or could become one.

local sides, text = library "clusters/sides", library "common/text"
local m = {}

m.members_to_stop = func {
  summary = "members_to_stop(cluster, primary, site) → the other primaries, and each member that can have their WAL",
  why = "Two replicas that were promoted at the same position have one history with different WAL. Each member with this " ..
    "history is then doubtful, unless it follows the primary that stays.",
  call = function(cluster, primary, site)
    if not primary then return list{} end
    local function has_same_history(name) return cluster.members[name].history == cluster.members[primary].history end
    local rivals = filter(cluster.leading, function(name) return name ~= primary end)
    local is_ambiguous = any(rivals, has_same_history)
    local doubtful = is_ambiguous and filter(concat(cluster.alone, cluster.down), has_same_history) or list{}
    local foreign = filter(cluster.following, function(name)
      if lib.facts(cluster, name).source == site.nodes[primary].address then return false end
      return is_ambiguous or not has_same_history(name)
    end)
    return concat(doubtful, foreign, rivals)
  end,
}

m.can_replace_primary = func {
  summary = "can_replace_primary(cluster, member) → whether this running replica has a database that the only primary lacks",
  call = function(cluster, name)
    local own, other = lib.facts(cluster, name).database, lib.facts(cluster, cluster.leader).database
    local has_only_data = lib.facts(cluster, cluster.leader).is_empty == true and not lib.facts(cluster, name).is_empty
    return contains(cluster.alone, name or "") and (has_only_data or own ~= nil and other ~= nil and own ~= other)
  end,
}

-- The primaries that a failover has replaced. The list is empty if it has replaced all, because this favours none.
local function list_replaced(cluster)
  local replaced = filter(cluster.leading, function(name) return lib.remembers(cluster.members[name], "replaced") end)
  return #replaced < #cluster.leading and replaced or list{}
end

m.choices_of_primary = func {
  summary = "choices_of_primary(cluster) → a fix for each primary that can stay, with its commits and size, the best first",
  call = function(cluster) return sides.choices(cluster, cluster.leading, "postgresql/resolve", "primary") end,
}

m.describe_rivals = func {
  summary = "describe_rivals(cluster, primary) → what each primary has written since they parted, in words, or an empty text",
  call = function(cluster, primary)
    return trim(table.concat(map(sides.order(cluster, cluster.leading), function(name)
      local data = sides.describe(cluster, name, cluster.leading)
      return data and name .. (name == primary and " stays the primary, and has " or " has ") .. data .. ". " or ""
    end)))
  end,
}

m.advise_choice = func {
  summary = "advise_choice(cluster) → what quorate knows about the choice between several primaries, in words",
  call = function(cluster)
    local replaced = list_replaced(cluster)
    if not replaced[1] then return "quorate cannot tell which primary must stay. Keep the one that your clients use." end
    local others = filter(cluster.leading, function(name) return not contains(replaced, name) end)
    return "A failover has replaced " .. text.few_names(replaced) .. ", so keep " .. table.concat(others, " or ") .. ". " ..
      "Choose --input primary=" .. replaced[1] .. " only if your clients have never moved, because this gives up " ..
      "all writes on " .. text.few_names(others) .. " since the failover."
  end,
}

-- The position up to which two members have the same WAL, or nil. Two promotions at one position give one history.
local function find_parting(a, b)
  local function find_end(member, history) return member.history == history and math.huge or (member.forks or {})[history] end
  local parting
  for _, history in ipairs(concat(keys(a.forks or {}), keys(b.forks or {}))) do
    local own, other = find_end(a, history), find_end(b, history)
    if own and other then parting = math.max(parting or 0, math.min(own, other)) end
  end
  return parting
end

m.find_fork = func {
  summary = "find_fork(cluster, member) → the first position at which this side of a choice has parted from another one, or nil",
  call = function(cluster, name)
    local candidates, earliest = lib.list_sides(cluster), nil
    for _, other in ipairs(contains(candidates, name) and candidates or {}) do
      local own, theirs = cluster.members[name], cluster.members[other]
      local is_apart = other ~= name and (own.role == "leading" or own.history ~= theirs.history)
      local parting = is_apart and find_parting(own, theirs)
      if parting then earliest = math.min(earliest or parting, parting) end
    end
    return earliest
  end,
}

m.first_fenced = func {
  summary = "first_fenced(cluster) → the first member whose machine has a fence, or nil",
  call = function(cluster)
    return lib.select_members(cluster, function(name) return lib.facts(cluster, name).unfenced_by end)[1]
  end,
}

m.member_to_start = func {
  summary = "member_to_start(cluster) → the stopped primary if no member leads, or else the first fenced member, or the primary",
  call = function(cluster)
    local stopped = filter(cluster.down, function(name) return lib.facts(cluster, name).started_by end)
    return not cluster.leading[1] and #stopped == 1 and stopped[1] or postgresql.first_fenced(cluster) or cluster.leader
  end,
}

m.find_newer_replica = func {
  summary = "find_newer_replica(cluster, member) → a replica that is ahead of the readable WAL of this stopped primary, or nil",
  why = "A disk can lose WAL that the server has sent. The primary would then write other WAL at the same positions. " ..
    "A person can still start a fenced primary with unreadable WAL, because it can have commits that a failover would lose.",
  call = function(cluster, node)
    local facts = lib.facts(cluster, node)
    if facts.starts_as ~= "primary" or facts.wal_error and facts.unfenced_by then return nil end
    local own = cluster.members[node]
    -- The position of a clean stop is the beginning of its last record.
    local last = facts.wal and facts.wal.last or own.at_least and own.position
    return last and lib.select_members(cluster, function(name, other)
      return name ~= node and other.history == own.history and (other.position or 0) > last
    end)[1] or nil
  end,
}

m.find_stopped_rival = func {
  summary = "find_stopped_rival(cluster, member) → another stopped primary without a fence beside this stopped primary, or nil",
  call = function(cluster, node)
    local function is_primary(name) return lib.facts(cluster, name).starts_as == "primary" end
    return is_primary(node) and lib.select_members(cluster, function(name, other)
      local is_excluded = lib.facts(cluster, name).unfenced_by or lib.remembers(other, "replaced")
      return name ~= node and is_primary(name) and not is_excluded
    end)[1] or nil
  end,
}

m.may_be_replaced = func {
  summary = "may_be_replaced(cluster, member) → false only if quorate can read that no member was promoted in its place",
  why = "A member that was promoted has another history, also while it is down.",
  call = function(cluster, node)
    local own = node and cluster.members[node] or {}
    if lib.remembers(own, "replaced") then return true end
    if node == cluster.leader then return false end
    return not node or any(cluster.members, function(other, name)
      return other.history == nil or lib.shows_promotion(cluster, name, node)
    end)
  end,
}

m.fix_stopped_primary = func {
  summary = "fix_stopped_primary(cluster, member) → postgresql/reinstate as a fix, if postgresql/start refuses this primary",
  call = function(cluster, node)
    if not lib.facts(cluster, node).started_by or not postgresql.may_be_replaced(cluster, node) then return list{} end
    return { runbook = "postgresql/reinstate", inputs = { node = node }, advice = "To continue with the data of " .. node }
  end,
}

return m
