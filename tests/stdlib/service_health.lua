-- Tests the judgement of services, from the lists of a manager to the findings. The desired states of the tasks follow the
-- orchestrators (https://github.com/moby/swarmkit/tree/3e72cb64da35/manager/orchestrator).

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local E, test, same = H.env, H.test, H.same
local swarm, reader, list = H.family("swarm"), E.library "swarm/service_state", E.list
local dkjson = require "dkjson"
E.json = { encode = function(value) return dkjson.encode(value, { keyorder = { "ContainerSpec", "Image" } }) end }

local function has(text, words) assert(tostring(text):find(words, 1, true), tostring(text)) end
local function lacks(text, words) assert(not tostring(text):find(words, 1, true), tostring(text)) end

local now = 1772366400
local function ago(seconds) return os.date("!%Y-%m-%dT%H:%M:%SZ", now - seconds) end

-- A task on node `n` (or nil) that was created `age` seconds ago. o: life (seconds until its last state), err, slot, more fields.
local function task(n, state, desired, age, o)
  o = o or {}
  return { ID = "t" .. (o.slot or 1), ServiceID = "s1", NetworksAttachments = o.attached, NodeID = n and "id" .. n,
           Slot = o.slot or 1, DesiredState = desired, CreatedAt = ago(age),
           JobIteration = o.iteration and { Index = o.iteration },
           Status = { State = state, Err = o.err, Message = o.message, Timestamp = ago(age - (o.life or 0)) } }
end
local function running(n, slot, age) return task(n, "running", "running", age or 9000, { slot = slot }) end
local function crashed(age, life) return task(1, "failed", "shutdown", age,
                                              { life = life or 8, err = "task: non-zero exit (1)" }) end

local requests -- of the last call of `observe`, such as "node1 /tasks"

-- The state of a swarm with three nodes and the service `web`. o: mode, template, ports, update, job, networks, node(i, node),
-- engine(i, engine), and `on`: the answers of single nodes, by name and path. With the answer false, the request times out.
local function observe(tasks, o)
  o = o or {}
  local template, raw, s = o.template or {}, list{}, { quorum = { held = true }, engines = {}, nodes = {} }
  template.ContainerSpec = template.ContainerSpec or { Image = "web:2" }
  for _, t in ipairs(tasks) do t.Spec = template end
  for i = 1, 3 do
    local n = { ID = "id" .. i, Status = { State = "ready", Addr = "10.0.0." .. i }, Spec = { Role = "manager", Availability = "active" },
                Description = { Hostname = "node" .. i, Platform = { OS = "linux", Architecture = "x86_64" }, Resources = {} } }
    if o.node then o.node(i, n) end
    raw[i], s.nodes[n.ID] = n, { name = "node" .. i, state = n.Status.State, availability = n.Spec.Availability }
    s.engines["node" .. i] = { answers = true, node_id = n.ID }
    if o.engine then o.engine(i, s.engines["node" .. i], s.nodes[n.ID]) end
  end
  local service = { ID = "s1", UpdatedAt = ago(o.changed or 9000), UpdateStatus = o.update, JobStatus = o.job,
                    PreviousSpec = o.previous and { Name = "web", TaskTemplate = o.previous },
                    Spec = { Name = "web", Mode = o.mode or { Replicated = { Replicas = 1 } }, TaskTemplate = template,
                             Labels = o.labels,
                             EndpointSpec = { Ports = o.ports }, UpdateConfig = o.config, RollbackConfig = o.rollback } }
  local answers = { ["/services"] = list{ service, table.unpack(o.others or {}) }, ["/tasks"] = list(tasks),
                    ["/networks"] = o.networks or list{}, ["/secrets"] = o.secrets }
  local ctx = { now = function() return now * 1000 end, site = { clusters = o.clusters },
                all = function(calls) return E.map(calls, function(f) return f() end) end }
  requests = list{}
  function ctx.docker(name)
    return { get = function(_, path)
      path = path:match("^[^?]*")
      requests[#requests + 1] = name .. " " .. path
      local body = ((o.on or {})[name] or {})[path]
      if body == nil then body = answers[path] end
      return { ok = body and true or false, status = body and 200 or body == nil and 404 or nil, body = body or nil }
    end }
  end
  s.services = reader.read(ctx, "node1", s.engines, s.nodes, raw)
  same(nil, H.misfit(swarm.cluster.schema.keys.services, s.services))
  return s
end

local function judged(tasks, o)
  local r = swarm.service_health(observe(tasks, o), "web")
  return r.judgement .. (r.fault and " fault" or "")
end

-- All texts of the first fault.
local function told(tasks, o)
  local found = swarm.tasks_missing.when({ swarm = observe(tasks, o) }, ago(0))[1]
  return found.what .. " | " .. table.concat(found.evidence, " | ") .. " | " .. tostring(found.advice)
end

local function crashes() return crashed(45), crashed(35), crashed(25) end
local function replicas(n) return { Replicated = { Replicas = n } } end
local function restart(condition, delay) return { RestartPolicy = { Condition = condition, Delay = delay } } end

test("a crash loop is a fault while a task runs, until a task has lived clearly longer", function()
  same("restarting fault", judged{ running(1, 1, 5), crashes() })
  same("restarting fault", judged{ task(1, "ready", "ready", 1), crashes() })
  same("healthy", judged{ running(1, 1, 100), crashed(135), crashed(125), crashed(115) })
  same("restarting fault", judged{ running(1, 1, 100), crashed(700, 200), crashed(500, 200), crashed(300, 200) })
  same("healthy", judged{ running(1, 1, 5), crashed(35), crashed(25) }, "two failures can come from a restart of the node")
  same("healthy", judged{ running(1, 1, 5), crashed(90000, 30000), crashed(60000, 30000), crashed(30000, 29990) })
  local s = observe{ running(1, 1, 5), crashes() }
  same("web 1/1 (restarting)", swarm.underreplicated_services(s)[1])
  same(ago(37), swarm.service_health(s, "web").since)
  same("node1", swarm.service_health(s, "web").nodes[1])
end)

test("repair waits for a task that runs after a few quick crashes, and for no other loop", function()
  local function wait(tasks) return swarm.tasks_missing.when({ swarm = observe(tasks) }, ago(0))[1].wait end
  same("75s", wait{ running(1, 1, 5), crashes() }.timeout)
  same(nil, wait{ task(1, "ready", "ready", 1), crashes() })
  same(nil, wait{ running(1, 1, 100), crashed(700, 200), crashed(500, 200), crashed(300, 200) })
end)

test("a task that has just ended with its engine is only being replaced", function()
  local function after_start(seconds)
    local stopped = task(1, "failed", "shutdown", 9000, { life = 8998, err = "task: non-zero exit (1)" })
    return judged({ task(1, "ready", "ready", 1), stopped },
                  { on = { node1 = { ["/networks/bridge"] = { Created = ago(seconds) } } } })
  end
  same("starting", after_start(5))
  same("failed fault", after_start(20000))
end)

test("tasks that ended with their engine or through a force are no crash loop", function()
  local function started(seconds) return { on = { node1 = { ["/networks/bridge"] = { Created = ago(seconds) } } } } end
  same("healthy", judged({ running(1, 1, 5), crashes() }, started(6)))
  same("restarting fault", judged({ running(1, 1, 5), crashes() }, started(600)))
  local removed = task(1, "failed", "shutdown", 15, { life = 8, err = "No such container: web.1.x" })
  same("healthy", judged{ running(1, 1, 5), crashed(35), crashed(25), removed })
  local function killed() return { running(1, 1, 5), crashed(35), crashed(25),
                                   task(1, "failed", "shutdown", 15, { life = 8, err = "task: non-zero exit (137)" }) } end
  local function connected(seconds) return { node = function(_, n) n.UpdatedAt = ago(seconds) end } end
  same("healthy", judged(killed(), connected(6)))
  same("restarting fault", judged(killed(), connected(600)))
end)

test("failures from before an update do not count", function()
  same("healthy", judged({ running(1, 1, 5), crashes() }, { update = { State = "completed", StartedAt = ago(6) } }))
end)

test("a task that has done its work is finished, but a server that has ended is not", function()
  local function done(life) return { task(1, "complete", "shutdown", 90000, { life = life }) } end
  same("finished", judged(done(80000), { template = restart("none") }))
  same("finished", judged(done(40), { template = restart("on-failure") }))
  same("failed fault", judged(done(80000), { template = restart("on-failure") }))
  same("failed fault", judged(done(40), { template = restart("none"), ports = list{ { PublishedPort = 80 } } }))
  same("finished", judged({ task(1, "ready", "ready", 900), done(40)[1] }, { template = restart("any", 3600 * 1000000000) }))
  same(0, #swarm.underreplicated_services(observe(done(40), { template = restart("none") })))
end)

test("a task has not finished its work if a replica that ran beside it still runs", function()
  local function tasks(age) return { task(1, "complete", "shutdown", age, { life = 20 }), running(2, 2, age) } end
  local function with(condition) return { template = restart(condition), mode = replicas(2) } end
  has(told(tasks(30), with("on-failure")), "--restart-condition any web")
  same("healthy", judged(tasks(300), with("none")), "the replicas of a job can need different times")
  same("failed fault", judged(tasks(3000), with("none")))
  same("healthy", judged({ tasks(3000)[1], running(2, 2, 10) }, with("on-failure")), "a later replica does its own work")
  same("failed fault", judged({ task(1, "complete", "shutdown", 900000, { life = 800000 }) }, { template = restart("none") }))
  local function doubt(condition)
    return (select(2, swarm.tasks_missing.when({ swarm = observe({ tasks(30)[1] }, { template = restart(condition) }) },
      ago(0))) or {})[1]
  end
  has(doubt("on-failure"), "whether web must run")
  same(nil, doubt("none"))
end)

test("the error of a pull is quoted, and decides the advice", function()
  for err, advice in pairs{
    ["error from registry: authentication required"] = "--with-registry-auth",
    ['Head "https://r.example/v2/web/manifests/2": no basic auth credentials'] = "--with-registry-auth",
    ["manifest for web:2 not found: manifest unknown"] = "Check the name of the image",
    ["toomanyrequests: You have reached your pull rate limit"] = "limits the pulls",
    ['failed to resolve reference "r.example/web:2": dial tcp 10.0.0.9:443: connect: connection refused'] = "Start the registry",
    ['Get "https://r.example/v2/": tls: failed to verify certificate: x509: certificate has expired'] =
      "certificate of the registry",
    ["no matching manifest for linux/arm64 in the manifest list entries"] = "the platform of node1",
    ["failed to register layer: write /usr/lib/a: no space left on device"] = "Free space",
  } do
    local text = told{ task(1, "ready", "ready", 1), task(1, "rejected", "shutdown", 6, { err = err }) }
    has(text, "node1 does not have the image web:2, and cannot pull it (" .. err .. ")")
    has(text, advice)
  end
  local function rejected(err) return told{ task(1, "ready", "ready", 1), task(1, "rejected", "shutdown", 6, { err = err }) } end
  lacks(rejected('failed to copy: Get "https://cdn.example/blob?token=hush": EOF'), "hush")
  lacks(rejected("mkdir /srv/v2/x: permission denied"), "pull")
end)

-- The findings about volumes, as one text. `stores`: the volume `data` on the nodes, by name; false if the node does not answer.
local function volume_findings(tasks, stores, o)
  o = o or {}
  o.on, o.template = {},
    { ContainerSpec = { Mounts = { o.mount or { Type = "volume", Source = "data" } } }, Placement = o.placement }
  for _, t in ipairs(tasks) do t.Status.ContainerStatus = { ContainerID = "c" } end
  for i = 1, 3 do
    local volume = stores["node" .. i]
    if volume then volume.Name, volume.Driver, volume.CreatedAt = "data", volume.Driver or "local", ago(volume.age or 90000) end
    o.on["node" .. i] = { ["/volumes"] = volume ~= false and { Volumes = { volume } } }
  end
  local state, r = { swarm = observe(tasks, o) }, {}
  for _, finding in ipairs{ swarm.volume_left, swarm.volume_can_move } do
    for _, f in ipairs(finding.when(state) or {}) do
      r[#r + 1] = (f.severity or finding.severity) .. ": " .. f.what .. " | " .. f.advice
    end
  end
  return table.concat(r, "\n")
end

test("a local volume is a risk if its service can move", function()
  local function found(volume, o) return volume_findings({ running(2) }, { node2 = volume }, o) end
  has(found{}, "warning: web would start with an empty volume")
  has(found{}, "--constraint-add node.hostname==node2 web")
  has(found({}, { placement = { Constraints = { "node.role==manager" } } }), "warning")
  same("", found({}, { placement = { Constraints = { "node.hostname==node2" } } }))
  same("", found({}, { node = function(i, n) n.Spec.Availability = i == 2 and "active" or "drain" end }))
  same("", found{ Options = { type = "nfs", device = ":/data" } })
  same("", found{ Driver = "rexray" })
  same("", found({}, { mount = { Type = "volume", Source = "data", ReadOnly = true } }))
  same("", found({}, { mount = { Type = "bind", Source = "/var/run/docker.sock" } }))
  same("", volume_findings({ running(1, 1), running(2, 2), running(3, 3) }, {}, { mode = replicas(3) }))
end)

test("after a move, the finding names the node that has the old volume", function()
  local function moved(age) return { running(1, 1, age), task(2, "shutdown", "shutdown", 900000) } end
  local text = volume_findings(moved(60), { node1 = { age = 59 }, node2 = { age = 900000 } })
  has(text, "fault: web has moved to node1 without its data")
  has(text, "move it back: `docker service update --constraint-add node.hostname==node2 web`")
  local down = { node = function(i, n) if i == 2 then n.Status.State = "down" end end }
  has(volume_findings(moved(60), { node1 = { age = 59 }, node2 = false }, down), "make node2 ready and active")
  has(volume_findings({ running(1, 1, 60) }, { node1 = { age = 59 }, node3 = {} }), "warning: web runs on node1, but may have")
  has(volume_findings(moved(200000), { node1 = { age = 199999 }, node2 = { age = 900000 } }),
    "warning: web runs on node1, but may have data on node2")
  has(volume_findings(moved(60), { node1 = { age = 990000 }, node2 = { age = 900000 } }), "warning: web runs on node1")
  has(volume_findings(moved(60), { node1 = { age = 59 } }), "would start with an empty volume")
end)

test("a task on a removed node shows a move, also if the service cannot move any more", function()
  local function found(stores, o)
    return volume_findings({ running(1, 1, 60), task(9, "orphaned", "shutdown", 9000) }, stores, o)
  end
  local function bound() return { placement = { Constraints = { "node.hostname==node1" } } } end
  has(found{ node1 = { age = 59 }, node3 = {} }, "fault: web has moved to node1")
  has(found({ node1 = { age = 59 } }, bound()), "warning: web may have started on node1 without its data")
  lacks(found{ node1 = { age = 59 } }, "bind it")
  same("", found({ node1 = { age = 9000 } }, bound()), "the machine has joined again with its volume")
end)

test("before the record of a lost node is deleted, the note names the services whose volumes stay there", function()
  local s = observe({ task(2, "running", "shutdown", 9000) },
    { node = function(i, n) if i == 2 then n.Status.State = "down" end end,
    template = { ContainerSpec = { Mounts = { { Type = "volume", Source = "data" } } } } })
  has(swarm.volume_warning(s, "id2"), "The local volumes of web are only on the old disk of node2")
  same("", swarm.volume_warning(s, "id3"))
end)

test("a healthy rolling update is no fault, even if the new task waits for the old one", function()
  local o = { update = { State = "updating", StartedAt = ago(30) }, mode = replicas(2) }
  local full = { err = "no suitable node (host-mode port already in use on 3 nodes)" }
  same("updating", judged({ task(1, "running", "shutdown", 9000), task(nil, "pending", "ready", 20, full), running(2, 2) }, o))
  same("updating", judged({ task(1, "shutdown", "shutdown", 9000), task(1, "preparing", "running", 20), running(2, 2) }, o))
  same("updating", judged({ running(1, 1), task(nil, "new", "running", 1), running(2, 2) }, o))
end)

test("an update that finds no room is a fault although all old tasks run", function()
  local full = task(nil, "pending", "running", 10800, { err = "no suitable node (max replicas per node limit exceed)" })
  local text = told({ running(1, 1, 90000), running(2, 2), running(3, 3), full },
    { mode = replicas(3), template = { Placement = { MaxReplicas = 1 } },
      update = { State = "updating", StartedAt = ago(10800) } })
  has(text, "(for 3 hours)") has(text, "--update-order stop-first web")
end)

test("an update hangs if no task has changed for longer than its settings allow", function()
  local hours = 3 * 3600 * 1000000000
  local function tasks(age) return { running(1, 1, age), running(2, 2, 90000) } end
  local function options(state, config, rollback)
    return { mode = replicas(2), update = { State = state, StartedAt = ago(10800) }, config = config, rollback = rollback }
  end
  same("updating fault", judged(tasks(90000), options("updating")))
  local text = told(tasks(10790), options("updating"))
  has(text, "The update of this service hangs: web 2/2 | web: its update makes no progress (for 2 hours)")
  has(text, "docker service rollback web")
  same("updating", judged(tasks(120), options("updating")))
  same("updating", judged(tasks(10790), options("updating", { Delay = hours })))
  same("updating", judged(tasks(10790), options("updating", { Monitor = hours })))
  same("updating", judged(tasks(10790), options("rollback_started", nil, { Delay = hours })))
  same("updating fault", judged(tasks(10790), options("rollback_started", { Delay = hours })))
  same("updating", judged(tasks(90000), { mode = replicas(2), update = { State = "updating", StartedAt = ago(30) } }))
end)

test("a paused update is a fault only if tasks fail, and a rollback is reported for a day", function()
  same("paused", judged({ running(1) }, { update = { State = "paused" } }))
  same("paused fault", judged({ task(1, "ready", "ready", 1), crashed(9) }, { update = { State = "paused" } }))
  same("rolled_back", judged({ running(1) }, { update = { State = "rollback_completed", CompletedAt = ago(600) } }))
  same("healthy", judged({ running(1) }, { update = { State = "rollback_completed", CompletedAt = ago(90000) } }))
end)

test("repair waits for a service that lacks tasks, but not for an update that has all", function()
  local function wait(tasks)
    return swarm.services_changing.when({ swarm = observe(tasks, { update = { State = "updating", StartedAt = ago(9) } }) },
                                        ago(0))[1].wait
  end
  same("1m", wait({ task(1, "preparing", "running", 5) }).timeout)
  same(nil, wait({ running(1, 1, 5) }))
end)

test("a paused update shows the error of its new task while the old task runs", function()
  local function warning(age)
    local tasks = { running(1), task(2, "rejected", "shutdown", age, { err = "No such image: web:2" }) }
    local s = observe(tasks, { update = { State = "paused", StartedAt = ago(600) } })
    return swarm.services_changing.when({ swarm = s }, ago(0))[1]
  end
  local found = warning(590)
  has(found.evidence[1], "its update is paused, because node2 does not have the image web:2")
  has(found.evidence[1], "No such image")
  has(found.advice, "--with-registry-auth web") has(found.advice, "docker service rollback web")
  same("web: its update is paused (for 10 min)", warning(700).evidence[1], "an error from before the update is not its cause")
end)

test("a paused update is a paused restart only if it was forced and has the same image", function()
  local function is_restart(state, force, image)
    local o = { update = { State = state }, template = { ForceUpdate = 1 },
                previous = { ForceUpdate = force, ContainerSpec = { Image = image } } }
    return observe({ running(1) }, o).services.web.restart_paused
  end
  same(true, is_restart("paused", 0, "web:2"))
  same(nil, is_restart("paused", 1, "web:2"))
  same(nil, is_restart("paused", 0, "web:1"))
  same(nil, is_restart("completed", 0, "web:2"))
end)

test("a failing health check is named, and the rollback of its update comes before each other update", function()
  local function killed(age)
    return task(1, "failed", "shutdown", age, { life = 8, err = "task: non-zero exit (137): dockerexec: unhealthy container" })
  end
  local text = told({ task(1, "ready", "ready", 1), killed(45), killed(35), killed(25) },
                    { update = { State = "paused", StartedAt = ago(60) } })
  has(text, "its health check fails") has(text, "{{json .State.Health}}")
  assert(text:find("docker service rollback web", 1, true) < text:find("--no-healthcheck web", 1, true), text)
end)

local function lose_node2(i, node) node.Status.State = i == 2 and "down" or "ready" end

-- The first fault, ten minutes after an update to web:2.
local function after_update(state, tasks, o)
  o = o or {}
  o.update, o.previous = { State = state, StartedAt = ago(600) }, o.previous or { ContainerSpec = { Image = "web:1" } }
  return swarm.tasks_missing.when({ swarm = observe(tasks, o) }, ago(0))[1]
end
local function offers_rollback(...) return ((after_update(...).fix or {}).inputs or {}).roll_back ~= nil end
local function crash_loop() return { task(1, "ready", "ready", 1), crashed(45), crashed(35), crashed(25) } end
local function unplaced() return { task(nil, "pending", "running", 300, { err = "no suitable node" }) } end
local function bound_to(name) return { Placement = { Constraints = list{ "node.hostname==" .. name } } } end

test("only an update that has not ended explains a task without a node", function()
  local function lacks_image()
    return { task(1, "ready", "ready", 1), task(1, "rejected", "shutdown", 5, { err = "No such image" }) }
  end
  for state, answers in pairs { updating = { true, true }, paused = { false, true }, completed = { false, true } } do
    same(answers[1], offers_rollback(state, unplaced(), { template = bound_to "typo" }), state)
    same(answers[2], offers_rollback(state, lacks_image()), state)
    same(true, offers_rollback(state, crash_loop()), state)
  end
end)

test("the loss of its own node explains a fault instead of the update, and that of another node does not", function()
  same(false, offers_rollback("updating", unplaced(), { template = bound_to "node2", node = lose_node2 }))
  same(true, offers_rollback("completed", crash_loop(), { node = lose_node2 }))
end)

test("a crash loop keeps its rollback while a task runs", function()
  local found = after_update("completed", { running(1, 1, 3), crashed(45), crashed(35), crashed(25) })
  assert(found.wait and found.fix.inputs.roll_back)
end)

test("no rollback frees a service from its data, or needs a deleted secret", function()
  local function version(image, template)
    template.ContainerSpec = { Image = image, Mounts = list{ { Type = "volume", Source = "db", Target = "/db" } } }
    return template
  end
  local function between(old, new) return { previous = version("web:1", old), template = version("web:2", new) } end
  local found = after_update("paused", crash_loop(), between({}, bound_to "node1"))
  same(nil, found.fix)
  has(found.advice, "WITHOUT ITS DATA")
  same(true, offers_rollback("paused", crash_loop(), between(bound_to "node1", bound_to "node1")))
  same(false, offers_rollback("paused", crash_loop(), between({}, {})))
  same(false, offers_rollback("paused", crash_loop(), between(bound_to "node3", bound_to "node1")))
  same(true, offers_rollback("updating", unplaced(), between(bound_to "node3", bound_to "typo")))
  has(after_update("paused", crash_loop(), between(bound_to "gone", bound_to "node1")).advice, "fits no active node")
  local moved = between(bound_to "node1", bound_to "node1")
  moved.template.ContainerSpec.Mounts[2] = { Type = "bind", Source = "/srv/new", Target = "/new" }
  has(after_update("paused", crash_loop(), moved).advice, "has other mounts (db)")
  local typo = task(1, "rejected", "shutdown", 5, { err = "bind source path does not exist: /srv/new" })
  same(true, offers_rollback("paused", { task(1, "ready", "ready", 1), typo }, moved))
  table.remove(moved.template.ContainerSpec.Mounts, 1) -- the disk of the new place can be unmounted
  same(false, offers_rollback("completed", { task(1, "ready", "ready", 1), typo }, moved))
  local other_target = between(bound_to "node1", bound_to "node1")
  other_target.template.ContainerSpec.Mounts[1].Target = "/bd"
  same(true, offers_rollback("paused", crash_loop(), other_target))
  local previous = { ContainerSpec = { Image = "web:1", Secrets = list{ { SecretID = "k1", SecretName = "key" } } } }
  has(after_update("paused", crash_loop(), { previous = previous, secrets = list{} }).advice, "needs the secret key")
  same(true, offers_rollback("paused", crash_loop(), { previous = previous, secrets = list{ { ID = "k1" } } }))
end)

test("a rollback is unproven until its tasks have run for a minute", function()
  local function awaits(tasks, state)
    local update = { State = state or "rollback_completed", StartedAt = ago(100) }
    return swarm.awaits_proof(observe(tasks, { update = update }), list{ "web" })
  end
  same(true, awaits({ running(1, 1, 3), crashed(25) }, "rollback_paused"))
  same(true, awaits{ running(1, 1, 20) })
  same(true, awaits{ task(1, "ready", "ready", 1), crashed(25) })
  same(false, awaits{ running(1, 1, 70) })
  same(false, awaits(crash_loop()))
end)

test("a blocked volume explains a task that has failed before its mounts", function()
  local function observed(options)
    local mounts = list{ { Type = "volume", Source = "shop_db", Target = "/db" } }
    return observe({ task(1, "ready", "ready", 1), task(1, "rejected", "shutdown", 5, { err = "No such image: web:2" }) },
      { template = { ContainerSpec = { Image = "web:2", Mounts = mounts } }, labels = { ["com.docker.stack.namespace"] = "shop" },
        on = { node1 = { ["/volumes/shop_db"] = { Options = options } } } }).services.web.problems[1].kind
  end
  same("blocked", observed{ device = "/proc/quorate-blocks-this-volume-until-app-restore/shop_db" })
  same("image", observed{})
end)

test("a missing bind path warns of an empty folder", function()
  local err = "invalid mount config for type \"bind\": bind source path does not exist: /srv/uploads"
  has(told{ task(1, "ready", "ready", 1), task(1, "rejected", "shutdown", 5, { err = err }) }, "disk or share is mounted")
end)

test("a task that keeps the error of its pull is a fault at once, and needs a restart", function()
  local err = 'failed to resolve reference "docker.io/late/app:1": failed to do request: Head ' ..
    '"https://registry-1.docker.io/v2/late/app/manifests/1": dial tcp: lookup registry-1.docker.io on [::1]:53: read udp ' ..
    '[::1]:48355->[::1]:53: read: connection refused' -- Docker Engine 29.10.2
  local tasks = { task(2, "preparing", "running", 3, { err = err }) }
  same("failed fault", judged(tasks))
  has(told(tasks), "node2 does not have the image")
  has(told(tasks), "Docker does not repeat the pull")
  same("starting", judged{ task(2, "preparing", "running", 3, { err = "context canceled" }) })
end)

test("a task is starting at first, and hangs after five minutes and the time of its health check", function()
  same("starting", judged{ task(1, "preparing", "running", 200) })
  has(told{ task(2, "preparing", "running", 2400) }, "its task on node2 hangs in the state preparing (for 40 min)")
  local refused = task(1, "rejected", "shutdown", 2500, { err = 'failed to resolve reference "web:2": dial tcp 10.0.0.9:443' })
  has(told{ task(2, "preparing", "running", 2400), refused }, "Start the registry")
  local slow = { ContainerSpec = { Healthcheck = { StartPeriod = 900 * 1000000000 } } }
  same("starting", judged({ task(1, "starting", "running", 600) }, { template = slow }))
  same("starting", judged({}, { changed = 2 }))
  same("unknown fault", judged{})
end)

test("a global service needs a task on each ready, active node that fits its constraints and its platform", function()
  local function desired(change, placement)
    local o = { mode = { Global = {} }, template = { Placement = placement },
                node = function(i, n) if i == 3 then change(n) end end }
    return observe({ running(1), task(3, "shutdown", "shutdown", 50) }, o).services.web.desired
  end
  same(3, desired(function() end))
  same(2, desired(function(n) n.Status.State = "down" end))
  same(2, desired(function(n) n.Spec.Availability = "pause" end))
  same(2, desired(function(n) n.Spec.Role = "worker" end, { Constraints = list{ "node.role == manager" } }))
  same(2, desired(function(n) n.Description.Platform.OS = "windows" end, { Platforms = list{ { OS = "linux" } } }))
end)

test("a global service without any task is not known if nodes fit, and no wait includes it", function()
  local global = { Global = {} }
  same("unknown", judged({}, { mode = global }))
  same("starting", judged({}, { mode = global, changed = 2 }))
  same("healthy", judged({}, { mode = global, template = { Placement = { Platforms = list{ { OS = "windows" } } } } }))
  local state = { swarm = observe({}, { mode = global }) }
  local found, unchecked = swarm.tasks_missing.when(state, ago(0))
  same(0, #found)
  has(unchecked[1], "why the global service web has no task")
  same(0, #swarm.services_changing.when(state, ago(0)))
  same(0, #swarm.underreplicated_services(state.swarm))
end)

test("a global service that each node rejects is a fault", function()
  local err, tasks = { err = 'invalid mount config for type "bind": bind source path does not exist: /srv/x' }, {}
  for i = 1, 3 do tasks[i] = task(i, "rejected", "ready", 1, err) end
  has(told(tasks, { mode = { Global = {} } }), "web 0/3 | web: the path /srv/x does not exist on node1, node2 and node3")
end)

test("only the last execution of a job counts, and no wait includes a job", function()
  local o = { mode = { ReplicatedJob = { TotalCompletions = 1 } }, job = { JobIteration = { Index = 7 } },
              template = restart("none") }
  local function failed(iteration) return task(1, "failed", "shutdown", 900,
                                               { iteration = iteration, err = "task: non-zero exit (2)" }) end
  same("finished", judged({ failed(3), task(1, "complete", "complete", 500, { iteration = 7 }) }, o))
  same("healthy", judged({ task(1, "running", "complete", 5000, { iteration = 7 }) }, o))
  same("failed fault", judged({ failed(7), task(1, "complete", "complete", 5000, { iteration = 3 }) }, o))
  same(0, #swarm.underreplicated_services(observe({ failed(7) }, o)))
end)

test("generic resources are reserved like memory", function()
  local gpu = { Resources =
                { Reservations = { GenericResources = list{ { DiscreteResourceSpec = { Kind = "GPU", Value = 1 } } } } } }
  local function node(i, n) n.Description.Resources.GenericResources = i == 1 and
    list{ { NamedResourceSpec = { Kind = "GPU" } } } or nil end
  local waits = task(nil, "pending", "running", 99, { slot = 2, err = "no suitable node (insufficient resources on 3 nodes)" })
  has(told({ running(1), waits }, { mode = replicas(2), template = gpu, node = node }), "no node has 1 of the resource GPU free")
end)

test("a service with a volume is pinned again, and never loses its constraint", function()
  local function advice(constraint, node)
    local template = { Placement = { Constraints = list{ constraint } },
                       ContainerSpec = { Mounts = list{ { Type = "volume", Source = "data" } } } }
    local text = told({ task(nil, "pending", "running", 99, { err = "no suitable node" }) }, { template = template, node = node })
    assert(not text:find("--constraint-rm", 1, true) or text:find("--constraint-add", 1, true), text)
    has(text, "the volume data")
    return text
  end
  local function rejoined(i, n)
    if i == 2 then n.Status.State = "down" end
    if i == 3 then n.Description.Hostname, n.Status.Addr = "node2", "10.0.0.2" end
  end
  has(advice("node.id==id2", rejoined), "--constraint-add node.id==id3")
  has(advice("node.hostname==gone"), "--constraint-add node.id==NODE_ID")
  has(advice("node.labels.db==yes"), "--label-add db=yes NODE")
  has(advice("node.role==worker"), "starts without its data")
end)

test("a task whose node has no address in a full network is not starting, and the advice keeps its peers connected", function()
  local function tasks(subnet)
    local r = { running(1, 1), running(1, 2), running(1, 3), task(2, "preparing", "running", 5, { slot = 4 }) }
    for i, t in ipairs(r) do
      t.NetworksAttachments = list{ { Addresses = list{ "10.5.0." .. i },
        Network = { ID = "n", Spec = { Name = "public" }, IPAMOptions = { Configs = list{ { Subnet = subnet } } } } } }
    end
    return r, { mode = replicas(4) }
  end
  has(told(tasks("10.5.0.0/29")), "the network public has no free address")
  has(told(tasks("10.5.0.0/29")), "first add it to each service that must reach web")
  has(told(tasks("10.5.0.0/29")), "docker service scale web=3") has(told(tasks("10.5.0.0/29")), "--replicas 4 web")
  same("starting", judged(tasks("10.5.0.0/28")))
end)

test("a full network gets no update of a peer while a task waits, and idle services are named", function()
  local o = { template = { Networks = list{ { Target = "n" } } },
              networks = list{ { Id = "n", Name = "back", Scope = "swarm",
                                 IPAM = { Config = list{ { Subnet = "10.5.0.0/30" } } } } } }
  local function advice(replicas_of_other)
    o.others = list{ { ID = "s2", Spec = { Name = "review", Mode = replicas(replicas_of_other), TaskTemplate = {} },
                       Endpoint = { VirtualIPs = list{ { NetworkID = "n", Addr = "10.5.0.2/30" } } } } }
    local s = observe({ task(nil, "new", "running", 99) }, o)
    return s.services.web.problems[1].next
  end
  has(advice(0), "review is scaled to 0") has(advice(0), "--network-rm back review.")
  has(advice(0), "--force web") lacks(advice(0), "--network-add")
  assert(advice(1):find("^Update no other service.* until no task waits.*%-%-network%-add"), advice(1))
  lacks(advice(1), "review")
end)

test("the ingress network can be full, or overlap with a network of the node", function()
  local function net(name, scope, subnet) return { Id = name, Name = name, Scope = scope, Ingress = name == "ingress",
                                                   IPAM = { Config = list{ { Subnet = subnet } } } } end
  local o = { ports = list{ { PublishMode = "ingress" } }, networks = list{ net("ingress", "swarm", "10.0.0.0/30") } }
  has(told({ task(nil, "new", "running", 99) }, o), "the network ingress has no free address")
  o.networks = list{ net("ingress", "swarm", "10.0.0.0/24"), net("lan", "local", "10.1.0.0/16"),
                     net("bridge", "local", "10.0.0.0/16") }
  has(told({ task(2, "rejected", "ready", 1,
                  { err = "invalid pool request: Pool overlaps with other one on this address space" }) }, o),
      "ingress (10.0.0.0/24) overlaps with the network bridge of node2 (10.0.0.0/16)")
end)

test("only suitable nodes make a service uneven, and a restart of a named service states its loss", function()
  local function four() return { running(1, 1), running(1, 2), running(2, 3), running(2, 4) } end
  local function windows(i, n) n.Description.Platform.OS = i == 3 and "windows" or "linux" end
  same(1, #swarm.unbalanced_services(observe(four(), { mode = replicas(4) })))
  same(0, #swarm.unbalanced_services(observe(four(), { mode = replicas(4), node = windows })))
  local function small(i, n) n.Description.Resources.MemoryBytes = i == 3 and 5 or 100 end
  local reserves = { Resources = { Reservations = { MemoryBytes = 10 } } }
  same(0, #swarm.unbalanced_services(observe(four(), { mode = replicas(4), template = reserves, node = small })))
  local s = observe(four(),
                    { mode = replicas(4), template = { ContainerSpec = { Mounts = list{ { Type = "volume", Source = "d" } } } } })
  same(0, #swarm.unbalanced_services(s))
  has(swarm.restart_loss(s, "web"), "local volumes stay on node1 and node2")
end)

test("different major versions are a warning, also on a node outside the site", function()
  local s = observe{ running(1) }
  s.engines.node1.version, s.engines.node2.version, s.nodes.id3.name, s.nodes.id3.version = "28.5.2", "28.1.0", nil, "28.0.1"
  same(nil, swarm.mixed_versions.when{ swarm = s })
  s.nodes.id3.version = "20.10.24"
  same("20.10.24: id3", swarm.mixed_versions.when{ swarm = s }[1].evidence[1])
end)

test("many services with one kind of problem do not hide another kind", function()
  local s = observe{ running(1) }
  for i = 10, 40 do
    local problem = { kind = i < 40 and "image" or "mount", tasks = 1, what = "cause " .. i, next = "" }
    s.services["s" .. i] = { mode = "replicated", desired = 1, running = 0, problems = list{ problem } }
  end
  local found = swarm.tasks_missing.when({ swarm = s }, ago(0))
  same(11, #found)
  has(found[2].what, "s40 0/1") has(found[11].what, "and 16 more")
end)

test("a node that leaves stops the services that are bound to its ID, even if it reports the ID only in its error", function()
  local s = observe{ running(1) }
  s.services.web.constraints = list{ "node.id == id1" }
  has(swarm.task_loss(s, "node1"), "The service web is bound to the node ID of node1, so it stops")
  same("This stops all tasks on the node", swarm.task_loss(s, "node2"))
  s.engines.node1.node_id, s.engines.node1.error = nil, "certificate (1 - id1) not valid after Mon, 01 Jun 2026"
  has(swarm.task_loss(s, "node1"), "web is bound to the node ID of node1")
end)

-- ---- paused and drained nodes

local function availability(...)
  local wanted = { ... }
  return function(i, n) n.Spec.Availability = wanted[i] end
end
local function pending(slot) return task(nil, "pending", "running", 99, { slot = slot, err = "no suitable node" }) end
local function pinned() return { Placement = { Constraints = list{ "node.hostname==node2" } } } end
local activate = "docker node update --availability active "

test("paused nodes are named, with a command for each, and a drained node only if none is paused", function()
  local text = told({ pending() }, { node = availability("drain", "pause", "pause") })
  has(text, "because node2 and node3 are paused, and node1 is drained")
  has(text, activate .. "node2 && " .. activate .. "node3") lacks(text, activate .. "node1")
  text = told({ pending() }, { node = availability("drain", "drain", "drain") })
  has(text, activate .. "node1") lacks(text, "&&")
  text = told({ pending() }, { template = pinned(), node = availability("pause", "pause", "active") })
  has(text, "because node2 is paused") lacks(text, "node1")
  has(told({ task(nil, "pending", "running", 99) }, { node = availability("pause", "pause", "pause") }), "are paused")
end)

test("a paused node is the cause if the active nodes are full, but not if the task would not fit on it", function()
  local function memory(bytes)
    return function(i, n)
      n.Spec.Availability, n.Description.Resources.MemoryBytes = i == 3 and "pause" or "active", i == 3 and bytes or 1
    end
  end
  local reserves = { Resources = { Reservations = { MemoryBytes = 10 } } }
  local text = told({ pending() }, { template = reserves, node = memory(10) })
  has(text, "but node3 is paused") has(text, activate .. "node3") lacks(text, "Add a node")
  lacks(told({ pending() }, { template = reserves, node = memory(5) }), "paused")
  text = told({ running(1, 1, 90000), running(2, 2), pending(1) },
    { mode = replicas(2), template = { Placement = { MaxReplicas = 1 } }, node = availability("active", "active", "pause") })
  has(text, activate .. "node3") lacks(text, "stop-first")
  for setting, is_paused in pairs{ pause = true, active = false } do
    local function down(i, n) if i == 3 then n.Status.State, n.Spec.Availability = "down", setting end end
    text = told({ running(1, 1), running(2, 2), pending(3) }, { mode = replicas(3), node = down,
                template = { Placement = { MaxReplicas = 1 } }, engine = function(i, e) e.answers = i ~= 3 end })
    has(text, "Start node3") has(text, "--replicas-max-per-node")
    same(is_paused, text:find(activate .. "node3", 1, true) ~= nil)
  end
end)

test("the command has the ID of a paused node whose name is not its host name", function()
  local function outside(i, _, record) if i == 2 then record.name = nil end end
  has(told({ pending() }, { template = pinned(), node = availability("active", "pause"), engine = outside }), activate .. "id2")
end)

test("a global service that paused nodes keep from running is a fault, and a warning if it runs elsewhere", function()
  local function options(...) return { mode = { Global = {} }, node = availability(...) } end
  local function warnings(tasks, o) return swarm.global_tasks_missing.when{ swarm = observe(tasks, o) } end
  local text = told({}, options("pause", "pause", "drain"))
  has(text, "This service lacks tasks: web 0/0 | web: it runs on no node, because node1 and node2 are paused")
  same(0, #swarm.underreplicated_services(observe({}, options("pause", "pause", "drain"))), "no wait can end this")
  same("healthy", judged({ running(1) }, options("active", "pause", "drain")))
  local found = warnings({ running(1) }, options("active", "pause", "drain"))[1]
  has(found.evidence[1], "because node2 is paused") lacks(found.evidence[1], "node3") has(found.advice, activate .. "node2")
  same(0, #warnings({ running(1), running(2) }, options("active", "pause", "drain")))
  same("healthy", judged({}, options("drain", "drain", "drain")))
  has(warnings({}, options("drain", "drain", "drain"))[1].evidence[1], "are drained")
  local once = options("pause", "drain", "drain")
  once.template = restart("none")
  same("healthy", judged({ task(1, "complete", "shutdown", 900) }, once))
end)

test("a node that is not ready is only started if its engine may be off", function()
  local function text(state, answers, is_paused)
    return told({ pending() }, { template = pinned(), engine = function(i, e) e.answers = i ~= 2 or answers end,
      node = function(i, n)
        if i == 2 then n.Status.State, n.Spec.Availability = state, is_paused and "pause" or "active" end
      end })
  end
  has(text("down", false), "| Start node2")
  has(text("down", false, true), "Start node2. Make a node active again")
  has(text("down", true), "Reconnect node2") lacks(text("down", true), "Start")
  lacks(text("unknown", false), "Start")
end)

test("a pending task does not use its own port, and a service can use up the nodes for its port", function()
  local ports = list{ { PublishMode = "host", PublishedPort = 80 } }
  local own = task(3, "pending", "running", 99, { err = "no suitable node (missing plugin on 1 node)" })
  lacks(told({ running(1), running(2), own }, { mode = { Global = {} }, ports = ports }), "port")
  has(told({ running(1, 1), running(2, 2), running(3, 3), pending(4) }, { mode = replicas(4), ports = ports }), "run fewer tasks")
end)

-- ---- containers that never ran. The errors were seen on Docker Engine 20.10.24 and 28.5.2

local function failures(state, err, o)
  local r = { task(2, "ready", "ready", 1) }
  o = o or {}
  o.err = err
  for i = 1, 4 do r[i + 1] = task(2, state, "shutdown", 5 * i, o) end
  return r
end

test("if a container cannot start, the finding names the error and does not suggest the log", function()
  local err = "starting container failed: unable to find user shop: no matching entries in passwd file"
  same("failed fault", judged(failures("failed", err)))
  local text = told(failures("failed", err))
  has(text, "its container cannot start on node2: " .. err) lacks(text, "service logs")
  lacks(told(failures("failed", "no space left on device", { message = "starting" })), "service logs")
  text = told({ task(2, "failed", "shutdown", 99, { err = err }) }, { template = restart("none") })
  has(text, "has never run") lacks(text, "service logs")
  local unhealthy = "task: non-zero exit (143): dockerexec: unhealthy container"
  has(told(failures("failed", unhealthy, { message = "starting" })), "docker service logs web")
  lacks(told(failures("failed", unhealthy), { template = { LogDriver = { Name = "none" } } }), "service logs")
end)

test("the advice for a port fits its user, and the advice for an image fits its name", function()
  local function port(err) return told(failures("failed", "starting container failed: " .. err)) end
  has(port("Bind for 0.0.0.0:80 failed: port is already allocated"), "docker ps --filter publish=80")
  has(port("listen tcp4 0.0.0.0:80: bind: address already in use"), "ss -lntup sport = :80")
  has(port("failed to bind host port for 0.0.0.0:80:172.17.0.2:8080/tcp: address already in use"), "ss -lntup sport = :80")
  local function image(name)
    return told(failures("rejected", "No such image: " .. name), { template = { ContainerSpec = { Image = name } } })
  end
  lacks(image("sha256:5e5e"), "login")
  has(image("web:2@sha256:5e5e"), "--no-resolve-image --image web:2 web")
  lacks(image("web:2"), "digest")
end)

-- ---- tasks that hang, and stale networks

local function network(id, name, subnet, o)
  o = o or {}
  return { Id = id, Name = name, Scope = o.scope or "swarm", Driver = o.driver or "overlay", Ingress = name == "ingress",
           IPAM = { Config = list{ { Subnet = subnet } } } }
end
local function attached(net)
  return list{ { Network = { ID = net.Id, Spec = { Name = net.Name, Ingress = net.Ingress }, DriverState = { Name = net.Driver },
                             IPAMOptions = { Configs = net.IPAM.Config } } } }
end
local function with_container(state, networks)
  local listed = list{ { Id = "other", Labels = {} }, { Id = "c1", Labels = { ["com.docker.swarm.task.id"] = "t1" } } }
  return { ["/containers/json"] = listed, ["/containers/c1/json"] = { State = state }, ["/networks"] = networks }
end
local function hangs(state, answers, template)
  return told({ task(2, state, "running", 7200) }, { on = { node2 = answers }, template = template })
end

test("the container of a task that hangs shows the cause", function()
  local text = hangs("starting", with_container{ Status = "created", Error = "error while mounting volume:\nno route to host" })
  has(text, "its container cannot start: error while mounting volume: no route to host") lacks(text, "service logs")
  lacks(text, "health")
  has(hangs("starting", with_container{ Status = "created", Error = "network n1 not found" }), "restart the engine of node2")
  text = hangs("starting", with_container{ Status = "running", Health = { Status = "starting" } })
  has(text, "has not passed its health check") has(text, "docker container inspect web.1.t1") has(text, "docker service logs web")
  lacks(hangs("starting", with_container{ Status = "running" }), "health")
  text = hangs("preparing", with_container{ Status = "created", Error = "" })
  has(text, "its container has not started") lacks(text, "pull")
end)

test("without the container, only the spec can suggest a health check or a pull", function()
  local function spec(container) return { ContainerSpec = container } end
  local text = hangs("starting", {})
  has(text, "on node2: docker container inspect web.1.t1") lacks(text, "health") lacks(text, "service logs")
  has(hangs("starting", {}, spec{ Healthcheck = { Test = list{ "CMD", "true" } } }), "health check may never pass")
  lacks(hangs("starting", {}, spec{ Healthcheck = { Test = list{ "NONE" } } }), "health")
  has(hangs("preparing", {}, spec{ Image = "web@sha256:5e" }), "docker pull")
  lacks(hangs("preparing", { ["/images/web@sha256:5e/json"] = {} }, spec{ Image = "web@sha256:5e" }), "pull")
  lacks(hangs("preparing", {}, spec{ Image = "sha256:5e" }), "pull")
end)

test("only a task that hangs causes requests to its node, and they are limited", function()
  observe({ running(1, 1), task(2, "starting", "running", 20, { slot = 2 }) }, { mode = replicas(2) })
  same(2, #requests)
  local function many(o)
    local tasks = {}
    for i = 1, 100 do
      tasks[i] = task(2, "starting", "running", 7200, { slot = i })
      tasks[i].Status.ContainerStatus = { ContainerID = "c" .. i }
    end
    o.mode = replicas(100)
    has(told(tasks, o), "hangs in the state starting")
    return E.count(requests, function(r) return r:find("^node2") ~= nil end)
  end
  assert(many{} <= 40)
  same(1, many{ on = { node2 = setmetatable({}, { __index = function() return false end }) } })
  same(0, many{ engine = function(i, _, record) if i == 2 then record.name = nil end end })
end)

test("a stale copy of a network is named, also on the manager that quorate asks", function()
  local ingress, old = network("new1", "ingress", "10.0.0.0/24"), network("old1", "ingress", "10.0.0.0/24")
  for n = 1, 2 do
    local on = { ["node" .. n] = with_container({ Status = "created", Error = "network old1 not found" }, list{ old, ingress }) }
    local text = told({ task(n, "starting", "running", 7200, { attached = attached(ingress) }) },
                      { networks = list{ ingress }, on = on })
    has(text, "network old1 not found") lacks(text, "service logs")
    has(text, "node" .. n .. " has a second ingress network (old1), but the swarm uses ingress (new1)")
    has(text, "Make sure that all managers are available, and restart the engine of node" .. n)
  end
  local shop = network("new2", "shop", "10.0.1.0/24")
  local function rejected(err, own, listed)
    return told(failures("rejected", err, { attached = attached(shop) }),
                { networks = listed or list{ shop }, on = { node2 = { ["/networks"] = list{ own } } } })
  end
  has(rejected("network new2 not found", network("old2", "shop", "10.0.7.0/24")), "node2 has the stale network shop (old2)")
  local overlap, gone = "Pool overlaps with other one on this address space", network("old3", "gone", "10.0.1.0/24")
  has(rejected(overlap, gone), "node2 has the stale network gone (old3)")
  lacks(rejected(overlap, gone, list{}), "stale") -- a manager lists no swarm network if the swarm gives an error
  has(rejected("invalid config for network shop", network("l1", "shop", "172.20.0.0/16", { scope = "local" })),
      "local network l1")
  lacks(rejected("no space left on device", network("old2", "shop", "10.0.7.0/24")), "stale")
end)

test("a network that exists already needs a restart, or a new network if it is a bridge", function()
  local function text(driver)
    local net = network("n1", "edge", "10.0.1.0/24", { driver = driver })
    return told(failures("rejected", "network n1 exists", { attached = attached(net) }))
  end
  has(text("overlay"), "restart the engine of node2")
  has(text("bridge"), "--network-add NETWORK --network-rm edge web") lacks(text("bridge"), "restart the engine")
  has(told(failures("failed", "starting container failed: error creating vxlan interface: file exists")), "the machine node2")
end)

test("an engine whose networks are outside the swarm after a force needs a restart", function()
  local tasks = failures("rejected", "cannot create a swarm scoped network when swarm is not active")
  has(told(tasks), "the engine of node2 has not connected its networks to the swarm")
  local s = observe(tasks, { engine = function(_, e) e.machine, e.swarm_dir = {}, "present" end })
  same("swarm/restart", swarm.tasks_missing.when({ swarm = s }, ago(0))[1].fix.runbook)
end)

test("with a root shell, the restart of an engine is a repair", function()
  local function add_shell(_, e) e.machine, e.swarm_dir = {}, "present" end
  local s = observe(failures("rejected", "network n1 exists"), { engine = add_shell })
  local found = swarm.tasks_missing.when({ swarm = s }, ago(0))[1]
  same("swarm/restart node2", found.fix.runbook .. " " .. table.concat(found.fix.inputs.nodes))
  same(nil, found.advice)
  has(found.evidence[2], "If the error stays after a restart")
end)

test("a stale VXLAN interface is named by the subnet in the error", function()
  local net = { ID = "0fw8e12345", Spec = { Name = "back" },
                IPAMOptions = { Configs = list{ { Subnet = "10.7.0.0/27" }, { Subnet = "10.8.0.0/27" } } },
                DriverState = { Options = { ["com.docker.network.driver.overlay.vxlanid_list"] = "4097,4106" } } }
  local function text(subnet)
    local err = 'subnet sandbox join failed for "' .. subnet .. '": error creating vxlan interface: file exists'
    return told(failures("rejected", err, { attached = list{ { Network = net } } }))
  end
  has(text("10.7.0.0/27"), "ip link delete vx-001001-0fw8e.")
  has(text("10.8.0.0/27"), "ip link delete vx-00100a-0fw8e.")
  has(text("10.9.0.0/27"), "ip link delete NAME.")
end)

test("missing chains of iptables need a restart of the engine, and an earlier rollback is not their cause", function()
  local function text(chain, rolled_back)
    local err = "starting container failed: Unable to enable DNAT rule: (iptables failed: iptables --wait -t nat -A " .. chain ..
      " -p tcp -j DNAT: iptables: No chain/target/match by that name."
    return told(failures("failed", err), { update = { State = "rollback_completed", CompletedAt = ago(rolled_back) } })
  end
  has(text("DOCKER", 7200), "iptables on node2 does not find a chain of Docker")
  has(text("DOCKER", 7200), "restart the engine of node2") lacks(text("DOCKER", 7200), "rolled back")
  has(text("DOCKER", 0), "its update was rolled back")
  lacks(text("OWN", 7200), "restart the engine")
end)

test("a fault after an update of the tasks gets a rollback, which comes before the restore of its stack", function()
  local function find(update, image, homes)
    local s = observe(failures("rejected", "No such image: web:2"),
                      { update = update, previous = { ContainerSpec = { Image = image } } })
    s.services.web.saved_by, s.services.web.has_data, s.services.web.homes = "shop", true, homes
    return swarm.tasks_missing.when({ swarm = s }, ago(0))[1]
  end
  for _, update in ipairs{ { State = "paused", StartedAt = ago(9000) }, { State = "updating", StartedAt = ago(60) } } do
    local found = find(update, "web:1")
    same("web", found.fix.inputs.roll_back[1])
    same("shop", found.explains[1])
    same("web", find(update, "web:1", list{}).fix.inputs.roll_back[1], "a typo in a constraint loses no data")
    has(table.concat(found.evidence), "Check the name of the image")
    lacks(table.concat(found.evidence), "docker service rollback")
  end
  same(nil, find({ State = "paused", StartedAt = ago(60) }, "web:2").fix, "only a restart")
  same(nil, find({ State = "updating", StartedAt = ago(9000) }, "web:1").fix, "it has begun hours ago")
  same(nil, find({ State = "rollback_completed", StartedAt = ago(60) }, "web:1").fix, "this would bring the update back")
end)

H.run()
