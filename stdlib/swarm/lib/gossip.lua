-- Finds the nodes with which a manager exchanges no routes and names of overlay networks. The engines send them by gossip on
-- port 7946, apart from Raft. Each node is in the ingress network, whose field Peers lists the nodes of this gossip
-- (https://github.com/moby/moby/blob/master/daemon/network.go).

local address, swarm_lib = library "common/address", library "swarm"
local lib = {}

-- In seconds. An engine repeats its join once a minute (rejoinClusterInterval in
-- https://github.com/moby/moby/blob/v20.10.24/libnetwork/networkdb/networkdb.go).
local patience = 120
local max_other_engines = 3 -- each request can take 10 s
local max_creation_seconds = 5 -- an idle engine needs about one

local function has_sandbox(ingress) return (ingress.Containers or {})["ingress-sbox"] ~= nil end

-- An engine with its own copy of the network lists at least itself. A force can end its gossip until the next restart (seen on
-- Docker Engine 28.5.2). Docker Engine 1.12 lacks the field.
local function is_outside_gossip(ingress, e)
  return has_sandbox(ingress) and #(ingress.Peers or {}) == 0 and not string.find(e.version or "", "^1%.12%.")
end

local function read_ingress(ctx, name)
  local got = ctx.docker(name):get("/networks/ingress", { timeout = 10 })
  return got.ok and got.body or nil
end

-- A new copy joins the gossip before it gets its sandbox, and vanishes if that fails (NewNetwork in
-- https://github.com/moby/libnetwork/blob/master/controller.go). Docker Engine 20.10.24 tries again after each change of its
-- node's record. During an attempt, the engine lists only itself, so quorate would blame the other nodes.
local function read_settled_ingress(ctx, name)
  local ingress = read_ingress(ctx, name)
  for _ = 1, max_creation_seconds do
    if not (ingress and ingress.Containers) or #(ingress.Peers or {}) == 0 or has_sandbox(ingress) then break end
    ctx.sleep(1)
    ingress = read_ingress(ctx, name)
  end
  return ingress
end

-- An engine that fails to create its copy of the network only logs this (setupIngress in daemon/network.go). A manager then
-- answers with the swarm's definition, without peers. An absent field proves nothing, so another engine must miss the manager.
local function is_missed_by_others(ctx, manager, engines, ready, id)
  local others = filter(engines, function(e, name) return name ~= manager and e.answers and ready[e.node_id or ""] ~= nil end)
  for _, name in ipairs(take(keys(others), max_other_engines)) do
    local its = read_ingress(ctx, name)
    if its and its.Id == id and #(its.Peers or {}) > 0 then
      return #its.Peers < count(ready) and
        not any(its.Peers, function(peer) return address.same_host(peer.IP, engines[manager].address) end)
    end
  end
  return false
end

-- → the value of state.swarm.gossip_gap, or nil. `r`: the swarm with nodes and services. `raw`: those of the API.
function lib.read(ctx, manager, engines, r, raw)
  local ready = filter(r.nodes, function(n) return n.state == "ready" and not n.ghost end)
  local is_needed = any(seen(r, "services") or {}, "overlay") or any(engines, library "swarm/running".uses_overlay)
  if count(ready) < 2 or not is_needed then return nil end
  local e, ingress = engines[manager], read_settled_ingress(ctx, manager)
  if not ingress then return nil end
  local peers, is_outside = ingress.Peers or {}, is_outside_gossip(ingress, e) or nil
  local lacks_ingress = #peers == 0 and not is_outside and any(raw.services, library "swarm/subnets".uses_ingress) and
    is_missed_by_others(ctx, manager, engines, ready, ingress.Id) or nil
  -- Behind NAT, a peer has another address than its record. So only a smaller number proves a gap.
  if #peers == 0 and not (is_outside or lacks_ingress) or #peers >= count(ready) then return nil end
  local missing = filter(ready, function(n, id)
    return id ~= e.node_id and not any(peers, function(peer) return address.same_host(peer.IP, n.addr) end)
  end)
  if next(missing) == nil then return nil end
  local changed = lacks_ingress and swarm.parse_time(ingress.Created) or 0
  for _, n in ipairs(raw.nodes) do
    if missing[n.ID] or n.ID == e.node_id then changed = math.max(changed, swarm.parse_time(n.UpdatedAt) or 0) end
  end
  return { from = manager, missing = sorted(values(map(missing, swarm_lib.label))), is_outside = is_outside,
           lacks_ingress = lacks_ingress,
           is_new = ctx.now() + (seen(e, "clock_offset_ms") or 0) - changed < patience * 1000 }
end

return lib
