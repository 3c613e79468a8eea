-- Functions about services, and about the networks, configs and secrets that they use.

local objects, text = library "swarm/objects", library "common/text"
local services = {}

local function usable_nodes(s)
  return filter(s.nodes, function(n) return n.state == "ready" and n.availability == "active" end)
end

services.has_all_tasks = func {
  summary = "has_all_tasks(swarm, service) → whether all tasks of the service run on ready nodes",
  call = function(s, name)
    local service = s.services[name]
    return service ~= nil and service.running >= service.desired
  end,
}

-- The text never claims that a node runs no tasks. quorate can read tasks only while the swarm has a quorum, and the swarm can start more tasks before the node
-- leaves.
services.task_loss = func {
  public = true,
  summary = "task_loss(swarm, name) → a sentence without a full stop, for the title of a step in which this node leaves the swarm. An example is " ..
            "\"This stops 2 tasks of web and 1 task of db\"",
  call = function(s, name)
    local id, tasks, with_volumes = (s.engines[name] or {}).node_id, list{}, list{}
    for service, x in pairs(id and seen(s, "services") or {}) do
      local n = (x.spread or {})[id]
      if n then tasks[#tasks + 1] = n .. text.plural(n, " task of ", " tasks of ") .. service end
      if n and x.local_volume then with_volumes[#with_volumes + 1] = service end
    end
    if #tasks == 0 then return "This stops all tasks on the node" end
    return "This stops " .. text.names(tasks) .. (#with_volumes > 0 and ". The local volumes of " .. text.names(with_volumes) .. " stay on " .. name or "")
  end,
}

-- Docker 1.13 and later can restart the tasks of a service with `docker service update --force`. With an earlier version, the service has to be scaled up and
-- down again (https://docs.docker.com/engine/swarm/admin_guide/#force-the-swarm-to-rebalance).
services.rebalance_method = func {
  summary = "rebalance_method(swarm) → \"scale\" if an engine that answers is older than 1.13, else \"force\"",
  call = function(s)
    for _, e in pairs(s.engines) do
      local major, minor = string.match(e.answers and tostring(seen(e, "version")) or "", "^(%d+)%.(%d+)")
      if major and tonumber(major) == 1 and tonumber(minor) < 13 then return "scale" end
    end
    return "force"
  end,
}

-- quorate assumes that the swarm starts new tasks on the nodes with the fewest tasks. So quorate scales a service up in a few small steps, and then back to its
-- original number (https://docs.docker.com/engine/swarm/admin_guide/#force-the-swarm-to-rebalance).
services.scale_steps = func {
  summary = "scale_steps(swarm, services) → list of {name, service, to, back}: each replicated service is scaled up in at most three steps, and back to its original number in one step. Each step that scales up adds one replica for each node that lacks tasks, but at least one",
  call = function(s, services)
    local r = list{}
    local nodes = usable_nodes(s)
    for _, name in ipairs(services) do
      local service = s.services[name]
      if service and service.mode == "replicated" and next(nodes) ~= nil then
        local n = count(nodes)
        local share, idle, lack = service.desired // n, 0, 0
        for id in pairs(nodes) do
          local has = service.spread and service.spread[id] or 0
          if has < share then idle, lack = idle + 1, math.max(lack, share - has) end
        end
        if idle == 0 then idle, lack = 1, 1 end
        for i = 1, math.min(lack, 3) do
          local to = service.desired + i * idle
          r[#r + 1] = { name = name .. "-" .. to, service = name, to = to, back = false }
        end
        r[#r + 1] = { name = name .. "-back", service = name, to = service.desired, back = true }
      end
    end
    return r
  end,
}

-- The swarm does not move running tasks to a node that joins or returns (https://docs.docker.com/engine/swarm/admin_guide/#force-the-swarm-to-rebalance).
local function is_uneven(service, nodes)
  if service.mode ~= "replicated" or service.desired == 0 then return false end
  local least, most = math.huge, 0
  for id in pairs(nodes) do
    local n = service.spread and service.spread[id] or 0
    least, most = math.min(least, n), math.max(most, n)
  end
  return most - least >= 2
end

services.is_spread_unevenly = func {
  summary = "is_spread_unevenly(swarm, name) → whether the service is replicated, and one ready, active node has at least two tasks more than another",
  call = function(s, name)
    return s.services[name] ~= nil and is_uneven(s.services[name], usable_nodes(s))
  end,
}

services.unbalanced_services = func {
  public = true,
  summary = "unbalanced_services(swarm) → sorted names of the replicated services that are spread unevenly: one ready, active node has at least two tasks more than another. Services with placement constraints are left out, because they may not be able to use every node",
  call = function(s)
    local nodes = usable_nodes(s)
    return sorted(keys(filter(s.services, function(service) return not service.constrained and is_uneven(service, nodes) end)))
  end,
}

services.underreplicated_services = func {
  public = true,
  summary = "underreplicated_services(swarm) → the services that lack tasks, as sorted texts such as \"web 3/4\"; jobs are left out",
  call = function(s)
    local r = list{}
    for name, service in pairs(s.services) do
      if service.mode ~= "job" and service.running < service.desired then r[#r + 1] = name .. " " .. service.running .. "/" .. service.desired end
    end
    return sorted(r)
  end,
}

local function lacks_tasks(service) return service.mode ~= "job" and service.running < service.desired end

-- quorate assumes that a restart would continue a paused update, although the cause of the pause may still exist.
local function has_problem(service, kinds)
  return lacks_tasks(service) and service.update ~= "paused" and service.update ~= "rollback_paused" and
         any(service.problems or list{}, function(p) return kinds[p.kind] end)
end

services.stuck_services = func {
  public = true,
  summary = "stuck_services(swarm) → sorted names of the services that lack tasks although nothing is missing, so that a restart can help. Services with a paused update are left out",
  call = function(s)
    return sorted(keys(filter(s.services, function(service) return has_problem(service, { stuck = true }) end)))
  end,
}

services.can_restart = func {
  summary = "can_restart(swarm, name) → whether a restart can help this service. A restart can help if the tasks are stuck, or if they have ended and the restart policy does not start them again",
  call = function(s, name)
    return s.services[name] ~= nil and has_problem(s.services[name], { stuck = true, ended = true })
  end,
}

-- Services with the same cause share a line, so that people read each cause only once.
services.missing_tasks = func {
  public = true,
  summary = "missing_tasks(swarm) → why services lack tasks, and what a person can do: a text with a line for each cause",
  call = function(s)
    local names, causes = {}, list{}
    local function add(name, what, next_step)
      local text = what .. ". " .. next_step
      if not names[text] then names[text], causes[#causes + 1] = list{}, text end
      names[text][#names[text] + 1] = name
    end
    for name, service in pairs(filter(s.services, lacks_tasks)) do
      local problems = service.problems or list{}
      for _, p in ipairs(problems) do add(name, p.what, p.next) end
      if #problems == 0 then add(name, "its tasks have not started yet", "Look at its tasks: docker service ps --no-trunc " .. name) end
    end
    return table.concat(map(causes, function(text, i) return "(" .. i .. ") " .. table.concat(names[text], ", ") .. ": " .. text end), "\n")
  end,
}

services.after_tasks_restarted = func {
  summary = "after_tasks_restarted(swarm, name) → the predicted state after the new tasks of this service have started",
  call = function(s, name)
    s = copy(s)
    local service = s.services[name]
    if service then service.running, service.update, service.waiting, service.problems = service.desired, "completed", nil, nil end
    return s
  end,
}

services.unknown_services = func {
  summary = "unknown_services(swarm, names) → the names in `names` that are not services of the swarm",
  call = function(s, names)
    return filter(names, function(name) return s.services[name] == nil end)
  end,
}

-- The names of the networks, configs and secrets that the services use, by kind.
local function needed(services)
  local r = { networks = {}, configs = {}, secrets = {} }
  for _, s in pairs(services) do
    local task = s.TaskTemplate or {}
    local container = task.ContainerSpec or {}
    for _, where in ipairs{ task, s } do
      for _, n in ipairs(where.Networks or {}) do r.networks[n.Target] = true end
    end
    for _, c in ipairs(container.Configs or {}) do
      if c.ConfigName then r.configs[c.ConfigName] = true end
    end
    for _, c in ipairs(container.Secrets or {}) do
      if c.SecretName then r.secrets[c.SecretName] = true end
    end
  end
  return r
end

-- Compares the objects of a file with the objects of a swarm, and lists the changes in the order of their dependencies. The result lists the missing objects
-- under `create`. If the content of a secret is not given, `create` omits this secret and the services that use it. With `replace`, the result lists services
-- that differ under `update`. Other objects that differ are only reported, because the API cannot change networks, and can only change the labels of configs
-- and secrets (https://docs.docker.com/reference/api/engine/).
services.plan_recreation = func {
  summary = "plan_recreation(wanted, there, {only = names, replace = bool, given = {secret = true}}) → {create = list of {kind, name}, update = names of services, equal = n, differ = list of texts, missing = names of secrets, blocked = names of services}",
  call = function(wanted, there, o)
    local r = { create = list{}, update = list{}, equal = 0, differ = list{}, missing = list{}, blocked = list{} }
    local function mine(kind)
      return filter(wanted[kind] or {}, function(x, name) return not objects.is_of_product(kind, name, x.Labels) end)
    end
    local services = mine("services")
    local some = o.only and #o.only > 0
    if some then services = filter(services, function(_, name) return contains(o.only, name) end) end
    local uses = needed(services)
    local lacking = {}
    for _, kind in ipairs{ "networks", "configs", "secrets" } do
      for name, spec in pairs(mine(kind)) do
        local live = there[kind][name]
        if not some or uses[kind][name] then
          if not live and kind == "secrets" and not spec.Driver and not (o.given and o.given[name]) then
            r.missing[#r.missing + 1], lacking[name] = name, true
          elseif not live then
            r.create[#r.create + 1] = { kind = kind, name = name }
          elseif swarm.to_sorted_json(live) ~= swarm.to_sorted_json(spec) then
            r.differ[#r.differ + 1] = string.sub(kind, 1, -2) .. " " .. name
          else
            r.equal = r.equal + 1
          end
        end
      end
    end
    for name, spec in pairs(services) do
      local live = there.services[name]
      local mine = needed{ spec }
      if any(mine.secrets, function(_, secret) return lacking[secret] end) then
        r.blocked[#r.blocked + 1] = name
      elseif not live then
        r.create[#r.create + 1] = { kind = "services", name = name }
      elseif swarm.to_sorted_json(live) == swarm.to_sorted_json(spec) then
        r.equal = r.equal + 1
      elseif o.replace then
        r.update[#r.update + 1] = name
      else
        r.differ[#r.differ + 1] = "service " .. name
      end
    end
    return r
  end,
}

-- Removes empty maps, so that they do not count as differences. Empty maps that are settings (lib.meaningful) stay.
local function plain(v)
  if type(v) ~= "table" then return v end
  local r = map(v, plain)
  return filter(r, function(x, k) return type(x) ~= "table" or next(x) ~= nil or lib.meaningful[k] or type(k) == "number" end)
end

local function network(n)
  local options = filter(n.Options or {}, function(_, k) return k ~= "com.docker.network.driver.overlay.vxlanid_list" end)
  local ipam = n.IPAM or {}
  local from = n.ConfigFrom and n.ConfigFrom.Network or ""
  -- An overlay network has the scope `swarm` by default. For other drivers, the request has to set this scope (https://github.com/moby/moby/pull/32981).
  return plain{ Driver = n.Driver, Scope = n.Driver ~= "overlay" and n.Scope or nil, ConfigFrom = from ~= "" and n.ConfigFrom or nil, Internal = n.Internal, Attachable = n.Attachable, EnableIPv6 = n.EnableIPv6, Labels = n.Labels, Options = options,
                IPAM = { Driver = ipam.Driver, Config = ipam.Config, Options = ipam.Options } }
end

local function service(spec, names)
  local r = copy(spec)
  r.Name = nil
  local task = r.TaskTemplate or {}
  task.ForceUpdate = nil
  if task.Runtime == "container" then task.Runtime = nil end
  local container = task.ContainerSpec or {}
  for _, key in ipairs{ "Secrets", "Configs" } do
    for _, ref in ipairs(container[key] or {}) do ref.SecretID, ref.ConfigID = nil, nil end
  end
  for _, where in ipairs{ task, r } do
    for _, n in ipairs(where.Networks or {}) do n.Target = names[n.Target] or n.Target end
  end
  return plain(r)
end

-- The networks, configs, secrets (without their content) and services of a swarm, by name. The function replaces IDs by names, so that the objects can be kept
-- in git and created in another swarm. It omits the ingress network, the predefined networks, and the objects that UCP and DTR create for themselves.
services.portable_objects = func {
  summary = "portable_objects({networks, configs, secrets, services}) → {kind, version, networks, configs, secrets, services}: the lists of the engine as maps by name, without IDs and without the contents of secrets",
  call = function(raw)
    local r = { kind = "swarm-objects", version = 1, networks = {}, configs = {}, secrets = {}, services = {} }
    local names = {}
    for _, n in ipairs(raw.networks) do
      names[n.Id] = n.Name
      local predefined = n.Ingress or n.Labels and n.Labels["com.docker.swarm.predefined"] ~= nil
      if n.Scope == "swarm" and not predefined and not objects.is_of_product("networks", n.Name, n.Labels) then r.networks[n.Name] = network(n) end
    end
    local function mine(kind)
      return filter(raw[kind], function(x) return not objects.is_of_product(kind, x.Spec.Name, x.Spec.Labels) end)
    end
    for _, c in ipairs(mine("configs")) do r.configs[c.Spec.Name] = plain{ Labels = c.Spec.Labels, Templating = c.Spec.Templating, Data = c.Spec.Data } end
    for _, s in ipairs(mine("secrets")) do r.secrets[s.Spec.Name] = plain{ Labels = s.Spec.Labels, Templating = s.Spec.Templating, Driver = s.Spec.Driver } end
    for _, s in ipairs(mine("services")) do r.services[s.Spec.Name] = service(s.Spec, names) end
    return r
  end,
}

-- Each key has its own line, and the keys are sorted, so that small changes give small diffs in git.

local function put(out, v, indent)
  if type(v) ~= "table" then
    out[#out + 1] = json.encode(v)
    return
  end
  local ordered = string.sub(json.encode(v), 1, 1) == "["
  local first, deeper = true, indent .. "  "
  out[#out + 1] = ordered and "[" or "{"
  for k, x in pairs(v) do
    out[#out + 1] = (first and "" or ",") .. "\n" .. deeper
    if not ordered then out[#out + 1] = json.encode(k) .. ": " end
    put(out, x, deeper)
    first = false
  end
  out[#out + 1] = (first and "" or "\n" .. indent) .. (ordered and "]" or "}")
end

services.to_sorted_json = func {
  summary = "to_sorted_json(data) → JSON text with sorted keys, each on its own line",
  call = function(data)
    local out = {}
    put(out, data, "")
    return table.concat(out) .. "\n"
  end,
}

return services
