-- Functions that export the networks, configs, secrets and services of a swarm, and plan their recreation.

local specs = library "swarm/specs"
local objects = library "swarm/objects"
local portable = {}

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
portable.plan_recreation = func {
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
      if any(needed{ spec }.secrets, function(_, secret) return lacking[secret] end) then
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

-- Removes empty maps, so that they do not count as differences. Empty maps that are settings (specs.meaningful) stay.
local function plain(v)
  if type(v) ~= "table" then return v end
  local r = map(v, plain)
  return filter(r, function(x, k) return type(x) ~= "table" or next(x) ~= nil or specs.meaningful[k] or type(k) == "number" end)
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
portable.portable_objects = func {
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

portable.to_sorted_json = func {
  summary = "to_sorted_json(data) → JSON text with sorted keys, each on its own line",
  call = function(data)
    local out = {}
    put(out, data, "")
    return table.concat(out) .. "\n"
  end,
}

return portable
