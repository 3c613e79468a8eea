-- Decides what a backup has. Each mount is data, a part of the machine, or excluded by name. Anything else refuses the backup.
--
-- A place is a real path. A restore replaces the places that the application writes or that define it. It only fills in the
-- others, because other programs can own them.

local lib = library "app"
local places = {}

local machine_files = { "/etc/localtime", "/etc/timezone", "/etc/hosts", "/etc/hostname", "/etc/resolv.conf", "/etc/passwd",
                        "/etc/group", "/etc/machine-id", "/etc/os-release" }
local machine_trees = { "/proc", "/sys", "/dev", "/usr/lib/modules", "/lib/modules", "/usr/share/zoneinfo", "/usr/bin" }
local shared_folders = { "/etc", "/usr", "/usr/lib", "/lib", "/boot", "/tmp", "/var", "/var/lib", "/var/log", "/home", "/root" }

-- Whether a replacement of this folder would break the machine.
function places.is_shared(path, root)
  return contains(shared_folders, path) or lib.is_within(root, path) or lib.is_within(path, root)
end

local function is_of_machine(source, file)
  return contains(machine_files, source) or file.disk == "/run" or file.kind == "other" or
    any(machine_trees, function(tree) return lib.is_within(file.path, tree) end)
end

local function read_files(rows)
  local kinds = { directory = "folder", ["regular file"] = "file", ["regular empty file"] = "file", missing = "missing",
                  unreadable = "unreadable" }
  return to_map(rows.path or {}, lib.key_of,
                function(row) return { path = row[2], kind = kinds[row[3]] or "other", disk = row[4], identity = row[5] } end)
end

-- Returns the path of the volume's data, and whether Docker has chosen it. A volume in memory gives false, and any other nil.
local function locate_volume(row)
  local _, driver, mountpoint, kind, device = table.unpack(row)
  if driver ~= "local" then return nil end
  if device == "" then return mountpoint, true end
  if kind == "tmpfs" then return false end
  return contains({ "", "none", "bind" }, kind) and string.sub(device, 1, 1) == "/" and device or nil
end

local function resolve_exclusions(found, entries)
  return map(entries, function(entry)
    if string.sub(entry, 1, 2) == "./" and found.project then entry = found.project .. string.sub(entry, 2) end
    return (string.gsub(entry, "(.)/+$", "%1"))
  end)
end

local function add_place(found, source, file, more)
  local place = found.by_path[file.path] or { path = file.path, kind = file.kind, identity = file.identity }
  for key, value in pairs(more) do place[key] = place[key] or value or nil end
  if source ~= file.path and not place.volume then found.links[source] = file.path end
  found.by_path[file.path] = place
end

local function is_excluded(found, names)
  return any(found.exclude, function(entry)
    return any(names, function(name) return name == entry or entry ~= "/" and lib.is_within(name, entry) end)
  end)
end

local function add_mount(found, service, mount)
  local source, is_own = mount.Source, false
  if mount.Type == "volume" then source, is_own = locate_volume(found.volumes[mount.Name]) end
  local file = found.files[source or ""]
  if source == false or file and not mount.Name and is_of_machine(source, file) then return end
  local key, name = service .. ":" .. mount.Destination, mount.Name or source
  if mount.Name and lib.is_anonymous(name) then name = key end
  local entry = { name = name, identity = file and file.identity, is_anonymous = name == key or nil }
  local obstacle
  found.empty[mount.Name or source] = mount.Name ~= nil or (file or {}).kind == "folder" or nil
  found.mounts[key] = found.mounts[key] or entry
  if is_excluded(found, { service, key, name, lib.short_name(found.name, name), file and file.path }) then
    found.lacking[name], entry.is_excluded = "excluded", true
    found.omitted[#found.omitted + 1] = file and file.path
    return
  elseif not file then
    obstacle = "on another storage"
  elseif not is_own and places.is_shared(file.path, found.root) then
    obstacle = "a folder of the machine"
  elseif file.kind == "missing" or file.kind == "unreadable" then
    obstacle, found.is_missing = file.kind, true
  elseif string.find(file.path, ".quorate-", 1, true) then
    obstacle = "a copy that quorate has kept"
  end
  if obstacle and mount.RW then
    local remedy = file and obstacle == file.kind and "Run diagnose." or "Move this data, or add " .. name .. " to `exclude`."
    found.refusal = service .. " writes to " .. name .. ", which is " .. obstacle .. ". " .. remedy
  elseif obstacle then
    found.lacking[name] = obstacle
  else
    local is_of_project = name ~= lib.short_name(found.name, name) or found.project and lib.is_within(file.path, found.project)
    add_place(found, source, file, { volume = is_own and mount.Name, is_written = mount.RW, replace = mount.RW or is_of_project })
    found.sources[mount.Name or source], found.empty[mount.Name or source] = file.path, nil
    entry.path = mount.RW and file.kind == "folder" and file.path or nil
  end
end

-- No label names an env_file, so the backup has the whole folder of the project.
local function add_definitions(found, container)
  local folder = lib.label(container, "compose.project.working_dir")
  if not folder then return end
  local named = (lib.label(container, "compose.project.config_files") or "") .. "," ..
    (lib.label(container, "compose.project.environment_file") or "") .. "," .. folder .. "/.env"
  for source in string.gmatch(named, "[^,]+") do
    local file = found.files[source] or {}
    if file.kind == "file" then
      add_place(found, source, file, { replace = true })
    elseif source ~= folder .. "/.env" then
      found.lacking[source] = "a Compose file that this machine lacks"
    end
  end
  local file = found.files[folder] or {}
  if file.kind ~= "folder" then return end
  if places.is_shared(file.path, found.root) or string.find(file.path, "^/home/[^/]+$") or is_excluded(found, { file.path }) then
    found.lacking["the other files in " .. folder] = "such as an env_file"
  else
    add_place(found, folder, file, { is_project = true })
  end
end

local function has_place_within(found, folder)
  return any(found.by_path, function(place) return lib.is_within(place.path, folder) end)
end

local function find_place_above(found, path, key)
  return (find(found.by_path, function(place) return place.path ~= path and lib.is_within(path, place.path) and place[key] end))
end

-- The paths inside a place that the backup omits. A mount that only one service excludes can be another one's data.
local function list_skipped(found, repository)
  local named = filter(concat(found.exclude, repository), function(path) return find_place_above(found, path, "path") ~= nil end)
  for _, path in ipairs(named) do found.lacking[path] = path ~= repository and "excluded" or nil end
  local omitted = filter(found.omitted, function(path)
    return find_place_above(found, path, "path") ~= nil and not find_place_above(found, path, "is_written")
  end)
  return filter(unique(concat(named, omitted)), function(path) return not has_place_within(found, path) end)
end

-- The rows for restic and du. An omitted folder stays as an empty one, with its owner.
local function write_paths(found)
  local rows = list{ { "skip", "*.quorate-*" } }
  for path in pairs(found.by_path) do rows[#rows + 1] = not find_place_above(found, path, "path") and { "path", path } or nil end
  for _, path in ipairs(found.skipped) do
    local is_mounted = contains(found.omitted, path) and (found.files[path] or {}).kind ~= "file"
    rows[#rows + 1] = { "skip", string.gsub(path, "[][*?\\]", "\\%0") .. (is_mounted and "/*" or "") }
  end
  return lib.write_rows(rows)
end

-- users: the containers, and the services without one. rows: from scripts/state.sh. name: of the project or stack.
function places.choose(users, rows, name, settings)
  local found = { name = name, root = lib.first(rows, "engine"), files = read_files(rows), by_path = {}, mounts = {},
                  volumes = to_map(rows.volume or {}, lib.key_of), sources = {}, links = {}, lacking = {},
                  omitted = list{}, empty = {} }
  local folder = users[1] and found.files[lib.label(users[1], "compose.project.working_dir") or ""]
  found.project = folder and folder.path ~= "/" and folder.path or nil
  found.exclude = resolve_exclusions(found, settings.exclude)
  for _, user in ipairs(users) do
    for _, mount in ipairs(user.Mounts) do
      -- Docker creates the volume of a service with its first task.
      local has_data = mount.Type ~= "tmpfs" and mount.Type ~= "image" and (mount.Type ~= "volume" or found.volumes[mount.Name])
      if has_data then add_mount(found, user.service, mount) end
    end
    add_definitions(found, user)
  end
  found.skipped = list_skipped(found, (string.gsub(settings.repository or "", "^local:", "")))
  found.paths = write_paths(found)
  found.places = values(filter(found.by_path, function(place) return not find_place_above(found, place.path, "replace") end))
  found.written = values(filter(found.by_path, "is_written"))
  return found
end

return places
