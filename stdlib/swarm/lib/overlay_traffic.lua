-- Tests whether the overlay networks carry packets between the nodes. No engine reports lost packets: with only UDP port 4789
-- closed, all tasks run and the gossip lists all nodes (seen on Docker Engine 28.5.2).
--
-- quorate opens a TCP connection from a task to a task on another node. A refusal is an answer, so no program has to listen.
-- A ping of the network's full size finds a path with a small MTU, on which only large packets get lost.
-- An *endpoint* is a running task in one network: { node, network, pid, ip }. A *link* is { from, to }, with two endpoints.

local script, swarm_lib, text = library "swarm/try_overlay.sh", library "swarm", library "common/text"
local lib = {}

local most_links = 16 -- that start on one node
local few_nodes = 4 -- up to this number of nodes in a network, quorate tests each pair
-- In seconds. Linux repeats an unanswered SYN after 1 and 3 s (RFC 6298), so a timeout of the second try has lost three packets.
local first_timeout, second_timeout = 1, 4
local search_timeout = 25 -- seconds. In the search for the largest packet, each lost packet takes one second
local reuse_ms = 10 * 1000 -- a wait probes every few seconds, and silent links make a test slow

-- ---- choosing the links

-- `size` is the largest packet of a task. The option is the MTU of the path between the machines, from which the engine subtracts
-- the headers of VXLAN and ESP (maxMTU in https://github.com/moby/moby/blob/v28.5.2/libnetwork/drivers/overlay/encryption.go).
local function describe_network(raw)
  local spec, options = raw.Spec or {}, raw.DriverState.Options or {}
  local network = { id = raw.ID, name = spec.Name or raw.ID, endpoints = {}, is_encrypted = options.encrypted ~= nil,
                    is_ingress = spec.Ingress or spec.Name == "ingress" }
  local mtu = math.tointeger(tonumber(options["com.docker.network.driver.mtu"] or "")) or 0
  network.headers = network.is_encrypted and 76 or 50
  network.size = (mtu > 0 and mtu or 1500) - network.headers
  if network.is_encrypted then network.size = network.size - network.size % 4 end
  return network
end

-- A node whose engine is silent may be off, although the leader still lists it as ready.
local function is_up(engines, id, n)
  if not n or n.state ~= "ready" or n.ghost then return false end
  local e = engines[n.name or ""]
  return not e or e.answers and e.node_id == id
end

-- → { [network ID] = a result of describe_network, with `endpoints` = { [node] = list of endpoints } }
local function list_networks(engines, nodes, tasks)
  local networks = {}
  for _, t in ipairs(tasks) do
    local status, n = t.Status or {}, nodes[t.NodeID or ""]
    local runs = status.State == "running" and t.DesiredState == "running" and is_up(engines, t.NodeID, n)
    for _, attachment in ipairs(runs and t.NetworksAttachments or {}) do
      local raw, ip = attachment.Network or {}, string.match((attachment.Addresses or {})[1] or "", "^([%d.]+)/")
      if ip and (raw.DriverState or {}).Name == "overlay" then
        local network = networks[raw.ID] or describe_network(raw)
        local node = swarm_lib.label(n, t.NodeID)
        networks[raw.ID], network.endpoints[node] = network, network.endpoints[node] or list{}
        table.insert(network.endpoints[node],
          { node = node, network = network, ip = ip, pid = (status.ContainerStatus or {}).PID })
      end
    end
  end
  return networks
end

-- The pairs of nodes for one network. Each node is the target of one source, so a ring crosses each partition.
local function pair_nodes(nodes, can_enter)
  local sources, others, r = filter(nodes, can_enter), filter(nodes, function(node) return not can_enter(node) end), list{}
  for i, from in ipairs(sources) do
    if #sources > few_nodes then r[#r + 1] = { from, sources[i % #sources + 1] } end
    for k = i + 1, #sources <= few_nodes and #sources or 0 do r[#r + 1] = { from, sources[k] } end
  end
  for i, to in ipairs(#sources > 0 and others or {}) do r[#r + 1] = { sources[i % #sources + 1], to } end
  return r
end

-- → the links, and the names of the networks that the limit leaves out. Encrypted networks need another protocol, so they come
-- first. The limit never leaves out the only link of a node.
local function choose_links(networks, can_enter)
  local links, started, is_covered, omitted = list{}, {}, {}, list{}
  local function rank(network) return (network.is_encrypted and "0" or "1") .. network.name end
  for _, network in ipairs(sorted(values(networks), rank)) do
    local before, pairs_of_nodes = #links, pair_nodes(keys(network.endpoints), can_enter)
    for _, pair in ipairs(pairs_of_nodes) do
      local from, to, kind = pair[1], pair[2], network.is_encrypted and " encrypted" or ""
      if (started[from] or 0) < most_links or not is_covered[from .. kind] or not is_covered[to .. kind] then
        links[#links + 1] = { from = network.endpoints[from][1], to = network.endpoints[to][1] }
        started[from], is_covered[from .. kind], is_covered[to .. kind] = (started[from] or 0) + 1, true, true
      end
    end
    if #pairs_of_nodes > 0 and #links == before then omitted[#omitted + 1] = network.name end
  end
  return links, omitted
end

-- The load balancer of a node in a network. Its namespace has the first 9 characters of the network's ID, or the name
-- ingress_sbox (seen on Docker Engine 20.10.24 and 28.5.2).
local function load_balancer(network, node)
  return { node = node, network = network, ip = network.is_ingress and "ingress_sbox" or "lb_" .. string.sub(network.id, 1, 9) }
end

-- The routing mesh sends the packets of a published port from the load balancer of each node to the tasks on other nodes.
local function choose_mesh_links(ingress, sources)
  local links, targets = list{}, keys(ingress.endpoints)
  for i, node in ipairs(sources) do
    local to = targets[i % #targets + 1]
    if to == node then to = targets[(i + 1) % #targets + 1] end
    if to ~= node then links[#links + 1] = { from = load_balancer(ingress, node), to = ingress.endpoints[to][1] } end
  end
  return links
end

-- ---- testing

-- Tasks drop TCP and UDP in the ingress network, except for their published ports (addRedirectRules in
-- https://github.com/moby/moby/blob/v28.5.2/libnetwork/service_linux.go).
local function choose_test(link) return tostring(link.size or link.to.network.is_ingress and "ping" or "connect") end

-- Sets `result` in each link, `why` if the result is "unknown", and `limit` if it is "limited". A link with `size` gets a packet
-- of this size. Each node runs one command.
local function connect(ctx, links, seconds)
  local by_node = {}
  for _, link in ipairs(links) do
    by_node[link.from.node] = by_node[link.from.node] or list{}
    table.insert(by_node[link.from.node], link)
  end
  ctx.all(map(by_node, function(own, node)
    return function()
      local argv = list{ "sh", "-c", script, "quorate", tostring(seconds) }
      for _, link in ipairs(own) do
        table.move({ tostring(link.from.pid or 0), link.from.ip, link.to.ip, choose_test(link) }, 1, 4, #argv + 1, argv)
      end
      local got = ctx.exec{ argv = argv, on = node, timeout = seconds + 10 + search_timeout, reads = true }
      for _, link in ipairs(own) do
        link.result, link.why = "unknown", node .. ": " .. (got.message or "the test printed nothing")
      end
      for number, result, why in string.gmatch(got.ok and got.stdout or "", "(%d+) (%l+) ?([^\n]*)") do
        local link = own[tonumber(number)] or {}
        link.result, link.why, link.limit = result, node .. ": " .. why, tonumber(why)
      end
    end
  end))
end

-- The link to a task from its own node. It starts in another task, or in the node's load balancer.
local function local_link(endpoint)
  local neighbour = find(endpoint.network.endpoints[endpoint.node], function(other) return other ~= endpoint end)
  return { from = neighbour or load_balancer(endpoint.network, endpoint.node), to = endpoint }
end

-- A task can have its own firewall, or can just have ended. So a silent link is only broken if it stays silent in both
-- directions, while both tasks answer on their own nodes. A link of the routing mesh has only one task.
-- Sets `result` to "answers", "broken" or "unknown".
local function confirm(ctx, silent, can_enter)
  local tries = list{}
  for _, link in ipairs(silent) do
    link.across, link.within = list{ { from = link.from, to = link.to } }, list{ local_link(link.to) }
    if not link.to.network.is_ingress then
      link.across[2], link.within[2] = { from = link.to, to = link.from }, local_link(link.from)
    end
    for _, try in ipairs{ link.across[1], link.within[1], link.across[2], link.within[2] } do
      if can_enter(try.from.node) then tries[#tries + 1] = try end
    end
  end
  connect(ctx, tries, second_timeout)
  local function answers(try) return try.result == "answers" end
  for _, link in ipairs(silent) do
    if any(link.across, answers) then
      link.result = "answers"
    elseif all(link.within, answers) and all(link.across, function(try) return try.result == "silent" end) then
      link.result = "broken"
    else
      link.result = "unknown"
      link.why = "in the network " .. link.from.network.name .. ", a task on " .. link.to.node .. " does not answer " ..
        link.from.node .. ". quorate cannot tell whether the network or a task drops the packets"
    end
  end
end

-- The nodes that share a network with another node: { [node] = true }
local function list_connected(networks)
  local r = {}
  for _, network in pairs(networks) do
    for node in pairs(count(network.endpoints) > 1 and network.endpoints or {}) do r[node] = true end
  end
  return r
end

-- Links with the same key need the same ports of the same machines.
local function path_key(link)
  return table.concat(sorted{ link.from.node, link.to.node }, " ") .. (link.to.network.is_encrypted and " encrypted" or "")
end

local function summarize(links, untested)
  local r, is_open = { working = 0, broken = list{} }, {}
  for _, link in ipairs(links) do
    if link.result == "answers" then is_open[path_key(link)] = true end
  end
  for _, link in ipairs(links) do
    if link.result == "answers" then r.working = r.working + 1 end
    if link.result == "broken" then
      r.broken[#r.broken + 1] = { network = link.from.network.name, nodes = list{ link.from.node, link.to.node },
                                  has_open_ports = is_open[path_key(link)],
                                  has_ping = not link.to.network.is_ingress and link.full.result == "answers" or nil }
    end
    if link.result ~= "unknown" then untested[link.from.node], untested[link.to.node] = nil, nil end
  end
  for _, link in ipairs(links) do
    if link.across and link.result == "unknown" then untested[link.to.node], r.why = true, link.why end
    if link.result == "unknown" and (untested[link.from.node] or untested[link.to.node]) then r.why = r.why or link.why end
  end
  r.untested = keys(untested)
  if #r.untested > 0 then r.why = r.why or "the test needs an ssh:// URL for root" end
  return r
end

-- Adds the results of the full packets to `r`, for the links that carry small ones.
local function summarize_sizes(r, links)
  for _, link in ipairs(filter(links, function(link) return link.result == "answers" end)) do
    local full, network = link.full, link.to.network
    if full.result == "limited" then
      r.limited = r.limited or list{}
      table.insert(r.limited, { network = network.name, nodes = list{ link.from.node, link.to.node }, size = network.size,
                                limit = full.limit, mtu = full.limit + network.headers, is_ingress = network.is_ingress,
                                is_encrypted = network.is_encrypted })
    elseif full.result ~= "answers" then
      local silence = "a task on " .. link.to.node .. " does not answer a ping from " .. link.from.node
      r.why_no_size = r.why_no_size or full.result == "silent" and silence or full.why
    end
  end
end

local last = {} -- { key, at, result } of the newest test in this process

-- → the value of state.swarm.overlay_traffic, or nil if quorate finds no link between nodes. `tasks`: the answer to
-- GET /tasks.
function lib.read(ctx, engines, nodes, tasks)
  local function can_enter(node)
    local shell = (ctx.nodes[node] or {}).shell
    return engines[node] ~= nil and (shell == "ssh" or shell == "local" and engines[node].machine ~= nil)
  end
  local found = list_networks(engines, nodes, tasks)
  local ingress, networks = find(found, "is_ingress"), filter(found, function(network) return not network.is_ingress end)
  local links, omitted = choose_links(networks, can_enter)
  local connected = list_connected(networks)
  local members = map(filter(nodes, function(n, id) return is_up(engines, id, n) end), swarm_lib.label)
  for _, link in ipairs(ingress and choose_mesh_links(ingress, filter(sorted(values(members)), can_enter)) or {}) do
    links[#links + 1], connected[link.from.node] = link, true
  end
  if next(connected) == nil then return nil end
  local key = table.concat(map(links, function(link) return link.from.ip .. " " .. link.to.ip .. " " .. link.to.node end), " ")
  if #links > 0 and last.key == key and math.abs(ctx.now() - last.at) < reuse_ms then return copy(last.result) end
  local tries = list{}
  for _, link in ipairs(links) do
    link.full = { from = link.from, to = link.to, size = link.to.network.size }
    table.move({ link, link.full }, 1, 2, #tries + 1, tries)
  end
  connect(ctx, tries, first_timeout)
  confirm(ctx, filter(links, function(link) return link.result == "silent" end), can_enter)
  local result = summarize(links, connected)
  summarize_sizes(result, links)
  result.omitted = #omitted > 0 and omitted or nil
  result.has_encryption = any(found, "is_encrypted") or nil
  last = { key = key, at = ctx.now(), result = copy(result) }
  return result
end

-- ---- describing

-- Texts about the traffic that quorate has not tested. `s`: state.swarm, with its services.
function lib.list_untested(s)
  local traffic, r = s.overlay_traffic, list{}
  if count(s.nodes) < 2 or not any(s.services, "overlay") then return r end
  if not traffic then
    return list{ "the traffic of overlay networks between nodes, because quorate found no tasks to test it with" }
  end
  if #traffic.untested > 0 then
    r[1] = "the traffic of overlay networks on " .. text.few_names(traffic.untested) .. " (" .. traffic.why .. ")"
  end
  if traffic.why_no_size then r[#r + 1] = "large packets in overlay networks (" .. traffic.why_no_size .. ")" end
  if traffic.omitted then
    r[#r + 1] = "the traffic in " .. text.few_names(traffic.omitted) .. ", because quorate tests only some networks of each node"
  end
  return r
end

return lib
