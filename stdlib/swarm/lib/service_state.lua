-- Builds state.swarm.services from the answers of a manager, for the probe swarm.cluster.

local swarm_lib, tasks_of, rollbacks = library "swarm", library "swarm/tasks", library "swarm/rollbacks"
local scheduler, subnets, volumes = library "swarm/scheduler", library "swarm/subnets", library "swarm/volumes"
local lib = {}

local apart = 3 -- seconds between two attempts to list the services
-- Limits for the questions about tasks that do not start. A fault of many nodes needs only a few examples.
local most_nodes, most_requests = 5, 40
local node_timeout = 5 -- seconds. An engine that hangs in the start of a container can also hang in these requests

-- Why a task does not run, or nil if it runs or ended normally.
local function why_waiting(task)
  local status = task.Status
  local text = status.Err ~= "" and status.Err or nil
  if task.DesiredState ~= "running" then return (status.State == "failed" or status.State == "rejected") and text or nil end
  if status.State == "running" then return nil end
  return text or status.State == "new" and "waiting for resources such as a network address" or "in the state " .. tostring(status.State)
end

-- The engine's own words for the tasks that should run, but do not. If these tasks give no reason, the list has the newest error.
local function reasons(tasks)
  local counts, newest = {}, nil
  for _, t in ipairs(tasks) do
    local why = why_waiting(t)
    if why and t.DesiredState == "running" then
      counts[why] = (counts[why] or 0) + 1
    elseif why and (not newest or tostring(t.Status.Timestamp) > tostring(newest.Status.Timestamp)) then
      newest = t
    end
  end
  local r = map(keys(counts), function(why) return counts[why] .. (counts[why] == 1 and " task: " or " tasks: ") .. why end)
  return #r == 0 and newest and list{ "the last failed task: " .. newest.Status.Err } or take(sorted(r), 3)
end

-- Adds a service to `last_services` in the records of nodes that are down. The last reported state of a task on a lost node stays
-- "running" (seen on Docker Engine 20.10.24).
local function add_last_service(nodes, name, tasks)
  for _, t in ipairs(tasks) do
    local n = t.NodeID and nodes[t.NodeID]
    if n and n.state == "down" and t.Status.State == "running" then
      n.last_services = n.last_services or list{}
      if n.last_services[#n.last_services] ~= name then n.last_services[#n.last_services + 1] = name end
    end
  end
end

-- Whether the paused update of a service is a forced update with the same image.
local function is_restart_paused(service)
  local old, new = (service.PreviousSpec or {}).TaskTemplate, service.Spec.TaskTemplate or {}
  return (service.UpdateStatus or {}).State == "paused" and old ~= nil and (new.ForceUpdate or 0) > (old.ForceUpdate or 0) and
         (new.ContainerSpec or {}).Image == (old.ContainerSpec or {}).Image
end

-- The engine's ServiceStatus is not used, because it also counts tasks on nodes that are down (seen on Docker Engine 20.10.24).
local function describe(view, service)
  local mode, template = service.Spec.Mode or {}, service.Spec.TaskTemplate or {}
  local placement, found = template.Placement or {}, tasks_of.examine(view, service.ID)
  local r = { id = service.ID, mode = mode.Replicated and "replicated" or mode.Global and "global" or "job",
              desired = found.desired,
              running = found.running, completed = found.completed > 0 and found.completed or nil, spread = found.spread,
              problems = #found.problems > 0 and found.problems or nil, local_volume = #scheduler.local_volumes(service) > 0,
              constrained = #(placement.Constraints or {}) + #(placement.Preferences or {}) > 0,
              constraints = #(placement.Constraints or {}) > 0 and copy(placement.Constraints) or nil,
              overlay = #(template.Networks or service.Spec.Networks or {}) > 0 or subnets.uses_ingress(service),
              force_update = template.ForceUpdate or 0, update = service.UpdateStatus and service.UpdateStatus.State or nil }
  local condition = found.completed > 0 and r.mode ~= "job" and (template.RestartPolicy or {}).Condition
  r.may_be_server = condition == "on-failure" or condition == "none" and r.running > 0 or nil
  r.may_stay_down = r.mode ~= "job" and contains({ "none", "on-failure" }, (template.RestartPolicy or {}).Condition or "") or nil
  r.restart_paused = is_restart_paused(service) or nil
  if r.mode == "job" then -- expressions such as `running >= desired` must stay true for a job that has completed
    r.completions, r.desired, r.running, r.spread = r.desired, 0, 0, {}
  elseif r.running + found.completed < r.desired then
    r.waiting = reasons(view.tasks[service.ID])
  end
  if r.mode == "replicated" and count(r.spread) < r.running then -- a service can only be uneven if a node has two of its tasks
    local n = scheduler.count_unsuitable(view, service, r.spread)
    r.unsuitable_nodes = n > 0 and n or nil
  end
  r.failed_update = r.mode ~= "job" and rollbacks.find_failed_update(view, service, r) or nil
  r.is_unproven = rollbacks.is_unproven(view, service, r) or nil
  return r
end

-- The functions for `more` in tasks.view.
local function node_access(ctx, manager, engines, nodes)
  local answers, is_silent, requests, access = {}, {}, 0, {}
  local function get(name, path, timeout)
    answers[name] = answers[name] or {}
    if not answers[name][path] then
      answers[name][path], requests = ctx.docker(name):get(path, { timeout = timeout }), requests + 1
    end
    local got = answers[name][path]
    if not got.ok and not got.status then is_silent[name] = true end
    return got.ok and type(got.body) == "table" and got.body or nil
  end
  local function engine_of(node_id)
    local name = nodes[node_id] and nodes[node_id].name
    return name and engines[name] or {}, name
  end
  function access.ask(node_id, path)
    local engine, name = engine_of(node_id)
    if not engine.answers or engine.node_id ~= node_id then return nil end
    local is_allowed = not is_silent[name] and requests < most_requests and (answers[name] or count(answers) < most_nodes)
    return (is_allowed or (answers[name] or {})[path]) and get(name, path, node_timeout) or nil
  end
  function access.list_networks(node_id)
    if node_id and select(2, engine_of(node_id)) ~= manager then return access.ask(node_id, "/networks") end
    return access.list_objects("/networks")
  end
  function access.list_objects(path) return get(manager, path, 20) end
  function access.engine_runs(node_id)
    local engine = engine_of(node_id)
    return engine.answers or engine.refuses, engine.closed
  end
  return access
end

-- Reads the services through the engine `manager`, and sets `last_services` in `nodes`. `raw_nodes`: the answer to GET /nodes.
-- The second result has the answers to GET /services and /tasks: { services, tasks }.
function lib.read(ctx, manager, engines, nodes, raw_nodes, places)
  local d, got = ctx.docker(manager), nil
  for attempt = 1, 3 do
    got = ctx.all{ services = function() return d:get("/services", { timeout = 20 }) end,
                   tasks = function() return d:get("/tasks", { timeout = 20 }) end }
    if got.services.ok and got.tasks.ok then break end
    local which = got.services.ok and "tasks" or "services"
    local why = manager .. ": " .. swarm_lib.request_text("GET /" .. which, got[which])
    if attempt == 3 then return unobserved(why) end
    ctx.log(swarm_lib.sentences{ why, "quorate asks again" })
    ctx.sleep(apart)
  end
  local more = node_access(ctx, manager, engines, nodes)
  local read_stores = volumes.new_reader(ctx, engines)
  function more.find_volumes(service) return volumes.locate(service, engines, nodes, read_stores) end
  more.now = ctx.now() + (seen(engines[manager], "clock_offset_ms") or 0)
  local view, services = tasks_of.view(got.services.body, got.tasks.body, raw_nodes, map(nodes, swarm_lib.label), more), {}
  for _, service in ipairs(sorted(got.services.body, function(s) return s.Spec.Name end)) do
    services[service.Spec.Name] = describe(view, service)
    add_last_service(nodes, service.Spec.Name, view.tasks[service.ID])
  end
  volumes.read(view, engines, services, read_stores)
  library "swarm/successors".read(ctx, view, { engines = engines, nodes = nodes, raw_nodes = raw_nodes, services = services,
                                               places = places or {}, read_stores = read_stores })
  return services, { services = got.services.body, tasks = got.tasks.body }
end

return lib
