-- Tests how the probe swarm.cluster reads the answers of engines, and which changes the actions reject.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local engines = require "engines"
local swarm, ok, no, info, nodes, manager, probe = engines.swarm, engines.ok, engines.no, engines.info, engines.nodes, engines.manager, engines.probe
local world, no_leader, three, m3 = engines.world, engines.no_leader, engines.three, engines.m3
local E, test, same = H.env, H.test, H.same
local list = E.list

-- ---- the probe ------------------------------------------------------------------------------------------------------

test("three managers with the same leader have a quorum, without a wait", function()
  local s, took = probe({ node1 = manager(1, m3, nodes(m3, 1)), node2 = manager(2, m3, nodes(m3, 1)), node3 = manager(3, m3, nodes(m3, 1)) }, three)
  same(true, s.quorum.held)
  same(3, s.quorum.answering)
  same("id1", s.leader)
  same(false, s.split)
  same("node3", s.managers.id3.name)
  same(true, swarm.managers_agree(s))
  same("", swarm.problem_summary(s))
  assert(took < 1, took)
end)

test("the only manager stays listed after this process has stopped it, until its engine answers again", function()
  local running = { node1 = manager(1, { 1 }, nodes({ 1 }, 1)) }
  H.libs["swarm/stopped_manager"] = E.library "swarm/stopped_manager" -- quorate loads each library only once
  E.library("swarm/stopped_manager").remember(probe(running, { "node1" }), "node1")
  local s = probe({}, { "node1" })
  same(false, s.managers.id1.answers)
  same(false, swarm.has_quorum(s))
  same(true, probe(running, { "node1" }).managers.id1.answers)
  same(nil, next(probe({}, { "node1" }).managers))
end)

test("an engine with an unusable folder does not hide the other engines", function()
  for _, root in E.ipairs{ "C:\\ProgramData\\docker", "" } do
    local windows = manager(3, m3, nodes(m3, 1))
    windows["/info"].body.DockerRootDir = root
    local s = probe({ node1 = manager(1, m3, nodes(m3, 1)), node2 = manager(2, m3, nodes(m3, 1)), node3 = windows }, three)
    same(true, s.quorum.held)
    same("unknown", s.engines.node3.swarm_dir)
  end
end)

test("two of three managers with the same leader have a quorum, without a wait", function()
  local s, took = probe({ node1 = manager(1, m3, nodes(m3, 1, { 3 })), node2 = manager(2, m3, nodes(m3, 1, { 3 })) }, three)
  same(true, s.quorum.held)
  same(2, s.quorum.answering)
  assert(took < 1, took)
  assert(swarm.why_not_force(s):find("node3", 1, true))
end)

test("an outdated answer from one of three managers does not prove a quorum", function()
  local function stale(now) if now < 15 then return nodes(m3, 1, now > 4 and { 2, 3 } or nil) end return no(500, no_leader) end
  local s, took = probe({ node1 = manager(1, m3, stale) }, three)
  same(false, s.quorum.held)
  same(3, s.quorum.voters)
  same(1, s.quorum.answering)
  same("node2 node3", table.concat(swarm.lost_managers(s), " "))
  assert(took >= 15 and took < 30, took)
end)

test("a leader that reaches a majority for a few seconds has a quorum, even if the site has no other manager", function()
  local s, took = probe({ node1 = manager(1, m3, nodes(m3, 1)) }, { "node1" })
  same(true, s.quorum.held)
  same(3, s.quorum.answering)
  assert(took >= 6 and took < 8, took)
  local function lost(now) return now < 4 and nodes(m3, 1) or now < 25 and nodes(m3, 1, { 2, 3 }) or no(500, no_leader) end
  same(false, probe({ node1 = manager(1, m3, lost) }, { "node1" }).quorum.held)
end)

test("two of three managers without a leader may still elect one, so quorate waits", function()
  local function voting(now) if now < 12 then return no(500, no_leader) end return nodes(m3, 2, { 1 }) end
  local s = probe({ node2 = manager(2, m3, voting), node3 = manager(3, m3, voting) }, three)
  same(true, s.quorum.held)
  same("id2", s.leader)
end)

test("one of three managers without a leader means a lost quorum after a few seconds", function()
  local s, took = probe({ node1 = manager(1, m3, no(500, no_leader), { error = no_leader }) }, three)
  same(false, s.quorum.held)
  same(nil, s.leader)
  same(0, E.count(s.nodes))
  assert(took < 10, took)
  same("node1: GET /nodes answered 500: The swarm does not have a leader", s.quorum.why)
end)

test("two proved leaders with the same cluster ID are a split brain", function()
  local s = probe({ node1 = manager(1, { 1 }, nodes({ 1 }, 1)), node2 = manager(2, m3, nodes(m3, 2, { 1 })), node3 = manager(3, m3, nodes(m3, 2, { 1 })) }, three)
  same(true, s.split)
  same(2, E.count(s.leaders))
  assert(swarm.problem_summary(s):find("two leaders", 1, true))
  same(false, swarm.quorum.holds{ swarm = s })
end)

test("outdated answers from an old leader are not a split brain", function()
  local function words(now) if now < 10 then return nodes(m3, 1) end return no(500, no_leader) end
  local s = probe({ node1 = manager(1, m3, words), node2 = manager(2, m3, nodes(m3, 2, { 1 })), node3 = manager(3, m3, nodes(m3, 2, { 1 })) }, three)
  same(false, s.split)
  same("id2", s.leader)
  same(false, swarm.managers_agree(s))
end)

test("two swarms with different IDs are not a split brain", function()
  local s = probe({ node1 = manager(1, { 1 }, nodes({ 1 }, 1), { cluster = "c2" }), node2 = manager(2, { 2, 3 }, nodes({ 2, 3 }, 2)), node3 = manager(3, { 2, 3 }, nodes({ 2, 3 }, 2)) }, three)
  same(false, s.split)
end)

test("the old record of a machine that has a new identity is a ghost", function()
  local s = probe({ node1 = manager(1, { 1 }, nodes({ 1, 2 }, 1, { 2 })), node2 = { ["/info"] = info(2, {}, { id = "", state = "inactive", control = false }) } }, { "node1", "node2" })
  same(true, s.nodes.id2.ghost)
end)

test("a task on a node that is down is not counted", function()
  local a = manager(1, { 1 }, nodes({ 1, 2 }, 1, { 2 }))
  a["/nodes"].body[2].ManagerStatus = nil
  a["/services"] = ok(list{ { ID = "s", Spec = { Name = "web", Mode = { Replicated = { Replicas = 2 } }, TaskTemplate = { ContainerSpec = {} } } } })
  a["/tasks"] = ok(list{ { ServiceID = "s", NodeID = "id1", DesiredState = "running", Status = { State = "running" } },
                         { ServiceID = "s", NodeID = "id2", DesiredState = "running", Status = { State = "running" } } })
  local s = probe({ node1 = a }, { "node1" })
  same(1, s.services.web.running)
  same("web 1/2", swarm.underreplicated_services(s)[1])
end)

test("a failed request for the services is repeated", function()
  local a, tries = manager(1, { 1 }, nodes({ 1 }, 1)), 0
  a["/services"] = ok(list{ { ID = "s", Spec = { Name = "web", Mode = { Replicated = { Replicas = 2 } }, TaskTemplate = { ContainerSpec = {} } } } })
  a["/tasks"] = function()
    tries = tries + 1
    return tries > 1 and ok(list{}) or no(500, "context deadline exceeded")
  end
  same("web 0/2", swarm.underreplicated_services(probe({ node1 = a }, { "node1" }))[1])
end)

-- ---- actions that reject a change -------------------------------------------------------------------------------------

local function refused(name, answers, with, words)
  local ctx, calls = world(answers, three)
  local done, e = pcall(swarm[name].run, ctx, with)
  same(false, done)
  assert(type(e) == "table" and e.fail:lower():find(words:lower(), 1, true), type(e) == "table" and e.fail or e)
  return calls, e
end

test("a new cluster is not forced on a worker, a locked engine or an engine without a swarm", function()
  local function node(o) return { node1 = { ["/info"] = info(1, m3, o) } } end
  same(0, #refused("force_new_cluster", node{ state = "inactive" }, { node = "node1" }, "new, empty"))
  same(0, #refused("force_new_cluster", node{ state = "locked", control = false }, { node = "node1" }, "unlock"))
  same(0, #refused("force_new_cluster", node{ control = false }, { node = "node1" }, "does not report that it is a manager"))
end)

test("forcing a new cluster has an unknown outcome without an answer, and has failed after a refusal", function()
  local a = { node1 = manager(1, m3, no(500, no_leader), { error = no_leader }) }
  a.node1["POST /swarm/init"] = { ok = false, failure = "timeout", sent = true }
  local _, e = refused("force_new_cluster", a, { node = "node1", autolock = "off" }, "node1: POST /swarm/init")
  same(true, e.unknown)
  a.node1["POST /swarm/init"] = no(503, "Swarm is encrypted and needs to be unlocked")
  _, e = refused("force_new_cluster", a, { node = "node1", autolock = "off" }, "autolocked")
  same(false, e.unknown)
end)

test("a swarm with a split brain is not changed", function()
  local a = { node1 = manager(1, { 1 }, nodes({ 1 }, 1)), node2 = manager(2, m3, nodes(m3, 2)) }
  same(0, #refused("remove_node", a, { node_id = "id3" }, "two swarms"))
end)

test("the record of a node stays if quorate cannot read the state of the node", function()
  local a, asked = { node1 = manager(1, m3, nodes(m3, 1)) }, 0
  a.node1["/nodes/id3"] = function()
    asked = asked + 1
    return asked == 1 and ok(nodes(m3, 1).body[3]) or no(500, no_leader)
  end
  same(0, #refused("remove_node", a, { node_id = "id3", name = "node3" }, "whether node node3 (id3) is down (500: The swarm does not have a leader), so its record stays"))
end)

test("the only remaining manager does not leave", function()
  same(0, #refused("leave", { node1 = manager(1, m3, no(500, no_leader), { error = no_leader }) }, { node = "node1" }, "may have the last usable state"))
end)

test("an engine with an error and without a node ID leaves only if another manager works", function()
  local a, with = { node1 = { ["/info"] = info(1, {}, { id = "", state = "error", control = false }) } }, { node = "node1", node_id = "id1" }
  same(0, #refused("leave", a, with, "may have the last usable state"))
  a.node2 = manager(2, m3, nodes(m3, 2))
  a.node1["POST /swarm/leave?force=true"] = function()
    a.node1["/info"] = info(1, {}, { id = "", state = "inactive", control = false })
    return ok{}
  end
  local ctx, calls = world(a, three)
  swarm.leave.run(ctx, with)
  same("node1 POST /swarm/leave?force=true", table.concat(calls, ", "))
end)

test("a node with an unexpected ID does not leave", function()
  same(0, #refused("leave", { node1 = manager(1, m3, nodes(m3, 1)) }, { node = "node1", node_id = "other" }, "So the node stays in its swarm"))
end)

-- ---- missing information is not evidence -------------------------------------------------------------------------------

local function leaderless(i, members, o)
  o = o or {}
  o.error = no_leader
  return manager(i, members, no(500, no_leader), o)
end
local function why_unknown(s)
  local held, why = E.seen(s.quorum, "held")
  same(nil, held, "quorum.held")
  return why
end
local function has(text, words) assert(tostring(text):find(words, 1, true), tostring(text)) end
local function lacks(text, words) assert(not tostring(text):find(words, 1, true), tostring(text)) end

test("refused requests, too large answers and missing answers prove nothing about the quorum", function()
  for words, answer in E.pairs{ ["403: Forbidden"] = no(403, "Forbidden"), ["larger than max"] = no(500, "rpc error: code = ResourceExhausted desc = grpc: received message larger than max"),
                                ["node1: GET /nodes: no answer (timeout)"] = { ok = false, failure = "timeout", message = "timeout" } } do
    local s = probe({ node1 = manager(1, { 1 }, answer) }, { "node1" })
    has(why_unknown(s), words)
    has(swarm.quorum_problem(s), "cannot determine the state of the quorum")
  end
  local s = probe({ node1 = leaderless(1, m3), node2 = manager(2, m3, no(403, "Forbidden")) }, three)
  has(why_unknown(s), "node2: GET /nodes answered 403")
  same("unknown", swarm.node_state(s, "id3"), "quorate cannot read the records of nodes")
end)

test("an engine that refuses requests about its state is running", function()
  local s = probe({ node1 = leaderless(1, m3), node2 = { ["/info"] = no(403, "Forbidden") } }, three)
  has(why_unknown(s), "node2 runs, but does not report its state")
  has(swarm.obstacle_to_forcing(s), "node2 runs, but does not report its state")
end)

test("if all managers answer without a leader, quorate names the broken network link", function()
  local s = probe({ node1 = leaderless(1, { 1, 2 }), node2 = leaderless(2, { 1, 2 }) }, { "node1", "node2" })
  same(false, s.quorum.held)
  has(swarm.obstacle_to_forcing(s), "Repair the network between node1 (10.0.0.1:2377) and node2 (10.0.0.2:2377)")
  lacks(swarm.quorum_problem(s), "swarm/recover-quorum")
  same("", swarm.obstacle_to_forcing((probe({ node1 = leaderless(1, m3) }, three))))
end)

test("the membership that a majority reports is used, otherwise the largest one", function()
  local shrunk = { node1 = leaderless(1, m3), node2 = leaderless(2, m3), node7 = leaderless(7, { 1, 2, 3, 4, 5, 6, 7 }) }
  has(swarm.obstacle_to_forcing((probe(shrunk, { "node1", "node2", "node7" }))), "Repair the network between node1")
  local started = { node1 = leaderless(1, { 1, 2 }), node2 = leaderless(2, { 1, 2, 3, 4, 5 }) }
  same("", swarm.obstacle_to_forcing((probe(started, { "node1", "node2" }))))
end)

test("an error from a proxy proves nothing about the engine behind it", function()
  for status, lives in E.pairs{ ["403"] = true, ["503"] = false } do
    local answer = no(tonumber(status), "no")
    local s = probe({ node1 = leaderless(1, m3), node2 = { ["/version"] = answer, ["/info"] = answer } }, three)
    same(lives, s.engines.node2.refuses == true, status)
  end
end)

test("managers with changed addresses are reported with both addresses", function()
  local a = { node1 = leaderless(1, { 1, 2 }), node2 = leaderless(2, { 1, 2 }) }
  for _, m in E.pairs(a) do
    for _, r in E.ipairs(m["/info"].body.Swarm.RemoteManagers) do r.Addr = r.Addr:gsub("10.0.0", "172.18.0") end
  end
  has(swarm.obstacle_to_forcing((probe(a, { "node1", "node2" }))), "node1 is at 10.0.0.1, and the others look for it at 172.18.0.1")
end)

test("quorate advises to unlock locked managers, and shows the errors of broken managers", function()
  local locked = { ["/info"] = info(1, {}, { id = "", state = "locked", control = false, error = "Swarm is encrypted" }) }
  has(why_unknown(probe({ node1 = locked }, { "node1" })), "docker swarm unlock")
  local expired = { ["/info"] = info(1, {}, { id = "", state = "error", control = false, error = "certificate has expired" }) }
  local s = probe({ node1 = expired }, { "node1" })
  has(why_unknown(s), "certificate has expired")
  same(nil, (E.seen(s.quorum, "voters")))
end)

test("if only workers answer, the managers that they know are named", function()
  has(why_unknown(probe({ node2 = { ["/info"] = info(2, { 1 }, { control = false }) } }, { "node1", "node2" })), "The other engines look for managers at 10.0.0.1:2377")
  local function alone(state) return probe({ node1 = { ["/info"] = info(1, {}, { id = "", state = state, control = false }) } }, { "node1" }) end
  same(false, alone("inactive").quorum.held)
  has(swarm.quorum_problem(alone("inactive")), "no engine of the site is in a swarm")
  has(why_unknown(alone("pending")), "node1 is pending")
end)

test("a manager that answers but that the leader cannot reach is not counted", function()
  local function view(i) return manager(i, m3, nodes(m3, 1, { 3 })) end
  local s = probe({ node1 = view(1), node2 = view(2), node3 = leaderless(3, m3) }, three)
  same(true, s.quorum.held)
  same(2, s.quorum.answering)
  same(false, swarm.keeps_quorum_without(s, "node2"))
  has(swarm.picture(s), "cut off: node3")
  has(swarm.problem_summary(s), "repair the network between node1 and node3 (10.0.0.3:2377)")
end)

-- ---- identity of nodes -------------------------------------------------------------------------------------------------

test("equal host names do not make a worker a ghost", function()
  local list_of = nodes(m3, 1, { 3 })
  for _, n in E.ipairs(list_of.body) do n.Description.Hostname = "raspberrypi" end
  list_of.body[3].ManagerStatus, list_of.body[3].Spec.Role = nil, "worker"
  local s = probe({ node1 = manager(1, { 1, 2 }, list_of), node2 = manager(2, { 1, 2 }, list_of) }, three)
  same(false, s.nodes.id3.ghost)
  same(0, #swarm.leftover_nodes(s))
  same("node3", E.keys(swarm.remove_node.attests({ swarm = s }, { node_id = "id3" }))[1])
  s = probe({ node1 = manager(1, { 1, 2 }, list_of), node2 = manager(2, { 1, 2 }, list_of) }, { "node1", "node2" })
  same("10.0.0.3", swarm.lib.label(s.nodes.id3, "id3"))
end)

test("addresses are compared in all their spellings", function()
  local same_host = H.env.library "common/address".same_host
  for a, b in E.pairs{ ["[2001:db8::3]:2377"] = "2001:DB8:0:0:0:0:0:3", ["::ffff:10.0.0.1"] = "10.0.0.1:2377", ["fe80::1%eth0"] = "fe80::1", ["Node1.Example.com."] = "node1.example.com:2377" } do
    same(true, same_host(a, b), a)
  end
  same(false, same_host("2001:db8::3", "2001:db8::30"))
  same(false, same_host("0.0.0.0", "0.0.0.0:2377"))
  same(false, same_host(nil, nil))
end)

test("two engines with the same node ID are clones, but one engine with two names has one vote", function()
  local function at(network)
    local m = manager(1, m3, nodes(m3, 1))
    m["/networks/bridge"] = ok{ Id = network }
    return m
  end
  local s = probe({ node1 = at("b1"), node2 = at("b2") }, { "node1", "node2" })
  same("node1 node2", table.concat(s.clones.id1, " "))
  has(swarm.obstacle_to_forcing(s), "node1 and node2 seem to be clones")
  local took
  s, took = probe({ node1 = at("b1"), node2 = at("b1") }, { "node1", "node2" })
  same(nil, s.clones)
  assert(took >= 6, "one vote of three proved a majority")
end)

-- ---- files -------------------------------------------------------------------------------------------------------------

test("a folder proves something only if it certainly belongs to the engine", function()
  local function files(o)
    local ctx = world({ node1 = { ["/networks/bridge"] = ok{ Id = "b1" } } }, { "node1" })
    function ctx.list(_, path) return o[path] and list(o[path]) or nil, "No such file or directory" end
    function ctx.read(_, path) return o[path], "No such file or directory" end
    function ctx.disk() return { total = 10, free = 5 } end
    return swarm.read_engine_files(ctx, "node1", { ID = "E1", DockerRootDir = "/d", Swarm = { NodeID = o.id or "" } })
  end
  same("unknown", files{}.swarm_dir)
  same("unknown", files{ ["/d"] = {} }.swarm_dir)
  same("unknown", files{ ["/d"] = {}, ["/d/engine-id"] = "E2" }.swarm_dir)
  same("empty", files{ ["/d"] = {}, ["/d/engine-id"] = "E1" }.swarm_dir)
  same("empty", files{ ["/d"] = {}, ["/d/network/files/local-kv.db"] = "..b1.." }.swarm_dir)
  local key = { ["/d"] = { "swarm" }, ["/d/swarm"] = { "x" }, ["/d/swarm/certificates/swarm-node.key"] = "ENCRYPTED", id = "n1" }
  same(nil, (E.seen(files(key), "key_locked")))
  key["/d/swarm/certificates/swarm-node.crt"] = "-----BEGIN CERTIFICATE-----\nLi5uMS4u\n-----END CERTIFICATE-----"
  same(true, files(key).key_locked)
  key["/d/swarm"] = nil -- the folder exists but cannot be read
  same("unknown", files(key).swarm_dir)
end)

-- ---- before a new cluster is forced --------------------------------------------------------------------------------------

local function force(answers)
  local ctx, calls, took = world(answers, three)
  local _, e = pcall(swarm.force_new_cluster.run, ctx, { node = "node1", autolock = "off" })
  return calls, took(), type(e) == "table" and e.fail or tostring(e)
end

test("a new cluster is forced only after all managers that answer have reported the loss for 30 s", function()
  local calls, took = force{ node1 = leaderless(1, m3) }
  same("node1 POST /swarm/init", calls[1])
  assert(took >= 30, took)
end)

test("no new cluster is forced if a leader returns, if a manager's state is unknown, or if a majority answers", function()
  local back = leaderless(1, m3)
  back["/nodes"] = function(now) return now < 20 and no(500, no_leader) or nodes(m3, 2) end
  local calls, _, why = force{ node1 = back }
  same(0, #calls)
  has(why, "node1 names a leader")
  calls, _, why = force{ node1 = leaderless(1, { 1, 2, 3, 4, 5 }), node2 = manager(2, { 1, 2, 3, 4, 5 }, no(403, "Forbidden")) }
  same(0, #calls)
  has(why, "403")
  calls, _, why = force{ node1 = leaderless(1, m3), node2 = leaderless(2, m3) }
  same(0, #calls)
  has(why, "Repair the network")
end)

test("no new cluster is forced if the key is locked or unreadable", function()
  local ctx, calls = world({ node1 = leaderless(1, m3) }, three)
  local _, e = pcall(swarm.force_new_cluster.run, ctx, { node = "node1", autolock = "unknown" })
  same(0, #calls)
  has(e.fail, "quorate cannot see whether the swarm is autolocked")
end)

H.run()
