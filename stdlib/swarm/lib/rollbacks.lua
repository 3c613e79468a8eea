-- Decides whether the last update of a service explains its fault, and what a rollback would do. `view`: see lib.view in
-- tasks.lua. `entry`: the service in state.swarm.

local health, scheduler, text = library "swarm/health", library "swarm/scheduler", library "common/text"
local lib = {}

-- A task can also fail after the update's monitor period, which is 5 s by default. Later, other causes are more likely.
local suspect_ms = 3600 * 1000
local proof_ms = 60 * 1000 -- a program can need some time to find that a newer version has converted its data

-- An update cannot explain a fault in a stage that it has passed. It pauses only after its tasks have got a node, and completes
-- only after they have started (https://github.com/moby/swarmkit/blob/master/manager/orchestrator/update/updater.go).
local placing, starting, working = 1, 2, 3
local reached = { updating = placing, paused = starting, completed = working }
local stages = { node = placing, address = placing, stalled = placing, image = starting, mount = starting, port = starting,
                 overlap = starting, rejected = starting, hanging = starting, failure = working, loop = working, ended = working }

local function describe_template(spec)
  local template = copy(spec.TaskTemplate or {})
  template.ForceUpdate = nil
  return json.encode(template)
end

local function is_down(n) return n.Status.State ~= "ready" end

-- A node can also hold something that the service needs, such as its database.
local function has_lost_node(view, homes, began)
  return homes[1] ~= nil and all(homes, function(id) return is_down(view.node[id]) end) or
    any(view.nodes, function(n) return is_down(n) and (swarm.parse_time(n.UpdatedAt) or began) >= began end)
end

-- The swarm protects only the objects that the present version uses. → sentences without their subject
local function list_deleted(view, template)
  local container, r = template.ContainerSpec or {}, list{}
  local function check(path, references, key, describe)
    local present = references and references[1] and view.list_objects(path)
    for _, one in ipairs(present and references or {}) do
      r[#r + 1] = not any(present, function(object) return (object.ID or object.Id) == one[key] end) and describe(one) or nil
    end
  end
  check("/secrets", container.Secrets, "SecretID", function(one) return "the secret " .. one.SecretName end)
  check("/configs", container.Configs, "ConfigID", function(one) return "the config " .. one.ConfigName end)
  check("/networks", template.Networks, "Target", function(one) return "the network " .. one.Target end)
  return r
end

-- → `failed_update`, or nil
function lib.find_failed_update(view, service, entry)
  local status, old = service.UpdateStatus or {}, service.PreviousSpec
  local began, stage = swarm.parse_time(status.StartedAt), reached[status.State or ""]
  if not (old and began and stage) or status.State ~= "paused" and view.now - began > suspect_ms then return nil end
  local is_own = any(health.problems(entry), function(p) return (stages[p.kind] or 0) >= stage end)
  if not is_own or describe_template(old) == describe_template(service.Spec) then return nil end
  local homes, before = scheduler.list_homes(view, service), { ID = service.ID, Spec = old }
  if has_lost_node(view, homes, began) then return nil end
  local image, old_homes = (old.TaskTemplate.ContainerSpec or {}).Image, scheduler.list_homes(view, before)
  local can_move = entry.mode == "replicated" and #old_homes > 1 and next(library "swarm/local_data".list_mounts(before)) ~= nil
  local deleted = list_deleted(view, old.TaskTemplate)
  local obstacle = deleted[1] and "the old version needs " .. text.names(deleted) .. ", which the swarm no longer has" or
    can_move and any(old_homes, function(id) return not contains(homes, id) end) and
      "the old version lacks its constraints, and could start on another node WITHOUT ITS DATA"
  return { began = status.StartedAt, image = image ~= (service.Spec.TaskTemplate.ContainerSpec or {}).Image and image or nil,
           can_move = can_move or nil, obstacle = obstacle or nil }
end

-- Whether the tasks of a new rollback have not yet stayed up long enough.
function lib.is_unproven(view, service, entry)
  local status = service.UpdateStatus or {}
  local function age(time) return view.now - (swarm.parse_time(time) or view.now) end
  if status.State ~= "rollback_completed" or age(status.StartedAt) > suspect_ms then return false end
  return health.lacks_tasks(entry) or any(view.tasks[service.ID], function(task)
    return task.DesiredState == "running" and task.Status.State == "running" and age(task.Status.Timestamp) < proof_ms
  end)
end

return lib
