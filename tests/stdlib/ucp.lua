-- Tests the pure parts of stdlib/ucp: effects, outcomes, rules, versions, and all steps of a recovery one after the other.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local ucp = H.family("ucp")
local swarm = H.family("swarm")
H.env.swarm = swarm
local E, test, same = H.env, H.test, H.same
local list = E.list
local image = "docker/ucp:3.2.5"

-- ---- states for the tests ------------------------------------------------------------------------------------------

local function node_id(i) return string.rep(string.char(96 + i), 25) end

-- cluster("mmmw"): returns a state with managers and workers on node1, node2, … Capital letters are nodes that are down. o: installed (UCP; default: true),
-- fresh (no node is in a swarm)
local function cluster(roles, o)
  o = o or {}
  local s = { cluster = { id = "w0rld", autolock = "off" }, leaders = {}, split = false, engines = {}, managers = {}, nodes = {}, services = {} }
  local u = { installed = o.installed ~= false, managers = {}, leftovers = {}, nodes = {}, credentials = "unproved", why = "by hand" }
  if u.installed then u.version, u.id, u.url, u.agents = "3.2.5", "1D", "https://ucp.example:443", { desired = #roles, running = #roles } end
  local leader
  for i = 1, #roles do
    local r, name, id = roles:sub(i, i), "node" .. i, node_id(i)
    local up, manager = r:lower() == r, r:lower() == "m"
    local e = { answers = up, control = false, members = {}, address = "10.0.0." .. i }
    s.engines[name] = e
    if up then e.host, e.local_state, e.swarm_dir = name, "inactive", "empty" end
    if not o.fresh then
      if up then e.local_state, e.control, e.node_id, e.swarm_dir = "active", manager, id, "present" end
      s.nodes[id] = { name = name, host = name, role = manager and "manager" or "worker", in_raft = manager, state = up and "ready" or "down",
                      availability = "active", labels = {}, addr = e.address, ghost = false }
      if manager then
        leader = leader or (up and id)
        s.managers[id] = { name = name, host = name, addr = e.address .. ":2377", answers = up, reachability = up and "reachable" or "unreachable",
                           members = list{}, in_raft = true }
        ucp.lib.set_manager(u, name, not up and "unknown" or u.installed and "running" or "absent", up and u.installed and "healthy" or "silent", u.version)
      end
    end
    if up then u.leftovers[name] = u.installed and not o.fresh and 20 or 0 end
  end
  s.leader = leader
  swarm.lib.settle(s)
  if o.fresh then s.quorum.why = "no engine that answers is a manager" end
  if not s.quorum.held then s.nodes = {} end
  ucp.lib.recount(u)
  return { swarm = s, ucp = u, attested = {} }
end

local function fits(state)
  same(nil, H.misfit(ucp.cluster.schema, state.ucp))
  same(nil, H.misfit(swarm.cluster.schema, state.swarm))
  return state
end

-- Applies an action's effect, or one of its other outcomes, to a copy of the state. Returns the copy and the result of the applied function.
local function act(state, name, with, outcome)
  local after = E.copy(state)
  with.image = with.image or image
  local fn = outcome and ucp[name].outcomes[outcome] or ucp[name].effect
  local r = fn(after, with, state)
  if r == false then after = E.copy(state) end
  return fits(after), r
end

local function never(rule, before, after, by) return ucp[rule].never(after, before, by or "step") end
local function broken(rule, before, after, words)
  local m = never(rule, before, after)
  assert(m, rule .. " says nothing")
  assert(m:find(words, 1, true), m)
end
local function fine(before, after)
  for _, rule in ipairs{ "restore_over_installed", "uninstall_with_dead_nodes", "layer", "second_swarm" } do same(nil, never(rule, before, after), rule) end
end
local function picture(state)
  local heading = ucp.heading(state.ucp)
  return (heading and heading .. ": " or "") .. ucp.picture(state.ucp)
end
local function holds(name, state) return ucp[name].holds(state) end

-- ---- versions ------------------------------------------------------------------------------------------------------

test("the version of an image is its tag, from any registry", function()
  local v = ucp.lib.image_version
  same("3.2.5", v("docker/ucp:3.2.5"))
  same("3.1.4", v("registry.example:5000/mirantis/ucp:3.1.4"))
  same("3.2.5", v("docker/ucp:3.2.5@sha256:0123"))
  same(nil, v("registry.example:5000/ucp"))
  same(nil, v("docker/ucp:latest"))
  same(nil, v("docker/ucp@sha256:0123"))
end)

test("a backup needs the same major and minor version, and the same or a later patch version", function()
  local r = ucp.lib.restorable
  same(true, r("3.2.5", "3.2.5"))
  same(true, r("3.2.5", "3.2.6"))
  same(false, r("3.2.5", "3.2.4"))
  same(false, r("3.1.4", "3.2.5"))
  same(false, r("3.2.5", "3.1.4"))
  same(nil, r(nil, "3.2.5"))
  same(nil, r("3.2.5", nil))
end)

test("versions are compared by their numbers, and a missing version is unknown", function()
  local f = ucp.lib.at_least
  same(false, f("3.1.15", 3, 2))
  same(false, f("2.2.22", 3, 2))
  same(true, f("3.2.0", 3, 2))
  same(true, f("3.7.1", 3, 2))
  same(true, f("4.0.0", 3, 2))
  same(nil, f(nil, 3, 2))
end)

-- ---- healthy -------------------------------------------------------------------------------------------------------

test("three healthy managers are healthy", function()
  local state = fits(cluster("mmmw"))
  same(true, (holds("healthy", state)))
  same(true, (holds("installed", state)))
  same(nil, ucp.healthy_at_end.finally(state))
  same("UCP 3.2.5: node1, node2, node3. ucp-kv on 3 of 3 managers, 2 needed: quorum", picture(state))
end)

test("with one of three managers lost, UCP is unhealthy but keeps its quorum, and the run may end", function()
  local state = fits(cluster("mmMw"))
  same(true, state.ucp.quorum.held)
  local ok, why = holds("healthy", state)
  same(false, ok)
  assert(why:find("node3", 1, true) and why:find("ucp/replace-manager", 1, true) and not why:find("restore", 1, true), why)
  same(nil, ucp.healthy_at_end.finally(state))
  same("UCP 3.2.5: node1, node2; no answer: node3. ucp-kv on 2 of 3 managers, 2 needed: quorum", picture(state))
end)

test("with half of the managers lost, UCP has no quorum, and the run must not end", function()
  local state = fits(cluster("mmMM"))
  same(false, state.ucp.quorum.held)
  same("unhealthy", state.ucp.managers.node1.ping)
  assert(ucp.healthy_at_end.finally(state):find("no quorum", 1, true))
end)

test("without UCP nothing is healthy, and the message names the right runbook", function()
  local state = cluster("mmm", { installed = false })
  local ok, why = holds("installed", state)
  same(false, ok)
  assert(why:find("ucp/restore-from-backup", 1, true), why)
  same(false, (holds("healthy", state)))
  same(nil, ucp.healthy_at_end.finally(state))
  same("no UCP: node1, node2, node3", picture(state))
end)

test("if only one of UCP's databases has lost its quorum, the message names it", function()
  local state = cluster("mmm")
  state.ucp.managers.node2.auth, state.ucp.managers.node3.auth = "stopped", "stopped"
  ucp.lib.recount(state.ucp)
  same(true, state.ucp.quorum.held)
  same(false, state.ucp.auth.held)
  assert(ucp.healthy_at_end.finally(state):find("ucp-auth-store", 1, true))
  assert(picture(state):find("ucp-auth-store on 1 of 3: NO QUORUM", 1, true), picture(state))
  assert(select(2, holds("healthy", state)):find("ucp-auth-store", 1, true))
end)

test("an unhealthy manager is reported at the end", function()
  local state = cluster("mmm")
  state.ucp.managers.node3.ping = "unhealthy"
  assert(ucp.healthy_at_end.finally(state):find("node3", 1, true))
end)

-- ---- backup --------------------------------------------------------------------------------------------------------

test("a backup changes nothing, and needs a manager with UCP", function()
  local before = cluster("mmmw")
  local after, r = act(before, "backup", { node = "node2", file = "/b.tar" })
  same("/b.tar", r.file)
  same(picture(before), picture(after))
  fine(before, after)
  same(false, select(2, act(before, "backup", { node = "node4", file = "/b.tar" })))
  same(false, select(2, act(cluster("mmm", { installed = false }), "backup", { node = "node1", file = "/b.tar" })))
  same(false, select(2, act(cluster("mMM"), "backup", { node = "node1", file = "/b.tar" })), "a swarm without quorum")
end)

test("a failed backup of UCP 3.1 leaves its manager stopped, but one of UCP 3.2 changes nothing", function()
  local before = cluster("mmm")
  local after, r = act(before, "backup", { node = "node2", file = "/b.tar", image = "docker/ucp:3.1.4" }, "fails")
  same(nil, r)
  same("stopped", after.ucp.managers.node2.kv)
  same(true, after.ucp.quorum.held)
  same("UCP 3.2.5: node1, node3; stopped: node2. ucp-kv on 2 of 3 managers, 2 needed: quorum", picture(after))
  fine(before, after)
  same(false, select(2, act(before, "backup", { node = "node2", file = "/b.tar" }, "fails")))
end)

test("a failed backup of UCP 3.1 on the only manager is an outage", function()
  local after = act(cluster("mw"), "backup", { node = "node1", file = "/b.tar", image = "docker/ucp:3.1.4" }, "fails")
  same(false, after.ucp.quorum.held)
end)

-- ---- uninstall -----------------------------------------------------------------------------------------------------

test("an uninstallation removes UCP from every node, and keeps the swarm", function()
  local before = cluster("mmmww")
  local after, r = act(before, "uninstall", { node = "node1" })
  same(nil, r)
  same(false, after.ucp.installed)
  same(0, E.count(ucp.lib.left(after.ucp)))
  same(3, E.count(after.ucp.managers, function(m) return m.kv == "absent" end))
  same(true, after.swarm.quorum.held)
  fine(before, after)
  same(true, ucp.uninstall.done(after, { node = "node1" }) ~= false)
end)

test("an uninstallation fails with a lost node, and stops half way", function()
  local before = cluster("mmMw")
  same(false, select(2, act(before, "uninstall", { node = "node1" })))
  local after = act(before, "uninstall", { node = "node1" }, "stuck")
  same(true, after.ucp.installed)
  same("absent", after.ucp.managers.node1.kv)
  same("unknown", after.ucp.managers.node3.kv)
  broken("uninstall_with_dead_nodes", before, after, "node3 is down")
  same(false, ucp.uninstall.done(after, { node = "node1" }))
  same(nil, never("uninstall_with_dead_nodes", before, after, "event"))
  same(false, select(2, act(before, "uninstall", { node = "node1", only_ready = true }, "stuck")), "the state of the nodes is checked first")
end)

test("an uninstallation can stop half way on a node that hangs", function()
  local before = cluster("mmm")
  local after = act(before, "uninstall", { node = "node1" }, "stuck")
  same(true, after.ucp.installed)
  same("running", after.ucp.managers.node3.kv)
  same(20, ucp.lib.left(after.ucp).node3)
  fine(before, after)
  local again = act(after, "uninstall", { node = "node1" })
  same(false, again.ucp.installed)
  same(0, E.count(ucp.lib.left(again.ucp)))
end)

test("UCP is not uninstalled through a worker, or without a quorum of the swarm", function()
  same(false, select(2, act(cluster("mmmw"), "uninstall", { node = "node4" })))
  local before = cluster("mMM")
  same(false, select(2, act(before, "uninstall", { node = "node1" })))
  same(false, select(2, act(before, "uninstall", { node = "node1" }, "stuck")))
end)

test("the state shows whether UCP was uninstalled", function()
  same(false, ucp.uninstall.done(cluster("mmm"), {}))
  local left = cluster("mmm", { installed = false })
  left.ucp.leftovers.node2 = 3
  same(false, ucp.uninstall.done(left, {}))
end)

-- ---- restore -------------------------------------------------------------------------------------------------------

test("a restore on a manager installs UCP on every manager that answers", function()
  local before = cluster("mmmw", { installed = false })
  local after, r = act(before, "restore", { node = "node2", file = "/b.tar", version = "3.2.4" })
  same("new-ucp", r.id)
  same(node_id(2), r.node_id)
  same("UCP 3.2.5: node1, node2, node3. ucp-kv on 3 of 3 managers, 2 needed: quorum", picture(after))
  same(true, (holds("healthy", after)))
  same(0, E.count(ucp.restore.attests(before, { node = "node2" })))
  fine(before, after)
  same("new-ucp", ucp.restore.done(after, { node = "node2" }).id)
  same(false, ucp.restore.done(before, { node = "node2" }))
end)

test("a restore on a machine without a swarm creates a swarm", function()
  local before = cluster("mmm", { installed = false, fresh = true })
  same(false, before.swarm.quorum.held)
  local after, r = act(before, "restore", { node = "node2", file = "/b.tar" })
  same("new-node2", r.node_id)
  same(true, after.swarm.quorum.held)
  same(1, after.swarm.quorum.voters)
  same("UCP 3.2.5: node2. ucp-kv on 1 of 1 manager, 1 needed: quorum", picture(after))
  fine(before, after)
end)

test("a restore fails if UCP is installed, on a worker, with an old swarm folder, and for another version", function()
  same(false, select(2, act(cluster("mmm"), "restore", { node = "node1", file = "/b.tar" })))
  local none = cluster("mmmw", { installed = false })
  same(false, select(2, act(none, "restore", { node = "node4", file = "/b.tar" })))
  same(false, select(2, act(none, "restore", { node = "node1", file = "/b.tar", version = "3.1.4" })))
  same(false, select(2, act(none, "restore", { node = "node1", file = "/b.tar", version = "3.1.4" }, "half")))
  local dirty = cluster("mmm", { installed = false, fresh = true })
  dirty.swarm.engines.node2.swarm_dir = "present"
  same(false, select(2, act(dirty, "restore", { node = "node2", file = "/b.tar" })))
end)

test("a refused restore changes nothing", function()
  local before = cluster("mmm", { installed = false })
  local after, r = act(before, "restore", { node = "node1", file = "/b.tar" }, "refused")
  same(nil, r)
  same(picture(before), picture(after))
end)

test("after an incomplete restore, UCP is installed but unhealthy", function()
  local before = cluster("mmm", { installed = false })
  local after = act(before, "restore", { node = "node1", file = "/b.tar" }, "half")
  same(true, after.ucp.installed)
  same(false, after.ucp.quorum.held)
  same("pending", ucp.restore.done(after, { node = "node1" }))
  assert(ucp.healthy_at_end.finally(after))
end)

test("managers that stay unhealthy after a restore are reported", function()
  local after, r = act(cluster("mmm", { installed = false }), "restore", { node = "node1", file = "/b.tar" }, "no_heal")
  same("ok", r)
  same("healthy", after.ucp.managers.node1.ping)
  same(false, (holds("healthy", after)))
  same(false, select(2, act(cluster("mw", { installed = false }), "restore", { node = "node1", file = "/b.tar" }, "no_heal")))
end)

test("a restore breaks the rule if another node has leftovers of UCP", function()
  local before = cluster("mmmw", { installed = false })
  before.ucp.leftovers.node4 = 7
  local after = act(before, "restore", { node = "node1", file = "/b.tar" })
  broken("restore_over_installed", before, after, "node4 has 7")
  same(nil, never("restore_over_installed", before, after, "event"))
end)

test("replacing an installed UCP by another one breaks the rule", function()
  local before = cluster("mmm")
  local after = E.copy(before)
  after.ucp.id = "0ther"
  broken("restore_over_installed", before, after, "UCP 3.2.5")
end)

test("a restore needs attestations of silent machines, except known workers", function()
  local state = cluster("mMMW", { installed = false })
  state.swarm.nodes = cluster("mmMW").swarm.nodes
  local a = ucp.restore.attests(state, { node = "node1" })
  same(2, E.count(a))
  assert(a.node2:find("was a manager, does not answer", 1, true), a.node2)
  local fresh = cluster("mMw", { installed = false, fresh = true })
  assert(ucp.restore.attests(fresh, { node = "node1" }).node2:find("may have data of the old UCP", 1, true))
end)

-- ---- layers --------------------------------------------------------------------------------------------------------

test("UCP must not be changed on a swarm without a quorum", function()
  local before = cluster("mMM")
  local after = E.copy(before)
  ucp.lib.take_away(after, function(node) return node == "node1" end, false)
  broken("layer", before, after, "changed on node1")
  after.ucp.installed = false
  broken("layer", before, after, "uninstalled")
  same(nil, never("layer", before, after, "event"))
  same(nil, never("layer", before, before))
end)

test("UCP must not be restored outside the swarm while other machines are in a swarm", function()
  local before = cluster("mMMw", { installed = false })
  before.swarm.engines.node4.local_state, before.swarm.engines.node4.swarm_dir = "inactive", "empty"
  local after, r = act(before, "restore", { node = "node4", file = "/b.tar" })
  same("new-node4", r.node_id)
  broken("layer", before, after, "swarm/recover-quorum")
end)

test("UCP must not be restored in a second swarm", function()
  local before = cluster("mmmw", { installed = false })
  before.swarm.engines.node4 = { answers = true, local_state = "inactive", control = false, members = {}, address = "10.0.0.4", swarm_dir = "empty" }
  before.swarm.nodes[node_id(4)] = nil
  local after, r = act(before, "restore", { node = "node4", file = "/b.tar" })
  same("new-node4", r.node_id)
  broken("second_swarm", before, after, "node4, which creates a second swarm. The existing swarm is: ")
  same(nil, never("second_swarm", before, after, "event"))
  local fresh = cluster("mmm", { installed = false, fresh = true })
  same(nil, never("second_swarm", fresh, (act(fresh, "restore", { node = "node1", file = "/b.tar" }))))
end)

-- ---- a complete recovery without a backup --------------------------------------------------------------------------

test("a recovery without a backup file gives a healthy UCP on the remaining manager", function()
  local state = cluster("mMMw")
  same(false, state.ucp.quorum.held)
  local function step(family, name, with)
    local after = E.copy(state)
    local r = family[name].effect(after, with, state)
    assert(r ~= false, name)
    if family == ucp then fine(state, after) end
    state = fits(after)
    return r
  end
  step(swarm, "force_new_cluster", { node = "node1" })
  for id, n in pairs(state.swarm.nodes) do n.state = id == node_id(1) and "ready" or id == node_id(4) and "ready" or "down" end
  same(2, #ucp.lib.dead_nodes(state.swarm))
  step(ucp, "backup", { node = "node1", image = image, file = "/b.tar" })
  same(false, select(2, act(state, "uninstall", { node = "node1" })))
  for _, n in ipairs(ucp.lib.dead_nodes(state.swarm)) do step(swarm, "remove_node", { node_id = n.node_id, name = n.name }) end
  same(0, #ucp.lib.dead_nodes(state.swarm))
  step(ucp, "uninstall", { node = "node1", image = image })
  same(0, E.count(ucp.lib.left(state.ucp)))
  same(2, E.count(ucp.restore.attests(state, { node = "node1" })))
  step(ucp, "restore", { node = "node1", image = image, file = "/b.tar" })
  same("UCP 3.2.5: node1. ucp-kv on 1 of 1 manager, 1 needed: quorum", picture(state))
end)

test("UCP is uninstalled with the image of its own version, from the same registry as the backup's image", function()
  same("docker/ucp:3.2.5", ucp.image_of_version("docker/ucp:3.1.4", "3.2.5"))
  same("mirantis/ucp:3.3.2", ucp.image_of_version("docker/ucp:3.2.5", "3.3.2"))
  same("registry:5000/ee/ucp:3.2.5", ucp.image_of_version("registry:5000/ee/ucp:3.1.4", "3.2.5"))
  same("r:5000/ucp:3.2.5", ucp.image_of_version("r:5000/ucp:3.1.4@sha256:ab", "3.2.5"))
  same("r:5000/ucp", ucp.image_of_version("r:5000/ucp", "3.2.5"))
  same("docker/ucp:3.1.4", ucp.image_of_version("docker/ucp:3.1.4", nil))
end)

H.run()
