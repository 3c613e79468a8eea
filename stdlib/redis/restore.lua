-- The decisions of redis/backup and redis/restore about the members. A `side` is the answer of scripts/read-side.sh.

local members, text = library "clusters/members", library "common/text"
local m = {}

local mib = 1 << 20

m.reachable_members = func {
  summary = "reachable_members(cluster) → the members that quorate can read: the replicas first, and the primaries last",
  call = function(cluster)
    local stopped = filter(cluster.down, function(name) return not cluster.members[name].unreachable end)
    return concat(stopped, cluster.alone, cluster.following, cluster.leading)
  end,
}

m.member_to_restore = func {
  summary = "member_to_restore(cluster) → the primary, or else the last primary, or else any member that quorate can read",
  call = function(cluster)
    return cluster.leading[1] or lib.last_primary(cluster) or redis.reachable_members(cluster)[1]
  end,
}

m.side_of = func {
  summary = "side_of(readings, member) → the answer of scripts/read-side.sh, or a table with only the `obstacle`",
  call = function(readings, name)
    local answer = name and seen(readings or {}, name)
    local value = answer and answer.ok and seen(answer, "value")
    if value or not name then return value or {} end
    local reason = answer and lines(answer.stderr or "")[1]
    return { obstacle = "quorate could not read its memory and its files" .. (reason and ": " .. reason or ". Try again.") }
  end,
}

-- A stopped member has data unless quorate has seen that its files are missing or damaged.
local function has_usable_data(cluster, readings, name)
  local member = cluster.members[name]
  if members.is_empty(cluster, member) then return false end
  return member.role ~= "down" or lib.facts(cluster, name).file_bytes ~= 0 and not redis.side_of(readings, name).damaged
end

m.better_sources = func {
  summary = "better_sources(cluster, readings, discarded) → the members whose data a repair should use instead of a backup",
  why = "Beside a primary with data, a restore is the operator's own wish, and --discard guards it.",
  call = function(cluster, readings, discarded)
    local holders = filter(redis.reachable_members(cluster), function(name) return has_usable_data(cluster, readings, name) end)
    local has_working_primary = any(cluster.leading, function(name) return contains(holders, name) end)
    if has_working_primary or all(holders, function(name) return contains(discarded, name) end) then return list{} end
    return sorted(holders)
  end,
}

m.describe_sources = func {
  summary = "describe_sources(cluster, names) → the refusal of a restore, because these members have data",
  call = function(cluster, names)
    local losers = members.names(cluster, function(member) return not members.is_empty(cluster, member) end)
    return text.names(names) .. text.plural(#names, " has", " have") .. " data, which can be newer than the backup. To keep " ..
      "it, run diagnose. To give it up, add --discard " .. table.concat(losers, ",") .. "."
  end,
}

m.explain_lack_of_room = func {
  summary = "explain_lack_of_room(cluster, member, bytes) → the refusal if its data folder cannot take these bytes, or nil",
  why = "A running server needs a fifth of its disk. A stopped server has nothing to lose.",
  call = function(cluster, name, bytes)
    local facts = lib.facts(cluster, name)
    local is_running = name ~= nil and cluster.members[name].role ~= "down"
    local room = is_running and facts.spare_bytes or facts.free
    if not room or bytes <= room then return nil end
    return "The data folder of " .. name .. " has room for " .. room // mib .. " MiB" ..
      (is_running and " beside the running server" or "") .. ", but this run needs " .. bytes // mib + 1 ..
      " MiB. Free space there, for example old copies before-RUN."
  end,
}

m.bytes_to_restore = func {
  summary = "bytes_to_restore(backup, side) → the room for the file, for the append-only files, or for a last snapshot",
  call = function(backup, side) return (backup.bytes or 0) + (side.has_log and backup.bytes or side.snapshot_bytes or 0) end,
}

m.explain_lack_of_memory = func {
  summary = "explain_lack_of_memory(cluster, member, backup, side) → the refusal of a side server beside Redis, or nil",
  call = function(cluster, name, backup, side)
    if not side.spare_memory or cluster.members[name].role == "down" then return nil end
    if (backup.memory or 0) <= side.spare_memory then return nil end
    return "The side server needs " .. backup.memory // mib + 1 .. " MiB of memory, but " .. name .. " can spare only " ..
      math.max(0, side.spare_memory) // mib .. " MiB beside Redis. Free memory there, or stop Redis first, or choose " ..
      "another member with --input node=NODE."
  end,
}

m.find_restore_obstacle = func {
  summary = "find_restore_obstacle(cluster, member) → why a member cannot stop, or this one cannot become the primary, or nil",
  call = function(cluster, name)
    for _, other in ipairs(redis.reachable_members(cluster)) do
      if lib.problems(cluster, other).unit then return lib.problems(cluster, other).unit end
    end
    return lib.problems(cluster, name).role or lib.problems(cluster, name).disk
  end,
}

return m
