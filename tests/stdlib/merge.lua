-- Tests how the probe reads a second swarm, and how actions work in one of two swarms.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local engines = require "engines"
local swarm, merge, ok, nodes, manager, three, m3 = engines.swarm, H.family("merge"), engines.ok, engines.nodes, engines.manager, engines.three, engines.m3
local E, test, same = H.env, H.test, H.same

-- node1 is the leader of a forced new cluster. node2 and node3 are still in the old swarm, whose leader is node2.
local function split()
  return { node1 = manager(1, { 1 }, nodes({ 1 }, 1)), node2 = manager(2, m3, nodes(m3, 2, { 1 })), node3 = manager(3, m3, nodes(m3, 2, { 1 })) }
end

test("the probe describes the swarm with more managers first, and the other one in the same way", function()
  local s = engines.probe(split(), three)
  same("id2", s.leader)
  same("id1", table.concat(E.keys(s.others), " "))
  same(true, s.others.id1.quorum.held)
  same(1, s.others.id1.quorum.voters)
  same("node1", s.others.id1.nodes.id1.name)
  same("", merge.obstacle(s, "node1"))
  same("", merge.obstacle(s, "node3"))
end)

test("an action in one of two swarms sees two nodes, and all other parts of ctx", function()
  local ctx = engines.world(split(), three)
  local limited = E.library("merge").ctx_of_one(ctx, "node1", "node3")
  same("node1 node3", table.concat(E.keys(limited.nodes), " "))
  for name, member in E.pairs(ctx) do assert(name == "nodes" or limited[name] == member, name) end
end)

test("the view of a swarm has each part that the probe can read of it", function()
  local s, parts = engines.probe(split(), three), swarm.cluster.schema.keys.others.of.keys
  for key in E.pairs(parts) do s.others.id1[key] = s.others.id1[key] or {} end
  local view = E.library("merge").view(s, "id1")
  for key in E.pairs(parts) do assert(view[key] == s.others.id1[key], key) end
end)

test("one swarm has no others", function()
  same(nil, engines.probe({ node1 = manager(1, m3, nodes(m3, 1)), node2 = manager(2, m3, nodes(m3, 1)) }, three).others)
end)

test("a swarm whose services could not be read is not merged", function()
  local a = split()
  a.node1["/services"] = engines.no(500, "context deadline exceeded")
  local s = engines.probe(a, three)
  same(nil, merge.default_keep(s))
  same(nil, select(2, merge.suggestion(s)))
  assert(merge.obstacle(s, "node2"):find("could not read the services of the swarm of node1", 1, true))
end)

test("a swarm whose leader has no proved majority is not merged", function()
  local a = split()
  a.node1 = manager(1, { 1, 4, 5 }, nodes({ 1, 4, 5 }, 1))
  local s = engines.probe(a, three)
  same(nil, (E.seen(s.others.id1.quorum, "held")))
  assert(merge.obstacle(s, "node2"):find("quorate cannot confirm that the swarm of node1 has a quorum", 1, true))
end)

test("the last machine leaves only if its swarm has no other manager", function()
  local a = split()
  local ctx, calls = engines.world(a, three)
  local done, e = pcall(swarm.leave.run, ctx, { node = "node2", replaced_by = "node1", via = "node2" })
  same(false, done)
  assert(e.fail:find("its swarm still has 3 managers", 1, true), e.fail)
  same(0, #calls)
  a.node1["POST /swarm/leave?force=true"] = function()
    a.node1["/info"] = engines.info(1, {}, { id = "", state = "inactive", control = false })
    return ok{}
  end
  for keep, words in E.pairs{ node1 = "not in another swarm", node4 = "may have the last usable state" } do
    done, e = pcall(swarm.leave.run, ctx, { node = "node1", replaced_by = keep, via = "node1" })
    assert(not done and e.fail:find(words, 1, true), e.fail)
  end
  same(0, #calls)
  same("id1", swarm.leave.run(ctx, { node = "node1", replaced_by = "node2", via = "node1" }).node_id)
  same("node1 POST /swarm/leave?force=true", table.concat(calls, ", "))
end)

test("an engine that does not stop in time is asked again to leave", function()
  local a, tries = split(), 0
  a.node1["POST /swarm/leave?force=true"] = function()
    tries = tries + 1
    if tries < 3 then return engines.no(500, "context deadline exceeded") end
    a.node1["/info"] = engines.info(1, {}, { id = "", state = "inactive", control = false })
    return ok{}
  end
  same("id1", swarm.leave.run(engines.world(a, three), { node = "node1", replaced_by = "node2", via = "node1" }).node_id)
  same(3, tries)
end)

test("a record is deleted only in the swarm of the named manager", function()
  local a = split()
  a.node2["/nodes/id1"] = ok{ ID = "id1", Spec = { Role = "worker" }, Status = { State = "down" } }
  a.node2["DELETE /nodes/id1"] = ok{}
  local ctx, calls = engines.world(a, three)
  swarm.remove_node.run(ctx, { node_id = "id1", name = "node1", via = "node2" })
  same("node2 DELETE /nodes/id1", table.concat(calls, ", "))
end)

H.run()
