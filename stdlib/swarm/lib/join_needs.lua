-- Tests whether a machine can join a swarm, before it leaves its old one. A manager whose join fails halfway counts for the
-- quorum, so it can stop the whole swarm. `e` is an engine of the state.

local address, own_addresses, startup = library "common/address", library "swarm/own_addresses", library "swarm/startup"
local last_probe, merge, moves = library "swarm/last_probe", library "merge", library "swarm/moves"
local port_script, swarm_lib = library "swarm/try_port.sh", library "swarm"
local lib = {}

-- In ms. A new certificate is valid from an hour ago, by default for 90 days (CertBackdate and DefaultNodeCertExpiration in
-- https://github.com/moby/swarmkit/blob/master/ca/certificates.go).
local most_behind, most_ahead = 3600 * 1000, 90 * 24 * 3600 * 1000

-- What to do if the disk is too full for this role, or nil. A running manager releases the space of its log when it leaves.
function lib.space_problem(name, e, role)
  local needed = startup.needed_mib[e.control and "worker" or role]
  if not e.disk_low_mib or e.disk_low_mib >= needed then return nil end
  return name .. " has " .. e.disk_low_mib .. " MiB free in " .. tostring(e.root_dir) .. ", and a " .. role .. " needs " ..
    startup.needed_mib[role] .. " MiB. Free some space there"
end

local function clock_problem(name, e, via, theirs)
  local own, other = seen(e, "clock_offset_ms"), seen(theirs, "clock_offset_ms")
  if not own or not other or other - own < most_behind and own - other < most_ahead then return nil end
  return "The clocks of " .. name .. " and " .. via .. " differ by " .. math.abs(own - other) // 60000 .. " minutes, so " ..
    name .. " would refuse its new certificate. Set the clocks"
end

-- `machine` proves that the shell is on the engine's machine. Behind NAT, or in another network namespace, it lacks the address.
local function try_port(ctx, name, e, host, port)
  if not host or not e.machine or ctx.nodes[name].shell ~= "ssh" and not own_addresses.has(e, e.address) then return "unknown" end
  local got = ctx.exec{ argv = list{ "sh", "-c", port_script, "quorate", host, port }, on = name, timeout = 30, reads = true }
  return got.ok and string.match(got.stdout, "%l+") or "unknown"
end

-- → the problem or nil, and whether the port of the leader was tested
local function port_problem(ctx, engines, join, via, leader_addr)
  local name, e, port = join.node, engines[join.node], string.match(leader_addr, ":(%d+)$") or "2377"
  local out = try_port(ctx, name, e, address.host(leader_addr), port)
  if out == "refused" or out == "blocked" then
    return name .. " cannot connect to the leader at " .. leader_addr .. ", so it could not join. Repair the network, or open " ..
      "this TCP port in each firewall"
  end
  if join.role == "worker" then return nil, out == "open" end
  -- Only a manager listens, so a refusal is normal.
  local host = address.host(join.advertise_addr or e.site_address or e.address)
  port = string.match(join.listen_addr or (e.addresses or {}).listen_addr or "", ":(%d+)$") or port
  if try_port(ctx, via, engines[via], host, port) == "blocked" then
    return via .. " cannot connect to " .. name .. " at " .. address.with_port(host, port) .. ", so " .. name ..
      " could not become a manager. Open this TCP port in each firewall"
  end
  return nil, out == "open"
end

local function find_problem(ctx, engines, join, via, leader_addr)
  local e = engines[join.node]
  local problem = library "swarm/data_root".describe_obstacle(join.node, last_probe.engine(join.node)) or
    lib.space_problem(join.node, e, join.role or "manager") or clock_problem(join.node, e, via, engines[via])
  if problem then return problem end
  return port_problem(ctx, engines, join, via, leader_addr)
end

-- Why the node must not join with its addresses, or nil. While the managers also have their old addresses, a machine can have
-- two source addresses. `join`: inputs of swarm.join.
function lib.address_problem(engines, join)
  return own_addresses.find_problem(engines, join.node, { address = join.advertise_addr or engines[join.node].site_address,
                                                          data_path_addr = join.data_path_addr,
                                                          ignore_source = join.old_addresses })
end

-- Either copy can have the address at which a new node looks for the leader.
function lib.clone_problem(s)
  local copies = (s.clones or {})[s.leader or ""]
  return copies and "No machine can join while the leader has a copy. " .. moves.clones_advice{ clones = { [s.leader] = copies } }
end

-- For a run: why the node cannot join now, or nil. `via`, `nodes`: from swarm.lib.spokesman.
function lib.check(ctx, join, via, nodes)
  local engines, leader = {}, find(nodes, function(n) return (n.ManagerStatus or {}).Leader end)
  for _, name in ipairs{ join.node, via } do
    engines[name] = (ctx.nodes[name].shell and swarm.read_engine or swarm.ask_engine)(ctx, name)
  end
  own_addresses.read(ctx, engines)
  local checks_address = ctx.nodes[join.node].shell and not join.keeps_address and
    not contains(ctx.run.accepted or {}, "swarm.own_address")
  return lib.clone_problem(last_probe.get() or {}) or checks_address and lib.address_problem(engines, join) or
    (find_problem(ctx, engines, join, via, leader.ManagerStatus.Addr))
end

-- The result of `preview` for a join. Without a leader there is nothing to test, and a later join must not block the recovery.
-- After a move, the run itself changes the addresses. The rule swarm.own_address covers the addresses in a plan.
function lib.preview(ctx, join)
  local s = last_probe.get()
  if not s or not swarm.has_quorum(s) or not (s.engines[join.node] or {}).answers or join.old_addresses then return {} end
  local id = join.via and merge.home(s, join.via) or s.leader
  local managers = merge.part(s, id).managers
  if s.engines[join.node].node_id == id then -- check --live imagines the loss of the leader
    id = find(keys(managers), function(other) return other ~= id and managers[other].answers end)
  end
  local _, via = swarm_lib.engine_of(s, id or "")
  if not via or moves.certain(s, id) then return {} end
  join = library "swarm/places".with_address(join, library "swarm/places".all(s)[join.node], s.engines[join.node])
  local problem, is_tested = find_problem(ctx, s.engines, join, via, managers[id].addr)
  local is_untested = join.left and not is_tested
  return { missing = problem, text = is_untested and list{ "quorate cannot test its connection to the leader." } or nil }
end

-- For a run: fails unless the node could join after it has left. `join`: inputs of swarm.join.
function lib.require_way_back(ctx, join)
  local via, _, nodes = swarm_lib.spokesman(merge.ctx_of_one(ctx, join.via, join.node), join.node)
  local problem = lib.check(ctx, join, via, nodes)
  if problem then ctx.fail(problem .. ". " .. join.node .. " has not left its swarm") end
end

return lib
