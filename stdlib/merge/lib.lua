-- Helpers for sites whose engines are in several swarms. `quorate doc merge.lib` prints each helper with the comment above it.
--
-- The probe describes one swarm at the top of state.swarm, and the others under state.swarm.others. The probe puts the swarm with more managers at the top, so
-- after a step, a different swarm can be at the top. For this reason, these helpers identify a swarm by one of its engines.

local swarm = library "swarm"
local lib = {}

-- The parts of the state that each swarm has: the keys of `others` in the schema of the probe.
local parts = { "cluster", "quorum", "managers", "nodes", "services", "places", "gossip_gap", "overlay_traffic",
                "duplicate_addresses" }

-- The sorted names of the managers that report this node as their leader.
function lib.named_by(s, leader)
  return keys(filter(s.engines, function(e) return e.answers and e.control and e.leader == leader end))
end

-- The sorted IDs of the leaders that the managers report. Each swarm with a quorum has one leader.
function lib.leaders(s)
  local r = keys(s.others or {})
  if s.leader then r[#r + 1] = s.leader end
  return sorted(filter(r, function(id) return #lib.named_by(s, id) > 0 end))
end

-- The parts of the state that describe the swarm of this leader.
function lib.part(s, leader) return leader == s.leader and s or s.others[leader] end

local function find_homes(s)
  local r, leaders = {}, {}
  for _, id in ipairs(lib.leaders(s)) do leaders[id] = lib.part(s, id).nodes end
  for name, e in pairs(s.engines) do
    if e.answers and e.node_id and e.control then
      r[name] = e.leader and leaders[e.leader] and e.leader
    elseif e.answers and e.node_id then
      local n = 0
      for id, nodes in pairs(leaders) do
        local record = nodes[e.node_id]
        if record and record.state == "ready" then n, r[name] = n + 1, id end
      end
      if n ~= 1 then r[name] = nil end
    end
  end
  return r
end

-- The swarms of the engines: { [name] = ID of the leader }. Engines whose swarm is not known are left out. The state has no leader for a worker, so quorate
-- assigns the worker to the swarm that lists it as ready. quorate assumes that both swarms can list a worker as ready just after the worker has changed its
-- swarm. Then the worker's swarm is not known.
function lib.homes(s) return once(s, find_homes) end

-- The ID of the leader of the swarm that an engine is in, or nil.
function lib.home(s, name) return lib.homes(s)[name] end

-- Pairs each swarm of the state `s` with the same swarm in the earlier state `old`. → a list of { old, new }. Rules need these
-- pairs, because a step can put another swarm at the top of the state.
function lib.counterparts(old, s)
  if not old.others and not s.others then return list{ { old = old, new = s } } end
  local r = list{}
  for _, id in ipairs(lib.leaders(s)) do
    local name = find(lib.named_by(s, id), function(x) return old.engines[x].control and lib.home(old, x) ~= nil end)
    if name then r[#r + 1] = { old = lib.part(old, lib.home(old, name)), new = lib.part(s, id) } end
  end
  return r
end

-- Whether the swarm of the leader `id` still counts a manager of the swarm of `other` as its own member.
local function misses_manager(s, id, other)
  local theirs = lib.named_by(s, other)
  return any(lib.part(s, id).managers, function(m) return not swarm.is_available(m) and contains(theirs, m.name) end)
end

-- The start times of the managers' engines in ascending order, or nil if a time is not known.
local function start_times(s, id)
  local names = lib.named_by(s, id)
  if not all(names, function(name) return s.engines[name].started ~= nil end) then return nil end
  return sorted(map(names, function(name) return s.engines[name].started end))
end

-- The leaders of the stale swarm and of the recovered swarm, or nil. A swarm is stale if the other swarm was forced from it, and
-- all its managers have started later. In contrast, a majority that kept running behind a network partition can have the newest
-- changes.
function lib.stale(s)
  local ids = lib.leaders(s)
  for i, id in ipairs(s.split and #ids == 2 and ids or list{}) do
    local other = ids[3 - i]
    local own, theirs = start_times(s, id), start_times(s, other)
    if own and theirs and own[1] > theirs[1] and misses_manager(s, id, other) and not misses_manager(s, other, id) then return id,
      other end
  end
  return nil
end

-- The swarm of this leader in the form of state.swarm, without the engines of other swarms. Managers without a leader are also left out.
function lib.view(s, leader)
  local _, name = swarm.engine_of(s, leader)
  local r = { leader = leader, leaders = { [leader] = { name = name, named_by = lib.named_by(s, leader) } }, split = false, gone = s.gone }
  for _, key in ipairs(parts) do r[key] = lib.part(s, leader)[key] end
  local homes = lib.homes(s)
  r.engines = filter(s.engines, function(e, name) return homes[name] == leader or homes[name] == nil and not (e.answers and e.control) end)
  return r
end

-- Updates the records of nodes and managers from the state of their engines, as the probe does.
local function refresh(s, part)
  for id, n in pairs(part.nodes) do
    local e = n.name and s.engines[n.name]
    if e and e.answers then n.ghost = e.node_id ~= id and (e.node_id ~= nil or e.local_state == "inactive") end
  end
  for id, m in pairs(part.managers) do
    local e = m.name and s.engines[m.name]
    local own = e ~= nil and e.answers and e.node_id == id
    m.answers, m.members, m.leader = own and e.control, own and keys(e.members) or list{}, own and e.leader or nil
  end
end

-- Writes a changed view back into the state. `leader`: the leader of the view before the change.
local function put_back(s, leader, view)
  local swarms, best = {}, nil
  for _, id in ipairs(lib.leaders(s)) do
    if id ~= leader then swarms[id] = lib.part(s, id) end
  end
  if view.leader then swarms[view.leader] = view end
  for name, e in pairs(view.engines) do s.engines[name] = e end
  local leaders, others = {}, {}
  for id, one in pairs(swarms) do
    refresh(s, one)
    local _, name = swarm.engine_of(s, id)
    leaders[id] = { name = name, named_by = lib.named_by(s, id) }
    others[id] = {}
    for _, key in ipairs(parts) do others[id][key] = one[key] end
    if not best or #leaders[id].named_by > #leaders[best].named_by then best = id end -- as in the probe
  end
  for _, key in ipairs(parts) do s[key] = (best and others[best] or view)[key] end
  if best then others[best] = nil end
  s.leader, s.leaders, s.gone = best, leaders, view.gone
  s.others = next(others) ~= nil and others or nil
  s.split = any(others, function(one) return one.cluster.id == s.cluster.id end)
end

-- Wraps the effect or outcome `fn` of an action, so that `fn` sees only the swarm of the manager `with.via`. Without `via`, `fn` sees the whole state.
function lib.effect_in_one(fn)
  return function(state, with, before)
    if not with.via then return fn(state, with, before) end
    local old = (before or state).swarm
    local leader = lib.home(old, with.via)
    if not leader then return false, "quorate does not know which swarm " .. with.via .. " is in" end
    local s = copy(old)
    local one = { swarm = lib.view(s, leader), attested = state.attested }
    local result, why = fn(one, with)
    if result == false then return false, why end
    put_back(s, leader, one.swarm)
    state.swarm = s
    return result, why
  end
end

-- The state for the read-only functions of an action. The result contains only the swarm of the manager `with.via`, and is nil if this swarm is not known.
-- Without `via`, the result is the whole state.
function lib.state_of_one(state, with)
  if not with.via then return state end
  local leader = lib.home(state.swarm, with.via)
  return leader and { swarm = lib.view(state.swarm, leader), attested = state.attested }
end

-- Limits the `ctx` of an action to the nodes `via` and `node`, so that quorate asks no manager of another swarm. Without `via`, the result is `ctx` itself.
function lib.ctx_of_one(ctx, via, node)
  if not via then return ctx end
  local r = {}
  for name, member in pairs(ctx) do r[name] = member end
  r.nodes = filter(ctx.nodes, function(_, name) return name == via or name == node end)
  return r
end

return lib
