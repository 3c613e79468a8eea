-- Reads what lib/waiting_data.lua needs: the services that a join could start, and whether the machines that replace a node
-- have their data. `view`: see lib.view in tasks.lua.

local blocks = library "app/blocks"
local local_data, scheduler = library "swarm/local_data", library "swarm/scheduler"
local lib = {}

local most_homes = 16 -- a service for which more nodes fit does not depend on one machine

-- Only the node itself reports these states. The times of the record and of other states can be later than its loss.
local of_node = { running = true, complete = true, shutdown = true, failed = true }

local function mark_alive_times(view, nodes, raw_nodes)
  for _, record in ipairs(raw_nodes) do
    local n = nodes[record.ID]
    n.alive_at = (n.ghost or n.state == "down") and swarm.parse_time(record.CreatedAt) or nil
  end
  for _, tasks in pairs(view.tasks) do
    for _, task in ipairs(tasks) do
      local n = nodes[task.NodeID or ""] or {}
      if n.alive_at and of_node[task.Status.State] and ((task.Status.ContainerStatus or {}).ContainerID or "") ~= "" then
        n.alive_at = math.max(n.alive_at, swarm.parse_time(task.Status.Timestamp) or 0)
      end
    end
  end
end

-- The leader counts the tasks of a wiped machine until it notices its loss.
local function count_alive(nodes, entry)
  local alive = 0
  for id, n in pairs(entry.spread) do alive = alive + (nodes[id].ghost and 0 or n) end
  return alive
end

-- Sets `homes`, `awaits_node` and `volumes`.
-- → the mounts of the service, if a join can start one of its tasks
local function mark_service(view, nodes, entry)
  local service, alive = view.services[entry.id], count_alive(nodes, entry)
  local lacks_tasks = entry.mode == "global" or entry.desired > (entry.completed or 0) + alive
  local homes = lacks_tasks and alive == 0 and scheduler.list_homes(view, service)
  entry.homes = homes and #homes <= most_homes and copy(homes) or nil
  local mounts = local_data.list_mounts(service)
  entry.has_data = next(mounts) ~= nil or nil
  local own = entry.has_data and filter(blocks.list_volumes(service.Spec), "stack")
  entry.stack_volumes = own and own[1] and own or nil
  local is_parked = entry.mode == "replicated" and entry.desired == 0
  entry.awaits_node = entry.has_data and (lacks_tasks and alive > 0 or is_parked) or nil
  local is_bound = any(entry.constraints or {}, function(source) return string.find(string.lower(source), "^%s*node%.id") end)
  entry.volumes = entry.has_data and (entry.homes or entry.awaits_node or is_bound) and keys(mounts) or nil
  return entry.volumes and mounts or {}
end

-- The old nodes of each machine, as one { alive_at, has_left } with the earliest time. A machine outside the swarm has an entry
-- even without one.
local function list_predecessors(engines, nodes, places)
  local r = {}
  local function add(name, id, former)
    local e, known = engines[name or ""], r[name or ""]
    if not e or not e.answers or e.node_id == id or e.local_state ~= "inactive" and not e.node_id then return end
    if not known or (former.alive_at or 0) < (known.alive_at or 0) then r[name] = former end
  end
  for name, place in pairs(places) do add(name, place.node_id or "", place) end
  for id, n in pairs(filter(nodes, "ghost")) do
    if (places[n.name] or {}).node_id ~= id then add(n.name, id, n) end
  end
  for name, e in pairs(engines) do r[name] = r[name] or e.local_state == "inactive" and {} or nil end
  return r
end

-- Sets the fields of mark_service in the services, `alive_at` in the records, and `volumes` and `lacks` in the engines.
-- `given`: { engines, nodes, raw_nodes, services, places, read_stores }
function lib.read(ctx, view, given)
  local engines, nodes, wanted = given.engines, given.nodes, {}
  mark_alive_times(view, nodes, given.raw_nodes)
  local mounts = map(given.services, function(entry) return mark_service(view, nodes, entry) end)
  local covered, blockable = blocks.list_covered(ctx), { successor = {}, further = {} }
  for name, entry in pairs(given.services) do
    local stack = (view.services[entry.id].Spec.Labels or {})["com.docker.stack.namespace"]
    entry.saved_by = (covered[stack or ""] or {}).cluster
    local replicas, alive = entry.mode ~= "global" and entry.desired or nil, count_alive(nodes, entry)
    for _, volume in ipairs(blocks.select_covered(covered, entry.stack_volumes or list{})) do
      for machine, volumes in pairs(blockable) do
        volumes[volume.name] = volumes[volume.name] or blocks.is_waiting(replicas, alive, machine == "successor") or nil
      end
    end
    local is_needed = entry.homes or entry.awaits_node or entry.running == 0
    for volume, mount in pairs(is_needed and mounts[name] or {}) do wanted[volume] = mount end
  end
  local predecessors = next(wanted) and list_predecessors(engines, nodes, given.places) or {}
  local stores = next(predecessors) and given.read_stores()
  ctx.all(map(predecessors, function(former, name)
    return function()
      local e = engines[name]
      e.lacks = local_data.find_lacks(ctx, name, e, wanted, stores[name], former)
      for volume in pairs(e.local_state == "inactive" and blockable[next(former) and "successor" or "further"] or {}) do
        local present = stores[name] and stores[name][volume]
        local is_absent = stores[name] and (not present or blocks.is_device((present.Options or {}).device))
        if e.lacks[volume] == "missing" and is_absent then e.lacks[volume] = "blocked" end
      end
      e.volumes = filter(keys(wanted), function(volume) return not e.lacks[volume] end)
    end
  end))
  for _, entry in pairs(filter(given.services, "volumes")) do -- a running task has its own data, but may have just created it
    for id in pairs(entry.spread) do
      local e = not nodes[id].ghost and engines[nodes[id].name or ""]
      local own = e and filter(entry.volumes, function(volume) return not (e.lacks or {})[volume] end)
      if e then e.volumes = unique(concat(e.volumes or list{}, own)) end
    end
  end
end

return lib
