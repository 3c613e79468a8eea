-- Reads the definitions of tasks from swarm/worker/tasks.db on their node. `docker inspect` lacks the constraints, the published
-- ports and the labels of a service, so this file has the only copy outside of the managers.
--
-- Sources: agent/storage.go and api/{objects,specs,types}.proto of https://github.com/moby/swarmkit/tree/3e72cb64da35.
-- Seen on Docker Engine 20.10.24 and 28.5.2.

local bolt, protobuf = library "common/bolt", library "common/protobuf"
local lib = {}

-- ---- The types of fields. Each is a function(values, unknown, path) that returns the value for the Engine API. `values` has
-- one entry for each occurrence of the field. `unknown` collects the paths of the settings that no table here describes.

local function fields_of(bytes) return type(bytes) == "string" and protobuf.decode_all(bytes) or {} end
local function first(bytes, number) return (fields_of(bytes)[number] or {})[1] end

local function plain(values) return values[1] end
local function flag(values) return values[1] and values[1] ~= 0 end
local function bytes(values) return values[1] and base64.encode(values[1]) end
local function optional_flag(values) return values[1] and first(values[1], 1) == 1 end
local function duration(values) return values[1] and (first(values[1], 1) or 0) * 1000000000 + (first(values[1], 2) or 0) end
local function choice(names) return function(values) return names[(values[1] or 0) + 1] end end

local function pairs_of(values)
  local r = {}
  for _, entry in ipairs(values) do r[first(entry, 1) or ""] = first(entry, 2) or "" end
  return values[1] and r
end

local function many(kind)
  return function(values, unknown, path)
    return values[1] and map(values, function(value) return kind({ value }, unknown, path) end)
  end
end

-- `described`: { NAME, TYPE } by field number, or false for a field that is not needed. Without NAME, the keys of the value
-- belong to this message. `is_excerpt`: the other fields are no settings.
local function message(described, is_excerpt)
  return function(values, unknown, path)
    if not values[1] then return nil end
    local fields, r = fields_of(values[1]), {}
    for number in pairs(is_excerpt and {} or fields) do
      if described[number] == nil then unknown[path .. " (field " .. number .. ")"] = true end
    end
    for number, field in pairs(described) do
      local value = field and field[2](fields[number] or {}, unknown, field[1] or path)
      if field and field[1] then r[field[1]] = value end
      for key, inner in pairs(field and not field[1] and value or {}) do r[key] = inner end
    end
    return r
  end
end

local texts = many(plain)
local driver = message{ { "Name", plain }, { "Options", pairs_of } }
local annotations = message({ { "Name", plain }, { "Labels", pairs_of } }, true)
local file = message{ { "Name", plain }, { "UID", plain }, { "GID", plain }, { "Mode", plain } }

local mount = message{
  { "Type", choice{ "bind", "volume", "tmpfs", "npipe", "cluster" } }, { "Source", plain }, { "Target", plain },
  { "ReadOnly", flag },
  { "BindOptions", message{ { "Propagation", choice{ "rprivate", "private", "rshared", "shared", "rslave", "slave" } } } },
  { "VolumeOptions", message{ { "NoCopy", flag }, { "Labels", pairs_of }, { "DriverConfig", driver }, { "Subpath", plain } } },
  { "TmpfsOptions", message{ { "SizeBytes", plain }, { "Mode", plain } } } }

local privileges = message{
  [2] = { "SELinuxContext", message{ { "Disable", flag }, { "User", plain }, { "Role", plain }, { "Type", plain },
                                     { "Level", plain } } },
  [3] = { "Seccomp", message{ { "Mode", choice{ "default", "unconfined", "custom" } }, { "Profile", bytes } } },
  [4] = { "AppArmor", message{ { "Mode", choice{ "default", "disabled" } } } }, [5] = { "NoNewPrivileges", flag } }

local container = message{
  [1] = { "Image", plain }, [2] = { "Labels", pairs_of }, [3] = { "Command", texts }, [4] = { "Args", texts },
  [5] = { "Env", texts }, [6] = { "Dir", plain }, [7] = { "User", plain }, [8] = { "Mounts", many(mount) },
  [9] = { "StopGracePeriod", duration }, [10] = false, [11] = { "Groups", texts },
  [12] = { "Secrets", many(message{ false, { "SecretName", plain }, { "File", file } }) },
  [13] = { "TTY", flag }, [14] = { "Hostname", plain },
  [15] = { "DNSConfig", message{ { "Nameservers", texts }, { "Search", texts }, { "Options", texts } } },
  [16] = { "Healthcheck", message{ { "Test", texts }, { "Interval", duration }, { "Timeout", duration }, { "Retries", plain },
                                   { "StartPeriod", duration }, { "StartInterval", duration } } },
  [17] = { "Hosts", texts }, [18] = { "OpenStdin", flag }, [19] = { "ReadOnly", flag }, [20] = { "StopSignal", plain },
  [21] = { "Configs", many(message{ false, { "ConfigName", plain }, { "File", file } }) },
  [22] = { "Privileges", privileges }, [23] = { "Init", optional_flag },
  [24] = { "Isolation", choice{ "default", "process", "hyperv" } }, [25] = { "Pids", plain }, [26] = { "Sysctls", pairs_of },
  [27] = { "CapabilityAdd", texts }, [28] = { "CapabilityDrop", texts },
  [29] = { "Ulimits", many(message{ { "Name", plain }, { "Soft", plain }, { "Hard", plain } }) },
  [30] = { "OomScoreAdj", plain } }

local resources = message{
  { "NanoCPUs", plain }, { "MemoryBytes", plain },
  { "GenericResources", many(message{ [2] = { "DiscreteResourceSpec", message{ { "Kind", plain }, { "Value", plain } } } }) } }

local template = message{
  [1] = { "ContainerSpec", container }, [2] = { "Resources", message{ { "Limits", resources }, { "Reservations", resources } } },
  [4] = { "RestartPolicy", message{ { "Condition", choice{ "none", "on-failure", "any" } }, { "Delay", duration },
                                    { "MaxAttempts", plain }, { "Window", duration } } },
  [5] = { "Placement", message{
    { "Constraints", texts }, { "Preferences", many(message{ { "Spread", message{ { "SpreadDescriptor", plain } } } }) },
    { "Platforms", many(message{ { "Architecture", plain }, { "OS", plain } }) }, { "MaxReplicas", plain } } },
  [6] = { "LogDriver", driver },
  [7] = { "Networks", many(message{ { "Target", plain }, { "Aliases", texts }, false, { "DriverOpts", pairs_of } }) },
  [9] = false }

local endpoint = message{
  { "Mode", choice{ "vip", "dnsrr" } },
  { "Ports", many(message{ { "Name", plain }, { "Protocol", choice{ "tcp", "udp", "sctp" } }, { "TargetPort", plain },
                           { "PublishedPort", plain }, { "PublishMode", choice{ "ingress", "host" } } }) } }

local named_driver = { false, message{ { "Driver", plain }, { "Options", pairs_of } } }
local subnet = message{ false, { "Subnet", plain }, { "IPRange", plain }, { "Gateway", plain } }
local network = message({ [1] = { "Id", plain }, [3] = { false, message{
  { false, annotations }, named_driver, { "EnableIPv6", flag }, { "Internal", flag },
  { "IPAM", message{ named_driver, false, { "Config", many(subnet) } } }, { "Attachable", flag }, { "Ingress", flag },
  { "ConfigFrom", function(values) return values[1] and { Network = values[1] } end } } } }, true)

local task = message({
  [3] = { "TaskTemplate", template }, [5] = { "slot", plain }, [6] = { "node_id", plain }, [8] = { false, annotations },
  [11] = { "networks", many(message({ { false, network } }, true)) },
  [12] = { false, message({ { "EndpointSpec", endpoint } }, true) }, [16] = { "is_job", flag } }, true)

-- ---- the file

local chunk_size, most_chunks = 1 << 18, 400 -- the file can have gigabytes, of which a task needs a few pages

local function open(ctx, node, path)
  local chunks, reads = {}, 0
  local function read(offset, length)
    local index = offset // chunk_size
    if not chunks[index] and reads < most_chunks then
      local argv = list{ "dd", "if=" .. path, "bs=" .. chunk_size, "skip=" .. index, "count=1" }
      local got = ctx.exec{ argv = argv, on = node, timeout = 30, reads = true }
      chunks[index], reads = got.ok and got.stdout or "", reads + 1
    end
    local part = string.sub(chunks[index] or "", offset % chunk_size + 1, offset % chunk_size + length)
    if #part == length or #part == 0 then return part end
    return part .. read(offset + #part, length - #part)
  end
  return read
end

-- The definitions of tasks from task_data.read, by service: { Name, Labels, TaskTemplate, EndpointSpec, slot, node_id, networks,
-- is_job, unknown }. An engine lists its newest task first. The result lacks the services that quorate could not read.
function lib.read(ctx, node, root, tasks)
  local read, r = open(ctx, node, root .. "/swarm/worker/tasks.db"), {}
  for _, running in ipairs(tasks) do
    local unknown = {}
    local found = not r[running.service] and task({ bolt.get(read, { "v1", "tasks", running.id, "data" }) }, unknown, "Task")
    local spec = found and found.Name == running.service and found.TaskTemplate
    if spec and spec.ContainerSpec then
      if spec.ContainerSpec.Pids then
        spec.Resources = spec.Resources or {}
        spec.Resources.Limits = spec.Resources.Limits or {}
        spec.Resources.Limits.Pids, spec.ContainerSpec.Pids = spec.ContainerSpec.Pids, nil
      end
      r[running.service], found.unknown = found, keys(unknown)
    end
  end
  return r
end

return lib
