-- Tests the functions that run containers, load images and recognize valid backups. The engine is a mock, and each test chooses its answers.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local E, test, same = H.env, H.test, H.same
E.json = { encode = function(t) return "{" .. table.concat(E.keys(t), ",") .. "}" end }
local docker = H.family("docker")
local lib, list = docker.lib, E.list

local function has(text, words) assert(tostring(text):find(words, 1, true), tostring(text)) end

-- Returns a ctx with mock engines, which record their calls in ctx.calls. o: answers by "METHOD path" or "NODE METHOD path" (without the query), attach (answer
-- to `attach`).
local function world(o)
  local ctx = { calls = {}, run = { id = "r1", step = "s", attempt = 2 }, nodes = { node1 = {}, node2 = {} } }
  local function answer(node, method, path)
    ctx.calls[#ctx.calls + 1] = method .. " " .. path
    local key = method .. " " .. path:gsub("%?.*", "")
    local a = o[node .. " " .. key] or o[key] or { ok = true, status = 200, body = {} }
    return type(a) == "function" and a(path) or a
  end
  function ctx.docker(node)
    return {
      get = function(_, path) return answer(node, "GET", path) end,
      delete = function(_, path) return answer(node, "DELETE", path) end,
      post = function(_, path, body) if body then ctx.body = body end return answer(node, "POST", path) end,
      attach = function(_, id, how) ctx.calls[#ctx.calls + 1] = "ATTACH " .. id ctx.how = how return o.attach or { ok = true, status = 101, stdout = "", stderr = "" } end,
    }
  end
  function ctx.all(t) local r = {} for k, fn in E.pairs(t) do r[k] = fn() end return r end
  function ctx.fail(text, how) error({ failed = text, unknown = how and how.unknown or false }, 0) end
  function ctx.now() return 5000 end
  function ctx.log() end
  return ctx
end

-- Returns a ctx whose engine runs containers that end with this status. o: other answers, as in world().
local function ends(status, o)
  o = o or {}
  o["POST /containers/create"] = o["POST /containers/create"] or { ok = true, status = 201, body = { Id = "c0ffee" } }
  o["GET /containers/c0ffee/json"] = o["GET /containers/c0ffee/json"] or { ok = true, status = 200, body = { State = { Status = "exited", Running = false } } }
  o["POST /containers/c0ffee/wait"] = { ok = true, status = 200, body = { StatusCode = status } }
  return world(o)
end

local function failure(name, ctx, with)
  local ok, why = pcall(docker[name].run, ctx, with)
  assert(not ok and type(why) == "table", tostring(why))
  return why
end

local function removed(ctx) return E.contains(ctx.calls, "DELETE /containers/c0ffee?force=1&v=1") end

test("a container runs to its end and is removed", function()
  local ctx = ends(0, { attach = { ok = true, stdout = "hi\n", stderr = "" } })
  local r = lib.run(ctx, "node1", { image = "tool:1", argv = list{ "a" }, env = { K = "v" } })
  same(true, r.ok) same(0, r.exit) same("hi\n", r.stdout)
  same("K=v", ctx.body.Env[1]) same("2", ctx.body.Labels["com.quorate.attempt"]) same(false, ctx.body.Tty)
  same(true, ctx.how.start) same(true, removed(ctx))
end)

test("an exit status of 0 with a fatal line in the log is a failure", function()
  for _, said in ipairs{ 'time="x" level=fatal msg="no quorum"', "FATA[0003] no quorum", '{"level":"fatal","msg":"no quorum"}' } do
    local ctx = ends(0, { attach = { ok = true, stdout = "", stderr = "level=info msg=x\n" .. said .. "\n" } })
    local r = lib.run(ctx, "node1", { image = "tool:1" })
    same(false, r.ok) same("no quorum", r.fatal) has(r.message, "exit status 0, but reported: no quorum") same(true, removed(ctx))
  end
end)

test("a container can succeed with too much output, but this output stays unobserved", function()
  local answers = { attach = { ok = true, stdout = E.unobserved("incomplete"), stderr = "" } }
  local r = lib.run(ends(0, answers), "node1", { image = "tool:1" })
  same(true, r.ok) same("unobserved", E.type(r.stdout))
  has(lib.run(ends(3, answers), "node1", { image = "tool:1" }).message, "exit status 3")
end)

test("any other exit status is reported with the last message of the tool", function()
  local r = lib.run(ends(3, { attach = { ok = true, stdout = "", stderr = 'time="x" level=error msg="it is full"\n' } }), "node1", { image = "tool:1" })
  same(3, r.exit) has(r.message, "exit status 3: it is full")
end)

test("a missing image is not pulled, and no container is created", function()
  local ctx = world{ ["POST /containers/create"] = { ok = false, status = 404, message = "No such image" } }
  local r = lib.run(ctx, "node1", { image = "tool:1" })
  same(false, r.ok) same(false, r.unknown) has(r.message, "node1 does not have the image tool:1") same(1, #ctx.calls)
end)

test("a used name is reported with the container that has it", function()
  local ctx = world{ ["POST /containers/create"] = { ok = false, status = 409, message = "Conflict" },
                     ["GET /containers/ucp/json"] = { ok = true, body = { Config = { Image = "other:1" }, State = { Status = "running" }, Created = "today" } } }
  has(lib.run(ctx, "node1", { image = "tool:1", name = "ucp" }).message, "'ucp' already (other:1, running, created today)")
end)

test("a container that an interrupted step has left is removed, unless it belongs to another step", function()
  local tries = 0
  local function world_of(step)
    return ends(0, { ["POST /containers/create"] = function() tries = tries + 1 return tries == 1 and { ok = false, status = 409, message = "Conflict" } or { ok = true, status = 201, body = { Id = "c0ffee" } } end,
                     ["GET /containers/ucp/json"] = { ok = true, body = { Id = "01d", Config = { Image = "tool:1", Labels = { ["com.quorate.run"] = "r1", ["com.quorate.step"] = step } }, State = { Status = "running" } } } })
  end
  local ctx = world_of("s")
  ctx.run = { id = "r1", step = "s", attempt = 2 }
  same(true, lib.run(ctx, "node1", { image = "tool:1", name = "ucp" }).ok)
  same(true, E.contains(ctx.calls, "DELETE /containers/01d?force=1&v=1"))
  tries = 0
  ctx = world_of("another")
  ctx.run = { id = "r1", step = "s", attempt = 2 }
  has(lib.run(ctx, "node1", { image = "tool:1", name = "ucp" }).message, "already")
end)

test("a resumed step finds its container by the labels, waits for its end and removes it", function()
  local ctx = ends(3, { ["GET /containers/json"] = function() return { ok = true, body = list{ { Id = "c0ffee", State = "running" } } } end })
  ctx.run = { id = "r1", step = "repair[n'1]", attempt = 1 }
  ctx.nodes = { node1 = {} }
  lib.follow(ctx)
  same(true, E.contains(ctx.calls, "DELETE /containers/c0ffee?v=1")) same(true, E.contains(ctx.calls, "ATTACH c0ffee")) same(nil, ctx.how.start)
  ctx = world{ ["GET /containers/json"] = { ok = true, body = list{} } }
  ctx.run, ctx.nodes = { id = "r1", step = "s" }, { node1 = {} }
  lib.follow(ctx)
  same(1, #ctx.calls)
end)

test("a container that starts just before its removal is not killed, and quorate waits for its end", function()
  local asked = 0
  local ctx = ends(0, { ["GET /containers/json"] = { ok = true, body = list{ { Id = "c0ffee", State = "created" } } },
                        ["DELETE /containers/c0ffee"] = function() asked = asked + 1 return asked == 1 and { ok = false, status = 409, message = "it is running" } or { ok = true, status = 204 } end })
  ctx.nodes = { node1 = {} }
  lib.follow(ctx)
  same(2, asked) same(true, E.contains(ctx.calls, "ATTACH c0ffee")) same(false, removed(ctx))
end)

test("after a lost connection, a running container is left, and its outcome is unknown", function()
  local ctx = ends(0, { attach = { ok = false, failure = "broken", message = "cut off" },
                        ["GET /containers/c0ffee/json"] = { ok = true, body = { State = { Status = "running", Running = true } } } })
  local r = lib.run(ctx, "node1", { image = "tool:1" })
  same(true, r.unknown) same(false, r.ok) same(false, removed(ctx))
  same(true, failure("run", ctx, { node = "node1", image = "tool:1" }).unknown)
end)

test("after a lost connection, a successful container has an unknown outcome", function()
  local cut = { ok = false, failure = "broken", message = "cut off" }
  local ctx = ends(0, { attach = cut })
  local r = lib.run(ctx, "node1", { image = "tool:1" })
  same(false, r.ok) same(true, r.unknown) has(r.message, "ended with exit status 0") has(r.message, "cut off") same(true, removed(ctx))
  r = lib.run(ends(0, { attach = cut }), "node1", { image = "tool:1", stdout = "/b.part" })
  same(false, r.unknown) has(r.message, "cut off")
  r = lib.run(ends(4, { attach = cut }), "node1", { image = "tool:1" })
  same(false, r.unknown) same(4, r.exit)
end)

test("a container that has never started is removed, and nothing has happened", function()
  local ctx = ends(0, { attach = { ok = false, status = 500, message = "no such bind" },
                        ["GET /containers/c0ffee/json"] = { ok = true, body = { State = { Status = "created", Running = false } } } })
  local r = lib.run(ctx, "node1", { image = "tool:1" })
  same(false, r.unknown) same(nil, r.exit) same(true, removed(ctx))
end)

-- Returns a ctx with a mock file system. files (contents by path), last (number of changes before an interruption), archive (result of ctx.archive).
local function disk(files, last, archive)
  local function change() last = last - 1 if last < 0 then error("interrupted", 0) end end
  return { run = { id = "r1" }, now = function() return 7 end, sha256 = function(path) return files[path] end, archive = function() return archive end,
           write = function(path) change() files[path] = "manifest of " .. files["b.part"] return true end,
           remove = function(path) change() files[path] = nil return true end,
           rename = function(from, to) change() files[from], files[to] = nil, files[from] return true end }
end
local complete = { ok = true, format = "tar", entries = 2, bytes = 4096 }

test("only a complete backup replaces the old file", function()
  local files = { ["b.part"] = "new", b = "old" }
  local ok, why = lib.keep(disk(files, 0, { ok = false, message = "b.part is cut off" }), "b.part", "b", {})
  same(nil, ok) has(why, "b.part is cut off") has(why, "did not change b")
  ok, why = lib.keep(disk(files, 0, { ok = true, format = "tar", entries = 0, bytes = 1024 }), "b.part", "b", {})
  same(nil, ok) has(why, "empty archive")
  same(true, lib.keep(disk(files, 9, complete), "b.part", "b", { kind = "ucp" }))
  same("b b.json", table.concat(E.keys(files), " ")) same("new", files.b) same("manifest of new", files["b.json"])
end)

test("if quorate is interrupted while it replaces a backup, the backup never has the manifest of another backup", function()
  for last = 0, 3 do
    local files = { ["b.part"] = "new", b = "old", ["b.json"] = "manifest of old" }
    same(false, (pcall(lib.keep, disk(files, last, complete), "b.part", "b", {})))
    assert(files["b.json"] == nil or files["b.json"] == "manifest of " .. files.b, last)
  end
end)

local tags = { ok = true, status = 200, body = list{ { RepoTags = list{ "docker/ucp:3.1.4", "a:latest" }, RepoDigests = list{ "a@sha256:1" } },
                                                     { RepoTags = list{ "<none>:<none>" } }, {} } }
local function images()
  return docker.images.run(world{ ["node1 GET /images/json"] = tags, ["node2 GET /images/json"] = { ok = false, failure = "connect", message = "refused" } })
end

test("the images of each engine are listed by their names", function()
  local s = images()
  same(nil, H.misfit(docker.images.schema, s))
  same("a:latest a@sha256:1 docker/ucp:3.1.4", table.concat(E.keys(s.nodes.node1.images), " "))
  same(false, s.nodes.node2.answers) same(nil, s.nodes.node2.images) same("refused", s.nodes.node2.why)
end)

test("whether a silent engine has an image is unknown", function()
  local s = images()
  same(true, docker.has_image(s, "node1", "docker/ucp:3.1.4")) same(true, docker.has_image(s, "node1", "a")) same(true, docker.has_image(s, "node1", "a@sha256:1"))
  same(false, docker.has_image(s, "node1", "docker/ucp")) same(false, docker.has_image(s, "node3", "a"))
  same("unobserved", E.type(docker.has_image(s, "node2", "a")))
end)

test("the port of a registry is not a tag", function()
  same("r:5000/a:latest", lib.full_name("r:5000/a")) same("r:5000/a:1", lib.full_name("r:5000/a:1"))
end)

test("all spellings of an image have the same name", function()
  for _, ref in ipairs{ "redis", "redis:latest", "library/redis", "docker.io/redis", "docker.io/library/redis:latest", "index.docker.io/library/redis" } do
    same("redis:latest", lib.full_name(ref))
  end
  same("docker/ucp:3.1.4", lib.full_name("docker.io/docker/ucp:3.1.4"))
  same("redis@sha256:1", lib.full_name("docker.io/library/redis:7@sha256:1")) same("r:5000/a@sha256:1", lib.full_name("r:5000/a:1@sha256:1"))
  same("r:5000/library/a:1", lib.full_name("r:5000/library/a:1")) same("localhost/a:latest", lib.full_name("localhost/a"))
  local s = { nodes = { node1 = { answers = true, images = { ["docker.io/library/redis:7"] = true } } } } -- a world file can contain the full image name
  same(true, docker.has_image(s, "node1", "redis:7")) same(false, docker.has_image(s, "node1", "redis"))
end)

test("docker.load predicts the image, but only on an engine that answers", function()
  local s, with = { docker = images() }, { node = "node1", file = "/f", image = "docker/dtr:2.6.4" }
  same(false, docker.load.done(s, with))
  same(nil, docker.load.effect(s, with))
  assert(docker.load.done(s, with) and docker.has_image(s.docker, "node1", with.image))
  same(false, docker.load.effect(s, { node = "node2", image = "x:1" }))
  same(false, docker.load.done(s, { node = "node2", image = "x:1" }))
end)

test("removing a missing container succeeds, and a running container is removed only with force", function()
  local with = { node = "node1", container = "x" }
  same(false, docker.remove.run(world{ ["DELETE /containers/x"] = { ok = false, status = 404 } }, with).removed)
  same(true, docker.remove.run(world{}, with).removed)
  has(failure("remove", world{ ["DELETE /containers/x"] = { ok = false, status = 409, message = "it is running" } }, with).failed, "force: true")
  same(true, failure("remove", world{ ["DELETE /containers/x"] = { ok = false, failure = "timeout", message = "late" } }, with).unknown)
  same(false, failure("remove", world{ ["DELETE /containers/x"] = { ok = false, failure = "connect", message = "refused" } }, with).unknown)
  has(failure("remove", world{}, { node = "node1", container = "../x" }).failed, "cannot be the name")
end)

-- Runs the probe docker.archive on a file. archive: result of ctx.archive; o: manifest (content of the file's manifest), gone (the file does not exist), members
-- (texts of the members that ctx.archive finds).
local function looked(archive, o)
  o = o or {}
  E.json.decode = function() return o.manifest end
  if archive then archive.members = o.members or {} end
  return docker.archive.run({ now = function() return 100000 end, stat = function() if o.gone then return nil, "no such file" end return { size = 9, modified = 40000 } end,
                              archive = function() return archive end, text = function() return o.manifest and '{"sha256": "ab"}', "none" end,
                              sha256 = function() return "ab" end }, { file = "/b" })
end

test("the kind of a backup comes from its contents, and an incomplete backup is unreadable", function()
  local function kind(first) return looked{ ok = true, format = "tar", entries = 1, bytes = 9, first = first, names = list{ first } } end
  local d = kind("dtr-backup-v2.6.4/")
  same("dtr", d.kind) same("2.6.4", d.version) same(60.0, d.age) same(nil, H.misfit(docker.archive.schema, d))
  same("ucp", kind("./ucp-kv/_data").kind) same("swarm", kind("swarm/docker-state.json").kind) same("swarm", kind("var/lib/docker/swarm/docker-state.json").kind) same("unknown", kind("home/").kind)
  local long = { ok = true, format = "tar", entries = 2000, bytes = 9, first = "./overlay2/", names = list{ "./overlay2/" } }
  same("swarm", looked(long, { members = { ["docker/swarm/docker-state.json"] = "{}" } }).kind, "the file is not among the names")
  local cut = looked{ ok = false, format = "tar", entries = 3, bytes = 9, message = "it is cut off", names = list{} }
  same(true, cut.found) same(false, cut.readable) same("it is cut off", cut.why)
  same(false, looked(nil, { gone = true }).found)
end)

test("the age of a backup comes from its manifest, not from its file", function()
  local d = looked({ ok = true, format = "tar", entries = 1, bytes = 9, first = "swarm/docker-state.json", names = list{} }, { manifest = { kind = "swarm", created = 10000 } })
  same(true, d.manifest) same(90.0, d.age)
end)

local function loads(o)
  return world{ ["POST /images/load"] = o.load or { ok = true, status = 200, sent = true, body = '{"stream":"Loaded image: docker/dtr:2.6.4\\n"}' },
                ["GET /images/docker/dtr:2.6.4/json"] = o.there or { ok = true, status = 200 } }
end
local dtr = { node = "node1", file = "/dtr.tar", image = "docker/dtr:2.6.4" }

test("docker.load succeeds only if the engine has the image afterwards", function()
  same("docker/dtr:2.6.4", docker.load.run(loads{}, dtr).loaded[1])
  local why = failure("load", loads{ there = { ok = false, status = 404 } }, dtr)
  has(why.failed, "does not have docker/dtr:2.6.4. The file has docker/dtr:2.6.4") same(false, why.unknown)
  has(failure("load", loads{ load = { ok = true, status = 200, body = "" }, there = { ok = false, status = 404 } }, dtr).failed, "The file has no image with a name")
  same(true, failure("load", loads{ there = { ok = false, failure = "timeout", message = "late" } }, dtr).unknown)
end)

test("an error in the middle of the answer is a failure, even with status 200", function()
  has(failure("load", loads{ load = { ok = true, status = 200, body = '{"errorDetail":{"message":"x"},"error":"unexpected EOF"}' } }, dtr).failed, "unexpected EOF. Check that")
end)

test("a load that was interrupted has an unknown outcome, but a missing file is a failure", function()
  same(true, failure("load", loads{ load = { ok = false, failure = "broken", sent = true, message = "cut" } }, dtr).unknown)
  local why = failure("load", loads{ load = { ok = false, failure = "file", sent = false, message = "/dtr.tar: No such file or directory" } }, dtr)
  same(false, why.unknown) has(why.failed, "No such file")
end)

test("Raft data without the key of its manager is not a usable backup", function()
  local function archive(entries, ...) return { ok = true, format = "tar", entries = entries, bytes = 9, names = list{ ... } } end
  local snapshot = "swarm/raft/snap-v3-encrypted/02-03e8.snap"
  local d = looked(archive(2, "swarm/docker-state.json", snapshot))
  same(false, d.readable) has(d.why, "certificates/swarm-node.key")
  same(true, looked(archive(2, "swarm/certificates/swarm-node.key", snapshot)).readable)
  same(true, looked(archive(5000, snapshot)).readable, "the key can be among the names that are not listed")
end)

test("an unfinished backup and its manifest are temporary files", function()
  local marked = {}
  same("b.part-r1", lib.part({ run = { id = "r1" }, temporary = function(path) marked[#marked + 1] = path end }, "b"))
  same("b.part-r1 b.part-r1.json", table.concat(marked, " "))
end)

H.run()
