-- Start the engine of a node with the site's command, and wait until the engine answers. Then remove the timer of swarm.stop_engine, and unlock the engine if
-- possible.
-- A manager of an autolocked swarm is locked after every start (https://docs.docker.com/engine/swarm/swarm_manager_locking/). While the swarm has its quorum,
-- quorate reads the unlock key from another manager. quorate sends the key only to the locked engine.

local control, restart = library "swarm/engine_control", library "swarm/restart"
local registration, stopped_manager = library "swarm/registration", library "swarm/stopped_manager"

return action {
  summary  = "Start the engine of a node with a command of the site, and unlock the engine if another manager returns the key",
  describe = "start the engine of ${node}",
  timeout  = "30m",
  inputs   = { node = { type = "node", required = true, description = "node that has the engine" },
               command = { type = "list", items = "string", default = { "systemctl", "start", "docker" },
                           description = "command that starts the engine on the node. If it contains {node}, it runs on this machine, and {node} stands for the node's name" },
               retry_stop_command = { type = "list", items = "string",
                                      description = "allows one restart, if the leader still lists the node as down" },
               root = { type = "string", description = "DockerRootDir of the engine, if known" },
               locked = { type = "boolean", default = false, description = "the swarm is autolocked" },
               unlock = { type = "boolean", default = true, description = "false if a later step unlocks the only manager" },
               old_address = { type = "address", description = "the address in the backup, if the node has another one" },
               managers = { type = "integer",
                            description = "with `restored`: the number of managers in the backup, if it is known" },
               machines = { type = "map", description = "with `restored`: from swarm.machines_of_backup" },
               restored = { type = "boolean", default = false, description = "the swarm folder comes from a backup, so the swarm has no leader yet" } },
  outputs  = { node_id = { type = "string", description = "with `restored`: the node ID of the backup, unless it is locked" } },
  changes  = { "swarm" },
  targets  = { "node_id" }, -- the plan has only a placeholder for it, if no machine knows the manager of the backup
  on_unknown = "check",
  membership = "swarm",
  settle   = "2m",

  effect = function(state, with)
    if not with.restored then stopped_manager.add_from_files(state.swarm, with.node) end
    if not control.started(state, with) then return false end
    if next(with.machines or {}) then library "swarm/heirs".predict_members(state.swarm, with.node, with.machines) end
    return with.restored and { node_id = state.swarm.engines[with.node].node_id } or nil
  end,

  outcomes = {
    locked = function(state, with)
      local s = state.swarm
      local e = s.engines[with.node]
      if not with.locked or not e or e.answers or not s.quorum.held then return false end
      e.answers, e.why, e.local_state, e.swarm_dir = true, nil, "locked", "present"
      return "ok"
    end,
  },
  outcome_texts = { locked = "leaves the manager locked, because no other manager returns the key" },

  done = function(state, with)
    local e = state.swarm.engines[with.node]
    return e and e.answers and { node_id = with.restored and e.node_id or nil } or "pending"
  end,

  programs = function(_, with) return control.programs(with.node, with.command) end,

  run = function(ctx, with)
    local node = with.node
    local timer, state = control.find_timer(ctx, node, with.command)
    local may_retry = with.retry_stop_command and ctx.docker(node):get("/_ping", { timeout = 5 }).closed
    local done
    local e = control.renewing(ctx, timer, function()
      -- The timer's start command may still run. A second start command at the same time could start a second engine.
      if state == "fired" then
        ctx.log(node .. ": the timer has already begun to start its engine")
        local has_started = lib.poll(ctx, 60, 1, function() return lib.info(ctx, node, 30).ok end)
        if has_started then return restart.await_engine(ctx, node, with.root) end
      end
      local started
      started, done = restart.start(ctx, node, with.command, with.root)
      return started
    end)
    if not e.answers then
      done = done or { ok = true, command = "the start by its timer" }
      local may_start = done.ok and not e.closed or done.failure == "timeout"
      return ctx.fail(node .. ": " .. restart.describe_failure(ctx, node, done), { unknown = may_start })
    end
    if timer then control.remove_timer(ctx, timer) end
    -- A restored manager has no quorum, so an unlock by hand would hang, and block the forced cluster.
    if e.local_state == "locked" and with.unlock ~= false and not with.restored then control.unlock(ctx, node) end
    if may_retry then registration.repeat_if_lost(ctx, node, with.retry_stop_command, with.command) end
    return { node_id = with.restored and e.node_id or nil }
  end,
}
