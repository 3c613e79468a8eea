-- A node of the site can get a new machine at another address. The record of the lost machine is then outside the site, and needs
-- an attestation. Its *heir* is the node of the site that takes its role and labels. `s` is state.swarm.

local address, own_addresses, swarm_lib = library "common/address", library "swarm/own_addresses", library "swarm"
local lib = {}

-- ---- a record fits the node of the site that has its former name, or else its host name

local function is_lost(s, id, n)
  return not n.name and n.state ~= "ready" and not (s.managers[id] and swarm_lib.is_available(s.managers[id]))
end

-- Clones share their host name, so it proves nothing about a member.
local function find_namesake(s, host)
  if s.engines[host] then return host end
  local names = keys(filter(s.engines, function(e, name) return e.host == host and swarm.can_join(s, name) end))
  return not names[2] and names[1] or nil
end

-- A machine that has joined several times has left several records. The newest one counts.
local function find_all(s)
  local lost = keys(filter(s.nodes, function(n, id) return (n.former or n.host) ~= nil and is_lost(s, id, n) end))
  local heirs, is_taken = {}, {}
  for _, n in pairs(lost[1] and s.nodes or {}) do is_taken[n.ghost and n.name or ""] = true end
  for _, id in ipairs(sorted(lost, function(one) return -(s.nodes[one].alive_at or 0) end)) do
    local name = find_namesake(s, s.nodes[id].former or s.nodes[id].host)
    if name and not is_taken[name] and s.engines[name].answers then heirs[id], is_taken[name] = name, true end
  end
  return heirs
end

-- → node ID → the name of its heir. Callers must not change the result.
function lib.all(s) return once(s, find_all) end

-- The name under which the swarm keeps the place of this record.
function lib.name(s, id, record) return lib.all(s)[id] or swarm_lib.label(record, id) end

-- Whether the heir of this record can join now.
function lib.waits(s, id) return lib.all(s)[id] ~= nil and swarm.can_join(s, lib.all(s)[id]) end

-- ---- a backup also has the names in the site. `machines`: see docker.archive

-- The value of `machines` for a new backup.
function lib.list_machines(s)
  return map(filter(s.nodes, function(n) return n.in_raft or n.state == "ready" end), function(n)
    return { name = n.name, host = n.host, addr = n.addr, role = n.in_raft and "manager" or "worker" }
  end)
end

local function find_engine(s, id, machine)
  return select(2, find(s.engines, function(e)
    return e.node_id == id or address.same_host(e.site_address or e.address, machine.addr) or
      machine.addr ~= nil and own_addresses.has(e, machine.addr) == true
  end))
end

-- The machines of a backup, as the site has them now: node ID → { role, addr, host, name, heir, alias }. `name` is the node of
-- the site at the same address. `heir` is the empty machine that replaces it. `restored` gets the backup, and replaces no other.
function lib.match_backup(s, machines, restored)
  local users, is_taken = {}, { [restored] = true }
  local matches = map(machines, function(machine, id)
    local host = address.host_key(machine.addr) or ""
    users[host] = (users[host] or 0) + 1
    return { role = machine.role, addr = machine.addr, host = machine.host, former = machine.name or machine.host,
             name = find_engine(s, id, machine) }
  end)
  for _, match in pairs(filter(matches, "name")) do
    match.heir = not is_taken[match.name] and swarm.can_join(s, match.name) and match.name or nil
    is_taken[match.name] = true
  end
  for _, match in pairs(filter(matches, function(one) return not one.name end)) do
    local name = match.former and find_namesake(s, match.former)
    match.alias = match.addr and users[address.host_key(match.addr) or ""] == 1 and match.addr or nil
    if name and not is_taken[name] and swarm.can_join(s, name) then match.heir, is_taken[name] = name, true end
  end
  return matches
end

-- For the probe. Without a quorum, the engines know only the IDs and addresses of the managers. The newest backup has their
-- names, and the workers.
function lib.read_former_names(ctx, s)
  local function has_lost(records) return any(records, function(n, id) return not n.name and is_lost(s, id, n) end) end
  local folder = (ctx.site.backups or {}).folder
  if not folder or not (has_lost(s.managers) or has_lost(s.nodes)) then return end
  local backup = find((library "docker/backup_files".list(ctx, folder)), function(file)
    return any(file.machines or {}, function(_, id) return s.managers[id] ~= nil or s.nodes[id] ~= nil end)
  end)
  local matches = filter(lib.match_backup(s, backup and backup.machines or {}, ""), function(match) return not match.name end)
  for id, match in pairs(matches) do
    for _, record in pairs{ s.managers[id], s.nodes[id] } do record.former = not record.name and match.former or nil end
  end
  local expected = filter(matches, function(match, id)
    return match.heir ~= nil and (match.role == "worker") == not s.managers[id]
  end)
  s.expected_nodes = not next(s.nodes) and next(expected) and expected or nil
end

-- For effects: the engine `name` has started with a backup, and lists its other managers.
function lib.predict_members(s, name, machines)
  local e = s.engines[name]
  local own = s.managers[e.node_id or ""]
  s.expected_nodes = copy(machines)
  if not own then return end -- it is locked
  for id, match in pairs(filter(machines, function(one) return one.role == "manager" and one.addr ~= nil end)) do
    s.managers[id] = s.managers[id] or { name = match.name, alias = match.alias, addr = address.with_port(match.addr, 2377),
                                         answers = false, reachability = "unknown", in_raft = true, members = list{} }
  end
  own.members, e.members = keys(s.managers), map(s.managers, "addr")
  swarm_lib.settle(s, s.quorum.why)
  if s.quorum.held then lib.predict_records(s) end
end

-- For effects: a swarm shows the records of its backup as soon as it has a leader.
function lib.predict_records(s)
  for id, match in pairs(s.expected_nodes or {}) do
    local e = s.engines[match.name or ""] or {}
    local n = s.nodes[id] or { name = match.name, role = match.role, in_raft = false, state = "unknown", addr = match.addr }
    if not n.name then n.host, n.former, n.alias, n.shared_host = match.host, match.former, match.alias, true end
    if e.answers and e.node_id ~= id then n.host, n.ghost, n.why = match.host, true, match.name .. " is in no swarm" end
    s.nodes[id] = n
  end
  s.expected_nodes = nil
end

return lib
