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

test("noauto, a comment, a mounted disk and a disk elsewhere are no sign", function()
  for _, setup in ipairs{ fstab(T .. "/data", "rw,noauto"), fstab(T .. "/dat", "nofail"), fstab(T .. "/data/volumes", "nofail"),
                          fstab("/", "defaults"), fstab("none", "sw"), "echo '#x " .. T .. " ext4 nofail' >etc/fstab", "true",
                          "printf 'Where=" .. T .. "\\nOptions=noauto\\n' >etc/systemd/system/data.mount" } do
    same(nil, examine(setup).elsewhere, setup)
  end
end)

local snap = "var/snap/docker/common/var-lib-docker"

local function with_snap(more)
  local certificate = "printf -- '-----BEGIN CERTIFICATE-----%s-----' \"$(printf '\\125\\004\\003\\023\\031" .. old_id ..
    "' | base64)\""
  return "mkdir -p " .. snap .. "/swarm/certificates " .. snap .. "/swarm/raft/wal-v3-encrypted && (cd " .. snap .. "/swarm && " ..
    certificate .. " >certificates/swarm-node.crt && echo x >raft/wal-v3-encrypted/0.wal) && " .. (more or "true")
end

test("another data root counts only if its node may still be a manager", function()
  same(T .. "/" .. snap, examine(with_snap()).elsewhere.others[1])
  same(false, examine(with_snap(), {}).answers, "no engine knows a manager")
  same(nil, examine(with_snap(), { other = "10.0.0.2:2377" }).elsewhere)
  same(nil, examine("mkdir -p " .. snap .. "/swarm").elsewhere)
end)

test("a copy that a move has left behind is no sign after a leave, but another installation is", function()
  if sh("stat -c %W " .. T):match("^0") then return print("# SKIP this file system has no times of birth") end
  local left = "touch -d '+1 hour' data/swarm && echo one >data/engine-id && "
  same(nil, examine(with_snap(left .. "cp data/engine-id " .. snap)).elsewhere)
  same(false, examine(with_snap(left .. "echo two >" .. snap .. "/engine-id")).answers)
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

local past, future = 1000, 1 << 60

-- Why the machine lacks the folder T/db, or nil. `case`: { state, alive_at, is_from_image, has_shell }
local function lack(setup, case)
  local ctx = machine(setup, { ["/networks/docker_gwbridge?scope=local"] = not case.is_from_image and
                                 engines.ok{ Created = "1970-01-01T00:00:00Z" } or nil })
  local e = { local_state = case.state or "inactive", swarm_dir = case.has_shell == false and "unknown" or "empty" }
  return local_data.find_lacks(ctx, "node2", e, mounts_of(bind(T .. "/db")), {}, { alive_at = case.alive_at or past })[T .. "/db"]
end

test("a folder has the data if it has entries before the join, or if the old node has had it", function()
  same(nil, lack("mkdir db && touch db/.hidden", {}))
  same(nil, lack("touch db", {}), "a file")
  same("no_folder", lack("true", {}))
  same("unknown", lack("mkdir db && touch db/x", { has_shell = false }))
  same("unmounted", lack("mkdir db && touch db/x && " .. fstab(T .. "/db", "nofail"), { alive_at = future }))
  if sh("stat -c %W " .. T):match("^0") then return print("# SKIP this file system has no times of birth") end
  same("empty", lack("mkdir -p db/lost+found", {}))
  same("new", lack("mkdir db && touch db/x", { state = "active" }))
  same(nil, lack("mkdir db", { alive_at = future }))
  same(nil, lack("mkdir db && touch db/x", { state = "active", alive_at = future }))
  same("empty", lack("mkdir db", { alive_at = future, is_from_image = true }))
end)

local arrival = E.library "swarm/arrival"

local function decide(engine, place, join)
  local s = { nodes = {}, engines = { new = engine }, places = { new = place },
              services = { db = { constraints = { "node.labels.db==1" }, homes = list{}, volumes = list{ "/srv" } },
                           bound = { constraints = { "node.id==old" }, homes = list{}, volumes = list{ "/srv" } } } }
  local decision = arrival.decide(s, join or { node = "new" }, place)
  return (decision.labels.db and "label" or "-") .. " " .. (decision.services[1] or "-"), decision.rest
end

test("a stored hold outlasts the data that appears later", function()
  local verdict, rest = decide({ volumes = list{} }, { node_id = "old", labels = { db = "1" } })
  same("- -", verdict)
  same("- -", decide({ volumes = list{ "/srv" } }, rest))
  same("label bound", decide({ volumes = list{ "/srv" } }, { node_id = "old", labels = { db = "1" } }))
end)

test("a folder that quorate cannot see holds nothing back on a machine that the run has made leave", function()
  local place, blind = { node_id = "old", labels = { db = "1" } }, { volumes = list{}, lacks = { ["/srv"] = "unknown" } }
  same("- -", decide(blind, place))
  same("label bound", decide(blind, place, { node = "new", left = true }))
  same("- -", decide({ volumes = list{}, lacks = { ["/srv"] = "empty" } }, place, { node = "new", left = true }))
end)

test("the temporary folder can be removed", function() same(true, select(2, sh("rm -r " .. T))) end)

H.run()
