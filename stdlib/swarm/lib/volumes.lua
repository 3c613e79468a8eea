-- Finds the services that the swarm can move away from their data, and those that it has moved. A local volume stays on its
-- node. On another node, the engine creates an empty volume with the same name, and reports nothing
-- (https://docs.docker.com/engine/swarm/services/#data-volumes). `view`: see lib.view in tasks.lua.

local advice, scheduler, text = library "swarm/node_advice", library "swarm/scheduler", library "common/text"
local local_data = library "swarm/local_data"
local lib = {}

local recent_ms = 24 * 3600 * 1000
local skew_ms = 10 * 1000 -- between the clocks of a manager and a node

-- With the option `device`, the driver `local` mounts NFS, CIFS or a folder of the machine, which may be shared.
local function is_local(driver, options)
  return (driver == nil or driver == "" or driver == "local") and not (options or {}).device
end

-- The named volumes to which a service writes, and that are local as far as the service says.
local function list_names(service)
  local r = list{}
  for _, m in ipairs(((service.Spec.TaskTemplate or {}).ContainerSpec or {}).Mounts or {}) do
    local config = (m.VolumeOptions or {}).DriverConfig or {}
    if m.Type == "volume" and (m.Source or "") ~= "" and not m.ReadOnly and is_local(config.Name, config.Options) then
      r[#r + 1] = (string.gsub(m.Source, "{{%s*%.Service%.Name%s*}}", service.Spec.Name))
    end
  end
  return r
end

-- Returns a function that lists the volumes of the engines that answer: { [name of the engine] = { [name] = volume } or false }.
-- It asks them only once.
function lib.new_reader(ctx, engines)
  local stores
  return function()
    stores = stores or ctx.all(map(filter(engines, "answers"), function(_, name)
      return function()
        local got, r = ctx.docker(name):get("/volumes", { timeout = 5 }), {}
        for _, volume in ipairs(got.ok and got.body.Volumes or {}) do r[volume.Name] = volume end
        return got.ok and r
      end
    end))
    return stores
  end
end

-- Where the data of a service is: { text, is_anywhere, node_id }, with `node_id` if exactly one machine has it. The result is
-- nil if the service has no named volume. `read_stores`: from lib.new_reader.
function lib.locate(service, engines, nodes, read_stores)
  local names = list_names(service)
  if #names == 0 then return nil end
  local stores, what, unasked = read_stores(), "the " .. lib.name{ names = names }, {}
  local holders = keys(filter(stores, function(store)
    return store and all(names, function(name) return local_data.find_volumes(store, name)[1] end)
  end))
  for name in pairs(engines) do unasked[name] = not stores[name] or nil end
  for id, n in pairs(filter(nodes, function(n) return not n.name end)) do unasked[n.host or id] = true end
  local doubt = next(unasked) and " (quorate could not ask " .. text.few_names(keys(unasked)) .. ")" or ""
  if #holders == 0 then return { text = "No engine lists " .. what .. doubt .. ". First restore the data on a node" } end
  if #holders > 1 then
    return { text = text.few_names(holders) .. " each have " .. what .. ". Choose the node with the right data",
             is_anywhere = true }
  end
  return { text = holders[1] .. " has " .. what .. doubt, is_anywhere = true,
           node_id = doubt == "" and engines[holders[1]].node_id }
end

-- The removal of a node's record overwrites the status of its tasks (orphanNodeTasks in
-- https://github.com/moby/swarmkit/blob/master/manager/controlapi/node.go).
local function has_run(task)
  return task.Status.State == "orphaned" or ((task.Status.ContainerStatus or {}).ContainerID or "") ~= ""
end

-- → the times at which the oldest and the newest task on each node were created: { [node ID] = { first, last } }
local function read_history(tasks)
  local r = {}
  for _, t in ipairs(tasks) do
    local at = t.NodeID and has_run(t) and swarm.parse_time(t.CreatedAt)
    if at then
      local span = r[t.NodeID] or { first = at, last = at }
      r[t.NodeID] = { first = math.min(span.first, at), last = math.max(span.last, at) }
    end
  end
  return r
end

local function created(stores, id, name) return swarm.parse_time(((stores[id] or {})[name] or {}).CreatedAt) end

-- The IDs of the nodes that have one of the volumes, but no task that uses it. The node with the newest task comes first. If
-- a node does not list its volumes, an earlier task there is the evidence.
local function find_left(view, names, history, stores, users)
  local ids = filter(keys(view.node), function(id)
    return any(names, function(name)
      return not (users[name] or {})[id] and (stores[id] and stores[id][name] or not stores[id] and history[id])
    end)
  end)
  return sorted(ids, function(id) return -(history[id] or { last = 0 }).last end)
end

-- Whether the node `id` has got a volume in the last 24 hours, after a task of the service had run on the node `old`. Before
-- Docker Engine 23.0, CreatedAt is the last change at the top of a volume (CreatedAt in volume/local/local_unix.go of moby).
local function has_new_volume(view, names, history, stores, id, old)
  local since, before = history[id] and history[id].first, history[old or ""] and history[old].last
  return since ~= nil and before ~= nil and view.now - since <= recent_ms and any(names, function(name)
    local at = created(stores, id, name)
    return at ~= nil and at > before and at >= since - skew_ms
  end)
end

-- The ID of the node that has run a task last, among those without a record; or nil.
local function find_removed(view, history)
  return sorted(filter(keys(history), function(id) return not view.node[id] end), function(id) return -history[id].last end)[1]
end

local function constraint_for(view, id)
  local name = advice.docker_name(view, view.node[id])
  return (name == id and "node.id==" or "node.hostname==") .. name
end

local function examine(view, service, spread, stores, users)
  local ids, history = keys(spread), read_history(view.tasks[service.ID])
  local names = filter(list_names(service), function(name)
    return not any(ids, function(id)
      local volume = (stores[id] or {})[name]
      return volume and not is_local(volume.Driver, volume.Options)
    end)
  end)
  if #names == 0 then return nil end
  local function label(id) return view.names[id] or id end
  local left, removed, is_single = find_left(view, names, history, stores, users), find_removed(view, history), #ids == 1
  local function has_left(old)
    return service.Spec.Mode.Replicated.Replicas == 1 and has_new_volume(view, names, history, stores, ids[1], old)
  end
  local r = { names = names, nodes = sorted(map(ids, label)), constraint = is_single and constraint_for(view, ids[1]) or nil,
              can_move = scheduler.can_move(view, service, spread) }
  if #left > 0 and r.can_move then -- a machine that has joined again has its old tasks under another ID
    r.old_nodes, r.old_constraint = map(left, label), is_single and constraint_for(view, left[1]) or nil
    r.is_new = has_left(left[1]) or has_left(removed)
  elseif has_left(removed) then
    r.removed_node = removed
  end
  return (r.can_move or r.removed_node) and r or nil
end

-- Sets `movable_volumes` in the entries of state.swarm.services.
function lib.read(view, engines, services, read_stores)
  local movable, users = list{}, {}
  for _, entry in pairs(filter(services, "local_volume")) do
    local service = view.services[entry.id]
    local names = list_names(service)
    for _, name in ipairs(names) do
      users[name] = users[name] or {}
      for id in pairs(entry.spread) do users[name][id] = true end
    end
    local runs = #names > 0 and entry.mode == "replicated" and entry.running > 0
    if runs and (scheduler.can_move(view, service, entry.spread) or find_removed(view, read_history(view.tasks[entry.id]))) then
      movable[#movable + 1] = entry
    end
  end
  local stores = {} -- by node ID
  for name, store in pairs(#movable > 0 and read_stores() or {}) do stores[engines[name].node_id or ""] = store or nil end
  for _, entry in ipairs(movable) do
    entry.movable_volumes = examine(view, view.services[entry.id], entry.spread, stores, users)
  end
end

local function names_of(description) return { type = "list", of = { type = "string" }, description = description } end

lib.schema = { type = "map", evidence = true, description = "set if a task can leave or has left its local volumes", keys = {
  names = names_of("the volumes"), nodes = names_of("the nodes of the running tasks"),
  old_nodes = names_of("the nodes that have these volumes, but no task that uses them"),
  can_move = { type = "boolean", description = "the constraints allow another node" },
  removed_node = { type = "string", description = "ID of the removed node that the only task has left in the last 24 hours" },
  constraint = { type = "string", description = "binds the service to its only node" },
  old_constraint = { type = "string", description = "binds the service to the first of old_nodes" },
  is_new = { type = "boolean", description = "the only task has moved in the last 24 hours, and has got a new volume" } } }

-- ---- describing. `found`: the value of `movable_volumes`

function lib.name(found) return text.plural(#found.names, "volume ", "volumes ") .. text.few_names(found.names) end

function lib.bind_command(service, constraint)
  return "docker service update --constraint-add " .. constraint .. " " .. service
end

function lib.describe_risk(service, found)
  return service .. " can move to another node, but its " .. lib.name(found) .. " would stay on " .. text.few_names(found.nodes)
end

function lib.advise_on_risk(service, found)
  if not found.constraint then
    return "If " .. service .. " needs this data, give its nodes a label, and add a constraint for this label"
  end
  return "If " .. service .. " needs this data, bind it to " .. found.nodes[1] .. ", also in its stack file: " ..
    lib.bind_command(service, found.constraint)
end

return lib
