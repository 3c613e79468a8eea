-- Tests what quorate does after it has restarted an engine. tests/lab/swarm/actions.bash has the restart itself.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local swarm, test, same = H.family("swarm"), H.test, H.same
local mocks = require "mocks/engines"
local key = "SWMKEY-1-" .. string.rep("A", 43)

swarm.ask_engine = function() return { answers = true } end
swarm.lib.spokesman = function() end
H.libs["swarm/startup"] = { read = function() return { root = "/d", node_id = "id1" } end, manual_work = function() end }
H.libs["swarm/restart"] = { around = function() end }
H.libs["swarm/registration"] = { repeat_if_lost = function() end }

-- Restarts a locked engine whose first `failures` requests fail.
local function restart(failures)
  local function info()
    failures = failures - 1
    return failures >= 0 and { status = 500, message = "busy" } or { Swarm = { LocalNodeState = "locked" } }
  end
  local function run(ctx, with)
    function ctx.secret(text) return text end
    function ctx.remember() end
    return swarm.restart_engine.run(ctx, with)
  end
  return mocks.act({ run = run }, { node = "node1", key_file = "key", start_command = { "start" } },
    { node1 = { ["GET /info"] = info, ["POST /swarm/unlock"] = {} } }, { machine = { pids = "77\n" }, files = { key = key } })
end

test("the engine is unlocked, although a request after its start fails", function()
  local got = restart(1)
  same(nil, got.failed)
  same("node1 POST /swarm/unlock", got.asked[1])
  same(key, got.last.UnlockKey)
end)

test("the restart fails if the engine no longer says whether it is locked", function()
  assert(string.find(restart(math.huge).failed, "its engine does not answer", 1, true))
end)

H.run()
