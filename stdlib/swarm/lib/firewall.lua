-- Reads Docker's rules from iptables, and finds those that are missing. A reload of the firewall removes them, while all tasks
-- keep running. An engine writes them only at its start (https://github.com/moby/moby/issues/12294).
--
-- The names of the chains depend on the version: since 28.0.1, the rules of a bridge are in DOCKER-FORWARD and not in FORWARD.
-- So quorate follows the jumps from the built-in chains (seen on Docker Engine 20.10.24, 26.1.5 and 28.5.2).

local script, swarm_lib = library "swarm/read_firewall.sh", library "swarm"
local last_probe = library "swarm/last_probe"
local lib = {}

local second_look = 3 -- seconds. An engine writes its rules one by one, also after a reload of firewalld
-- A node learns of a service by gossip. An engine repeats its join of the gossip once a minute (see gossip.lua).
local new_node_ms, new_task_ms = 120 * 1000, 45 * 1000

local function texts(description) return { type = "list", of = { type = "string" }, description = description } end

lib.schema = { type = "map", evidence = true, description = "Docker's rules in iptables; only read if there is a leader", keys = {
  why = { type = "string", description = "why quorate could not check the rules" },
  missing = texts("the chains and rules that the engine writes at its start, and that are missing"),
  dead_ports = texts("the ports of the routing mesh that lack their rules, such as \"80/tcp of web\""),
  late_ports = texts("the same, if the node or the tasks are so new that the rules can still come"),
  forwarding_off = { type = "map", description = "set if net.ipv4.ip_forward is 0", keys = {
    file = { type = "string", description = "the file that sets this" },
    has_mesh = { type = "boolean", description = "services publish ports in the routing mesh" } } },
  lacks_ipvs = { type = "boolean", description = "services use the routing mesh, but the kernel has no IPVS" } } }

-- ---- the rules

-- → { variants, listens, has_ipvs, doubt }, or nil and the reason. A variant is { [table] = { [chain] = list of rules } }.
local function parse(output)
  local r, tables, chains = { variants = list{}, listens = {} }, nil, nil
  for line in string.gmatch(output, "[^\n]+") do
    local key, value = string.match(line, "^(%l+) ?(.*)")
    local declared = string.match(line, "^:(%S+)") or string.match(line, "^%-N (%S+)")
    local chain, rule = string.match(line, "^%-A (%S+)(.*)")
    if key == "unknown" then return nil, value end
    if key == "end" then return r end
    if key == "variant" then
      tables = { filter = {}, nat = {} }
      table.insert(r.variants, tables)
    elseif key == "listens" then
      r.listens[value] = true
    elseif key == "ipvs" then
      r.has_ipvs = true
    elseif key == "doubt" or key == "unforwarded" then
      r[key] = value
    elseif tables and string.sub(line, 1, 1) == "*" then
      chains = tables[string.sub(line, 2)]
    elseif chains and (declared or chain) then
      chains[declared or chain] = chains[declared or chain] or list{}
      if rule then table.insert(chains[chain], rule .. " ") end
    end
  end
  return nil, "the list of the rules is incomplete"
end

-- The rules of a chain, and of all chains to which it jumps.
local function list_reachable(chains, first)
  local r, names, is_listed = list{}, list{ first }, { [first] = true }
  for _, name in ipairs(names) do
    for _, rule in ipairs(chains[name] or {}) do
      local target = string.match(rule, " %-[jg] (%S+)")
      r[#r + 1] = rule
      if target and chains[target] and not is_listed[target] then names[#names + 1], is_listed[target] = target, true end
    end
  end
  return r
end

local function has_rule(rules, ...)
  local parts = { ... }
  return any(rules, function(rule)
    return all(parts, function(part) return string.find(rule, " " .. part .. " ", 1, true) ~= nil end)
  end)
end

-- `gateway`: see read_gateway.
local function list_missing(tables, gateway)
  local r = list{}
  if not tables.filter.DOCKER then r[#r + 1] = "the chain DOCKER of the table filter" end
  if not tables.nat.DOCKER then r[#r + 1] = "the chain DOCKER of the table nat" end
  if not gateway.is_open then return r end
  if tables.nat.DOCKER and not has_rule(list_reachable(tables.nat, "PREROUTING"), "-j DOCKER") then
    r[#r + 1] = "the jump from PREROUTING to DOCKER"
  end
  if not has_rule(list_reachable(tables.filter, "FORWARD"), "-i " .. gateway.bridge, "-j ACCEPT") then
    r[#r + 1] = "the rule that forwards packets from " .. gateway.bridge
  end
  local leaving, outward = list_reachable(tables.nat, "POSTROUTING"), "! -o " .. gateway.bridge
  if gateway.has_nat and not has_rule(leaving, outward, "-j MASQUERADE") and not has_rule(leaving, outward, "-j SNAT") then
    r[#r + 1] = "the NAT rule of " .. gateway.bridge
  end
  return r
end

-- The ports without the rules of programIngress in https://github.com/moby/moby/blob/v28.5.2/libnetwork/service_linux.go (the
-- same in 20.10.24 and 29.7.2). Rules from a saved file can lead to an old address of the load balancer.
local function list_closed(tables, gateway, ports)
  local arriving, forwarded = list_reachable(tables.nat, "PREROUTING"), list_reachable(tables.filter, "FORWARD")
  return filter(ports, function(port)
    local protocol, number = "-p " .. port.protocol, "--dport " .. port.number
    local target = "-j DNAT" .. (gateway.balancer and " --to-destination " .. gateway.balancer .. ":" .. port.number or "")
    return not (has_rule(arriving, number, protocol, target) and has_rule(forwarded, number, protocol, "-j ACCEPT") and
                has_rule(forwarded, "--sport " .. port.number, protocol, "-j ACCEPT"))
  end)
end

-- → the value of `firewall` (see lib.schema). `ports`: see list_ports. `is_new`: the node may not know all services yet.
local function judge(facts, gateway, ports, is_new)
  local variants = map(facts.variants, function(tables)
    return { missing = list_missing(tables, gateway), closed = facts.has_ipvs and list_closed(tables, gateway, ports) or list{} }
  end)
  local best = sorted(variants, function(variant) return #variant.missing * (#ports + 1) + #variant.closed end)[1]
  if facts.doubt and #best.missing + #best.closed > 0 then return { why = facts.doubt } end
  local r = { missing = best.missing[1] and best.missing, lacks_ipvs = not facts.has_ipvs and any(ports, "is_old") or nil }
  for _, port in ipairs(best.closed) do
    -- An engine begins to listen on a port after it has written its rules. So it has lost them.
    local name = port.number .. "/" .. port.protocol
    local key = (facts.listens[name] or port.is_old and not is_new) and "dead_ports" or "late_ports"
    r[key] = r[key] or list{}
    table.insert(r[key], name .. " of " .. port.service)
  end
  return r
end

-- ---- reading

-- The network docker_gwbridge connects tasks and the routing mesh to the machine. A site can create it with its own options.
-- → { bridge, is_open, has_nat, balancer }, or nil and the reason
local function read_gateway(ctx, name)
  local got = ctx.docker(name):get("/networks/docker_gwbridge", { timeout = 10 })
  if got.status == 404 then return { bridge = "docker_gwbridge" } end
  if not got.ok then return nil, swarm_lib.request_text("GET /networks/docker_gwbridge", got) end
  local function option(key) return (got.body.Options or {})["com.docker.network.bridge." .. key] end
  local is_masquerade_off = string.find(option("enable_ip_masquerade") or "", "^[fF0]") ~= nil
  return { bridge = option("name") or "br-" .. string.sub(got.body.Id, 1, 12), is_open = not got.body.Internal,
           has_nat = not is_masquerade_off and option("gateway_mode_ipv4") ~= "routed",
           balancer = string.match(((got.body.Containers or {})["ingress-sbox"] or {}).IPv4Address or "", "^[%d.]+") }
end

local function look(ctx, name, ports, is_new)
  local gateway, why = read_gateway(ctx, name)
  if not gateway then return { why = why } end
  local got = ctx.exec{ argv = list{ "sh", "-c", script, "quorate", gateway.bridge }, on = name, timeout = 20, reads = true }
  if not got.ok then return { why = tostring(got.message) } end
  local facts, reason = parse(got.stdout)
  local found = facts and judge(facts, gateway, ports, is_new) or { why = reason }
  found.forwarding_off = facts and facts.unforwarded and
    { file = facts.unforwarded ~= "" and facts.unforwarded or nil, has_mesh = #ports > 0 }
  return found
end

-- The field FirewallBackend needs API version 1.49. Older engines have only iptables.
local function read_engine(ctx, name, ports, is_new)
  local found = look(ctx, name, ports, is_new)
  local was_broken = lib.is_broken(last_probe.engine(name) or {})
  if was_broken or not found.missing and not found.dead_ports then return found end
  local info = ctx.docker(name):get("/info", { timeout = 25, newest_api = true })
  if not info.ok then return { why = swarm_lib.request_text("GET /info", info) } end
  if string.find((info.body.FirewallBackend or {}).Driver or "", "^nftables") then return { why = "the engine uses nftables" } end
  ctx.sleep(second_look)
  return look(ctx, name, ports, is_new)
end

-- Each task brings its own ports. So a port that an unfinished update adds can lack a task, and then has no rules.
local function may_lack_task(service, port)
  if not contains({ "updating", "paused" }, (service.UpdateStatus or {}).State or "") then return false end
  return not any(((service.PreviousSpec or {}).EndpointSpec or {}).Ports or {}, function(old)
    return old.TargetPort == port.TargetPort and (old.PublishedPort or port.PublishedPort) == port.PublishedPort and
      old.Protocol == port.Protocol and old.PublishMode ~= "host"
  end)
end

-- The ports of the routing mesh: a list of { service, number, protocol, is_old }. A port has rules only while its service has a
-- running task. `raw`: see lib.read_all.
local function list_ports(raw, nodes, now)
  local oldest, r = {}, list{}
  for _, task in ipairs(raw.tasks) do
    local is_ready = (nodes[task.NodeID or ""] or {}).state == "ready"
    if is_ready and task.DesiredState == "running" and task.Status.State == "running" then
      oldest[task.ServiceID] = math.min(oldest[task.ServiceID] or now, swarm.parse_time(task.Status.Timestamp) or now)
    end
  end
  for _, service in ipairs(raw.services) do
    for _, port in ipairs(oldest[service.ID] and (service.Endpoint or {}).Ports or {}) do
      if port.PublishMode ~= "host" and port.PublishedPort and not may_lack_task(service, port) then
        local since = math.max(oldest[service.ID], swarm.parse_time(service.UpdatedAt) or 0)
        r[#r + 1] = { service = service.Spec.Name, number = port.PublishedPort, protocol = port.Protocol or "tcp",
                      is_old = now - since > new_task_ms }
      end
    end
  end
  return r
end

-- Sets `firewall` in the active engines of the swarm `r`. `raw`: { nodes, services, tasks }, from the API. `now`: the time of
-- the manager that has answered.
function lib.read_all(ctx, engines, r, raw, now)
  local ports, has_traffic = list_ports(raw, r.nodes, now), any(seen(r, "services") or {}, "overlay")
  ctx.all(map(raw.nodes, function(record)
    return function()
      local name = r.nodes[record.ID].name
      local e = engines[name or ""] or {}
      if e.node_id ~= record.ID or e.local_state ~= "active" then return end
      if ctx.nodes[name].shell ~= "ssh" and not e.machine then
        e.firewall = has_traffic and { why = "the test needs an ssh:// URL for root" } or nil
        return
      end
      local is_new = now - (swarm.parse_time(record.UpdatedAt) or now) < new_node_ms or r.gossip_gap ~= nil
      e.firewall = read_engine(ctx, name, r.nodes[record.ID].state == "ready" and ports or list{}, is_new)
    end
  end))
end

-- ---- judging. `s` is state.swarm

-- The sorted names of the engines whose `firewall` has this key.
function lib.list_engines(s, key) return keys(filter(s.engines, function(e) return (e.firewall or {})[key] end)) end

-- A text about the rules that quorate could not read, or nil.
function lib.describe_unread(s)
  local names = lib.list_engines(s, "why")
  return names[1] and "Docker's rules in iptables on " .. library "common/text".few_names(names) .. " (" .. names[1] .. ": " ..
    s.engines[names[1]].firewall.why .. ")"
end

function lib.is_broken(e) return e.firewall ~= nil and (e.firewall.missing or e.firewall.dead_ports) ~= nil end

return lib
