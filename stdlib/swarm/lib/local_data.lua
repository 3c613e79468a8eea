-- Finds the data that a service keeps on its machine, and whether the machine that replaces a node has this data. A folder that
-- exists proves nothing: provisioning creates it, and so does any task that mounts the volume.

local disk_functions, script = library "common/disks.sh", library "swarm/read_folders.sh"
local lib = {}

-- ---- what a service keeps

local without_disk = { "^nfs", "^cifs", "^smb", "^ceph", "^gluster", "^fuse", "^tmpfs", "^ramfs" } -- the option `type`

local function is_on_disk(driver, options)
  local kind = (options or {}).type or ""
  return (driver or "") == "" or driver == "local" and not any(without_disk, function(p) return string.find(kind, p) end)
end

-- Programs have their sockets in /run and its folders. Deeper folders can be disks, as in /run/media.
local of_system = { "^/?$", "^/dev%f[/\0]", "^/proc%f[/\0]", "^/sys%f[/\0]", "^/run$", "^/run/[^/]+$", "%.sock$" }

local function is_of_system(path)
  path = string.gsub(string.gsub(path, "/+$", ""), "^/var/run%f[/\0]", "/run")
  return any(of_system, function(pattern) return string.find(path, pattern) end)
end

local function is_data(mount)
  local config = (mount.VolumeOptions or {}).DriverConfig or {}
  if mount.ReadOnly or (mount.Source or "") == "" or string.find(mount.Source, "%.Task%.[IN]") then return false end -- ID, Name
  if mount.Type == "bind" then return not is_of_system(mount.Source) end
  return mount.Type == "volume" and is_on_disk((config.Name or "") == "" and "local" or config.Name, config.Options)
end

-- The writable mounts of a local disk: { [name of the volume, or path] = mount }. `service`: from the API.
function lib.list_mounts(service)
  local r = {}
  for _, mount in ipairs(filter(((service.Spec.TaskTemplate or {}).ContainerSpec or {}).Mounts or list{}, is_data)) do
    r[string.gsub(mount.Source, "{{%s*%.Service%.Name%s*}}", service.Spec.Name)] = mount
  end
  return r
end

-- The volumes in a store that have this name. A name can have templates. Its rest must then identify the volume.
function lib.find_volumes(store, name)
  if not string.find(name, "{{", 1, true) then return list{ store[name] } end
  if not string.find(string.gsub(name, "{{.-}}", ""), "%w") then return list{} end
  local pattern = "^" .. string.gsub(string.gsub(name, "[^%w{}]", "%%%0"), "{{.-}}", function(template)
    return string.find(template, "Slot") and "%d+" or ".+"
  end) .. "$"
  return values(filter(store, function(_, own) return string.find(own, pattern) ~= nil end))
end

-- ---- what a machine has

-- → the places to look at, as a list of { path, state, born }. The shell fills in those with a path.
local function locate(name, mount, store, e)
  if mount.Type == "bind" then return list{ { path = (string.gsub(name, "[^/]*{{.*", "")) } } end
  if not store then return list{ { state = "unknown" } } end
  local function of(driver, options, volume)
    if not is_on_disk(driver, options) then return { state = "other" } end
    if library "app/blocks".is_device(options.device) then return { state = "missing" } end
    if not options.device then return { path = volume.Mountpoint, born = swarm.parse_time(volume.CreatedAt) } end
    return string.find(options.o or "", "bind") and { path = options.device } or { state = "unknown" }
  end
  local found = map(lib.find_volumes(store, name), function(volume) return of(volume.Driver, volume.Options or {}, volume) end)
  local options = ((mount.VolumeOptions or {}).DriverConfig or {}).Options or {}
  if found[1] then return found end
  if options.device then return list{ of("local", options) } end
  return list{ e.is_folder_unused and { path = e.root_dir .. "/volumes/" .. name .. "/_data" } or { state = "missing" } }
end

local function look(ctx, node, e, places)
  local folders = filter(places, "path")
  if #folders == 0 or e.swarm_dir == "unknown" then return end
  local argv = concat(list{ "sh", "-c", disk_functions .. script, "quorate" }, map(folders, "path"))
  local got = ctx.exec{ argv = argv, on = node, timeout = 20, reads = true }
  for number, state, born in string.gmatch(got.ok and got.stdout or "", "(%d+) (%l+) (%d+)\n") do
    local folder = folders[tonumber(number)]
    folder.state, folder.born = state, born ~= "0" and tonumber(born) * 1000 or folder.born
  end
end

-- A spare machine, or one from an image, has folders that are older than the node. An engine gets this network in its first
-- swarm, and keeps it after a leave (seen on Docker Engine 20.10.24 and 28.5.2). People also create it in advance. So the swarm
-- folder of an engine outside a swarm must have changed since, as in a leave.
local function was_in_swarm(ctx, node, e, at)
  local got = ctx.docker(node):get("/networks/docker_gwbridge?scope=local", { timeout = 5 })
  if not got.ok or (swarm.parse_time(got.body.Created) or math.huge) > at then return false end
  if e.local_state ~= "inactive" or e.swarm_dir == "unknown" then return true end
  local changed = ctx.exec{ argv = list{ "stat", "-c", "%Y", e.root_dir .. "/swarm" }, on = node, timeout = 20, reads = true }
  return changed.ok and (tonumber(changed.stdout) or 0) >= at // 1000
end

-- → nil if the place has the data of the old node, otherwise the reason. After the join, any task can have filled it.
local function find_lack(place, case)
  local state = place.state or "unknown"
  if state == "other" or state == "full" and not case.has_joined then return nil end
  if state == "unmounted" or state == "missing" then return state end
  if place.born and case.alive_at and place.born <= case.alive_at then return nil end
  if state == "unknown" or not place.born and state == "full" then return "unknown" end
  return state == "full" and "new" or place.born and "empty" or "undated"
end

-- Judges the mounts on one machine. `mounts`: results of lib.list_mounts. `store`: its volumes by name, or false. `former`:
-- { alive_at, has_left } of its old node. → { [name] = reason }, for those without the data. See lib.schema
function lib.find_lacks(ctx, node, e, mounts, store, former)
  local places = map(mounts, function(mount, name) return locate(name, mount, store, e) end)
  look(ctx, node, e, concat(table.unpack(values(places))))
  local is_old_machine = former.alive_at and (former.has_left or was_in_swarm(ctx, node, e, former.alive_at))
  local case = { has_joined = e.local_state ~= "inactive", alive_at = is_old_machine and former.alive_at or nil }
  local r = {}
  for name, own in pairs(places) do
    local reasons = map(own, function(place) return find_lack(place, case) or false end)
    local is_rejected = mounts[name].Type == "bind" and not (mounts[name].BindOptions or {}).CreateMountpoint
    r[name] = not contains(reasons, false) and (reasons[1] == "missing" and is_rejected and "no_folder" or reasons[1]) or nil
  end
  return r
end

lib.schema = { type = "map", evidence = true, description = "why the machine lacks the other `volumes` of the services. new: " ..
  "it has appeared after the old node. undated: empty, and of unknown age. no_folder: the engine would reject the task. " ..
  "blocked: it would do so after quorate has blocked the volume",
  of = { type = "string", enum = { "missing", "no_folder", "blocked", "unmounted", "empty", "new", "undated", "unknown" } } }

return lib
