-- Finds the managers that are cut off from each other. Only the library itself uses these functions.

local internal = {}

-- A manager that answers quorate is not lost, even if the leader cannot reach it. Only the connection between this manager and the leader is broken.
internal.broken_links = func {
  summary = "broken_links(swarm) → one line for each manager that answers quorate, but is cut off from the leader",
  call = function(s)
    local lines, leader = list{}, not s.split and s.managers[s.leader]
    for name, e in pairs(leader and s.engines or {}) do
      local m = e.answers and e.control and e.node_id and s.managers[e.node_id]
      if m and e.node_id ~= s.leader and m.reachability == "unreachable" then
        lines[#lines + 1] = name .. " answers quorate, but the leader cannot reach it. To reconnect it, repair the network between " .. lib.label(leader, s.leader) .. " and " .. name ..
          " (" .. tostring(m.addr) .. ")"
      end
    end
    return sorted(lines)
  end,
}

local most = 60 -- maximum number of managers in a bit mask. Further managers are ignored, because an integer has only 64 bits

local function bits(mask)
  local n = 0
  while mask ~= 0 do
    mask = mask & (mask - 1)
    n = n + 1
  end
  return n
end

local function work_out(s)
  local ids, names, members, clusters, n = {}, {}, {}, {}, 0
  for name, e in pairs(s.engines) do
    local believes = e.members
    if e.answers and e.control and e.node_id and believes and believes[e.node_id] and n < most then
      n = n + 1
      ids[n], names[n], members[n] = e.node_id, name, believes
      clusters[n] = e.cluster_id or s.others and s.managers[e.node_id] and s.cluster.id -- after the event managers_return, a manager has no cluster ID
    end
  end
  local v = { n = n, ids = ids, names = names, mates = {}, deciding = {} }
  for i = 1, n do
    local mask, own, id = 0, members[i], ids[i]
    for j = 1, n do
      if own[ids[j]] and members[j][id] then mask = mask | (1 << (j - 1)) end
    end
    v.mates[i], v.deciding[i] = mask, bits(mask) >= quorum(count(own))
  end
  for i = 1, n do
    for j = i + 1, n do
      local one_id = not clusters[i] or not clusters[j] or clusters[i] == clusters[j]
      if one_id and v.deciding[i] and v.deciding[j] and v.mates[i] & v.mates[j] == 0 then
        v.one, v.other = i, j
        return v
      end
    end
  end
  return v
end

-- Finds the groups of managers that can have a quorum. Two managers are in one group if each counts the other as a member. A group has a quorum if it contains
-- a majority of the members that its managers list. The planner computes the groups for each explored state, so a group is stored as a bit mask for speed. In
-- the result, `ids` and `names` list the node IDs and names of the managers. `mates` lists the group of each manager, and `deciding` lists whether this group
-- has a quorum.
internal.manager_groups = func {
  summary = "manager_groups(swarm) → {n, ids, names, mates, deciding, one, other} of the managers that answer. If two separate groups both have a quorum, `one` and `other` are the indices of a manager in each group",
  call = function(s) return once(s, work_out) end, -- later calls return the same table, so callers must not change it
}

return internal
