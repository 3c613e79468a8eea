-- What one machine knows of a stack, from the rows of scripts/state.sh. Only a manager knows the services and all tasks.
-- lib/instance.lua combines the answers of all machines.

local lib, places = library "app", library "app/places"
local part = {}

local function read_mounts(project, rows)
  local services = {}
  for _, row in ipairs(rows.mount or {}) do
    local service, kind, source, target, is_read_only = lib.short_name(project, row[1]), table.unpack(row, 2)
    services[service] = services[service] or list{}
    table.insert(services[service], { Type = kind, Name = kind == "volume" and source or nil, Source = source,
                                      Destination = lib.join("/", target), RW = is_read_only == "false" })
  end
  return services
end

local function read_tasks(stack, project, rows, own_id)
  local names = to_map(rows.service or list{}, function(row) return row[4] or "" end, lib.key_of)
  for _, row in ipairs(rows.task or {}) do
    local node, problem, name, desired, state = table.unpack(row)
    local service = lib.short_name(project, names[string.match(name or "", "^%w*")] or "")
    if state == "Running" and desired == "Running" then
      table.insert(stack.tasks, { service = service, node = node })
      stack.elsewhere[service] = node ~= own_id or stack.elsewhere[service]
    end
    stack.last_nodes[service] = stack.last_nodes[service] or node ~= "" and node or nil
    stack.is_unread = stack.is_unread or not name and node ~= "" and node ~= own_id -- a site's copy of the script of 0.8.0
    stack.failed[service] = state == "Failed" or state == "Rejected" or stack.failed[service]
    stack.errors[#stack.errors + 1] = problem ~= "" and (desired or "Running") == "Running" and problem or nil
  end
  stack.errors = unique(stack.errors)
end

-- A service without a task has data, too. But in a swarm of several machines, its folders can be on another one.
local function list_idle(stack, rows, containers)
  local function is_here(mount)
    local is_missing = any(rows.path or {}, function(row) return row[1] == mount.Source and row[3] == "missing" end)
    return not (stack.is_spread and mount.Type == "bind" and is_missing) or
      any(rows.data or {}, function(row) return row[4] == mount.Source end)
  end
  local idle = filter(stack.mounts, function(_, service)
    return not stack.elsewhere[service] and not any(containers, function(container) return container.service == service end)
  end)
  return values(map(idle, function(mounts, service)
    return { service = service, Config = {}, Mounts = filter(mounts, is_here) }
  end))
end

-- → { exists, is_worker, is_spread, idle, tasks, errors, mounts }, and the sets `elsewhere` (a task of the service runs on
-- another machine) and `failed`. It is empty for a Compose project.
function part.read_stack(project, rows, containers, is_stack)
  local _, is_manager, own_id = lib.first(rows, "engine")
  local stack = { tasks = list{}, errors = list{}, elsewhere = {}, failed = {}, last_nodes = {},
                  mounts = read_mounts(project, rows), exists = is_stack or not containers[1] and rows.since ~= nil }
  stack.is_worker = stack.exists and is_manager ~= "true" and own_id ~= ""
  stack.is_spread = stack.is_worker or stack.exists and #(rows.node or {}) > 1
  read_tasks(stack, project, rows, own_id)
  stack.idle = list_idle(stack, rows, containers)
  return stack
end

-- Clones of one disk have the same inodes, so a local folder is the same only under the same kernel, as with LXC.
local function identify_folder(file, boot_time)
  return lib.is_own_disk(file.filesystem) and boot_time .. " " .. file.inode or (file.filesystem or "") .. " " .. file.identity
end

-- The rows `holds` of the last backup or restore name the machine of each mount with data.
local function read_holds(rows)
  return map(rows.holds or list{}, function(row)
    return { node = row[1], id = row[2], key = row[3], identity = row[4], name = row[5] }
  end)
end

-- → `swarm` in the answer of a member. `all`: also the containers of ended tasks, the newest first
function part.describe(rows, found, all, stack)
  local _, is_manager, id = lib.first(rows, "engine")
  local state, managers, boot_time = lib.first(rows, "swarm")
  local r = { id = id, state = state, is_manager = is_manager == "true", managers = sorted(split(trim(managers or ""), " ")),
              nodes = to_map(rows.node or list{}, lib.key_of, function(row) return row[2] end), tasks = stack.tasks,
              has_stack = stack.exists, leads_restore = lib.first(rows, "restoring") == "true",
              known_since = lib.first(rows, "since"), holds = read_holds(rows), remembered = lib.column(rows, "data"),
              last_nodes = stack.last_nodes, mounted = {}, remote = {}, folders = {}, ended = {} }
  r.writes = map(stack.mounts, function(mounts, service)
    local function key_of(mount) return service .. ":" .. mount.Destination end
    return to_map(filter(mounts, function(mount) return places.is_data(found, service, mount) end), key_of, function(mount)
      return mount.Source ~= "" and mount.Source or key_of(mount)
    end)
  end)
  for _, container in ipairs(all) do
    if not lib.is_current(container) then r.ended[container.service] = r.ended[container.service] or container.Id end
    for _, mount in ipairs(lib.is_current(container) and container.Mounts or {}) do
      local key = container.service .. ":" .. mount.Destination
      local entry = found.mounts[key] or {}
      r.mounted[key] = entry.path and not entry.is_anonymous and entry.identity or r.mounted[key]
      if entry.file then r.folders[identify_folder(entry.file, boot_time or "")] = entry.name end
      if entry.file and not lib.is_own_disk(entry.file.filesystem) then
        r.remote[key] = { identity = entry.identity, path = entry.file.path }
      end
    end
  end
  return r
end

return part
