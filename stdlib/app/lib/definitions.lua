-- Adds to a backup what only the Compose files show: the other files that Compose reads, and those that it has copied into the
-- containers. It names the data of services that have no container.

local compose, docker, lib, places = library "app/compose", library "docker", library "app", library "app/places"
local definitions = {}

local read_script = [[
[ -e "$1" ] || exit 0
realpath "$1"
if [ ! -f "$1" ]; then echo other; exit; fi
echo file
[ -z "$2" ] || head -c 4194304 "$1"
]]

-- Arguments: FOLDER CONTAINER PATH
local save_script = [[
mkdir -p "$1${3%/*}"
docker cp -L "$2:$3" - >"$1.tar"
tar -C "$1${3%/*}" --numeric-owner -xpf "$1.tar"
rm "$1.tar"
[ -f "$1$3" ]
]]

-- Arguments: FOLDER CONTAINER PATH... The engine creates the missing folders.
local insert_script = [[
folder=$1 container=$2
shift 2
for path; do set -- "$@" ".$path"; shift; done
tar -C "$folder" --numeric-owner -cf "$folder.tar" "$@"
docker cp - "$container:/" <"$folder.tar"
]]

local function read_origin(m, container)
  local folder = lib.label(container, "compose.project.working_dir")
  return folder and { project = m.job.project, folder = folder, config_files = lib.list_files(container, "config_files"),
                      env_files = lib.list_files(container, "environment_file") }
end

-- A container keeps the labels of the command that has created it, so they can differ. → the walk of each container's ID, all
-- walks, and the function that reads a path
local function walk_all(m, containers)
  local answers, by_origin, walks = {}, {}, {}
  local function read(path, wants_text)
    local key = tostring(wants_text) .. path
    answers[key] = answers[key] or m:ask_script(read_script, path, wants_text and "text" or "")
    local real, kind, text = string.match(answers[key], "^([^\n]*)\n(%l+)\n(.*)$")
    return real and { path = real, kind = kind, text = kind == "file" and text or nil }
  end
  for _, container in ipairs(containers) do
    local origin = read_origin(m, container)
    if origin then
      local key = json.encode(origin)
      by_origin[key] = by_origin[key] or compose.walk(read, origin)
      walks[container.Id] = by_origin[key]
    end
  end
  return walks, values(by_origin), read
end

-- Without its Compose files, only the usual folder shows the secrets of a container.
local function list_added_secrets(m, container)
  return lines(m:ask_script([[docker diff "$1" | sed -n 's,^A \(/run/secrets/[^/]*\)$,\1,p']], container.Id))
end

-- Whether a mount has this file: the backup saves the mount, or Compose cannot have copied into it. /var/run is a link.
local function is_mounted(layout, container, target)
  local function resolve(path) return (string.gsub(path, "^/var/run/", "/run/")) end
  return any(container.Mounts, function(mount)
    local is_whole = layout.sources[mount.Name or mount.Source] or not mount.RW or mount.Type == "tmpfs"
    local path, point = resolve(target), resolve(mount.Destination)
    return path == point or is_whole and lib.is_within(path, point)
  end)
end

-- The Compose files can be newer than the container. The last backup knows the files of a container with the same definition.
local function save_copied(m, layout, container, walk, known, lacking)
  local defined, hash = (walk.services[container.service] or {}).copied or list{}, lib.label(container, "compose.config-hash")
  local earlier = map(filter(known, function(row) return row[1] == hash end), function(row) return row[2] end)
  local added = not walk.is_complete and list_added_secrets(m, container) or list{}
  local saved = filter(unique(concat(defined, earlier, added)), function(target)
    if is_mounted(layout, container, target) then return false end
    local _, _, status = m:request("HEAD", "/containers/" .. container.Id .. "/archive?path=" .. docker.quoted(target))
    if status == 404 and contains(defined, target) then
      lacking[target .. " of " .. container.service] = "its container is older than this entry, and can have another file"
    end
    if status == 404 then return false end
    local folder = m.work .. "/quorate/copied" .. container.Name
    if m:try { "sh", "-ec", save_script, "sh", folder, container.Id, target }.ok then return true end
    lacking[target .. " of " .. container.service] = "Docker does not return this file"
  end)
  container.copied = lib.some(saved)
end

local function name_idle_data(m, layout, read, service, mounts, lacking)
  local reason = "only " .. service .. " mounts it, which has no container"
  for _, mount in ipairs(mounts) do
    local file = mount.path and read(mount.path)
    if file and places.is_unsaved_data(layout, m.root, mount.path, file.path) then lacking[file.path] = reason end
    if mount.volume and not contains(layout.volumes, mount.volume) then lacking[mount.volume] = reason end
    if mount.unresolved then lacking[mount.unresolved] = reason end
  end
end

-- The services of stopped containers that the Compose files no longer have. `docker compose up` would not start them.
function definitions.list_orphans(m, containers)
  local _, walks = walk_all(m, containers)
  return unique(map(filter(walks[1] and all(walks, "is_complete") and containers or list{}, function(container)
    return not lib.is_up(container) and not any(walks, function(walk) return walk.services[container.service] end)
  end), "service"))
end

-- Adds places to the layout, and `copied` to the containers. → { paths, lacking, compose_files, services, volumes }.
-- `paths` are the further ones for restic. `services` is a set, or nil if it is not known. `volumes` has the keys that they mount
function definitions.record(m, layout, containers)
  local walk_of, walks, read = walk_all(m, containers)
  local found = { paths = list{}, lacking = {}, compose_files = list{}, services = {}, volumes = {} }
  local known = lib.read_rows(m:read(m.home .. "/known") or "").copied or list{}
  for _, walk in ipairs(walks) do
    for name, reason in pairs(walk.lacking) do found.lacking[name] = reason end
    for _, file in ipairs(walk.files) do
      found.paths[#found.paths + 1] = places.add_definition(layout, file, found.lacking)
      found.compose_files[#found.compose_files + 1] = file.is_compose and file.source or nil
    end
    for name, service in pairs(walk.services) do
      found.services[name] = true
      for _, mount in ipairs(filter(service.mounts, "own")) do found.volumes[mount.own] = true end
      local is_idle = not any(containers, function(container) return container.service == name end)
      if is_idle then name_idle_data(m, layout, read, name, service.mounts, found.lacking) end
    end
  end
  for _, container in ipairs(containers) do
    if walk_of[container.Id] then save_copied(m, layout, container, walk_of[container.Id], known, found.lacking) end
  end
  if not (walks[1] and all(walks, "is_complete")) then found.services, found.compose_files = nil, list{} end
  return found
end

-- Gives a new container the files that Compose had copied into the recorded one. → a sentence if Docker refuses them
function definitions.insert_copied(m, recorded, name)
  local folder = m.work .. "/quorate/copied" .. recorded.Name
  local result = recorded.copied and m:try(concat("sh", "-ec", insert_script, "sh", folder, name, recorded.copied))
  return result and not result.ok and recorded.service .. " lacks " .. table.concat(recorded.copied, ", ") ..
    ", because Docker refuses the copy (" .. trim(result.stderr or "") .. ")." or nil
end

return definitions
