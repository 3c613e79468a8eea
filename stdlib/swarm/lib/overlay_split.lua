-- Judges the evidence of gossip.lua and overlay_traffic.lua. `s` is state.swarm.

local swarm_lib, text = library "swarm", library "common/text"
local lib = {}

local function broken_links(s) return (s.overlay_traffic or {}).broken or list{} end

-- The nodes that are cut off, with the most likely cause first: the node with the most broken links, and then a worker.
local function list_suspects(s)
  if (s.gossip_gap or {}).is_outside then return list{ s.gossip_gap.from } end
  local weights = {}
  for _, name in ipairs((s.gossip_gap or {}).missing or {}) do weights[name] = 2 end
  for _, link in ipairs(broken_links(s)) do
    for _, name in ipairs(link.nodes) do weights[name] = (weights[name] or 0) + 2 end
  end
  return sorted(keys(weights), function(name) return ((s.engines[name] or {}).control and 1 or 0) - weights[name] end)
end

-- A firewall rarely closes only one port, so the advice names all of them
-- (https://docs.docker.com/engine/swarm/swarm-tutorial/#open-protocols-and-ports-between-the-hosts).
local function advise(s)
  if (s.gossip_gap or {}).is_outside then
    return "The engine of " .. s.gossip_gap.from .. " has left the gossip. Restart it, which stops its tasks for a moment"
  end
  local is_encrypted = (s.overlay_traffic or {}).has_encryption
  local manager_port = string.match((s.managers[s.leader or ""] or {}).addr or "", ":(%d+)$") or "2377"
  return "Open TCP and UDP port 7946" .. (is_encrypted and ", the IP protocol 50 (ESP)" or "") .. " and UDP port " ..
    (s.cluster.data_path_port or 4789) .. " between all nodes, and TCP port " .. manager_port .. " of the managers. " ..
    "The engines then need up to two minutes. If the ports are open, restart the engine of " .. list_suspects(s)[1] ..
    ", which stops its tasks for a moment"
end

local function describe_links(links)
  local by_pair = {}
  for _, link in ipairs(links) do
    local pair = table.concat(sorted(link.nodes), " and ")
    by_pair[pair] = by_pair[pair] or list{}
    table.insert(by_pair[pair], link.network)
  end
  return map(keys(by_pair), function(pair)
    return "Tasks on " .. pair .. " do not reach each other in " .. text.few_names(unique(by_pair[pair]))
  end)
end

-- Whether one of these nodes runs a task or a container that needs an overlay network.
local function has_overlay_tasks(s, names)
  if any(names, function(name) return library "swarm/running".uses_overlay(s.engines[name] or {}) end) then return true end
  local is_named = {}
  for _, name in ipairs(names) do is_named[name] = true end
  return any(seen(s, "services") or {}, function(service)
    return service.overlay and
      any(service.spread or {}, function(_, id) return is_named[swarm_lib.label(s.nodes[id] or {}, id)] end)
  end)
end

-- If other connections between the same nodes work, an engine has lost an entry of the network. The routing mesh can break in
-- this way after a forced cluster (seen on Docker Engine 28.5.2). Of only two nodes, either can lack the entry.
local function blame_engines(s, links, r)
  local suspects = list_suspects(s)
  r.stale_engines = #suspects == 2 and suspects or list{ r.suspect }
  r.what = "The overlay " .. text.plural(#links, "network " .. links[1].network .. " is", "networks are") .. " split between " ..
    text.few_names(sorted(suspects))
  r.evidence[#r.evidence + 1] = "Other connections between these nodes work, so their ports are open"
  r.advice = "Restart the engine of " .. text.names(r.stale_engines) .. ", which stops the tasks there for a moment"
end

-- Some network cards and hypervisors compute a wrong checksum for TCP inside VXLAN, but not for ICMP
-- (https://github.com/moby/moby/issues/41775). A restart does not help.
local function blame_checksums(s, r)
  r.what = "A ping crosses the overlay networks, but TCP does not, between " .. text.few_names(sorted(list_suspects(s)))
  r.evidence[#r.evidence + 1] = "So the ports are open. The usual cause is the checksum offload of the network card, as on VMware"
  r.advice = "Switch the checksum offload off on these nodes, for the interface of the swarm's address: ethtool -K INTERFACE " ..
    "tx-checksum-ip-generic off. If this helps, repeat it at each boot"
end

local function describe_missing_ingress(name, is_new)
  return { what = name .. " lacks the ingress network, so the published ports do not work there", suspect = name,
           evidence = list{ "It lists no peers in this network, but another engine lists some: docker network inspect ingress" },
           advice = (is_new and "If it has just started, wait two minutes. " or "") .. "Search the engine's log on " .. name ..
             " for 'Failed creating ingress network', and remove the cause. Then restart this engine, which " ..
             "stops its tasks for a moment" }
end

-- → { what, evidence, advice, suspect, is_harmless, stale_engines }, or nil if nothing shows a split. `is_harmless`: the nodes
-- have just connected, and no task depends on them yet. `stale_engines`: the engines whose restart is the only remedy.
function lib.find(s)
  local gap, links = s.gossip_gap, broken_links(s)
  if not gap and #links == 0 then return nil end
  if gap and gap.lacks_ingress then return describe_missing_ingress(gap.from, gap.is_new) end
  local lines = describe_links(links)
  local r = { evidence = take(lines, 5), advice = advise(s), suspect = list_suspects(s)[1] }
  if #lines > 5 then r.evidence[6] = #lines - 5 .. " more pairs of nodes fail, too" end
  if gap then
    r.what = "The overlay networks are split: " .. gap.from .. " has no contact with " .. text.few_names(gap.missing)
    r.evidence[#r.evidence + 1] = "Their tasks run, but cannot find each other. To see the contacts of a node: " ..
      "docker network inspect -f '{{.Peers}}' ingress"
    r.is_harmless = gap.is_new and #links == 0 and not has_overlay_tasks(s, gap.missing)
    if gap.is_new and not gap.is_outside then r.advice = "If a node has just started, wait two minutes. " .. r.advice end
    -- The swarm needs some time to notice that a machine is off.
    local silent = not gap.is_outside and filter(gap.missing, function(name) return (s.engines[name] or {}).answers == false end)
    if silent and #silent == #gap.missing then
      r.what = "Neither " .. gap.from .. " nor quorate has contact with " .. text.few_names(silent)
      r.evidence, r.advice = list{ "The swarm still calls it ready" }, "Check that this machine runs. If it does: " .. r.advice
    end
  elseif all(links, "has_ping") then
    blame_checksums(s, r)
  elseif all(links, "has_open_ports") then
    blame_engines(s, links, r)
  else
    local suspect, others = r.suspect, {}
    for _, link in ipairs(filter(links, function(link) return contains(link.nodes, suspect) end)) do
      others[link.nodes[1] == suspect and link.nodes[2] or link.nodes[1]] = true
    end
    r.what = "The overlay networks are split: " .. suspect .. " exchanges no packets with " .. text.few_names(keys(others))
    r.evidence[#r.evidence + 1] = "The same tasks answer on their own nodes. " .. s.overlay_traffic.working .. " of " ..
      s.overlay_traffic.working + #links .. " tested connections work"
  end
  return r
end

return lib
