-- Lists the standalone containers that run, and brings them back after a run has interrupted them. Docker does not:
-- - An engine that starts locked or without a manager leaves a container in an overlay network down.
-- - A leave takes each attachable network from a running container, also a local one.
-- - After a force or a restore, a container keeps its interface, but no other node finds it.
-- (Seen on Docker Engine 20.10.24 and 28.5.2.)

local docker, standalone = library "docker", library "swarm/standalone"
local swarm_lib, text = library "swarm", library "common/text"
local lib = {}

local options = { timeout = 5 }
local at_once = 16 -- requests to one engine
local built_in_modes = { "", "default", "bridge", "host", "none", "container" }
local start_seconds = 2 -- a program with wrong settings ends at once

local function word(description) return { type = "string", description = description } end

lib.schema = { type = "map", evidence = true, description = "set if containers run that belong to no service", keys = {
  start_id = word("changes with each start of the engine"), node_id = word("the node ID of the engine"),
  containers = { type = "list", description = "those with a restart policy or a network of users", of = { type = "map", keys = {
    name = word("name of the container"), has_policy = { type = "boolean", description = "it has a restart policy" },
    lost_network = word("the network in which it was created. Set if it has no network at all"),
    networks = { type = "map", description = "the networks of users, by name", of = { type = "map", keys = {
      aliases = { type = "list", of = word("name"), description = "its other names there" },
      links = { type = "list", of = word("CONTAINER:NAME"), description = "its names for other containers there" },
      address = word("its IPv4 address"), has_gateway = { type = "boolean", description = "an overlay network has none" },
      is_fixed = { type = "boolean", description = "a person has chosen it. Unknown without a root shell" } } } } } } } } }

lib.ended_schema = { type = "list", evidence = true, of = word("name"),
                     description = "standalone containers that have ended during this run, but not because of it" }

lib.remarks_schema = { type = "list", evidence = true, of = word("sentence"),
                       description = "what this run has left to a person, and what no list of containers shows" }

-- Only an active node gets a new attachment, but the old ones stay (ReadyFilter in swarmkit's manager/scheduler/filter.go; seen
-- on Docker Engine 20.10.24 and 28.5.2). `s` is state.swarm. → a sentence without the full stop, or nil
function lib.describe_inactive(s, name)
  local availability = ((s.nodes or {})[(s.engines[name] or {}).node_id or ""] or {}).availability
  return contains({ "drain", "pause" }, availability or "") and "No container can join an overlay network on " .. name ..
    " while it has the availability " .. availability or nil
end

-- ---- reading

-- Each start of an engine creates the network `bridge` again.
local function read_start_id(engine)
  local got = engine:get("/networks/bridge?scope=local", options)
  return got.ok and got.body.Id or nil
end

-- `listed`: the container in GET /containers/json. `names`: what it lacks, by network. In an overlay network, the API shows each
-- address as chosen. So only an address that it does not show is known not to be fixed.
local function list_networks(listed, names)
  local attached = filter((listed.NetworkSettings or {}).Networks or {}, function(n, name)
    return (n.IPAddress or "") ~= "" and name ~= "bridge"
  end)
  return map(attached, function(n, name)
    local network = copy(names[name] or { aliases = list{} })
    network.address, network.has_gateway = n.IPAddress, (n.Gateway or "") ~= "" or nil
    if ((n.IPAMConfig or {}).IPv4Address or "") == "" then network.is_fixed = false end
    return network
  end)
end

local function is_undecided(network) return network.is_fixed == nil end

local function describe(container)
  local short_id = string.sub(container.Id, 1, 12)
  return { has_policy = standalone.has_policy(container),
           names = map((container.NetworkSettings or {}).Networks or {}, function(n)
             return { aliases = filter(n.Aliases or list{}, function(alias) return alias ~= short_id end),
                      links = (n.Links or {})[1] and n.Links or nil }
           end) }
end

local inspected = {} -- by container ID. A process inspects each container only once

local function inspect_new(ctx, engine, listed)
  local new = filter(listed, function(c) return not inspected[c.Id] end)
  for first = 1, #new, at_once do
    local batch = table.move(new, first, math.min(first + at_once - 1, #new), 1, list{})
    local answers = ctx.all(map(batch, function(c)
      return function() return engine:get("/containers/" .. c.Id .. "/json", options) end
    end))
    for i, got in ipairs(answers) do inspected[batch[i].Id] = got.ok and describe(got.body) or nil end
    if not any(answers, "status") then return end
  end
end

-- Arguments: ROOT ID... Only the file of a container shows that the swarm has chosen its address (IPAMOperational in
-- daemon/network/settings.go of moby; seen on Docker Engine 20.10.24 and 28.5.2).
local addresses_script = [[
cd "$1/containers" && shift || exit
for id; do grep -oE '"IPAddress":"[0-9.]+"|"IPAMOperational":[a-z]+' "$id/config.v2.json" | tr -d '\n'; echo; done
]]

-- Sets `fixed` in the entries of `inspected`: { [address] = whether a person has chosen it }
local function read_fixed_addresses(ctx, name, e, listed)
  local ids = map(filter(listed, function(c)
    return inspected[c.Id] and not inspected[c.Id].fixed and any(list_networks(c, {}), is_undecided)
  end), "Id")
  if #ids == 0 or e.swarm_dir == "unknown" then return end
  local argv = concat(list{ "sh", "-c", addresses_script, "quorate", e.root_dir }, ids)
  local got = ctx.exec{ argv = argv, on = name, timeout = 20, reads = true }
  local lines = string.gmatch(got.ok and got.stdout or "", "([^\n]*)\n")
  for _, id in ipairs(ids) do
    inspected[id].fixed = {}
    for addr, is_dynamic in string.gmatch(lines() or "", '"([%d.]+)""IPAMOperational":(%l+)') do
      inspected[id].fixed[addr] = is_dynamic == "false"
    end
  end
end

-- A run lists the containers at its start. One can end, or a person can stop it, before the run stops its engine. Each step
-- begins with a probe, so the last list of an engine's start has what the stop has interrupted.
local last_lists = {} -- by node and start ID: the names of the running containers
local ended = {} -- by node: the names of those that lib.restore has found to have ended before
local remarks = {} -- by node

local function read_engine(ctx, name, e)
  local engine = ctx.docker(name)
  local got = engine:get("/containers/json", options)
  if not got.ok then
    e.standalone = unobserved(name .. " does not list its containers")
    return
  end
  local up = filter(got.body, function(c) return c.State == "running" end)
  e.runs_tasks = any(up, standalone.is_task) or nil
  local listed = filter(up, standalone.is_own)
  e.has_host_ports = any(up, function(c)
    return any(c.Ports or {}, function(port) return port.PublicPort and not contains({ "127.0.0.1", "::1" }, port.IP or "") end)
  end) or nil
  inspect_new(ctx, engine, listed)
  read_fixed_addresses(ctx, name, e, listed)
  local containers = list{}
  for _, c in ipairs(listed) do
    local facts = inspected[c.Id] or { has_policy = true, names = {} } -- lib.restore reads the policy again
    local own = { name = standalone.name_of(c), has_policy = facts.has_policy, networks = list_networks(c, facts.names) }
    for _, network in pairs(filter(own.networks, is_undecided)) do network.is_fixed = (facts.fixed or {})[network.address] end
    local is_detached = next((c.NetworkSettings or {}).Networks or {}) == nil -- as after a leave
    local mode = (c.HostConfig or {}).NetworkMode or ""
    own.lost_network = is_detached and not contains(built_in_modes, string.match(mode, "^[^:]*")) and mode or nil
    containers[#containers + 1] = (own.has_policy or next(own.networks) or is_detached) and own or nil
  end
  local start_id = (containers[1] or last_lists[name]) and read_start_id(engine)
  if start_id then
    last_lists[name] = last_lists[name] or {}
    last_lists[name][start_id] = map(containers, "name")
  end
  e.standalone = containers[1] and { start_id = start_id, node_id = e.node_id, containers = sorted(containers, "name") }
  e.ended_containers = ended[name] and keys(ended[name])
  e.container_remarks = remarks[name] and keys(remarks[name])
end

-- For the probe: sets `standalone`, `ended_containers`, `container_remarks`, `runs_tasks` and `has_host_ports`.
function lib.read_all(ctx, engines)
  ctx.all(map(filter(engines, "answers"), function(e, name) return function() read_engine(ctx, name, e) end end))
end

-- ---- restoring. Each function returns nil, or what is still wrong and whether the engine has refused a start

local function path_of(name) return "/containers/" .. docker.quoted(name) end

local function is_up(container) return container.State.Running and not container.State.Restarting end

local function start(ctx, node, container, name, former)
  local engine = ctx.docker(node)
  local rival, unread = standalone.find_rival(engine, container, function(other)
    return standalone.is_task(other) or any(former, function(c) return c.name == standalone.name_of(other) end)
  end)
  if rival or unread then return "does not run, because " .. (rival and rival .. " runs with one of its volumes" or unread) end
  local started = engine:post(path_of(name) .. "/start", nil, { timeout = 120 })
  if not started.ok and started.status ~= 304 then return "does not start (" .. swarm_lib.silence(started) .. ")", true end
  ctx.sleep(start_seconds)
  local after = engine:get(path_of(name) .. "/json", { timeout = 20 })
  if not after.ok then return "may not run (" .. swarm_lib.silence(after) .. ")" end
  if not is_up(after.body) then return "has ended after its start" end
  ctx.log(node .. ": quorate has started the container " .. name)
end

local function connect_command(name, network, wanted)
  local function repeat_option(option, words)
    return table.concat(map(words or list{}, function(one) return option .. " " .. text.shell_word(one) .. " " end))
  end
  return "docker network connect " .. (wanted.is_fixed and "--ip " .. wanted.address .. " " or "") ..
    repeat_option("--alias", wanted.aliases) .. repeat_option("--link", wanted.links) .. text.shell_word(network) .. " " .. name
end

-- The engine keeps an address that it is given. If a task has it later, the container does not start. So only a fixed one
-- is given.
local function connect(ctx, node, name, network, wanted, is_attached)
  local engine, path = ctx.docker(node), "/networks/" .. docker.quoted(network)
  local function attach(addr)
    local settings = { Aliases = wanted.aliases[1] and wanted.aliases, Links = wanted.links,
                       IPAMConfig = addr and { IPv4Address = addr } }
    return engine:post(path .. "/connect", { Container = name, EndpointConfig = next(settings) and settings }, { timeout = 60 })
  end
  if is_attached then engine:post(path .. "/disconnect", { Container = name }, { timeout = 60 }) end
  local has_old_address = wanted.is_fixed and attach(wanted.address).ok
  local done = has_old_address and { ok = true } or attach(nil)
  if not done.ok then return "lacks the network " .. network .. " (" .. swarm_lib.silence(done) .. ")" end
  ctx.log(node .. ": quorate has connected " .. name .. " to " .. network .. " again" ..
    ((has_old_address or wanted.is_fixed == false) and "" or ", without its old address " .. wanted.address))
end

-- The swarm has a task for each attachment of a standalone container. → { ["CONTAINER NETWORK"] = true }, and the names of the
-- swarm's networks as a set; or nil
local function read_attachments(ctx)
  local via, manager = swarm_lib.spokesman(ctx, nil, true)
  local tasks = via and manager:get("/tasks?filters=" .. docker.quoted('{"runtime":["attachment"]}'), { timeout = 20 })
  local networks = via and manager:get("/networks", { timeout = 20 })
  if not via or not tasks.ok or not networks.ok then return nil end
  local r = { known = {}, networks = {} }
  for _, task in ipairs(filter(tasks.body, function(t) return t.DesiredState == "running" and t.Status.State == "running" end)) do
    for _, attachment in ipairs(task.NetworksAttachments or {}) do
      r.known[tostring((task.Spec.NetworkAttachmentSpec or {}).ContainerID) .. " " .. attachment.Network.Spec.Name] = true
    end
  end
  for _, network in ipairs(networks.body) do r.networks[network.Name] = network.Scope == "swarm" end
  return r
end

-- After a force without a quorum, the task of a lost attachment keeps the state `running` (seen on Docker Engine 28.5.2).
local function restore_networks(ctx, node, former, container, case)
  local attachments = case.attachments
  for network, wanted in pairs(former.networks) do
    local is_attached = (container.NetworkSettings.Networks or {})[network] ~= nil
    local is_forgotten = attachments and attachments.networks[network] and
      (case.is_forced or not attachments.known[container.Id .. " " .. network])
    if is_attached and is_forgotten and case.obstacle then -- a disconnect would also end its published ports
      remarks[node] = remarks[node] or {}
      remarks[node]["Other nodes can have lost the container " .. former.name .. " on " .. node .. " in " .. network ..
        ". If so, disconnect it, and run there: " .. connect_command(former.name, network, wanted)] = true
    elseif not is_attached or is_forgotten then
      local problem = connect(ctx, node, former.name, network, wanted, is_attached)
      if problem then return problem end
    end
  end
end

-- Whether the state is that of a finished job, or of a container that a person has stopped. A stop of the engine can look
-- the same.
local function may_be_finished(container)
  local state = container.State
  return not state.Restarting and (state.Error or "") == "" and
    (state.ExitCode == 0 or standalone.policy_of(container) ~= "on-failure")
end

local function restore_one(ctx, node, former, case)
  local got = ctx.docker(node):get(path_of(former.name) .. "/json", { timeout = 20 })
  if not got.ok and got.status ~= 404 then return "may not run (" .. swarm_lib.silence(got) .. ")" end
  if got.ok and is_up(got.body) then return restore_networks(ctx, node, former, got.body, case) end
  if case.last_list and not contains(case.last_list, former.name) and (not got.ok or may_be_finished(got.body)) then
    ended[node] = ended[node] or {}
    ended[node][former.name] = true
    return nil
  end
  if not got.ok or not case.has_restarted then return nil end
  if not standalone.has_policy(got.body) then
    return "stays down, because it has no restart policy. To start it: docker start " .. former.name
  end
  if may_be_finished(got.body) and not case.last_list and standalone.policy_of(got.body) ~= "always" then
    return "stays down, because it can have ended before the stop of its engine"
  end
  return start(ctx, node, got.body, former.name, case.containers)
end

-- A container can need another one, as with `--network container:NAME`. So a refused start is repeated while others succeed.
local function restore_all(ctx, node, containers, case)
  local results = map(containers, function(former) return { restore_one(ctx, node, former, case) } end)
  local refused = filter(containers, function(_, i) return results[i][2] end)
  local is_repeated = #refused > 0 and #refused < #containers
  for i, former in ipairs(containers) do
    local problem = not (is_repeated and results[i][2]) and results[i][1]
    if problem then ctx.log(node .. ": the container " .. former.name .. " " .. problem) end
  end
  if is_repeated then restore_all(ctx, node, refused, case) end
end

-- For a run. `before`: values of `standalone`, by node. `forced`: the name of a forced manager, or nil.
function lib.restore(ctx, before, forced)
  local has_networks = any(before, function(own) return lib.uses_overlay{ standalone = own } end)
  local attachments = has_networks and read_attachments(ctx) or nil
  ctx.all(map(before, function(own, node)
    return function()
      local now = read_start_id(ctx.docker(node))
      local case = { has_restarted = now == nil or now ~= own.start_id, attachments = attachments, containers = own.containers,
                     is_forced = node == forced, last_list = (last_lists[node] or {})[own.start_id or ""],
                     obstacle = lib.describe_inactive(library "swarm/last_probe".get() or { engines = {} }, node) }
      restore_all(ctx, node, own.containers, case)
    end
  end))
end

-- ---- judging

-- An internal bridge counts, too.
function lib.uses_overlay(e)
  return any((seen(e, "standalone") or { containers = {} }).containers, function(c) return not all(c.networks, "has_gateway") end)
end

-- For the plan. `before`: see lib.restore. → a sentence, or nil
function lib.describe_unknown_addresses(before)
  local names = list{}
  for node, own in pairs(before) do
    for _, c in ipairs(own.containers) do
      names[#names + 1] = any(c.networks, is_undecided) and c.name .. " on " .. node or nil
    end
  end
  return names[1] and "Without a root shell, quorate cannot see whether an address is fixed (--ip). So " ..
    text.few_names(names) .. " can get another one."
end

-- quorate does not connect it, because its aliases are lost, and a person can have isolated it.
function lib.advise_network(node, container)
  return "If it needs the network, create the container again, or run on " .. node .. ": " ..
    connect_command(container.name, container.lost_network, { aliases = list{} })
end

-- A sentence for each container that is not as before. `own`: the earlier value of `standalone` of the engine `e`.
function lib.list_lost(node, own, e)
  local present, why = seen(e, "standalone")
  if why then return list{ "quorate could not check the containers, because " .. why .. "." } end
  local r = copy(e.container_remarks or list{})
  for _, former in ipairs(own.containers) do
    local now = find((present or { containers = {} }).containers, function(c) return c.name == former.name end)
    local subject = "The container " .. former.name .. " on " .. node
    local is_lost = not now and former.has_policy and not contains(e.ended_containers or {}, former.name)
    r[#r + 1] = is_lost and subject .. " ran before, and is down. Look for the cause there (docker logs " .. former.name ..
      "). If it should run: docker start " .. former.name or nil
    if now and now.lost_network and former.lost_network and e.node_id ~= own.node_id then -- a leave before the run
      r[#r + 1] = subject .. " has no network. " .. lib.advise_network(node, now)
    end
    for network, wanted in pairs(now and former.networks or {}) do
      local present_address = (now.networks[network] or {}).address
      if not present_address then
        r[#r + 1] = subject .. " has lost the network " .. network .. ". Run there: " ..
          connect_command(former.name, network, wanted)
      elseif wanted.is_fixed and present_address ~= wanted.address then
        r[#r + 1] = subject .. " has lost its fixed address " .. wanted.address .. " in " .. network .. ". When no task has " ..
          "this address, disconnect the container, and run there: " .. connect_command(former.name, network, wanted)
      end
    end
  end
  return r
end

return lib
