-- Tests the judgement of Docker's firewall rules. traffic.bats and nftables.bats in tests/lab/swarm have real engines.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local swarm, test, same = H.family("swarm"), H.test, H.same
local E = H.env

-- From iptables-save beside Docker Engine 28.5.2 and 20.10.24, without the rules of docker0 and of the isolation.
local filter_28 = [[
*filter
:DOCKER - [0:0]
:DOCKER-CT - [0:0]
:DOCKER-FORWARD - [0:0]
-A FORWARD -j DOCKER-FORWARD
-A DOCKER-CT -o docker_gwbridge -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A DOCKER-FORWARD -j DOCKER-CT
-A DOCKER-FORWARD -i docker_gwbridge -o docker_gwbridge -j DROP
-A DOCKER-FORWARD -i docker_gwbridge ! -o docker_gwbridge -j ACCEPT
]]
local filter_20 = [[
*filter
:DOCKER - [0:0]
-A FORWARD -o docker_gwbridge -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A FORWARD -i docker_gwbridge ! -o docker_gwbridge -j ACCEPT
-A FORWARD -i docker_gwbridge -o docker_gwbridge -j DROP
]]
local nat = [[
*nat
:DOCKER - [0:0]
-A PREROUTING -m addrtype --dst-type LOCAL -j DOCKER
-A POSTROUTING -s 172.18.0.0/16 ! -o docker_gwbridge -j MASQUERADE
]]
local mesh = [[
*filter
-A DOCKER-FORWARD -j DOCKER-INGRESS
-A DOCKER-INGRESS -p tcp -m tcp --dport 8080 -j ACCEPT
-A DOCKER-INGRESS -p tcp -m tcp --sport 8080 -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
*nat
-A PREROUTING -m addrtype --dst-type LOCAL -j DOCKER-INGRESS
-A DOCKER-INGRESS -p tcp -m tcp --dport 8080 -j DNAT --to-destination 172.18.0.2:8080
]]

-- From Docker Engine 29.10.2, without the rules of docker0: the ports are ordinary mappings. Then the same with nftables.
local ports_29 = [[
*filter
:DOCKER-BRIDGE - [0:0]
-A DOCKER -d 172.18.0.2/32 -i docker_gwbridge -o docker_gwbridge -p tcp -m tcp --dport 8080 -m conntrack ]] ..
  [[! --ctorigdst 172.18.0.2 -j ACCEPT
-A DOCKER -d 172.18.0.2/32 ! -i docker_gwbridge -o docker_gwbridge -p tcp -m tcp --dport 8080 -j ACCEPT
-A DOCKER ! -i docker_gwbridge -o docker_gwbridge -j DROP
-A DOCKER-BRIDGE -o docker_gwbridge -j DOCKER
-A DOCKER-FORWARD -j DOCKER-BRIDGE
*nat
-A DOCKER -p tcp -m tcp --dport 8080 -j DNAT --to-destination 172.18.0.2:8080
]]
local nftables_29 = [[
*bridges
-A nat-POSTROUTING type nat hook postrouting priority srcnat; policy accept;
-A nat-POSTROUTING iifname vmap @nat-postrouting-out-jumps
-A nat-PREROUTING type nat hook prerouting priority dstnat; policy accept;
-A nat-PREROUTING fib daddr type local counter jump nat-prerouting-and-output
-A nat-prerouting-and-output tcp dport 8080 counter dnat to 172.18.0.2:8080 comment "DNAT"
-A filter-forward-in__docker_gwbridge ct state established,related counter accept
-A filter-forward-in__docker_gwbridge iifname "docker_gwbridge" ip daddr 172.18.0.2 tcp dport 8080 ct original ip daddr != ]] ..
  [[172.18.0.2 counter accept
-A filter-forward-in__docker_gwbridge iifname "docker_gwbridge" counter drop comment "ICC"
-A filter-forward-in__docker_gwbridge ip daddr 172.18.0.2 tcp dport 8080 counter accept
-A filter-forward-in__docker_gwbridge counter drop comment "UNPUBLISHED PORT DROP"
-A nat-postrouting-out__docker_gwbridge oifname != "docker_gwbridge" ip saddr 172.18.0.0/16 counter masquerade
]]

local function output(rules, facts) return "variant\n" .. rules .. (facts or "") .. "end\n" end
local function without(rules, words) return (rules:gsub("[^\n]*" .. words:gsub("%p", "%%%0") .. "[^\n]*\n", "")) end
local function has(text, words) assert(text:find(words, 1, true), text) end

local noon, long_ago = "2026-03-01T12:00:00Z", "2026-03-01T11:00:00Z"

-- Probes one node. `about` has the output of each look, and can have these keys: options (of the bridge), backend, version,
-- port, task_state, task_since, node_since, lacks_shell, update (its state), old_port (before the update).
-- → the findings, and the text about unread rules
local function judge(about)
  local ctx, looks = { nodes = { node1 = { shell = not about.lacks_shell and "ssh" } }, sleep = function() end }, 0
  local s = { quorum = { held = true }, nodes = { id1 = { name = "node1", state = "ready" } },
              services = { web = { overlay = true } },
              engines = { node1 = { answers = true, node_id = "id1", local_state = "active", swarm_dir = "present",
                                    version = about.version or "28.5.2",
                                    machine = not about.lacks_shell and {} or nil } } }
  local bridge = { Options = about.options or {}, Containers = { ["ingress-sbox"] = { IPv4Address = "172.18.0.2/16" } } }
  bridge.Options["com.docker.network.bridge.name"] = "docker_gwbridge"
  function ctx.all(jobs) return E.map(jobs, function(job) return job() end) end
  function ctx.docker()
    return { get = function(_, path)
      return { ok = true, body = path == "/info" and { FirewallBackend = { Driver = about.backend } } or bridge }
    end }
  end
  function ctx.exec(call)
    assert(call.reads)
    looks = math.min(looks + 1, #about)
    return { ok = about[looks] ~= false, stdout = about[looks], message = "timeout" }
  end
  local raw = { nodes = E.list{ { ID = "id1", UpdatedAt = about.node_since or long_ago } },
                services = { { ID = "s1", Spec = { Name = "web" }, Endpoint = { Ports = { about.port } },
                               UpdateStatus = { State = about.update },
                               PreviousSpec = { EndpointSpec = { Ports = { about.old_port } } } } },
                tasks = { { ServiceID = "s1", NodeID = "id1", DesiredState = "running",
                            Status = { State = about.task_state or "running", Timestamp = about.task_since or long_ago } } } }
  E.library("swarm/firewall").read_all(ctx, s.engines, s, raw, swarm.parse_time(noon))
  local found, unread = swarm.firewall_rules.when{ swarm = s }
  return found, unread[1]
end

local function is_fine(about)
  local found, unread = judge(about)
  same(0, #found)
  same(nil, unread)
end

test("the rules of old and new engines are complete, in either variant of iptables", function()
  is_fine{ output(filter_20 .. nat) }
  is_fine{ output(filter_28 .. nat) }
  is_fine{ "variant\n*filter\n" .. output(filter_28 .. nat) }
  is_fine{ output(without(filter_28 .. nat, "MASQUERADE")),
           options = { ["com.docker.network.bridge.enable_ip_masquerade"] = "false" } }
end)

test("each lost chain, jump and rule is a fault that swarm/restart repairs", function()
  for lost, words in pairs{ [":DOCKER "] = "the chain DOCKER", ["-j DOCKER-FORWARD"] = "the rule that forwards packets",
                            MASQUERADE = "the NAT rule", PREROUTING = "the jump from PREROUTING" } do
    local found = judge{ output(without(filter_28 .. nat, lost)) }[1]
    has(found.evidence[1], "node1 lacks " .. words)
    same("swarm/restart", found.fix.runbook)
  end
end)

test("rules that the engine is just writing are not missing", function() is_fine{ output(""), output(filter_28 .. nat) } end)

test("a reading that proves nothing is named, and is not a fault", function()
  for why, about in pairs{ timeout = { false }, ["iptables=false"] = { "unknown the engine has iptables=false\n" },
                           incomplete = { "variant\n*filter\n" }, legacy = { output("", "doubt legacy tables\n") },
                           ["backend 'bpf'"] = { output(""), backend = "bpf", version = "29.10.2" },
                           ["newest version"] = { output(""), backend = "iptables", version = "29.11.0" },
                           ssh = { lacks_shell = true } } do
    local found, unread = judge(about)
    same(0, #found)
    has(unread, why)
  end
end)

local port, all_rules = { Protocol = "tcp", PublishedPort = 8080, PublishMode = "ingress" }, filter_28 .. nat .. mesh

test("a published port needs each of its rules, with the present address of the load balancer", function()
  is_fine{ output(all_rules, "ipvs yes\n"), port = port }
  for _, rules in ipairs{ without(all_rules, "DNAT"), without(all_rules, "--dport 8080 -j ACCEPT"),
                          without(all_rules, "LOCAL -j DOCKER-INGRESS"), without(all_rules, "FORWARD -j DOCKER-INGRESS"),
                          (all_rules:gsub("0%.2:", "0.3:")), (all_rules:gsub("8080", "18080")),
                          (all_rules:gsub("tcp", "udp")) } do
    local found = judge{ output(rules, "ipvs yes\n"), port = port }[1]
    same("Published ports do not work on node1", found.what)
    has(found.evidence[1], "8080/tcp of web")
  end
end)

local function on_29(backend, rules, facts)
  return { output(rules, facts), port = port, backend = backend, version = "29.10.2" }
end

test("on Docker Engine 29.10, a port needs its rules in either backend, unless docker-proxy gets its connections", function()
  for backend, case in pairs{
    iptables = { filter_28 .. nat .. ports_29, "ipvs yes\n", accepting = "--dport 8080 -j ACCEPT" },
    ["nftables+firewalld"] = { nftables_29, "", accepting = "dport 8080 counter accept" },
  } do
    local rules, facts, proxy = case[1], case[2], "proxies 8080/tcp\n"
    is_fine(on_29(backend, rules, facts))
    is_fine(on_29(backend, without(rules, "DNAT"), facts .. proxy))
    for _, about in ipairs{ on_29(backend, without(rules, "DNAT"), facts),
                            on_29(backend, without(rules, case.accepting), facts .. proxy),
                            on_29(backend, (rules:gsub("0%.2:", "0.3:")), facts .. proxy) } do
      same("node1 lacks the rules for 8080/tcp of web", judge(about)[1].evidence[1])
    end
  end
end)

test("each lost table, jump and rule of nftables is a fault", function()
  for rules, words in pairs{ ["*bridges\n"] = "the table docker-bridges", [without(nftables_29, "jump nat")] = "the jump",
                             [without(nftables_29, "masquerade")] = "the NAT rule" } do
    local found = judge(on_29("nftables", rules))[1]
    same("Docker's rules are missing in nftables on node1", found.what)
    has(found.evidence[1], "node1 lacks " .. words)
  end
end)

test("a port of a new node or task is only late, unless the engine listens on it already", function()
  for _, key in ipairs{ "task_since", "node_since" } do
    local found = judge{ output(filter_28 .. nat, "ipvs yes\n"), port = port, [key] = noon }[1]
    same("warning", found.severity)
    assert(found.wait)
    same(nil, judge{ output(filter_28 .. nat, "ipvs yes\nlistens 8080/tcp\n"), port = port, [key] = noon }[1].severity)
  end
end)

test("a port needs no rules in the mode host, without a running task, or without IPVS", function()
  is_fine{ output(filter_28 .. nat, "ipvs yes\n"), port = { PublishedPort = 8080, PublishMode = "host" } }
  is_fine{ output(filter_28 .. nat, "ipvs yes\n"), port = port, task_state = "starting" }
  local found = judge{ output(filter_28 .. nat), port = port }
  same(1, #found)
  same("warning", found[1].severity)
  has(found[1].evidence[1], "no IPVS")
end)

test("a port that an unfinished update adds can lack its rules", function()
  local rules, added = output(filter_28 .. nat, "ipvs yes\n"), { PublishedPort = 8080, TargetPort = 80, Protocol = "tcp" }
  is_fine{ rules, port = added, update = "paused" }
  same(1, #judge{ rules, port = added, update = "paused", old_port = added })
  same(1, #judge{ rules, port = added, update = "completed" })
end)

H.run()
