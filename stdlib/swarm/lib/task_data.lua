-- Asks an engine which tasks it runs. This needs no manager. Each task gets new anonymous volumes. An engine deletes them
-- when it removes the task, but not when it leaves the swarm (seen on Docker Engine 28.5.2).

local last_probe, text = library "swarm/last_probe", library "common/text"
local lib = {}

local service_label = "com.docker.swarm.service.name"

function lib.is_named(volume) return #volume ~= 64 or string.find(volume, "%X") ~= nil end

local function is_anonymous(mount) return mount.Type == "volume" and not lib.is_named(mount.Name or "") end

local function list_tasks(ctx, node)
  local got = ctx.docker(node):get("/containers/json", { timeout = 10 })
  if not got.ok then return nil end
  return map(filter(got.body, function(c) return (c.Labels or {})[service_label] ~= nil end), function(c)
    local service = c.Labels[service_label]
    local volumes = map(filter(c.Mounts or list{}, is_anonymous), function(m) return m.Destination .. " of " .. service end)
    local named = filter(c.Mounts or list{}, function(m) return m.Driver == "local" and m.RW and not is_anonymous(m) end)
    return { service = service, created = (c.Created or 0) * 1000, volumes = volumes, named_volumes = map(named, "Name"),
             container = c.Id, id = c.Labels["com.docker.swarm.task.id"], service_id = c.Labels["com.docker.swarm.service.id"] }
  end)
end

-- The running tasks of a node, as a list of { id, container, service, service_id, created, volumes, named_volumes }; nil if
-- its engine does not list them. `created` is in ms. `volumes` describes the anonymous volumes.
function lib.read(ctx, node) return last_probe.engine(node) and list_tasks(ctx, node) end

-- The same for each engine that is in a swarm, by name; false if it does not list them.
function lib.read_members(ctx)
  local members = filter((last_probe.get() or {}).engines or {}, function(e) return e.answers and e.local_state ~= "inactive" end)
  return ctx.all(map(members, function(_, name) return function() return list_tasks(ctx, name) or false end end))
end

local function count_by_service(tasks)
  local r = {}
  for _, task in ipairs(tasks) do r[task.service] = (r[task.service] or 0) + 1 end
  return r
end

function lib.service_names(tasks) return keys(count_by_service(tasks)) end

local function read_swarm_id(ctx, name, e)
  return library "swarm/startup".read_cluster_id((ctx.read(name, e.root_dir .. "/swarm/certificates/swarm-node.crt", 65536)))
end

-- Without a manager, a few workers show which backup belongs to them.
local function read_swarm_ids(ctx, s)
  local workers = filter(s.engines, function(e) return e.answers and e.node_id and e.swarm_dir == "present" end)
  ctx.all(map(take(keys(workers), 3), function(name)
    return function() workers[name].tasks_of = read_swarm_id(ctx, name, workers[name]) end
  end))
end

-- For the probe: sets `tasks` in the engines about which no leader reports. Without a leader, only the managers are asked,
-- because the workers can be many, and a recovery does not stop their tasks.
function lib.read_all(ctx, s)
  local has_quorum = swarm.has_quorum(s)
  if not any(s.engines, "control") then read_swarm_ids(ctx, s) end
  local unreported = filter(s.engines, function(e)
    if not e.answers or e.local_state == "inactive" then return false end
    if not has_quorum then return e.control end
    return (s.nodes[e.node_id or ""] or {}).state ~= "ready"
  end)
  ctx.all(map(unreported, function(e, name)
    return function()
      local tasks = list_tasks(ctx, name)
      if not tasks then e.tasks = unobserved(name .. " does not list its containers") end
      if not tasks or #tasks == 0 then return end
      e.tasks = count_by_service(tasks)
      if has_quorum and e.swarm_dir == "present" and not s.nodes[e.node_id or ""] then
        e.tasks_of = read_swarm_id(ctx, name, e)
      end
    end
  end))
end

-- The tasks whose services are not in this value of state.swarm.services.
function lib.find_unknown(tasks, services)
  return filter(tasks, function(task) return (services[task.service] or {}).id ~= task.service_id end)
end

-- A sentence about the anonymous volumes that end with these tasks, or nil.
function lib.describe_volumes(tasks)
  local found = {}
  for _, task in ipairs(tasks or {}) do
    for _, volume in ipairs(task.volumes) do found[volume] = true end
  end
  if next(found) == nil then return nil end
  return "LOSES the anonymous " .. text.plural(count(found), "volume ", "volumes ") .. table.concat(keys(found), ", ") ..
    ": new tasks start empty, and Docker can delete the old data. To save it, first use docker cp."
end

-- The preview of a step that stops the engine of a node.
function lib.preview_stop(ctx, node)
  local tasks, r = lib.read(ctx, node) or list{}, list{}
  r[#r + 1] = tasks[1] and "This stops tasks of " .. text.few_names(lib.service_names(tasks)) .. "."
  r[#r + 1] = lib.describe_volumes(tasks)
  r[#r + 1] = library "swarm/standalone".describe_not_returning(ctx, node)
  local services, running = seen(last_probe.get() or {}, "services") or {}, library "swarm/running"
  local ending = filter(lib.service_names(tasks), function(name) return (services[name] or {}).may_stay_down end)
  r[#r + 1] = ending[1] and text.few_names(ending) .. " can STAY DOWN, because of the restart condition."
  local obstacle = running.uses_overlay(last_probe.engine(node) or {}) and running.describe_inactive(last_probe.get(), node)
  r[#r + 1] = obstacle and obstacle .. ", so such containers STAY DOWN." or nil
  local refusal, doubt = library "swarm/startup".preview_settings(ctx, node)
  r[#r + 1] = doubt
  r[#r + 1] = "Deletes Docker's stale VXLAN interfaces, if there are any."
  return { text = text.preview(r), missing = refusal }
end

-- lib.describe_volumes for all tasks of these services. It asks only the engines on which the manager has seen such a task.
function lib.describe_volumes_of_services(ctx, names)
  local s, questions, tasks = last_probe.get() or {}, {}, list{}
  for _, name in ipairs(names) do
    for id in pairs(seen((seen(s, "services") or {})[name] or {}, "spread") or {}) do
      local node = (s.nodes[id] or {}).name or id
      questions[node] = function() return lib.read(ctx, node) or false end
    end
  end
  local answers = ctx.all(questions)
  for _, own in pairs(answers) do
    tasks = concat(tasks, filter(own or list{}, function(task) return contains(names, task.service) end))
  end
  local unread = keys(filter(answers, function(own) return not own end))
  local sentences = list{ lib.describe_volumes(tasks) }
  sentences[#sentences + 1] = unread[1] and "quorate could not list the anonymous volumes on " .. text.few_names(unread) .. "."
  return sentences[1] and table.concat(sentences, " ")
end

-- A sentence about the data that can stay behind if each of these nodes leaves and joins again, or nil. Only a manager knows the
-- constraints of a service.
function lib.describe_unbound(ctx, nodes)
  local places = {}
  for i, tasks in ipairs(ctx.all(map(nodes, function(name) return function() return lib.read(ctx, name) or list{} end end))) do
    for _, task in ipairs(tasks) do places[task.service .. " on " .. nodes[i]] = task.named_volumes[1] end
  end
  if next(places) == nil then return nil end
  return "These tasks have local volumes: " .. text.few_names(keys(places)) .. ". Without a constraint, such tasks can " ..
    "start on another node with an empty volume. Their data stays, and the end of the run names them."
end

-- Whether a backup from the time `made` may not know a task. Its objects are encrypted, so only the age of the task shows this.
function lib.is_newer(node, task, made)
  return task.created + 1000 > made + (seen(last_probe.engine(node), "clock_offset_ms") or 0) -- Created has whole seconds
end

-- Sentences about such tasks. `answers`: from lib.read_members.
function lib.describe_newer(answers, made)
  local newer, is_new, silent, r = list{}, {}, list{}, list{}
  for name, tasks in pairs(answers) do
    if not tasks then silent[#silent + 1] = name end
    for _, task in ipairs(tasks or {}) do
      local is_newer = lib.is_newer(name, task, made)
      is_new[task.service] = is_newer and is_new[task.service] ~= false
      if is_newer then newer[#newer + 1] = task end
    end
  end
  local services = keys(filter(is_new, function(value) return value end))
  if #services > 0 then
    r[1] = "The restore stops " .. table.concat(services, ", ") .. ", whose tasks are all newer than the backup. " ..
      "It LOSES each service, secret and config that was created after the backup."
  end
  r[#r + 1] = lib.describe_volumes(newer)
  if #silent > 0 then r[#r + 1] = "quorate could not list the tasks of " .. text.few_names(silent) .. "." end
  return r
end

return lib
