-- Describes DTR for HTML pages. The state can come from the journal of an older release.

-- Returns the state of a replica. The optional second result replaces the default label of this state.
local function replica_state(r)
  if r.volumes == "absent" then return "faulty", "no volumes" end
  if not r.answers then return "silent" end
  if r.volumes == "corrupt" then return "faulty", "corrupt" end
  if r.stopped then return "faulty", "stopped" end
  if #r.members == 0 then return "faulty", "not counted" end
  if r.health == "healthy" then return "up", "healthy" end
  if r.health == "unhealthy" then return "faulty", "unhealthy" end
  return "unknown"
end

local function add_replica(d, group, id)
  local r = d.replicas[id]
  local state, label = replica_state(r)
  group.members[#group.members + 1] = { name = lib.label(r, id), id = id, address = r.node and id, state = state, label = label }
end

-- The groups of the running replicas (see lib.lua). A replica can belong to several groups, but is drawn only once. If possible, it is drawn in a group with a
-- majority.
local function running_groups(d, drawn)
  local v, groups = lib.view(d), list{}
  local one, other = lib.rivals(d, v)
  local _, holder = lib.holder(d, v)
  local order = one and list{ one, other } or list{ holder }
  for i = 1, v.n do order[#order + 1] = i end
  for _, i in ipairs(order) do
    local r = d.replicas[v.ids[i]]
    if v.mates[i] ~= 0 and not drawn[v.ids[i]] then
      local needed = one and lib.needed(r) or quorum(#r.members)
      -- quorate assumes that all replicas of a minority are unhealthy, so the drawing counts the running replicas.
      local available = (one or v.alive[i] < needed) and v.alive[i] or v.fit[i]
      local why = needed < quorum(#r.members) and "A majority of the old members is enough until every member knows the new list." or nil
      local group = { members = list{}, side = r.side, lists = r.members,
                      quorum = { held = available >= needed, available = available, voters = #r.members, needed = needed, why = why } }
      for k, id in ipairs(v.ids) do
        if v.mates[i] & (1 << (k - 1)) ~= 0 and not drawn[id] then
          drawn[id] = true
          add_replica(d, group, id)
        end
      end
      groups[#groups + 1] = group
    end
  end
  return groups, one ~= nil
end

local function all_groups(d)
  local drawn, rest = {}, {}
  local groups, is_split = running_groups(d, drawn)
  local held, why = seen(d.quorum, "held")
  groups[1] = groups[1] or { members = list{} }
  if #groups == 1 then
    groups[1].quorum = { held = held, available = seen(d.quorum, "healthy"), voters = seen(d.quorum, "voters"), needed = seen(d.quorum, "needed"),
                         why = why or seen(d.quorum, "why") }
  elseif held == nil and not is_split then
    for _, group in ipairs(groups) do group.quorum = { why = why } end
  end
  for id, r in pairs(d.replicas) do
    if not drawn[id] then
      local group = find(groups, function(g) return not g.lists or (contains(g.lists, id) and (not d.cut or g.side == r.side)) end)
      if not group then
        local key = d.cut and r.side or ""
        rest[key] = rest[key] or { members = list{}, side = r.side, title = "Other replicas" }
        group = rest[key]
      end
      add_replica(d, group, id)
    end
  end
  for _, group in pairs(rest) do groups[#groups + 1] = group end
  return groups, is_split
end

return func {
  summary = "drawing(dtr) → the groups of the replicas with their quorums, for HTML pages",
  call = function(d)
    local installed, why = seen(d, "installed")
    if next(d.replicas) == nil then
      return { title = "DTR", notes = list{ installed == nil and why and "It is not known whether DTR is installed: " .. why or "No replica was found" } }
    end
    local groups, is_split = all_groups(d)
    local drawn = list{}
    for i, g in ipairs(groups) do
      local above = groups[i - 1]
      local is_cut = d.cut and above and above.side and g.side and above.side ~= g.side
      drawn[i] = { members = sorted(g.members, "name"), quorum = g.quorum,
                   title = d.cut and not g.side and "The side of the network cut is not known" or g.title,
                   cut = is_cut and "network cut" or above and g.quorum and "separate group" or nil }
    end
    return { title = "DTR", unit = "replica", backup = { runbook = "dtr/backup", inputs = { file = "FILE" } },
      groups = drawn, split = is_split }
  end,
}
