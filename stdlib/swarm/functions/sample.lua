-- Chooses the workers and services that stand for all others in the exploration of a plan (see interp/plan/explore/sample.h).
--
-- The *kind* of a worker or a service has every fact that a shipped rule, event or runbook reads from it, except its names. The
-- sample has the first and the last few of each kind, because a step can go through a list from either end. A new rule that reads
-- another fact must add this fact to the kind.

local health, placement = library "swarm/health", library "swarm/placement"

local few_services, few_workers = 8, 12 -- smaller swarms are explored as they are
local planned_workers = 3 -- at each end of the list

-- Adds a name to the list of its kind.
local function add(kinds, kind, name)
  local names = kinds[kind] or {}
  kinds[kind], names[#names + 1] = names, name
end

local function keep_ends(kept, names, n)
  for i = 1, math.min(n, #names) do kept[names[i]], kept[names[#names + 1 - i]] = true, true end
end

-- → the kind of a service, and the ID of its node with the most tasks. step: the step of the plan that names the service, or nil
local function describe_service(s, name, step)
  local service = s.services[name]
  local spread, busiest, most = service.spread or {}, nil, 0
  for id, n in pairs(service.mode == "replicated" and spread or {}) do
    if n > most then busiest, most = id, n end
  end
  local kind = (step or "") .. " " .. service.mode .. (service.local_volume and " volume" or "") ..
    (most > 1 and " crowded" or "") .. (step and most > 1 and swarm.is_spread_unevenly(s, name) and " uneven" or "") ..
    (service.running == 0 and " idle" or "") .. (placement.lacks_node(s, service, true) and " homeless" or "")
  if service.constraints then kind = kind .. (placement.needs_worker(service) and " workers" or " constraints") end
  if service.problems or service.update or service.running < service.desired then
    local causes = {}
    for _, p in ipairs(health.problems(service)) do causes[p.kind] = true end
    kind = kind .. " " .. health.judge(service) .. (service.running < service.desired and " short" or "") ..
      (health.lacks_tasks(service) and " lacking " or " ") .. table.concat(keys(causes), " ")
  end
  return kind, busiest
end

-- The ID of the usable node with the fewest tasks of a service. Without this node, an uneven service can look even.
local function find_idlest_node(s, service)
  local spread, idlest, least = service.spread or {}, nil, math.huge
  for _, id in ipairs(health.usable_nodes(s).ids) do
    if (spread[id] or 0) < least then idlest, least = id, spread[id] or 0 end
  end
  return idlest
end

local engine_facts = { "answers", "refuses", "local_state", "control", "swarm_dir", "key_locked", "cluster_id", "joined_through" }
local record_facts = { "role", "in_raft", "state", "availability", "ghost" }

local function describe(parts, record, facts)
  for _, key in ipairs(record and facts or {}) do parts[#parts + 1] = tostring((seen(record, key))) end
  parts[#parts + 1] = "|"
end

-- The machines of a swarm: a list of { name, id, kind }. A machine has an engine, a record, or both. Managers have no kind.
local function list_machines(s, loads, targets, attested)
  local r, has_engine = {}, {}
  local function add_machine(name, e, id)
    local n, parts = id and s.nodes[id], { targets[name] or targets[id or ""] or "", loads[id or ""] or "" }
    if attested[name] then parts[#parts + 1] = "attested" end
    describe(parts, e, engine_facts)
    describe(parts, n, record_facts)
    if e then parts[#parts + 1] = (e.error and "error " or "") .. tostring(e.address == e.site_address) end
    local is_manager = e and (e.control or e.local_state == "locked") or n and (n.role == "manager" or n.in_raft)
    r[#r + 1] = { name = name, id = id, kind = not is_manager and table.concat(parts, " ") or nil, is_planned = parts[1] ~= "" }
  end
  for id, n in pairs(s.nodes) do
    local e = n.name and not has_engine[n.name] and not n.ghost and s.engines[n.name] or nil
    if e then has_engine[n.name] = true end
    add_machine(lib.label(n, id), e, id)
  end
  for name, e in pairs(s.engines) do
    if not has_engine[name] then add_machine(name, e, e.node_id) end
  end
  return sorted(r, "name")
end

-- Adds the names and IDs of the machines of the sample to `kept`, which has the machines that must stay.
local function choose_machines(s, machines, kept)
  local kinds, planned = {}, {}
  for _, m in pairs(s.managers) do kept[m.name or ""] = true end
  for _, names in pairs(s.clones or {}) do keep_ends(kept, names, #names) end
  for _, m in ipairs(machines) do
    if m.kind then add(kinds, m.kind, m.name) end
    if m.kind and m.is_planned then planned[m.kind] = true end
    if not m.kind or #machines <= few_workers or kept[m.id or ""] then kept[m.name] = true end
  end
  for kind, names in pairs(kinds) do keep_ends(kept, names, planned[kind] and planned_workers or 1) end
  for _, m in ipairs(machines) do
    if m.id and kept[m.name] then kept[m.id] = true end
  end
end

-- The services by kind, their busiest nodes, and what each node runs: "data" (tasks with local volumes) or "tasks".
local function sort_services(s, targets)
  local kinds, busiest, loads = {}, {}, {}
  for name, service in pairs(seen(s, "services") or {}) do
    local kind
    kind, busiest[name] = describe_service(s, name, targets[name])
    add(kinds, kind, name)
    for id in pairs(service.spread or {}) do loads[id] = service.local_volume and "data" or loads[id] or "tasks" end
  end
  return kinds, busiest, loads
end

-- A machine of the sample keeps a task of each kind that it runs. The steps of a plan only need the ends of their own list.
local function add_tasks_of_machines(services, kinds, targets, kept)
  for _, names in pairs(kinds) do
    local has_task = {}
    for _, name in ipairs(targets[names[1]] and {} or names) do
      for id in pairs(services[name].spread or {}) do
        if kept[id] and not has_task[id] then has_task[id], kept[name] = true, true end
      end
    end
  end
end

local function pick(all, kept, left_out)
  local r = {}
  for _, key in ipairs(keys(all)) do
    if kept[key] then r[key] = copy(all[key]) else left_out[key] = true end
  end
  return r
end

-- A copy of one swarm with only the names in `kept`. The services keep their numbers of tasks.
local function reduce(s, kept, left_out)
  local r = {}
  for _, key in ipairs(keys(s)) do
    local value, why = seen(s, key)
    if why then
      r[key] = unobserved(why)
    elseif key == "others" then
      r[key] = map(value, function(other) return reduce(other, kept, left_out) end)
    else
      r[key] = (key == "nodes" or key == "engines" or key == "services") and pick(value, kept, left_out) or copy(value)
    end
  end
  for _, service in pairs(seen(r, "services") and r.services or {}) do
    service.spread = service.spread and filter(service.spread, function(_, id) return kept[id] end)
    service.unsuitable_nodes = nil
  end
  return r
end

return func {
  summary = "sample(state, inputs, targets, attested, after) → {state, left_out}: the swarm with a few workers and " ..
    "services of each kind, for the exploration; nil for a small swarm",
  call = function(state, inputs, targets, attested, after)
    local s, kept, left_out = state.swarm, {}, {}
    local services = seen(s, "services") or {}
    if count(services) <= few_services and math.max(count(s.engines), count(s.nodes)) <= few_workers then return nil end
    for _, value in pairs(inputs) do
      if type(value) == "string" then kept[value] = true end
    end
    -- The rules count managers, so no new manager can stand for another one.
    for _, m in pairs(after and after.managers or {}) do kept[m.name or ""] = true end
    local kinds, busiest, loads = sort_services(s, targets)
    for _, names in pairs(kinds) do
      keep_ends(kept, names, count(services) <= few_services and #names or 1)
      for _, name in ipairs { names[1], names[#names] } do
        kept[busiest[name] or ""] = true
        if targets[name] and swarm.is_spread_unevenly(s, name) then kept[find_idlest_node(s, services[name])] = true end
      end
    end
    for _, other in pairs(s.others or {}) do
      for _, names in pairs((sort_services(other, targets))) do keep_ends(kept, names, 1) end
    end
    local machines = list_machines(s, loads, targets, attested)
    -- they name workers, too
    for _, m in ipairs((seen(state, "ucp") or seen(state, "dtr")) and machines or {}) do kept[m.name] = true end
    choose_machines(s, machines, kept)
    add_tasks_of_machines(services, kinds, targets, kept)
    local r = reduce(s, kept, left_out)
    for _, m in ipairs(machines) do left_out[m.name] = not kept[m.name] or nil end
    r.is_sample = true
    return { state = r, left_out = left_out }
  end,
}
