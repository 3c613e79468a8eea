-- Tests the pure parts of stdlib/swarm: functions for expressions, effects, `done`, attestations, rules and events.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local engines = require "engines"
local swarm, no, nodes, manager, probe = engines.swarm, engines.no, engines.nodes, engines.manager, engines.probe
local no_leader, m3 = engines.no_leader, engines.m3
local E, test, same = H.env, H.test, H.same
local list = E.list

-- ---- plans: effects match the schema, and lead to the goal of the runbook ------------------------------------------------

local function lost(members, alive)
  local answers, names = {}, {}
  for _, m in ipairs(members) do names[#names + 1] = "node" .. m end
  for _, m in ipairs(alive) do answers["node" .. m] = manager(m, members, no(500, no_leader), { error = no_leader }) end
  return (probe(answers, names))
end

local function fits(s) same(nil, H.misfit(swarm.cluster.schema, s)) return s end
local function apply(s, name, with)
  swarm[name].effect({ swarm = s }, with)
  return fits(s)
end

test("forcing a new cluster needs an attestation for each silent manager", function()
  local s = lost({ 1, 2, 3, 4, 5 }, { 1, 2 })
  same("node3 node4 node5", table.concat(E.keys(swarm.force_new_cluster.attests({ swarm = s }, { node = "node1" })), " "))
end)

test("a complete recovery gives three managers and no problems", function()
  local s = apply(lost(m3, { 1 }), "force_new_cluster", { node = "node1" })
  same(true, s.quorum.held)
  same(1, s.quorum.voters)
  same(2, #swarm.leftover_nodes(s))
  same(0, #swarm.leftover_nodes(s, true))
  s = fits(swarm.after_node_states_known(fits(swarm.after_workers_ready(s))))
  same(true, swarm.node_states_known(s))
  same(false, swarm.machines_back(s, 3))
  same("node2", E.keys(swarm.remove_node.attests({ swarm = s }, { node_id = "id2" }))[1])
  s = fits(swarm.after_machines_back(s))
  same(true, swarm.machines_back(s, 3))
  for _, x in ipairs(swarm.leftover_nodes(s)) do
    same(true, swarm.can_join(s, x.name))
    apply(s, "remove_node", { node_id = x.node_id })
    apply(s, "join", { node = x.name, role = "manager", labels = x.labels, availability = x.availability })
  end
  same(3, s.quorum.voters)
  same("", swarm.problem_summary(s))
  same(true, swarm.managers_agree(s))
end)

test("an old manager that still runs can leave without an attestation, and its record is removed", function()
  local s = apply(lost({ 1, 2, 3, 4, 5 }, { 1, 2 }), "force_new_cluster", { node = "node1" })
  local x = swarm.leftover_nodes(s, true)[1]
  same("node2", x.name)
  apply(s, "leave", { node = "node2" })
  s = swarm.after_node_down(s, "id2")
  same(0, E.count(swarm.remove_node.attests({ swarm = s }, { node_id = "id2" })))
  apply(s, "remove_node", { node_id = "id2" })
  same(0, E.count(swarm.join.attests({ swarm = s }, { node = "node2", left = true })))
  apply(s, "join", { node = "node2" })
  same(2, s.quorum.voters)
end)

test("a new cluster was forced if the engine is the leader and the only manager", function()
  local s = lost(m3, { 1 })
  same(false, swarm.force_new_cluster.done({ swarm = s }, { node = "node1" }))
  same("pending", swarm.force_new_cluster.done({ swarm = s }, { node = "node2" }))
  apply(s, "force_new_cluster", { node = "node1" })
  same("id1", swarm.force_new_cluster.done({ swarm = s }, { node = "node1" }).node_id)
end)

test("joining a machine with an unreadable swarm folder needs an attestation, unless its engine has just left", function()
  local s = lost(m3, { 1 })
  s.engines.node1.swarm_dir = "unknown"
  same(1, E.count(swarm.join.attests({ swarm = s }, { node = "node1" })))
  same(0, E.count(swarm.join.attests({ swarm = s }, { node = "node1", left = true })))
end)

test("a locked key is stronger than the operator's input, and the input is stronger than an unknown state", function()
  local s = lost(m3, { 1 })
  same("unknown", swarm.autolock_state(s, "node1", "unknown"))
  same("off", swarm.autolock_state(s, "node1", "off"))
  s.engines.node1.key_locked = true
  same("on", swarm.autolock_state(s, "node1", "off"))
  s.engines.node1.key_locked, s.engines.node1.swarm_dir = false, "present"
  same("off", swarm.autolock_state(s, "node1", "unknown"))
end)

test("the best survivor answers and has an unlocked key, and missing facts do not prevent the choice", function()
  local s = lost({ 1, 2, 3, 4, 5 }, { 1, 2 })
  same("node1", swarm.best_survivor(s))
  s.engines.node2.key_locked = false
  same("node2", swarm.best_survivor(s))
  assert(swarm.describe_engine(s, "node2"):find("free disk space not known", 1, true))
  same(0, #swarm.preflight_warnings(s))
end)

-- ---- services ---------------------------------------------------------------------------------------------------------

test("a service is unbalanced if a free node has at least two tasks fewer than another node", function()
  local s = { quorum = { held = true }, split = false,
              nodes = { a = { state = "ready", availability = "active" }, b = { state = "ready", availability = "active" }, c = { state = "ready", availability = "drain" } },
              services = { web = { mode = "replicated", desired = 4, running = 4, spread = { a = 4 } }, db = { mode = "replicated", desired = 1, running = 1, spread = { a = 1 } },
                           pinned = { mode = "replicated", desired = 4, running = 4, spread = { a = 4 }, constrained = true }, all = { mode = "global", desired = 2, running = 2, spread = { a = 2 } } } }
  same("web", table.concat(swarm.unbalanced_services(s), " "))
  swarm.force_update.effect({ swarm = s }, { service = "web" })
  same(0, #swarm.unbalanced_services(s))
  same(2, s.services.web.spread.b)
end)

-- ---- rules, events and outcomes, with safe and unsafe changes -----------------------------------------------------------

local function st(s, attested) return { swarm = s, attested = attested } end
local function whole(members, alive)
  alive = alive or members
  local down = E.filter(members, function(m) return not E.contains(alive, m) end)
  local answers, names = {}, {}
  for _, m in ipairs(members) do names[#names + 1] = "node" .. m end
  for _, m in ipairs(alive) do answers["node" .. m] = manager(m, members, nodes(members, alive[1], list(down))) end
  return (probe(answers, names))
end
-- Returns why the swarm is not healthy, or "".
local function ailment(s)
  local holds, why = swarm.healthy.holds{ swarm = s }
  return holds and "" or why
end

test("a swarm is healthy if all nodes work at their addresses and all services run all their tasks", function()
  local s = whole(m3)
  same("", ailment(s))
  s.engines.node2.address = "192.168.2.10"
  same("", ailment(s), "the leader reaches the node at its other address")
  s.engines.node1.address = "192.168.1.10"
  same("", ailment(s), "the site has the address that the swarm advertises")
  s.engines.node1.site_address = "192.168.1.10"
  assert(ailment(s):find("node1 is at 192.168.1.10", 1, true))
  s = whole(m3)
  s.engines.node9 = { answers = true, control = true, local_state = "active", node_id = "id9", leader = "id9", cluster_id = "c9", members = {} }
  same("node9 is in another swarm, c9", ailment(s))
  s = whole(m3)
  s.services.web = { mode = "replicated", desired = 3, running = 2 }
  same("services lack tasks: web 2/3", ailment(s))
  s.services = E.unobserved("403: forbidden")
  same(false, (pcall(ailment, s)), "the health of the swarm is unknown")
  s.nodes.id3.state = "down"
  assert(ailment(s):find("node3 is down", 1, true))
end)

test("the message about a node that is down says what to do", function()
  assert(ailment(whole(m3, { 1, 2 })):find("node3 is down.*Start its engine, or use swarm/replace%-manager"))
  local s = whole(m3)
  s.nodes.id2.state, s.nodes.id1.state = "down", "down"
  assert(ailment(s):find("node2 is down according to the leader", 1, true))
  assert(ailment(s):find("node1 is down according to its own record", 1, true))
  s = whole(m3)
  s.nodes.id3.state, s.managers.id3.reachability = "down", "unreachable"
  same(swarm.broken_links(s)[1], ailment(s), "a broken link is reported once")
  s = whole(m3)
  s.nodes.id3.state, s.engines.node3 = "disconnected", { answers = false, refuses = true, why = "403: forbidden", members = {} }
  assert(ailment(s):find("node3 is disconnected according to the leader, but its engine runs (403: forbidden)", 1, true))
end)

test("a swarm that needs a repair and more managers gets both fixes, in this order", function()
  local s = whole({ 1 })
  s.engines.node2 = { answers = true, control = false, local_state = "error", node_id = "id2", members = {} }
  s.nodes.id2 = { name = "node2", role = "worker", in_raft = false, state = "ready", ghost = false }
  local function runbooks(...) return table.concat(E.map(swarm.manager_fixes(s, ...), "runbook"), " ") end
  local function add(name) s.engines[name] = { answers = true, control = false, local_state = "inactive", members = {} } end
  same("swarm/reset-node", runbooks(3)) -- two machines cannot give three managers
  add("node3")
  s.engines.node4, s.engines.node5 = { answers = false }, { answers = false }
  same("swarm/reset-node swarm/add-managers", runbooks(3))
  same(3, swarm.manager_fixes(s, 5)[2].inputs.managers)
  add("node4")
  add("node5")
  same(5, swarm.manager_fixes(s, 5)[2].inputs.managers)
  same("swarm/reset-node", runbooks(1))
  same("swarm/reset-node", runbooks(3, list{}))
  same("node2 has an error (the engine reports no reason)", swarm.problem_summary(s))
end)

test("no managers are added after a reset that restores their number", function()
  local s = whole({ 1, 2 })
  s.engines.node3 = { answers = true, control = false, local_state = "error", node_id = "id3", members = {} }
  s.nodes.id3 = { name = "node3", role = "manager", in_raft = false, state = "down", ghost = false }
  same("swarm/reset-node", table.concat(E.map(swarm.manager_fixes(s, 3), "runbook"), " "))
end)

test("no fix replaces a manager while no machine can join", function()
  local s = whole(m3, { 1, 2 })
  same("swarm/replace-manager", swarm.repair_fix(s).runbook)
  s.engines.node1.address, s.engines.node1.site_address = "10.9.9.9", "10.9.9.9"
  same("swarm/change-address", swarm.repair_fix(s).runbook)
end)

test("without a leader, only engines with an error show an unhealthy node", function()
  local s = lost(m3, { 1 })
  assert(ailment(s):find("not known", 1, true))
  s.engines.node2 = { answers = true, control = false, local_state = "error", error = "the log cannot be read", members = {} }
  same("node2 has an error (the log cannot be read)", ailment(s))
  s = apply(whole(m3), "force_new_cluster", { node = "node1" })
  assert(ailment(s):find("two swarms with one ID have two leaders", 1, true))
end)

-- Applies an action's effect, or one of its other outcomes, to a copy of the state. Returns the copy and the result of the applied function.
local function act(s, name, with, outcome, attested)
  local after = st(E.copy(s), attested)
  local fn = outcome and swarm[name].outcomes[outcome] or swarm[name].effect
  local r = fn(after, with)
  if r == false then return nil, false end
  return fits(after.swarm), r
end
local function happen(s, name, choice, attested)
  local after = st(E.copy(s), attested)
  swarm[name].effect(after, choice)
  return fits(after.swarm)
end
local function never(rule, before, after, by, attested) return swarm[rule].never(st(after, attested), st(before, attested), by or "step") end
local rules = { "split_brain", "held_quorum", "local_volume", "last_copy", "last_manager" }
local function fine(before, after, by)
  for _, rule in ipairs(rules) do same(nil, never(rule, before, after, by), rule) end
end
local function broken(rule, before, after, words)
  local m = never(rule, before, after)
  assert(m and m:find(words, 1, true), rule .. ": " .. tostring(m))
end

test("forcing a new cluster causes a split brain only if the other managers have a quorum", function()
  local s = whole(m3)
  local after = act(s, "force_new_cluster", { node = "node1" })
  same(true, after.split)
  broken("split_brain", s, after, "node2, node3")
  s = lost({ 1, 2, 3, 4, 5 }, { 1, 2 })
  after = act(s, "force_new_cluster", { node = "node1" })
  fine(s, after)
  same(nil, never("split_brain", whole(m3), whole(m3)))
end)

test("a swarm that was already split does not break the rule again", function()
  local two = act(whole(m3), "force_new_cluster", { node = "node1" })
  same(nil, never("split_brain", two, E.copy(two)))
end)

test("returned managers restore the quorum, and each set of managers is one choice", function()
  local s = lost(m3, { 1 })
  local r = swarm.managers_return.when(st(s))
  same(3, #r)
  same("node2 node3", table.concat(r[3], " "))
  local after = happen(s, "managers_return", r[1])
  same(true, after.quorum.held)
  same("id1", after.leader)
  fine(s, after, "event")
  same(1, #swarm.managers_return.when(st(s, { node2 = true })))
  same(false, swarm.managers_return.when(st(whole(m3))))
end)

test("old managers without records can elect a second leader together, but not alone", function()
  local s = act(lost(m3, { 1 }), "force_new_cluster", { node = "node1" })
  s = swarm.after_node_states_known(s)
  local kept = happen(s, "managers_return", list{ "node2", "node3" })
  same(false, kept.split)
  same(false, kept.engines.node2.control)
  fine(s, kept, "event")
  s = act(s, "remove_node", { node_id = "id2" })
  local alone = happen(s, "managers_return", list{ "node2" })
  same("pending", alone.engines.node2.local_state)
  fine(s, alone, "event")
  local both = happen(s, "managers_return", list{ "node2", "node3" })
  same(true, both.split)
  same(2, E.count(both.leaders))
  assert(never("split_brain", s, both, "event"))
  same(false, swarm.managers_return.when(st(s, { node2 = true, node3 = true })))
end)

test("machines with an attestation never return", function()
  local s = act(lost(m3, { 1 }), "force_new_cluster", { node = "node1" }, nil, { node2 = true, node3 = true })
  same(nil, s.gone)
end)

test("the loss of a manager can cost the quorum or only the leader", function()
  local s = whole(m3)
  same(3, #swarm.manager_lost.when(st(s)))
  local one = happen(s, "manager_lost", "node1")
  same("id2", one.leader)
  same(2, one.quorum.answering)
  local two = happen(one, "manager_lost", "node2")
  same(false, two.quorum.held)
  same(nil, two.leader)
  fine(one, two, "event")
  broken("held_quorum", one, two, "1 of 3 managers")
  same(false, swarm.manager_lost.when(st(happen(two, "manager_lost", "node3"))))
end)

test("the loss of a worker also removes its tasks", function()
  local s = whole(m3)
  s.engines.node4 = { answers = true, control = false, local_state = "active", node_id = "id4", members = {} }
  s.nodes.id4 = { name = "node4", role = "worker", in_raft = false, state = "ready", availability = "active", labels = {}, ghost = false }
  s.services.web = { mode = "replicated", desired = 2, running = 2, local_volume = false, spread = { id4 = 1, id1 = 1 } }
  same("node4", swarm.worker_lost.when(st(s))[1])
  local after = happen(s, "worker_lost", "node4")
  same(1, after.services.web.running)
  same("down", after.nodes.id4.state)
  same("services lack tasks: web 1/2", swarm.services_at_count.finally(st(after)))
  same(nil, swarm.services_at_count.finally(st(s)))
  same(false, swarm.worker_lost.when(st(after)))
end)

test("workers are equivalent if they differ only in names and in facts for people", function()
  local s = whole(m3)
  for i = 4, 7 do
    s.engines["node" .. i] = { answers = true, control = false, local_state = "active", node_id = "id" .. i, host = "h" .. i, address = "10.0.0." .. i,
                               clock_offset_ms = i, members = { id1 = "10.0.0.1:2377" } }
    s.nodes["id" .. i] = { name = "node" .. i, host = "h" .. i, role = "worker", in_raft = false, state = "ready", availability = "active", labels = {}, ghost = false }
  end
  s.nodes.id6.labels = { disk = "ssd" }
  s.services.web = { mode = "replicated", desired = 1, running = 1, local_volume = false, spread = { id7 = 1 } }
  local _, alike = swarm.worker_lost.when(st(s))
  same(4, #alike)
  same(alike[1][1], alike[2][1])
  same(false, alike[1][1] == alike[3][1])
  same(false, alike[1][1] == alike[4][1])
  same("id4 h4 10.0.0.4", table.concat({ alike[1][2], alike[1][3], alike[1][4] }, " "))
end)

test("a task with a local volume must not start elsewhere while its old node may still run", function()
  local s = whole(m3, { 1, 2 })
  s.services.db = { mode = "replicated", desired = 1, running = 0, local_volume = true, spread = {}, force_update = 0 }
  local after = act(s, "force_update", { service = "db" })
  broken("local_volume", s, after, "node3 (down) may still run it")
  same(nil, never("local_volume", s, after, "step", { node3 = true }))
  s.services.db.running, s.services.db.spread = 1, { id1 = 1 }
  fine(s, act(s, "force_update", { service = "db" }))
end)

test("the last state of a manager must not be deleted, but a state on a disk is not lost", function()
  local s = lost(m3, { 1 })
  local gone = E.copy(s)
  gone.engines.node1 = { answers = true, control = false, local_state = "inactive", members = {}, swarm_dir = "empty" }
  broken("last_copy", s, gone, "node1")
  gone.engines.node1.swarm_dir = "present"
  fine(s, gone)
  fine(s, happen(s, "manager_lost", "node1"), "event")
end)

test("the last manager must stay a manager", function()
  local s = act(lost(m3, { 1 }), "force_new_cluster", { node = "node1" })
  local none = E.copy(s)
  none.managers = {}
  broken("last_manager", s, none, "no manager left")
  none.engines.node1 = { answers = false, control = false, members = {} }
  same(nil, swarm.last_manager.never({ swarm = none }, { swarm = s }, "step"), "a stopped engine can still be a manager")
  none.engines.node1 = { answers = true, control = false, local_state = "locked", members = {} }
  same(nil, swarm.last_manager.never({ swarm = none }, { swarm = s }, "step"), "and so can a locked engine")
  broken("last_manager", s, (act(s, "demote", { node_id = "id1" })), "no manager left")
  same(nil, (act(s, "leave", { node = "node1" })))
  same(nil, (act(s, "remove_node", { node_id = "id1" })))
end)

test("at the end, a swarm must have a quorum and an odd number of managers", function()
  same(nil, swarm.quorum_at_end.finally(st(whole(m3))))
  assert(swarm.quorum_at_end.finally(st(lost(m3, { 1 }))):find("1 of 3 managers", 1, true))
  same(nil, swarm.odd_voters.finally(st(whole(m3))))
  assert(swarm.odd_voters.finally(st(whole({ 1, 2 }))):find("2 managers", 1, true))
end)

test("the summary of a swarm is a single line", function()
  same("node1 (leader), node2; no answer: node3. 2 of 3 managers, 2 needed: quorum", swarm.picture(whole(m3, { 1, 2 })))
  same("node1; no answer: node2, node3. 1 of 3 managers, 2 needed: NO QUORUM", swarm.picture(lost(m3, { 1 })))
end)

test("forcing a new cluster can stop half way, report a late error, or leave a locked engine inactive", function()
  local s, with = lost(m3, { 1 }), { node = "node1" }
  local after, r = act(s, "force_new_cluster", with, "half_way")
  same("unknown", r)
  same("pending", swarm.force_new_cluster.done(st(after), with))
  after, r = act(s, "force_new_cluster", with, "late_error")
  same(nil, r)
  same(true, after.quorum.held)
  after = act(s, "force_new_cluster", with, "inactive")
  same("inactive", after.engines.node1.local_state)
  fine(s, after)
  s.cluster.autolock = "off"
  same(nil, (act(s, "force_new_cluster", with, "inactive")))
  same(nil, (act(s, "force_new_cluster", { node = "node2" })))
end)

test("a join can continue in the background, reach the other side of a split, or use a wrong address", function()
  local s = act(lost(m3, { 1 }), "force_new_cluster", { node = "node1" })
  s = swarm.after_machines_back(swarm.after_node_states_known(s))
  local with = { node = "node2", role = "manager" }
  local after, r = act(s, "join", with, "slow")
  same("unknown", r)
  same("pending", swarm.join.done(st(after), with))
  same(nil, (act(s, "join", with, "pending")))
  same(nil, (act(s, "join", with, "lands_apart")))
  after, r = act(s, "join", with)
  same("new-node2", r.node_id)
  fine(s, after)
  local moved = E.copy(s)
  moved.managers.id1.addr = "10.9.9.9:2377"
  same(nil, (act(moved, "join", with)))
  after = act(moved, "join", with, "pending")
  same(2, after.quorum.voters)
  same(1, after.quorum.answering)
  broken("held_quorum", moved, after, "pending: node2")
  local two = act(whole(m3), "force_new_cluster", { node = "node1" })
  two.engines.node4 = { answers = true, control = false, local_state = "inactive", members = {}, swarm_dir = "empty", address = "10.0.0.4" }
  same(nil, (act(two, "join", { node = "node4" })))
  after = act(two, "join", { node = "node4" }, "lands_apart")
  same(1, after.quorum.voters)
  same("id2", after.engines.node4.leader)
  fine(two, after)
end)

-- Joins node2 to the swarm of node1. node2 is already a member, with this role and without labels. Returns the result or the error, and the
-- requests that node1 has received.
local function join_again(with, role)
  local asked, clock = {}, 0
  local function record() return { ID = "id2", Version = { Index = 7 }, Spec = { Role = role, Availability = "active", Labels = {} }, Status = { State = "ready" } } end
  local answers = {
    ["node1 /_ping"] = "OK", ["node2 /_ping"] = "OK",
    ["node1 /info"] = { Swarm = { LocalNodeState = "active", ControlAvailable = true, NodeID = "id1" } },
    ["node2 /info"] = { Swarm = { LocalNodeState = "active", ControlAvailable = role == "manager", NodeID = "id2" } },
    ["node1 /nodes"] = { { ID = "id1", ManagerStatus = { Leader = true } }, record() }, ["node1 /nodes/id2"] = record(),
  }
  local ctx = { nodes = { node1 = {}, node2 = {} }, progress = function() end, now = function() return clock end, sleep = function(t) clock = clock + t * 1000 end }
  function ctx.fail(text) error({ failed = text }, 0) end
  function ctx.all(fns) return E.map(fns, function(f) return f() end) end
  function ctx.docker(node)
    return { get = function(_, path) return { ok = answers[node .. " " .. path] ~= nil, status = 200, body = answers[node .. " " .. path] } end,
             post = function(_, path, spec) asked[#asked + 1] = node .. " " .. path .. " " .. tostring(spec.Labels.zone) .. " " .. spec.Availability return { ok = true } end }
  end
  local ok, r = pcall(swarm.join.run, ctx, with)
  return ok and r.node_id or r.failed or r, table.concat(asked, "; ")
end

test("a node that has joined without its labels or availability gets them without a second join", function()
  local s = act(lost(m3, { 1 }), "force_new_cluster", { node = "node1" })
  s = swarm.after_machines_back(swarm.after_node_states_known(s))
  local with = { node = "node2", role = "manager", labels = { zone = "b" }, availability = "pause" }
  local after = act(s, "join", with)
  same("new-node2", swarm.join.done(st(after), with).node_id)
  after.nodes["new-node2"].labels = {}
  same(false, swarm.join.done(st(after), with))
  local again, r = act(after, "join", with)
  same("new-node2 b 2", r.node_id .. " " .. again.nodes["new-node2"].labels.zone .. " " .. again.quorum.voters)
  after.nodes["new-node2"].labels, after.nodes["new-node2"].availability = { zone = "b" }, "active"
  same(false, swarm.join.done(st(after), with))
  local said, asked = join_again(with, "manager")
  same("id2", said)
  same("node1 /nodes/id2/update?version=7 b pause", asked)
  for _, refused in ipairs{ { { node = "node2", role = "manager" }, "manager" }, { with, "worker" } } do
    said, asked = join_again(refused[1], refused[2])
    assert(said:find("swarm/reset-node", 1, true), said)
    same("", asked)
  end
end)

test("a manager that leaves without a demotion stays a member, and may cost the quorum", function()
  local s = whole(m3)
  local after = act(s, "leave", { node = "node3" }, "ghost")
  same(3, after.quorum.voters)
  same(2, after.quorum.answering)
  fine(s, after)
  s = whole({ 1, 2 })
  broken("held_quorum", s, (act(s, "leave", { node = "node2" }, "ghost")), "left: node2")
  fine(s, (act(s, "leave", { node = "node2" })))
end)

test("demoting, promoting and removing a node can stop half way or report a late error", function()
  local s, with = whole(m3), { node_id = "id3" }
  local after, r = act(s, "demote", with, "half")
  same("unknown", r)
  same("pending", swarm.demote.done(st(after), with))
  after, r = act(s, "demote", with, "late_error")
  same(nil, r)
  same(2, after.quorum.voters)
  fine(s, after)
  r = select(2, act(after, "promote", with, "half"))
  same("unknown", r)
  same(3, act(after, "promote", with, "late_error").quorum.voters)
  s = whole(m3, { 1, 2 })
  after = act(s, "remove_node", with, "half")
  same("worker", after.nodes.id3.role)
  same(nil, act(s, "remove_node", with, "late_error").nodes.id3)
  same(nil, (act(whole(m3), "remove_node", with)))
  same(nil, (act(after, "remove_node", with, "half")))
  broken("held_quorum", s, (act(s, "demote", { node_id = "id1" })), "loses its quorum")
end)

test("an update of a service can be paused, and scaling can miss the requested number", function()
  local s = whole(m3)
  s.services.web = { mode = "replicated", desired = 2, running = 2, local_volume = false, spread = { id1 = 2 }, force_update = 0 }
  same("paused", act(s, "force_update", { service = "web" }, "paused").services.web.update)
  same(2, act(s, "scale", { service = "web", replicas = 4 }, "short").services.web.running)
  same(nil, (act(s, "scale", { service = "web", replicas = 1 }, "short")))
  same(nil, (act(s, "scale", { service = "none", replicas = 1 })))
  same(nil, (act(lost(m3, { 1 }), "force_update", { service = "web" }, "paused")))
end)

H.run()
