-- Determines why the tasks of a service do not run. The scheduler's own text ("no suitable node (…)") names neither the constraint nor the resource. So this
-- file checks the nodes as the scheduler does (https://github.com/moby/swarmkit/blob/master/manager/scheduler/filter.go).

local lib = {}

local most = 5 -- longer lists of names are truncated, because a swarm can have hundreds of nodes

local list_names = library "common/text".names
local function names_text(names) return list_names(names, most) end

-- Quotes a text for a shell, because constraints can contain spaces and quotes.
local function shell_word(text)
  return string.find(text, "^[%w._:/=,@%%+-]+$") and text or "'" .. string.gsub(text, "'", "'\\''") .. "'"
end

-- ---- the lists of the engine -----------------------------------------------------------------------------------------

-- The states of a task that still uses its node, its addresses and its ports
-- (https://docs.docker.com/engine/swarm/how-swarm-mode-works/swarm-task-states/).
local live = { new = true, pending = true, allocated = true, assigned = true, accepted = true, preparing = true, ready = true, starting = true, running = true }

local function host_ports(service)
  local endpoint, r = service.Spec.EndpointSpec or {}, {}
  for _, p in ipairs(endpoint.Ports or {}) do
    if p.PublishMode == "host" and (p.PublishedPort or 0) ~= 0 then r[p.PublishedPort .. "/" .. (p.Protocol or "tcp")] = true end
  end
  return r
end

-- Adds the resources of one task to the totals. The totals of a node are its CPUs, memory, host ports and number of tasks per service. The total of a network
-- is the set of used addresses.
local function add_use(view, t)
  local s, reserved = view.services[t.ServiceID], (t.Spec.Resources or {}).Reservations or {}
  local n = t.NodeID and view.use[t.NodeID]
  if n then
    n.NanoCPUs, n.MemoryBytes = n.NanoCPUs + (reserved.NanoCPUs or 0), n.MemoryBytes + (reserved.MemoryBytes or 0)
    n.tasks[t.ServiceID] = (n.tasks[t.ServiceID] or 0) + 1
    for port in pairs(s and host_ports(s) or {}) do n.ports[port] = s.Spec.Name end
  end
  for _, a in ipairs(t.NetworksAttachments or {}) do
    local net = a.Network or {}
    view.networks[net.ID] = view.networks[net.ID] or { name = net.Spec and net.Spec.Name, ipam = net.IPAMOptions or {}, addresses = {}, nodes = {} }
    for _, address in ipairs(a.Addresses or {}) do view.networks[net.ID].addresses[address] = true end
    if t.NodeID then view.networks[net.ID].nodes[t.NodeID] = true end
  end
end

-- Prepares the lists of GET /services, /tasks and /nodes for lib.problems. `names`: the names of the nodes, by ID.
function lib.view(services, tasks, nodes, names)
  local view = { services = {}, tasks = {}, nodes = list{}, names = names, use = {}, networks = {} }
  for _, s in ipairs(services) do view.services[s.ID] = s end
  for _, n in ipairs(nodes) do
    view.nodes[#view.nodes + 1] = { ID = n.ID, name = names[n.ID], Spec = n.Spec or {}, Status = n.Status or {}, Description = n.Description }
    view.use[n.ID] = { NanoCPUs = 0, MemoryBytes = 0, ports = {}, tasks = {} }
  end
  for _, raw in ipairs(tasks) do
    local t = { ID = raw.ID, ServiceID = raw.ServiceID, Slot = raw.Slot, NodeID = raw.NodeID, CreatedAt = raw.CreatedAt, DesiredState = raw.DesiredState,
                NetworksAttachments = raw.NetworksAttachments, Spec = raw.Spec or {}, Status = raw.Status or {} }
    view.tasks[t.ServiceID] = view.tasks[t.ServiceID] or list{}
    view.tasks[t.ServiceID][#view.tasks[t.ServiceID] + 1] = t
    if live[t.Status.State] then add_use(view, t) end
  end
  for _, s in ipairs(services) do
    for _, ip in ipairs(s.Endpoint and s.Endpoint.VirtualIPs or {}) do
      if ip.Addr and view.networks[ip.NetworkID] then view.networks[ip.NetworkID].addresses[ip.Addr] = true end
    end
  end
  return view
end

-- ---- no suitable node ------------------------------------------------------------------------------------------------

-- A condition for nodes has these keys:
--   fits(node)   whether the node fulfils the condition; nil if this cannot be determined
--   text         the words after "No node" in the message, such as "has the platform of the image"
--   next(nodes)  what a person can do. `nodes`: the nodes that fulfil the conditions before this one

-- The name of a node for a docker command. quorate assumes that these commands accept a host name or an ID. The name in the site cannot be used.
local function node_name(nodes)
  if #nodes ~= 1 then return "NODE" end
  local host = nodes[1].Description and nodes[1].Description.Hostname
  return host and host == nodes[1].name and host or nodes[1].ID
end

-- The node's value for the key of a constraint (https://github.com/moby/swarmkit/blob/master/manager/constraint/constraint.go). nil if this cannot be
-- determined.
local function constrained_value(key, n)
  local about, lower = n.Description or {}, string.lower(key)
  local label = string.match(key, "^[Nn][Oo][Dd][Ee]%.[Ll][Aa][Bb][Ee][Ll][Ss]%.(.+)$")
  if label then return (n.Spec.Labels or {})[label] or "" end
  label = string.match(key, "^[Ee][Nn][Gg][Ii][Nn][Ee]%.[Ll][Aa][Bb][Ee][Ll][Ss]%.(.+)$")
  if label then return about.Engine and ((about.Engine.Labels or {})[label] or "") end
  return ({ ["node.id"] = n.ID, ["node.hostname"] = about.Hostname, ["node.role"] = n.Spec.Role, ["node.platform.os"] = about.Platform and about.Platform.OS,
            ["node.platform.arch"] = about.Platform and about.Platform.Architecture })[lower]
end

local function constraint(text, service)
  local key, operator, value = string.match(text, "^%s*(.-)%s*([=!]=)%s*(.-)%s*$")
  local label = operator == "==" and string.match(key, "^node%.labels%.(.+)$")
  return {
    text = "fulfils the constraint " .. text,
    fits = function(n)
      local is = key and constrained_value(key, n)
      if is == nil then return nil end
      return (string.lower(is) == string.lower(value)) == (operator == "==")
    end,
    next = function(nodes)
      if label then return "Run docker node update --label-add " .. shell_word(label .. "=" .. value) .. " " .. node_name(nodes) end
      return "Remove the constraint: docker service update --constraint-rm " .. shell_word(text) .. " " .. service
    end,
  }
end

-- Images and engines can use different names for one architecture (https://github.com/moby/swarmkit/blob/master/manager/scheduler/filter.go).
local architectures = { x86_64 = "amd64", aarch64 = "arm64" }
local function architecture(name) return architectures[name] or name end

local function platform(wanted)
  local texts = map(wanted, function(p) return (p.OS or "any system") .. "/" .. (p.Architecture and architecture(p.Architecture) or "any processor") end)
  return {
    text = "has the platform of the image (" .. table.concat(texts, ", ") .. ")",
    fits = function(n)
      local is = n.Description and n.Description.Platform
      if not is then return nil end
      return any(wanted, function(p)
        return ((p.OS or "") == "" or p.OS == is.OS) and ((p.Architecture or "") == "" or architecture(p.Architecture) == architecture(is.Architecture))
      end)
    end,
    next = function() return "Add a node with this platform, or use an image for the platform of the nodes" end,
  }
end

local available = {
  text = "is ready and active",
  fits = function(n) return n.Status.State == "ready" and (n.Spec.Availability or "active") == "active" end,
  next = function(nodes)
    local down = map(filter(nodes, function(n) return n.Status.State ~= "ready" end), "name")
    if #down == #nodes then return "Start " .. names_text(down) end
    return "Make a node active again: docker node update --availability active " .. node_name(nodes)
  end,
}

local function amount(key, n)
  if key == "NanoCPUs" then return string.format("%g", n / 1e9) .. " CPUs" end
  return n >= 1 << 30 and string.format("%.4g GiB", n / (1 << 30)) .. " of memory" or string.format("%.4g MiB", n / (1 << 20)) .. " of memory"
end

local function resource(view, key, wanted, service)
  return {
    text = "has " .. amount(key, wanted) .. " free for reservations",
    fits = function(n)
      local has = n.Description and n.Description.Resources and n.Description.Resources[key]
      return has and has - view.use[n.ID][key] >= wanted
    end,
    next = function()
      return "Add a node, or reserve less: docker service update " .. (key == "NanoCPUs" and "--reserve-cpu" or "--reserve-memory") .. " AMOUNT " .. service
    end,
  }
end

local function port(view, wanted)
  local users = {}
  for _, use in pairs(view.use) do
    if use.ports[wanted] then users[use.ports[wanted]] = true end
  end
  local who = names_text(keys(users))
  return {
    text = "has the port " .. wanted .. " free" .. (next(users) ~= nil and ", because the service " .. who .. " uses it" or ""),
    fits = function(n) return view.use[n.ID].ports[wanted] == nil end,
    next = function() return "Add a node, or publish another port for one of the services" end,
  }
end

local function replicas(view, id, max, service)
  return {
    text = "can take another task, because the service allows only " .. max .. " on each node",
    fits = function(n) return (view.use[n.ID].tasks[id] or 0) < max end,
    next = function() return "Add a node, or allow more tasks: docker service update --replicas-max-per-node NUMBER " .. service end,
  }
end

local function conditions(view, service)
  local spec, r = service.Spec, list{}
  local task, name = spec.TaskTemplate or {}, spec.Name
  local placement, reserved = task.Placement or {}, task.Resources and task.Resources.Reservations or {}
  for _, text in ipairs(placement.Constraints or {}) do r[#r + 1] = constraint(text, name) end
  if #(placement.Platforms or {}) > 0 then r[#r + 1] = platform(placement.Platforms) end
  r[#r + 1] = available
  for _, key in ipairs{ "NanoCPUs", "MemoryBytes" } do
    if (reserved[key] or 0) > 0 then r[#r + 1] = resource(view, key, reserved[key], name) end
  end
  for wanted in pairs(host_ports(service)) do r[#r + 1] = port(view, wanted) end
  if (placement.MaxReplicas or 0) > 0 then r[#r + 1] = replicas(view, service.ID, placement.MaxReplicas, name) end
  return r
end

-- Returns a problem for the first condition that no node fulfils. Otherwise, returns nil and a flag. The flag is true if a node certainly fulfils all
-- conditions.
local function unfulfilled(view, service)
  local left, narrowed, certain = view.nodes, list{}, true
  for _, c in ipairs(conditions(view, service)) do
    local fitting = list{}
    for _, n in ipairs(left) do
      local fits = c.fits(n)
      certain = certain and fits ~= nil
      if fits ~= false then fitting[#fitting + 1] = n end
    end
    if #fitting == 0 then
      local who = #narrowed > 0 and "no node that " .. table.concat(narrowed, " and ") .. " " or "no node "
      return { kind = "node", what = who .. c.text, next = c.next(left) }
    end
    if #fitting < #left then narrowed[#narrowed + 1] = c.text end
    left = fitting
  end
  return nil, certain
end

-- ---- addresses -------------------------------------------------------------------------------------------------------

-- The number of IPv4 addresses that tasks, services and nodes can have, or nil if it is not known. quorate assumes that three addresses of each subnet are
-- reserved: the first address, the last address and the gateway.
local function capacity(ipam)
  local n = 0
  for _, c in ipairs(ipam.Configs or {}) do
    local bits = string.match(c.Subnet or "", "^%d+%.%d+%.%d+%.%d+/(%d+)$")
    if not bits or (c.Range or "") ~= "" then return nil end
    n = n + (1 << (32 - tonumber(bits))) - 3
  end
  return n > 0 and n or nil
end

-- The networks of a service that have no free address. Since Docker 18.09, each node with tasks in a network also needs an address
-- (https://github.com/moby/moby/issues/40989).
local function full_networks(view, service)
  local r = list{}
  for _, where in ipairs{ service.Spec.TaskTemplate or {}, service.Spec } do
    for _, target in ipairs(where.Networks or {}) do
      local net = view.networks[target.Target]
      local room = net and capacity(net.ipam)
      if room and count(net.addresses) + count(net.nodes) >= room then r[#r + 1] = net.name or target.Target end
    end
  end
  return r
end

-- ---- problems --------------------------------------------------------------------------------------------------------

local function see_tasks(service) return "Look at its tasks: docker service ps --no-trunc " .. service end

-- Whether a task of this slot has the desired state "running" or "ready". quorate assumes that no task has these states if the restart policy of the service
-- allows no more attempts.
local function is_wanted(tasks)
  return any(tasks, function(t) return t.DesiredState == "running" or t.DesiredState == "ready" end)
end

-- The problem of a slot whose last task has failed or ended. `tasks`: the tasks of the slot, `task`: the last task, `where`: the name of its node.
local function failure(tasks, task, service, where)
  local err, image = task.Status.Err or "", (task.Spec.ContainerSpec or {}).Image
  if not is_wanted(tasks) then
    return { kind = "ended", what = "its tasks have ended" .. (err ~= "" and " (" .. err .. ")" or "") .. ", and its restart policy does not start them again",
             next = "Start them again: docker service update --force " .. service }
  end
  if string.find(string.lower(err), "no such image", 1, true) and image then return { kind = "image", image = image } end
  local port = string.match(err, ":(%d+) failed: port is already allocated")
  if port then
    return { kind = "port", what = "the port " .. port .. " of " .. where .. " is in use",
             next = "To see which container uses it, run on " .. where .. ": docker ps --filter publish=" .. port }
  end
  if err == "" then return nil end
  return { kind = "failure", what = "the last task on " .. where .. " failed: " .. err, next = "Read the log of the service: docker service logs " .. service }
end

-- Why the slot of a service has no running task, or nil if the task is about to start. `tasks`: the tasks of the slot, the newest one first
local function slot_problem(view, service, tasks)
  local name, newest = service.Spec.Name, tasks[1]
  local status = newest.Status
  local waits = newest.DesiredState == "running" and (status.State == "new" or status.State == "pending")
  if waits and (status.Err or "") ~= "" then
    if newest.NodeID or not string.find(status.Err, "^no suitable node") then
      return { kind = "node", what = status.Err .. (newest.NodeID and " (" .. tostring(view.names[newest.NodeID]) .. ")" or ""), next = see_tasks(name) }
    end
    local problem, fits = unfulfilled(view, service)
    if problem then return problem end
    -- quorate assumes that the scheduler can overlook a node that has become suitable. But the scheduler also checks conditions that this file does not check,
    -- such as plugins and volumes (see filter.go at the top of this file).
    if fits and not string.find(status.Err, "plugin") and not string.find(status.Err, "volume") then return { kind = "stuck" } end
    return { kind = "node", what = status.Err, next = see_tasks(name) }
  elseif waits then
    local full = full_networks(view, service)
    if #full == 0 then return { kind = "stuck" } end
    return { kind = "address", what = "the network " .. names_text(full) .. " has no free address",
             next = "Remove services from this network, or move this service to a larger one: docker service update --network-add NETWORK --network-rm " ..
               full[1] .. " " .. name }
  end
  for _, t in ipairs(tasks) do
    if not live[t.Status.State] then return failure(tasks, t, name, tostring(view.names[t.NodeID] or "an unknown node")) end
  end
  return nil
end

-- Finds the slots without a running task, and returns their tasks, the newest task first. For a global service, the function treats each node as a slot.
local function idle_slots(view, service)
  local slots, global, image = {}, (service.Spec.Mode or {}).Global ~= nil, ((service.Spec.TaskTemplate or {}).ContainerSpec or {}).Image
  for _, t in ipairs(sorted(view.tasks[service.ID] or list{}, function(t) return tostring(t.CreatedAt) end)) do
    local slot = not global and t.Slot or t.NodeID or t.ID
    local old = (t.Spec.ContainerSpec or {}).Image ~= image and not live[t.Status.State] -- the task failed before the service got its current image
    if not old and t.DesiredState ~= "remove" then
      slots[slot] = slots[slot] or {}
      table.insert(slots[slot], 1, t)
    end
  end
  return filter(slots, function(tasks)
    return not any(tasks, function(t) return t.Status.State == "running" end) and (is_wanted(tasks) or not global)
  end)
end

local updates = {
  paused = function(name) return "its update is paused", "Continue the update (docker service update " .. name .. "), " ..
    "or undo it: docker service rollback " .. name end,
  rollback_paused = function(name) return "the rollback of its update is paused", "Continue the rollback: docker service update " .. name end,
  updating = function(name) return "its update has not ended", see_tasks(name) end,
  rollback_completed = function(name) return "its update failed and was rolled back", see_tasks(name) end,
}

-- Tasks in the state `new` wait for the allocator (https://github.com/moby/moby/issues/37073). Each new leader starts a new allocator
-- (becomeLeader in https://github.com/moby/swarmkit/blob/master/manager/manager.go).
local function still_stuck(name)
  return "Restart them: docker service update --force " .. name .. ". If this does not help, restart the engine of the leader, so that another manager becomes the leader"
end

-- Why a service lacks tasks: a list of { kind, tasks, what, next }. `tasks` is the number of tasks with this problem, `what` the cause, and `next` what a
-- person can do. Tasks of the kind `stuck` wait although nothing is missing, so a restart can help.
function lib.problems(view, id)
  local service, r, images = view.services[id], list{}, {}
  local name, update = service.Spec.Name, service.UpdateStatus and updates[service.UpdateStatus.State]
  local function add(p)
    if p.kind == "stuck" then p.what, p.next = "its tasks wait, although nothing is missing", still_stuck(name) end
    local same = find(r, function(x) return x.kind == p.kind and x.what == p.what end)
    if same then same.tasks = same.tasks + 1 else r[#r + 1] = { kind = p.kind, tasks = 1, what = p.what, next = p.next } end
  end
  for _, tasks in pairs(idle_slots(view, service)) do
    local p = slot_problem(view, service, tasks)
    if p and p.kind == "image" then
      images[p.image] = images[p.image] or { tasks = 0, nodes = {} }
      images[p.image].tasks = images[p.image].tasks + 1
      for _, t in ipairs(tasks) do
        if t.NodeID and t.Status.State == "rejected" then images[p.image].nodes[tostring(view.names[t.NodeID])] = true end
      end
    elseif p then
      add(p)
    end
  end
  for image, found in pairs(images) do
    local nodes = names_text(keys(found.nodes))
    r[#r + 1] = { kind = "image", tasks = found.tasks,
                  what = nodes .. (count(found.nodes) == 1 and " does" or " do") .. " not have the image " .. image .. ", and cannot pull it",
                  next = "Load the image there (docker load), or choose another image: docker service update --image IMAGE " .. name }
  end
  if update then
    local what, command = update(name)
    r[#r + 1] = { kind = "update", tasks = 0, what = what, next = command }
  end
  return r
end

return lib
