-- Tests which records of nodes can be deleted, and which machines become managers.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local engines = require "engines"
local swarm, ok, nodes, manager, probe = engines.swarm, engines.ok, engines.nodes, engines.manager, engines.probe
local E, test, same = H.env, H.test, H.same
local list = E.list

-- ---- old records -----------------------------------------------------------------------------------------------------

-- node2 has the node ID `new` now, and its record `old` is down. `record` overrides fields of the old record, and `engine` overrides fields of the engine.
local function rejoined(record, engine)
  local s = { managers = {}, nodes = { old = { name = "node2", host = "node2", role = "worker", in_raft = false, state = "down", labels = {}, ghost = true } },
              engines = { node2 = { answers = true, node_id = "new", host = "node2", swarm_dir = "unknown", members = {} } } }
  for k, v in pairs(record or {}) do s.nodes.old[k] = v end
  for k, v in pairs(engine or {}) do s.engines.node2[k] = v end
  return s
end

local function found(s, attested)
  local r = {}
  for i, x in ipairs(swarm.old_records(s, attested)) do r[i] = x.name .. x.contents .. (x.certain and "" or "?") end
  return table.concat(r, ", ")
end

test("the record of a machine that has joined again is old", function()
  same("node2", found(rejoined(), {}))
  same("node2 (it has the labels ssd, zone=b, and tasks of db and web ran there)", found(rejoined{ labels = { zone = "b", ssd = "" }, last_services = list{ "web", "db" } }, {}))
end)

test("a missing fact does not prove that a node is gone", function()
  for _, s in ipairs{ rejoined({ host = "other" }), rejoined(nil, { answers = false }) } do
    same("", found(s, {}))
    same("node2?", found(s))
    same("node2?", found(s, { "node2" }))
  end
  local unnamed = rejoined()
  unnamed.nodes.old.host = nil
  same("", found(unnamed, {}))
  local left = rejoined()
  left.engines.node2.node_id = nil
  same("", found(left, {}))
  left.engines.node2.swarm_dir = "empty"
  same("node2", found(left, {}))
end)

test("no attestation is enough for a member of Raft, a node that is not down, or an engine that runs", function()
  same("", found(rejoined{ in_raft = true }))
  for _, state in ipairs{ "ready", "unknown", "disconnected" } do same("", found(rejoined{ state = state })) end
  same("", found(rejoined(nil, { answers = false, refuses = true })))
  same("", found(rejoined(nil, { node_id = "old" })))
end)

test("the probe names the services whose tasks ran on a node that is down", function()
  local one = manager(1, { 1 }, function()
    local r = nodes({ 1 }, 1).body
    r[2] = { ID = "w", Spec = { Role = "worker" }, Description = { Hostname = "w" }, Status = { State = "down", Addr = "10.0.0.9" } }
    return ok(r)
  end)
  one["/services"] = ok{ { ID = "s1", Spec = { Name = "web", Mode = { Replicated = { Replicas = 1 } } } } }
  local function task(node, desired) return { ServiceID = "s1", NodeID = node, DesiredState = desired, Status = { State = "running" } } end
  one["/tasks"] = ok{ task("w", "shutdown"), task("w", "shutdown"), task("id1", "running") }
  local s = probe({ node1 = one }, { "node1" })
  same("web", table.concat(s.nodes.w.last_services, " "))
  same(nil, s.nodes.id1.last_services)
end)

-- ---- new managers ----------------------------------------------------------------------------------------------------

-- Returns a state with one manager in zone a, and these machines. Each machine is { zone, joined_through }. A machine without a
-- zone is in no swarm.
local function small(machines)
  local s = { quorum = { held = true, voters = 1 }, services = {}, engines = {}, managers = { m = { addr = "10.0.0.1:2377", reachability = "reachable" } },
              nodes = { m = { labels = { zone = "a" } } } }
  for name, x in pairs(machines) do
    s.engines[name] = { answers = true, control = false, local_state = x[1] and "active" or "inactive", node_id = x[1] and "id-" .. name, joined_through = x[2],
                        swarm_dir = x[1] and "present" or "empty" }
    if x[1] then s.nodes["id-" .. name] = { state = "ready", role = "worker", labels = { zone = x[1] } } end
  end
  return s
end

local function chosen(s, wanted, names)
  local r = {}
  for i, x in ipairs(swarm.new_managers(s, wanted, names or {}, "zone")) do r[i] = x.way .. " " .. x.name end
  return table.concat(r, ", ")
end

local here, gone = "10.0.0.1:2377", "10.0.0.9:2377"

test("new managers are in different zones", function()
  same("promote b1, promote c1", chosen(small{ a1 = { "a", here }, b1 = { "b", here }, b2 = { "b", here }, c1 = { "c", here } }, 3))
end)

test("a worker is only promoted if it has joined through a manager of today", function()
  same("promote w1, rejoin w2", chosen(small{ w1 = { "b", here }, w2 = { "b", gone } }, 3))
  same("rejoin w1", chosen(small{ w1 = { "b" } }, 3))
end)

test("a worker with local data leaves the swarm only if a person has named it", function()
  local s = small{ w1 = { "b", gone }, n1 = {} }
  s.services.db = { local_volume = true, spread = { ["id-w1"] = 1 } }
  same("join n1", chosen(s, 3))
  same("rejoin w1", chosen(s, 3, { "w1" }))
  s.services = E.unobserved("timeout")
  same("join n1", chosen(s, 3))
end)

test("the next number of managers is odd and tolerates one more failure", function()
  for now, wanted in pairs{ 3, 3, 5, 5, 7 } do same(wanted, swarm.next_manager_count{ quorum = { voters = now } }) end
end)

test("a missing list of networks does not prove that an engine has removed its old network", function()
  local old = ok{ { Id = "n1", Name = "back", Scope = "swarm" } }
  local function waits(own, managers)
    local ctx = engines.world({ node1 = { ["/networks"] = managers }, node2 = { ["/networks"] = own } }, { "node1", "node2" })
    return (pcall(E.library "swarm/old_networks".remove, ctx, "node2", ctx.docker("node1"), "/d"))
  end
  same(true, waits(function(t) return t < 3 and old or ok{} end, old))
  same(true, waits(old, ok{}), "the network belongs to another swarm")
  same(false, waits(old, engines.no(500, "busy")))
  same(false, waits(function(t) return t == 0 and old or engines.no(500, "busy") end, old))
end)

H.run()
