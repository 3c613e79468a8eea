-- Functions that choose the survivor of a lost quorum, and follow the swarm after a new cluster was forced.

local moves, reach, survivor_logs = library "swarm/moves", library "swarm/reach", library "swarm/survivor_logs"
local heirs = library "swarm/heirs"
local functions = {}

-- The records that have to be removed after a new cluster was forced. The list contains the ghosts and the records with the manager role. It omits all members
-- of Raft. A ghost is the record of a machine that has another node ID now, or is not in a swarm. → list of { name, node_id, labels, availability, role } in
-- the order of names
local function left_over(s)
  local r = list{}
  for id, n in pairs(s.nodes) do
    if id ~= s.leader and not n.in_raft and (n.role == "manager" or n.ghost or heirs.waits(s, id)) then
      local is_cut_off = reach.is_cut_off(s, n.name or "") or nil
      r[#r + 1] = lib.node_item(s, heirs.name(s, id, n), id, { role = n.role, is_cut_off = is_cut_off })
    end
  end
  return sorted(r, function(x) return x.name .. " " .. x.node_id end)
end

-- Forcing a new cluster on an autolocked manager makes its engine inactive (https://github.com/moby/moby/issues/36852). Without a quorum, the API does not
-- report whether autolock is on (seen on Docker Engine 20.10.24). So the function first looks for evidence that autolock is on. Without evidence, it uses the
-- runbook's input (`told`). If this input is "unknown", an unencrypted key file means that autolock is off.
functions.autolock_state = func {
  summary = "autolock_state(swarm, survivor, told) → \"on\", \"off\" or \"unknown\". `told` is the runbook's input. If the key is encrypted, the result is always \"on\"",
  call = function(s, survivor, told)
    local e = s.engines[survivor]
    if s.cluster.autolock == "on" or (e and seen(e, "key_locked")) then return "on" end
    if told == "on" or told == "off" then return told end
    if e and e.answers and seen(e, "key_locked") ~= nil and e.swarm_dir == "present" then return "off" end
    return s.cluster.autolock
  end,
}

functions.survivors = func {
  public = true,
  summary = "survivors(swarm) → sorted names of the engines that have a manager's state, including locked engines",
  call = function(s)
    return sorted(keys(filter(s.engines, function(e) return e.answers and (e.control or e.local_state == "locked") end)))
  end,
}

-- The criteria for choosing a survivor, in the order of their importance. Lower numbers are better.
local function rank(s, name, by_address)
  local e = s.engines[name]
  local disk, clock, locked = seen(e, "disk_free_percent"), seen(e, "clock_offset_ms") or 0, seen(e, "key_locked")
  if clock < 0 then clock = -clock end
  return {
    (e.control or e.local_state == "locked") and 0 or 1,
    survivor_logs.is_dropped(s, e) and 1 or 0,
    survivor_logs.is_behind(s, e) and 1 or 0,
    e.control and e.node_id and 0 or e.local_state == "locked" and 1 or 2,
    e.raft_log and survivor_logs.find_obstacle(s, name) and 1 or 0,
    e.local_state == "active" and 0 or 1,
    locked == nil and 1 or locked and 2 or 0,
    disk and disk < 5 and 1 or 0,
    clock > 60000 and 1 or 0,
    by_address and moves.certain(s, e.node_id) and 1 or 0,
    e.swarm_dir == "present" and 0 or 1,
    by_address and moves.likely(s, e.node_id) and 1 or 0,
    e.raft_log and e.raft_log.why and 1 or 0,
  }
end

-- The newest Raft log wins. Only the files show it, so the other criteria decide if quorate cannot read them.
functions.best_survivor = func {
  public = true,
  summary = "best_survivor(swarm[, by_address]) → the manager to rebuild from; any node if no manager answers. " ..
    "by_address: prefer a manager that has kept its address",
  call = function(s, by_address)
    local best, best_rank
    for _, name in ipairs(sorted(keys(s.engines))) do
      local e = s.engines[name]
      if e.answers then
        local r, better = rank(s, name, by_address), best == nil
        if best then
          for i = 1, #r do
            if r[i] ~= best_rank[i] then
              better = r[i] < best_rank[i]
              break
            end
          end
        end
        if better then best, best_rank = name, r end
      end
    end
    return best or sorted(keys(s.engines))[1]
  end,
}

-- The newest log can be on a manager on which no new cluster can be forced. A manager that must stay off is given up.
functions.blocked_newest_log = func {
  summary = "blocked_newest_log(swarm) → { name, reason, repair, next, loss } if a force needs a repair of the manager with " ..
    "the newest Raft log, or loses entries on the survivor `next`; otherwise nil",
  call = function(s)
    local usable = filter(swarm.survivors(s), function(name)
      local e = s.engines[name]
      return e.raft_log and not survivor_logs.is_dropped(s, e) and not survivor_logs.find_obstacle(s, name)
    end)
    if #usable == 0 or any(usable, function(name) return not s.engines[name].raft_log.missed end) then return nil end
    local name, instead = survivor_logs.newest(s), survivor_logs.newest(s, usable)
    local reason, repair = survivor_logs.find_obstacle(s, name)
    if not instead or not reason or (s.engines[name].startup or {}).is_masked then return nil end
    return { name = name, reason = reason, repair = repair, next = instead, loss = s.engines[instead].raft_log.missed }
  end,
}

functions.instead_of_blocked_survivor = func {
  summary = "instead_of_blocked_survivor(swarm, survivor) → { text, fix } if blocked_newest_log names this survivor; " ..
    "otherwise the text is \"\"",
  call = function(s, survivor)
    local x = swarm.blocked_newest_log(s)
    if not x or x.name ~= survivor or not x.repair then return { text = "", fix = list{} } end
    return { text = x.name .. " has the newest Raft log, but " .. x.reason .. ". " .. x.repair .. ".",
             fix = list{ { advice = "A recovery from " .. x.next .. " loses " .. x.loss .. ". To accept this",
                           runbook = "swarm/recover-quorum", inputs = { survivor = x.next } } } }
  end,
}

-- An attested manager will not come back, so it is enough to wait until the loss of the quorum is confirmed.
functions.default_grace = func {
  summary = "default_grace(swarm, attested) → how long to wait for missing managers: \"30s\" if all of them are attested, " ..
            "otherwise \"2m\". It is \"0s\" if too few managers have their state for an election",
  call = function(s, attested)
    if s.quorum.wiped then return "0s" end
    return all(keys(lib.absent(s)), function(name) return contains(attested, name) end) and "30s" or "2m"
  end,
}

-- The short grace is the time that confirms the loss of the quorum, and this time has begun with the first probe.
functions.remaining_grace = func {
  summary = "remaining_grace(swarm, grace) → `grace`; if it is \"30s\", without the time for which quorate has seen the loss " ..
            "of the quorum already",
  call = function(s, grace)
    return grace == "30s" and math.max(1, 30 - (seen(s.quorum, "watched") or 0)) .. "s" or grace
  end,
}

functions.former_managers = func {
  summary = "former_managers(swarm) → the former managers; the names of the managers in leftover_nodes",
  call = function(s)
    return map(filter(left_over(s), function(x) return x.role == "manager" end), function(x) return x.name end)
  end,
}

functions.expects_machines = func {
  summary = "expects_machines(swarm) → whether the site has a node in the place of a former manager",
  call = function(s) return any(swarm.former_managers(s), function(name) return s.engines[name] ~= nil end) end,
}

functions.are_former_managers_wiped = func {
  summary = "are_former_managers_wiped(swarm) → whether all old records belong to managers that have lost their state",
  call = function(s)
    local records = left_over(s)
    return #records > 0 and all(records, function(x) return s.nodes[x.node_id].is_wiped end)
  end,
}

-- A forced cluster keeps the records of its former managers with their role. If a former manager answers again, the swarm promotes it automatically (seen on
-- Docker Engine 20.10.24).
functions.leftover_nodes = func {
  summary = "leftover_nodes(swarm[, alive]) → the records to remove after a forced cluster, as a list of " ..
    "{name, node_id, labels, availability, role}; with `alive`, only records of nodes whose engine answers with this node ID",
  call = function(s, alive)
    local r = left_over(s)
    if not alive then return r end
    local names = lib.engine_names(s)
    return filter(r, function(x) return s.nodes[x.node_id] ~= nil and names[x.node_id] ~= nil end)
  end,
}

-- The machine of a former manager can become a manager again in two cases: its engine still has the old state, or the engine is in no swarm and has no swarm
-- state.
functions.machines_back = func {
  summary = "machines_back(swarm, wanted) → whether there are at least `wanted` managers, counting machines that can become managers. Also true if there are two leaders, so that the wait ends",
  call = function(s, wanted)
    if s.split then return true end
    local names = {}
    for _, x in ipairs(left_over(s)) do
      if x.role == "manager" and (swarm.has_old_state(s, x.name, x.node_id) or swarm.can_join(s, x.name)) then names[x.name] = true end
    end
    return s.quorum.voters + count(names) >= wanted
  end,
}

-- After a new cluster was forced, all other nodes are `unknown`. Nodes that run are `ready` after 5 to 40 s, and lost nodes are `down` after about 33 s (seen
-- on Docker Engine 20.10.24).
functions.node_states_known = func {
  summary = "node_states_known(swarm) → whether every node is ready, down or disconnected",
  call = function(s)
    return s.quorum.held and all(s.nodes, function(n)
      return n.state == "ready" or n.state == "down" or n.state == "disconnected" or library "swarm/wiped".is_gone(n)
    end)
  end,
}

-- Workers are ready in a forced cluster after 5 to 10 s. Former managers are ready after 25 to 40 s, and then the swarm promotes them automatically (seen on
-- Docker Engine 20.10.24). Former managers have to leave the swarm before this promotion, so this function does not wait for them.
functions.workers_ready = func {
  summary = "workers_ready(swarm) → whether every node whose engine answers is ready; former managers do not count",
  call = function(s)
    local names = lib.engine_names(s)
    return s.quorum.held and all(s.nodes, function(n, id)
      return n.state == "ready" or names[id] == nil or (n.role == "manager" and not n.in_raft)
    end)
  end,
}

return functions
