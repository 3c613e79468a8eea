-- A *blocked* volume is a bind mount of a path that does not exist. The engine rejects each task that mounts it, so no service
-- starts empty (seen on Docker Engine 20.10.24, 28.5.2 and 29.10.2). A restore replaces the volume.
--
-- `request(method, path, body)` asks one engine, and returns its answer, or nil, the message and the status.

local lib, text = library "app", library "common/text"
local local_data, placement = library "swarm/local_data", library "swarm/placement"
local blocks = {}

-- The error of a task has this path. Nobody can create it, because it is below /proc.
local folder = "/proc/quorate-blocks-this-volume-until-app-restore/"

function blocks.is_device(path) return string.sub(path or "", 1, #folder) == folder end

function blocks.is_blocked(volume) return volume ~= nil and blocks.is_device((volume.Options or {}).device) end

-- → the name of the blocked volume in the error of a task, or nil
function blocks.find_in_error(message) return string.match(message, string.gsub(folder, "%p", "%%%0") .. "(%w[%w_.-]*)") end

function blocks.reach_engine(ctx, node)
  return function(method, path, body)
    local engine, options = ctx.docker(node), { timeout = 30 }
    local got = method == "POST" and engine:post(path, body, options) or engine[string.lower(method)](engine, path, options)
    if got.ok then return got.body or {} end
    return nil, got.message, got.status
  end
end

function blocks.reach_machine(m) return function(...) return m:request(...) end end

-- The engine returns an existing volume unchanged, also with other options. → whether this one is blocked, or nil and the reason
local function create(request, stack, name)
  local volume, why = request("POST", "/volumes/create", {
    Name = name, Labels = { ["com.docker.stack.namespace"] = stack },
    DriverOpts = { type = "none", o = "bind", device = folder .. name } })
  return volume and blocks.is_blocked(volume), why
end

-- Arguments: FOLDER COPY. A person can have put rescued files into the folder of a placeholder.
local keeping_script = [[
entries=$(ls -A "$1")
[ "$entries" ] || exit 0
docker volume create "$2" >/dev/null
find "$1" -mindepth 1 -maxdepth 1 -exec mv -nt "$(docker volume inspect -f '{{.Mountpoint}}' "$2")" {} +
sync -f "$1"
entries=$(ls -A "$1")
[ -z "$entries" ]
echo kept
]]

-- Deletes the blocked volumes of a stack on a node, and keeps their files. The container of a rejected task can still hold one.
-- → sentences about the copies, and the reason of a failure or nil
function blocks.remove(ctx, request, node, stack)
  local notes = list{}
  local function filtered(key, value) return "filters=" .. library "docker".quoted(json.encode { [key] = list{ value } }) end
  local listed, why = request("GET", "/volumes?" .. filtered("label", "com.docker.stack.namespace=" .. stack))
  for _, volume in ipairs(filter(listed and listed.Volumes or list{}, blocks.is_blocked)) do
    if not ctx.nodes[node].shell then
      return notes, "it has no shell there, so it cannot see whether the folder of " .. volume.Name .. " is empty"
    end
    local copy_name = volume.Name .. ".found-" .. ctx.run.id -- a failed exchange brings NAME.before-RUN back
    local got = ctx.exec { argv = { "sh", "-ec", keeping_script, "sh", volume.Mountpoint, copy_name }, on = node, become = true }
    if not got.ok then return notes, "the files of " .. volume.Name .. " cannot be kept: " .. tostring(got.message) end
    notes[#notes + 1] = got.stdout ~= "" and node .. ": The volume " .. copy_name .. " has the files from the blocked volume." or
      nil
    for _, container in ipairs(request("GET", "/containers/json?all=1&" .. filtered("volume", volume.Name)) or {}) do
      request("DELETE", "/containers/" .. container.Id)
    end
    local is_deleted, reason, status = request("DELETE", "/volumes/" .. volume.Name)
    if not is_deleted and status ~= 404 then why = reason end
  end
  return notes, why
end

-- The writable volumes of a service that the engine would create in its own folder, as { stack, service, name, target }.
-- `spec`: from the API.
function blocks.list_volumes(spec)
  local stack = (spec.Labels or {})["com.docker.stack.namespace"]
  return map(filter((spec.TaskTemplate.ContainerSpec or {}).Mounts or list{}, function(mount)
    local driver = (mount.VolumeOptions or {}).DriverConfig or {}
    return mount.Type == "volume" and not mount.ReadOnly and string.find(mount.Source or "", "^%w[%w_.-]*$") ~= nil and
      contains({ "", "local" }, driver.Name or "") and not next(driver.Options or {})
  end), function(mount) return { stack = stack, service = spec.Name, name = mount.Source, target = mount.Target } end)
end

-- → stack → { cluster, exclude }
function blocks.list_covered(ctx)
  local stacks = {}
  for name, cluster in pairs(filter(ctx.site.clusters or {}, function(one) return one.system == "app" end)) do
    stacks[cluster.with.project or name] = { cluster = name, exclude = cluster.with.exclude or list{} }
  end
  return stacks
end

local function is_excluded(volume, exclude)
  local service = lib.short_name(volume.stack, volume.service or "")
  return any({ volume.name, lib.short_name(volume.stack, volume.name), service, service .. ":" .. (volume.target or "") },
             function(name) return contains(exclude, name) end)
end

-- The results of list_volumes that a backup has. `covered`: from list_covered.
function blocks.select_covered(covered, volumes)
  return filter(volumes, function(volume)
    return covered[volume.stack or ""] ~= nil and not is_excluded(volume, covered[volume.stack].exclude)
  end)
end

-- Blocks those of these volumes that the machine lacks, and that a cluster of the site covers. → sentences
function blocks.create_covered(ctx, request, node, volumes)
  local names = list{}
  for name, volume in pairs(to_map(blocks.select_covered(blocks.list_covered(ctx), volumes), "name")) do
    local is_blocked, why = create(request, volume.stack, name)
    if is_blocked == nil then
      ctx.fail(node .. ": quorate could not keep " .. volume.stack .. " from starting on an empty volume: " .. tostring(why))
    end
    names[#names + 1] = is_blocked and name or nil
  end
  return list{ names[1] and node .. " lacks " .. text.names(names) .. ", so quorate has blocked their tasks there until " ..
    "app/restore" or nil }
end

function blocks.read_constraints(spec) return { constraints = (spec.TaskTemplate.Placement or {}).Constraints } end

-- Whether a join blocks the volumes of a service. The plan and the run use this one rule. `wanted`: its replicas, or nil if it is
-- global. `alive`: its tasks that run. A further machine gets its own data of a global service that works.
function blocks.is_waiting(wanted, alive, replaces_node) return alive < (wanted or 1) or not wanted and replaces_node end

-- The services with data that would get a task on a new machine. `get` asks a manager for a path. `host`: the machine's name.
-- The swarm counts the tasks of a lost node as running (https://github.com/moby/moby/issues/45922).
function blocks.list_waiting(get, host, replaces_node)
  local is_alive, running = {}, {}
  for _, node in ipairs(get "/nodes") do
    is_alive[node.ID] = node.Status.State == "ready" and (node.Description or {}).Hostname ~= host
  end
  for _, task in ipairs(get "/tasks?filters=%7B%22desired-state%22%3A%5B%22running%22%5D%7D") do
    local runs = task.Status.State == "running" and is_alive[task.NodeID]
    running[task.ServiceID] = (running[task.ServiceID] or 0) + (runs and 1 or 0)
  end
  return filter(get "/services", function(service)
    local mode = service.Spec.Mode
    return (mode.Global or mode.Replicated) and next(local_data.list_mounts(service)) ~= nil and
      blocks.is_waiting((mode.Replicated or {}).Replicas, running[service.ID] or 0, replaces_node)
  end)
end

-- Call it before a join. Labels come later. `info`: from the engine of the machine. → the services that fit it, and sentences
function blocks.guard_join(ctx, request, node, info, role, waiting)
  local record = { host = info.Name, role = role, labels = {}, facts = placement.read_facts(info) }
  local fitting = filter(waiting, function(service) return placement.may_fit(blocks.read_constraints(service.Spec), record) end)
  local volumes = map(fitting, function(service) return blocks.list_volumes(service.Spec) end)
  return fitting, blocks.create_covered(ctx, request, node, concat(list{}, table.unpack(volumes)))
end

return blocks
