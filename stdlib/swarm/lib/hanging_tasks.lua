-- Explains why a task stays in a state before "running". Such a task has no error, so quorate asks its node for the container.
-- `view`: see lib.view in tasks.lua.

local errors, stale = library "swarm/task_errors", library "swarm/stale_networks"
local advice, text, docker = library "swarm/node_advice", library "common/text", library "docker"
local lib = {}

local task_label = "com.docker.swarm.task.id"

-- → the State of the task's container; false if the node has no such container; nil if this is not known
local function read_container(view, task)
  local id = (task.Status.ContainerStatus or {}).ContainerID
  if (id or "") == "" then
    local filters = docker.quoted('{"label":["' .. task_label .. "=" .. (task.ID or "") .. '"]}')
    local listed = view.ask(task.NodeID, "/containers/json?all=1&filters=" .. filters)
    if not listed then return nil end
    id = (find(listed, function(c) return (c.Labels or {})[task_label] == task.ID end) or {}).Id
    if not id then return false end
  end
  return (view.ask(task.NodeID, "/containers/" .. id .. "/json") or {}).State
end

local function inspect_command(service, task, where)
  local name = service.Spec.Name .. "." .. ((task.Slot or 0) > 0 and task.Slot or task.NodeID) .. "." .. (task.ID or "TASK_ID")
  return "on " .. where .. ": docker container inspect " .. name
end

local function has_health_check(task)
  local test = (((task.Spec.ContainerSpec or {}).Healthcheck or {}).Test or {})[1]
  return test ~= nil and test ~= "NONE"
end

-- An engine does not pull an image that is named by its ID, or by a digest that it has (pullImage in
-- https://github.com/moby/moby/blob/v28.5.2/daemon/cluster/executor/container/adapter.go).
local function may_pull(view, task, image)
  if errors.is_image_id(image) then return false end
  return not (string.find(image, "@sha256:", 1, true) and view.ask(task.NodeID, "/images/" .. image .. "/json"))
end

-- A task stays "starting" while its container runs only until the health check has passed (Start in
-- https://github.com/moby/moby/blob/v28.5.2/daemon/cluster/executor/container/controller.go).
local function explain_running(view, service, task, container, where)
  if container.Health and container.Health.Status ~= "healthy" then
    return { what = "its container runs, but has not passed its health check",
             next = "Read State.Health " .. inspect_command(service, task, where) .. ". " .. errors.see_log(service) }
  end
  return { what = "its container runs, but the engine has not reported this",
           next = advice.restart(view, task.NodeID, "the engine of " .. where), restart = {} }
end

local function explain_error(view, service, task, err, where)
  local known = errors.explain(view, service, task, list{ where }, err)
  local what = "its container cannot start: " .. errors.one_line(err)
  if known then return { what = what .. ". The cause: " .. known.what, next = known.next, restart = known.restart } end
  -- The engine repeats the start for ever if a network is not found (Start in controller.go, see above).
  local restart = string.find(err, "network %S+ not found") and advice.restart(view, task.NodeID, "the engine of " .. where)
  return { what = what, next = restart or errors.correct_start(where), restart = restart and {} }
end

-- → { what, next } if the node shows a cause, otherwise nil. Second result: see read_container.
local function find_cause(view, service, task)
  if not task.NodeID then return nil end
  local container, where = read_container(view, task), view.names[task.NodeID] or task.NodeID
  if container and container.Status == "running" then return explain_running(view, service, task, container, where) end
  if container and (container.Error or "") ~= "" then return explain_error(view, service, task, container.Error, where) end
  return stale.find_copy(view, service, task), container
end

-- The next step if the node shows no cause. It names only the causes that the spec and the container allow.
local function suggest_search(view, service, task, container)
  local state, image = task.Status.State, (task.Spec.ContainerSpec or {}).Image or "IMAGE"
  local is_pulling = state == "preparing" and not container and may_pull(view, task, image)
  return function(where)
    local first = "Read"
    if is_pulling then
      first = "The pull of the image may hang. Try it on " .. where .. " (docker pull " .. image ..
        "). If the registry stays down, load the image there (docker load). Also read"
    elseif state == "starting" and container == nil and task.NodeID then
      first = (has_health_check(task) and "Its health check may never pass. " or "") .. "Read the State of its container " ..
        inspect_command(service, task, view.names[task.NodeID] or task.NodeID) .. ". Also read"
    end
    return first .. " the log of the engine on " .. where .. " (journalctl -u docker)"
  end
end

-- A task that hangs in its pull usually has the trouble that has ended the task before it.
local function find_failed_pull(view, service, task, earlier)
  if task.Status.State ~= "preparing" or not earlier or not earlier.NodeID then return nil end
  local known = errors.explain(view, service, earlier, list{ view.names[earlier.NodeID] or earlier.NodeID })
  return known and known.kind == "image" and known or nil
end

-- Since Docker Engine 29.7, a task keeps the state "preparing" and the error of its pull if this error is temporary, as that of
-- a DNS server. It never pulls again (Prepare in controller.go, see above; seen on 29.10.2). → the problem of its slot, or nil
function lib.find_last_pull(view, service, task)
  if task.Status.State ~= "preparing" or (task.Status.Err or "") == "" then return nil end
  local function describe(nodes)
    local known = errors.explain(view, service, task, nodes)
    if not known or known.kind ~= "image" then return known end
    return { kind = "ended", what = known.what .. ", and Docker does not repeat the pull", before_restart = known.next,
             next = known.next .. ". Then swarm/repair-services can restart the tasks" }
  end
  return describe(list{ "its node" }) and { key = task.Status.Err, describe = describe, evidence = list{ task } } or nil
end

-- → the problem of a slot, for `summarize` in tasks.lua. `earlier`: the last task of the slot that has ended, or nil.
function lib.explain(view, service, task, earlier)
  local state, evidence = task.Status.State, list{ task }
  local function hangs(where) return "its task on " .. where .. " hangs in the state " .. state end
  local cause, container = find_cause(view, service, task)
  cause = cause or not container and find_failed_pull(view, service, task, earlier) or nil
  local search = not cause and suggest_search(view, service, task, container)
  if container and container.Status == "created" and not cause then cause = { what = "its container has not started" } end
  local function describe(nodes)
    local where = text.few_names(nodes)
    return { kind = "hanging", what = hangs(where) .. (cause and ", and " .. cause.what or ""),
             next = search and search(where) or cause.next, restart = cause and cause.restart }
  end
  return { key = state .. (cause and cause.what or ""), describe = describe, evidence = evidence }
end

return lib
