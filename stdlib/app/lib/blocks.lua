-- A *blocked* volume lacks its folder `_data`. The engine rejects each task that mounts it, so no service starts empty. Docker
-- does not document this; it was seen on Docker Engine 20.10.24, 26.1.5 and 28.5.2. A restore creates the folder.

local lib, text = library "app", library "common/text"
local local_data, placement = library "swarm/local_data", library "swarm/placement"
local blocks = {}

-- Arguments: STACK VOLUME… Prints the volumes that were missing.
local create_script = [[
stack=$1
shift
for name; do
  ! docker volume inspect "$name" >/dev/null 2>&1 || continue
  docker volume create ${stack:+--label "com.docker.stack.namespace=$stack"} "$name" >/dev/null
  rmdir "$(docker volume inspect -f '{{.Mountpoint}}' "$name")"
  echo "$name"
done
]]

local remove_script = [[
for name in $(docker volume ls -q -f driver=local -f "label=com.docker.stack.namespace=$1"); do
  [ -e "$(docker volume inspect -f '{{.Mountpoint}}' "$name")" ] || docker volume rm "$name" >/dev/null || true
done
]]

-- Blocks those of these volumes that the machine lacks. → their names, or nil and the reason
local function create(ctx, node, stack, names)
  if not names[1] then return list{} end
  local argv = concat("sh", "-ec", create_script, "sh", stack, names)
  local result = ctx.exec { argv = argv, on = node, become = true, timeout = 120 }
  if result.ok then return lines(result.stdout) end
  return nil, result.message
end

-- A restore has filled the other ones, and binds each service to its data.
function blocks.remove(m) m:run_script(remove_script, m.job.project) end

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

-- → stack → what its cluster excludes
function blocks.list_covered(ctx)
  local stacks = {}
  for name, cluster in pairs(filter(ctx.site.clusters or {}, function(one) return one.system == "app" end)) do
    stacks[cluster.with.project or name] = cluster.with.exclude or list{}
  end
  return stacks
end

local function is_excluded(volume, exclude)
  local service = lib.short_name(volume.stack, volume.service or "")
  return any({ volume.name, lib.short_name(volume.stack, volume.name), service, service .. ":" .. (volume.target or "") },
             function(name) return contains(exclude, name) end)
end

-- Blocks those volumes that a cluster of the site covers. → sentences
function blocks.create_covered(ctx, node, volumes)
  local notes = list{}
  for stack, exclude in pairs(blocks.list_covered(ctx)) do
    local own = filter(volumes, function(volume) return volume.stack == stack and not is_excluded(volume, exclude) end)
    local names, why = create(ctx, node, stack, unique(map(own, "name")))
    notes[#notes + 1] = not names and "quorate could not keep " .. stack .. " from starting empty on " .. node .. ": " .. why or
      names[1] and node .. " lacks " .. text.names(names) .. ", so quorate has blocked their tasks there until app/restore" or nil
  end
  return notes
end

function blocks.read_constraints(spec) return { constraints = (spec.TaskTemplate.Placement or {}).Constraints } end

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
    local lacks_task = mode.Global and replaces_node or mode.Replicated and (running[service.ID] or 0) < mode.Replicated.Replicas
    return lacks_task and next(local_data.list_mounts(service)) ~= nil
  end)
end

-- Call it before a join. Labels come later. `info`: from the engine of the machine. → the services that fit it, and sentences
function blocks.guard_join(ctx, node, info, role, waiting)
  local record = { host = info.Name, role = role, labels = {}, facts = placement.read_facts(info) }
  local fitting = filter(waiting, function(service) return placement.may_fit(blocks.read_constraints(service.Spec), record) end)
  local volumes = map(fitting, function(service) return blocks.list_volumes(service.Spec) end)
  return fitting, blocks.create_covered(ctx, node, concat(list{}, table.unpack(volumes)))
end

return blocks
