-- Tests how quorate reads services from an engine and writes them back. No setting may be lost. Like a real engine, the mock ignores a setting if the API
-- version of the request or of the engine is too old (https://github.com/moby/moby/blob/master/daemon/server/router/swarm/helpers.go).

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local E, test, same = H.env, H.test, H.same
local swarm, objects = H.family("swarm"), H.env.library "swarm/objects"

local function has(text, part) if not tostring(text):find(part, 1, true) then error("'" .. tostring(text) .. "' does not contain '" .. part .. "'", 2) end end

local function web()
  return { Name = "web", Mode = { Replicated = { Replicas = 2 } }, Labels = {},
           TaskTemplate = { ForceUpdate = 3, ContainerSpec = { Image = "i", Privileges = { NoNewPrivileges = true, Seccomp = { Mode = "unconfined" } } } } }
end

-- Returns a mock engine with API version 1.NEWEST and one service. o: version (of this Docker Engine), leader (version of the leader, if it is another node),
-- keeps (a function that changes the stored specification), reports_none (no status of updates).
local function engine_of(newest, spec, o)
  o = o or {}
  local s = { ID = "s1", Version = { Index = 7 }, Spec = spec }
  local nodes = E.list{ { ID = "id1", Description = { Hostname = "h1", Engine = { EngineVersion = o.version or "28.5.2" } }, ManagerStatus = not o.leader and { Leader = true } or nil },
                        { ID = "id2", Description = { Hostname = "h2", Engine = { EngineVersion = o.leader or "28.5.2" } }, ManagerStatus = o.leader and { Leader = true } or nil } }
  local function answer(body) return { ok = true, status = 200, body = E.copy(body), api_version = "1." .. newest } end
  local e = { service = s, writes = 0 }
  function e:get(path)
    if path == "/_ping" then return answer("OK") end
    if path == "/info" then return answer{ Swarm = { NodeID = "id1", ControlAvailable = true } } end
    if path == "/nodes" then return answer(nodes) end
    if path == "/services/web" or path == "/services/s1" then return answer(s) end
    return { ok = false, status = 404, message = "no such thing: " .. path }
  end
  function e:post(path, body, with)
    same("/services/s1/update?version=7", path)
    local kept, minor = E.copy(body), with.newest_api and newest or math.min(newest, 51)
    if minor < 44 then kept.TaskTemplate.ContainerSpec.Privileges = nil end
    if minor < 52 then kept.TaskTemplate.Resources = nil end
    e.writes, s.Spec, s.UpdateStatus = e.writes + 1, o.keeps and o.keeps(kept) or kept, not o.reports_none and { State = "completed" } or nil
    return answer{}
  end
  return e
end

local function act(name, with, engine)
  local now = 0
  local ctx = { nodes = { node1 = {} }, docker = function() return engine end, sleep = function() end, progress = function() end, log = function() end }
  function ctx.now() now = now + 1000 return now end
  function ctx.all(t) local r = {} for k, f in E.pairs(t) do r[k] = f() end return r end
  function ctx.fail(text, how) error({ failed = text, unknown = how and how.unknown or false }, 0) end
  local ok, r = pcall(swarm[name].run, ctx, with)
  if ok then return nil end
  return assert(type(r) == "table" and r, r).failed
end

test("an update changes only the requested setting", function()
  local want = web()
  want.TaskTemplate.Resources = { SwapBytes = 1 }
  local e = engine_of(60, E.copy(want))
  same(nil, act("force_update", { service = "web" }, e))
  want.TaskTemplate.ForceUpdate = 4
  same(0, #swarm.lib.lost(want, e.service.Spec) + #swarm.lib.lost(e.service.Spec, want))
  same(nil, act("scale", { service = "web", replicas = 0 }, e))
  want.Mode.Replicated.Replicas = 0
  same(0, #swarm.lib.lost(want, e.service.Spec) + #swarm.lib.lost(e.service.Spec, want))
end)

test("a service without tasks needs no wait for a rolling update", function()
  local idle = web()
  idle.Mode.Replicated.Replicas = 0
  local e = engine_of(51, idle, { reports_none = true })
  same(nil, act("force_update", { service = "web" }, e))
  same(4, e.service.Spec.TaskTemplate.ForceUpdate)
end)

test("a job is not run again", function()
  local job = web()
  job.Mode = { ReplicatedJob = { MaxConcurrent = 1 } }
  local e = engine_of(51, job, { reports_none = true })
  has(act("force_update", { service = "web" }, e), "service web is a job")
  same(0, e.writes)
end)

test("settings that the engine has not stored are reported", function()
  local e = engine_of(51, web(), { keeps = function(spec) spec.TaskTemplate.ContainerSpec.Privileges.Seccomp = nil return spec end })
  has(act("scale", { service = "web", replicas = 1 }, e), "did not keep these settings: TaskTemplate.ContainerSpec.Privileges.Seccomp.Mode. To undo the update: docker service rollback web")
end)

test("a service is not changed through a manager that is older than the leader", function()
  local e = engine_of(41, web(), { version = "20.10.24", leader = "28.5.2" })
  has(act("force_update", { service = "web" }, e), "node1 runs Docker Engine 20.10.24, and the leader h2 runs 28.5.2. ")
  same(0, e.writes)
  same(nil, act("force_update", { service = "web" }, engine_of(51, web(), { version = "28.5.2", leader = "20.10.24" })))
end)

test("settings that are newer than the leader are found at any depth, and empty settings are ignored", function()
  local spec = { Mode = { GlobalJob = {} }, TaskTemplate = { Resources = { Limits = { Pids = 0 } }, ContainerSpec = { Ulimits = E.list{}, OomScoreAdj = 1, Mounts = E.list{ {}, { TmpfsOptions = { Options = E.list{ E.list{ "noexec" } } } } } } } }
  local function unsupported(release) return table.concat(objects.unsupported(spec, release), ", ") end
  same("", unsupported("27.0.3"))
  same("TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options (Docker Engine 27.0), TaskTemplate.ContainerSpec.OomScoreAdj (Docker Engine 27.0)", unsupported("26.1.5+dfsg1"))
  has(unsupported("19.03.15"), "Mode.GlobalJob (Docker Engine 20.10)")
  same("", unsupported(nil))
end)

test("a setting is lost if it is missing or has another value", function()
  local function lost(a, b) return table.concat(swarm.lib.lost(a, b), " ") end
  same("", lost({ a = 1, b = { c = E.list{}, d = false, e = "" } }, { a = 1 }))
  same("a b.c[2] d.e", lost({ a = 1, b = { c = E.list{ "x", "y" } }, d = { e = true } }, { a = 2, b = { c = E.list{ "x" } } }))
  same("Replicas", lost({ Replicas = 0 }, { Replicas = 2 }))
  same("Mode.Global", lost({ Mode = { Global = {} } }, { Mode = { Replicated = { Replicas = 1 } } }))
end)

H.run()
