-- Only the listed settings reach the side copy. With its labels, a proxy would send clients to it, and Compose would adopt it.

local machine, stack, startup = library "app/machine", library "app/stack", library "app/startup"
local definitions, records, text = library "app/definitions", library "app/records", library "common/text"

local harmless_settings = { "ShmSize", "Tmpfs", "Init", "ReadonlyRootfs", "Ulimits", "GroupAdd", "Sysctls", "PidsLimit" }

local check_interval = 200000000 -- nanoseconds. quorate waits for the first success, however many checks fail before

local function name_of(side, container) return side.name .. "-" .. lib.name_of(container) end

local function read_free_bytes(m)
  local blocks, size = string.match(m:ask("stat", "-f", "-c", "%a %S", m.work .. "/data/"), "(%d+) (%d+)")
  return blocks * size
end

-- An excluded folder is empty.
local function list_mounts(m, record, container)
  local declared, layout = container.HostConfig.Mounts or list{}, records.part_of(record, container).layout
  local tree = m.work .. "/data/side" .. (container.part and "/" .. container.part or "")
  local mounts = filter(declared, function(mount) return mount.Type == "tmpfs" end)
  for _, mount in ipairs(container.Mounts) do
    local path = layout.sources[mount.Name or mount.Source or ""]
    local options = (find(declared, function(one) return one.Target == mount.Destination end) or {}).VolumeOptions or {}
    if path then
      mounts[#mounts + 1] = { Type = "bind", Target = mount.Destination, ReadOnly = not mount.RW,
                              Source = tree .. path .. (options.Subpath and "/" .. options.Subpath or "") }
    elseif layout.empty[mount.Name or mount.Source or ""] then
      mounts[#mounts + 1] = { Type = "tmpfs", Target = mount.Destination, TmpfsOptions = { Mode = tonumber("1777", 8) } }
    end
  end
  local spec = record.stack and record.stack.objects.services[lib.label(container, "swarm.service.name") or ""]
  for _, file in ipairs(spec and stack.list_files(spec) or {}) do
    mounts[#mounts + 1] = { Type = "bind", Source = m.work .. "/quorate/" .. stack.task_file(container, file),
                            Target = file.target, ReadOnly = true }
  end
  return mounts
end

local function list_aliases(record, container)
  local in_stack = lib.label(container, "swarm.service.name")
  local aliases = list{ container.service, lib.name_of(container), container.Config.Hostname }
  if in_stack then aliases = concat(aliases, in_stack, "tasks." .. in_stack, "tasks." .. container.service) end
  for _, network in ipairs(in_stack and record.stack.objects.services[in_stack].TaskTemplate.Networks or {}) do
    aliases = concat(aliases, network.Aliases or list{})
  end
  for _, other in ipairs(record.containers) do
    for _, endpoint in pairs(other.NetworkSettings.Networks or {}) do
      aliases = concat(aliases, other == container and endpoint.Aliases or list{})
      for _, link in ipairs(endpoint.Links or {}) do
        local target, alias = string.match(link, "^/?(.-):(.+)")
        aliases[#aliases + 1] = target == lib.name_of(container) and alias or nil
      end
    end
  end
  return unique(aliases)
end

-- An image passes its own labels on, so each label gets an empty value. Older engines forward DNS queries of an internal network.
local function describe(m, record, side, container)
  local body, limit = copy(container.Config), container.memory + side.spare_memory
  body.Image, body.MacAddress = record.images[container.Image], nil
  body.Labels = map(body.Labels, function() return "" end)
  body.Labels["quorate.side"], body.Labels["quorate.service"] = side.mark, container.service
  local check = table.concat((body.Healthcheck or {}).Test or {}, " ")
  if body.Healthcheck and not contains(check, "kill") then -- `… || kill 1` must not come early
    body.Healthcheck.Interval, body.Healthcheck.StartInterval = check_interval, nil
  end
  if (container.HostConfig.Memory or 0) > 0 then limit = math.min(limit, container.HostConfig.Memory) end
  local host = { Mounts = list_mounts(m, record, container), Memory = limit, OomScoreAdj = 1000, CpuShares = 256,
                 LogConfig = { Type = "json-file", Config = { ["max-size"] = "10m" } } }
  for _, key in ipairs(harmless_settings) do host[key] = container.HostConfig[key] end
  local owner = lib.find_network_owner(container, record.containers)
  if owner then
    host.NetworkMode, body.Hostname, body.Domainname, body.ExposedPorts = "container:" .. name_of(side, owner), nil, nil, nil
  else
    host.NetworkMode, host.Dns, host.ExtraHosts = side.name, list{ "127.0.0.1" }, container.HostConfig.ExtraHosts
    body.NetworkingConfig = { EndpointsConfig = { [side.name] = { Aliases = list_aliases(record, container) } } }
  end
  body.HostConfig = host
  return body
end

-- An internal network alone still reaches the programs and the published ports of this machine.
local function create(m, record, side, tested)
  local left = m:list(side.labels)
  if left[1] then m:docker("rm", "-fv", map(left, "Id")) end
  local requests = map(tested, function(container)
    return { "/containers/create?name=" .. name_of(side, container), describe(m, record, side, container) }
  end)
  if m:get("/networks/" .. side.name) then m:docker("network", "rm", side.name) end
  table.insert(requests, 1, { "/networks/create", { Name = side.name, Internal = true, EnableIPv6 = false,
    Labels = { ["quorate.side"] = side.mark }, Options = { ["com.docker.network.bridge.inhibit_ipv4"] = "true" } } })
  for _, request in ipairs(requests) do
    local created, why = m:request("POST", request[1], request[2])
    if not created then return "Docker cannot create the side copy: " .. why end
  end
  for _, container in ipairs(tested) do
    local problem = definitions.insert_copied(m, container, name_of(side, container))
    if problem then return problem end
  end
end

-- Returns the problem or nil, and whether the services have caused it.
-- Production keeps a fifth of the free memory, and half of the free disk.
local function try(m, record, tested)
  for _, container in ipairs(tested) do
    local architecture = records.part_of(record, container).architecture
    if architecture ~= m.info.Architecture then return "the images need a machine with " .. architecture .. "." end
  end
  local absent = map(filter(record.borrowed, "is_absent"), "description")
  if absent[1] then return "no service has started, because the backup lacks " .. text.names(absent) .. "." end
  local allowed = tonumber(string.match(m:ask("cat", "/proc/meminfo"), "MemAvailable:%s*(%d+)")) * 1024 * 4 // 5
  local needed, floor, mark = sum(tested, "memory"), read_free_bytes(m) // 2, m.job.project .. "-" .. m.job.purpose
  if needed + #tested * (16 << 20) > allowed then
    return "the services need " .. text.bytes(needed) .. " of memory, but may take only " .. text.bytes(allowed) ..
      ". For the nightly test, set restore_on."
  end
  local side = { mark = mark, name = "quorate-" .. mark, labels = { "quorate.side=" .. mark },
                 spare_memory = (allowed - needed) // math.min(#tested, 3) }
  local obstacle = create(m, record, side, tested)
  if obstacle then return obstacle end
  return startup.run(m, {
    containers = record.containers, services = unique(map(tested, "service")), checks = m.job.checks, kib = record.kib,
    labels = side.labels, name_of = function(container) return name_of(side, container) end,
    -- With a restart policy, the copy would return after a power cut.
    restarts = to_map(tested, "service", function(container)
      return record.stack ~= nil or not contains({ "", "no" }, container.HostConfig.RestartPolicy.Name)
    end),
    guard = function() return read_free_bytes(m) < floor and "the services fill the disk." or nil end,
  }), true
end

-- For scripts/record-test.sh. A lack of memory says nothing about the backup, and neither does a service that has not started.
local function store_result(m, has_failed, is_inconclusive)
  m:write(m.work .. "/test-result", has_failed and "failed" or is_inconclusive and "" or "passed")
end

return action(machine.declare {
  summary = "Start the fetched backup of an application as a side copy, and test it",
  describe = "start a side copy without a network, and run its health checks and restore_check",
  inputs = { may_fail = { type = "boolean", default = false, description = "only return a problem" } },
  outputs = { problem = "empty if the test has passed", summary = "what was tested, and what not" },
  run = function(ctx, with, m)
    local unfetched = with.may_fail and m:read(m.work .. "/unfetched")
    if unfetched then return { problem = "no service has started. " .. trim(unfetched), summary = "" } end
    local record, tested, omitted = m:read_record(), list{}, ""
    local problem, has_started, unchecked, has_gap
    for _, service in ipairs(unique(concat(record.expected, keys(with.job.checks)))) do
      local own = filter(record.containers, function(container) return container.service == service end)
      local has_run = own[1] and contains(record.services, service)
      local host = not own[1] and (record.outside or {})[service]
      local why = host and "it ran on " .. host .. ", which is no member" or not has_run and "it did not work" or
        lib.explain_untested(own[1], record.containers, with.job.untested)
      if why then omitted = omitted .. " Not tested: " .. service .. " (" .. why .. ")." else tested = concat(tested, own) end
      has_gap = has_gap or not (has_run or host) and not contains(with.job.untested, service)
      if why and with.job.checks[service] and not contains(with.job.untested, service) then unchecked = service end
    end
    for _, service in ipairs(unique(map(record.containers, "service"))) do
      local is_judged = contains(record.expected, service) or with.job.checks[service]
      if not is_judged then omitted = omitted .. " Not tested: " .. service .. " (a job, or stopped)." end
    end
    if tested[1] then problem, has_started = try(m, record, startup.order(tested)) end
    local has_failed = problem ~= nil and has_started == true
    problem = problem or unchecked and "the restore_check of " .. unchecked .. " cannot run."
    if not with.may_fail then store_result(m, has_failed or record.borrowed[1], problem or has_gap) end
    if has_gap and not with.may_fail then omitted = omitted .. " So app/prune does not rely on this backup." end
    if problem and not with.may_fail then
      ctx.fail("In the side copy, " .. problem .. omitted .. "\nOnly if it needs a network or a device, add it to `untested`.")
    end
    if with.may_fail then m:write(m.work .. "/test-result", has_failed and "failed" or "") end
    if has_failed then problem = problem .. "\nThe restore will not go back if this happens again." end
    local source = record.borrowed[1] and "With images of this machine, " or "From the backup alone, "
    local proof = tested[1] and source .. startup.describe(unique(map(tested, "service")), with.job.checks)
    return { problem = problem or "", summary = (proof or "The files and the images of the backup are readable.") .. omitted }
  end,
})
