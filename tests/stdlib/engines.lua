-- Mocks of a swarm's Docker engines, with a virtual clock. This file also returns the library's functions for swarms, so that tests can run these functions
-- on the mocks.

local H = require "harness"
local swarm = H.family("swarm")
local E, same, list = H.env, H.same, H.env.list

local no_leader = "rpc error: code = Unknown desc = The swarm does not have a leader. It's possible that too few managers are online."

local function ok(body) return { ok = true, status = 200, body = body } end
local function no(status, message) return { ok = false, status = status, message = message, sent = true } end
local dead = { ok = false, failure = "connect", message = "connection refused", sent = false }

-- answers[node][path] is the answer to GET. answers[node]["METHOD path"] is the answer to another method. An answer can be a function that receives the time
-- in s and returns the answer. The engines of all other nodes refuse connections.
local function world(answers, names)
  local now, ctx, calls = 1000000000000, { nodes = {}, run = {}, site = {} }, list{}
  for _, n in ipairs(names) do ctx.nodes[n] = { name = n, address = "10.0.0." .. n:match("%d+") } end
  local function ask(node, method, path)
    if method ~= "GET" then calls[#calls + 1] = node .. " " .. method .. " " .. path end
    local a = answers[node] and answers[node][method == "GET" and path or method .. " " .. path]
    if not answers[node] then return dead end
    if path == "/_ping" then return ok("OK") end
    if type(a) == "function" then a = a((now - 1000000000000) / 1000) end
    return a or no(404, "no such thing: " .. path)
  end
  function ctx.docker(node)
    return { get = function(_, path) return ask(node, "GET", path) end, post = function(_, path) return ask(node, "POST", path) end,
             delete = function(_, path) return ask(node, "DELETE", path) end }
  end
  function ctx.now() return now end
  function ctx.sleep(s) now = now + math.floor(s * 1000) end
  function ctx.all(t) local r = {} for k, f in E.pairs(t) do r[k] = f() end return r end
  function ctx.fail(message, o) error({ fail = message, unknown = o and o.unknown or false }, 0) end
  function ctx.log() end
  ctx.progress = ctx.log
  function ctx.list(_, path)
    assert(path:sub(1, 1) == "/", "the path must begin with '/'")
    return nil, "no shell reaches it"
  end
  ctx.read, ctx.disk = ctx.list, ctx.list
  return ctx, calls, function() return (now - 1000000000000) / 1000 end
end

local function info(i, members, o)
  local remotes = list{}
  for _, m in ipairs(members) do remotes[#remotes + 1] = { NodeID = "id" .. m, Addr = "10.0.0." .. m .. ":2377" } end
  o = o or {}
  return ok{ Name = "node" .. i, ServerVersion = "20.10.24", DockerRootDir = "/d", SystemTime = "2001-09-09T01:46:40.5Z",
             Swarm = { NodeID = o.id or "id" .. i, NodeAddr = "10.0.0." .. i, LocalNodeState = o.state or "active",
                       ControlAvailable = o.control ~= false, Error = o.error or "", RemoteManagers = remotes, Cluster = { ID = o.cluster or "c1" } } }
end

local function nodes(members, leader, down)
  local r = list{}
  for _, m in ipairs(members) do
    r[#r + 1] = { ID = "id" .. m, Spec = { Role = "manager", Availability = "active", Labels = {} }, Description = { Hostname = "node" .. m },
                  Status = { State = E.contains(down or {}, m) and "down" or "ready", Addr = "10.0.0." .. m },
                  ManagerStatus = { Leader = m == leader or nil, Addr = "10.0.0." .. m .. ":2377",
                                    Reachability = E.contains(down or {}, m) and "unreachable" or "reachable" } }
  end
  return ok(r)
end

local function manager(i, members, node_list, o)
  return { ["/info"] = info(i, members, o), ["/nodes"] = node_list, ["/services"] = ok(list{}), ["/tasks"] = ok(list{}),
           ["/swarm"] = ok{ ID = "c1", Spec = { EncryptionConfig = { AutoLockManagers = false } } } }
end

local function probe(answers, names)
  local ctx, calls, took = world(answers, names)
  local s = swarm.cluster.run(ctx, {})
  same(0, #calls, "changing calls")
  same(nil, H.misfit(swarm.cluster.schema, s))
  return s, took()
end

return { swarm = swarm, ok = ok, no = no, dead = dead, world = world, info = info, nodes = nodes, manager = manager, probe = probe, no_leader = no_leader,
         three = { "node1", "node2", "node3" }, m3 = { 1, 2, 3 } }
