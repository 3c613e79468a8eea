-- Determines which nodes can take a task of a service. The scheduler's own text ("no suitable node (…)") names neither the
-- constraint nor the resource. So this file checks the nodes as the scheduler does
-- (https://github.com/moby/swarmkit/blob/3e72cb64da35/manager/scheduler/filter.go). `view`: see lib.view in tasks.lua.

local advice, text = library "swarm/node_advice", library "common/text"
local lib = {}

local shell_word = text.shell_word

-- ---- what a service asks for ---------------------------------------------------------------------------------------------------

local function template_of(service) return service.Spec.TaskTemplate or {} end

-- The names of the volumes and folders of a service that exist only on the node of a task.
function lib.local_volumes(service)
  local r = list{}
  for _, m in ipairs((template_of(service).ContainerSpec or {}).Mounts or {}) do
    local driver = m.VolumeOptions and m.VolumeOptions.DriverConfig and m.VolumeOptions.DriverConfig.Name or ""
    if (m.Type == "volume" or m.Type == "bind") and (driver == "" or driver == "local") then r[#r + 1] = m.Source or m.Target or "" end
  end
  return r
end

local function host_ports(service)
  local r = list{}
  for _, p in ipairs((service.Spec.EndpointSpec or {}).Ports or {}) do
    if p.PublishMode == "host" and (p.PublishedPort or 0) ~= 0 then r[#r + 1] = p.PublishedPort .. "/" .. (p.Protocol or "tcp") end
  end
  return r
end

-- Adds the amounts of a node or a reservation to `totals`, by kind. Each named resource, such as the ID of a GPU, counts as one
-- (HasEnough in https://github.com/moby/swarmkit/blob/3e72cb64da35/api/genericresource/validate.go).
local function add_amounts(totals, resources)
  totals.NanoCPUs = (totals.NanoCPUs or 0) + (resources.NanoCPUs or 0)
  totals.MemoryBytes = (totals.MemoryBytes or 0) + (resources.MemoryBytes or 0)
  for _, g in ipairs(resources.GenericResources or {}) do
    local kind = (g.DiscreteResourceSpec or g.NamedResourceSpec or {}).Kind
    if kind then totals[kind] = (totals[kind] or 0) + (g.DiscreteResourceSpec and (g.DiscreteResourceSpec.Value or 0) or 1) end
  end
  return totals
end

-- What the tasks use on each node: { [node ID] = { reserved, ports, tasks } }. `ports` has the name of a service for each host
-- port. A pending task of a global service has its node already, but uses nothing.
local function read_use(view)
  if view.use then return view.use end
  view.use = {}
  for _, n in ipairs(view.nodes) do view.use[n.ID] = { reserved = {}, ports = {}, tasks = {} } end
  for id, service in pairs(view.services) do
    local ports = host_ports(service)
    for _, t in ipairs(view.tasks[id] or {}) do
      local state = t.Status.State
      local use = view.is_live[state] and state ~= "new" and state ~= "pending" and view.use[t.NodeID or ""]
      if use then
        local reserved = t.Spec.Resources and t.Spec.Resources.Reservations
        if reserved then add_amounts(use.reserved, reserved) end
        if view.is_wanted[t.DesiredState] then use.tasks[id] = (use.tasks[id] or 0) + 1 end
        for _, port in ipairs(ports) do use.ports[port] = service.Spec.Name end
      end
    end
  end
  return view.use
end

-- ---- conditions ----------------------------------------------------------------------------------------------------------------

-- A condition for nodes has these keys:
--   key          for conditions that depend on the other tasks: equal if they accept the same nodes. The default is `text`
--   text         the words after "no node" in a message, such as "has the platform of the image"
--   fits(node)   whether the node fulfils the condition; nil if this cannot be determined
--   reason(nodes) optional: the words after `text`
--   next(nodes)  what a person can do. `nodes`: the nodes that fulfil the conditions before this one

-- A machine that joins again gets a new record. → the ready record with the host name and the address of the record `old`, or nil
local function find_successor(view, old)
  return old.Status.State ~= "ready" and find(view.by_host[(old.Description or {}).Hostname or ""] or {}, function(n)
    return n.Status.State == "ready" and n.Status.Addr == old.Status.Addr
  end) or nil
end

-- The function that reads the key of a constraint from a node
-- (https://github.com/moby/swarmkit/blob/3e72cb64da35/manager/constraint/).
local function value_reader(key)
  local lower = string.lower(key)
  if string.find(lower, "^node%.labels%..") then
    local label = string.sub(key, #"node.labels." + 1)
    return function(n) return (n.Spec.Labels or {})[label] or "" end
  elseif string.find(lower, "^engine%.labels%..") then
    local label = string.sub(key, #"engine.labels." + 1)
    return function(n) return n.Description and n.Description.Engine and ((n.Description.Engine.Labels or {})[label] or "") end
  end
  return function(n) return n.values[lower] end
end

local function volumes_text(volumes)
  return text.names(map(volumes, function(name) return (string.find(name, "^/") and "the path " or "the volume ") .. name end), 3)
end

-- A label that is set for one service also starts the others that need it. → one of them that has local volumes, or nil
local function find_stateful(view, source)
  local function key(own) return (string.gsub(own, "%s", "")) end
  if not view.stateful then
    view.stateful = {}
    for _, service in pairs(filter(view.services, function(service) return #lib.local_volumes(service) > 0 end)) do
      local has_name = any(lib.local_volumes(service), function(name) return not string.find(name, "^/") end)
      for _, own in ipairs((template_of(service).Placement or {}).Constraints or {}) do
        view.stateful[key(own)] = has_name and service or view.stateful[key(own)]
      end
    end
  end
  return view.stateful[key(source)]
end

-- Without its constraint, a service with local volumes would start on any node, with empty volumes. So the advice only moves the
-- constraint or the label to the node that has the data. `successor`: the new record of the machine, if it is known.
local function constraint_advice(view, service, c, nodes, successor)
  local label = c.operator == "==" and string.match(c.name, "^node%.labels%.(.+)$")
  if label and not view.find_volumes(service) then service = find_stateful(view, c.source) or service end
  local volumes, name = lib.local_volumes(service), service.Spec.Name
  local holder = #volumes > 0 and "Find the node that has " .. volumes_text(volumes) .. ". "
  local found = holder and view.find_volumes(service)
  if found then
    holder, successor = found.text .. ". ", view.node[found.node_id or ""] or not found.is_anywhere and successor or nil
  elseif successor then
    holder = successor.name .. " has joined again, and has the node ID " .. successor.ID .. " now. " ..
      (#volumes > 0 and "Check that it still has " .. volumes_text(volumes) .. ". " or "")
  end
  if label then
    return (holder or "") .. "Run docker node update --label-add " .. shell_word(label .. "=" .. c.value) .. " " ..
      (successor and successor.ID or (holder or #nodes ~= 1) and "NODE" or advice.docker_name(view, nodes[1]))
  end
  local pin = c.operator == "==" and string.lower(c.name)
  if holder and (pin == "node.id" or pin == "node.hostname") then
    return holder .. "Pin the service to that node: docker service update --constraint-add node.id==" ..
      (successor and successor.ID or "NODE_ID") .. " --constraint-rm " .. shell_word(c.source) .. " " .. name
  end
  if holder then return holder ..
    "Make that node fulfil the constraint. On any other node, the service starts without its data" end
  return "Remove the constraint: docker service update --constraint-rm " .. shell_word(c.source) .. " " .. name
end

local function constraint(view, service, source)
  local name, operator, value = string.match(source, "^%s*(.-)%s*([=!]=)%s*(.-)%s*$")
  local c = { text = "fulfils the constraint " .. source, source = source, name = name or "", operator = operator, value = value }
  local read, wanted, equal = value_reader(c.name), string.lower(value or ""), operator == "=="
  function c.fits(n)
    local is = read(n)
    if is == nil then return nil end
    return (string.lower(is) == wanted) == equal
  end
  function c.next(nodes) return constraint_advice(view, service, c, nodes) end
  return c
end

-- Images and engines can use different names for one architecture.
local architectures = { x86_64 = "amd64", aarch64 = "arm64" }
local function architecture(name) return architectures[name] or name end

local function platform(wanted)
  local texts = map(wanted, function(p)
    return (p.OS or "any system") .. "/" .. (p.Architecture and architecture(p.Architecture) or "any processor")
  end)
  return {
    text = "has the platform of the image (" .. table.concat(texts, ", ") .. ")",
    fits = function(n)
      local is = n.Description and n.Description.Platform
      if not is then return nil end
      for _, p in ipairs(wanted) do
        local same_processor = (p.Architecture or "") == "" or architecture(p.Architecture) == architecture(is.Architecture)
        if same_processor and ((p.OS or "") == "" or p.OS == is.OS) then return true end
      end
      return false
    end,
    next = function() return "Add a node with this platform, or use an image for the platform of the nodes" end,
  }
end

local function volume_plugin(driver)
  return {
    text = "has the volume plugin " .. driver,
    fits = function(n)
      local plugins = n.Description and n.Description.Engine and n.Description.Engine.Plugins
      return plugins and any(plugins,
                             function(p) return p.Type == "Volume" and (p.Name == driver or p.Name == driver .. ":latest") end)
    end,
    next = function() return "Install and enable the plugin on the nodes (docker plugin ls shows the plugins of a node)" end,
  }
end

-- `constraints`: the conditions for the constraints of the service. `reason` and `next` are for nodes of which none is ready.
local function availability(view, service, constraints)
  return {
    text = "is ready and active",
    is_availability = true,
    fits = function(n) return n.Status.State == "ready" and advice.is_active(n) end,
    reason = function(nodes)
      local inactive = filter(nodes, function(n) return not advice.is_active(n) end)
      return #inactive > 0 and ", because " .. advice.describe_inactive(inactive) or ""
    end,
    next = function(nodes)
      for _, old in ipairs(nodes) do
        local successor = find_successor(view, old)
        local unmet = successor and find(constraints, function(c) return c.fits(successor) == false end)
        if unmet then return constraint_advice(view, service, unmet, nodes, successor) end
      end
      return advice.bring_back(view, nodes) .. (any(nodes, advice.is_active) and "" or ". " .. advice.activate(view, nodes))
    end,
  }
end

local function amount(kind, n)
  if kind == "NanoCPUs" then return string.format("%g", n / 1e9) .. " CPUs" end
  if kind ~= "MemoryBytes" then return n .. " of the resource " .. kind end
  return (n >= 1 << 30 and string.format("%.4g GiB", n / (1 << 30)) or string.format("%.4g MiB", n / (1 << 20))) .. " of memory"
end

local reserve_options = { NanoCPUs = "--reserve-cpu", MemoryBytes = "--reserve-memory" }

local function resource(view, name, kind, wanted)
  return {
    key = kind .. " " .. wanted,
    text = "has " .. amount(kind, wanted) .. " free for reservations",
    fits = function(n)
      if not (n.Description and n.Description.Resources) then return nil end
      n.amounts = n.amounts or add_amounts({}, n.Description.Resources)
      return (n.amounts[kind] or 0) - (read_use(view)[n.ID].reserved[kind] or 0) >= wanted
    end,
    next = function()
      if not reserve_options[kind] then return "Add a node with this resource, or run fewer tasks that reserve it" end
      return "Add a node, or reserve less: docker service update " .. reserve_options[kind] .. " AMOUNT " .. name
    end,
  }
end

local function host_port(view, name, wanted)
  local function users(nodes)
    local r = {}
    for _, n in ipairs(nodes) do r[read_use(view)[n.ID].ports[wanted]] = true end
    return keys(r)
  end
  return {
    key = "port " .. wanted,
    text = "has the port " .. wanted .. " free",
    fits = function(n) return read_use(view)[n.ID].ports[wanted] == nil end,
    reason = function(nodes) return ", because the service " .. text.few_names(users(nodes)) .. " uses it" end,
    next = function(nodes)
      local is_alone = all(users(nodes), function(user) return user == name end)
      return is_alone and "Add a node, or run fewer tasks. Each node can publish this port for only one task" or
        "Add a node, or publish another port for one of the services"
    end,
  }
end

local function replica_limit(view, service, max)
  return {
    key = service.ID,
    text = "can take another task (the service allows only " .. max .. " on each node)",
    fits = function(n) return (read_use(view)[n.ID].tasks[service.ID] or 0) < max end,
    next = function()
      return "Add a node, or allow more tasks: docker service update --replicas-max-per-node NUMBER " .. service.Spec.Name
    end,
  }
end

-- The conditions that do not depend on the state of a node or on its other tasks. `platforms` replaces the platforms of the
-- service.
local function placement_conditions(view, service, platforms)
  local placement, r = template_of(service).Placement or {}, list{}
  for _, source in ipairs(placement.Constraints or {}) do r[#r + 1] = constraint(view, service, source) end
  platforms = platforms or placement.Platforms or {}
  if #platforms > 0 then r[#r + 1] = platform(platforms) end
  return r
end

-- All conditions, except the limit of replicas.
local function node_conditions(view, service, platforms)
  local task, r = template_of(service), placement_conditions(view, service, platforms)
  r[#r + 1] = availability(view, service, filter(r, "source"))
  for _, m in ipairs((task.ContainerSpec or {}).Mounts or {}) do
    local driver = m.Type == "volume" and m.VolumeOptions and m.VolumeOptions.DriverConfig and m.VolumeOptions.DriverConfig.Name or ""
    if driver ~= "" and driver ~= "local" then r[#r + 1] = volume_plugin(driver) end
  end
  for kind, wanted in pairs(add_amounts({}, task.Resources and task.Resources.Reservations or {})) do
    if wanted > 0 then r[#r + 1] = resource(view, service.Spec.Name, kind, wanted) end
  end
  for _, wanted in ipairs(host_ports(service)) do r[#r + 1] = host_port(view, service.Spec.Name, wanted) end
  return r
end

-- ---- selections of nodes -------------------------------------------------------------------------------------------------------

-- A selection is { nodes, fits, is_certain, narrower }. `fits` has true for the ID of each node that certainly fulfils the
-- conditions, and false if this is not known. Many services have the same conditions, so `narrower` keeps each result.
local function all_nodes(view)
  if not view.selection then
    view.selection = { nodes = view.nodes, fits = {}, narrower = {}, is_certain = true }
    for _, n in ipairs(view.nodes) do view.selection.fits[n.ID] = true end
  end
  return view.selection
end

local function narrow(selection, condition)
  local key = condition.key or condition.text
  if selection.narrower[key] then return selection.narrower[key] end
  local r, size = { nodes = list{}, fits = {}, narrower = {}, is_certain = selection.is_certain }, 0
  for _, n in ipairs(selection.nodes) do
    local fits = condition.fits(n)
    if fits == nil then r.is_certain = false end
    if fits ~= false then
      size = size + 1
      r.nodes[size], r.fits[n.ID] = n, fits == true and selection.fits[n.ID]
    end
  end
  if size == #selection.nodes and r.is_certain then r = selection end -- shares the results of the next conditions
  selection.narrower[key] = r
  return r
end

local function select_nodes(view, conditions)
  local selection = all_nodes(view)
  for _, c in ipairs(conditions) do selection = narrow(selection, c) end
  return selection
end

-- The IDs of the nodes that must run a task of a global service or job: { [ID] = true }. The orchestrator creates a task for each
-- active node that fulfils the constraints
-- (https://github.com/moby/swarmkit/blob/3e72cb64da35/manager/orchestrator/global/global.go). On a node with another platform,
-- this task stays pending, and is not missing. `placed`: the nodes that have a wanted task.
-- The second result is the list of the nodes that have no task only because they are paused or drained.
function lib.global_nodes(view, service, placed)
  local selection, r, inactive = select_nodes(view, placement_conditions(view, service)), {}, list{}
  for _, n in ipairs(selection.nodes) do
    if n.Status.State == "ready" and (placed[n.ID] or selection.fits[n.ID]) then
      if placed[n.ID] or advice.is_active(n) then r[n.ID] = true else inactive[#inactive + 1] = n end
    end
  end
  return r, inactive
end

-- Whether the constraints and platforms of a service allow a node that has none of its tasks. A node that is down can return. A
-- drained node only counts if the service has run there. `spread`: the running tasks, by node ID.
function lib.can_move(view, service, spread)
  return any(select_nodes(view, placement_conditions(view, service)).nodes, function(n)
    return not spread[n.ID] and
      (n.Spec.Availability ~= "drain" or any(view.tasks[service.ID], function(t) return t.NodeID == n.ID end))
  end)
end

-- The IDs of the active nodes that the constraints and platforms of a service may allow, whatever their state is.
function lib.list_homes(view, service)
  local is_active = { text = "is active", fits = advice.is_active }
  local selection = narrow(select_nodes(view, placement_conditions(view, service)), is_active)
  selection.ids = selection.ids or map(selection.nodes, "ID")
  return selection.ids
end

-- The number of ready, active nodes that have no task of a service, and cannot take one. `spread`: its running tasks, by node ID.
-- A service that was created through the API can lack its platforms. Its image then needs the operating system on which it runs
-- now.
function lib.count_unsuitable(view, service, spread)
  local ids, platforms = keys(spread), nil
  if #((template_of(service).Placement or {}).Platforms or {}) == 0 then
    local systems = {}
    for _, id in ipairs(ids) do systems[view.node[id].values["node.platform.os"] or ""] = true end
    platforms = map(keys(systems), function(os) return { OS = os } end)
  end
  local usable = narrow(all_nodes(view), availability(view, service))
  local suitable = select_nodes(view, node_conditions(view, service, platforms))
  local n = #usable.nodes - #suitable.nodes
  for _, id in ipairs(ids) do
    if usable.fits[id] and suitable.fits[id] == nil then n = n - 1 end
  end
  return n
end

local ready_inactive = { text = "is paused or drained",
                         fits = function(n) return n.Status.State == "ready" and not advice.is_active(n) end }

local function narrow_without_availability(selection, conditions)
  for _, c in ipairs(conditions) do
    if not c.is_availability then selection = narrow(selection, c) end
  end
  return selection
end

-- → { what, next } for the nodes of a selection that could take a task if they came back, or nil
local function find_down(view, selection, conditions)
  local down = { text = "is down", fits = function(n) return n.Status.State == "down" and not find_successor(view, n) end }
  local nodes = narrow_without_availability(narrow(selection, down), conditions).nodes
  if #nodes == 0 then return nil end
  local active = filter(nodes, advice.is_active)
  nodes = #active > 0 and active or nodes
  local what = text.few_names(map(nodes, "name")) .. text.plural(#nodes, " is down", " are down")
  if #active > 0 then return { what = what, next = advice.bring_back(view, nodes) } end
  return { what = what .. ", and " .. advice.describe_inactive(nodes),
           next = advice.bring_back(view, nodes) .. ". " .. advice.activate(view, nodes) }
end

-- → { what, next } for the ready nodes of a selection that could take a task if they were not paused or drained, or nil
local function find_inactive(view, selection, conditions)
  selection = narrow_without_availability(narrow(selection, ready_inactive), conditions)
  if #selection.nodes == 0 then return nil end
  selection.inactive = selection.inactive or
    { what = advice.describe_inactive(selection.nodes), next = advice.activate(view, selection.nodes) }
  return selection.inactive
end

-- Returns { what, next, is_full } for the first condition that no node fulfils. `is_full`: other tasks use what the task needs,
-- and no paused or drained node has room. Otherwise, returns nil and whether a node certainly fulfils all conditions.
-- `only`: the ID of the node of a global task.
function lib.find_obstacle(view, service, only)
  local conditions, selection, narrowed = node_conditions(view, service), all_nodes(view), list{}
  local max = (template_of(service).Placement or {}).MaxReplicas or 0
  if max > 0 and not only then conditions[#conditions + 1] = replica_limit(view, service, max) end
  if only then selection = { nodes = list{ view.node[only] }, fits = { [only] = true }, narrower = {}, is_certain = true } end
  local who, candidates = only and "no node without a running task " or "no node ", selection
  for _, c in ipairs(conditions) do
    local fitting = narrow(selection, c)
    if #fitting.nodes == 0 then
      local what = who .. (#narrowed > 0 and "that " .. table.concat(narrowed, " and ") .. " " or "") .. c.text
      local inactive = find_inactive(view, candidates, conditions) or c.is_availability and find_inactive(view, selection, {})
      if inactive and c.is_availability then return { what = what .. ", because " .. inactive.what, next = inactive.next } end
      what = what .. (c.reason and c.reason(selection.nodes) or "")
      local elsewhere = ". A task would fit on another node, but "
      if inactive then return { what = what .. elsewhere .. inactive.what, next = inactive.next } end
      local r = { what = what, next = c.next(selection.nodes), is_full = c.key ~= nil }
      local down = not c.is_availability and find_down(view, candidates, conditions)
      if down then r.what, r.next = what .. elsewhere .. down.what, down.next .. ". The other way: " .. r.next end
      return r
    end
    if #fitting.nodes < #selection.nodes then narrowed[#narrowed + 1] = c.text end
    selection = fitting
  end
  return nil, selection.is_certain
end

return lib
