-- What would stop a restore on this machine, or let it harm another program. Each function returns a list of sentences.

local lib, places, project = library "app", library "app/places", library "app/project"
local images = library "app/images"
local obstacles = {}

local paths_script = library "common/disks.sh" .. [[
for path; do
  state=missing
  [ ! -e "$path" ] || state=empty
  [ ! -d "$path" ] || [ -z "$(find "$path/" -mindepth 1 -maxdepth 1 ! -name lost+found ! -name '.quorate-*' -print -quit)" ] ||
    state=full
  printf 'path\t%s\t%s\t%s\n' "$path" "$(realpath -m "$path")" "$state"
done
findmnt -ln -o TARGET | sed 's/^/mounted\t/'
q_list_mounted | sed 's/^/disk\t/'
q_list_unmounted | while read -r _ file point; do printf 'unmounted\t%s\t%s\n' "$point" "$file"; done
cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | awk '$4 == "0A" { sub(/:/, "\t", $2); print "listens\t" $2 }'
]]

function obstacles.list_others(m)
  return filter(m:get "/containers/json?all=1", function(other)
    local labels = other.Labels or {}
    return not lib.belongs_to(m.job.project, labels) and not labels["quorate.side"] and other.Names[1] ~= nil
  end)
end

-- The mount of this container that is above or below the place. Monitors mount the folders of the whole machine.
local function find_mount(other, path, volume, root)
  return find(other.Mounts or {}, function(mount)
    if mount.Name then return mount.Name == volume end
    return mount.Type == "bind" and not places.is_shared(mount.Source, root) and
      (lib.is_within(mount.Source, path) or lib.is_within(path, mount.Source))
  end)
end

function obstacles.find_overlap(other, ...) return other.State == "running" and find_mount(other, ...) end

-- Another application can take over a volume without a container after the backup.
local function is_taken_over(m, place, others)
  return place.idle_volume and not place.is_mounted and any(others, function(other)
    return (other.Labels or {})["com.docker.compose.project"] ~= m.job.project and
      find_mount(other, place.target, place.idle_volume, m.root) ~= nil
  end)
end

-- The folders of the machine that the containers need, and that the backup lacks.
local function list_foreign_sources(record)
  local sources = list{}
  for _, container in ipairs(record.containers) do
    for _, mount in ipairs(container.Mounts) do
      local options = (record.volumes[mount.Name or ""] or {}).Options or {}
      local source = mount.Type == "bind" and mount.Source or contains(options.o or "", "bind") and options.device
      local is_restored = record.layout.sources[mount.Name or mount.Source or ""] or contains(record.layout.skipped, source or "")
      sources[#sources + 1] = not is_restored and source or nil
    end
  end
  return unique(sources)
end

-- Gives each place of the record its real `target` on this machine, and `has_files`. Returns the facts for the checks.
local function examine(m, record)
  local function locate(place) return lib.locate(m.root, place) end
  local layout = record.layout
  local rows = lib.read_rows(m:ask_script(paths_script, map(layout.places, locate), keys(layout.links), values(layout.links),
                                          list_foreign_sources(record)))
  rows.files = to_map(rows.path or {}, lib.key_of, function(row) return { path = row[2], state = row[3] } end)
  for _, place in ipairs(layout.places) do
    place.target, place.has_files = rows.files[locate(place)].path, rows.files[locate(place)].state == "full"
  end
  return rows
end

local function check_place(m, place, rows, others)
  local found, mounted = list{}, lib.column(rows, "mounted")
  local function is_needed(row) return lib.needs_disk(place.target, row[1], lib.column(rows, "disk")) end
  for _, disk in ipairs(filter(rows.unmounted or list{}, is_needed)) do
    found[#found + 1] = "The disk " .. disk[1] .. " is not mounted. Mount it, or remove it from " .. disk[2] .. "."
  end
  if not place.replace then return found end
  local inner = find(mounted, function(point) return point ~= place.target and lib.is_within(point, place.target) end)
  found[#found + 1] = inner and "quorate cannot exchange " .. place.target .. ", because " .. inner .. " is mounted. " ..
    "Unmount it. After the restore, move the files of this folder onto that disk before you mount it again."
  for _, other in ipairs(others) do
    found[#found + 1] = obstacles.find_overlap(other, place.target, place.volume, m.root) and "The container " ..
      string.sub(other.Names[1], 2) .. " also mounts " .. (place.volume or place.target) .. ". Stop it for the restore." or nil
  end
  return found
end

-- Returns a sentence for each link that leads elsewhere now. One that only leads Compose to a file is no obstacle.
local function check_links(layout, rows)
  local found, notes = list{}, list{}
  for link, path in pairs(layout.links) do
    if rows.files[link].state ~= "missing" and rows.files[link].path ~= rows.files[path].path then
      local is_harmless = not layout.sources[link] and any(layout.places, function(place)
        return place.path == path and place.kind == "file"
      end)
      table.insert(is_harmless and notes or found, link .. " led to " .. path .. " at the time of the backup" ..
                   (is_harmless and ", and keeps its new target." or ". Move it away."))
    end
  end
  return found, notes
end

local function check_sources(m, record, rows)
  local found = list{}
  for _, source in ipairs(list_foreign_sources(record)) do
    found[#found + 1] = rows.files[source].state == "missing" and "A container needs " .. source .. ", which is neither in " ..
      "the backup nor on this machine. Mount it, or create it." or nil
  end
  for name, volume in pairs(record.volumes) do
    local present = record.layout.sources[name] and m:get("/volumes/" .. name)
    if present and not library "app/blocks".is_blocked(present) and
      (present.Driver ~= volume.Driver or (present.Options or {}).device ~= (volume.Options or {}).device) then
      found[#found + 1] = "The volume " .. name .. " has other options than in the backup. Save its data, and remove it."
    end
  end
  return found
end

-- Only a port on all addresses is certainly taken. The present containers of the application give up theirs.
local function check_ports(m, record, container, rows, others, own_ports)
  local found = list{}
  for key, bindings in pairs(project.list_ports(m, record, container)) do
    for _, binding in ipairs(bindings) do
      local port, is_everywhere = tonumber(binding.HostPort), contains({ "", "0.0.0.0" }, binding.HostIp or "")
      local holder = find(others, function(other)
        return any(other.Ports or {}, function(used)
          return used.PublicPort == port and contains(key, used.Type) and (is_everywhere or used.IP == "0.0.0.0")
        end)
      end)
      local listens = contains(key, "tcp") and not own_ports[binding.HostPort] and any(rows.listens or {}, function(row)
        return tonumber(row[2], 16) == port and (is_everywhere or row[1] == "00000000")
      end)
      found[#found + 1] = port and (holder or listens) and container.service .. " needs the port " .. port .. ". Stop " ..
        (holder and "the container " .. string.sub(holder.Names[1], 2) or "the program") .. ", which has it." ..
        (holder and "" or lib.kept_port_advice) or nil
    end
  end
  return found
end

-- Fails the action if there is an obstacle. The places of the record get their `target`. They can lose `replace`, unless their
-- path is among the `decided` ones. → notes
function obstacles.refuse(m, record, decided)
  local first = m:read_whole().containers[1] -- a backup of 0.8.0 has the name of its project only here
  local renaming = lib.describe_renaming(lib.label(first, "stack.namespace") or lib.label(first, "compose.project"),
                                         m.job.project, string.match(m:read(m.work .. "/fetched") or "BACKUP", "%w+"))
  if renaming then m.ctx.fail(renaming) end
  local rows = examine(m, record)
  local others, own_ports = obstacles.list_others(m), {}
  local found, notes = check_links(record.layout, rows)
  found = concat(images.list_absent(record), check_sources(m, record, rows), found)
  -- A task that keeps failing can have had its port a moment ago.
  for _, container in ipairs(filter(m:list(), function(one) return lib.is_up(one) or lib.label(one, "swarm.task.id") end)) do
    for _, bindings in pairs(container.HostConfig.PortBindings or {}) do
      for _, binding in ipairs(bindings) do own_ports[binding.HostPort] = true end
    end
  end
  for _, place in ipairs(record.layout.places) do
    if is_taken_over(m, place, others) and not contains(decided or {}, place.path) then place.replace = nil end
    found = concat(found, check_place(m, place, rows, others))
  end
  for _, container in ipairs(record.containers) do
    if any(others, function(other) return contains(other.Names, container.Name) end) then
      found[#found + 1] = "Another container has the name " .. lib.name_of(container) .. ". Rename it."
    end
    if contains(record.services, container.service) then
      found = concat(found, check_ports(m, record, container, rows, others, own_ports))
    end
  end
  if found[1] then m.ctx.fail("On " .. m.job.node .. ": " .. table.concat(unique(found), " ")) end
  return notes
end

return obstacles
