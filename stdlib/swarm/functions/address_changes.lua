-- Finds the managers whose address in the swarm has to change, for the runbook swarm/change-address.
--
-- The advertised address of a manager cannot be changed. Neither a restart nor a forced new cluster with another AdvertiseAddr changes the address in its
-- record (seen on Docker Engine 20.10.24 and 28.5.2). So each manager has to leave the swarm and join again. Until then, its old address has to work.

local startup = library "swarm/startup"
local address, own_addresses = library "common/address", library "swarm/own_addresses"
local forwarding, leaderless, moves = library "swarm/forwarding", library "swarm/leaderless", library "swarm/moves"

local function new_item(s, name, id, old, new) return lib.node_item(s, name, id, { old = old, address = address.host(new) }) end

-- Lists the managers whose address has to change. The leader is the last item. If `addresses` is empty, the new addresses come from the site. The list omits
-- machines that do not answer.
local function find_managers(s, addresses)
  local r = list{}
  for name, e in pairs(s.engines) do
    local m = e.answers and e.node_id and s.managers[e.node_id]
    local old, new = m and address.host(m.addr), addresses[name]
    if next(addresses) == nil then new = e.site_address end
    if old and address.host(new) and not address.same_host(old, new) then r[#r + 1] = new_item(s, name, e.node_id, old, new) end
  end
  return sorted(r, function(x) return (x.node_id == s.leader and "1 " or "0 ") .. x.name end)
end

-- The new address of a worker, or nil if it keeps its address.
local function worker_address(e, named)
  local new = address.host(named) or own_addresses.new_address(e)
  return not address.same_host(new, e.address) and new or nil
end

-- The new addresses of the workers that answer: { [name] = address }
local function find_workers(s, addresses)
  local workers = filter(s.engines, function(e) return e.answers and e.node_id and not s.managers[e.node_id] end)
  local unfinished = forwarding.unfinished(s)
  return map(workers, function(e, name) return worker_address(e, addresses[name] or unfinished[name]) end)
end

-- The managers that the runbook demotes first, as a list. With their votes, no other manager could leave.
local function find_lost(s)
  local r = list{}
  for id, m in pairs(s.managers) do
    local e = s.engines[m.name or ""] or {}
    local is_silent = not e.answers and not e.refuses
    if not m.answers and m.reachability ~= "reachable" and (is_silent or lib.is_replaced(s, id, m)) then
      r[#r + 1] = { name = lib.label(m, id), node_id = id, may_return = is_silent, last_seen = lib.last_seen(s, m) }
    end
  end
  return sorted(r, "name")
end

-- Finds a substitute: a worker that serves as a manager while the only manager leaves and joins again. Returns nil if no worker is suitable. The substitute
-- leaves and joins again as a manager, because a promotion could fail. A promoted worker connects to the address through which it once joined, and this address
-- can be out of date (seen on Docker Engine 20.10.24).
-- quorate assumes that a restarted worker is `pending` while it cannot reach the managers, so the function also accepts this state.
local function find_substitute(s, workers)
  for name, e in pairs(s.engines) do
    local n = (e.local_state == "active" or e.local_state == "pending") and e.answers and not e.control and e.node_id and s.nodes[e.node_id]
    local its = n and (workers[name] or address.host(e.site_address or e.address))
    if its then return new_item(s, name, e.node_id, its, its) end
  end
  return nil
end

-- An empty machine that can become the substitute once it forwards the manager's address, or nil.
local function find_spare(s, target)
  for name in pairs(s.engines) do
    local source = swarm.can_join(s, name) and forwarding.find_source(s, name, target)
    local _, id = find(s.nodes, function(n) return n.name == name and n.ghost end)
    if source then return lib.node_item(s, name, id or "", { old = source, address = source, is_empty = true }) end
  end
  return nil
end

-- The substitute for an only manager that has started at its new address, or nil. The plan of a restore does not know the
-- records of the workers, so an old record of an empty machine stays.
local function find_substitute_for_relocated(s, manager, workers)
  local name = forwarding.find_helper(s, manager.name, manager.old)
  if not name then return nil end
  local e = s.engines[name]
  local its = workers[name] or address.host(e.address)
  return lib.node_item(s, name, e.node_id or "", { old = its, address = its, is_empty = not e.node_id or nil })
end

-- `ip -o address show to ADDRESS` prints the interface that has this address (ip-address(8)).
local function interface_of(x) return " dev $(ip -o address show to " .. x.address .. " | awk '{ print $2 }')" end

-- The commands that the operator runs to add or remove the old addresses. The substitute only needs a route, because the manager's old address is not in the
-- new network.
local function commands(managers, substitute, verb, prefix)
  local r = list{}
  for _, x in ipairs(managers) do
    local length = string.find(x.old, ":", 1, true) and 64 or prefix or 24
    r[#r + 1] = "on " .. x.name .. ", run: ip address " .. verb .. " " .. x.old .. "/" .. length .. interface_of(x)
  end
  if substitute then r[#r + 1] = "on " .. substitute.name .. ", run: ip route " .. verb .. " " .. managers[1].old .. interface_of(substitute) end
  return table.concat(r, "; ")
end

-- The names of the machines that must reach the managers, but cannot.
local function find_cut_off(s, substitute, lost)
  local r = list{}
  for id, m in pairs(s.managers) do
    local is_lost = any(lost, function(x) return x.node_id == id end)
    if not is_lost and (not seen(s.quorum, "held") or m.reachability ~= "reachable") then r[#r + 1] = lib.label(m, id) end
  end
  -- A restored swarm can lack the record of the substitute.
  local must_connect = substitute and not substitute.is_empty and not substitute.is_after_restore
  if must_connect and s.nodes[substitute.node_id].state ~= "ready" then r[#r + 1] = substitute.name end
  return sorted(r)
end

local function find_obstacle(s, changes, managers, addresses, substitute)
  if moves.clones_advice(s) then return moves.clones_advice(s) end -- a copy would replace the record of its original
  for name, new in pairs(addresses) do
    local e = s.engines[name]
    if not e or not e.answers or not e.node_id then
      local way = e and e.answers and "" or ", or bring it back. " .. startup.advise_start(s, name)
      return name .. " is not a manager that answers, nor a worker. Remove its name from the input `addresses`" .. way
    end
    if not address.host(new) then return "Other machines cannot use the new address of " .. name .. ": " .. tostring(new) end
  end
  for _, x in ipairs(managers) do
    local twin = find(managers, function(other) return other ~= x and address.same_host(other.address, x.address) end)
    if twin then
      return x.name .. " and " .. twin.name .. " would both get the address " .. x.address ..
        ". Write the new address of each machine into the site file"
    end
  end
  for id, m in pairs(s.managers) do
    local move = moves.certain(s, id)
    local is_changed = any(managers, function(x) return x.node_id == id end)
    if move and not is_changed and next(addresses) == nil then
      return lib.label(m, id) .. " has the address " .. move.new .. " now. Write the new addresses of the managers into the " ..
        "site file, or use the command that " .. suggest("diagnose") .. " prints"
    end
  end
  if #managers == 0 and next(changes.workers) == nil then
    return "The swarm already advertises the new addresses of all managers that answer. The new addresses come from the site file. If they are wrong there, " ..
      "correct the file, or run: " ..
      suggest{ runbook = "swarm/change-address", inputs = { addresses = "{ NODE: ADDRESS }" } }
  end
  for id, m in pairs(s.managers) do
    local is_lost = any(changes.lost, function(x) return x.node_id == id end)
    if is_lost and count(s.managers) - #changes.lost < quorum(count(s.managers)) then
      local danger = startup.danger(s, lib.label(m, id))
      return "The manager " .. lib.label(m, id) .. " is " .. lib.last_seen(s, m) .. ". The other managers are too few for a " ..
        "quorum. " .. (danger and danger .. ". Use" or "If you cannot start it, use") .. " swarm/recover-quorum first"
    elseif not is_lost and not m.answers and m.reachability ~= "reachable" then
      local way = (s.engines[m.name or ""] or {}).refuses and leaderless.access_advice(list{ m.name }) or
        "Repair it first: " .. suggest("diagnose")
      return "The manager " .. lib.label(m, id) .. " is " .. lib.last_seen(s, m) .. ". " .. way
    end
  end
  for _, x in ipairs(managers) do
    for name, e in pairs(s.engines) do
      -- The forwarding takes only the managers' port, so a worker or a machine that is off can keep the address.
      local is_harmless = #changes.forward.moves > 0 and not e.control and name ~= changes.substitute
      if name ~= x.name and not is_harmless and address.same_host(addresses[name] or e.site_address, x.old) then
        return name .. " has the address " .. x.old .. " now, but the swarm uses this address for " .. x.name .. ". Give both machines their old addresses, or choose different new addresses"
      end
    end
  end
  if #managers > 0 and count(s.managers) == 1 and not substitute then
    return managers[1].name .. " is the only manager, and no worker answers. The swarm needs a temporary manager while " .. managers[1].name .. " leaves and joins again. " ..
      "Start a worker, add an empty machine with an ssh:// URL for root to the site file, or keep the address " ..
      managers[1].old .. " on " .. managers[1].name
  end
  return ""
end

return func {
  summary = "address_changes(swarm[, addresses[, prefix]]) → the nodes with a new address, and what they need; " ..
    "{nodes, workers, lost, blocker, obstacle, add, remove, cut_off, " ..
    "substitute, forward}. " ..
    "nodes: the nodes that join again as managers, as a list of {name, node_id, labels, availability, old, " ..
    "address, is_empty, is_after_restore}. workers: the new addresses of workers, by name. " ..
    "lost: the managers that do not answer, as a list of {name, " ..
    "node_id, may_return, last_seen}. " ..
    "add, remove: the commands for the old addresses. cut_off: names of machines that do not reach the managers. " ..
    "forward: the inputs of swarm.forward_addresses, which can replace the commands. " ..
    "blocker: why the runbook cannot work, or \"\". obstacle: the same, or a lost manager. " ..
    "addresses: the new addresses by name. The default is the addresses in the site",
  call = function(s, addresses, prefix)
    addresses = addresses or {}
    local managers = find_managers(s, addresses)
    local workers = find_workers(s, addresses)
    local targets = forwarding.find_moves(s, managers, workers)
    local sources = {}
    for _, move in ipairs(filter(targets, function(t) return not t.port end)) do
      sources[move.name] = move.new
      local e = s.engines[move.name]
      if e.node_id then workers[move.name] = worker_address(e, move.new) end
    end
    local substitute
    local is_alone = #managers > 0 and count(s.managers) == 1
    local is_after_restore = is_alone and #targets > 0 and forwarding.is_relocated(s, managers[1].name, managers[1].address)
    if is_after_restore then
      substitute = find_substitute_for_relocated(s, managers[1], workers)
    elseif is_alone then
      substitute = find_substitute(s, #targets > 0 and sources or workers) or #targets > 0 and find_spare(s, targets[1]) or nil
    end
    local nodes = list{ substitute }
    for _, x in ipairs(managers) do nodes[#nodes + 1] = x end
    for _, x in ipairs(nodes) do x.is_after_restore = is_after_restore or nil end
    local r = { nodes = nodes, workers = workers, lost = find_lost(s),
                add = commands(managers, substitute, "add", prefix), remove = commands(managers, substitute, "del", prefix),
                substitute = substitute and substitute.name or forwarding.find_substitutes(s)[1] or "" }
    r.forward = { nodes = #targets > 0 and forwarding.find_machines(s, targets) or list{}, moves = targets }
    r.blocker, r.cut_off = find_obstacle(s, r, managers, addresses, substitute), find_cut_off(s, substitute, r.lost)
    -- Copies of the runbook of release 0.3.0 cannot demote a lost manager.
    r.obstacle = r.blocker == "" and #r.lost > 0 and
      "The manager " .. r.lost[1].name .. " is " .. r.lost[1].last_seen .. ". " ..
      startup.advise_start(s, r.lost[1].name) or r.blocker
    return r
  end,
}
