-- Tests the findings of `quorate diagnose` in a swarm: machines, certificates and services. tests/cases/engines has the other findings.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local swarm, test, same = H.family("swarm"), H.test, H.same
local list = H.env.list

local now = "2026-03-01T12:00:00Z"

-- A healthy swarm of three managers. The function `change` receives the state and can edit it.
local function state(change)
  local s = { cluster = { id = "c" }, quorum = { held = true, voters = 3, needed = 2, answering = 3 }, leader = "id1", leaders = {}, split = false,
              engines = {}, managers = {}, nodes = {}, services = {} }
  for i = 1, 3 do
    local id, name = "id" .. i, "node" .. i
    s.engines[name] = { answers = true, local_state = "active", control = true, node_id = id, leader = "id1", members = {}, cluster_id = "c",
                        disk_free_percent = 60, clock_offset_ms = i, cert_expires = "2026-05-01T00:00:00Z", address = "10.0.0." .. i }
    s.managers[id] = { name = name, answers = true, reachability = "reachable", in_raft = true, addr = "10.0.0." .. i .. ":2377" }
    s.nodes[id] = { name = name, role = "manager", in_raft = true, state = "ready", ghost = false }
  end
  if change then change(s) end
  return { swarm = s }
end

local function found(code, change)
  local r = swarm[code].when(state(change), now) or {}
  local texts = {}
  for _, f in ipairs(r) do texts[#texts + 1] = (f.severity or swarm[code].severity) .. ": " .. f.what end
  return table.concat(texts, "; ")
end

local all = { "two_swarms", "clones", "no_quorum", "quorum_unknown", "even_managers", "engine_error", "locked", "manager_unavailable", "worker_unavailable",
              "other_swarm", "stale_record", "wrong_address", "certificate", "clock", "disk", "next_start",
              "tasks_missing", "uneven_tasks", "unstable", "not_asked", "unused_machine" }

-- Returns all findings of a swarm, as "code severity: what", one per line.
local function only(change)
  local lines = {}
  for _, code in ipairs(all) do
    local text = found(code, change)
    if text ~= "" then lines[#lines + 1] = code .. " " .. text end
  end
  return table.concat(lines, "\n")
end

test("a healthy swarm has no finding", function() same("", only()) end)

test("a certificate that expires soon is a risk, and an expired one is a fault", function()
  same("certificate warning: The certificate of node2 expires in less than 14 days", only(function(s) s.engines.node2.cert_expires = "2026-03-10T00:00:00Z" end))
  same("certificate fault: The certificate of node2 has expired", only(function(s) s.engines.node2.cert_expires = "2026-02-28T00:00:00Z" end))
end)

test("the swarm renews only the certificates of its own nodes", function()
  local function old(s) s.engines.node2.cert_expires = "2026-03-10T00:00:00Z" end
  same("swarm/renew-certificates", swarm.certificate.when(state(old), now)[1].fix.runbook)
  local f = swarm.certificate.when(state(function(s) old(s) s.engines.node2.node_id = "other" end), now)[1]
  same(nil, f.fix)
  same("node2 is not a node of this swarm. Only its own swarm can renew the certificate", f.advice)
end)

test("certificates that quorate cannot read are named", function()
  local _, unchecked = swarm.certificate.when(state(function(s) s.engines.node3.cert_expires = nil end), now)
  same("when the certificate of node3 expires, because quorate cannot read files there", unchecked[1])
end)

test("a clock is compared with the clocks of the other machines", function()
  same("clock warning: The clock of node3 is 8 hours ahead of the others", only(function(s) s.engines.node3.clock_offset_ms = 8 * 3600000 end))
  same("", only(function(s) for _, e in pairs(s.engines) do e.clock_offset_ms = 60000 end end)) -- the clock of quorate's own machine is wrong
end)

test("a disk that is nearly full is a risk", function()
  same("disk warning: node1 has only 6 % of its disk free", only(function(s) s.engines.node1.disk_free_percent = 6 end))
  same("disk warning: The disk of node1 has only 900 free inodes", only(function(s) s.engines.node1.inodes_low = 900 end))
end)

test("a disk without space or inodes is a fault, also if its engine still works", function()
  same("disk fault: The disk of node1 has no free inodes", only(function(s) s.engines.node1.inodes_low = 0 end))
  same("disk fault: The disk of node1 is full",
    only(function(s) s.engines.node1.disk_free_percent, s.engines.node1.disk_low_mib = 0, 0 end))
end)

test("live-restore in the configuration of a running engine is a risk", function()
  same("next_start warning: The engine of node1 would fail at its next start",
    only(function(s) s.engines.node1.live_restore = "/etc/docker/daemon.json" end))
end)

test("a service that lacks tasks is reported with the reason", function()
  local function short(s)
    s.services.web = { mode = "replicated", desired = 3, running = 1, constrained = true, spread = {}, waiting = list{ "2 tasks: no suitable node" } }
  end
  same("tasks_missing fault: This service lacks tasks: web 1/3", only(short))
  same("web: 2 tasks: no suitable node", swarm.tasks_missing.when(state(short), now)[1].evidence[1])
end)

test("a runbook is suggested for missing tasks only if a restart can help", function()
  local function fix(kind, update)
    local found = swarm.tasks_missing.when(state(function(s)
      s.services.web = { mode = "replicated", desired = 3, running = 1, update = update, problems = list{ { kind = kind, tasks = 2, what = "", next = "Load it" } } }
    end), now)[1]
    return found.fix and found.fix.runbook or found.advice
  end
  same("swarm/repair-services", fix("stuck"))
  same("Load it", fix("image"))
  same(fix("image"), fix("stuck", "paused"))
end)

test("many lost workers are one finding", function()
  same("worker_unavailable fault: The workers w1, w2, w3, w4, w5 and 2 more are down", only(function(s)
    for i = 1, 7 do s.nodes["w" .. i] = { name = "w" .. i, role = "worker", in_raft = false, state = "down", ghost = false } end
  end))
end)

local function repair(code, change)
  local f = swarm[code].when(state(change), now)[1]
  return f.fix and f.fix.runbook or f.advice
end

test("an old record is only deleted without a question if its machine is another node now", function()
  local function rejoined(host)
    return function(s)
      s.engines.w1 = { answers = true, local_state = "active", node_id = "new", host = "w1", members = {} }
      s.nodes.old = { name = "w1", host = host, role = "worker", in_raft = false, state = "down", ghost = true, why = "w1 has the node ID new now" }
    end
  end
  same("swarm/clean-nodes", repair("stale_record", rejoined("w1")))
  same(nil, swarm.stale_record.when(state(rejoined("w1")))[1].fix.inputs)
  same("w1", swarm.stale_record.when(state(rejoined("w2")))[1].fix.inputs.nodes[1])
end)

test("a broken manager is replaced, unless only its certificate has expired", function()
  local function broken(error)
    return function(s)
      s.engines.node3 = { answers = true, local_state = "error", error = error, members = {} }
      s.managers.id3.answers, s.managers.id3.reachability = false, "unreachable"
    end
  end
  same("swarm/replace-manager", swarm.engine_error.when(state(broken("wal: max entry size limit exceeded")))[1].fix[2].runbook)
  same("certificate fault: The certificate of node3 has expired", only(broken("certificate (1 - x) not valid after Mon, 02 Feb 2026")))
end)

test("a manager is not replaced while the swarm advertises its leader at a wrong address", function()
  local f = swarm.engine_error.when(state(function(s)
    s.engines.node3 = { answers = true, local_state = "error", error = "broken log", members = {} }
    s.managers.id3.answers, s.managers.id3.reachability, s.managers.id1.addr = false, "unreachable", "10.9.9.9:2377"
  end))[1]
  same(nil, f.fix)
  assert(f.advice:find("Give node1 this old address", 1, true))
end)

test("a survivor with a new address is recovered alone, unless only the site has another address", function()
  local function inputs(own)
    return swarm.no_quorum.when(state(function(s)
      s.quorum.held, s.quorum.answering, s.leader = false, 1, nil
      s.engines.node2, s.engines.node3 = { answers = false, members = {} }, { answers = false, members = {} }
      s.managers.id2.answers, s.managers.id3.answers = false, false
      s.engines.node1.address, s.engines.node1.site_address, s.engines.node1.leader = own, "10.9.9.9", nil
    end), now)[1].fix.inputs
  end
  same(1, inputs("10.9.9.9").managers)
  same(false, inputs("10.9.9.9").rejoin_as_workers)
  same(nil, inputs("10.0.0.1"))
end)

-- No leader is known. Each manager has the address `own` in its engine and `site` in the site. %d is its number.
local function with_addresses(own, site, change)
  return state(function(s)
    s.quorum.held, s.leader = false, nil
    for i = 1, 3 do
      local e = s.engines["node" .. i]
      e.leader, e.address, e.site_address = nil, own:format(i), site and site:format(i)
      e.members = { id1 = "10.0.0.1:2377", id2 = "10.0.0.2:2377", id3 = "10.0.0.3:2377" }
    end
    if change then change(s) end
  end)
end

test("without a leader, other addresses in the site alone do not prove a move", function()
  local f = swarm.wrong_address.when(with_addresses("10.0.0.%d", "192.168.0.%d"))[1]
  assert(f.advice:find("^If the machines have not moved"))
  same(nil, f.fix.inputs)
  same(nil, swarm.wrong_address.when(with_addresses("10.0.1.%d", "10.0.1.%d"))[1].advice)
end)

test("the fix uses the addresses that the finding names, also if the site has others or none", function()
  for _, moved in ipairs{ with_addresses("10.0.1.%d", "192.168.0.%d"), with_addresses("10.0.1.%d") } do
    local f = swarm.wrong_address.when(moved)[1]
    same("10.0.1.2", f.fix.inputs.addresses.node2)
    same(nil, f.advice)
    same(nil, swarm.no_quorum.when(moved, now)[1].fix, "swarm/rebuild refuses managers that have moved")
  end
end)

test("a manager that has kept its address is the better survivor", function()
  local function survivor(own, site)
    local inputs = swarm.no_quorum.when(with_addresses("10.0.0.%d", "10.0.0.%d", function(s)
      s.engines.node1.address, s.engines.node1.site_address, s.engines.node3 = own, site, { answers = false, members = {} }
      for i = 1, 2 do s.engines["node" .. i].members.id4 = "10.0.0.4:2377" end
    end), now)[1].fix.inputs or {}
    same(nil, inputs.managers)
    return inputs.survivor
  end
  same(nil, survivor("10.0.0.1", "10.0.0.1"))
  same("node2", survivor("10.0.1.1", "10.0.1.1"))
  same("node2", survivor("10.0.0.1", "10.0.1.1"))
end)

test("an engine in the state error that reports no reason is restarted", function()
  local f = swarm.engine_error.when(state(function(s) s.engines.node3.local_state = "error" end))[1]
  same("the engine reports no reason", f.evidence[1])
  same("Restart the engine of node3. This stops its tasks", f.advice)
  f = swarm.engine_error.when(state(function(s)
    s.engines = { node1 = { answers = true, local_state = "error", members = {} } }
    s.quorum, s.leader, s.managers, s.nodes = {}, nil, {}, {}
  end), now)[1]
  assert(f.advice.text:find("^Restart the engine of node1"))
end)

test("repair waits for an engine that has just started, and offers a restart before a reset", function()
  local function pending(uptime)
    return swarm.engine_error.when(state(function(s)
      local e = s.engines.node3
      e.local_state, e.uptime, e.machine, e.swarm_dir = "pending", uptime, {}, "present"
    end))[1]
  end
  same("50s", pending(10).wait.timeout)
  same(nil, pending(60).wait)
  same("swarm/restart swarm/reset-node", pending().advice.fix[1].runbook .. " " .. pending().fix.runbook)
  local function after_restarts(elections)
    return swarm.unstable.when(state(function(s) s.quorum.elections, s.engines.node1.uptime = elections, 100 end))[1].wait
  end
  assert(after_restarts(3))
  same(nil, after_restarts(4))
end)

test("more managers are suggested if there are enough machines", function()
  local function single(machines)
    return function(s)
      s.quorum.voters = 1
      for i = 1, machines do s.engines["new" .. i] = { answers = true, local_state = "inactive", swarm_dir = "empty", members = {} } end
    end
  end
  same("swarm/add-managers", repair("even_managers", single(2)))
  same("Add two more machines as managers, or promote two workers", repair("even_managers", single(1)))
end)

test("the swarm is not healthy while nodes are unknown or the leader keeps changing", function()
  local function unknown(s) s.nodes.id2.state = "unknown" end
  same("unstable fault: The leader does not know the state of node2", only(unknown))
  same(false, (swarm.healthy.holds(state(unknown))))
  same("unstable fault: The leader keeps changing", only(function(s) s.quorum.elections = 3 end))
  same("", only(function(s) s.quorum.elections = 1 end))
  same("", found("unstable", function(s) s.quorum.elections, s.quorum.voters = 3, 1 end))
end)

test("each machine that quorate could not ask is named", function()
  same("not_asked warning: quorate could not ask the engines of w1, w2, w3, w4, w5, w6 and w7", only(function(s)
    for i = 1, 7 do
      s.engines["w" .. i] = { answers = false, why = "timeout", members = {} }
      s.nodes["w" .. i] = { name = "w" .. i, role = "worker", state = "ready" }
    end
  end))
end)

test("a manager that refuses quorate is not replaced", function()
  local function refusing(s)
    s.engines.node3 = { answers = false, refuses = true, why = "403", members = {} }
    s.managers.id3.answers, s.managers.id3.reachability = false, "unreachable"
  end
  same("Give quorate access to the engine of node3, or switch it off", repair("manager_unavailable", refusing))
end)

test("a worker that refuses quorate needs access, and is not said to answer", function()
  local function refusing(node_state)
    return function(s)
      s.engines.w1 = { answers = false, refuses = true, why = "403", members = {} }
      s.nodes.w1 = { name = "w1", role = "worker", state = node_state }
    end
  end
  same("worker_unavailable fault: The leader cannot reach w1, although its machine runs", only(refusing("down")))
  same("Give quorate access to the engine of w1, or switch it off", repair("worker_unavailable", refusing("down")))
  same("Give quorate access to the engine of w1", repair("not_asked", refusing("ready")))
end)

test("a removed manager with its old disk is told from the last manager of another swarm", function()
  local function returned(members)
    return function(s)
      s.engines.old = { answers = true, local_state = "pending", control = true, node_id = "x", members = members,
                        cert_expires = "2026-05-01T00:00:00Z" }
    end
  end
  same("other_swarm fault: old has the state of a manager, but does not know the leader", only(returned{ x = "a", id1 = "b" }))
  same("other_swarm fault: old is a manager of another swarm, which has no quorum", only(returned{ x = "a", y = "b" }))
  same("swarm/reset-node", repair("other_swarm", returned{ x = "a", id1 = "b" }))
end)

local function without_leader(s)
  s.quorum.held, s.leader, s.nodes = false, nil, {}
  for _, e in pairs(s.engines) do e.leader, e.members = nil,
    { id1 = "10.0.0.1:2377", id2 = "10.0.0.2:2377", id3 = "10.0.0.3:2377" } end
end

test("for a majority without a leader, the advice names the causes that quorate can see", function()
  local f = swarm.no_quorum.when(state(function(s)
    without_leader(s)
    s.engines.node2.disk_free_percent, s.engines.node3.members.id1 = 0, nil
  end), now)[1]
  assert(f.advice:find("The disk of node2 is full", 1, true), f.advice)
  assert(f.advice:find("node1 counts node1, node2 and node3; node3 counts node2 and node3", 1, true), f.advice)
  same("swarm/rebuild", f.fix.runbook)
end)

test("a manager that another manager has removed is not the best survivor", function()
  same("node2", swarm.best_survivor(state(function(s)
    without_leader(s)
    s.engines.node2.members.id1 = nil
  end).swarm))
end)

test("without a manager, the newest backup of a swarm that has no defect is restored", function()
  local lost = state(function(s)
    s.quorum, s.managers = { held = false, voters = 0, needed = 1, answering = 0 }, {}
    s.leader, s.nodes, s.engines = nil, {}, { node1 = { answers = true, local_state = "inactive", members = {} } }
  end)
  local made = swarm.parse_time(now)
  lost.backup_folder = { files = list{ { file = "u", kind = "ucp", made = made },
                                       { file = "bad", kind = "swarm", problem = "cut off", made = made },
                                      { file = "good", kind = "swarm", made = made },
                                        { file = "older", kind = "swarm", made = 0 } } }
  same("good", swarm.no_quorum.when(lost, now)[1].fix.inputs.file)
end)

test("the CA is not rotated under UCP, or if it is a custom CA", function()
  local function obstacle(change) return swarm.obstacle_to_renewal(state(change).swarm, list{}, true) end
  same("", obstacle())
  assert(obstacle(function(s) s.services["ucp-manager-agent"] = {} end):find("UCP or MKE", 1, true))
  assert(obstacle(function(s) s.cluster.custom_ca = true end):find("custom CA", 1, true))
end)

test("no refusal advises a start that would erase the state of a manager", function()
  local all_state = state(function(s)
    s.engines.node3 = { answers = false, why = "connection refused", startup = { role = "manager", root = "/d", members = {} } }
    s.nodes.id3.state = "down"
  end)
  local s, site = all_state.swarm, { nodes = { node3 = {} } }
  local inputs = { node = "node3", engine = "", address = "", file = "b.tar" }
  all_state.backup = {}
  for _, text in ipairs { swarm.instead_of_survivor(s, "node3").text, swarm.obstacle_to_renewal(s, list{ "node3" }, false),
                          swarm.restore_needs(all_state, inputs, site, {}).text,
                          swarm.address_changes(s, { node3 = "10.0.9.3" }).blocker,
                          (select(2, swarm.healthy.holds(all_state))) } do
    assert(text:find("can delete everything in /d/swarm", 1, true) and not text:find("Start "), text)
  end
end)

local function all_findings(change)
  local r = {}
  for _, code in ipairs(all) do
    for _, f in ipairs(swarm[code].when(state(change), now) or {}) do r[#r + 1] = f end
  end
  return r
end

test("directly after a force, one finding says that the swarm is settling", function()
  local r = all_findings(function(s)
    s.quorum = { held = true, voters = 1, needed = 1, answering = 1, unknown_for = 5 }
    s.services.web = { mode = "replicated", desired = 3, running = 1, spread = {} }
    for i = 2, 3 do
      s.managers["id" .. i], s.nodes["id" .. i].in_raft, s.nodes["id" .. i].state = nil, false, "unknown"
      s.engines["node" .. i].local_state, s.engines["node" .. i].leader = "pending", nil
    end
  end)
  same(1, #r)
  same("The swarm is settling after an election or a forced cluster", r[1].what)
end)

test("a node that has been unknown for long hides no other fault", function()
  local r = all_findings(function(s)
    s.quorum.unknown_for, s.nodes.id3.state = 600, "unknown"
    s.services.web = { mode = "replicated", desired = 3, running = 1, spread = {} }
  end)
  same(2, #r)
end)

test("a leader that registers no node needs a restart, and no reset", function()
  local r = all_findings(function(s)
    for i = 1, 3 do s.nodes["id" .. i].state, s.engines["node" .. i].local_state = i == 1 and "down" or "unknown", "pending" end
    s.services.web = { mode = "replicated", desired = 3, running = 0, spread = {} }
  end)
  same(1, #r)
  same(nil, r[1].fix)
  same(1, r[1].advice:find("Restart the engine of node1", 1, true))
end)

test("an error about the port of the managers names the port", function()
  local function advice(error)
    return swarm.engine_error.when(state(function(s)
      s.engines.node3.local_state, s.engines.node3.error = "error", error
    end), now)[1].advice
  end
  assert(advice("could not connect to prospective new cluster member using its advertised address"):find("Open TCP port 2377"))
  assert(advice("Error while dialing: dial tcp 10.0.0.1:2400: i/o timeout"):find("manager at 10.0.0.1:2400", 1, true))
end)

test("empty machines take the place of lost nodes, with or without labels", function()
  local function fixes(labels)
    local r = swarm.stale_record.when(state(function(s)
      s.quorum = { held = true, voters = 1, needed = 1, answering = 1 }
      for i = 2, 3 do
        local name = "node" .. i
        s.managers["id" .. i] = nil
        s.nodes["id" .. i] = { name = name, host = name, role = "manager", state = "down", ghost = true, why = "it has left" }
        s.engines[name] = { answers = true, local_state = "inactive", swarm_dir = "empty", host = name, members = {} }
      end
      s.nodes.id2.labels = labels
    end), now)
    return r[1].fix.runbook .. " " .. table.concat((r[1].fix.inputs or {}).nodes or {}, ",") .. " " .. #r
  end
  same("swarm/reset-node node2,node3 1", fixes{ zone = "a" })
  same("swarm/reset-node node2,node3 1", fixes{})
end)

test("an empty machine of the site is named, and is preferred to a worker as a new manager", function()
  local function lose_node3(s)
    s.managers.id3, s.nodes.id3, s.quorum.voters, s.quorum.answering = nil, nil, 2, 2
    s.engines.node3 = { answers = true, local_state = "inactive", swarm_dir = "empty", members = {} }
    s.engines.a = { answers = true, local_state = "active", node_id = "ida", joined_through = "10.0.0.1:2377", members = {} }
    s.nodes.ida = { name = "a", role = "worker", state = "ready", availability = "active" }
  end
  same("warning: node3 is in the site file, but in no swarm", found("unused_machine", lose_node3))
  same("swarm/add-managers can add node3", swarm.even_managers.when(state(lose_node3))[1].evidence[1])
end)

test("a node that connects to a demoted manager must join again, and no firewall is blamed", function()
  local function connect_to(addr)
    return swarm.engine_error.when(state(function(s)
      s.nodes.id4 = { name = "node4", role = "worker", state = "ready", addr = "10.0.0.4" }
      s.engines.node5 = { answers = true, local_state = "error", error = "dial tcp " .. addr .. ": refused", members = {} }
    end), now)[1]
  end
  local demoted = connect_to("10.0.0.4:2377")
  same(nil, demoted.advice)
  same("swarm/reset-node", demoted.fix.runbook)
  assert(demoted.evidence[2]:find("not a manager any more"))
  assert(connect_to("10.0.0.1:2377").advice:find("firewall"))
end)

test("nodes that are missing in the gossip of the leader are a fault, unless they have just connected", function()
  local function read(peers, seconds, containers)
    local s = state(function(s) s.services = not containers and { web = { overlay = true } } or {} end).swarm
    s.engines.node2.standalone = containers and { containers = containers }
    for id, n in pairs(s.nodes) do n.addr = "10.0.0." .. id:sub(3) end
    local body = { Peers = H.env.map(list(peers), function(ip) return { IP = ip } end) }
    local ctx = { now = function() return swarm.parse_time(now) + seconds * 1000 end,
                  docker = function() return { get = function() return { ok = true, body = body } end } end }
    local raw = { nodes = list{ { ID = "id2", UpdatedAt = now } }, services = {} }
    local gap = H.env.library("swarm/gossip").read(ctx, "node1", s.engines, s, raw)
    return found("overlay_split", function(other) other.gossip_gap = gap end)
  end
  same("fault: The overlay networks are split: node1 has no contact with node2 and node3", read({ "10.0.0.1" }, 300))
  same("warning: The overlay networks are split: node1 has no contact with node2", read({ "10.0.0.1", "10.0.0.3" }, 30))
  same("", read({ "10.0.0.1", "192.0.2.2", "192.0.2.3" }, 300))
  same("", read({}, 300))
  assert(read({ "10.0.0.1" }, 300, list{ { networks = { edge = {} } } }):find("^fault"))
  same("", read({ "10.0.0.1" }, 300, list{ { networks = {} } }))
end)

test("a manager that has the ingress network, but not even itself as a peer, needs the restart", function()
  local function judge(version)
    local s = state(function(s) s.services = { web = { overlay = true } } end).swarm
    local e, body = s.engines.node1, { Containers = { ["ingress-sbox"] = {} } }
    e.machine, e.swarm_dir, e.version = {}, "present", version
    local ctx = { now = function() return swarm.parse_time(now) end,
                  docker = function() return { get = function() return { ok = true, body = body } end } end }
    s.gossip_gap = H.env.library("swarm/gossip").read(ctx, "node1", s.engines, s, { nodes = {}, services = {} })
    return s.gossip_gap and swarm.overlay_split.when({ swarm = s }, now)[1]
  end
  same("node1", table.concat(judge("28.5.2").fix.inputs.nodes))
  assert(judge("28.5.2").advice:find("node1 has left the gossip"))
  same(nil, judge("1.12.6"))
end)

test("a leader lacks the ingress network only if a service needs it, and another engine misses it", function()
  local function judge(networks, mode, later)
    local s = state(function(s) s.services = { web = { overlay = true } } end).swarm
    for _, e in pairs(s.engines) do e.machine, e.swarm_dir = {}, "present" end
    s.engines.node1.address = "10.0.0.1"
    local ctx = { now = function() return swarm.parse_time(now) end }
    function ctx.sleep() networks.node1 = assert(later) end
    function ctx.docker(name) return { get = function() return { ok = networks[name] ~= nil, body = networks[name] } end } end
    local endpoint = { Ports = list{ { PublishMode = mode or "ingress", PublishedPort = 80 } } }
    local raw = { nodes = {}, services = list{ { Spec = { EndpointSpec = endpoint } } } }
    s.gossip_gap = H.env.library("swarm/gossip").read(ctx, "node1", s.engines, s, raw)
    return s.gossip_gap and swarm.overlay_split.when({ swarm = s }, now)[1]
  end
  local definition, alone = { Id = "a" }, { Id = "a", Peers = list{ { IP = "10.0.0.3" } } }
  local finding = judge{ node1 = definition, node3 = alone }
  same("node1", table.concat(finding.fix.inputs.nodes))
  assert(finding.advice:find("Failed creating ingress network") and not finding.wait)
  assert(judge{ node1 = { Id = "a", Created = now }, node3 = alone }.advice:find("wait two minutes"))
  same(nil, judge{ node1 = definition, node2 = { Id = "a", Peers = list{ { IP = "10.0.0.1" }, { IP = "10.0.0.2" } } } })
  same(nil, judge({ node1 = definition, node3 = alone }, "host"))
  same(nil, judge{ node1 = definition, node2 = definition })
  same(nil, judge{ node1 = definition, node2 = { Id = "a", Peers = list{ {}, {}, {} } } })
  same(nil, judge{ node1 = { Id = "b" }, node3 = alone }) -- the copy of a replaced network
  same(nil, judge{ node3 = alone }) -- the swarm has removed the network
  local attempt = { Id = "a", Containers = { ["ep-1"] = {} }, Peers = list{ { IP = "10.0.0.1" } } }
  local created = { Id = "a", Containers = { ["ingress-sbox"] = {} }, Peers = list{ {}, {}, {} } }
  same(finding.what, judge({ node1 = attempt, node3 = alone }, nil, definition).what)
  same(nil, judge({ node1 = attempt, node3 = alone }, nil, created))
  assert(judge({ node1 = attempt, node3 = alone }, nil, attempt).what:find("no contact"))
  same(nil, judge{ node1 = created }) -- without a pause
end)

test("only the restart of the leader gives it the ingress network", function()
  for node, stays in pairs{ node1 = false, node2 = true } do
    local after = state(function(s) s.gossip_gap = { from = "node1", missing = list{ "node2" }, lacks_ingress = true } end)
    swarm.restart_engine.effect(after, { node = node })
    same(stays, after.swarm.gossip_gap ~= nil)
  end
end)

test("a pending engine with an old root CA must join again, and no firewall is blamed", function()
  local finding = swarm.engine_error.when(state(function(s)
    s.engines.node3.local_state, s.engines.node3.has_old_root = "pending", true
  end), now)[1]
  assert(finding.evidence[1]:find("another root CA"))
  same(nil, finding.advice)
  same("swarm/reset-node", finding.fix.runbook)
end)

test("a reachable manager that the leader lists as down is a fault, and is reported once", function()
  local function is_down(s) s.nodes.id2.state = "down" end
  same("manager_unavailable fault: The manager node2 is reachable, but the leader lists it as down, and gives it no tasks",
       only(is_down))
  assert(swarm.manager_unavailable.when(state(is_down), now)[1].wait)
  same("engine_error fault: node2 is not connected to the swarm yet", only(function(s)
    is_down(s)
    s.engines.node2.local_state = "pending"
  end))
  for _, engine in ipairs{ { answers = false, hangs = true }, { answers = false, startup = { damaged = {} } } } do
    same("", found("manager_unavailable", function(s) s.nodes.id2.state, s.engines.node2 = "down", engine end))
  end
  same("", found("manager_unavailable", function(s) s.nodes.id2.state, s.nodes.id2.ghost = "down", true end))
end)

test("the plan of a resumed start expects an engine that runs already to become ready", function()
  for _, local_state in ipairs{ "active", "pending" } do
    local s = state(function(s) s.nodes.id2.state, s.engines.node2.local_state = "unknown", local_state end).swarm
    s.managers.id2.reachability = "unreachable"
    local function is_back(started) return swarm.have_started(swarm.after_start(s, list{ started }), list{ "node2" }) end
    same(true, is_back("node2"))
    same(false, is_back("node3"))
  end
end)

H.run()
