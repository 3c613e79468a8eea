-- An empty data root proves no loss. The engine also starts on the mount point of a missing disk, and in the folder of a second
-- installation (https://github.com/caprover/caprover/issues/1339). Its old state can then return at any time, so such a machine
-- counts as silent. `e` is an engine of the state.

local disk_functions, script, text = library "common/disks.sh", library "swarm/read_data_root.sh", library "common/text"
local lib = {}

local function word(description) return { type = "string", description = description } end

lib.schema = { type = "map", evidence = true, keys = {
  root = word("the data root of the engine"),
  disks = { type = "list", description = "the disks at or above it that are not mounted", of = { type = "map", keys = {
    point = word("the mount point"), file = word("fstab, or the file of a mount unit") } } },
  has_state = { type = "boolean", description = "the folder that the disks would hide has the state of a node, too" },
  others = { type = "list", of = word("path"), description = "other data roots with the state of a node" } },
  description = "set if the data of the engine can be elsewhere. `answers` is then false, unless the engine is in a swarm" }

lib.other_roots_schema = { type = "list", of = word("path"), evidence = true,
  description = "of a manager: the other data roots with the state of a node" }

-- ---- reading

-- → the disks, and the other roots as { path, node_id, peers, has_raft_log, is_older, is_copy }; or nil
local function read_signs(ctx, name, root, has_others)
  local argv = list{ "sh", "-c", disk_functions .. script, "quorate", root, has_others and "others" or nil }
  local got = ctx.exec{ argv = argv, on = name, timeout = 20, reads = true }
  if not got.ok or not string.find(got.stdout, "end\n$") then return nil end
  local startup, disks, roots = library "swarm/startup", list{}, list{}
  for key, value in string.gmatch(got.stdout, "([%l_]+) ([^\n]*)") do
    local last = roots[#roots]
    if key == "disk" then disks[#disks + 1] = { file = string.match(value, "^%S+"), point = string.match(value, " (.*)") } end
    if key == "root" then roots[#roots + 1] = { path = value } end
    if key == "certificate" then last.node_id = startup.read_node_id(value) end
    if key == "peers" then last.peers = startup.parse_peers(value) end
    if key == "raft_log" then last.has_raft_log = true end
    if key == "older" or key == "copy" then last["is_" .. key] = true end
  end
  return disks, roots
end

-- The folder of a removed installation can stay for years. It counts only if the other engines may still know its node.
-- An older Raft log can revive a swarm, so it is harmless only as the rest of a move. Docker Engine 20.10 has no ID to
-- prove this.
local function may_be_needed(other, managers)
  if other.is_older and (other.is_copy or not other.has_raft_log) then return false end
  if next(managers) == nil then return true end
  if other.has_raft_log then return not other.node_id or managers[other.node_id] end
  return any(other.peers, function(_, id) return managers[id] end)
end

local function list_known_managers(engines)
  local ids = {}
  for _, e in pairs(engines) do
    for id in pairs((e.startup or e).members or {}) do ids[id] = true end
  end
  return ids
end

local function silence(e, found)
  local why = found.disks[1] and "the disk " .. found.disks[1].point .. " is not mounted" or
    "its engine does not use " .. found.others[1]
  return { answers = false, control = false, members = {}, why = why, address = e.address, site_address = e.site_address,
           elsewhere = found }
end

-- By name: { node_id, root, roots } of a member that had its disks. A process asks each member only once. If the engine
-- then leaves its swarm, this root is still the right one.
local of_members = {}

-- The other roots that would count if the swarm of this manager ended.
local function list_other_roots(e, roots, managers)
  local rest = filter(managers, function(_, id) return not (e.members or {})[id] end)
  local paths = unique(map(filter(roots, function(other) return may_be_needed(other, rest) end), "path"))
  return paths[1] and paths
end

-- → the engine, with the value of `elsewhere`
local function examine(ctx, name, e, managers)
  local root = (e.startup or {}).root or e.swarm_dir ~= "unknown" and e.root_dir
  local is_outside = not e.answers or e.local_state == "inactive"
  if not root or (e.startup or {}).is_masked then return e end
  local known = of_members[name] or {}
  local disks, roots = list{}, not is_outside and known.node_id == e.node_id and known.roots
  local has_lost_state = is_outside and not (e.startup or {}).node_id and known.root ~= root
  if not roots then disks, roots = read_signs(ctx, name, root, e.control or has_lost_state) end
  if not disks then
    if e.swarm_dir == "empty" then e.swarm_dir = "unknown" end
    return e
  end
  if not is_outside then of_members[name] = #disks == 0 and { node_id = e.node_id, root = root, roots = roots } or nil end
  e.other_roots = not is_outside and list_other_roots(e, roots, managers) or nil
  local others = map(filter(roots, function(other) return is_outside and may_be_needed(other, managers) end), "path")
  if #disks + #others == 0 then return e end
  e.elsewhere = { root = root, disks = disks, others = unique(others), has_state = (e.startup or {}).node_id and true }
  return is_outside and silence(e, e.elsewhere) or e
end

-- For the probe, after startup.read_all.
function lib.read_all(ctx, engines)
  local managers = list_known_managers(engines)
  ctx.all(map(engines, function(e, name) return function() engines[name] = examine(ctx, name, e, managers) end end))
end

-- Arguments: ROOT. An engine keeps the list of its volumes open while it runs (seen on Docker Engine 20.10.24 and 28.5.2).
local unused_script = [[
[ "$(id -u)" = 0 ] && engines=$(grep -lsx dockerd /proc/[0-9]*/comm) || exit 1
for engine in $engines; do
  # shellcheck disable=SC3013 # POSIX.1-2024 has -ef, and so have dash and BusyBox.
  for file in "${engine%/comm}"/fd/*; do [ ! "$file" -ef "$1/volumes/metadata.db" ] || exit 1; done
done
]]

-- Whether no engine of this machine uses the folder, as after the mount of a disk over the root of a running engine.
function lib.is_unused(ctx, name, root)
  local argv = list{ "sh", "-c", unused_script, "quorate", root }
  return ctx.nodes[name].shell == "ssh" and ctx.exec{ argv = argv, on = name, timeout = 20, reads = true }.ok
end

local function mount_words(disk) return disk.file == "/etc/fstab" and list{ "mount" } or list{ "systemctl", "start" } end

local function mount_command(disk) return table.concat(concat(mount_words(disk), list{ text.shell_word(disk.point) }), " ") end

-- Call it after the stop of an engine, before any change of its files. It concerns an engine that has not used its disk:
-- - If dockerd has bound its root onto itself, its stop unmounts the real disk instead (seen on Docker Engine 20.10.24).
-- - The labels of the run's lock stay behind. Their folder can be on the disk, where it would look like the lock of a stranger.
function lib.prepare_start(ctx, name, root)
  if not (library "swarm/last_probe".engine(name) or {}).is_folder_unused then return end
  for _, disk in ipairs(read_signs(ctx, name, root) or {}) do
    local done = ctx.exec{ argv = concat(mount_words(disk), list{ disk.point }), on = name, timeout = 60 }
    ctx.log(name .. ": the stop of its engine has unmounted " .. disk.point .. ". " ..
      (done.ok and "quorate has mounted it again" or "quorate could not mount it again (" .. tostring(done.message) .. ")"))
  end
  ctx.exec{ argv = list{ "rm", "-rf", "--", root .. "/volumes/quorate-lock" }, on = name, timeout = 30 }
  ctx.carry_lock(name)
end

-- ---- judging

function lib.is_missing(e) return e ~= nil and e.elsewhere ~= nil and not e.answers end

-- The sorted names of the machines without their data that can be managers. `s` is state.swarm.
function lib.list_missing_managers(s)
  return keys(filter(s.engines, function(e, name)
    return lib.is_missing(e) and (next(s.managers) == nil or any(s.managers, function(m) return (m.name or name) == name end))
  end))
end

-- The lines that show where the data of this engine can be.
function lib.list_signs(name, e)
  local disks = map(e.elsewhere.disks, function(disk)
    return name .. ": " .. disk.point .. " is in " .. disk.file .. ", but is not mounted"
  end)
  disks[#disks + 1] = e.elsewhere.has_state and name .. ": " .. e.elsewhere.root ..
    " has the state of a node even so. A mount hides it, so first find out which state is newer"
  return concat(disks, map(e.elsewhere.others, function(other)
    return name .. ": its engine uses " .. e.elsewhere.root .. ", but " .. other .. " has the state of a node"
  end))
end

-- What a person must repair on these machines. No sentence starts an engine, because swarm/start has the guards for this.
function lib.advise(engines, names)
  local with_disks = filter(names, function(name) return engines[name].elsewhere.disks[1] end)
  local with_roots, r = filter(names, function(name) return not contains(with_disks, name) end), list{}
  if with_disks[1] then
    local mounts = map(with_disks, function(name)
      return name .. " (" .. mount_command(engines[name].elsewhere.disks[1]) .. ")"
    end)
    local files = unique(map(with_disks, function(name) return engines[name].elsewhere.disks[1].file end))
    r[1] = "Mount the disk on " .. text.few_names(mounts) .. ". If a disk is lost or obsolete, remove its entry in " ..
      text.few_names(files) .. " instead"
  end
  if with_roots[1] then
    local roots = unique(map(with_roots, function(name) return engines[name].elsewhere.others[1] end))
    r[#r + 1] = "Let Docker on " .. text.few_names(with_roots) .. " use " .. text.few_names(roots) ..
      " again. Look for a second installation, and for a changed data-root in daemon.json. " ..
      "If that state is obsolete, rename its folder swarm instead"
  end
  return table.concat(r, ". ")
end

-- A person can have created the present swarm because the engine had started without its data. → the sign and the advice, or nil
function lib.find_hidden_swarm(s)
  local name = swarm.has_quorum(s) and swarm.leader_name(s)
  local e = s.engines[name or ""] or {}
  if e.has_unused_disk then
    return "The old swarm can be intact in " .. e.root_dir .. " of " .. name .. ". Docker has started before this disk was " ..
      "mounted", "To use the disk, stop Docker on " .. name .. ", check that the disk is still mounted, and start Docker. " ..
      "This ends the new swarm, whose files stay below the mount. To keep the new swarm, unmount the disk, and remove its entry"
  end
  local found = e.elsewhere or e.other_roots and { disks = list{}, others = e.other_roots }
  if not found then return nil end
  local place = found.disks[1] and "on the disk " .. found.disks[1].point or "in " .. found.others[1]
  return "The old swarm can be intact " .. place .. " of " .. name, lib.advise({ [name] = { elsewhere = found } }, list{ name })
end

-- Why a run must not take this engine out of its swarm, or nil. It would count as silent afterwards.
function lib.describe_obstacle(name, e)
  return e and e.elsewhere and "The disk " .. e.elsewhere.disks[1].point .. " of " .. name .. " is not mounted. " ..
    lib.advise({ [name] = e }, list{ name })
end

return lib
