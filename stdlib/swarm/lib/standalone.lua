-- The containers of an engine that belong to no service. An engine starts those with a restart policy once, at its own start.
-- If no manager can attach one to its overlay network then, it stays down (seen on Docker Engine 20.10.24 and 28.5.2).

local docker, text = library "docker", library "common/text"
local lib = {}

local most_inspected = 50 -- for each engine and probe
local options = { timeout = 5 }
local lacks_policy = {} -- by container ID. Old containers can be many, so a process inspects each only once

local function word(description) return { type = "string", description = description } end

lib.schema = { type = "list", evidence = true, description = "standalone containers with a restart policy that have failed",
               of = { type = "map", keys = {
  name = word("name of the container"), id = word("its ID"), error = word("the error of the engine, or the exit status"),
  network = word("the network of the swarm that it has missed at the present start of its engine"),
  rival = word("a running container that has one of its volumes") } } }

local function name_of(listed) return string.match((listed.Names or {})[1] or listed.Id, "[^/]*$") end
local function is_task(listed) return (listed.Labels or {})["com.docker.swarm.task.id"] ~= nil end

-- The layers of UCP and DTR judge their own containers.
local function is_of_product(listed) return string.find(name_of(listed), "^ucp%-") or string.find(name_of(listed), "^dtr%-") end

local function policy_of(container)
  local name = ((container.HostConfig or {}).RestartPolicy or {}).Name or ""
  return name == "" and "no" or name
end

lib.name_of, lib.is_task, lib.policy_of = name_of, is_task, policy_of
function lib.is_own(listed) return not is_task(listed) and not is_of_product(listed) end
function lib.has_policy(container) return policy_of(container) ~= "no" end

-- Many containers share the engine's socket.
local function has_data(mount) return mount.RW and (mount.Source or "") ~= "" and not string.find(mount.Source, "%.sock$") end

local function is_within(a, b)
  if a.Name and b.Name then return a.Name == b.Name end
  return (b.Source or "") ~= "" and string.sub((a.Source or "") .. "/", 1, #b.Source + 1) == b.Source .. "/"
end

-- The name of a running container that writes where this one does, or nil. Both results are nil only if there is none.
-- `is_known(other)`: whether both have run together before; can be nil.
function lib.find_rival(engine, container, is_known)
  local own = filter(container.Mounts or list{}, has_data)
  if #own == 0 then return nil end
  local got = engine:get("/containers/json", options)
  if not got.ok then return nil, library "swarm".request_text("GET /containers/json", got) end
  local function is_shared(mount)
    return mount.RW and any(own, function(m) return is_within(m, mount) or is_within(mount, m) end)
  end
  local rival = find(got.body, function(other)
    return other.Id ~= container.Id and any(other.Mounts or {}, is_shared) and not (is_known and is_known(other))
  end)
  return rival and name_of(rival)
end

-- From https://github.com/docker/docs/issues/10110 and https://github.com/moby/moby/issues/18091. Any other error gives only
-- a warning.
local attachment_errors = { "attach%a* to network", "network %S+ not found" }

-- Each start of an engine creates the network `bridge` again. A start that fails does not change StartedAt.
local function find_missed_network(ctx, node, manager, container)
  local words = string.lower(container.State.Error)
  if not any(attachment_errors, function(pattern) return string.find(words, pattern) end) then return nil end
  local bridge = ctx.docker(node):get("/networks/bridge", options)
  local started = bridge.ok and swarm.parse_time(bridge.body.Created)
  local last_run = swarm.parse_time(container.State.StartedAt) or 0
  if not started or last_run > started or last_run <= 0 then return nil end
  return find(keys((container.NetworkSettings or {}).Networks or {}), function(name)
    local got = ctx.docker(manager):get("/networks/" .. docker.quoted(name), options)
    return got.ok and got.body.Scope == "swarm"
  end)
end

-- A container that a person has stopped has an exit status, too, but no error, and has not used up its restarts.
local function examine(ctx, node, manager, listed, container)
  local state, found = container.State, { name = name_of(listed), id = listed.Id }
  if (state.Error or "") ~= "" then
    found.error, found.network = state.Error, find_missed_network(ctx, node, manager, container)
    found.rival = found.network and lib.find_rival(ctx.docker(node), container)
    return found
  end
  local limit = container.HostConfig.RestartPolicy.MaximumRetryCount or 0
  local has_failed = state.ExitCode ~= 0 and (state.Restarting or limit > 0 and container.RestartCount >= limit)
  found.error = "exit status " .. state.ExitCode .. " after " .. container.RestartCount .. " restarts"
  return has_failed and found or nil
end

local function read_failed(ctx, node, manager)
  local engine, r = ctx.docker(node), list{}
  local got = engine:get("/containers/json?filters=" .. docker.quoted('{"is-task":["false"],"status":["exited","restarting"]}'),
                         options)
  if not got.ok then return unobserved("its engine does not list them") end
  local open = filter(got.body, function(listed)
    return not lacks_policy[listed.Id] and not is_of_product(listed) and not string.find(listed.Status or "", "^Exited %(0%)")
  end)
  open = sorted(open, function(listed) return ((listed.NetworkSettings or {}).Networks or {}).bridge and 1 or 0 end)
  local is_complete = #open <= most_inspected
  for _, listed in ipairs(take(open, most_inspected)) do
    local inspected = engine:get("/containers/" .. listed.Id .. "/json", options)
    is_complete = is_complete and (inspected.ok or inspected.status == 404)
    if not inspected.status then break end
    lacks_policy[listed.Id] = inspected.ok and policy_of(inspected.body) == "no"
    if inspected.ok and not lacks_policy[listed.Id] then r[#r + 1] = examine(ctx, node, manager, listed, inspected.body) end
  end
  if #r > 0 then return sorted(r, "name") end
  return not is_complete and unobserved("quorate has not read all stopped containers") or nil
end

-- Sets `failed_containers` in the engines of the nodes that are ready. `s` is state.swarm.
function lib.read_all(ctx, s, manager)
  local ready = filter(s.engines, function(e) return (s.nodes[e.node_id or ""] or {}).state == "ready" end)
  ctx.all(map(ready, function(e, name) return function() e.failed_containers = read_failed(ctx, name, manager) end end))
end

-- A sentence about the running containers that a restart of their engine does not start again, or nil. With the policy
-- on-failure, a container stays down if it ends with status 0 at the stop.
function lib.describe_not_returning(ctx, node)
  if not library "swarm/last_probe".engine(node) then return nil end
  local engine, names = ctx.docker(node), list{}
  local got, unread = engine:get("/containers/json", options), "quorate could not read which containers start again."
  if not got.ok then return unread end
  for _, listed in ipairs(filter(got.body, function(listed) return not is_task(listed) end)) do
    local inspected = engine:get("/containers/" .. listed.Id .. "/json", options)
    if not inspected.ok and inspected.status ~= 404 then return unread end
    if inspected.ok and not contains({ "always", "unless-stopped" }, policy_of(inspected.body)) then
      names[#names + 1] = name_of(listed) .. (inspected.body.HostConfig.AutoRemove and " (which Docker DELETES)" or "")
    end
  end
  return names[1] and "These containers do NOT start again by themselves: " .. text.names(sorted(names), 20) .. "."
end

return lib
