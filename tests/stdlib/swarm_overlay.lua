-- Tests the choice and the judgement of the connections in overlay networks. tests/lab/swarm/overlay.bats has real packets.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local swarm, test, same = H.family("swarm"), H.test, H.same
local E = H.env

-- Each node has a task in each network. Its address is 10.NETWORK.0.NODE. `about` can have these keys:
--   nodes, networks      their numbers
--   drops(from, to, net) whether packets from one node to another get lost. `from` equals `to` for a test on one node
--   limit                the largest packet that passes between nodes
--   without_shell        { [name] = true }
--   change(s, tasks)
-- → the state, and the number of connections that start on each node
local function probe(about)
  local s = { cluster = {}, quorum = { held = true }, engines = {}, managers = {}, nodes = {},
    services = { web = { overlay = true } } }
  local ctx, tasks, started = { nodes = {}, now = function() return 0 end }, E.list{}, {}
  for i = 1, about.nodes or 3 do
    local id, name = "id" .. i, "node" .. i
    s.engines[name], s.nodes[id] = { answers = true, node_id = id, control = i == 1 }, { name = name, state = "ready" }
    ctx.nodes[name] = { shell = not (about.without_shell or {})[name] and "ssh" or nil }
    for k = 1, about.networks or 1 do
      local network = { ID = "net" .. k, Spec = { Name = "back" .. k }, DriverState = { Name = "overlay", Options = {} } }
      tasks[#tasks + 1] = { NodeID = id, DesiredState = "running", Status = { State = "running", ContainerStatus = { PID = 7 } },
                            NetworksAttachments = { { Network = network, Addresses = { "10." .. k .. ".0." .. i .. "/24" } } } }
    end
  end
  if about.change then about.change(s, tasks) end
  function ctx.all(jobs) return E.map(jobs, function(job) return job() end) end
  function ctx.exec(call)
    assert(call.reads and ctx.nodes[call.on].shell)
    local lines, from = {}, tonumber(call.on:sub(5))
    for at = 8, #call.argv, 4 do
      local net, to = call.argv[at]:match("^10%.(%d+)%.0%.(%d+)$")
      local is_lost = about.drops and about.drops(from, tonumber(to), tonumber(net))
      local size, result = tonumber(call.argv[at + 1]), is_lost and "silent" or "answers"
      if size and size > (about.limit or size) then result = "limited " .. about.limit end
      lines[#lines + 1] = #lines + 1 .. " " .. (about.says or size and about.ping_says or result) .. "\n"
      started[call.on] = (started[call.on] or 0) + (size and 0 or 1)
    end
    return { ok = true, stdout = table.concat(lines) }
  end
  s.overlay_traffic = E.library("swarm/overlay_traffic").read(ctx, s.engines, s.nodes, tasks)
  return s, started
end

-- → the fault or nil, and the texts about untested traffic
local function judge(about)
  local found, unchecked = swarm.overlay_split.when{ swarm = (probe(about)) }
  return found and found[1], table.concat(unchecked or {}, "; ")
end

local function isolates(node) return function(from, to) return from ~= to and (from == node or to == node) end end
local function has(text, words) assert(text:find(words, 1, true), text) end

test("working networks give neither a fault nor a doubt", function()
  local found, unchecked = judge{}
  same(nil, found)
  same("", unchecked)
  same(3, probe{}.overlay_traffic.working)
end)

test("the fault names the node that is cut off, and the advice names all ports", function()
  local found = judge{ drops = isolates(3), change = function(s, tasks)
    s.cluster.data_path_port = 5789
    tasks[1].NetworksAttachments[1].Network.DriverState.Options.encrypted = ""
  end }
  same("The overlay networks are split: node3 exchanges no packets with node1 and node2", found.what)
  same(nil, found.severity)
  for _, words in ipairs{ "TCP and UDP port 7946", "UDP port 5789", "protocol 50", "TCP port 2377",
    "restart the engine of node3" } do
    has(found.advice, words)
  end
end)

test("a large swarm has one connection for each node, and each node that is cut off is found", function()
  local _, started = probe{ nodes = 40 }
  for node = 1, 40 do
    same(1, started["node" .. node])
    has(judge{ nodes = 40, drops = isolates(node) }.what, "split: node" .. node .. " exchanges")
  end
end)

test("one broken network among several is found, and the networks beyond the limit are named", function()
  has(judge{ networks = 5, drops = function(from, to, net) return from ~= to and net == 4 end }.evidence[1], "in back4")
  local about = { nodes = 2, networks = 100 }
  same(16, select(2, probe(about)).node1)
  has(select(2, judge(about)), "tests only some networks")
end)

test("if other connections of the same nodes work, the engines restart, and no firewall is blamed", function()
  local found = judge{ nodes = 2, networks = 2, drops = function(from, to, net) return from ~= to and net == 2 end,
                       change = function(s) for _, e in pairs(s.engines) do e.machine, e.swarm_dir = {}, "present" end end }
  same("The overlay network back2 is split between node1 and node2", found.what)
  same("swarm/restart", found.fix.runbook)
  same("node2 node1", table.concat(found.fix.inputs.nodes, " "))
  same(nil, found.advice)
end)

test("silence is no fault if it does not repeat, or if a task can cause it", function()
  local losses = 0
  same(nil, (judge{ drops = function() losses = losses + 1 return losses == 1 end }))
  same(nil, (judge{ drops = function(from, to) return from == 1 and to ~= 1 end })) -- the task filters its own connections
  local found, unchecked = judge{ drops = function(from, to) return to == 3 or from == 3 end }
  same(nil, found)
  has(unchecked, "cannot tell whether the network or a task")
end)

test("a node without a shell is tested as a target, but its silence proves nothing", function()
  same("", select(2, judge{ without_shell = { node3 = true } }))
  local found, unchecked = judge{ without_shell = { node3 = true }, drops = isolates(3) }
  same(nil, found)
  has(unchecked, "on node3")
end)

test("a test that cannot run says why", function()
  has(select(2, judge{ nodes = 2, without_shell = { node1 = true, node2 = true } }), "needs an ssh:// URL for root")
  has(swarm.overlay_doubt((probe{ says = "unknown no shell" })), "quorate has not tested the traffic")
  same("", swarm.overlay_doubt((probe{})))
  has(select(2, judge{ says = "unknown nsenter is missing" }), "node1: nsenter is missing")
end)

local function with_options(options)
  return function(_, tasks) tasks[1].NetworksAttachments[1].Network.DriverState.Options = options end
end

-- Only node1 keeps its task, which is in the ingress network.
local function publishes_only(_, tasks)
  tasks[1].NetworksAttachments[1].Network.Spec = { Name = "ingress", Ingress = true }
  tasks[2], tasks[3] = nil, nil
end

test("the routing mesh is tested from each other node to a task", function()
  same(2, probe{ change = publishes_only }.overlay_traffic.working)
  has(judge{ change = publishes_only, drops = isolates(3) }.evidence[1], "node1 and node3 do not reach each other in ingress")
  same(nil, (judge{ change = publishes_only, drops = function(_, to) return to == 1 end }))
end)

test("the MTU in the advice allows for the headers of the network", function()
  local function find(about) return swarm.overlay_mtu.when{ swarm = (probe(about)) }[1] end
  same(nil, find{ limit = 1450 })
  same(nil, find{ limit = 1350, change = with_options{ ["com.docker.network.driver.mtu"] = "1400" } })
  same(nil, find{ limit = 1424, change = with_options{ encrypted = "" } })
  has(find{ limit = 1449 }.what, "is only 1499")
  has(find{ limit = 1324, change = with_options{ encrypted = "" } }.advice,
      "--opt encrypted --opt com.docker.network.driver.mtu=1400 NEW")
  has(find{ limit = 1350, change = publishes_only }.advice, "--ingress --opt com.docker.network.driver.mtu=1400 ingress")
  has(swarm.overlay_problem((probe{ limit = 1350 })), "lose large packets")
end)

test("large packets that could not be tested are named", function()
  has(select(2, judge{ ping_says = "unknown ping is missing" }), "large packets in overlay networks (node1: ping is missing)")
  has(select(2, judge{ ping_says = "silent" }), "does not answer a ping")
end)

test("ended tasks and silent machines are not tested", function()
  for _, change in ipairs{ function(_, tasks) tasks[2].DesiredState = "shutdown" end,
                           function(s) s.engines.node2.answers = false end } do
    local found, unchecked = judge{ nodes = 2, change = change, drops = isolates(2) }
    same(nil, found)
    has(unchecked, "found no tasks")
  end
end)

test("a new gap in the gossip is a fault as soon as a task depends on it", function()
  local function severity(spread)
    return judge{ change = function(s)
      s.gossip_gap, s.services.web.spread = { from = "node1", missing = E.list{ "node3" }, is_new = true }, spread
    end }.severity or "fault"
  end
  same("warning", severity{ id1 = 1 })
  same("fault", severity{ id3 = 1 })
end)

test("a gap to a machine that does not answer at all is not blamed on its ports", function()
  local function advice(answers)
    return judge{ change = function(s)
      s.gossip_gap, s.engines.node3.answers = { from = "node1", missing = E.list{ "node3" } }, answers
    end }.advice
  end
  same("Check that", advice(false):sub(1, 10))
  same("Open TCP a", advice(true):sub(1, 10))
end)

H.run()
