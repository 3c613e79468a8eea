-- Tests that presence is not identity: missing disks, other data roots, and the folders of a machine that replaces a node.
-- The scripts really run, with their paths below a temporary folder.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local E, test, same, list = H.env, H.test, H.same, H.env.list
local engines = require "engines"

local function quote(word) return "'" .. word:gsub("'", "'\\''") .. "'" end

local function sh(line)
  local pipe = assert(io.popen(line))
  local output = pipe:read("a")
  return output, pipe:close() == true
end

local T = sh("mktemp -d"):match("[^\n]+")

-- A machine whose /etc and /var are below T. `setup` runs there first.
local function machine(setup, answers)
  assert(select(2, sh("cd " .. T .. " && rm -rf ./* && mkdir -p etc/systemd/system data/swarm && " .. setup)))
  local ctx = engines.world({ node2 = answers or {} }, { "node2" })
  function ctx.exec(call)
    call.argv[3] = call.argv[3]:gsub("/etc/", T .. "/etc/"):gsub(" /var/", " " .. T .. "/var/")
    local stdout, ok = sh(table.concat(E.map(call.argv, quote), " "))
    return { ok = ok, stdout = stdout }
  end
  return ctx
end

-- ---- data roots

local data_root = E.library "swarm/data_root"
local old_id = ("b"):rep(25)

local function examine(setup, members, ctx)
  local all = { node1 = { answers = true, swarm_dir = "unknown", members = members or { [old_id] = "10.0.0.2:2377" } },
                node2 = { answers = true, local_state = "inactive", swarm_dir = "empty", root_dir = T .. "/data", members = {} } }
  data_root.read_all(ctx or machine(setup), all)
  return all.node2
end

local function fstab(point, options) return "echo ' UUID=1 " .. point .. " ext4 " .. options .. " 0 2' >etc/fstab" end

test("an unmounted disk at or above the data root makes the machine silent", function()
  for _, point in ipairs{ T, T .. "/data", T .. "//data/", T .. "/data/swarm" } do
    same(false, examine(fstab(point, "defaults,nofail")).answers, point)
  end
  same(false, examine(fstab(T .. "/data", "noauto,x-systemd.automount")).answers)
  same(false, examine("ln -s data link && " .. fstab(T .. "/link", "nofail")).answers)
  local e = examine("printf '[Mount]\\r\\nWhere = " .. T .. "/data\\r\\n' >etc/systemd/system/data.mount")
  same(T .. "/etc/systemd/system/data.mount", e.elsewhere.disks[1].file)
end)

test("a missing disk above the disk of a path is no sign", function()
  local ctx = machine(fstab(T, "nofail") .. " && echo '1 0 8:1 / " .. T .. "/data rw - ext4 /dev/b rw' >mountinfo")
  local function find_unmounted(path)
    local functions = E.library "common/disks.sh":gsub("/proc/self/mountinfo", T .. "/mountinfo")
    return ctx.exec{ argv = list{ "sh", "-c", functions .. 'q_find_unmounted "$1"', "sh", T .. path } }.stdout
  end
  same("", find_unmounted("/data/db") .. find_unmounted("/data"))
  assert(find_unmounted("/database"):find("^boot"))
end)

test("noauto, a comment, a mounted disk and a disk elsewhere are no sign", function()
  for _, setup in ipairs{ fstab(T .. "/data", "rw,noauto"), fstab(T .. "/dat", "nofail"), fstab(T .. "/data/volumes", "nofail"),
                          fstab("/", "defaults"), fstab("none", "sw"), "echo '#x " .. T .. " ext4 nofail' >etc/fstab", "true",
                          "printf 'Where=" .. T .. "\\nOptions=noauto\\n' >etc/systemd/system/data.mount" } do
    same(nil, examine(setup).elsewhere, setup)
  end
end)

-- The lines have the form of proc_pid_mountinfo(5).
test("a subvolume of btrfs is a mounted disk, but a folder that is bound onto itself is none", function()
  for id, is_mounted in pairs{ ["257"] = true, ["256"] = false } do
    local ctx = machine(fstab(T .. "/data", "subvol=data") ..
      " && printf '%s\\n' '1 0 0:30 /@ / rw - btrfs /dev/x rw,subvolid=256' " ..
      "'2 1 0:30 /@" .. T .. "/data " .. T .. "/data rw - btrfs /dev/x rw,subvolid=" .. id .. "' >etc/mountinfo")
    local exec = ctx.exec
    function ctx.exec(call)
      call.argv[3] = call.argv[3]:gsub("/proc/self/mountinfo", "/etc/mountinfo")
      return exec(call)
    end
    same(is_mounted, examine(nil, nil, ctx).answers, id)
  end
end)

local snap = "var/snap/docker/common/var-lib-docker"

local function with_snap(more)
  local certificate = "printf -- '-----BEGIN CERTIFICATE-----%s-----' \"$(printf '\\125\\004\\003\\023\\031" .. old_id ..
    "' | base64)\""
  return "mkdir -p " .. snap .. "/swarm/certificates " .. snap .. "/swarm/raft/wal-v3-encrypted && (cd " .. snap ..
    "/swarm && " ..
    certificate .. " >certificates/swarm-node.crt && echo x >raft/wal-v3-encrypted/0.wal) && " .. (more or "true")
end

test("another data root counts only if its node may still be a manager", function()
  same(T .. "/" .. snap, examine(with_snap()).elsewhere.others[1])
  same(false, examine(with_snap(), {}).answers, "no engine knows a manager")
  same(nil, examine(with_snap(), { other = "10.0.0.2:2377" }).elsewhere)
  same(nil, examine("mkdir -p " .. snap .. "/swarm").elsewhere)
end)

test("another data root of a manager is a sign only for the swarm before its own", function()
  local function read(id, known)
    local all = { node1 = { answers = true, swarm_dir = "unknown", members = known },
                  manager = { answers = true, control = true, local_state = "active", swarm_dir = "present",
                              root_dir = T .. "/data", node_id = id, members = { [id] = "10.0.0.2:2377" } } }
    local ctx = machine(with_snap())
    data_root.read_all(ctx, all)
    same(nil, all.manager.elsewhere)
    local found = (all.manager.other_roots or {})[1]
    all.manager = { answers = true, local_state = "inactive", swarm_dir = "empty", root_dir = T .. "/data" }
    data_root.read_all(ctx, all)
    same(true, all.manager.answers, "after its leave")
    return found
  end
  same(T .. "/" .. snap, read("a", { [old_id] = "10.0.0.2:2377" }))
  same(nil, read("b", { other = "10.0.0.2:2377" }))
end)

test("an older root is no sign if the engine has since been in a swarm, unless it can revive one", function()
  local touched, copied = "touch -d '+1 hour' data/swarm && ", "echo one | tee data/engine-id >" .. snap .. "/engine-id"
  local left = touched .. "mkdir -p data/network/files && echo docker_gwbridge >data/network/files/local-kv.db && "
  local as_worker = "rm -r " .. snap .. "/swarm/raft && echo '[{\"node_id\":\"" .. old_id .. "\",\"addr\":\"a:1\"}]' >" ..
    snap .. "/swarm/state.json"
  same(true, examine(with_snap(left .. copied)).answers, "a move")
  same(false, examine(with_snap(left .. copied .. " && echo two >data/engine-id")).answers, "another installation")
  same(false, examine(with_snap(left .. "true")).answers, "no engine-id")
  same(true, examine(with_snap(left .. as_worker)).answers, "a worker")
  same(false, examine(with_snap(touched .. as_worker)).answers, "only a failed join")
end)

test("if the signs cannot be read, the folder is not certainly empty", function()
  local ctx = machine("true")
  function ctx.exec() return { ok = false } end
  same("unknown", examine(nil, nil, ctx).swarm_dir)
end)

-- ---- the data of a service

local local_data = E.library "swarm/local_data"

local function mounts_of(...)
  return local_data.list_mounts{ Spec = { Name = "db", TaskTemplate = { ContainerSpec = { Mounts = list{ ... } } } } }
end
local function bind(path) return { Type = "bind", Source = path } end
local function volume(driver, options)
  return { Type = "volume", Source = "v", VolumeOptions = { DriverConfig = { Name = driver, Options = options } } }
end

test("each writable mount of a local disk is data", function()
  for i, mount in ipairs{ volume(), volume("local", { type = "none", o = "bind", device = "/srv" }), bind("/srv/db/"),
                          volume("", { type = "ext4", device = "/dev/sdb" }), bind("/running"), bind("/run/media/disk") } do
    same(1, E.count(mounts_of(mount)), "data " .. i)
  end
  for i, mount in ipairs{ volume("local", { type = "nfs4", device = ":/x" }), volume("", { type = "tmpfs" }), volume("rexray"),
                          bind("/"), bind("/var/run/docker.sock"), bind("/run/dbus/"), bind("/var/run"), bind("/sys/fs/cgroup"),
                          bind("/dev"), { Type = "bind", Source = "/srv", ReadOnly = true }, { Type = "tmpfs" },
                          { Type = "volume" }, { Type = "volume", Source = "x-{{.Task.ID}}" } } do
    same(0, E.count(mounts_of(mount)), "no data " .. i)
  end
end)

local past, future = 1000, (os.time() + 3600) * 1000

-- Why the machine lacks the folder T/db, or nil. `case`: { state, alive_at, is_from_image, has_shell }
local function lack(setup, case)
  local ctx = machine(setup, { ["/networks/docker_gwbridge?scope=local"] = not case.is_from_image and
                                 engines.ok{ Created = "1970-01-01T00:00:00Z" } or nil })
  local e = { local_state = case.state or "inactive", swarm_dir = case.has_shell == false and "unknown" or "empty",
              root_dir = T .. "/data" }
  return local_data.find_lacks(ctx, "node2", e, mounts_of(bind(T .. "/db")), {}, { alive_at = case.alive_at or past })[T .. "/db"]
end

test("a folder has the data if it has a file before the join, or if the old node has had it", function()
  same(nil, lack("mkdir db && touch db/.hidden", {}))
  same(nil, lack("touch db", {}), "a file")
  same("no_folder", lack("true", {}))
  same("unknown", lack("mkdir db && touch db/x", { has_shell = false }))
  same("unmounted", lack("mkdir db && touch db/x && " .. fstab(T .. "/db", "nofail"), { alive_at = future }))
  if sh("stat -c %W " .. T):match("^0") then return print("# SKIP this file system has no times of birth") end
  same("empty", lack("mkdir -p db/lost+found", {}))
  same("empty", lack("mkdir -p db/data/1 db/lost+found && touch db/lost+found/7", {}))
  same("new", lack("mkdir db && touch db/x", { state = "active" }))
  same(nil, lack("mkdir db && touch -d tomorrow data/swarm", { alive_at = future }))
  same("empty", lack("mkdir db", { alive_at = future }), "a spare machine with its own docker_gwbridge")
  same(nil, lack("mkdir db && touch db/x", { state = "active", alive_at = future }))
  same("empty", lack("mkdir db", { alive_at = future, is_from_image = true }))
end)

local arrival, places, waiting_data = E.library "swarm/arrival", E.library "swarm/places", E.library "swarm/waiting_data"

local function swarm_with(engine, place)
  return { nodes = {}, engines = { new = engine }, places = { new = place },
           services = { db = { constraints = { "node.labels.db==1" }, homes = list{}, volumes = list{ "/srv" } },
                        bound = { constraints = { "node.id==old" }, homes = list{}, volumes = list{ "/srv" } } } }
end

local function decide(engine, place, join)
  local decision = arrival.decide(swarm_with(engine, place), join or { node = "new" }, place)
  return (decision.labels.db and "label" or "-") .. " " .. (decision.services[1] or "-"), decision.rest
end

-- → a function that stores a place in the configs of a swarm, and returns the place that the swarm has afterwards
local function open_store()
  local ctx, configs, engine = machine("true"), list{}, {}
  function engine.get() return engines.ok(E.copy(configs)) end
  function engine.post(_, _, spec)
    configs[1] = { ID = "c", CreatedAt = "2030-01-01T00:00:00Z", Spec = spec }
    return engines.ok{}
  end
  function engine.delete() return engines.ok{} end
  return function(place, record)
    places.store(ctx, engine, "new", place, record)
    return places.newest(places.list_configs(engine, "new"))
  end
end

local empty, full = { volumes = list{} }, { volumes = list{ "/srv" } }
local function first_place() return { node_id = "old", role = "worker", labels = { db = "1" }, alive_at = 1 } end

-- The place of the node `id`, which has no labels, before its leave. The machine lacks the data.
local function before_leave(id, place)
  local s = swarm_with(empty, place)
  s.nodes[id] = { name = "new", role = "manager", labels = {} }
  return waiting_data.add_holds(s, "new", places.for_rejoin(id, s.nodes[id], {}))
end

local function is_held(place)
  local verdict, rest = decide(full, place, { node = "new", left = true })
  return verdict == "- -" and rest ~= nil and rest.held.db and rest.held_ids.old or false
end

test("a stored hold outlasts the data that appears later, a demotion and a leave", function()
  same("label bound", decide(full, first_place()))
  local store = open_store()
  local place = store((select(2, decide(empty, first_place()))))
  for _, step in ipairs{ "join", "demotion", "leave" } do
    same(true, is_held(place), step)
    place = store(before_leave("second", place))
  end
end)

test("a leave does not hide that a machine has joined by hand without its data", function()
  local store = open_store()
  same(true, is_held(store(before_leave("second", store(first_place())))))
end)

test("a label that a person has set is no longer held, but the record of an earlier node changes nothing", function()
  local store, record = open_store(), { CreatedAt = "2020-01-01T00:00:00Z" }
  store((select(2, decide(empty, first_place()))))
  same(true, store({ node_id = "earlier", role = "worker", labels = { db = "1" }, alive_at = 0 }, record).held.db)
  same(nil, store({ node_id = "second", role = "worker", labels = { db = "1" }, alive_at = 2 }, record).held)
end)

test("a hold stays if the swarm does not list its services", function()
  local place = select(2, decide(empty, first_place()))
  local s = swarm_with(full, place)
  s.services, place.labels.zone = E.unobserved("no answer"), "b"
  local decision = arrival.decide(s, { node = "new", left = true }, place)
  same("zone", table.concat(E.keys(decision.labels), " "))
  same(true, is_held(decision.rest))
end)

test("a folder that quorate cannot see holds nothing back on a machine that the run has made leave", function()
  local place, blind = { node_id = "old", labels = { db = "1" } }, { volumes = list{}, lacks = { ["/srv"] = "unknown" } }
  same("- -", decide(blind, place))
  same("label bound", decide(blind, place, { node = "new", left = true }))
  same("- -", decide({ volumes = list{}, lacks = { ["/srv"] = "empty" } }, place, { node = "new", left = true }))
end)

test("a join names a service that runs elsewhere and starts empty, and holds one that is scaled to 0", function()
  local function decide_for(engine, service)
    local s = swarm_with(engine, first_place())
    service.awaits_node, service.volumes = true, list{ "/srv" }
    s.services = { store = service }
    return arrival.decide(s, { node = "new" }, first_place())
  end
  local named = decide_for(empty, { running = 1 })
  assert(named.notes[1]:find("store") and named.labels.db and not named.rest)
  same(nil, decide_for(full, { running = 1 }).notes[1])
  same(nil, decide_for(empty, { running = 0, constraints = { "node.labels.db==1" } }).labels.db)
end)

test("a service with 0 replicas keeps no other one down, and none on a machine that has only left", function()
  local function has_label(with_db, left)
    local s = swarm_with({ volumes = list{ "/srv" } }, first_place())
    s.services.bound, s.services.db = nil, with_db and s.services.db or nil
    s.services.dump = { mode = "replicated", desired = 0, running = 0, awaits_node = true, volumes = list{ "dumps" },
                        constraints = { "Node.Labels.db==1" } }
    local decision = arrival.decide(s, { node = "new", left = left }, first_place())
    return decision.labels.db ~= nil, decision.notes[1]
  end
  same(false, (has_label(false, false)))
  same(true, (has_label(false, true)))
  local is_given, note = has_label(true, false)
  assert(is_given and note:find("dump can start"))
end)

test("a hold names each service and each volume", function()
  local s, wanted = swarm_with(empty, first_place()), list{}
  for i = 1, 7 do
    local volumes = E.map(list{ 1, 2, 3, 4, 5, 6, 7 }, function(n) return "v" .. i .. n end)
    s.services["s" .. i] = { constraints = { "node.labels.db==1" }, homes = list{}, volumes = volumes }
    wanted = E.concat(wanted, volumes)
  end
  local notes = table.concat(arrival.decide(s, { node = "new" }, first_place()).notes)
  for _, name in ipairs(wanted) do assert(notes:find(name), name) end
end)

local _ <close> = setmetatable({}, { __close = function() sh("rm -r " .. T) end })

H.run()
