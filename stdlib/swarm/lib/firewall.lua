-- Reads Docker's rules from iptables or nftables, and finds those that are missing. A reload of the firewall removes them, while
-- all tasks keep running. An engine writes them only at its start (https://github.com/moby/moby/issues/12294).

local script, swarm_lib = library "swarm/read_firewall.sh", library "swarm"
local last_probe, rule_lists, versions = library "swarm/last_probe", library "swarm/rule_lists", library "swarm/versions"
local lib = {}

local second_look = 3 -- seconds. An engine writes its rules one by one, also after a reload of firewalld
-- A node learns of a service by gossip. An engine repeats its join of the gossip once a minute (see gossip.lua).
local new_node_ms, new_task_ms = 120 * 1000, 45 * 1000

local function texts(description) return { type = "list", of = { type = "string" }, description = description } end

lib.schema = { type = "map", evidence = true, description = "Docker's firewall rules; only read if there is a leader", keys = {
  uses_nftables = { type = "boolean", description = "the engine has its rules in nftables, and not in iptables" },
  why = { type = "string", description = "why quorate could not check the rules" },
  missing = texts("the chains and rules that the engine writes at its start, and that are missing"),
  dead_ports = texts("the ports of the routing mesh that lack their rules, such as \"80/tcp of web\""),
  late_ports = texts("the same, if the node or the tasks are so new that the rules can still come"),
  forwarding_off = { type = "map", description = "set if net.ipv4.ip_forward is 0", keys = {
    file = { type = "string", description = "the file that sets this" },
    has_mesh = { type = "boolean", description = "services publish ports in the routing mesh" } } },
  lacks_ipvs = { type = "boolean", description = "services use the routing mesh, but the kernel has no IPVS" } } }

-- ---- the rules

-- → { variants, listens, has_ipvs, doubt }, or nil and the reason. A variant has the rules as in rule_lists.lua. `listens` has
-- the program of each port.
local function parse(output)
  local r, tables, chains = { variants = list{}, listens = {} }, nil, nil
  for line in string.gmatch(output, "[^\n]+") do
    local key, value = string.match(line, "^(%l+) ?(.*)")
    local declared = string.match(line, "^:(%S+)") or string.match(line, "^%-N (%S+)")
    local chain, rule = string.match(line, "^%-A (%S+)(.*)")
    if key == "unknown" then return nil, value end
    if key == "end" then return r end
    if key == "variant" then
      tables = { filter = {}, nat = {}, bridges = {} }
      table.insert(r.variants, tables)
    elseif key == "listens" or key == "proxies" then
      r.listens[value] = key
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

local function name_port(port) return port.number .. "/" .. port.protocol end

-- Rules from a saved file can lead to an old address of the load balancer. Since Docker Engine 29.8, docker-proxy carries the
-- connections that no rule redirects (seen on 29.10.2).
local function is_closed(backend, rules, facts, gateway, port)
  local is_redirected, has_target, may_pass = backend.find_port(rules, gateway, port)
  if not is_redirected then return facts.listens[name_port(port)] ~= "proxies" end
  return not (has_target and may_pass)
end

-- → the value of `firewall` (see lib.schema). `case`: { ports, is_new, backend, version }. See list_ports. `is_new`: the node may
-- not know all services yet.
local function judge(facts, gateway, case)
  local backend, ports = rule_lists[case.backend], case.ports
  local has_mesh = facts.has_ipvs or case.backend == "nftables" -- which balances without IPVS
  local variants = map(facts.variants, function(rules)
    return { missing = backend.list_missing(rules, gateway),
             closed = filter(ports, function(port) return has_mesh and is_closed(backend, rules, facts, gateway, port) end) }
  end)
  local best = sorted(variants, function(variant) return #variant.missing * (#ports + 1) + #variant.closed end)[1]
  local r = { missing = best.missing[1] and best.missing, lacks_ipvs = not has_mesh and any(ports, "is_old") or nil }
  local doubt = facts.doubt or versions.is_newer(case.version) and "they differ from those of Docker Engine " ..
    versions.newest_checked .. ", the newest version that quorate knows"
  if doubt and (r.missing or r.lacks_ipvs or best.closed[1]) then return { why = doubt } end
  for _, port in ipairs(best.closed) do
    -- An engine begins to listen on a port together with its rules. So it has lost them.
    local key = (facts.listens[name_port(port)] or port.is_old and not case.is_new) and "dead_ports" or "late_ports"
    r[key] = r[key] or list{}
    table.insert(r[key], name_port(port) .. " of " .. port.service)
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

local function look(ctx, name, case)
  local gateway, why = read_gateway(ctx, name)
  if not gateway then return { why = why } end
  local argv = list{ "sh", "-c", script, "quorate", gateway.bridge, case.backend }
  local got = ctx.exec{ argv = argv, on = name, timeout = 20, reads = true }
  if not got.ok then return { why = tostring(got.message) } end
  local facts, reason = parse(got.stdout)
  local found = facts and judge(facts, gateway, case) or { why = reason }
  found.forwarding_off = facts and facts.unforwarded and
    { file = facts.unforwarded ~= "" and facts.unforwarded or nil, has_mesh = #case.ports > 0 }
  found.uses_nftables = case.backend == "nftables" or nil
  return found
end

-- The field FirewallBackend needs API version 1.49. Older engines have only iptables.
local function read_backend(ctx, name, version)
  if not versions.is_at_least(version, "29.0") then return "iptables" end
  local info = ctx.docker(name):get("/info", { timeout = 25, newest_api = true })
  if not info.ok then return nil, swarm_lib.request_text("GET /info", info) end
  local driver = (info.body.FirewallBackend or {}).Driver or ""
  local backend = string.match(driver, "^%l*") -- it can end with +firewalld
  return rule_lists[backend] and backend, "quorate does not know the firewall backend '" .. driver .. "'"
end

local function read_engine(ctx, name, case)
  local why
  case.backend, why = read_backend(ctx, name, case.version)
  if not case.backend then return { why = why } end
  local found = look(ctx, name, case)
  if lib.is_broken(last_probe.engine(name) or {}) or not found.missing and not found.dead_ports then return found end
  ctx.sleep(second_look)
  return look(ctx, name, case)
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
      e.firewall = read_engine(ctx, name, { ports = r.nodes[record.ID].state == "ready" and ports or list{}, is_new = is_new,
                                            version = e.version })
    end
  end))
end

-- ---- judging. `s` is state.swarm

-- The sorted names of the engines whose `firewall` has this key.
function lib.list_engines(s, key) return keys(filter(s.engines, function(e) return (e.firewall or {})[key] end)) end

-- A text about the rules that quorate could not read, or nil.
function lib.describe_unread(s)
  local names = lib.list_engines(s, "why")
  return names[1] and "Docker's firewall rules on " .. library "common/text".few_names(names) .. " (" .. names[1] .. ": " ..
    s.engines[names[1]].firewall.why .. ")"
end

function lib.is_broken(e) return e.firewall ~= nil and (e.firewall.missing or e.firewall.dead_ports) ~= nil end

return lib
