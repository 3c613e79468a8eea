-- Tests the pure parts of backing up, restoring, exporting and recreating a swarm, and the commands of these actions. Most tests only record the commands.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local E, test, same = H.env, H.test, H.same
local docker = H.family("docker").lib
function docker.part(ctx, file) ctx.temporary(file .. ".part") return file .. ".part" end
H.libs.docker = docker
local swarm = H.family("swarm")
local list = E.list
local mocks = require "mocks/engines"
local manager, scripted = mocks.manager, mocks.scripted
local function act(name, ...) return mocks.act(swarm[name], ...) end
local function has(text, words) assert(tostring(text):find(words, 1, true), tostring(text)) end

-- ---- names in an archive --------------------------------------------------------------------------------------------------

test("an archive can contain the swarm folder or only its files, and other archives are refused", function()
  same("swarm", swarm.lib.archive_root{ "swarm/", "swarm/docker-state.json" })
  same("./swarm", swarm.lib.archive_root{ "./swarm/", "./swarm/docker-state.json" })
  same(".", swarm.lib.archive_root{ "./", "./docker-state.json" })
  same("var/lib/docker/swarm", swarm.lib.archive_root{ "var/lib/docker/swarm/", "var/lib/docker/swarm/docker-state.json" })
  same("./data/swarm", swarm.lib.archive_root{ "./data/swarm/docker-state.json" })
  same(nil, swarm.lib.archive_root{ "other/docker-state.json" })
  same(nil, swarm.lib.archive_root{ "/var/lib/docker/swarm/docker-state.json" })
end)

test("a renamed swarm folder is recognized by its content, if there is only one", function()
  local find_folder = H.family("docker").lib.find_renamed_swarm
  local names = E.list{ "swarm.before/docker-state.json", "swarm.before/certificates/swarm-node.key", "other/docker-state.json" }
  same("swarm.before", find_folder(names))
  names[4] = "other/certificates/swarm-node.key"
  same(nil, find_folder(names))
end)

-- ---- which manager can be stopped without losing the quorum ---------------------------------------------------------------

local function three(down)
  local s = { managers = {}, engines = {}, leader = "id1", quorum = { held = true, voters = 3 }, cluster = { autolock = "off" }, nodes = {}, services = {}, leaders = {} }
  for i = 1, 3 do
    local up = not E.contains(down or {}, i)
    s.managers["id" .. i] = { name = "node" .. i, in_raft = true, answers = up, reachability = up and "reachable" or "unreachable", addr = "10.0.0." .. i .. ":2377", members = list{} }
    s.engines["node" .. i] = { answers = up, control = up, node_id = up and "id" .. i or nil, address = "10.0.0." .. i, members = {}, root_dir = "/d", version = "20.10.24", local_state = "active" }
  end
  return s
end

test("a backup is made on a manager that is not the leader", function()
  same("node2", swarm.best_backup_node(three()))
  same("node3", swarm.best_backup_node(three{ 2 }))
  same("node1", swarm.best_backup_node(three{ 2, 3 }))
  same("node1", swarm.best_backup_node(three{ 1, 2, 3 }))
end)

test("a backup belongs to the machine with its address, even if the name has changed", function()
  same("node2", swarm.node_of_backup(three(), "old", "10.0.0.2"))
  same("node3", swarm.node_of_backup(three(), "node3", nil))
  same("node1", swarm.node_of_backup(three(), "gone", "10.0.0.9"))
end)

test("an engine is stopped only if the other managers keep the quorum", function()
  same(true, swarm.keeps_quorum_without(three(), "node2"))
  same(false, swarm.keeps_quorum_without(three{ 3 }, "node2"))
  same(true, swarm.keeps_quorum_without(three{ 2 }, "node2"))
end)

test("stopping and starting an engine gives the old state of the swarm", function()
  local s = three()
  s.engines.node2.site_address = "node2.example.com"
  local known = swarm.stop_engine.effect({ swarm = s }, { node = "node2" })
  same("/d 20.10.24 10.0.0.2", known.root .. " " .. known.engine .. " " .. known.address)
  same("node2.example.com node2.example.com", s.engines.node2.address .. " " .. s.engines.node2.site_address, "the probe reports the same for a silent engine")
  same(2, s.quorum.answering)
  swarm.start_engine.effect({ swarm = s }, { node = "node2", root = known.root })
  same(3, s.quorum.answering)
  same(true, swarm.is_working_manager(s, "node2"))
end)

test("a worker is still a worker after its engine was stopped and started", function()
  local s = three()
  s.engines.node4 = { answers = true, control = false, node_id = "id4", local_state = "active", members = {} }
  s.nodes.id4 = { host = "node4", role = "worker", state = "ready" }
  swarm.stop_engine.effect({ swarm = s }, { node = "node4" })
  same("false down", tostring(s.engines.node4.answers) .. " " .. s.nodes.id4.state)
  swarm.start_engine.effect({ swarm = s }, { node = "node4" })
  same("active id4 ready", s.engines.node4.local_state .. " " .. s.engines.node4.node_id .. " " .. s.nodes.id4.state)
end)

test("a restored manager has its old role and no leader", function()
  local s = three{ 1, 2, 3 }
  s.leader, s.quorum.held = nil, false
  swarm.start_engine.effect({ swarm = s }, { node = "node2", restored = true })
  same(true, s.engines.node2.control)
  same(false, s.quorum.held)
  same("node2", table.concat(swarm.survivors(s), " "))
end)

test("a restore needs attestations of all silent machines except the restored one", function()
  local s = three{ 1, 2, 3 }
  same("node1 node3", table.concat(E.keys(swarm.extract.attests({ swarm = s }, { node = "node2" })), " "))
  s.managers, s.engines.node4 = {}, { answers = false }
  same("node1 node3 node4", table.concat(E.keys(swarm.extract.attests({ swarm = s }, { node = "node2" })), " "))
end)

-- ---- the commands of actions ----------------------------------------------------------------------------------------------

-- Runs a command on this machine.
local function really(argv)
  local words = E.map(E.list(argv), function(word) return "'" .. word:gsub("'", "'\\''") .. "'" end)
  local p = io.popen(table.concat(words, " ") .. " 2>/dev/null")
  local text = p:read("a")
  return { ok = p:close() or false, stdout = text, message = "it failed" }
end

-- Runs an action. o: shell (run the commands on this machine), up (the engine answers /_ping), why (the message if it does not), machine (see mocks.scripted),
-- exec (answers by the first word of the command), archive (result of ctx.archive), kept (false: the finished file cannot be kept).
-- → { outputs | failed, unknown, words (commands), logs, removed (files), manifest (of the file), machine }
local function run(name, with, o)
  local got, now = { words = {}, logs = {}, removed = {}, machine = o.machine or {} }, 0
  local ctx = { run = { id = "r1" }, nodes = { node2 = { address = "10.0.0.2" } } }
  function ctx.now() now = now + 1000 return now end
  function ctx.sleep() end
  function ctx.all(t) local r = {} r.work = t.work() r.renewal = t.renewal() return r end
  function ctx.log(text) got.logs[#got.logs + 1] = text end
  function ctx.progress() end
  function ctx.fail(text, how) error({ failed = text, unknown = how and how.unknown or false }, 0) end
  function ctx.docker()
    return { get = function()
      local up = o.up
      if type(up) == "function" then up = up() end
      return { ok = up or false, closed = not up and not o.why,
               message = not up and (o.why or "unix:///s: connection refused") or nil }
    end }
  end
  function ctx.exec(c)
    local answer = scripted(got.machine, c)
    if answer then return answer end
    local words = table.concat(c.argv, " ", c.argv[1] == "sh" and 5 or 1)
    got.words[#got.words + 1] = (c.on or "here") .. ": " .. words .. (c.stdout and " > " .. c.stdout or "") .. (c.stdin_file and " < " .. c.stdin_file or "")
    if o.shell then return really(c.argv) end
    return o.exec and o.exec[c.argv[1]] or { ok = true, stdout = "", sha256 = "5ha" }
  end
  function ctx.archive()
    local a = o.archive or { ok = true, names = { "swarm/docker-state.json" } }
    a.members = a.members or {}
    return a
  end
  function ctx.stat() return nil, "no such file" end
  function ctx.temporary(path) got.removed[#got.removed + 1] = path end
  function docker.keep(_, _, _, manifest) got.manifest = manifest return o.kept ~= false, "why" end
  local ok, r = pcall(swarm[name].run, ctx, with)
  if ok then got.outputs = r else assert(type(r) == "table", r) got.failed, got.unknown = r.failed, r.unknown end
  return got
end
local pack = { node = "node2", file = "/b/s.tgz", root = "/d", engine = "20.10.24", address = "10.0.0.2", cluster_id = "c1", autolock = true }

test("a backup streams the swarm folder, and its manifest says that a key is needed, but not the key", function()
  local got = run("archive", pack, {})
  same("node2: tar -C /d -czf - swarm > /b/s.tgz.part\nhere: readlink -- /b/s.tgz", table.concat(got.words, "\n"))
  local m = got.manifest
  same("swarm 20.10.24 node2 10.0.0.2 c1 true", table.concat({ m.kind, m.engine, m.node, m.address, m.cluster_id, tostring(m.autolock) }, " "))
end)

test("a backup is discarded if the engine runs before or after it", function()
  local got = run("archive", pack, { up = true })
  has(got.failed, "its engine runs")
  same(0, #got.words)
  local n = 0
  got = run("archive", pack, { up = function() n = n + 1 return n > 1 end })
  has(got.failed, "was started while its folder was packed")
  same("/b/s.tgz.part", got.removed[1])
  same(nil, got.manifest)
end)

test("a swarm folder is not archived if the engine's state is unknown", function()
  for _, why in ipairs{ "tcp://10.0.0.2:2376: no connection within 5.0 s", "tcp://10.0.0.2:2376: what answers does not speak TLS" } do
    local got = run("archive", pack, { why = why })
    has(got.failed, "could not confirm that its engine has stopped")
    same(0, #got.words)
  end
  has(run("archive", pack, { machine = { pids = "77\n" } }).failed, "its process 77 runs")
end)

test("a backup is discarded if the timer has started the engine during the backup", function()
  local machine = { timer = "armed" }
  local got = run("archive", pack, { machine = machine, exec = setmetatable({}, { __index = function(_, word)
    if word == "tar" then machine.timer = "fired" end
  end }) })
  has(got.failed, "was started while its folder was packed")
  same("/b/s.tgz.part", got.removed[1])
  same(nil, got.manifest)
  got = run("archive", pack, { machine = { timer = "fired" } })
  has(got.failed, "has begun to start its engine")
  same("/b/s.tgz.part", got.removed[1], "the file of an earlier attempt is removed")
  same(nil, run("archive", pack, { machine = { timer = "armed" } }).failed)
end)

test("a restore accepts uncompressed archives and archives with the full path of the swarm folder", function()
  local function words(archive)
    local got = run("extract", { node = "node2", file = "/b/s.tgz", root = "/d" }, { archive = archive })
    return got.words[2], got
  end
  same("node2: tar -C /d/swarm.quorate-r1.part -xpf - -- swarm < /b/s.tgz",
       (words{ ok = true, format = "tar", names = { "swarm/docker-state.json" } }))
  same("node2: tar -C /d/swarm.quorate-r1.part -xpzf - -- var/lib/docker/swarm < /b/s.tgz",
    (words{ ok = true, format = "tar.gz", names = { "var/lib/docker/swarm/docker-state.json" } }))
  same("node2: tar -C /d/swarm.quorate-r1.part -xpf - -- ./data/swarm < /b/s.tgz",
       (words{ ok = true, format = "tar", names = { "./data/swarm/docker-state.json" } }))
  same("node2: tar -C /d/swarm.quorate-r1.part -xpf - -- ./swarm < /b/s.tgz",
    (words{ ok = true, format = "tar", first = "./overlay2/", names = { "./overlay2/" }, members = { ["swarm/docker-state.json"] = "{}" } }))
  same("node2: tar -C /d/swarm.quorate-r1.part -xpf - < /b/s.tgz", (words{ ok = true, format = "tar", names = { "docker-state.json" } }))
  local _, got = words{ ok = true, format = "zip", names = { "swarm/docker-state.json" } }
  has(got.failed, "zip")
  same(0, #got.words)
end)

test("a restored folder is complete before it replaces the old one, and only while the engine is stopped", function()
  local restore = { node = "node2", file = "/b/s.tgz", root = "/d" }
  local got = run("extract", restore, {})
  same("node2: /d/swarm.quorate-r1.part/swarm /d/swarm.quorate-r1 /d/swarm.quorate-r1.part", got.words[3])
  same("node2: /d /d/swarm.quorate-r1", got.words[4])
  got = run("extract", restore, { up = true })
  has(got.failed, "Stop it first")
  same(3, #got.words)
  got = run("extract", restore, { archive = { ok = true, names = { "dtr-backup-v2.6.4/" } } })
  has(got.failed, "quorate found no swarm/docker-state.json in this file")
  same(0, #got.words)
  got = run("extract", restore, { machine = { timer = "armed" }, exec = { tar = { ok = false, message = "tar ended with status 2" } } })
  has(got.failed, "/d/swarm was not changed")
  same("1", got.machine.lease, "the timer starts the engine at once")
end)

test("exchanging two folders can be repeated after an interruption", function()
  local dir = io.popen("mktemp -d"):read()
  local function sh(command) assert(os.execute("cd " .. dir .. " && " .. command)) end
  sh("mkdir swarm swarm.quorate-r1 && touch swarm/old swarm.quorate-r1/new")
  local function exchange()
    return run("put_in_place", { node = "node2", root = dir }, { shell = true })
  end
  for _ = 1, 2 do
    same(dir .. "/swarm.quorate-r1.before", exchange().outputs.aside)
    sh("test -e swarm/new && test -e swarm.quorate-r1.before/old && ! test -e swarm.quorate-r1")
  end
  sh("mv swarm.quorate-r1.before kept") -- as if swarm/remove-leftovers had deleted the unpacked backup
  has(exchange().failed, "could not replace the swarm folder")
  sh("mv kept swarm.quorate-r1.before && rm -r swarm")
  has(exchange().failed, "could not replace the swarm folder")
  os.execute("rm -r " .. dir)
end)

test("the copy of a swarm folder begins again after a failure, and leaves no incomplete copy", function()
  local function list_after(failures, free_kib)
    return really{ "sh", "-c", [[
      script=$1 failures=$2 left=$3 dir=$(mktemp -d) && cd "$dir" && mkdir swarm && touch swarm/log || exit
      for n in $(seq "$failures"); do touch "swarm/vanishes-$n"; done
      cp() { command cp "$@" && { [ "$1" = --help ] || ! rm "$(find swarm -name 'vanishes-*' | head -n 1)"; }; }
      df() { echo; if [ -e copy.incomplete-$$ ]; then echo "$left 1% /"; else echo '999999 1% /'; fi; }
      (set -- swarm copy; eval "$script")
      echo $? $(find . -path './copy*' | sort)
      rm -r "$dir"]], "test", E.library("swarm/copy_folder.sh"), tostring(failures), free_kib or "999999" }.stdout
  end
  same("0 ./copy ./copy/log\n", list_after(2))
  same("1\n", list_after(3))
  same("1\n", list_after(1, "0")) -- the copy has filled the disk
end)

test("missing disk space is reported before the engine is stopped", function()
  local df = "Filesystem 1024-blocks Used Available Capacity Mounted on\n/dev/x 100000 1 %d 1%% /\n"
  local du = { ok = true, stdout = "5000\t/d/swarm\n" }
  local with = { node = "node2", root = "/d", file = "/b/s.tgz" }
  same(nil, run("check_disk_space", with, { exec = { du = du, df = { ok = true, stdout = df:format(9000) } } }).failed)
  has(run("check_disk_space", with, { exec = { du = du, df = { ok = true, stdout = df:format(5200) } } }).failed, "/b has 5200 KiB free")
  has(run("check_disk_space", with, { exec = { du = { ok = false, message = "no shell" } } }).failed, "no shell")
end)

-- ---- exported objects ------------------------------------------------------------------------------------------------------

-- Encodes only as much of JSON as these tests need.
local E_json = { encode = function(v)
  if type(v) == "table" then return (getmetatable(v) == getmetatable(list{}) or #v > 0) and "[" or "{" end
  return type(v) == "string" and string.format("%q", v) or tostring(v)
end }
E.json, E.base64.encode = E_json, function(s) return "b64:" .. s end

local function raw()
  return {
    networks = list{ { Id = "n1", Name = "back", Scope = "swarm", Driver = "overlay", Options = { ["com.docker.network.driver.overlay.vxlanid_list"] = "4097" }, Labels = {} },
                     { Id = "n0", Name = "ingress", Scope = "swarm", Ingress = true }, { Id = "n2", Name = "bridge", Scope = "local" } },
    configs = list{ { ID = "c1", Spec = { Name = "conf", Data = "eA==", Labels = { a = "" } } } },
    secrets = list{ { ID = "x1", Spec = { Name = "pw", Labels = {} } } },
    services = list{ { ID = "s1", Spec = { Name = "api", Mode = { Global = {} }, TaskTemplate = { ForceUpdate = 7, Networks = list{ { Target = "n1" } }, ContainerSpec = { Image = "i",
      Secrets = list{ { SecretID = "x1", SecretName = "pw" } }, Configs = list{ { ConfigID = "c1", ConfigName = "conf" } } } } } } } }
end

local function names_of(t) return table.concat(E.map(t, function(x) return x.kind .. "/" .. x.name end), " ") end

test("an export has names instead of IDs, and no values that the swarm has generated", function()
  local o = swarm.portable_objects(raw())
  same("back", table.concat(E.keys(o.networks), " "))
  same(nil, o.networks.back.Options)
  local task = o.services.api.TaskTemplate
  same("back", task.Networks[1].Target)
  same(nil, task.ForceUpdate)
  same(nil, task.ContainerSpec.Secrets[1].SecretID)
  same("pw", task.ContainerSpec.Secrets[1].SecretName)
  assert(o.services.api.Mode.Global, "a global service stays global")
end)

test("the services and configs of UCP and DTR are neither exported nor created", function()
  local r = raw()
  r.services[2] = { ID = "s2", Spec = { Name = "ucp-agent", TaskTemplate = {} } }
  r.services[3] = { ID = "s3", Spec = { Name = "other", Labels = { ["com.docker.ucp.InstanceID"] = "I" }, TaskTemplate = {} } }
  r.services[4] = { ID = "s4", Spec = { Name = "ucp-dashboard", TaskTemplate = {} } }
  r.configs[2] = { ID = "c2", Spec = { Name = "com.docker.ucp.config-1", Data = "eA==" } }
  r.networks[4] = { Id = "n4", Name = "dtr-ol", Scope = "swarm", Driver = "overlay" }
  local o = swarm.portable_objects(r)
  same("api ucp-dashboard", table.concat(E.keys(o.services), " "))
  same("conf", table.concat(E.keys(o.configs), " "))
  same("back", table.concat(E.keys(o.networks), " "))
  o.services["ucp-agent"], o.configs["com.docker.license"] = { TaskTemplate = {} }, { Data = "eA==" } -- older exports contain these two objects
  same("networks/back configs/conf secrets/pw services/api services/ucp-dashboard", names_of(swarm.plan_recreation(o, { networks = {}, configs = {}, secrets = {}, services = {} }, { given = { pw = true } }).create))
end)

test("a swarm network with another driver than overlay keeps its scope and its configuration source", function()
  local r = raw()
  r.networks[4] = { Id = "n4", Name = "lan", Scope = "swarm", Driver = "macvlan", ConfigFrom = { Network = "lan-config" } }
  local o = swarm.portable_objects(r)
  same("swarm lan-config", o.networks.lan.Scope .. " " .. o.networks.lan.ConfigFrom.Network)
  same(nil, o.networks.back.Scope)
end)

test("JSON texts have sorted keys, one on each line", function()
  same('{\n  "a": [\n    1,\n    2\n  ],\n  "b": {\n    "c": true\n  }\n}\n', swarm.to_sorted_json{ b = { c = true }, a = list{ 1, 2 } })
end)

local none = { networks = {}, configs = {}, secrets = {}, services = {} }
local function names(t) return table.concat(E.map(t, function(x) return type(x) == "table" and x.kind .. "/" .. x.name or x end), " ") end

test("objects are created in the order of their dependencies, and equal objects are kept", function()
  local o = swarm.portable_objects(raw())
  local todo = swarm.plan_recreation(o, none, { given = { pw = true } })
  same("networks/back configs/conf secrets/pw services/api", names(todo.create))
  todo = swarm.plan_recreation(o, o, {})
  same("0 4 0", #todo.create .. " " .. todo.equal .. " " .. #todo.differ)
end)

test("a secret without a value is reported, together with the services that need it", function()
  local todo = swarm.plan_recreation(swarm.portable_objects(raw()), none, {})
  same("networks/back configs/conf", names(todo.create))
  same("pw api", todo.missing[1] .. " " .. todo.blocked[1])
end)

test("different objects are reported and kept, except services that should be replaced", function()
  local o, live = swarm.portable_objects(raw()), swarm.portable_objects(raw())
  live.services.api.TaskTemplate.ContainerSpec.Image = "j"
  live.configs.conf.Data = "eQ=="
  local todo = swarm.plan_recreation(o, live, {})
  same("config conf service api", names(todo.differ))
  todo = swarm.plan_recreation(o, live, { replace = true })
  same("config conf|api", names(todo.differ) .. "|" .. names(todo.update))
end)

test("selected services are created only with the objects that they use", function()
  local r = raw()
  r.configs[2] = { ID = "c2", Spec = { Name = "other", Data = "eA==" } }
  r.services[2] = { ID = "s2", Spec = { Name = "web", TaskTemplate = {} } }
  same("services/web", names(swarm.plan_recreation(swarm.portable_objects(r), none, { only = { "web" } }).create))
end)

test("a replaced service has only the settings of the file, and keeps its counter of forced updates", function()
  local r = raw()
  local objects, service = swarm.portable_objects(raw()), r.services[1]
  service.Version, service.Spec.TaskTemplate.ForceUpdate = { Index = 7 }, 3
  local want = swarm.to_sorted_json(objects.services)
  service.Spec.EndpointSpec, service.Spec.TaskTemplate.ContainerSpec.Image = { Ports = list{ { PublishedPort = 8080, TargetPort = 80 } } }, "other"
  local function read() return E.copy(service) end
  local one = manager("id1", { ["GET /networks"] = r.networks, ["GET /configs"] = r.configs, ["GET /secrets"] = r.secrets, ["GET /services"] = r.services,
    ["GET /services/api"] = read, ["GET /services/s1"] = read, ["POST /services/s1/update"] = function(body) service.Spec = E.copy(body) return {} end })
  E_json.decode = function() return objects end
  local got = act("recreate", { file = "/o.json", only = list{}, replace = true }, { node1 = one }, { files = { ["/o.json"] = '{"kind": "swarm-objects"}' } })
  same(nil, got.failed)
  same(want, swarm.to_sorted_json(swarm.portable_objects(r).services))
  same(3, service.Spec.TaskTemplate.ForceUpdate)
end)

test("an engine's copy of a removed network does not count as a network of the swarm", function()
  local objects, copy, lists = swarm.portable_objects(raw()), raw().networks, 0
  objects.services, objects.configs, objects.secrets = {}, {}, {}
  for _, n in ipairs(copy) do n.Peers = list{ { IP = "10.0.0.1" } } end
  local one = manager("id1", { ["GET /networks"] = copy, ["GET /configs"] = list{}, ["GET /secrets"] = list{}, ["GET /services"] = list{}, ["POST /networks/create"] = { Id = "N" } })
  E_json.decode = function() return objects end
  local function recreate() return act("recreate", { file = "/o.json", only = list{} }, { node1 = one }, { files = { ["/o.json"] = '{"kind": "swarm-objects"}' } }) end
  local got = recreate()
  has(got.failed, "node1 still uses these networks, which were removed from the swarm: back. Nothing was changed.")
  same(0, #got.asked)
  objects.services.web = { TaskTemplate = {} }
  got = act("recreate", { file = "/o.json", only = list{ "web" } }, { node1 = one }, { files = { ["/o.json"] = '{"kind": "swarm-objects"}' } })
  same("node1 POST /services/create", table.concat(got.asked, " "))
  objects.services.web = nil
  one["GET /networks"] = function() lists = lists + 1 return lists < 3 and copy or list{} end
  same("node1 POST /networks/create", table.concat(recreate().asked, " "))
end)

test("missing objects are created with IDs instead of names, and one failure does not stop the others", function()
  local made
  local one = manager("id1", { ["GET /networks"] = list{}, ["GET /configs"] = list{}, ["GET /secrets"] = list{}, ["GET /services"] = list{}, ["POST /networks/create"] = { Id = "N" },
    ["POST /configs/create"] = { ID = "C" }, ["POST /secrets/create"] = { ID = "S" }, ["POST /services/create"] = function(body) made = E.copy(body) return { ID = "V" } end,
    ["GET /services/V"] = function() return { Spec = made } end })
  local objects = swarm.portable_objects(raw())
  E_json.decode = function() return objects end
  local with = { file = "/o.json", only = list{}, secrets = "/s" }
  local files = { ["/o.json"] = '{"kind": "swarm-objects"}', ["/s/pw"] = "content" }
  local got = act("recreate", with, { node1 = one }, { files = files })
  same(4, got.outputs.created)
  same("node1 POST /networks/create node1 POST /configs/create node1 POST /secrets/create node1 POST /services/create", table.concat(got.asked, " "))
  local task = got.last.TaskTemplate
  same("api N C S", table.concat({ got.last.Name, task.Networks[1].Target, task.ContainerSpec.Configs[1].ConfigID, task.ContainerSpec.Secrets[1].SecretID }, " "))
  assert(not table.concat(got.logs, "\n"):find("content", 1, true), "a secret was logged")
  one["GET /services/V"] = { Spec = { TaskTemplate = {} } }
  has(act("recreate", with, { node1 = one }, { files = files }).failed, "quorate created or updated 4 objects. Service api was created, but the engine did not keep these settings: Mode.Global, Name, TaskTemplate.ContainerSpec.Configs[1].ConfigID")
  one["GET /nodes"] = E.list{ { ID = "id1", Description = { Engine = { EngineVersion = "20.10.24" } }, ManagerStatus = { Leader = true } } }
  objects.services.api.TaskTemplate.ContainerSpec.OomScoreAdj = 5
  got = act("recreate", with, { node1 = one }, { files = files })
  has(got.failed, "api: TaskTemplate.ContainerSpec.OomScoreAdj (Docker Engine 27.0)")
  same(0, #got.asked)
  objects.services.api.TaskTemplate.ContainerSpec.OomScoreAdj = nil
  one["POST /configs/create"] = { status = 409, message = "already exists" }
  got = act("recreate", with, { node1 = one }, { files = files })
  has(got.failed, "quorate created or updated 2 objects. The request to create config conf failed (409: already exists). Service api needs config conf")
  got = act("recreate", { file = "/o.json", only = list{} }, { node1 = one }, { files = files })
  has(got.failed, "the file does not have their contents")
  objects.version = 2
  has(act("recreate", with, { node1 = one }, { files = files }).failed, "version 2")
  has(act("recreate", { file = "/x" }, { node1 = one }).failed, "/x cannot be read")
end)

test("nothing is changed while there are two swarms, and only swarms with the same ID should be merged", function()
  local function export(cluster)
    local two = manager("id2", { ["GET /nodes"] = list{ { ID = "id2", ManagerStatus = { Leader = true } } } })
    two["GET /info"].Swarm.Cluster.ID = cluster
    return act("export", { file = "/o.json" }, { node1 = manager("id1"), node2 = two }).failed
  end
  has(export("c1"), "two swarms with one ID. node1 names id1 as the leader, but node2 names id2")
  has(export("c2"), "the site has engines of two swarms. node1 names id1 as the leader, but node2 names id2")
  same(nil, export("c2"):find("leave --force", 1, true))
  local asked, old = 0, list{ { ID = "id2", ManagerStatus = { Leader = true } } }
  local cut = manager("id2", { ["GET /nodes"] = function()
    asked = asked + 1
    return asked < 3 and old or nil
  end })
  local got = act("export", { file = "/o.json" }, { node1 = manager("id1"), node2 = cut })
  same("node1: GET /networks answered 404: no such thing: GET /networks", got.failed, "a leader that was cut off still names itself for some time")
end)

test("the network `host` is stored by its name, and used by its ID", function()
  local lists, made = raw(), nil
  lists.services[1].Spec.TaskTemplate = { Networks = list{ { Target = "h1" } }, ContainerSpec = { Image = "i" } }
  lists.networks[4] = { Id = "local", Name = "host", Scope = "local" } -- the machine's own network, not the swarm's network `host`
  local host = { Id = "h1", Name = "host", Scope = "swarm", Labels = { ["com.docker.swarm.predefined"] = "true" } }
  local one = manager("id1", { ["GET /networks"] = lists.networks, ["GET /networks/host"] = host, ["GET /configs"] = lists.configs, ["GET /secrets"] = lists.secrets,
    ["GET /services"] = lists.services, ["POST /services/create"] = function(body) made = E.copy(body) return { ID = "V" } end, ["GET /services/V"] = function() return { Spec = made } end })
  local written = E.copy(lists)
  written.networks[5] = host
  written = swarm.portable_objects(written)
  same("back", table.concat(E.keys(written.networks), " "))
  same("host", written.services.api.TaskTemplate.Networks[1].Target)
  E_json.decode = function() return written end
  lists.services[1] = nil
  same(nil, act("recreate", { file = "/o.json", only = list{} }, { node1 = one }, { files = { ["/o.json"] = '{"kind":"swarm-objects"}' } }).failed)
  same("h1", made.TaskTemplate.Networks[1].Target)
end)

test("an export without networks or services does not replace a file that has them", function()
  local function export(change, old)
    local lists = raw()
    change(lists)
    local one = manager("id1", { ["GET /networks"] = lists.networks, ["GET /configs"] = lists.configs,
                                 ["GET /secrets"] = lists.secrets, ["GET /services"] = lists.services })
    return act("export", { file = "/o.json" }, { node1 = one }, { files = { ["/o.json"] = old } }).failed
  end
  local good = swarm.to_sorted_json(swarm.portable_objects(raw()))
  local function only_local(lists) lists.networks = list{ lists.networks[3] } end
  has(export(only_local), "did not list all networks of the service api")
  has(export(function(lists) only_local(lists) lists.services[1].Spec.TaskTemplate.Networks = nil end, good),
      "/o.json has networks")
  has(export(function(lists) lists.services = list{} end, good), "/o.json has services, but node1 lists none")
end)

-- ---- rebalancing by scaling --------------------------------------------------------------------------------------------------

test("engines before 1.13 are rebalanced by scaling, and others by a forced update", function()
  local s = three()
  same("force", swarm.rebalance_method(s))
  s.engines.node3.version = "1.12.6"
  same("scale", swarm.rebalance_method(s))
end)

test("a service is scaled up in several steps by the number of idle nodes, and then scaled back", function()
  local s = { nodes = {}, services = { web = { mode = "replicated", desired = 6, running = 6, spread = { a = 3, b = 3 } } }, quorum = { held = true } }
  for _, id in ipairs{ "a", "b", "c" } do s.nodes[id] = { state = "ready", availability = "active" } end
  local r = swarm.scale_steps(s, list{ "web" })
  same("7 8 6", table.concat(E.map(r, "to"), " "))
  for _, x in ipairs(r) do swarm.scale.effect({ swarm = s }, { service = "web", replicas = x.to }) end
  same("2 2 2", s.services.web.spread.a .. " " .. s.services.web.spread.b .. " " .. s.services.web.spread.c)
end)

H.run()
