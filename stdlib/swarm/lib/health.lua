-- The judgement of a service in state.swarm.services. Findings, capabilities, rules, waits and postconditions all use it.
--
-- The state stores the evidence and not the judgement, so that the judgement follows each change that an effect or an event
-- makes.

local health = {}

local no_problems = list{}

-- The judgement for each kind of problem that is a fault. lib/tasks.lua finds these problems.
local faults = { loop = "restarting", node = "unplaceable", address = "unplaceable", stuck = "unplaceable", image = "rejected",
                 mount = "rejected", overlap = "rejected", port = "rejected", rejected = "rejected", failure = "failed",
                 ended = "failed", blocked = "rejected",
                 hanging = "starting", stalled = "updating" }
local updates = { paused = "paused", rollback_paused = "paused", updating = "updating", rollback_started = "updating" }

-- The number of tasks that neither run nor have finished their work.
local function count_missing(service)
  if service.mode == "job" then return (service.completions or 0) - (service.completed or 0) end
  return service.desired - service.running - (service.completed or 0)
end

-- The problems that apply now. After a prediction, the problems of missing tasks can be out of date.
function health.problems(service)
  local problems = service.problems or no_problems
  if #problems == 0 or count_missing(service) > 0 then return problems end
  return filter(problems, function(p) return p.tasks == 0 end)
end

function health.is_fault(problem) return faults[problem.kind] ~= nil end

-- The problems to show to a person. A fault hides tasks that are only starting, an update that only waits for this fault, and a
-- rollback that had ended before the fault began.
function health.causes(service)
  local problems = health.problems(service)
  local fault = find(problems, health.is_fault)
  if not fault then return problems end
  local function is_unrelated(update)
    local ended, began = swarm.parse_time(update.since), swarm.parse_time(fault.since)
    return service.update == "updating" or service.update == "rollback_completed" and ended and began and ended < began
  end
  return filter(problems, function(p) return health.is_fault(p) or p.kind == "update" and not is_unrelated(p) end)
end

-- Whether a global service has no task at all, although nodes seem to fit. quorate then does not know how many tasks it needs.
function health.is_taskless(service)
  return service.running == 0 and any(service.problems or no_problems, function(p) return p.kind == "taskless" end)
end

-- → the judgement, and whether it is a fault. The judgement is one of healthy, finished, starting, updating, paused, rolled_back,
-- restarting, unplaceable, rejected, failed and unknown.
function health.judge(service)
  local missing, update, cause, is_rolled_back = count_missing(service), updates[service.update or ""], nil, false
  local unexplained = service.mode ~= "job" and missing or 0
  for _, p in ipairs(health.problems(service)) do
    cause = cause or faults[p.kind]
    if p.kind == "starting" then unexplained = unexplained - p.tasks end
    if p.kind == "update" then is_rolled_back = service.update == "rollback_completed" end
  end
  if update == "paused" then return update, cause ~= nil or missing > 0 end
  if cause then return cause, true end
  if update then return update, false end
  if unexplained > 0 then return "unknown", true end
  if missing > 0 and service.mode ~= "job" then return "starting", false end
  if health.is_taskless(service) then return "unknown", false end
  if is_rolled_back then return "rolled_back", false end
  local is_done = missing <= 0 and (service.completed or 0) > 0 and (service.mode == "job" or service.running == 0)
  return is_done and "finished" or "healthy", false
end

function health.is_looping(service)
  return service.problems ~= nil and any(health.problems(service), function(p) return p.kind == "loop" end)
end

-- Whether a wait for the tasks of this service must continue. A job can run for hours, so no wait includes jobs.
function health.lacks_tasks(service)
  if service.mode == "job" then return false end
  if service.running < service.desired and count_missing(service) > 0 then return true end
  return health.is_looping(service)
end

-- A text such as "web 3/4".
function health.count_label(name, service)
  if service.mode == "job" then return name .. " " .. (service.completed or 0) .. "/" .. (service.completions or 0) end
  return name .. " " .. service.running .. "/" .. service.desired
end

local function survey(services)
  local r = { lacking = list{}, faulty = list{}, notable = list{} }
  for name, service in pairs(services) do
    if service.problems or service.update or service.running < service.desired then
      local judgement, is_fault = health.judge(service)
      if health.lacks_tasks(service) then r.lacking[#r.lacking + 1] = name end
      if is_fault then r.faulty[#r.faulty + 1] = name end
      if judgement ~= "healthy" and judgement ~= "finished" then r.notable[#r.notable + 1] = name end
    end
  end
  return r
end

-- The sorted names of the services that lack tasks (`lacking`), that have a fault (`faulty`), and that are neither healthy nor
-- finished (`notable`). Later calls return the same table, so callers must not change it.
function health.survey(s) return once(s.services, survey) end

-- Texts such as "web 3/4". If the numbers show no problem, the text has the judgement: "web 1/1 (restarting)".
function health.labels(s, names)
  return map(names, function(name)
    local service = s.services[name]
    return health.count_label(name, service) .. (count_missing(service) <= 0 and " (" .. health.judge(service) .. ")" or "")
  end)
end

-- Whether a restart would stop tasks that have data on their node. The swarm can then start these tasks on other nodes.
function health.risks_data(service) return service.local_volume == true and service.mode == "replicated" and
  service.running > 0 end

-- A restart would continue a paused update, although the cause of the pause may still exist.
local function has_problem(service, kinds)
  return health.lacks_tasks(service) and updates[service.update or ""] ~= "paused" and
         any(health.problems(service), function(p) return kinds[p.kind] end)
end

function health.can_restart(service) return has_problem(service, { stuck = true, ended = true }) end

-- Whether quorate restarts the service although the user has not named it.
function health.is_stuck(service) return has_problem(service, { stuck = true }) and not health.risks_data(service) end

local function list_usable(nodes)
  local r = { ids = list{}, has = {} }
  for id, n in pairs(nodes) do
    if n.state == "ready" and n.availability == "active" then r.ids[#r.ids + 1], r.has[id] = id, true end
  end
  return r
end

-- The nodes that get new tasks: { ids = their sorted IDs, has = { [ID] = true } }. Callers must not change the result.
function health.usable_nodes(s) return once(s.nodes, list_usable) end

-- The sorted IDs of the usable nodes that a prediction gives to a service. The state has only the number of the unsuitable nodes.
-- So the list has the nodes with tasks of the service, and then the first of the other nodes.
function health.suitable_nodes(s, service)
  local usable = health.usable_nodes(s)
  if not service.unsuitable_nodes then return usable.ids end
  local r = filter(keys(service.spread or {}), function(id) return usable.has[id] end)
  for _, id in ipairs(usable.ids) do
    if #r >= #usable.ids - service.unsuitable_nodes then break end
    if not (service.spread or {})[id] then r[#r + 1] = id end
  end
  return sorted(r)
end

return health
