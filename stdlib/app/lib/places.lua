-- Decides what a backup has. Each mount is data, a part of the machine, or excluded by name. Anything else makes the
-- backup doubtful.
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

-- The same for a path of which nothing else is known.
function places.is_machine_path(path)
  return contains(machine_files, path) or
    any(concat(machine_trees, "/run", "/var/run"), function(tree) return lib.is_within(path, tree) end)
end

local function read_files(rows)
  local kinds = { directory = "folder", ["regular file"] = "file", ["regular empty file"] = "file", missing = "missing",
                  unreadable = "unreadable" }
  local files = {}
  for _, row in ipairs(rows.path or {}) do
    files[row[1]] = { path = row[2], kind = kinds[row[3]] or "other", disk = row[4], identity = row[5], inode = row[6],
                      filesystem = row[7] }
  end
  return files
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

local function list_names(key) return { string.match(key, "^[^:]*"), key } end

-- A mount without a service is that of a volume that no container of the project uses. `excluded_as` is its last key.
-- `seen` is the inode of the folder that the running container has.
local function add_mount(found, service, mount, seen)
  local source, is_own = mount.Source, false
  if mount.Type == "volume" then source, is_own = locate_volume(found.volumes[mount.Name]) end
  local file = found.files[source or ""]
  if source == false or file and not mount.Name and is_of_machine(source, file) then return end
  local name = mount.Name or source
  local key = service and service .. ":" .. mount.Destination or name
  if service and mount.Name and lib.is_anonymous(name) then name = key end
  local entry = { name = name, identity = file and file.identity, is_anonymous = service and name == key or nil }
  local obstacle
  found.empty[mount.Name or source] = mount.Name ~= nil or (file or {}).kind == "folder" or nil
  if service then found.mounts[key] = found.mounts[key] or entry end
  if file then file.is_idle = not service and file.is_idle ~= false end
  local names = concat(list_names(mount.excluded_as or key), { name, lib.short_name(found.name, name), file and file.path })
  if is_excluded(found, names) then
    found.lacking[name], entry.is_excluded = "excluded", true
    found.exclusions[#found.exclusions + 1] = mount.Name and list{ "omits", mount.Name, mount.excluded_as or key }
    found.omitted[#found.omitted + 1] = file and file.path
    return
  elseif not file then
    obstacle = "on another storage"
  elseif not service and lib.find_missing_disks(found.rows, file.path)[1] then
    obstacle = "on a disk that is not mounted"
  elseif mount.is_busy then
    obstacle = "in use by another application, which quorate cannot pause"
  elseif not is_own and places.is_shared(file.path, found.root) then
    obstacle = "a folder of the machine"
  elseif file.kind == "missing" or file.kind == "unreadable" then
    obstacle, found.is_missing = file.kind, found.is_missing or service ~= nil
  elseif string.find(file.path, ".quorate-", 1, true) then
    obstacle = "a copy that quorate has kept"
  end
  if obstacle and mount.RW and service then
    local remedy = file and obstacle == file.kind and "Run diagnose." or "Move this data, or add " .. name .. " to `exclude`."
    table.insert(found.doubts, service .. " writes to " .. name .. ", which is " .. obstacle .. ". " .. remedy)
  end
  if not obstacle and file.kind == "folder" and seen and seen ~= file.inode then
    table.insert(found.doubts, service .. " writes to another folder than " .. file.path .. ", which was mounted or replaced " ..
      "after its start. Save its files from " .. mount.Destination .. " with tar in the container, and restart it. " ..
      "Or add " .. name .. " to `exclude`.")
  end
  if obstacle then
    found.lacking[name] = obstacle
  else
    local is_inside = found.project and lib.is_within(file.path, found.project)
    local replace = service and (mount.RW or is_inside or name ~= lib.short_name(found.name, name)) or
      not service and not mount.is_lent and (is_own or is_inside)
    add_place(found, source, file, { volume = is_own and mount.Name, is_written = mount.RW, replace = replace,
                                     is_mounted = service ~= nil, idle_volume = not service and name })
    if not service then found.idle[file.identity] = name end
    found.sources[mount.Name or source], found.empty[mount.Name or source] = file.path, nil
    entry.path = mount.RW and file.kind == "folder" and file.path or nil
    entry.file = mount.RW and not is_own and file or nil
  end
end

-- The folder can also have scripts and the context of a build. app.record adds the files that Compose reads.
local function add_project_folder(found, folder)
  local file = found.files[folder or ""] or {}
  if file.kind ~= "folder" then return end
  if places.is_shared(file.path, found.root) or string.find(file.path, "^/home/[^/]+$") or is_excluded(found, { file.path }) then
    found.lacking["the other files in " .. folder] = "it has only those that Compose reads"
  else
    add_place(found, folder, file, { is_project = true })
  end
end

-- A service in a profile, or one that runs with `compose run --rm`, has a volume without a container. Without any container, the
-- last backup shows the folders. So it does in a swarm, where only a manager knows the mounts of a service without a task.
local function add_idle_data(found, rows, users)
  local used, excluded_as = {}, to_map(rows.omits or {}, lib.key_of, function(row) return row[2] end)
  for _, user in ipairs(users) do
    for _, mount in ipairs(user.Mounts) do used[mount.Name or ""] = true end
  end
  for _, name in ipairs(lib.column(rows, "own")) do
    if found.volumes[name] and not used[name] then
      local borrowers = filter(rows.lent or list{}, function(row) return row[1] == name end)
      local mount = { Type = "volume", Name = name, RW = true, excluded_as = excluded_as[name], is_lent = borrowers[1] ~= nil,
                      is_busy = any(borrowers, function(row) return row[2] == "true" end) }
      if not lib.is_anonymous(name) then add_mount(found, nil, mount) end
      if not found.sources[name] then found.volumes[name] = nil end -- a restore needs neither it nor its driver
    end
  end
  for _, row in ipairs((not users[1] or found.is_spread) and rows.data or {}) do
    local file, names = found.files[row[3]], concat(list_names(row[1]), row[4])
    local is_used = found.by_path[file.path] or any(users, function(user) return user.service == names[1] end)
    if file.kind == "folder" and not is_used and not is_excluded(found, concat(names, file.path)) then
      add_place(found, row[3], file, { is_written = true, replace = true })
      if found.is_spread then found.idle[file.identity] = row[4] end
    end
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

local function is_usable(row) return not library "app/blocks".is_device(row[5]) end

-- users: the containers, and the services without one. rows: from scripts/state.sh. name: of the project or stack.
-- is_spread: other machines can have tasks of this stack.
function places.choose(users, rows, name, settings, is_spread)
  local found = { name = name, root = lib.first(rows, "engine"), files = read_files(rows), by_path = {}, mounts = {},
                  volumes = to_map(filter(rows.volume or list{}, is_usable), lib.key_of), sources = {}, links = {}, lacking = {},
                  omitted = list{}, empty = {}, doubts = list{}, idle = {}, exclusions = list{}, rows = rows,
                  is_spread = is_spread }
  local named = users[1] and lib.label(users[1], "compose.project.working_dir") or not users[1] and lib.first(rows, "known")
  local folder = found.files[named or ""]
  found.project = folder and folder.path ~= "/" and folder.path or nil
  found.exclude = resolve_exclusions(found, settings.exclude)
  local seen = to_map(rows.sees or {}, function(row) return row[1] .. row[2] end, function(row) return row[3] end)
  for _, user in ipairs(users) do
    for _, mount in ipairs(user.Mounts) do
      -- Docker creates the volume of a service with its first task.
      local has_data = mount.Type ~= "tmpfs" and mount.Type ~= "image" and (mount.Type ~= "volume" or found.volumes[mount.Name])
      if has_data then add_mount(found, user.service, mount, seen[(user.Id or "") .. mount.Destination]) end
    end
    add_project_folder(found, lib.label(user, "compose.project.working_dir"))
  end
  add_project_folder(found, named)
  add_idle_data(found, rows, users)
  for source in pairs(found.sources) do found.lacking[source] = nil end -- one service excludes it, and another one has it
  found.skipped = list_skipped(found, (string.gsub(settings.repository or "", "^local:", "")))
  found.paths = write_paths(found)
  found.places = values(filter(found.by_path, function(place) return not find_place_above(found, place.path, "replace") end))
  found.written = values(filter(found.by_path, "is_written"))
  return found
end

-- Whether a backup needs this mount of a service, as far as its definition shows.
function places.is_data(found, service, mount)
  local source = mount.Source or ""
  local is_local = mount.Type == "volume" or mount.Type == "bind" and not places.is_machine_path(source)
  return mount.RW and is_local and
    not is_excluded(found, concat(list_names(service .. ":" .. mount.Destination), source, lib.short_name(found.name, source)))
end

-- The volumes without a container that the last backup has, and that are gone or new. The row `tools` is from lib.list_known.
function places.list_emptied(found)
  local present = values(map(found.by_path, "identity"))
  return map(filter(found.rows.tools or list{}, function(row)
    local name, identity = table.unpack(row)
    local is_named = found.lacking[name] or is_excluded(found, { name, lib.short_name(found.name, name) })
    return not (is_named or contains(present, identity))
  end), lib.key_of)
end

-- The Compose files of an excluded project stay in the backup.
local function is_in_excluded_folder(layout, path)
  return any(concat(layout.exclude, layout.omitted or list{}), function(entry)
    return lib.is_within(path, entry) and not lib.is_within(layout.project or "/", entry)
  end)
end

local function find_place(layout, path, key)
  return (find(layout.places, function(place) return lib.is_within(path, place.path) and place[key] end))
end

-- Adds a file that Compose reads to the layout of a member's answer. A restore replaces it, unless it lies outside the project,
-- where other projects can read it. `file`: see compose.walk. → its path, if restic must get this path
function places.add_definition(layout, file, lacking)
  local is_skipped = any(layout.skipped, function(path) return lib.is_within(file.path, path) end)
  local is_saved = find_place(layout, file.path, "path") ~= nil
  if contains(layout.exclude, file.path) or is_skipped or not is_saved and is_in_excluded_folder(layout, file.path) then
    lacking[file.path] = "excluded"
    return nil
  end
  if file.kind ~= "file" or string.find(file.path, "\t") then
    lacking[file.path] = not is_saved and "Compose reads it, but it is no plain file" or nil
    return nil
  end
  layout.links[file.source] = file.source ~= file.path and file.path or nil
  local is_own = file.is_main or layout.project ~= nil and lib.is_within(file.path, layout.project)
  if find_place(layout, file.path, "replace") or is_saved and not is_own then return nil end
  layout.places = filter(layout.places, function(place) return place.path ~= file.path end)
  table.insert(layout.places, { path = file.path, kind = "file", replace = is_own or nil })
  return not is_saved and file.path or nil
end

-- Whether the backup lacks a path that a service without a container would mount.
function places.is_unsaved_data(layout, root, source, path)
  local is_machine = is_of_machine(source, { path = path }) or places.is_shared(path, root) or lib.is_within(path, "/run")
  local is_skipped = any(layout.skipped, function(skipped) return lib.is_within(path, skipped) end)
  return not is_machine and (is_skipped or not find_place(layout, path, "path"))
end

return places
