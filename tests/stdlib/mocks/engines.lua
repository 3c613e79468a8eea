-- Runs actions on mocks: engines that answer from a table, and nodes whose shells only record their commands.

local H = require "harness"
local E, list = H.env, H.env.list
local mocks = {}

-- Answers the scripts of engine_control for the machine m. m has the keys timer (state of the timer), pids (text with the engine's process IDs) and why (why
-- the search for these processes fails). Returns nil for all other commands.
function mocks.scripted(m, c)
  if c.argv[1] ~= "sh" then return nil end
  if c.argv[3]:find("quorate-timer", 1, true) then
    local what = c.argv[5]
    if what == "set" then m.timer, m.start = "armed", table.concat(c.argv, " ", 10) end
    if what == "renew" then m.lease = c.argv[7] end
    if what == "remove" then m.timer = "none" end
    return { ok = true, stdout = (m.timer or "none") .. "\n" }
  end
  if c.argv[3]:find("/proc/", 1, true) then
    local pids = m.pids
    if type(pids) == "function" then pids = pids() end
    return { ok = not m.why, stdout = pids or "", message = m.why }
  end
  return nil
end

-- Runs an action. answers[node]["METHOD path"] is a body, a function(body) → body, or { status, message }.
-- o: machine (see scripted), exec (answers by the first word of the command), files (texts by path).
-- → { outputs | failed, unknown, asked (write requests), words (commands), logs, last (body of the last write request) }
function mocks.act(def, with, answers, o)
  local got, now = { asked = {}, words = {}, logs = {} }, 0
  local ctx = { run = { id = "r1", since = 0 }, nodes = {}, site = { clusters = {} } }
  for node in E.pairs(answers) do ctx.nodes[node] = { address = "10.0.0." .. node:match("%d+") } end
  function ctx.now() now = now + 1000 return now end
  function ctx.sleep() end
  function ctx.log(text) got.logs[#got.logs + 1] = text end
  function ctx.progress() end
  function ctx.all(t)
    local r = {}
    if t.work then r.work, t.work = t.work(), nil end
    for k, f in E.pairs(t) do r[k] = f() end
    return r
  end
  function ctx.fail(text, how) error({ failed = text, unknown = how and how.unknown or false }, 0) end
  function ctx.read() return nil, "no" end
  function ctx.secret() end
  function ctx.text(path) return o and o.files and o.files[path], path .. " cannot be read" end
  function ctx.stat(path) return o and o.files and o.files[path] and { kind = "file" } end
  function ctx.exec(c)
    local answer = mocks.scripted(o and o.machine or {}, c)
    if answer then return answer end
    got.words[#got.words + 1] = (c.on or "here") .. ": " .. table.concat(c.argv, " ")
    return o and o.exec and o.exec[c.argv[1]] or { ok = true, stdout = "" }
  end
  function ctx.docker(node)
    local function ask(method, path, body)
      local key = method .. " " .. path:gsub("%?.*", "")
      if method ~= "GET" then got.asked[#got.asked + 1] = node .. " " .. key got.last = body end
      local a = answers[node][key]
      if path == "/_ping" and a == nil then a = "OK" end
      if type(a) == "function" then a = a(body) end
      if a == nil then return { ok = false, status = 404, message = "no such thing: " .. key } end
      if type(a) == "table" and a.status ~= nil then
        return { ok = false, status = a.status, message = a.message, closed = a.closed }
      end
      return { ok = true, status = 200, body = a }
    end
    return { get = function(_, path) return ask("GET", path) end,
             post = function(_, path, body) return ask("POST", path, body) end,
             delete = function(_, path) return ask("DELETE", path) end }
  end
  local ok, r = pcall(def.run, ctx, with)
  if ok then got.outputs = r else assert(type(r) == "table", r) got.failed, got.unknown = r.failed, r.unknown end
  return got
end

function mocks.manager(id, o)
  local m = { ["GET /info"] = { Name = id, ServerVersion = "20.10.24", DockerRootDir = "/d", Swarm = { NodeID = id, NodeAddr = "10.0.0.1", LocalNodeState = "active", ControlAvailable = true, Cluster = { ID = "c1" } } },
              ["GET /nodes"] = list{ { ID = "id1", Spec = {}, Status = {}, ManagerStatus = { Leader = true, Addr = "10.0.0.1:2377" } } } }
  for k, v in pairs(o or {}) do m[k] = v end
  return m
end

return mocks
