-- Functions for runbooks that add managers.

local address = library "common/address"
local promotion = {}

promotion.next_manager_count = func {
  public = true,
  summary = "next_manager_count(swarm) → the smallest odd number of managers with which the swarm tolerates more failures than now",
  call = function(s)
    local voters = seen(s.quorum, "voters") or 1 -- if the number is not known, runbooks must not add managers anyway
    return voters + 1 + voters % 2
  end,
}

-- New managers listen on the port of the leader, unless a step gives another address.
promotion.manager_address = func {
  summary = "manager_address(swarm, host[, listen_addr]) → the address and port at which a new manager will be reached; for predictions",
  call = function(s, host, listen_addr)
    local leader = s.leader and s.managers[s.leader]
    return address.with_port(host, string.match(listen_addr or leader and leader.addr or "", ":(%d+)$") or "2377")
  end,
}

-- The ways to become a manager, in the order of preference. If quorate cannot read the swarm folder of a machine, the machine needs an attestation before it
-- joins.
local effort = { promote = 1, join = 2, rejoin = 3, join_unseen = 4 }

local function joined_through_manager(s, e)
  return any(s.managers, function(m) return m.reachability == "reachable" and address.same_host(m.addr, e.joined_through) end)
end

-- Whether a task on the node may keep data in a local volume. If the task starts on another node, it cannot use this data.
local function may_keep_data(s, id)
  return not seen(s, "services") or any(s.services, function(service) return service.local_volume and (service.spread[id] or 0) > 0 end)
end

-- `named`: whether the operator has chosen this machine. → nil if the machine cannot become a manager
local function candidate(s, name, named)
  local e = s.engines[name]
  if swarm.can_join(s, name) then
    return lib.node_item(s, name, "", { way = "join", effort = e.swarm_dir == "empty" and effort.join or effort.join_unseen })
  end
  local id = e.node_id
  local n = id and s.nodes[id]
  if not e.answers or e.control or e.local_state ~= "active" or not n or n.state ~= "ready" or n.role ~= "worker" then return nil end
  if lib.engine_names(s)[id] ~= name or (s.clones and s.clones[id]) then return nil end
  local way = joined_through_manager(s, e) and "promote" or "rejoin"
  if way == "rejoin" and not named and may_keep_data(s, id) then return nil end
  return lib.node_item(s, name, id, { way = way, effort = effort[way] })
end

-- Chooses the machines that become managers.
--
-- After its promotion, a worker connects to the address through which it joined the swarm. If no manager has this address any more, the promotion fails, and
-- the engine cannot take part in the swarm (seen on Docker Engine 20.10.24). So this worker has to leave and join again instead. quorate also chooses this way
-- if it does not know the address.
promotion.new_managers = func {
  public = true,
  summary = "new_managers(swarm, wanted, names, label) → the machines to add so that the swarm has `wanted` managers, as a list of {name, node_id, labels, availability, way}. way: promote, join or rejoin. names: the machines to choose from, or an empty list. label: a node label whose value should differ between the managers",
  call = function(s, wanted, names, label)
    local left, used, r = {}, {}, list{}
    for _, name in ipairs(#names > 0 and names or keys(s.engines)) do left[name] = s.engines[name] and candidate(s, name, #names > 0) end
    for id in pairs(s.managers) do
      local zone = s.nodes[id] and (s.nodes[id].labels or {})[label]
      if zone then used[zone] = (used[zone] or 0) + 1 end
    end
    while s.quorum.voters + #r < wanted and next(left) ~= nil do
      local best = sorted(left, function(x)
        local zone = x.labels[label]
        -- A machine without this label may be in any zone, so it is not preferred to a machine with the label.
        return string.format("%06d %d %s", zone and (used[zone] or 0) or wanted, x.effort, x.name)
      end)[1]
      local zone = best.labels[label]
      if zone then used[zone] = (used[zone] or 0) + 1 end
      left[best.name], best.effort = nil, nil
      r[#r + 1] = best
    end
    return r
  end,
}

return promotion
