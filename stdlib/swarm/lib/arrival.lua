-- Gives a machine after its join what its former node had: the labels, the availability, and the services that were bound to
-- its node ID. `s` is state.swarm, and `join` has the inputs of swarm.join.

local last_probe, merge, swarm_lib = library "swarm/last_probe", library "merge", library "swarm"
local placement, places, waiting_data = library "swarm/placement", library "swarm/places", library "swarm/waiting_data"
local text = library "common/text"
local lib = {}

local function bare_record(s, join)
  local e = s.engines[join.node] or {}
  return { host = e.host, facts = e.facts, role = join.role or "manager", labels = {}, has_left = join.left }
end

-- `place` can be nil. → { labels, availability, services, rest, notes }. services: those that get the new ID. rest: the place
-- with what must wait for data, or nil
function lib.decide(s, join, place)
  local wanted, old_id = places.complete(join, place), (place or {}).node_id
  local labels, held, waiting = waiting_data.divide(s, join.node, bare_record(s, join), wanted.labels)
  local is_blind, stored = not seen(s, "services"), place or {}
  local function is_stored(_, key) return (stored.held or {})[key] ~= nil end
  if join.left and is_blind then -- the machine has its old disk
    held = filter(wanted.labels or {}, is_stored)
    labels = filter(wanted.labels or {}, function(_, key) return not held[key] end)
  end
  local free, blocked = waiting_data.list_bound(s, join.node, old_id ~= (s.engines[join.node] or {}).node_id and old_id,
    join.left)
  local notes = map(keys(blocked), function(service) return waiting_data.describe_blocked(s, join.node, service) end)
  notes[#notes + 1] = next(held) and waiting_data.describe_held(s, join.node, held, waiting)
  local has_holds, record = notes[1] ~= nil, bare_record(s, join)
  record.labels = labels
  notes[#notes + 1] = old_id and s.engines[join.node] and waiting_data.describe_new_tasks(s, join.node, record) or nil
  local held_ids = is_blind and stored.held_ids or waiting_data.collect_ids(blocked)
  local rest = { node_id = old_id, role = join.role or "manager", labels = held, availability = "active", is_due = false,
                 alive_at = stored.alive_at, held_ids = held_ids,
                 held = map(is_blind and filter(held, is_stored) or held, function() return true end) }
  return { labels = labels, availability = wanted.availability or "active", services = free, notes = notes,
           rest = (has_holds or held_ids) and rest or nil }
end

-- Whether a record lacks the labels or the availability of a decision.
function lib.lacks(decision, record)
  return any(decision.labels, function(value, key) return (record.labels or {})[key] ~= value end) or
    decision.availability ~= "active" and decision.availability ~= record.availability
end

-- The result of `discards`. quorate asks only about a machine that it has seen.
function lib.discards(s, join)
  local e = s.engines[join.node] or {}
  local is_seen = e.local_state == "inactive" and (seen(e, "volumes") or select(2, seen(e, "volumes")))
  if not is_seen or (places.complete(join, places.all(s)[join.node]).availability or "active") ~= "active" then return {} end
  return { [join.node] = waiting_data.describe_empty_start(s, join.node, bare_record(s, join)) }
end

-- For effects. `old`: the swarm before the step.
function lib.predict(s, old, join, id)
  local place, n = places.all(old)[join.node], s.nodes[id]
  local decision = lib.decide(old, join, place)
  n.labels, n.availability = n.labels or {}, decision.availability
  for key, value in pairs(decision.labels) do n.labels[key] = value end
  for _, name in ipairs(decision.services) do
    s.services[name].constraints = placement.rebind(s.services[name].constraints, place.node_id, id)
  end
  placement.predict_home(s, old, id)
  places.predict(s, join.node, decision.rest)
end

-- Each step begins with a probe, so the last one has the swarm before the join.
local function present(join)
  local one = last_probe.get() and merge.state_of_one({ swarm = last_probe.get() }, join)
  return one and one.swarm or { engines = {}, nodes = {}, services = {} }
end

-- The sentences for the plan. At this time, an old record can still have what the place will keep.
function lib.describe(join)
  local s = present(join)
  if (s.engines[join.node] or {}).node_id then return list{} end -- its leave has the note
  local _, old_id = find(s.nodes, function(n) return n.name == join.node end)
  local known = { node = join.node, role = join.role, labels = type(join.labels) == "table" and join.labels or {} }
  local decision = lib.decide(s, known, places.all(s)[join.node] or { node_id = old_id })
  decision.notes[#decision.notes + 1] = decision.services[1] and
    "Binds " .. text.few_names(decision.services) .. " to the new node ID"
  return map(decision.notes, function(note) return note .. "." end)
end

-- For a run. `record`: the node's answer to GET /nodes/ID. The place ends last, so that a repeated call finishes the work.
-- → whether anything was missing
function lib.apply(ctx, join, via, record)
  local engine = ctx.docker(via)
  local stored = places.list_configs(engine, join.node)
  local place = places.newest(stored)
  local decision = lib.decide(present(join), join, place)
  local is_bare = lib.lacks(decision, places.read_record(record))
  if is_bare then
    swarm_lib.update_node(ctx, via, engine, record.ID, function(spec)
      spec.Labels, spec.Availability = spec.Labels or {}, decision.availability
      for key, value in pairs(decision.labels) do spec.Labels[key] = value end
    end)
  end
  for _, name in ipairs(decision.services) do
    library "swarm/objects".update_service(ctx, name, function(spec)
      local own = spec.TaskTemplate.Placement
      own.Constraints = placement.rebind(own.Constraints, place.node_id, record.ID)
    end)
    ctx.log(name .. " has the constraint node.id==" .. record.ID .. " now. Write it into its stack file, too")
  end
  for _, note in ipairs(decision.notes) do ctx.log(note) end
  if decision.rest then
    places.store(ctx, engine, join.node, decision.rest)
  else
    places.delete(engine, stored) -- the finding swarm.kept_place reports a config that is left
  end
  return is_bare or #decision.services > 0
end

return lib
