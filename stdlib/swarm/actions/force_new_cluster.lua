-- Rebuild the swarm from one manager: POST /swarm/init with ForceNewCluster.
-- See https://docs.docker.com/engine/swarm/admin_guide/#recover-from-losing-the-quorum.
--
-- The request can do harm, so quorate checks the engine first, and never retries the request. On an engine in no swarm, the request creates a new, empty swarm
-- (seen on Docker Engine 20.10.24). On an autolocked manager, the request makes the engine inactive, and the state of the swarm stays on its disk
-- (https://github.com/moby/moby/issues/36852). On a worker, the engine may hang (https://github.com/moby/moby/pull/34881).
-- The engine removes the containers of its own tasks, and the swarm then starts new tasks (seen on Docker Engine 20.10.24).

local address, own_addresses = library "common/address", library "swarm/own_addresses"
local last_changes, last_probe, task_data = library "swarm/last_changes", library "swarm/last_probe", library "swarm/task_data"
local survivor_logs = library "swarm/survivor_logs"

local named_in_plan, named_in_journal = 6, 100 -- changes of the Raft log

local unlock = "Unlock a majority of the old managers (docker swarm unlock), or give swarm/recover-quorum the input key_file."

-- The effect of forcing a new cluster. → false if the engine refuses it
local function forced(state, with)
  local s = state.swarm
  local e = s.engines[with.node]
  if not e or not e.answers or not e.control then return false end
  local id = e.node_id or lib.future_id(with.node)
  s.address_problem = own_addresses.find_problem(s.engines, with.node, { address = with.advertise_addr or e.address,
    data_path_addr = with.data_path_addr or (e.addresses or {}).data_path_addr, before_force = true })
  e.address = address.host(with.advertise_addr) or e.address
  local old, nodes = keys(s.managers), {}
  for other, m in pairs(s.managers) do
    nodes[other] = lib.new_record(m.name, m, "manager", other == id, "unknown")
    nodes[other].addr = address.host(m.addr)
    local engine = m.name and s.engines[m.name]
    if engine and engine.answers and engine.node_id ~= other and engine.local_state ~= "locked" then
      nodes[other].ghost, nodes[other].why = true, m.name .. " has another node ID now"
      nodes[other].is_wiped = contains(s.quorum.wiped or {}, other) or nil
    end
    if other ~= id then lib.leave_behind(state, other, m, copy(old)) end
  end
  for name, engine in pairs(s.engines) do
    if engine.answers and engine.node_id and not nodes[engine.node_id] then
      nodes[engine.node_id] = lib.new_record(name, engine, "worker", false, "unknown")
    end
  end
  -- Also keep the other records, such as the records of nodes that report no node ID. A probe cannot read records without a quorum, but a world file can
  -- contain them.
  for other, n in pairs(s.nodes) do nodes[other] = nodes[other] or copy(n) end
  -- If the other managers have a majority without the survivor, they continue as a second swarm (seen on Docker Engine 20.10.24).
  local others, second, names = 0, nil, list{}
  for other, m in pairs(s.managers) do
    if other ~= id and m.answers then
      others, names[#names + 1] = others + 1, m.name
      if not second or other == s.leader then second = other end
    end
  end
  s.leaders, s.split = {}, others >= quorum(#old)
  if s.split then
    s.leaders[second] = { name = s.managers[second].name, named_by = sorted(names) }
    for _, name in ipairs(names) do s.engines[name].leader = second end
  end
  local me = s.managers[id] or { name = with.node, addr = address.with_port(e.address, 2377) }
  s.nodes, s.managers, s.leader = nodes, {}, id
  e.error, e.local_state, e.members = nil, "active", { [id] = me.addr }
  library "swarm/heirs".predict_records(s)
  lib.set_member(s, id, me)
  lib.settle(s, "predicted: a swarm of one manager")
  return { node_id = id }
end

-- The request that forces the new cluster. The engine uses only the addresses in the request (see functions/read_addresses.lua), and the other nodes know only the
-- survivor's current addresses. So the request contains the survivor's current addresses, unless an input gives another address. If only `advertise_addr` is
-- given, the survivor listens on all its addresses, with its current port.
local function addresses(ctx, node, info, files, with)
  local now, its = swarm.read_addresses(ctx, node, info, files), info.Swarm
  local own = find(its.RemoteManagers or {}, function(m) return m.NodeID == its.NodeID end)
  local port = string.match(with.listen_addr or own and own.Addr or "", ":(%d+)$") or "2377"
  local host = with.advertise_addr or address.host(its.NodeAddr) or ctx.nodes[node].address
  return { ForceNewCluster = true, ListenAddr = with.listen_addr or not with.advertise_addr and now.listen_addr or "0.0.0.0:" .. port,
           AdvertiseAddr = host and (port == "2377" and host or address.with_port(host, port)), DataPathAddr = with.data_path_addr or now.data_path_addr }
end

-- → the results of last_changes.choose, and the log if quorate understands it
local function choose_last_changes(ctx, with, root)
  local s = last_probe.get() or { engines = {} }
  local log, why = last_changes.read_log(ctx, with.node, root)
  if not log then return nil, why end
  local witnesses = survivor_logs.find_witnesses(ctx, s, with.node, (s.engines[with.node] or {}).members or {})
  local found
  found, why = last_changes.choose(ctx, log, { node = with.node, root = root, key_file = with.key_file, witnesses = witnesses,
                                               should_keep = with.keep_last_changes ~= false })
  return found, why, log
end

-- Edits the Raft log, so that the force keeps the last changes. The loss of the quorum must be confirmed.
local function keep_last_changes(ctx, with, root)
  local node = with.node
  if not last_changes.put_back(ctx, node, root) then ctx.log(node .. ": an earlier attempt has edited its Raft log") end
  local found, why = choose_last_changes(ctx, with, root)
  local lines = last_changes.describe(named_in_journal, found, why)
  if #lines > 0 then ctx.log(node .. ": " .. table.concat(lines, " ")) end
  if not found or found.kept.entries == 0 then return end
  why = last_changes.prepare(ctx, node, root, found)
  if not why then
    swarm.confirm_quorum_loss(ctx, node, true) -- reading a large log takes time
    why = last_changes.replace(ctx, node, root, found)
  end
  if not why then return end
  last_changes.put_back(ctx, node, root)
  ctx.fail(node .. ": quorate could not edit its Raft log, and has not forced a new cluster (" .. why .. "). Repair this, " ..
    "and continue the run. To lose these entries instead, run swarm/recover-quorum with --input keep_last_changes=false")
end

-- The record of the node `id` if it is the leader and the only manager. The second result is whether there is any leader.
local function read_only_manager(engine, id)
  local nodes = engine:get("/nodes", { timeout = 15 })
  local managers = nodes.ok and filter(nodes.body, "ManagerStatus") or list{}
  local leader = lib.leader_in(managers)
  return #managers == 1 and leader == id and managers[1] or nil, leader ~= nil
end

-- The swarm postpones the demotion of its only manager until another manager has joined (removeMember in
-- https://github.com/moby/swarmkit/blob/master/manager/role_manager.go).
local function cancel_demotion(ctx, node, record)
  if (record.Spec or {}).Role ~= "worker" then return end
  ctx.log(node .. ": its demotion had begun before the outage. quorate cancels it, because this is the only manager")
  lib.update_node(ctx, node, ctx.docker(node), record.ID, function(spec) spec.Role = "manager" end)
end

-- The root folder of the engine if quorate can read its swarm state, and the field Swarm of its GET /info.
local function find_root(ctx, node)
  local answer, its = lib.info(ctx, node, 30)
  local is_readable = answer.ok and swarm.read_engine_files(ctx, node, answer.body).swarm_dir == "present"
  return is_readable and answer.body.DockerRootDir or nil, its
end

-- Without a leader, nothing shows the role of a machine that quorate cannot read.
local function describe_unlisted(s, survivor)
  local names = keys(filter(s.engines, function(e, name)
    return not e.answers and not (e.startup or {}).role and not any(s.managers, function(m) return m.name == name end)
  end))
  return names[1] and "quorate cannot read the role of " .. library "common/text".few_names(names) .. ". A manager that " ..
    survivor .. " does not list has newer state, so let quorate read it first, or keep it off."
end

return action {
  summary  = "Rebuild the swarm from one manager, and drop all other managers",
  describe = "force a new cluster on ${node}",
  timeout  = "15m",
  inputs   = { node = { type = "node", required = true, description = "manager to rebuild from" },
               advertise_addr = { type = "address", description = "address of the node in the swarm. Default: its current address" },
               listen_addr = { type = "address", description = "address and port at which the node listens for other nodes. Default: its current address and port" },
               data_path_addr = { type = "address", description = "address of the node for container traffic. Default: its current address, if quorate can read it" },
               keep_last_changes = { type = "boolean", description = "keep the entries of the Raft log that Docker " ..
                                     "would drop. Default: if quorate can read the files of the node" },
               key_file = { type = "path", description = "file with the unlock key, to read the entries of an autolocked swarm" },
               autolock = { type = "string", enum = { "on", "off", "unknown" }, default = "unknown", description = "whether the swarm is autolocked; needed if quorate cannot determine this" } },
  outputs  = { node_id = { type = "string", description = "the survivor's node ID" } },
  changes  = { "swarm" },
  targets  = { "node", "node_id" },
  destroys = "the membership of every other manager, and the changes that only they have",
  losses   = { { text = "the membership of every other manager" } },
  no_return = true,
  on_unknown = "check",
  membership = "swarm",
  settle   = "60s",

  attests = function(state, with)
    local s = state.swarm
    local e = s.engines[with.node]
    local id = e and e.node_id
    local r = lib.absent(s, id)
    -- A survivor that has missed the join of these managers never hears of them (seen on Docker Engine 20.10.24 and 28.5.2).
    for name, other in pairs(filter(s.engines, "startup")) do
      local u = other.startup
      local is_unlisted = u.role == "manager" and not s.managers[u.node_id or ""] and (u.members or {})[id or ""]
      if is_unlisted and u.has_raft_log and not u.is_masked then
        r[name] = "it has the state of a manager that " .. with.node .. " does not list. This state can be newer"
      end
    end
    return r
  end,

  effect = forced,

  outcomes = {
    -- If a forced start fails, the engine keeps the state on its disk (Init in https://github.com/moby/moby/blob/master/daemon/cluster/swarm.go).
    half_way = function(state, with)
      local s = state.swarm
      local e = s.engines[with.node]
      if not e or not e.answers or not e.control then return false end
      local m = e.node_id and s.managers[e.node_id]
      if m then m.answers, m.members = false, list{} end
      e.local_state, e.members, e.leader, e.error = "pending", {}, nil, "forcing did not finish"
      lib.settle(s, "predicted: forcing did not finish on " .. with.node)
      return "unknown"
    end,
    -- After the start, the engine has 5 s to update the Spec of the swarm (initClusterSpec in
    -- https://github.com/moby/moby/blob/master/daemon/cluster/swarm.go). If the update fails, the engine reports an error, although the new cluster exists.
    late_error = function(state, with)
      if not forced(state, with) then return false end
    end,
    -- The engine of an autolocked swarm can become inactive (https://github.com/moby/moby/issues/36852). quorate assumes that this outcome is impossible if
    -- autolock is known to be off.
    inactive = function(state, with)
      local s = state.swarm
      local e = s.engines[with.node]
      if not e or not e.answers or not e.control or s.cluster.autolock == "off" or seen(e, "key_locked") == false then return false end
      if e.key_decrypted then return false end
      local m = e.node_id and s.managers[e.node_id]
      if m then m.answers, m.members = false, list{} end
      e.local_state, e.control, e.node_id, e.leader, e.error, e.members, e.swarm_dir = "inactive", false, nil, nil, nil, {}, "present"
      lib.settle(s, "predicted: " .. with.node .. " turned inactive")
    end,
  },
  outcome_texts = { half_way = "times out, and the swarm of the node has no quorum",
                    late_error = "reports an error although it has succeeded",
                    inactive = "turns the engine inactive, as on an autolocked swarm, but its state stays on disk" },

  done = function(state, with)
    local s = state.swarm
    local e = s.engines[with.node]
    if not e or not e.answers then return "pending" end
    if e.local_state == "locked" then return false end -- after swarm.decrypt_key, a forced cluster has its quorum again
    if s.quorum.held and s.leader == e.node_id and s.quorum.voters == 1 then return { node_id = e.node_id } end
    -- An engine that has started without a quorum is pending, too. It still lists the other managers.
    if e.local_state == "pending" and not (e.control and count(e.members) > 1) then return "pending" end
    return false
  end,

  -- Before a restore, the machine does not have the log yet.
  preview = function(ctx, with)
    local e = last_probe.engine(with.node) or {}
    if not e.control and e.local_state ~= "locked" then return {} end
    local found, why, log
    if e.swarm_dir == "present" then found, why, log = choose_last_changes(ctx, with, e.root_dir) end
    local sentences = survivor_logs.describe_choice(ctx, last_probe.get(), with.node, log, with.key_file)
    for _, sentence in ipairs((found or why) and last_changes.describe(named_in_plan, found, why) or {}) do
      sentences[#sentences + 1] = sentence
    end
    sentences[#sentences + 1] = describe_unlisted(last_probe.get(), with.node)
    local tasks = task_data.read(ctx, with.node) or list{}
    sentences[#sentences + 1] = tasks[1] and "It runs " .. library "common/text".few_names(task_data.service_names(tasks)) .. "."
    sentences[#sentences + 1] = task_data.describe_volumes(tasks)
    return { text = library "common/text".preview(sentences) }
  end,

  -- An engine is not a manager while it forces a new cluster.
  follow = function(ctx, with)
    local node = with.node
    lib.poll(ctx, 30, 1, function()
      local answer, its = lib.info(ctx, node, 30)
      return not answer.ok or its.ControlAvailable or its.LocalNodeState == "locked"
    end)
    local root, its = find_root(ctx, node)
    local record, has_leader = read_only_manager(ctx.docker(node), its.NodeID)
    if record then
      cancel_demotion(ctx, node, record)
      if root then last_changes.clean(ctx, node, root) end
    elseif has_leader and root and not last_changes.put_back(ctx, node, root) then
      ctx.fail(node .. ": the old managers have returned after quorate had edited its Raft log, so its state may differ from " ..
        "theirs. Make it join again: " .. suggest{ runbook = "swarm/reset-node", inputs = { nodes = node } })
    end
  end,

  run = function(ctx, with)
    local node = with.node
    local answer, its = lib.info(ctx, node, 30)
    if not answer.ok then return lib.fail(ctx, node, "GET /info", answer) end
    local state = its.LocalNodeState or "inactive"
    if state == "locked" then
      return ctx.fail(node .. ": its engine is locked, perhaps after a restart, so quorate cannot force a new cluster. " ..
        (with.autolock == "on" and "A retry of the run decrypts its key again." or unlock))
    end
    if state ~= "active" and state ~= "pending" then
      return ctx.fail(node .. ": the state of its engine is '" .. state .. "', not 'active' or 'pending', so forcing could create a new, empty swarm")
    end
    if not its.ControlAvailable then return ctx.fail(node .. ": its engine does not report that it is a manager, so quorate does not force a new cluster there") end
    local files = swarm.read_engine_files(ctx, node, answer.body)
    local locked = seen(files, "key_locked")
    if locked and not files.key_decrypted then
      return ctx.fail(node .. ": its swarm key is encrypted (autolock), so forcing would make the engine inactive. " .. unlock)
    end
    if locked == nil and with.autolock ~= "off" then
      return ctx.fail(node .. ": quorate cannot see whether the swarm is autolocked. Forcing would make the engine of an autolocked swarm inactive. If you know that autolock is off, set autolock: \"off\"")
    end
    local place = addresses(ctx, node, answer.body, files, with)
    if not place.AdvertiseAddr then return ctx.fail(node .. ": its address in the swarm is not known. Set the input `advertise_addr`") end
    if files.key_decrypted then -- without these fields, the request switches autolock off
      place.AutoLockManagers, place.Spec = true, { EncryptionConfig = { AutoLockManagers = true } }
    end
    local root = files.swarm_dir == "present" and answer.body.DockerRootDir
    if with.keep_last_changes and not root then
      return ctx.fail(node .. ": quorate cannot read its swarm folder now, so a force could lose the last change")
    end
    swarm.confirm_quorum_loss(ctx, node)
    if root then keep_last_changes(ctx, with, root) end
    ctx.progress("forcing")
    local engine = ctx.docker(node)
    local init = engine:post("/swarm/init", place, { timeout = 90 })
    if not init.ok then
      local advice = lib.says(init, "encrypted") and "The swarm is autolocked. Do not force a new cluster again. Restart this engine, and unlock it. " .. unlock or nil
      local has_ended = init.sent == false or init.status ~= nil and not lib.deadline(init.message)
      if root and has_ended and not last_changes.put_back(ctx, node, root) then
        advice = advice or "Its Raft log is edited for the force, so keep the old managers off."
      end
      return lib.fail(ctx, node, "POST /swarm/init (ForceNewCluster)", init, advice)
    end
    local record = lib.poll(ctx, 60, 0.5, function() return (read_only_manager(engine, its.NodeID)) end)
    if not record then
      return ctx.fail(node .. ": its engine accepted the request, but quorate could not confirm within 60 s that it is " ..
        "the only manager", { unknown = true })
    end
    cancel_demotion(ctx, node, record)
    if root then last_changes.clean(ctx, node, root) end
    return { node_id = record.ID }
  end,
}
