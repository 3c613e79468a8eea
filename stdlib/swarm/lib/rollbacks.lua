-- Decides whether the last update of a service explains its fault, and what a rollback would do. `view`: see lib.view in
-- tasks.lua. `entry`: the service in state.swarm.

local health, scheduler, text = library "swarm/health", library "swarm/scheduler", library "common/text"
local local_data = library "swarm/local_data"
local lib = {}

-- A task can also fail after the update's monitor period, which is 5 s by default. Later, other causes are more likely.
local suspect_ms = 3600 * 1000
local proof_ms = 60 * 1000 -- a program can need some time to find that a newer version has converted its data

-- An update pauses or completes only after its tasks have got a node. They can have failed there, also in a completed update
-- (updateTask in https://github.com/moby/swarmkit/blob/master/manager/orchestrator/update/updater.go).
local of_tasks = { "image", "mount", "port", "overlap", "rejected", "hanging", "failure", "loop", "ended" }
local explained = { paused = of_tasks, completed = of_tasks, updating = concat(list{ "node", "address", "stalled" }, of_tasks) }

local function describe_template(spec)
  local template = copy(spec.TaskTemplate or {})
  template.ForceUpdate = nil
  return json.encode(template)
end

-- The old version must find the present data. The operator can have moved it with the update, unless the new version fits no
-- node. `lacks_mount`: an added mount can be the fault. → a sentence without its subject, or nil
local function find_other_data(service, before, homes, old_homes, lacks_mount)
  local places, old_places = keys(local_data.list_mounts(service)), keys(local_data.list_mounts(before))
  if any(old_places, function(one) return not contains(places, one) end) or #places > #old_places and not lacks_mount then
    return "has other mounts (" .. (old_places[1] and text.names(old_places) or "no local data") .. ")"
  end
  local has_other_node = homes[1] and any(old_homes, function(id) return not contains(homes, id) end) or
    old_homes[2] and not (before.Spec.Mode or {}).Global
  return old_places[1] and has_other_node and "can run on another node" or nil
end

-- The swarm protects only the objects that the present version uses. → the names of the others that are gone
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
  local began, kinds = swarm.parse_time(status.StartedAt), explained[status.State or ""]
  if not (old and began and kinds) or status.State ~= "paused" and view.now - began > suspect_ms then return nil end
  local is_own = any(health.problems(entry), function(p) return contains(kinds, p.kind) end)
  if not is_own or describe_template(old) == describe_template(service.Spec) then return nil end
  local homes, before = scheduler.list_homes(view, service), { ID = service.ID, Spec = old }
  if homes[1] and all(homes, function(id) return view.node[id].Status.State ~= "ready" end) then return nil end
  local image, old_homes = (old.TaskTemplate.ContainerSpec or {}).Image, scheduler.list_homes(view, before)
  local lacks_mount = any(health.problems(entry), function(p) return p.kind == "mount" end)
  local deleted, other = list_deleted(view, old.TaskTemplate), find_other_data(service, before, homes, old_homes, lacks_mount)
  local obstacle = not old_homes[1] and "the old version fits no active node" or
    deleted[1] and "the old version needs " .. text.names(deleted) .. ", which the swarm no longer has" or
    other and "the old version " .. other .. ", and so could start WITHOUT ITS DATA"
  return { began = status.StartedAt, image = image ~= (service.Spec.TaskTemplate.ContainerSpec or {}).Image and image or nil,
           obstacle = obstacle or nil }
end

-- Whether the tasks of a new rollback have not yet stayed up long enough.
function lib.is_unproven(view, service, entry)
  local status = service.UpdateStatus or {}
  local function age(time) return view.now - (swarm.parse_time(time) or view.now) end
  if not string.find(status.State or "", "^rollback") or age(status.StartedAt) > suspect_ms then return false end
  return health.lacks_tasks(entry) or any(view.tasks[service.ID], function(task)
    return task.DesiredState == "running" and task.Status.State == "running" and age(task.Status.Timestamp) < proof_ms
  end)
end

return lib
