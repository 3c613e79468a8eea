-- Reads the services, networks, configs and secrets of a swarm, and updates its services.

local specs = library "swarm/specs"
local swarm = library "swarm"
local objects = {}

-- The engine silently removes service settings that are newer than the API version of the request (adjustForAPIVersion in
-- https://github.com/moby/moby/blob/master/daemon/server/router/swarm/helpers.go). So quorate reads and writes a Spec in the engine's newest API version.
local function newest(timeout) return { timeout = timeout, newest_api = true } end

-- ---- releases of Docker Engine -----------------------------------------------------------------------------------------

-- Whether release `a` ("20.10.24+dfsg1") is older than `b` ("28.5.2"); nil if one of them is not known.
local function is_older(a, b)
  local a1, a2 = string.match(tostring(a), "^(%d+)%.(%d+)")
  local b1, b2 = string.match(tostring(b), "^(%d+)%.(%d+)")
  if not a1 or not b1 then return nil end
  a1, a2, b1, b2 = tonumber(a1), tonumber(a2), tonumber(b1), tonumber(b2)
  return a1 < b1 or (a1 == b1 and a2 < b2)
end

-- Finds a manager that can read and write services without losing settings. The leader stores the services. Each manager converts them into its own API types
-- (https://github.com/moby/moby/blob/master/daemon/cluster/convert/service.go). So a manager with an older release than the leader does not return the newer
-- settings. An update through the older manager would remove these settings. Returns the manager's name in the site, its engine, and the leader's release.
function objects.spokesman(ctx)
  local via, engine, nodes, leader, own = swarm.spokesman(ctx)
  local releases, leader_name = {}, leader
  for _, n in ipairs(nodes) do
    local d = n.Description or {}
    releases[n.ID] = d.Engine and d.Engine.EngineVersion
    if n.ID == leader then leader_name = d.Hostname or leader end
  end
  if own ~= leader and is_older(releases[own], releases[leader]) ~= false then
    return ctx.fail(via .. " runs Docker Engine " .. (releases[own] or "(unknown release)") .. ", and the leader " .. leader_name .. " runs " ..
      (releases[leader] or "an unknown release") .. ". An older engine removes service settings that it does not know. " ..
        "Make sure that quorate can reach the engine of " .. leader_name .. ".")
  end
  return via, engine, releases[leader]
end

-- ---- settings that would be lost ---------------------------------------------------------------------------------------

-- The first release that supports a setting. Older engines ignore the setting without an error. Sources:
-- https://docs.docker.com/reference/api/engine/version-history/ and the table of API versions in https://docs.docker.com/reference/api/engine/
local since = {
  ["Mode.GlobalJob"] = "20.10", ["Mode.ReplicatedJob"] = "20.10",
  ["TaskTemplate.ContainerSpec.CapabilityAdd"] = "20.10", ["TaskTemplate.ContainerSpec.CapabilityDrop"] = "20.10",
  ["TaskTemplate.ContainerSpec.Configs[].Runtime"] = "19.03",
  ["TaskTemplate.ContainerSpec.Healthcheck.StartInterval"] = "25.0",
  ["TaskTemplate.ContainerSpec.Mounts[].BindOptions.NonRecursive"] = "20.10",
  ["TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options"] = "27.0",
  ["TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Subpath"] = "26.0",
  ["TaskTemplate.ContainerSpec.OomScoreAdj"] = "27.0",
  ["TaskTemplate.ContainerSpec.Privileges.AppArmor"] = "25.0",
  ["TaskTemplate.ContainerSpec.Privileges.CredentialSpec.Config"] = "19.03",
  ["TaskTemplate.ContainerSpec.Privileges.NoNewPrivileges"] = "25.0",
  ["TaskTemplate.ContainerSpec.Privileges.Seccomp"] = "25.0",
  ["TaskTemplate.ContainerSpec.Sysctls"] = "19.03",
  ["TaskTemplate.ContainerSpec.Ulimits"] = "20.10",
  ["TaskTemplate.Placement.MaxReplicas"] = "19.03",
  ["TaskTemplate.Resources.Limits.Pids"] = "20.10",
  ["TaskTemplate.Resources.MemorySwappiness"] = "29.0",
  ["TaskTemplate.Resources.SwapBytes"] = "29.0",
}

-- The settings of a service that are newer than the leader's release, as texts. If the release is not known, the list is empty. In this case, objects.read_lost
-- finds the lost settings after the change.
function objects.unsupported(spec, release)
  local newer, found = filter(since, function(brought) return is_older(release, brought) == true end), {}
  for path, v in pairs(specs.settings(spec)) do
    local plain = string.gsub(path, "%[%d+%]", "[]")
    for name, brought in pairs(newer) do
      local within = string.sub(plain, 1, #name) == name and not string.find(plain, "^%w", #name + 1)
      if within and not specs.is_blank(v) then found[name .. " (Docker Engine " .. brought .. ")"] = true end
    end
  end
  return keys(found)
end

-- ---- services, read and written ----------------------------------------------------------------------------------------

-- The settings in the Spec `sent` that the engine did not keep; nil and the reason if quorate could not read the service.
function objects.read_lost(ctx, engine, id, sent)
  local got
  swarm.poll(ctx, 30, 1, function()
    got = engine:get("/services/" .. id, newest(20))
    return got.ok
  end)
  if not got.ok then return nil, swarm.answer_text(got) end
  return specs.lost(sent, got.body.Spec)
end

-- Reads a service's Spec, changes it, and writes it back with the same version number. The function retries if another client has changed the service in the
-- meantime. It also retries from the beginning if the swarm has lost its leader, because the new leader may run another release. The task fails after 8
-- attempts. → name of the manager in the site, its engine, the service's ID
function objects.update_service(ctx, name, change)
  local path = "/services/" .. name
  for attempt = 1, 8 do
    local via, engine = objects.spokesman(ctx)
    local got = engine:get(path, newest(20))
    if not got.ok then return swarm.fail(ctx, via, "GET " .. path, got) end
    local id, spec, call = got.body.ID, got.body.Spec, "POST " .. path .. "/update"
    change(spec)
    local put = engine:post("/services/" .. id .. "/update?version=" .. tostring(got.body.Version.Index), spec, newest(30))
    if put.ok then
      local lost, why = objects.read_lost(ctx, engine, id, spec)
      if not lost then return ctx.fail(via .. ": service " .. name .. " was updated, but quorate could not read it afterwards: " .. why, { unknown = true }) end
      if #lost > 0 then
        return ctx.fail(via .. ": service " .. name .. " was updated, but the engine did not keep these settings: " .. table.concat(lost, ", ") ..
          ". To undo the update: docker service rollback " .. name)
      end
      return via, engine, id
    end
    if not (swarm.says(put, "out of sequence") or swarm.no_leader(put.message)) or attempt == 8 then return swarm.fail(ctx, via, call, put) end
    ctx.sleep(1)
  end
end

-- An engine keeps its copy of a removed network until the last container on this network has stopped, and GET /networks still lists the copy. Only copies have
-- the field `Peers`. The engine lists a copy only if the swarm has no network with its ID (seen on Docker Engine 20.10.24 and 28.5.2).
local function is_removed(network) return network.Scope == "swarm" and network.Peers ~= nil end

-- The networks, configs, secrets and services of the swarm, by kind, as the engine returns them. Services can refer to the swarm's own networks `host` and
-- `bridge` by ID, but the engine does not list these networks (filterPredefinedNetworks in
-- https://github.com/moby/moby/blob/v28.5.2/daemon/cluster/networks.go). So the function reads them by name. `removed_networks` lists the networks that were
-- removed from the swarm, but still exist on this engine. `has_networks`: whether the engine has listed any network of the swarm.
local function list_once(ctx, via, engine)
  local r = {}
  for _, kind in ipairs{ "networks", "configs", "secrets", "services" } do
    local got = engine:get("/" .. kind, newest(30))
    if not got.ok then return swarm.fail(ctx, via, "GET /" .. kind, got) end
    r[kind] = got.body
  end
  r.configs = filter(r.configs, function(config) return not library "swarm/places".is_place(config) end)
  r.removed_networks = map(filter(r.networks, is_removed), function(n) return n.Name end)
  r.networks = filter(r.networks, function(n) return not is_removed(n) end)
  r.has_networks = any(r.networks, function(n) return n.Scope == "swarm" end)
  for _, name in ipairs{ "host", "bridge" } do
    local path = "/networks/" .. name .. "?scope=swarm"
    local got = engine:get(path, newest(30))
    if not got.ok and got.status ~= 404 then return swarm.fail(ctx, via, "GET " .. path, got) end
    if got.ok then r.networks[#r.networks + 1] = got.body end
  end
  return r
end

-- The name of a service that uses a network which is not in the list, or nil.
local function find_unlisted_network(listed)
  local known = {}
  for _, n in ipairs(listed.networks) do known[n.Id] = true end
  for _, s in ipairs(listed.services) do
    for _, where in ipairs{ s.Spec.TaskTemplate or {}, s.Spec } do
      if any(where.Networks or {}, function(n) return not known[n.Target] end) then return s.Spec.Name end
    end
  end
  return nil
end

-- Like list_once, but the task fails if the list of networks stays incomplete. If the swarm returns an error, for example during
-- an election, GET /networks still succeeds with only the engine's own networks (getNetworksList in
-- https://github.com/moby/moby/blob/master/daemon/server/router/network/network_routes.go).
function objects.list_all(ctx, via, engine)
  local service
  return swarm.poll(ctx, 30, 3, function()
    local listed = list_once(ctx, via, engine)
    service = find_unlisted_network(listed)
    return not service and listed
  end) or ctx.fail(via .. ": the engine did not list all networks of the service " .. service .. ". This can happen while the " ..
    "managers elect a leader. Nothing was changed. Check the swarm (" .. suggest("diagnose") .. "), and try again.")
end

-- Returns the Spec of a service, with the IDs of the objects that the service uses.
-- If a config or secret does not exist, returns nil and its name.
function objects.with_ids(spec, name, ids)
  local r = copy(spec)
  r.Name = name
  local task = r.TaskTemplate or {}
  local container = task.ContainerSpec or {}
  for _, where in ipairs{ task, r } do
    for _, n in ipairs(where.Networks or {}) do n.Target = ids.networks[n.Target] or n.Target end
  end
  for _, c in ipairs(container.Configs or {}) do
    c.ConfigID = ids.configs[c.ConfigName]
    if c.ConfigName and not c.ConfigID then return nil, "config " .. c.ConfigName end
  end
  for _, c in ipairs(container.Secrets or {}) do
    c.SecretID = ids.secrets[c.SecretName]
    if c.SecretName and not c.SecretID then return nil, "secret " .. c.SecretName end
  end
  return r
end

function objects.ids_in(raw)
  local r = { networks = {}, configs = {}, secrets = {}, services = {} }
  for _, n in ipairs(raw.networks) do
    if n.Scope == "swarm" or not r.networks[n.Name] then r.networks[n.Name] = n.Id end
  end
  for _, kind in ipairs{ "configs", "secrets", "services" } do
    for _, x in ipairs(raw[kind]) do r[kind][x.Spec.Name] = x.ID end
  end
  return r
end

-- Name patterns of the objects that UCP and DTR create for themselves, by kind. UCP's documentation lists some of these objects
-- (https://docs.mirantis.com/mke/3.3/ref-arch/manager-nodes.html).
local products = { services = list{ "^ucp%-agent", "^ucp%-manager%-agent", "^ucp%-worker%-agent", "^ucp%-interlock", "^ucp%-uninstall%-agent" },
                   configs = list{ "^com%.docker%." }, secrets = list{ "^com%.docker%." }, networks = list{ "^dtr%-ol$", "^ucp%-interlock" } }

-- Whether UCP or DTR created an object for itself. quorate neither exports nor recreates these objects, because it assumes that UCP and DTR create them during
-- an installation or a restore.
function objects.is_of_product(kind, name, labels)
  return labels ~= nil and labels["com.docker.ucp.InstanceID"] ~= nil or any(products[kind], function(p) return string.find(name, p) ~= nil end)
end

return objects
