-- Tests the pure parts of stdlib/dtr: effects, outcomes, rules and events, including the cases that cause a split brain.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local dtr = H.family("dtr")
local E, test, same = H.env, H.test, H.same
local list = E.list

-- ---- states for the tests ------------------------------------------------------------------------------------------

local letters = { "aaa10e1c15b6", "bbb20e1c15b6", "ccc30e1c15b6", "ddd40e1c15b6", "eee50e1c15b6", "fff60e1c15b6", "abc70e1c15b6" }
local a, b, c, d, e = table.unpack(letters)

-- cluster("aaabb", { cut = true, down = {…}, sick = {…} }): returns a state with one replica for each letter, on node1, node2, … With `cut`, replicas with
-- different letters cannot reach each other. `down` lists the replicas that do not answer, and `sick` lists the unhealthy replicas.
local function cluster(sides, o)
  o = o or {}
  local s = { version = "2.7.6", cut = o.cut or false, replicas = {}, gone = {}, nodes = {} }
  local ids = list{}
  for i = 1, #sides do ids[i] = letters[i] end
  ids = E.sorted(ids)
  for i = 1, #sides do
    local side = sides:sub(i, i)
    s.replicas[letters[i]] = { node = "node" .. i, answers = true, health = "healthy", members = E.copy(ids), side = side, volumes = "present" }
    s.nodes["node" .. i] = { side = side }
  end
  for i = 1, 9 do s.nodes["node" .. i] = s.nodes["node" .. i] or {} end
  local state = { dtr = s, attested = {} }
  for _, id in ipairs(o.down or {}) do s.replicas[id].answers = false end
  dtr.lib.recount(s, { sick = E.map(o.sick or {}, function() return true end) })
  for _, id in ipairs(o.sick or {}) do s.replicas[id].health = "unhealthy" end
  if o.sick then dtr.lib.recount(s, dtr.lib.before(s)) end
  return state
end

local function fits(state)
  same(nil, H.misfit(dtr.cluster.schema, state.dtr))
  return state
end

-- Applies an action's effect, or one of its other outcomes, to a copy of the state. Returns the copy and the result of the applied function.
local function act(state, name, with, outcome)
  local after = E.copy(state)
  local fn = outcome and dtr[name].outcomes[outcome] or dtr[name].effect
  local r = fn(after, with)
  if r == false then after = E.copy(state) end
  return fits(after), r
end

local function happen(state, name, choice)
  local after = E.copy(state)
  dtr[name].effect(after, choice)
  return fits(after)
end

local function never(rule, before, after, by) return dtr[rule].never(after, before, by or "step") end
local function broken(rule, before, after, words)
  local m = never(rule, before, after)
  assert(m, rule .. " says nothing")
  assert(m:find(words, 1, true), m)
end
local function picture(state) return dtr.picture(state.dtr) end
local function count_keys(t) return E.count(t) end

local function held(state, voters, healthy)
  same(true, state.dtr.quorum.held, picture(state))
  same(voters, state.dtr.quorum.voters, picture(state))
  same(healthy, state.dtr.quorum.healthy, picture(state))
end

-- Checks that a change breaks none of these rules.
local function fine(before, after)
  for _, rule in ipairs{ "split_brain", "held_quorum", "last_copy", "layer" } do
    same(nil, never(rule, before, after), rule)
  end
end

-- ---- the quorum, as each replica reports it ------------------------------------------------------------------------

test("a healthy cluster has its quorum without a network cut", function()
  held(cluster("aaa"), 3, 3)
  same("node1, node2, node3. 3 replicas, 2 needed: quorum", picture(cluster("aaa")))
  same(true, dtr.quorum.holds(cluster("aaa")))
  same(true, dtr.healthy.holds(cluster("aaa")))
end)

test("after a cut of three and two replicas, the three have the quorum and the two are unhealthy", function()
  local s = cluster("aaabb", { cut = true })
  held(s, 5, 3)
  same("unhealthy", s.dtr.replicas[d].health)
  same("node1, node2, node3 | network cut | node4, node5. 5 replicas, 3 needed: quorum of node1, node2, node3", picture(s))
  same("ddd40e1c15b6 eee50e1c15b6", table.concat(dtr.ids(dtr.unhealthy_replicas(s.dtr)), " "))
  same(true, dtr.quorum.holds(s))
  same(false, dtr.healthy.holds(s))
end)

test("two of five replicas have no quorum, and are unhealthy although they run", function()
  local s = cluster("aaaaa", { down = { c, d, e } })
  same(false, s.dtr.quorum.held)
  same(3, s.dtr.quorum.needed)
  same("unhealthy", s.dtr.replicas[a].health)
  same("unknown", s.dtr.replicas[c].health)
  same("node1, node2; no answer: node3, node4, node5. 5 replicas, 3 needed: NO QUORUM", picture(s))
  same(false, dtr.quorum.holds(s))
end)

test("a cut in the middle of four replicas stops both halves", function()
  local s = cluster("aabb", { cut = true })
  same(false, s.dtr.quorum.held)
  same(nil, never("split_brain", cluster("aabb"), s))
end)

test("an unhealthy replica stays unhealthy when other replicas change", function()
  local s = cluster("aaaaa", { sick = { b } })
  held(s, 5, 4)
  s = happen(s, "replica_lost", c)
  same("unhealthy", s.dtr.replicas[b].health)
  held(s, 5, 3)
  s = happen(s, "replica_lost", d)
  same(false, s.dtr.quorum.held)
end)

-- ---- a network cut (3 and 2 replicas): joining before or after the minority is removed -----------------------------

test("a replica that joins the minority of a network cut causes a split brain", function()
  local whole = cluster("aaabb")
  local cut = happen(whole, "link_breaks")
  same(nil, never("split_brain", whole, cut, "event"))
  held(cut, 5, 3)
  local split, how = act(cut, "join", { node = "node6", existing_replica = a }, "minority")
  same("ok", how)
  broken("split_brain", cut, split, "node1, node2, node3 and node4, node5, node6")
  same("b", split.dtr.replicas["new-node6"].side)
  same(3, split.dtr.replicas[d].needed)
  same("node1, node2, node3 | network cut | node4, node5, node6. node1, node2, node3 and node4, node5, node6 can both accept writes: split brain", picture(split))
  same(false, (dtr.quorum.holds(split)))
end)

test("if the two replicas behind the cut are removed first, new replicas can join safely", function()
  local cut = cluster("aaabb", { cut = true })
  local s = act(cut, "remove", { existing_replica = a, replicas = list{ d, e } })
  fine(cut, s)
  held(s, 3, 3)
  same(3, count_keys(s.dtr.replicas))
  for _, node in ipairs{ "node6", "node7" } do
    same(false, select(2, act(s, "join", { node = node, existing_replica = a }, "minority")), "no replica is left behind the cut")
    local after, outputs = act(s, "join", { node = node, existing_replica = a })
    same("new-" .. node, outputs.replica)
    fine(s, after)
    s = after
  end
  held(s, 5, 5)
  same(nil, dtr.odd_replicas.finally(s))
  same(nil, dtr.quorum_at_end.finally(s))
end)

test("removed replicas behind a cut can still cause a split brain with a new replica", function()
  local s = act(cluster("aaabb", { cut = true, down = { d, e } }), "remove", { existing_replica = a, replicas = list{ d, e } })
  held(s, 3, 3)
  same(2, count_keys(s.dtr.gone))
  local both = happen(s, "replicas_return", list{ d, e })
  same(nil, never("split_brain", s, both, "event"))
  same("node1, node2, node3 | network cut | not counted: node4, node5. 3 replicas, 2 needed: quorum of node1, node2, node3", picture(both))
  local split = act(both, "join", { node = "node6", existing_replica = a }, "minority")
  broken("split_brain", both, split, "node4, node5, node6")
end)

test("a change of a cluster that is already split does not break the rule again", function()
  local cut = cluster("aaabb", { cut = true })
  local split = act(cut, "join", { node = "node6", existing_replica = a }, "minority")
  local less = act(split, "destroy", { replica = "new-node6" })
  same(nil, never("split_brain", split, less))
  same(nil, never("split_brain", split, act(split, "join", { node = "node7", existing_replica = a }, "half")))
end)

-- ---- join ----------------------------------------------------------------------------------------------------------

test("all reachable replicas know a new replica, and behind a cut the old majority counts", function()
  local s = act(cluster("aaa"), "join", { node = "node4", existing_replica = a })
  held(s, 4, 4)
  same(nil, s.dtr.replicas[a].needed)
  same(4, #s.dtr.replicas[c].members)
  s = act(cluster("aaabb", { cut = true }), "join", { node = "node6", existing_replica = a })
  held(s, 6, 4)
  same(3, s.dtr.replicas[a].needed)
  same(5, #s.dtr.replicas[d].members)
  s = happen(s, "link_heals")
  held(s, 6, 6)
  same(nil, s.dtr.replicas[a].needed)
  same(6, #s.dtr.replicas[d].members)
end)

test("a new replica joins the side of its node, if that side is known", function()
  local cut = cluster("aaabb", { cut = true })
  cut.dtr.nodes.node6.side = "b"
  same(false, select(2, act(cut, "join", { node = "node6", existing_replica = a }, "minority")))
  broken("split_brain", cut, act(cut, "join", { node = "node6", existing_replica = a }), "node4, node5, node6")
  cut.dtr.nodes.node6.side = "a"
  held(act(cut, "join", { node = "node6", existing_replica = a }), 6, 4)
  same(false, select(2, act(cut, "join", { node = "node6", existing_replica = a }, "minority")))
end)

test("without a cut, no replica can join the wrong side", function()
  same(false, select(2, act(cluster("aaabb"), "join", { node = "node6", existing_replica = a }, "minority")))
end)

test("an incomplete join leaves containers without a member, and dtr.remove removes them", function()
  local s, how = act(cluster("aaa"), "join", { node = "node4", existing_replica = a }, "half")
  same(nil, how)
  held(s, 3, 3)
  same("node1, node2, node3; not a member: node4. 3 replicas, 2 needed: quorum", picture(s))
  same("pending", dtr.join.done(s, { node = "node4" }))
  local clear = act(s, "remove", { existing_replica = a, replicas = dtr.ids(dtr.unhealthy_replicas(s.dtr)) })
  same(3, count_keys(clear.dtr.replicas))
end)

test("a join fails without a quorum, through an unhealthy replica, or on a node with a replica", function()
  for _, case in ipairs{ { cluster("aaaaa", { down = { c, d, e } }), "node6", a }, { cluster("aaabb", { cut = true }), "node6", d },
                         { cluster("aaa"), "node3", a } } do
    local with = { node = case[2], existing_replica = case[3] }
    same(false, select(2, act(case[1], "join", with)))
    same(false, select(2, act(case[1], "join", with, "half")))
  end
end)

test("a join has happened if its node has a healthy member", function()
  local s = cluster("aaa")
  same(false, dtr.join.done(s, { node = "node4" }))
  s = act(s, "join", { node = "node4", existing_replica = a, replica = "000000000001" })
  same("000000000001", dtr.join.done(s, { node = "node4" }).replica)
end)

-- ---- remove --------------------------------------------------------------------------------------------------------

test("an incomplete removal leaves the second replica in the membership", function()
  local cut = cluster("aaabb", { cut = true })
  local with = { existing_replica = a, replicas = list{ d, e } }
  local s, how = act(cut, "remove", with, "partial")
  same(nil, how)
  fine(cut, s)
  held(s, 4, 3)
  same(false, dtr.remove.done(s, with))
  same(false, select(2, act(cut, "remove", { existing_replica = a, replicas = list{ d } }, "partial")))
end)

test("a removal with a late error leaves containers without a member", function()
  local cut = cluster("aaabb", { cut = true })
  local with = { existing_replica = a, replicas = list{ d, e } }
  local s = act(cut, "remove", with, "late_error")
  fine(cut, s)
  held(s, 3, 3)
  same(5, count_keys(s.dtr.replicas))
  local healed = happen(s, "link_heals")
  held(healed, 3, 3)
  same(nil, never("split_brain", s, healed, "event"))
  local again = act(s, "remove", with)
  same(3, count_keys(again.dtr.replicas))
  same("table", type(dtr.remove.done(again, with)))
end)

test("a removal fails through a removed replica or without a quorum, and succeeds for an empty list", function()
  same(false, select(2, act(cluster("aaa"), "remove", { existing_replica = a, replicas = list{ a, b } })))
  same(false, select(2, act(cluster("aaaaa", { down = { c, d, e } }), "remove", { existing_replica = a, replicas = list{ c } })))
  same(nil, select(2, act(cluster("aaaaa", { down = { c, d, e } }), "remove", { existing_replica = a, replicas = list{} })))
end)

test("a node that is cut off from all replicas cannot join", function()
  local cut = cluster("aaabb", { cut = true })
  cut.dtr.nodes.node6.side = "c"
  same(false, select(2, act(cut, "join", { node = "node6", existing_replica = a })))
end)

test("a removed replica that returns is not a member", function()
  local s = act(cluster("aaa", { down = { c } }), "remove", { existing_replica = a, replicas = list{ c } })
  held(s, 2, 2)
  local back = happen(s, "replicas_return", list{ c })
  same(nil, never("split_brain", s, back, "event"))
  same(2, #back.dtr.replicas[a].members)
  same("unhealthy", back.dtr.replicas[c].health)
end)

-- ---- destroy -------------------------------------------------------------------------------------------------------

test("a destroyed replica is still a member, so two of three have the quorum, but one of three does not", function()
  local s = act(cluster("aaa"), "destroy", { replica = c })
  held(s, 3, 2)
  same(nil, never("held_quorum", cluster("aaa"), s))
  broken("held_quorum", s, act(s, "destroy", { replica = b }), "node1. 3 replicas, 2 needed: NO QUORUM")
  same("table", type(dtr.destroy.done(s, { replica = c })))
  same(false, dtr.destroy.done(s, { replica = b }))
end)

test("a replica without volumes is gone", function()
  local s = act(cluster("a"), "destroy", { replica = a }, "volumes_only")
  broken("last_copy", cluster("a"), s, a)
  same("no volumes: node1. 1 replica, 1 needed: NO QUORUM", picture(s))
end)

-- ---- emergency repair ----------------------------------------------------------------------------------------------

test("an emergency repair leaves one replica, and needs an attestation for each silent replica", function()
  local lost = cluster("aaaaa", { down = { c, d, e } })
  same("node3 node4 node5", table.concat(E.keys(dtr.emergency_repair.attests(lost, { replica = a })), " "))
  for _, n in ipairs{ "node3", "node4", "node5" } do lost.attested[n] = true end
  local s = act(lost, "emergency_repair", { replica = a })
  fine(lost, s)
  held(s, 1, 1)
  same("node1. 1 replica, 1 needed: quorum", picture(s))
  same(false, dtr.replicas_return.when(s))
  same("table", type(dtr.emergency_repair.done(s, { replica = a })))
  same(false, dtr.emergency_repair.done(lost, { replica = a }))
end)

test("without attestations, the old replicas can return together and cause a split brain", function()
  local s = act(cluster("aaaaa", { down = { c, d, e } }), "emergency_repair", { replica = a })
  local sets = dtr.replicas_return.when(s)
  same(7, #sets)
  local back = happen(s, "replicas_return", list{ c, d, e })
  broken("split_brain", s, back, "node1 and node3, node4, node5")
  same(nil, never("split_brain", s, happen(s, "replicas_return", list{ c, d }), "event"))
end)

test("a repair with a late error leaves the other replicas running, which can cause a split brain", function()
  local lost = cluster("aaaaa", { down = { c, d, e } })
  same(nil, never("split_brain", lost, act(lost, "emergency_repair", { replica = a }, "late_error")))
  local well = cluster("aaa")
  broken("split_brain", well, act(well, "emergency_repair", { replica = a }, "late_error"), "node1 and node2, node3")
end)

test("a repair that finds corrupt volumes loses no data, and the next candidate is another replica", function()
  local lost = cluster("aaaaa", { down = { c, d, e } })
  same(a, dtr.best_repair_candidate(lost.dtr).id)
  local s = act(lost, "emergency_repair", { replica = a }, "fails_on_replica")
  fine(lost, s)
  same("node2; corrupt: node1; no answer: node3, node4, node5. 5 replicas, 3 needed: NO QUORUM", picture(s))
  same(b, dtr.best_repair_candidate(s.dtr).id)
  s = act(s, "emergency_repair", { replica = b })
  held(s, 1, 1)
end)

test("corrupt volumes do not count as a copy of the data", function()
  local lost = cluster("aaaaa", { down = { c, d, e } })
  lost.dtr.replicas[a].volumes = "corrupt"
  same(nil, dtr.last_copy.never(act(lost, "destroy", { replica = a }), lost))
  same("replica " .. b .. " on node2 had the last good volumes, and loses them", dtr.last_copy.never(act(lost, "destroy", { replica = b }), lost))
end)

test("a repair of a replica with corrupt volumes fails", function()
  local lost = cluster("aaaaa", { down = { c, d, e } })
  lost.dtr.replicas[a].volumes = "corrupt"
  same(false, select(2, act(lost, "emergency_repair", { replica = a })))
  same(false, select(2, act(lost, "emergency_repair", { replica = a }, "late_error")))
end)

-- ---- restore, backup, reconfigure ----------------------------------------------------------------------------------

test("a restore creates a cluster of one replica", function()
  local none = { dtr = { version = "2.7.6", cut = false, replicas = {}, gone = {}, nodes = { node1 = {} }, quorum = { held = false, voters = 0, needed = 1, healthy = 0, why = "" } } }
  local with = { node = "node1", file = "/b.tar" }
  local s, outputs = act(none, "restore", with)
  same("new-node1", outputs.replica)
  held(s, 1, 1)
  same("new-node1", dtr.restore.done(s, with).replica)
  same(false, dtr.restore.done(none, with))
  same(0, count_keys(act(none, "restore", with, "wrong_version").dtr.replicas))
  s = act(none, "restore", with, "half")
  same(false, s.dtr.quorum.held)
  same("pending", dtr.restore.done(s, with))
end)

test("a restore while an old cluster runs or returns causes a split brain", function()
  local well = cluster("aaa")
  broken("split_brain", well, act(well, "restore", { node = "node4" }), "node1, node2, node3 and node4")
  local lost = cluster("aaa", { down = { a, b, c } })
  same(3, count_keys(dtr.restore.attests(lost, { node = "node4" })))
  local s = act(lost, "restore", { node = "node4" })
  held(s, 1, 1)
  broken("split_brain", s, happen(s, "replicas_return", list{ a, b }), "node1, node2 and node4")
end)

test("a backup returns its file, and dtr.reconfigure keeps the membership", function()
  local cut = cluster("aaabb", { cut = true })
  same("/b.tar", dtr.backup.effect(cut, { existing_replica = a, file = "/b.tar" }).file)
  same(false, dtr.backup.effect(cut, { existing_replica = d, file = "/b.tar" }))
  same(nil, dtr.reconfigure.effect(cluster("aaa"), { existing_replica = a, settings = { ["log-level"] = "debug" } }))
end)

-- ---- rules ---------------------------------------------------------------------------------------------------------

test("only a step that loses the quorum breaks the rule, not an event or an earlier loss", function()
  local whole = cluster("aaa", { down = { c } })
  local lost = happen(whole, "replica_lost", b)
  same(false, lost.dtr.quorum.held)
  same(nil, never("held_quorum", whole, lost, "event"))
  assert(never("held_quorum", whole, lost, "step"))
  same(nil, never("held_quorum", lost, happen(lost, "replica_lost", a), "step"))
end)

test("the last healthy copy must not be destroyed, but one of two may be", function()
  local two = cluster("aa")
  same(nil, never("last_copy", two, act(two, "destroy", { replica = a })))
  local one = cluster("a")
  broken("last_copy", one, act(one, "destroy", { replica = a }), "node1")
  same(nil, never("last_copy", one, happen(one, "replica_lost", a), "event"))
end)

test("volumes on a silent machine do not count as a copy", function()
  local s = cluster("aaa", { down = { b, c } })
  broken("last_copy", s, act(s, "destroy", { replica = a }), a)
end)

test("DTR must not be changed while the swarm has no quorum", function()
  local before = cluster("aaa")
  local after = act(before, "remove", { existing_replica = a, replicas = list{ c } })
  before.swarm, after.swarm = { quorum = { held = true } }, { quorum = { held = true } }
  same(nil, never("layer", before, after))
  before.swarm.quorum.held = false
  broken("layer", before, after, "swarm/recover-quorum")
  same(nil, never("layer", before, before))
  same(nil, never("layer", before, after, "event"))
end)

test("at the end, DTR must have its quorum and an odd number of replicas", function()
  same(nil, dtr.quorum_at_end.finally(cluster("aaa")))
  assert(dtr.quorum_at_end.finally(cluster("aaaaa", { down = { c, d, e } })):find("NO QUORUM", 1, true))
  same(nil, dtr.odd_replicas.finally(cluster("aaaaa")))
  assert(dtr.odd_replicas.finally(cluster("aaaa")):find("4 replicas", 1, true))
end)

-- ---- events --------------------------------------------------------------------------------------------------------

test("each replica that answers can be lost, and can return unchanged", function()
  local s = cluster("aaa")
  same(3, #dtr.replica_lost.when(s))
  local lost = happen(s, "replica_lost", b)
  same(2, #dtr.replica_lost.when(lost))
  same(b, dtr.replicas_return.when(lost)[1][1])
  held(happen(lost, "replicas_return", list{ b }), 3, 3)
  same(false, dtr.replicas_return.when(s))
end)

test("lost replicas can return one by one or all together", function()
  local s = cluster("aaaaaaa", { down = { b, c, d, e, letters[6] } })
  same(6, #dtr.replicas_return.when(s))
end)

test("the network can be cut only if the sides are known", function()
  same(false, dtr.link_breaks.when(cluster("aaa")))
  same(true, dtr.link_breaks.when(cluster("aab")))
  same(false, dtr.link_breaks.when(cluster("aab", { cut = true })))
  same(true, dtr.link_heals.when(cluster("aab", { cut = true })))
  same(false, dtr.link_heals.when(cluster("aab")))
end)

test("after a cut, the members of the majority count, and removed replicas are not added again", function()
  local s = cluster("aaaabb", { cut = true, down = { d } })
  same(false, s.dtr.quorum.held)
  s = cluster("aaaaabb", { cut = true, down = { d } })
  held(s, 7, 4)
  s = act(s, "remove", { existing_replica = a, replicas = list{ d } })
  same(7, #s.dtr.replicas[letters[6]].members)
  s = happen(s, "link_heals")
  held(s, 6, 6)
  same(6, #s.dtr.replicas[letters[6]].members)
end)

test("after a split, a healed network merges the members of both sides", function()
  local cut = cluster("aaabb", { cut = true })
  local split = act(cut, "join", { node = "node6", existing_replica = a }, "minority")
  local s = happen(split, "link_heals")
  held(s, 6, 6)
  same(nil, dtr.lib.rivals(s.dtr, dtr.lib.view(s.dtr)))
end)

-- ---- functions -----------------------------------------------------------------------------------------------------

test("the best healthy replica belongs to the majority, if there is one", function()
  local s = cluster("bbaaa", { cut = true })
  same(c, dtr.best_healthy_replica(s.dtr).id)
  s.dtr.replicas[e].last_good = 3
  same(e, dtr.best_healthy_replica(s.dtr).id)
  same(a, dtr.best_healthy_replica(cluster("aaaaa", { down = { c, d, e } }).dtr).id)
  same("", dtr.best_healthy_replica({ replicas = {}, quorum = {} }).id)
end)

test("candidates for a repair have evidence, and the replica that was healthy last is the first", function()
  local s = cluster("aaaaa", { down = { c, d, e } })
  s.dtr.replicas[a].last_good, s.dtr.replicas[b].last_good = 900, 30
  same(b, dtr.best_repair_candidate(s.dtr).id)
  assert(dtr.best_repair_candidate(s.dtr).evidence:find("30 s ago", 1, true))
  same(2, #dtr.repair_candidates(s.dtr))
  s.dtr.replicas[b].last_good = nil -- a replica that was never healthy comes last
  same(a, dtr.best_repair_candidate(s.dtr).id)
  same("", dtr.best_repair_candidate(cluster("aa", { down = { a, b } }).dtr).id)
end)

test("the target number of replicas is odd, and at most seven", function()
  same(5, dtr.target_replica_count(cluster("aaa").dtr, 2))
  same(3, dtr.target_replica_count(cluster("aaa").dtr, 1))
  same(7, dtr.target_replica_count(cluster("aaaaa").dtr, 9))
  same(3, dtr.target_replica_count(cluster("aaa").dtr))
end)

test("short IDs of replicas are unique", function()
  local s = cluster("aa")
  s.dtr.replicas["aaa1ffffffff"] = E.copy(s.dtr.replicas[a])
  same("aaa10", dtr.lib.short(s.dtr, a))
  same("bbb", dtr.lib.short(s.dtr, b))
  same("new-node4", dtr.lib.short(s.dtr, "new-node4"))
end)

test("replicas with a stopped database need no attestation and form no second cluster", function()
  local s = cluster("aaa")
  for _, id in ipairs{ b, c } do s.dtr.replicas[id].stopped = true end
  dtr.lib.recount(s.dtr, { sick = {} })
  same("node1; stopped: node2, node3. 3 replicas, 2 needed: NO QUORUM", picture(s))
  same(0, count_keys(dtr.emergency_repair.attests(s, { replica = a })))
  for _, outcome in ipairs{ false, "late_error" } do
    local after = act(s, "emergency_repair", { replica = a }, outcome or nil)
    fine(s, after)
    held(after, 1, 1)
  end
  local other = act(s, "emergency_repair", { replica = b })
  held(other, 1, 1)
  same("healthy", other.dtr.replicas[b].health)
  same(nil, act(s, "destroy", { replica = c }).dtr.replicas[c])
end)

test("a destroyed replica is shown as gone while other replicas count it", function()
  local s = act(cluster("aaaaa"), "destroy", { replica = e })
  same("absent", s.dtr.replicas[e].volumes)
  same("node1, node2, node3, node4; gone: eee. 5 replicas, 3 needed: quorum", picture(s))
  same(0, count_keys(dtr.lib.absent(s.dtr)))
  assert(dtr.destroy.done(s, { replica = e }))
  local removed = act(s, "remove", { existing_replica = a, replicas = list{ e } })
  same(nil, removed.dtr.replicas[e])
  same(0, count_keys(removed.dtr.gone))
  held(removed, 4, 4)
  for _, id in ipairs{ d, c } do s = act(s, "destroy", { replica = id }) end
  same("node1, node2. 5 replicas, 3 needed: NO QUORUM", picture(s))
end)

H.run()
