-- Make an engine join the swarm. Read the token from a manager (GET /swarm), send POST /swarm/join to the engine, and set the labels and the availability.
-- An engine answers 400 after 10 s if the token was rotated (seen on Docker Engine 20.10.24). A join that takes longer than 20 s continues in the background
-- (swarmConnectTimeout in https://github.com/moby/moby/blob/master/daemon/cluster/cluster.go).

local address, merge, moves = library "common/address", library "merge", library "swarm/moves"
local arrival, join_needs, places = library "swarm/arrival", library "swarm/join_needs", library "swarm/places"
local old_networks = library "swarm/old_networks"

-- Members of Raft, by ID.
local function voters(s)
  return filter(s.managers, function(m) return m.in_raft end)
end

-- Whether the engine can join. The conditions cover the refusals of quorate, the engine and the swarm.
local function possible(s, e)
  return e and e.answers and e.local_state == "inactive" and e.swarm_dir ~= "present" and s.quorum.held
end

local function elsewhere(s) return moves.certain(s, s.leader) ~= nil end

-- The swarm before the step. Effects check their conditions on this value, because it is faster to read. quorate copies each part of `state` that an effect
-- reads.
local function was(state, before) return (before or state).swarm end

local function member(s, e, with, id, state)
  local role = with.role or "manager"
  local n = lib.new_record(with.node, e, role, role == "manager", state)
  n.availability, n.labels, n.ghost = with.availability or "active", {}, false
  n.addr = with.advertise_addr or n.addr
  s.nodes[id] = n
end

-- The record and the ID of the node, if it has joined with the role that the step asks for. nil if it has not joined, or if this is not known.
local function at_home(s, with)
  local e = s.engines[with.node]
  local n = e and e.answers and e.local_state ~= "inactive" and e.node_id and s.nodes[e.node_id]
  if n and n.state == "ready" and (with.role == "worker" or n.in_raft) then return n, e.node_id end
  return nil
end

-- Whether an interrupted step has certainly not finished after the join. Without a leader, records do not have these fields.
local function bare(s, n, with)
  if n.labels == nil or n.availability == nil then return false end
  local decision = arrival.decide(s, with, places.all(s)[with.node])
  return arrival.lacks(decision, n) or #decision.services > 0
end

-- Sets the missing labels and availability of a node. The node must have joined already, with the role that the step asks for. `swarm`: the field Swarm in the
-- node's GET /info. Returns true if the function has changed the node, and false if the node has the labels and the availability already. Returns nil if
-- quorate cannot confirm that the node is ready and has this role.
local function complete_join(ctx, with, swarm)
  if swarm.LocalNodeState ~= "active" or (swarm.NodeID or "") == "" then return nil end
  local via, engine = lib.spokesman(ctx, with.node, true)
  local record = via and lib.record(engine, swarm.NodeID)
  if not record or record.Spec.Role ~= (with.role or "manager") or record.Status.State ~= "ready" then return nil end
  return arrival.apply(ctx, with, via, record)
end

-- A new node joins through the advertised address of the leader. If the node cannot connect to this address, the join fails before the swarm has a record of
-- the new node. So the join does not affect the quorum (seen on Docker Engine 20.10.24). → the advice for this error, otherwise nil
local function advice_for_connection(message, leader_addr)
  if swarm.closed_port(message) then
    return "The leader cannot connect to the node. Open the TCP port of the managers (2377 by default) on it, in each firewall"
  end
  return lib.says({ message = message }, "while dialing") and "The node cannot reach the leader at " .. leader_addr ..
    ". Check the network. If the leader has a new address, write it into the site file, and run: " ..
    suggest{ runbook = "swarm/change-address" } or nil
end

-- Takes back a join that has failed, so that the step can begin again. `was_empty`: this attempt has seen the engine without
-- state. Otherwise, its files must prove that it has never finished a join. A possible member of Raft stays as it is.
-- → whether the engine is inactive
local function take_back(ctx, node, was_empty)
  local answer, its = lib.info(ctx, node, 20)
  if its.LocalNodeState == "inactive" then return true end
  if its.LocalNodeState ~= "error" and its.LocalNodeState ~= "pending" or its.ControlAvailable then return false end
  local folder = tostring(answer.body.DockerRootDir) .. "/swarm"
  local is_joining = string.find(ctx.read(node, folder .. "/docker-state.json", 65536) or "", '"JoinInProgress":true', 1, true)
  if not is_joining and not was_empty then return false end
  local via, engine, nodes = lib.spokesman(ctx, node, true)
  if not via then return false end
  local id = (its.NodeID or "") ~= "" and its.NodeID or
    library "swarm/startup".read_node_id((ctx.read(node, folder .. "/certificates/swarm-node.crt", 65536)))
  if any(nodes, function(n)
    return n.ManagerStatus and (n.ID == id or not id and n.ManagerStatus.Reachability ~= "reachable")
  end) then return false end
  if not ctx.docker(node):post("/swarm/leave?force=true", nil, { timeout = 60 }).ok then return false end
  if id then engine:delete("/nodes/" .. id .. "?force=true", { timeout = 20 }) end
  ctx.log(node .. ": quorate has taken its unfinished join back")
  return true
end

-- A record gets its host name and its address when the engine registers, which can happen before the leader rejects a manager.
-- Clones share a host name, and machines behind NAT share an address, so both must match.
local function may_belong_to_machine(record, host, addr)
  local its_host = (record.Description or {}).Hostname or ""
  if its_host == "" then return record.Status.State ~= "ready" end
  return record.Spec.Role == "manager" and its_host == host and address.same_host(record.Status.Addr, addr)
end

-- An engine whose join fails at once clears its own state, but leaves a record (seen on Docker Engine 28.5.2). It belongs to this
-- step if it is the only matching record created since the step began. The engine must be inactive.
local function remove_unfinished_record(ctx, with, via, host, addr)
  local got = ctx.docker(via):get("/nodes", { timeout = 20 })
  local unfinished = filter(got.ok and got.body or list{}, function(n)
    return not n.ManagerStatus and n.Spec.Role == (with.role or "manager") and may_belong_to_machine(n, host, addr)
  end)
  local offset = #unfinished > 0 and seen(swarm.ask_engine(ctx, via), "clock_offset_ms")
  if not offset then return end
  unfinished = filter(unfinished, function(n) return (swarm.parse_time(n.CreatedAt) or 0) >= ctx.run.since + offset end)
  if #unfinished == 1 and ctx.docker(via):delete("/nodes/" .. unfinished[1].ID .. "?force=true", { timeout = 20 }).ok then
    ctx.log(with.node .. ": quorate has deleted the record " .. unfinished[1].ID .. " of its failed join")
  end
end

-- A service that runs nowhere can start at once if its constraints need no label. `app` can bring its data back.
local function block_volumes(ctx, with, via, engine, info, replaces_node)
  local blocks = library "app/blocks"
  if not next(blocks.list_covered(ctx)) then return end
  local function get(path)
    local got = engine:get(path, { timeout = 20, newest_api = true })
    return got.ok and got.body or lib.fail(ctx, via, "GET " .. path, got)
  end
  local waiting = blocks.list_waiting(get, info.Name, replaces_node)
  local _, notes = blocks.guard_join(ctx, blocks.reach_engine(ctx, with.node), with.node, info, with.role or "manager", waiting)
  for _, note in ipairs(notes) do ctx.progress(note) end
end

return action {
  summary  = "Make an engine join the swarm as a manager or a worker",
  describe = "join ${node} as a ${role}",
  timeout  = "12m",
  inputs   = { node = { type = "node", required = true, description = "node that joins" },
               role = { type = "string", enum = { "manager", "worker" }, default = "manager", description = "role of the node" },
               labels = { type = "map", default = {}, description =
                          "labels of the node. It also gets those that the swarm has kept from its former node" },
               availability = { type = "string", enum = { "active", "pause", "drain" }, default = "active", description = "availability of the node" },
               left = { type = "boolean", default = false, description = "the engine has just left a swarm, so its swarm folder is empty" },
               advertise_addr = { type = "address", description = "address of the node in the swarm. Default: its address in the site" },
               listen_addr = { type = "address", description = "address and port at which the node listens for other nodes. Default: all addresses, with the port of the leader" },
               data_path_addr = { type = "address", description = "address or network interface of the node for container traffic. Default: its address in the swarm" },
               old_addresses = { type = "boolean", default = false, description = "the managers answer at their advertised addresses, even if their engines report different addresses" },
               via = { type = "node", description = "a manager of the swarm that the step changes; only needed if the site has several swarms" } },
  outputs  = { node_id = { type = "string", description = "new node ID" } },
  changes  = { "swarm" },
  restores = { { id = "swarm.labels ${node}", from = "labels" } },
  targets  = { "node", "node_id" },
  on_unknown = "check",
  membership = "swarm",
  settle   = "60s",

  -- An inactive engine can have old swarm state, and a join deletes this state (seen on Docker Engine 20.10.24). If quorate cannot read the folder, the
  -- operator has to attest that the old state is not needed.
  attests = function(state, with)
    local e = state.swarm.engines[with.node]
    if e and e.answers and e.swarm_dir == "unknown" and not with.left then
      return { [with.node] = "a join deletes old swarm state, and quorate cannot see whether this node has any" }
    end
    return {}
  end,

  discards = function(state, with)
    local one = merge.state_of_one(state, with)
    return one and arrival.discards(one.swarm, with) or {}
  end,

  effect = merge.effect_in_one(function(state, with, before)
    local old, manager = was(state, before), with.role ~= "worker"
    local there, known = at_home(old, with)
    if there and bare(old, there, with) and lib.decides(old) then
      arrival.predict(state.swarm, old, with, known)
      return { node_id = known }
    end
    if not possible(old, old.engines[with.node]) or old.split or (manager and not with.old_addresses and elsewhere(old)) then return false end
    if join_needs.clone_problem(old) then return false, join_needs.clone_problem(old) end
    local s = state.swarm
    local id, e = lib.future_id(with.node), s.engines[with.node]
    with = places.with_address(with, places.all(old)[with.node], old.engines[with.node])
    s.address_problem = e.machine and join_needs.address_problem(old.engines, with) or nil
    member(s, e, with, id, "ready")
    arrival.predict(s, old, with, id)
    e.answers, e.local_state, e.node_id, e.control, e.error = true, "active", id, manager, nil
    if e.machine then -- quorate will read both facts
      e.address, e.joined_through = address.host(with.advertise_addr) or e.address, s.managers[s.leader].addr
    end
    e.cluster_id = manager and s.cluster.id or nil -- in the probe's state, only managers have a cluster ID
    if e.swarm_dir ~= "unknown" then e.swarm_dir = "present" end -- if quorate cannot read the folder now, it cannot read it after the join
    e.members = map(voters(s), function(m) return m.addr end)
    if manager then
      lib.set_member(s, id, { name = with.node, host = e.host, addr = swarm.manager_address(old, with.advertise_addr or e.address, with.listen_addr) })
    end
    lib.settle(s)
    return { node_id = id }
  end),

  outcomes = {
    -- The join continues in the background (see the top of this file).
    slow = merge.effect_in_one(function(state, with, before)
      local old = was(state, before)
      if not possible(old, old.engines[with.node]) or old.split then return false end
      local e = state.swarm.engines[with.node]
      e.local_state, e.swarm_dir = "pending", "present"
      return "unknown"
    end),
    lands_apart = function(state, with, before)
      local old = was(state, before)
      if with.via or not old.split or not possible(old, old.engines[with.node]) then return false end
      local s = state.swarm
      local e = s.engines[with.node]
      local other
      for id in pairs(s.leaders) do
        if id ~= s.leader then other = id end
      end
      if not other then return false end
      local id, manager, addr = lib.future_id(with.node), with.role ~= "worker", swarm.manager_address(old, e.address, with.listen_addr)
      local _, host = lib.engine_of(s, other)
      if not host then return false end
      e.local_state, e.node_id, e.swarm_dir, e.control, e.leader = "active", id, "present", manager, manager and other or nil
      e.members = copy(s.engines[host].members)
      if manager then
        for _, name in ipairs(s.leaders[other].named_by) do s.engines[name].members[id] = addr end
        e.members[id] = addr
        local named = copy(s.leaders[other].named_by)
        named[#named + 1] = with.node
        s.leaders[other].named_by = sorted(named)
      end
      return "unknown"
    end,
    pending = merge.effect_in_one(function(state, with, before)
      local old = was(state, before)
      if with.role == "worker" or not possible(old, old.engines[with.node]) or old.split or with.old_addresses or not elsewhere(old) then return false end
      local s = state.swarm
      local e = s.engines[with.node]
      local id = lib.future_id(with.node)
      member(s, e, with, id, "unknown")
      e.local_state, e.node_id, e.swarm_dir = "pending", id, "present"
      lib.set_member(s, id, { name = with.node, host = e.host, addr = swarm.manager_address(old, e.address, with.listen_addr) })
      local m = s.managers[id]
      m.answers, m.reachability, m.members = false, "unreachable", list{}
      lib.settle(s, "predicted: " .. with.node .. " counts as a manager and is not reachable")
      return "unknown"
    end),
  },
  outcome_texts = { slow = "continues in the background and does not finish", lands_apart = "joins the wrong one of two swarms",
                    pending = "counts as a manager, but is not reachable, because the swarm advertises a wrong address of its leader" },

  done = function(state, with)
    local e = state.swarm.engines[with.node]
    if not e or not e.answers then return "pending" end
    if e.local_state == "inactive" then return false end
    local one = merge.state_of_one(state, with)
    if not one then return "pending" end
    local n, id = at_home(one.swarm, with)
    if not n then return "pending" end
    if bare(one.swarm, n, with) then return false end
    return { node_id = id }
  end,

  -- Completes a join that was interrupted before the node got its labels. A second attempt cannot set the labels if the step has `if: swarm.can_join(...)`,
  -- because that condition is false after the join.
  follow = function(ctx, with)
    ctx = merge.ctx_of_one(ctx, with.via, with.node)
    lib.poll(ctx, 90, 1, function()
      local answer, info = lib.info(ctx, with.node, 20)
      if not answer.ok or info.LocalNodeState == "pending" then return false end
      return info.LocalNodeState ~= "active" or complete_join(ctx, with, info) ~= nil
    end)
    take_back(ctx, with.node, false)
  end,

  preview = function(ctx, with)
    local r = join_needs.preview(ctx, with)
    r.text = library "common/text".preview(concat(r.text or list{}, arrival.describe(with), old_networks.describe(ctx, with)))
    return r
  end,

  run = function(ctx, with)
    local node, role = with.node, with.role or "manager"
    ctx = merge.ctx_of_one(ctx, with.via, node)
    local answer, info = lib.info(ctx, node, 30)
    if not answer.ok then return lib.fail(ctx, node, "GET /info", answer) end
    if (info.LocalNodeState or "inactive") ~= "inactive" then
      if complete_join(ctx, with, info) then return { node_id = info.NodeID } end
      return ctx.fail(node .. ": it is in a swarm already ('" .. info.LocalNodeState .. "'). To take it out of that " ..
        "swarm: " .. suggest{ runbook = "swarm/reset-node", inputs = { nodes = node } })
    end
    if swarm.read_engine_files(ctx, node, answer.body).swarm_dir == "present" then
      return ctx.fail(node .. ": its engine is inactive, but there is swarm state in " .. answer.body.DockerRootDir ..
        "/swarm. A join would delete it. To copy the state and clear it: " ..
        suggest{ runbook = "swarm/reset-node", inputs = { nodes = node } })
    end
    local via, engine, nodes, leader = lib.spokesman(ctx, node)
    local place = places.newest((places.list_configs(engine, node)))
    with = places.with_address(with, place, library "swarm/last_probe".engine(node))
    local addr = with.advertise_addr or ctx.nodes[node].address
    local remotes, port = list{}, "2377"
    for _, n in ipairs(nodes) do
      local m = n.ManagerStatus
      if m and m.Reachability == "reachable" then
        if n.ID == leader then
          table.insert(remotes, 1, m.Addr)
          port = string.match(m.Addr, ":(%d+)$") or port
        else
          remotes[#remotes + 1] = m.Addr
        end
      end
    end
    -- If the swarm advertises a wrong address, the join times out. The swarm then counts a new manager that it cannot reach, and can lose its quorum (seen on
    -- Docker Engine 20.10.24).
    local _, theirs = lib.info(ctx, via, 20)
    for _, n in ipairs(nodes) do
      local told, has = n.ManagerStatus and address.host(n.ManagerStatus.Addr), address.host(theirs.NodeAddr)
      if role ~= "worker" and not with.old_addresses and n.ID == theirs.NodeID and told and has and not address.same_host(told, has) and
          not address.same_host(told, ctx.nodes[via].address) then
        return ctx.fail(node .. ": quorate did not add this node to the swarm, because the swarm advertises " .. via .. " at " .. told .. ", but " .. via .. " is at " .. has ..
          ". The manager's address has changed, or its state was restored from another machine. The join would time out, and the swarm could lose its quorum. Give " .. via .. " the address " .. told)
      end
    end
    -- The engine keeps the first address, and connects to it again after a promotion. So it must not be a forwarded one.
    if with.old_addresses and theirs.NodeID == leader and address.host(theirs.NodeAddr) then
      remotes[1] = address.with_port(address.host(theirs.NodeAddr), port)
    end
    local problem = join_needs.check(ctx, with, via, nodes)
    if problem then return ctx.fail(problem) end
    old_networks.remove(ctx, node, engine, answer.body.DockerRootDir)
    block_volumes(ctx, with, via, engine, answer.body, place ~= nil or with.old_addresses and not with.left)
    local tokens = engine:get("/swarm", { timeout = 20 })
    if not tokens.ok then return lib.fail(ctx, via, "GET /swarm", tokens) end
    with = places.complete(with, place)
    if (ctx.run.attempt or 1) > 1 then remove_unfinished_record(ctx, with, via, answer.body.Name, addr) end
    local function clean_up()
      local is_inactive = take_back(ctx, node, true)
      if is_inactive then remove_unfinished_record(ctx, with, via, answer.body.Name, addr) end
      return is_inactive
    end
    ctx.progress("joining through " .. via)
    local joined = ctx.docker(node):post("/swarm/join", {
      ListenAddr = with.listen_addr or "0.0.0.0:" .. port, AdvertiseAddr = addr, DataPathAddr = with.data_path_addr,
      RemoteAddrs = remotes, Availability = with.availability or "active",
      JoinToken = role == "worker" and tokens.body.JoinTokens.Worker or tokens.body.JoinTokens.Manager }, { timeout = 60 })
    if not joined.ok and not lib.says(joined, "attempt to join the swarm will continue") then
      local advice = lib.says(joined, "valid join token") and "The join token was rotated during the join. Try again." or
        advice_for_connection(joined.message, remotes[1])
      if joined.status then clean_up() end
      return lib.fail(ctx, node, "POST /swarm/join", joined, advice)
    end
    local id
    local member = lib.poll(ctx, 90, 0.5, function()
      local _, now = lib.info(ctx, node, 20)
      if now.LocalNodeState == "error" then
        local advice = not id and advice_for_connection(now.Error, remotes[1])
        local text = node .. ": it could not join (" .. lib.own_words(now.Error or "") .. ")." ..
          (advice and "\n" .. advice or "")
        if clean_up() then ctx.fail(text) end
        if advice then
          ctx.fail(text .. "\nThen clear its incomplete state: " ..
            suggest{ runbook = "swarm/reset-node", inputs = { nodes = node } })
        end
      end
      if (now.NodeID or "") == "" then return false end
      id = now.NodeID
      local record = lib.record(engine, id)
      if not record or record.Status.State ~= "ready" then return false end
      local has_role = role == "worker" or (record.ManagerStatus or {}).Reachability == "reachable" and now.ControlAvailable
      return has_role and record
    end)
    if not member then
      return ctx.fail(node .. ": quorate sent the join request, but could not confirm within 90 s that the node is ready as a " .. role, { unknown = true })
    end
    arrival.apply(ctx, with, via, member)
    return { node_id = id }
  end,
}
