-- Functions for the runbook swarm/reset-node.

local heirs, identity = library "swarm/heirs", library "swarm/identity"
local moves, places, text = library "swarm/moves", library "swarm/places", library "common/text"
local resetting = {}

-- The records of a machine, with its current record first, or else the record with the most labels.
-- `left`: the record belongs to the state that the reset clears.
-- `certain`: its node cannot return.
local function find_records(s, name)
  local e, r = s.engines[name], list{}
  for id, n in pairs(s.nodes) do
    if n.name == name or heirs.all(s)[id] == name and swarm.can_join(s, name) then
      local own = e.node_id == id or identity.may_be(s, e, id)
      local certain = own or n.name ~= nil and n.host == e.host and (e.node_id ~= nil or e.swarm_dir == "empty")
      r[#r + 1] = { name = name, node_id = id, left = own, certain = certain }
    end
  end
  return sorted(r, function(x)
    return string.format("%d %06d %s", x.left and 0 or 1, 999999 - count(s.nodes[x.node_id].labels or {}), x.node_id)
  end)
end

-- Only managers can be locked. An engine with an error does not report its role, so it counts as a manager unless its record
-- shows a worker.
local function may_have_raft_state(s, name, records)
  local e, own = s.engines[name], find(records, "left")
  if e.local_state == "inactive" then return e.swarm_dir == "present" end
  if e.control or e.local_state == "locked" then return true end
  local role = own and s.nodes[own.node_id].role
  return role == "manager" or e.local_state == "error" and role ~= "worker"
end

local function new_item(s, name)
  local e, records = s.engines[name], find_records(s, name)
  local id = records[1] and records[1].node_id
  local item = lib.node_item(s, name, id or "", { records = records, has_raft_state = may_have_raft_state(s, name, records) })
  for _, x in ipairs(records) do -- a node that has joined by hand lacks the labels of its older record
    item.labels = places.complete(item, { labels = s.nodes[x.node_id].labels }).labels
  end
  item.node_id = identity.node_id(e) or ""
  item.is_member = any(records, function(x) return s.managers[x.node_id] ~= nil end)
  item.was_manager = (places.all(s)[name] or {}).role == "manager" or id ~= nil and s.nodes[id].role == "manager"
  local has_manager_state = e.control or e.local_state == "locked" or (e.startup or {}).role == "manager"
  item.role = (has_manager_state or item.was_manager) and "manager" or "worker"
  return item
end

-- Managers that the swarm remembers keep their role. Other former managers fill the swarm up to three managers, its current
-- number, or the number in their old list of members. The others become workers, so that the number is odd.
local function limit_managers(s, items)
  local others = s.quorum.voters - count(items, "is_member")
  local managers = sorted(filter(items, function(x) return x.role == "manager" end),
    function(x) return (x.is_member and "0 " or x.was_manager and "1 " or "2 ") .. x.name end)
  local wanted = math.max(3, s.quorum.voters + 1 - s.quorum.voters % 2, others + count(items, "was_manager"))
  for _, x in ipairs(managers) do wanted = math.max(wanted, count(s.engines[x.name].members or {})) end
  local total = math.min(others + #managers, wanted)
  for i = math.max(0, odd_at_most(math.max(1, total)) - others) + 1, #managers do
    managers[i].role, managers[i].is_spare = "worker", true
  end
end

resetting.reset_items = func {
  summary = "reset_items(swarm, names, join) → the machines to reset, as a list of {name, node_id, labels, " ..
    "availability, role, records, has_raft_state, is_member, was_manager, is_spare}. join: the input of swarm/reset-node",
  call = function(s, names, join)
    local r = list{}
    for name in pairs(s.engines) do
      if contains(names, name) then r[#r + 1] = new_item(s, name) end
    end
    if join == "auto" then limit_managers(s, r) end
    for _, x in ipairs((join == "manager" or join == "worker") and r or list{}) do x.role = join end
    return r
  end,
}

resetting.obstacle_to_joining = func {
  summary = "obstacle_to_joining(swarm) → why a machine that leaves could not join again, and what to do; or \"\"",
  call = function(s)
    local move = moves.certain(s, s.leader)
    if move then
      return "No machine can join, because the swarm advertises its leader at " .. move.old .. ". Give " ..
        swarm.leader_name(s) .. " this old address"
    end
    return library "swarm/join_needs".clone_problem(s) or ""
  end,
}

resetting.obstacle_to_reset = func {
  summary = "obstacle_to_reset(swarm, names) → why quorate cannot reset these machines, and what to do; or \"\"",
  call = function(s, names)
    if swarm.obstacle_to_joining(s) ~= "" then return swarm.obstacle_to_joining(s) end
    for _, name in ipairs(names) do
      local e = s.engines[name]
      if not e then
        return name .. " has no engine in the site. Add its engine to the site file"
      elseif not e.answers then
        return name .. " " .. lib.no_report(e) ..
          (e.refuses and ". Give quorate access to its engine" or
            ". " .. (library "swarm/startup".danger(s, name) or "Start its engine first"))
      elseif swarm.is_leader(s, name) then
        return name .. " leads the swarm, so quorate does not clear its state. If the other managers have a majority " ..
          "without it, restart its engine. Wait until they have elected a new leader, and plan again"
      end
      for _, clones in pairs(s.clones or {}) do
        if contains(clones, name) then
          return text.names(clones) .. " have the same node ID, so the reset of one would remove all from the swarm. " ..
            "Switch off the copies. Start each copy without its network, and move its folder " ..
            (e.root_dir or "/var/lib/docker") .. "/swarm away"
        end
      end
    end
    return ""
  end,
}

resetting.without_copy = func {
  summary = "without_copy(swarm, names) → the machines that may have the state of a manager, and whose swarm folder quorate " ..
    "cannot read",
  call = function(s, names)
    local items = filter(swarm.reset_items(s, names),
      function(x) return x.has_raft_state and not swarm.can_copy_directory(s, x.name) end)
    return map(items, function(x) return x.name end)
  end,
}

resetting.with_unsaved_tasks = func {
  summary = "with_unsaved_tasks(swarm, names) → the machines that run services which the swarm lacks, and whose files quorate " ..
    "cannot read",
  call = function(s, names)
    local services = seen(s, "services") or {}
    return filter(names, function(name)
      local e = s.engines[name]
      if not e or s.nodes[e.node_id or ""] or swarm.can_copy_directory(s, name) then return false end
      local tasks, unread = seen(e, "tasks")
      return unread ~= nil or any(tasks or {}, function(_, service) return not services[service] end)
    end)
  end,
}

resetting.can_demote = func {
  summary = "can_demote(swarm, name) → whether that engine is a member of Raft, and the leader reaches a majority of the " ..
    "other members",
  call = function(s, name)
    if not s.quorum.held or not swarm.is_member(s, name) then return false end
    local id = s.engines[name].node_id
    return count(s.managers, function(m, other) return other ~= id and m.reachability == "reachable" end) >=
      quorum(s.quorum.voters - 1)
  end,
}

resetting.not_joined = func {
  summary = "not_joined(swarm, names) → the machines that have no ready record in the swarm, or are managers that the leader " ..
    "does not reach",
  call = function(s, names)
    return filter(names, function(name)
      local n = s.nodes[swarm.node_id(s, name)]
      return not n or n.state ~= "ready" or n.role == "manager" and not swarm.is_working_manager(s, name)
    end)
  end,
}

return resetting
