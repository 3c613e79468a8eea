-- Stop the engine of a node with the site's command. Wait until the engine's process has ended and its socket refuses connections.
-- quorate assumes that the containers of the node stop, too. The default command also stops docker.socket, because otherwise the next request would start the
-- engine again (systemd.socket(5)). Before the engine stops, quorate reads the values of the action's outputs, because the manifest of a backup needs them. A
-- timer starts the engine again if quorate crashes (see lib/engine_control.lua).

local with_engine = library "docker/nodes".with_engine
local address = library "common/address"
local control, interfaces, startup = library "swarm/engine_control", library "swarm/interfaces", library "swarm/startup"
local node_key = library "swarm/node_key"

-- The outputs of the action, from the state.
local function known_of(s, node)
  local e = s.engines[node] or {}
  return { root = e.root_dir or "", engine = e.version or "", address = e.address or "", cluster_id = e.cluster_id or s.cluster.id or "",
           autolock = s.cluster.autolock == "on" or seen(e, "key_locked") == true }
end

-- Returns the reason why the swarm might lose its quorum if this engine stops now. Returns nil if the swarm keeps its quorum, or if `only_manager` allows
-- stopping the only manager. `own`: the field Swarm in the engine's GET /info.
local function risk(ctx, own, only_manager)
  if own.ControlAvailable == nil or not own.LocalNodeState then return "its engine does not report whether it is a manager" end
  -- Stopping a worker does not affect the quorum. quorate assumes that a "pending" engine may be a member of Raft, even if its ControlAvailable is false.
  if not own.ControlAvailable and own.LocalNodeState ~= "pending" then return nil end
  -- Managers forward GET /nodes to the leader (see swarm.ask_managers), so the answer is the leader's view. If a manager reports that the quorum is lost, this
  -- manager cannot reach the leader.
  local engines = ctx.all(map(with_engine(ctx.nodes), function(_, name)
    return function() return (swarm.ask_engine(ctx, name)) end
  end))
  local view, cut_off, why = nil, {}, nil
  for name, v in pairs(swarm.ask_managers(ctx, engines)) do
    if v.leader and view and v.leader ~= view.leader then return "the managers of the site name different leaders" end
    if v.leader then view = view or v elseif v.lost and engines[name].node_id then cut_off[engines[name].node_id] = true end
    why = why or v.why
  end
  if not view then return "no manager returns the leader's list of nodes (" .. tostring(why or "no manager answers") .. ")" end
  local voters, left, counts = 0, list{}, false
  for _, n in ipairs(view.nodes) do
    if n.ManagerStatus then
      voters = voters + 1
      counts = counts or n.ID == own.NodeID
      if n.ID ~= own.NodeID and n.ManagerStatus.Reachability == "reachable" and not cut_off[n.ID] then
        left[#left + 1] = n.Description and n.Description.Hostname or n.ID
      end
    end
  end
  if not counts then return "the leader does not count it as a manager, but its engine may still be a manager" end
  if #left >= quorum(voters) or (voters == 1 and only_manager) then return nil end
  return "without this manager, the leader reaches " .. #left .. " of " .. voters .. " managers" .. (#left > 0 and " (" .. table.concat(sorted(left), ", ") .. ")" or "") ..
    ", and the quorum needs " .. quorum(voters)
end

-- Whether quorate is allowed to stop this engine. quorate can always stop a worker. It can stop a manager if the swarm keeps its quorum without this manager.
-- The input `only_manager` also allows stopping the only manager.
local function bears(s, with)
  if not s.engines[with.node].control then return true end
  return s.quorum.held and (swarm.keeps_quorum_without(s, with.node) or (s.quorum.voters == 1 and with.only_manager ~= false))
end

-- Starts the engine again after a failed stop, and removes the timer if the engine answers. → whether the engine answers
local function start_again(ctx, node, start, timer)
  control.run(ctx, node, start)
  local up = lib.poll(ctx, 60, 1, function() return ctx.docker(node):get("/_ping", { timeout = 30 }).ok end)
  if up then control.remove_timer(ctx, timer) end
  return up
end

return action {
  summary  = "Stop the engine of a node with a command of the site, if the swarm keeps its quorum without this engine",
  describe = "stop the engine of ${node}",
  timeout  = "5m",
  inputs   = { node = { type = "node", required = true, description = "node that has the engine" },
               command = { type = "list", items = "string", default = { "systemctl", "stop", "docker.socket", "docker" },
                           description = "command that stops the engine on the node. If it contains {node}, it runs on this machine, and {node} stands for the node's name" },
               start_command = { type = "list", items = "string",
                                 description = "command that starts the engine again. A timer runs this command if quorate does not renew the timer within 90 s. Without this input, the timer waits for an hour, and then runs the stop command with 'start' instead of 'stop'" },
               key_file = { type = "path", exists = true, description = "stop the engine only if this file has the unlock key" },
               only_manager = { type = "boolean", default = true, description = "allow stopping the only manager of a swarm, although this causes an outage" } },
  outputs  = { root = { type = "string", description = "DockerRootDir of the engine" }, engine = { type = "string", description = "version of the engine" },
               address = { type = "string", description = "address of the node in the swarm" }, cluster_id = { type = "string", description = "ID of the swarm" },
               autolock = { type = "boolean", description = "whether the swarm is autolocked" } },
  changes  = { "swarm" },
  targets  = { "node" },
  destroys = "the running containers of the node, and the anonymous volumes of its tasks. Tasks can start elsewhere",
  losses   = { { text = "the running containers of ${node}" } },
  on_unknown = "check",
  membership = "swarm",
  settle   = "60s",

  before = function(state, with) return known_of(state.swarm, with.node) end,

  effect = function(state, with)
    local s = state.swarm
    local known = known_of(s, with.node)
    local e = s.engines[with.node]
    if not e then return false end
    if e.answers then
      if not bears(s, with) then return false end
      local is_empty, machine = e.swarm_dir == "empty", e.machine and copy(e.machine)
      local desired = e.control and s.quorum.voters == 1 and map(seen(s, "services") or {}, "desired")
      lib.vanish(state, with.node)
      -- No leader is left to lower the count of a global service (seen on Docker Engine 20.10.24).
      for name, n in pairs(desired or {}) do s.services[name].desired = n end
      s.engines[with.node].swarm_dir, s.engines[with.node].machine = is_empty and "empty" or nil, machine
      s.engines[with.node].why, s.engines[with.node].closed = "predicted: connection refused", true
    end
    return known
  end,

  -- The engine counts as stopped only if its socket refuses connections. After other errors, the engine may still run.
  done = function(state, with, before)
    local e = state.swarm.engines[with.node]
    if not e or e.answers then return false end
    return e.closed and (before or {}) or "pending"
  end,

  put_back = function(ctx, with)
    local start = with.start_command or control.start_command(with.command)
    local key, key_problem = node_key.read_checked_key(ctx, with, false)
    if key_problem then ctx.log(key_problem) end
    if start then control.fire_timer(ctx, with.node, start, key) end
  end,

  programs = function(_, with) return control.programs(with.node, with.command, with.start_command) end,

  preview = function(ctx, with)
    local e = library "swarm/last_probe".engine(with.node) or {}
    local edit, r = (e.leftovers or {}).log, library "swarm/task_data".preview_stop(ctx, with.node)
    r.missing = select(2, node_key.read_checked_key(ctx, with, e.control)) or r.missing
    r.missing = edit == "unread" and "The engine of " .. with.node .. " would start with a Raft log that an " ..
      "interrupted run has edited. First run: " .. suggest{ runbook = "swarm/remove-leftovers" } or r.missing
    return r
  end,

  run = function(ctx, with)
    local node, before = with.node, library "swarm/last_probe".get()
    local answer, swarm = lib.info(ctx, node, 30)
    if not answer.ok then return lib.fail(ctx, node, "GET /info", answer) end
    local cluster = swarm.Cluster or {}
    local locked = lib.key_locked(ctx, node, answer.body.DockerRootDir)
    if locked == nil then locked = cluster.Spec and cluster.Spec.EncryptionConfig and cluster.Spec.EncryptionConfig.AutoLockManagers or false end
    local known = { root = answer.body.DockerRootDir or "", engine = answer.body.ServerVersion or "",
                    address = address.host(swarm.NodeAddr) or ctx.nodes[node].address or "", cluster_id = cluster.ID or "", autolock = locked }
    local function refuse(why) return ctx.fail(node .. ": quorate did not stop its engine, because " .. why) end
    -- The next steps need the engine's folder, so check that a shell can reach it before the engine is stopped.
    local pids, why = control.processes(ctx, node, known.root)
    if not pids then return refuse("quorate could not find its folder " .. known.root .. " and its process through a shell (" .. why .. ")") end
    if #pids == 0 then return refuse("no engine has files open in " .. known.root .. ", so quorate would not be able to detect the end of its process") end
    local _, key_problem = node_key.read_checked_key(ctx, with, swarm.ControlAvailable)
    local refusal, doubt = startup.check_settings(ctx, node, known.root)
    refusal = key_problem or refusal
    if refusal then return ctx.fail(node .. ": quorate did not stop its engine. " .. refusal) end
    if doubt then ctx.log(node .. ": " .. doubt) end
    local danger = risk(ctx, swarm, with.only_manager)
    if danger then return refuse("the swarm could lose its quorum (" .. danger .. ")") end
    local start, timer = with.start_command or control.start_command(with.command), nil
    if start then
      timer, why = control.set_timer(ctx, node, known.root, start)
      if not timer then return refuse("quorate could not set the timer that starts the engine if quorate ends unexpectedly: " .. tostring(why)) end
    else
      ctx.log(node .. ": nothing will start its engine if quorate ends unexpectedly, because the input start_command is not set")
    end
    local done, state
    control.renewing(ctx, timer, function()
      done = control.run(ctx, node, with.command)
      state, why = control.await_stopped(ctx, node, known.root, pids, 60, not done.ok)
      if state == "stopped" then interfaces.delete_stale(ctx, node) end
    end)
    if state == "stopped" then
      -- The command can fail although the engine has stopped, for example if the machine has no docker.socket.
      if not done.ok then ctx.log(node .. ": " .. tostring(done.message) .. " (" .. done.command .. "). Its engine has stopped nevertheless") end
      -- A runbook without a start_command may have been written for a release of quorate without this timer. The runbook's next steps can take a long time
      -- without renewing the timer, so the timer waits for an hour.
      if timer then control.renew(ctx, timer, with.start_command and control.lease_after_stop or 3600) end
      library "swarm/data_root".prepare_start(ctx, node, known.root)
      library "swarm/stopped_manager".remember(before, node)
      return known
    end
    local text = node .. ": " .. (done.ok and "60 s after " .. done.command .. ", quorate could not confirm that its engine has stopped (" .. tostring(why) ..
      "). If another unit such as docker.socket starts the engine again, add this unit to the command that stops the engine" or done.command .. ": " .. tostring(done.message))
    if timer and start_again(ctx, node, start, timer) then return ctx.fail(text .. "\nIts engine runs.") end
    return ctx.fail(text, { unknown = true })
  end,
}
