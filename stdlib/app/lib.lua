-- Helpers for the decisions of runbooks/app. A container is an answer of GET /containers/ID/json, or the part of it that
-- scripts/state.sh prints.

local lib = {}

-- The name of a container that a restore has stopped ends with this.
lib.former_suffix = ".quorate-before"

-- Scripts and Lua exchange lines whose fields are separated by tabs. The result maps each first field to the rest of its lines.
function lib.read_rows(text)
  local rows = {}
  for _, line in ipairs(lines(text)) do
    local fields = split(line, "\t")
    local kind = table.remove(fields, 1) or ""
    rows[kind] = rows[kind] or list{}
    table.insert(rows[kind], fields)
  end
  return rows
end

function lib.first(rows, kind) return table.unpack((rows[kind] or {})[1] or {}) end

function lib.key_of(row) return row[1] end

function lib.column(rows, kind) return map(rows[kind] or list{}, lib.key_of) end

-- Each row is a text, or a list of fields.
function lib.write_rows(rows)
  return table.concat(map(rows, function(row) return (type(row) == "table" and table.concat(row, "\t") or row) .. "\n" end))
end

-- Whether the path is this folder, or lies below it.
function lib.is_within(path, folder) return folder == "/" or string.sub(path .. "/", 1, #folder + 1) == folder .. "/" end

-- Whether a path lies on the missing disk of this mount point, and not on one of the `mounted` disks below it.
function lib.needs_disk(path, point, mounted)
  return lib.is_within(path, point) and
    not any(mounted, function(disk) return lib.is_within(disk, point) and lib.is_within(path, disk) end)
end

-- The mount points of the missing disks on which this path lies. `rows`: from scripts/state.sh.
function lib.find_missing_disks(rows, path)
  return filter(lib.column(rows, "unmounted"), function(point) return lib.needs_disk(path, point, lib.column(rows, "disk")) end)
end

-- The absolute path without . and .. parts. As in Compose, links do not matter.
function lib.join(base, path)
  local parts = list{}
  for part in string.gmatch(string.sub(path, 1, 1) == "/" and path or base .. "/" .. path, "[^/]+") do
    if part == ".." then table.remove(parts) elseif part ~= "." then parts[#parts + 1] = part end
  end
  return "/" .. table.concat(parts, "/")
end

-- A name can have any bytes.
function lib.printable(name) return utf8.len(name) and name or (string.gsub(name, "[\128-\255]", "?")) end

function lib.list_reasons(reasons)
  return values(map(reasons, function(reason, name) return name .. " (" .. reason .. ")" end))
end

-- https://github.com/moby/libnetwork/issues/2448; seen on Docker Engine 20.10.24
lib.kept_port_advice = " After a power cut, Docker can keep a port that no container has. In that case, restart Docker."

-- `filesystem`: its type, as findmnt or stat names it.
function lib.is_own_disk(filesystem)
  return contains({ "ext2", "ext3", "ext4", "ext2/ext3", "xfs", "btrfs", "zfs", "f2fs", "overlay", "overlayfs", "tmpfs" },
                  filesystem or "")
end

function lib.some(items) return items[1] and items or nil end

-- → the value of a reading of scripts/list.sh, or { problem }
function lib.read_listing(answer, why)
  if answer and answer.ok then return answer.value end
  return { problem = "quorate cannot list the backups: " .. (why or answer and trim(answer.stderr) or "no machine answers") }
end

function lib.read_backups(cluster, name) return lib.read_listing(seen(seen(cluster.state or {}, "backups") or {}, name)) end

function lib.label(container, key)
  local value = (container.Config.Labels or {})["com.docker." .. key]
  return value ~= "" and value or nil
end

-- The paths in the label config_files or environment_file.
function lib.list_files(container, key)
  local folder, named = lib.label(container, "compose.project.working_dir"), lib.label(container, "compose.project." .. key)
  return map(folder and named and split(named, ",") or list{}, function(path) return lib.join(folder, path) end)
end

function lib.short_name(project, name)
  return string.sub(name, 1, #project + 1) == project .. "_" and string.sub(name, #project + 2) or name
end

function lib.service_of(project, container)
  local in_stack = lib.label(container, "swarm.service.name")
  return (container.Config.Labels or {})["quorate.service"] or in_stack and lib.short_name(project, in_stack) or
    lib.label(container, "compose.service") or lib.name_of(container)
end

-- As list_containers of scripts/lib/machine.sh. An image that Compose has built passes the project's label to any container.
function lib.belongs_to(project, labels)
  return labels["com.docker.stack.namespace"] == project or
    labels["com.docker.compose.project"] == project and labels["com.docker.compose.oneoff"] == "False"
end

function lib.name_of(container) return string.sub(container.Name, 2) end

function lib.is_former(container) return string.sub(container.Name, -#lib.former_suffix) == lib.former_suffix end

function lib.is_up(container) return contains({ "running", "paused", "restarting" }, container.State.Status) end

-- The other statuses are those of `docker stop`.
function lib.has_crashed(container)
  return container.State.OOMKilled or not contains({ 0, 137, 143 }, container.State.ExitCode)
end

-- A swarm keeps the containers of its ended tasks.
function lib.is_current(container)
  return not lib.is_former(container) and (lib.is_up(container) or not lib.label(container, "swarm.task.id"))
end

-- The names of the networks that the services of the record need, and whose settings it lacks.
function lib.list_lost_networks(record)
  local names = list{}
  for _, container in ipairs(filter(record.containers, function(one) return contains(record.expected, one.service) end)) do
    names = concat(names, keys(not record.stack and container.NetworkSettings.Networks or {}))
  end
  return filter(unique(names), function(name) return not record.networks[name] end)
end

function lib.is_anonymous(volume) return #volume == 64 and not string.find(volume, "%X") end

function lib.has_socket(container)
  return any(container.Mounts, function(mount) return string.find(mount.Source or "", "docker%.sock$") ~= nil end)
end

-- Returns service → condition. Compose 2 writes "db:service_healthy:false,cache:service_started:false".
function lib.read_needs(container)
  local needs = {}
  for service, condition in string.gmatch(lib.label(container, "compose.depends_on") or "", "([^,:]+):?([^,:]*)[^,]*") do
    needs[service] = condition
  end
  return needs
end

-- The container whose network this one uses.
function lib.find_network_owner(container, containers)
  local owner = string.match(container.HostConfig.NetworkMode or "", "^container:(.+)")
  return owner and find(containers, function(other) return other.Id == owner or other.Name == "/" .. owner end), owner
end

-- Why a side copy cannot start this container, or nil.
function lib.explain_untested(container, containers, untested)
  local host = container.HostConfig
  if contains(untested, container.service) then return "the site says so" end
  if lib.has_socket(container) then return "it has the Docker socket" end
  if host.NetworkMode == "host" then return "it has the network of the machine" end
  local owner, name = lib.find_network_owner(container, containers)
  if name and (not owner or lib.explain_untested(owner, {}, untested)) then return "it shares an untested network" end
  return nil
end

-- How the container fails, or nil. A container is unhealthy without a failed check from a pause until its next check.
function lib.describe_failure(container)
  local state = container.State
  if state.OOMKilled and state.Status ~= "running" then return "has run out of memory" end
  if state.Status == "exited" then return "has ended with the status " .. state.ExitCode end
  if state.Status == "created" then return "has not started" end
  if state.Status ~= "running" then return "is " .. state.Status end
  return state.Health and state.Health.Status == "unhealthy" and state.Health.FailingStreak > 0 and "is unhealthy" or nil
end

-- Returns the declared mounts with the container's anonymous volumes by name, so that a new container gets their data.
function lib.name_volumes(declared, container)
  local mounts, binds = declared or list{}, table.concat(container.HostConfig.Binds or {})
  for _, mount in ipairs(container.Mounts) do
    if mount.Name and lib.is_anonymous(mount.Name) and not contains(binds, mount.Name) then
      mounts = filter(mounts, function(other) return other.Target ~= mount.Destination end)
      mounts[#mounts + 1] = { Type = "volume", Source = mount.Name, Target = mount.Destination, ReadOnly = not mount.RW }
    end
  end
  return mounts
end

-- The path of a recorded place on a machine with this root folder of Docker.
function lib.locate(root, place) return place.volume and root .. "/volumes/" .. place.volume .. "/_data" or place.path end

-- The expected services whose containers were down at the time of the backup, while others ran.
function lib.list_stopped(record)
  return filter(record.expected, function(service)
    local own = filter(record.containers or list{}, function(container) return container.service == service end)
    return own[1] ~= nil and not (contains(record.services, service) or any(own, lib.is_up))
  end)
end

-- The rows by which a machine remembers the data and the services of its last backup or restore. Each restore gives the data a
-- new origin. `origins` has the machine's own, and that of the backup which it follows. `record`: that of the backup.
-- `stack_rows`: from lib.list_stack_rows.
function lib.list_known(layout, record, origins, stack_rows)
  local function list_rows(kind, names) return map(names, function(name) return { kind, name } end) end
  local broken = filter(record.expected, function(service) return not contains(record.services, service) end)
  local awaited = filter(layout.idle_data or list{}, function(row)
    local service = string.match(row[2], "^[^:]*")
    if not stack_rows then return contains(record.expected, service) end
    return contains(record.defined or record.expected, service) and
      any(stack_rows, function(hold) return hold[4] == row[2] and hold[5] == row[3] end)
  end)
  local more = list{}
  for identity, name in pairs(layout.idle or {}) do
    more[#more + 1] = contains(record.tool_volumes or {}, name) and { "tools", name, identity } or nil
  end
  for _, container in ipairs(record.containers or {}) do
    local hash = lib.label(container, "compose.config-hash")
    for _, target in ipairs(hash and container.copied or {}) do more[#more + 1] = { "copied", hash, target } end
    more[#more + 1] = container.State.Status == "exited" and { "ended", container.Id, container.State.FinishedAt } or nil
  end
  return concat(list{ { "known", layout.project or "" }, concat("origins", origins) }, layout.data, awaited, more,
                list_rows("runs", record.expected), list_rows("broken", broken), list_rows("stopped", lib.list_stopped(record)),
                list_rows("compose", record.compose_files or list{}), stack_rows or list{})
end

-- Each machine of a stack remembers where all data is. The rows with the latest `since` count. `head`: its answer.
function lib.list_stack_rows(ctx, head)
  return head.stack and concat(list{ { "since", string.format("%015d", ctx.now()) } }, head.holds or list{})
end

-- The containers and volumes of a backup have the project's name in their names and labels. `saved` can be nil.
function lib.describe_renaming(saved, project, id)
  if not saved or saved == project then return nil end
  return "The backup is of the project " .. saved .. ", but the site names " .. project .. ". To go back to the old name, " ..
    "stop " .. project .. " with docker compose down, set `project: " .. saved .. "`, and restore again. To keep the new " ..
    "name, stop " .. project .. ", and copy the data into its volumes from: restic restore " .. id .. " --target FOLDER"
end

-- The answer of this member. It is empty if the member has not answered.
function lib.facts(cluster, name)
  local member = cluster.members[name or ""]
  return member and not member.unreachable and member.value or {}
end

-- The machines that a backup copies: this member, and the other ones with a task or with files of its stack.
function lib.list_parts(cluster, name) return sorted(unique(concat(name, lib.facts(cluster, name).parts or list{}))) end

-- A sentence of another member than the head names this member.
function lib.locate_sentence(node, head, sentence) return (node ~= head and "On " .. node .. ": " or "") .. sentence end

return lib
