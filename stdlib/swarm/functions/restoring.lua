-- Decisions of swarm/restore and its helper swarm/restore-elsewhere.

local address, own_addresses = library "common/address", library "swarm/own_addresses"
local folder_exchange, forwarding, text = library "swarm/folder_exchange", library "swarm/forwarding", library "common/text"
local replacement, unused = library "swarm/replacement", library "swarm/unused"
local restoring = {}

local function is_worker(e) return e.answers and e.node_id ~= nil and not e.control end

local function empty_machines(s) return keys(filter(s.engines, function(_, name) return swarm.can_join(s, name) end)) end

restoring.replaceable_swarm = func {
  summary = "replaceable_swarm(swarm, backup) → { id, leader, nodes, services } if the swarm has taken the place of the one " ..
    "of the backup, or has no services and is not known to be that one; otherwise {}",
  call = function(s, backup)
    if not replacement.can_replace(s, backup) or not all(s.managers, "answers") then return {} end
    return { id = s.cluster.id, leader = swarm.leader_name(s), nodes = unused.members(s), services = keys(s.services) }
  end,
}

restoring.describe_other_swarm = func {
  summary = "describe_other_swarm(swarm, backup) → how to restore the backup of another swarm over this one, as a sentence " ..
    "that begins with a space; or \"\"",
  call = function(s, backup)
    if not unused.is_single(s) or (backup.cluster_id or s.cluster.id) == s.cluster.id then return "" end
    if not all(s.managers, "answers") then
      return " The backup is of another swarm. To end this one, each manager must answer."
    end
    return " The backup is of another swarm, and nothing shows that this one has replaced it. " ..
      "If it has, first remove its services."
  end,
}

restoring.before_restore = func {
  summary = "before_restore(swarm[, id]) → the swarm; if it has no services or this ID, as it is after its machines have left",
  call = unused.without,
}

restoring.living_workers = func {
  summary = "living_workers(swarm) → sorted names of the workers that answer, with or without a record",
  call = function(s) return keys(filter(s.engines, is_worker)) end,
}

restoring.address_after_restore = func {
  summary = "address_after_restore(address, node) → the new address of a manager whose backup was made at `address`, or nil " ..
    "if it keeps its address. node: a value of site.nodes",
  call = function(old, node)
    if old == "" or address.same_host(old, node.address) then return nil end
    return address.host(node.address)
  end,
}

restoring.data_path_after_restore = func {
  summary = "data_path_after_restore(backup, inputs) → the separate address for container traffic of the restored manager, " ..
    "or nil. inputs: those of swarm/restore",
  call = function(backup, inputs)
    local is_separate = backup.data_path_addr and not address.same_host(backup.data_path_addr, inputs.address)
    return inputs.data_path_addr[inputs.node] or is_separate and backup.data_path_addr or nil
  end,
}

restoring.machines_of_backup = func {
  summary = "machines_of_backup(swarm, backup, name, address) → the nodes of the backup that `name` restores, by ID, except " ..
    "the one at `address`. See match_backup in lib/heirs.lua",
  call = function(s, backup, name, own)
    local others = filter(backup.machines or {}, function(m) return m.role ~= "manager" or not address.same_host(m.addr, own) end)
    return library "swarm/heirs".match_backup(s, others, name)
  end,
}

restoring.managers_of_backup = func {
  summary = "managers_of_backup(backup) → the largest odd number that is not above its number of managers, or nil",
  call = function(backup) return (backup.managers or 0) > 0 and odd_at_most(backup.managers) or nil end,
}

-- ---- what a restore needs. Each function gets the `case` of restore_needs, and returns a text or nil.

local function describe_wanted_machine(case)
  return "an empty machine with Docker Engine " .. (case.inputs.engine ~= "" and case.inputs.engine or "of the same version") ..
    ". It can have a new name and a new address. Add it to the site file as " ..
    "`NAME: { engine: \"ssh://root@ADDRESS\", address: ADDRESS }`"
end

local function need_engine(case)
  local sign, advice = library "swarm/data_root".find_hidden_swarm(case.present)
  if sign then return sign .. ". " .. advice end
  if case.e.answers then return library "swarm/data_root".describe_obstacle(case.name, case.e) end
  local danger = library "swarm/startup".danger(case.s, case.name)
  if danger then return danger .. ". Or set up " .. describe_wanted_machine(case) end
  return swarm.describe_engine(case.s, case.name) .. ". Start the engine first, because quorate must read its version and " ..
    "its data folder. If this machine is lost, set up " .. describe_wanted_machine(case)
end

local function need_empty_machine(case)
  if not case.new or not is_worker(case.e) then return nil end
  local others = empty_machines(case.s)
  return case.name .. " is a worker, and the restore would replace its identity. " ..
    (#others > 0 and "Name an empty machine (--input node=" .. others[1] .. ")" or "Set up " .. describe_wanted_machine(case))
end

local function need_shell(case)
  if not case.needs_shell or case.node.shell then return nil end
  return "quorate cannot copy the backup to " .. case.name .. ". Add an ssh:// URL for its engine to the site file"
end

local function need_origin(case)
  local lacks_address = case.inputs.address == ""
  if not lacks_address and case.inputs.engine ~= "" then return nil end
  return case.inputs.file .. " does not record the " .. (lacks_address and "address or the " or "") .. "engine version of the " ..
    "backed-up machine"
end

-- The other nodes find a manager at a new address only through a machine that forwards the old one.
local function need_way_to_address(case)
  local s, old = case.s, case.inputs.address
  if old == "" or address.same_host(old, case.node.address) then return nil end
  local place = "The backup was made at the address " .. old .. ", but " .. case.name .. " has " ..
    swarm.describe_site_address(case.node) .. ". "
  if not case.new then return place .. "Write the address of " .. case.name .. " into the site file" end
  if own_addresses.has(case.e, old) then
    return place .. "The machine also has the old address. To keep it, write it into the site file. Otherwise remove it there"
  end
  local workers = filter(swarm.living_workers(s), function(name) return name ~= case.name end)
  if #workers == 0 or forwarding.find_helper(s, case.name, old) then return nil end
  return place .. "To move the swarm, quorate needs a root shell, ip and iptables on one more machine. Write an ssh:// URL " ..
    "for root into the site file, for a worker (" .. text.few_names(workers) .. ") or for another empty machine. The other " ..
    "way: Give the machine the old address, and write this address into the site file"
end

local function need_own_address(case)
  if case.inputs.address == "" or not case.e.answers then return nil end
  if case.new and own_addresses.has(case.e, case.new) == false then
    return case.name .. " does not have the address " .. case.new .. ". Write `address: " ..
      tostring(own_addresses.instead_of(case.e, case.new)) .. "` for " .. case.name .. " into the site file"
  end
  local data = swarm.data_path_after_restore(case.backup, case.inputs)
  if case.new and data and not address.is_ip(data) then
    return "At a new address, the input data_path_addr needs an IP address for " .. case.name .. ", not " .. data
  end
  local problem = swarm.obstacle_to_address(case.s, case.name, case.new or case.inputs.address, data)
  return problem ~= "" and problem or nil
end

local function need_same_engine(case)
  local wanted = case.inputs.engine
  if wanted == "" or not case.e.answers or swarm.is_same_engine(wanted, case.e.version) then return nil end
  return "The backup was made by engine " .. wanted .. ", but " .. case.name .. " has engine " .. tostring(case.e.version) ..
    ". Install engine " .. wanted .. " on " .. case.name
end

local function need_unlock_key(case)
  if not case.backup.unlock_key or case.inputs.only_manager or case.inputs.key_file then return nil end
  return "The swarm was autolocked, so the restore needs a file with the unlock key that was valid when the backup was made " ..
    "(--input key_file=FILE). To unlock a manager by hand, a majority of the managers would have to run"
end

-- The IDs are those of the runbook's preconditions. The needs of the machine itself wait until there is a machine.
local needs = list{
  { id = "engine-answers", find = need_engine, is_machine = true },
  { id = "empty-machine", find = need_empty_machine, is_machine = true },
  { id = "shell", find = need_shell, is_of_machine = true },
  { id = "origin-known", find = need_origin },
  { id = "same-address", find = need_way_to_address, is_of_machine = true },
  { id = "own-address", find = need_own_address, is_of_machine = true },
  { id = "same-engine", find = need_same_engine, is_of_machine = true },
  { id = "autolock", find = need_unlock_key },
}

local function describe_needs(texts, unattested)
  if #texts > 0 and #unattested > 0 then
    texts[#texts + 1] = "Make sure that the old managers can never start again with their old data, and confirm this with " ..
      "--attest " .. table.concat(unattested, ",")
  end
  if #texts < 2 then return (texts[1] or "") .. "." end
  return "The restore has " .. #texts .. " needs.\n" ..
    table.concat(map(texts, function(need, i) return i .. ". " .. need .. "." end), "\n")
end

restoring.restore_needs = func {
  summary = "restore_needs(state, inputs, site, run) → { open, text }. open: the set of the IDs of the unmet needs of " ..
    "swarm/restore. text: all of them, with the missing attestations",
  call = function(state, inputs, site, run)
    local s, node = unused.without(state.swarm, swarm.replaceable_swarm(state.swarm, state.backup).id), site.nodes[inputs.node]
    local case = { s = s, backup = state.backup, inputs = inputs, name = inputs.node, e = s.engines[inputs.node] or {},
                   node = node, new = swarm.address_after_restore(inputs.address, node), needs_shell = not run.rehearsal,
                   present = state.swarm }
    local open, texts, lacks_machine = {}, list{}, false
    for _, need in ipairs(needs) do
      local found = not (lacks_machine and need.is_of_machine) and need.find(case) or nil
      open[need.id], texts[#texts + 1] = found and true, found
      lacks_machine = lacks_machine or found ~= nil and need.is_machine
    end
    local old_managers = folder_exchange.attests({ swarm = s }, {
      node = not lacks_machine and inputs.node or nil, old_address = case.new and inputs.address, former = state.backup.node,
      machines = swarm.machines_of_backup(s, state.backup, inputs.node, inputs.address) })
    local unattested = filter(keys(old_managers), function(name) return not contains(run.attested or {}, name) end)
    local words = map(unattested, function(name) return s.engines[name] and name or name .. ":untried" end)
    return { open = open, text = describe_needs(texts, words) }
  end,
}

-- ---- after the move

restoring.can_move_restored = func {
  summary = "can_move_restored(swarm, name, address) → whether a machine can forward the old address of this manager, and " ..
    "lead the swarm while the manager joins again",
  call = function(s, name, old) return forwarding.find_helper(s, name, old) ~= nil end,
}

restoring.advertises = func {
  summary = "advertises(swarm, name, address) → whether the swarm has this address for that manager",
  call = function(s, name, addr) return address.same_host((s.managers[s.engines[name].node_id or ""] or {}).addr, addr) end,
}

-- The heir of a worker becomes a manager only if too few other machines are left.
restoring.spare_machines = func {
  summary = "spare_machines(swarm, name, names[, machines]) → the machines that can replace lost managers: `names`, or else " ..
    "the empty machines except `name`, with the heirs of managers first. machines: from machines_of_backup",
  call = function(s, name, names, machines)
    if #names > 0 then return names end
    local roles = to_map(values(filter(machines or {}, "heir")), "heir", "role")
    return sorted(filter(empty_machines(s), function(other) return other ~= name end), function(other)
      return ({ manager = "0", worker = "2" })[roles[other] or ""] or "1"
    end)
  end,
}

restoring.records_after_restore = func {
  summary = "records_after_restore(swarm, machines) → leftover_nodes, and the records with an heir, under its name. " ..
    "machines: from machines_of_backup",
  call = function(s, machines)
    local items = to_map(swarm.leftover_nodes(s), "node_id")
    for id, machine in pairs(filter(machines, "heir")) do
      if s.nodes[id] then items[id] = lib.node_item(s, machine.heir, id, { role = machine.role }) end
    end
    return sorted(values(items), function(x) return x.name .. " " .. x.node_id end)
  end,
}

-- A machine under a new name has only its host name in common with the lost manager.
local function find_predecessor(s, name, records)
  local host = s.engines[name].host
  local same = filter(records, function(x)
    local n = s.nodes[x.node_id]
    return x.name == name or n.role == "manager" and n.host ~= nil and not n.shared_host and n.host == host
  end)
  return #same == 1 and same[1] or nil
end

restoring.new_managers_after_restore = func {
  summary = "new_managers_after_restore(swarm, names, wanted[, machines]) → the machines among `names` that become managers, " ..
    "up to the largest odd total within `wanted`, and then the other heirs in `machines`, which become workers. " ..
    "Each is {name, role, node_id, labels, availability}. node_id: only if it is a worker now",
  call = function(s, names, wanted, machines)
    local function is_usable(name) return swarm.can_join(s, name) or is_worker(s.engines[name] or {}) end
    local usable, records = filter(names, is_usable), swarm.records_after_restore(s, machines or {})
    local total = odd_at_most(math.min(wanted, s.quorum.voters + #usable))
    local managers = take(usable, math.max(0, total - s.quorum.voters))
    local workers = filter(sorted(values(map(filter(machines or {}, "heir"), "heir"))), function(name)
      return is_usable(name) and not contains(managers, name)
    end)
    return map(concat(managers, workers), function(name)
      local id, old = s.engines[name].node_id, find_predecessor(s, name, records)
      local item = lib.node_item(s, name, old and old.node_id or id or "")
      item.node_id, item.role = id, contains(managers, name) and "manager" or "worker"
      return item
    end)
  end,
}

restoring.describe_moved_volumes = func {
  summary = "describe_moved_volumes(swarm) → which services have started without the data of their local volume, or \"\"",
  call = function(s)
    local names = keys(filter(seen(s, "services") or {}, function(x) return (x.movable_volumes or {}).is_new end))
    if #names == 0 then return "" end
    return text.few_names(names) .. text.plural(#names, " has", " have") .. " started on another node, with an empty volume. " ..
      "The data is still on the old node. For the command that moves the task back, run: " .. suggest("diagnose")
  end,
}

return restoring
