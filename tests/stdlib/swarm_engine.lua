-- Tests how quorate stops and starts the engine of a manager: the checks before the stop, and the timer that starts the engine
-- again.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local E, test, same = H.env, H.test, H.same
local swarm = H.family("swarm")
local list = E.list
local mocks = require "mocks/engines"
local manager = mocks.manager
local function act(name, ...) return mocks.act(swarm[name], ...) end
local function has(text, words) assert(tostring(text):find(words, 1, true), tostring(text)) end

-- Returns the answers of three managers, with node1 as the leader. changes: { [ID] = ManagerStatus }
local function stoppable(changes, o)
  local nodes = list{}
  for i = 1, 3 do
    local id = "id" .. i
    nodes[i] = { ID = id, Description = { Hostname = "node" .. i }, ManagerStatus = { Leader = i == 1, Reachability = "reachable" } }
    if changes and changes[id] ~= nil then nodes[i].ManagerStatus = changes[id] or nil end
  end
  local answers = {}
  for i = 1, 3 do answers["node" .. i] = manager("id" .. i, { ["GET /nodes"] = nodes }) end
  for node, more in E.pairs(o or {}) do for k, v in pairs(more) do answers[node][k] = v end end
  return answers
end
local systemctl = { node = "node2", command = { "systemctl", "stop", "docker.socket", "docker" } }
local stopped = { ["GET /_ping"] = { status = false, closed = true, message = "unix:///s: connection refused" } }
-- Returns a machine whose engine is stopping. The first search finds the engine's process, and the second search does not.
local function ending()
  local looks = 0
  return { pids = function() looks = looks + 1 return looks == 1 and "77\n" or "" end }
end

test("an engine is not stopped if its folder or its process cannot be found", function()
  local got = act("stop_engine", { node = "node2", command = { "lab", "stop", "{node}" } }, stoppable(), { machine = { why = "no way" } })
  has(got.failed, "quorate did not stop its engine, because quorate could not find its folder /d and its process through a shell (no way)")
  same(0, #got.words)
  has(act("stop_engine", systemctl, stoppable(), { machine = {} }).failed, "no engine has files open in /d")
end)

test("an engine is stopped only after a timer was set that would start it again", function()
  local machine = ending()
  local got = act("stop_engine", systemctl, stoppable(nil, { node2 = stopped }), { machine = machine })
  same(nil, got.failed)
  same("/d", got.outputs.root)
  same("systemctl start docker", machine.start)
  same("armed 3600", machine.timer .. " " .. machine.lease, "steps of the runbook's own may take long")
  same("node2: systemctl stop docker.socket docker", got.words[1])
  machine = ending()
  act("stop_engine", { node = "node2", command = systemctl.command, start_command = { "lab", "start" } }, stoppable(nil, { node2 = stopped }), { machine = machine })
  same("lab start armed 90", machine.start .. " " .. machine.timer .. " " .. machine.lease)
end)

test("an engine is not stopped if the swarm might lose its quorum, as the leader sees it", function()
  local function why(changes, o, with)
    local got = act("stop_engine", with or systemctl, stoppable(changes, o), { machine = { pids = "77\n" } })
    same(0, #got.words)
    return got.failed
  end
  has(why{ id3 = { Reachability = "unreachable", Addr = "10.0.0.3:2377" } }, "reaches 1 of 3 managers (node1), and the quorum needs 2")
  has(why{ id3 = { Addr = "10.0.0.3:2377" } }, "reaches 1 of 3 managers")
  -- The leader has not noticed yet that node3 is cut off.
  has(why(nil, { node3 = { ["GET /nodes"] = { status = 500, message = "The swarm does not have a leader" } } }), "reaches 1 of 3 managers")
  local no_leader = { ["GET /nodes"] = { status = 500, message = "The swarm does not have a leader" } }
  has(why(nil, { node1 = no_leader, node2 = no_leader, node3 = no_leader }), "no manager returns the leader's list of nodes")
  -- If an engine refuses the request, its answer gives no information about the leader.
  local refuses = { node2 = stopped, node3 = { ["GET /nodes"] = { status = 403, message = "forbidden" } } }
  same(nil, act("stop_engine", systemctl, stoppable(nil, refuses), { machine = ending() }).failed)
  has(why(nil, { node3 = { ["GET /nodes"] = list{ { ID = "id3", ManagerStatus = { Leader = true } } } } }), "different leaders")
  has(why({ id2 = false }), "does not count it as a manager")
end)

test("the only manager can be stopped unless the input forbids it, and so can a worker", function()
  local function stop(answers, only_manager)
    return act("stop_engine", { node = "node1", command = systemctl.command, only_manager = only_manager }, answers, { machine = ending() }).failed
  end
  local alone = manager("id1", stopped)
  same(nil, stop({ node1 = alone }, true))
  has(stop({ node1 = alone }, false), "reaches 0 of 1 managers")
  same(nil, stop({ node1 = manager("", { ["GET /info"] = { DockerRootDir = "/d", Swarm = { LocalNodeState = "inactive", ControlAvailable = false } }, ["GET /_ping"] = stopped["GET /_ping"] }) }, false))
  has(stop({ node1 = manager("", { ["GET /info"] = { DockerRootDir = "/d", Swarm = {} } }) }, true), "does not report whether it is a manager")
end)

test("a stop command can report a missing unit and still succeed", function()
  local complains = { systemctl = { ok = false, status = 5, message = "systemctl ended with status 5: Failed to stop docker.socket: Unit docker.socket not loaded." } }
  local got = act("stop_engine", systemctl, stoppable(nil, { node2 = stopped }), { exec = complains, machine = ending() })
  same(nil, got.failed)
  has(got.logs[1], "docker.socket not loaded")
  has(act("stop_engine", systemctl, stoppable(), { exec = complains, machine = { pids = "77\n" } }).failed, "docker.socket not loaded")
end)

test("a stop succeeds although it cannot delete each stale interface, and names both results", function()
  local exec = { sh = { ok = false, stdout = "vx-001001-0fw8e\n", message = "Operation not permitted" } }
  local got = act("stop_engine", systemctl, stoppable(nil, { node2 = stopped }), { exec = exec, machine = ending() })
  same(nil, got.failed)
  has(got.logs[1], "vx-001001-0fw8e")
  has(got.logs[2], "Operation not permitted")
  has(got.logs[2], "quorate diagnose")
end)

test("the plan of a stop names the deletion of stale interfaces", function()
  local got = mocks.act({ run = swarm.stop_engine.preview }, systemctl, stoppable())
  has(table.concat(got.outputs.text, " "), "VXLAN")
end)

test("a restart deletes stale interfaces after its change, and only if the engine has stopped", function()
  local function list_programs(answers, machine)
    local function run(ctx, with)
      return E.library("swarm/restart").around(ctx, with, function() return ctx.exec{ argv = { "change" } } end)
    end
    local with = { node = "node2", root = "/d", stop_command = { "stop" }, start_command = { "start" } }
    local words = mocks.act({ run = run }, with, answers, { machine = machine }).words
    return table.concat(E.map(words, function(line) return line:match("ip link delete") or line:match(": (%a+)") end), ", ")
  end
  same("stop, change, ip link delete, start", list_programs(stoppable(nil, { node2 = stopped }), ending()))
  same("stop", list_programs(stoppable(), { pids = "77\n" }))
end)

test("an engine that runs again after the stop command is started properly, and the likely cause is reported", function()
  local machine = { pids = "77\n" }
  local got = act("stop_engine", { node = "node2", command = { "systemctl", "stop", "docker" } }, stoppable(), { machine = machine })
  same("node2: systemctl stop docker\nnode2: systemctl start docker", table.concat(got.words, "\n"))
  has(got.failed, "docker.socket")
  same("none", machine.timer)
  same(false, got.unknown)
end)

test("an engine that does not answer is not known to be stopped", function()
  local state = { swarm = { engines = { node1 = { answers = true }, node2 = { answers = false } } } }
  state.swarm.engines.node2.why = "ssh://a: ssh: connect to host a port 22: Connection refused"
  same("pending", swarm.stop_engine.done(state, { node = "node2" }, {}))
  state.swarm.engines.node2.closed = true
  same("table", type(swarm.stop_engine.done(state, { node = "node2" }, {})))
  same(false, swarm.stop_engine.done(state, { node = "node1" }, {}))
end)

test("an engine that the timer has started is not started twice", function()
  local machine = { timer = "fired" }
  local got = act("start_engine", { node = "node2", command = { "systemctl", "start", "docker" } }, { node2 = manager("id2") }, { machine = machine })
  same(nil, got.failed)
  same(0, #got.words)
  same("none", machine.timer)
end)

test("an autolocked manager is unlocked with the key from another manager, and the key is not logged", function()
  local locked = { ["GET /info"] = { Swarm = { LocalNodeState = "locked" } }, ["POST /swarm/unlock"] = {} }
  local with = { node = "node2", command = { "systemctl", "start", "docker" } }
  local got = act("start_engine", with, { node1 = manager("id1", { ["GET /swarm/unlockkey"] = { UnlockKey = "SWMKEY-1-x" } }), node2 = locked })
  same(nil, got.failed)
  same("node2 POST /swarm/unlock", table.concat(got.asked, " "))
  same("SWMKEY-1-x", got.last.UnlockKey)
  same(0, #got.logs)
  got = act("start_engine", with, { node2 = locked })
  same(0, #got.asked)
  has(got.logs[1], "Run `docker swarm unlock` on node")
  got = act("start_engine", { node = "node2", command = with.command, restored = true }, { node2 = locked })
  same(0, #got.logs) -- swarm/restore says itself whether a person must unlock it
end)

local key = "SWMKEY-1-" .. string.rep("A", 43)
local with_key = { node = "node2", command = systemctl.command, key_file = "key" }

-- Runs a function of stop_engine with the unlock key in the file `key`.
local function with_key_file(name, answers, files)
  local function run(ctx, with)
    function ctx.secret(text) return text end
    return swarm.stop_engine[name](ctx, with)
  end
  return mocks.act({ run = run }, with_key, answers, { machine = ending(), files = files or { key = key } })
end

test("an engine is stopped only if the swarm has the key from the file, or says that it has no key", function()
  local function stop(answer)
    local node2 = { ["GET /_ping"] = stopped["GET /_ping"], ["GET /swarm/unlockkey"] = answer }
    return with_key_file("run", stoppable(nil, { node2 = node2 }))
  end
  same(nil, stop{ UnlockKey = key }.failed)
  same(nil, stop{ UnlockKey = "" }.failed)
  for _, answer in ipairs{ {}, { UnlockKey = "SWMKEY-2-x" }, { UnlockKey = "SWMKEY-1-" .. string.rep("E", 43) } } do
    local got = stop(answer)
    has(got.failed, "did not stop its engine")
    same(0, #got.words)
  end
end)

test("after an interrupt, an engine that a step has started is unlocked as soon as it answers", function()
  local requests = 0
  local function info()
    requests = requests + 1
    return requests < 3 and { status = 500, message = "busy" } or { Swarm = { LocalNodeState = "locked" } }
  end
  local got = with_key_file("put_back", { node2 = { ["GET /info"] = info, ["POST /swarm/unlock"] = {} } })
  same(nil, got.failed)
  same(key, got.last.UnlockKey)
  has(got.logs[1], "is unlocked")
  has(with_key_file("put_back", { node2 = {} }).failed, "its engine does not answer")
end)

test("after an interrupt, a key file that cannot be read is reported", function()
  has(with_key_file("put_back", { node2 = manager("id2") }, {}).logs[1], "key cannot be read")
end)

H.run()
