-- Restart an engine that runs or hangs. The result depends on the other managers, so the wait that follows this action in
-- swarm/restart has the prediction.

local control, restart, startup = library "swarm/engine_control", library "swarm/restart", library "swarm/startup"
local docker, registration, task_data = library "docker", library "swarm/registration", library "swarm/task_data"
local node_key = library "swarm/node_key"

local patience = 90 -- seconds until the leader knows that the old tasks have ended

-- The IDs of the tasks that the leader lists as running on a node, or nil if no manager answers.
local function list_running(ctx, node_id)
  local via, engine = lib.spokesman(ctx, nil, true)
  local filters = docker.quoted('{"node":["' .. node_id .. '"],"desired-state":["running"]}')
  local got = via and engine:get("/tasks?filters=" .. filters, { timeout = 20 })
  if not got or not got.ok then return nil end
  return map(filter(got.body, function(task) return task.Status.State == "running" end), "ID")
end

-- Until the node reports again, its old tasks count as running. A wait for the tasks would then end too early.
local function await_report(ctx, node, node_id, old_tasks)
  ctx.progress("waiting until the node reports to the leader")
  local has_reported = lib.poll(ctx, patience, 1, function()
    local running = list_running(ctx, node_id)
    return running and not any(running, function(id) return contains(old_tasks, id) end)
  end)
  if not has_reported then ctx.log(node .. ": the leader has not confirmed that its old tasks have ended") end
end

return action {
  summary  = "Restart an engine, and unlock it",
  describe = "restart the engine of ${node}",
  timeout  = "35m",
  inputs   = {
    node = { type = "node", required = true, description = "node that has the engine" },
    hangs = { type = "boolean", default = false, description = "quorate may kill the engine, if it still does not answer" },
    key_file = { type = "path", exists = true, description = "file with the unlock key, if no other manager can return it" },
    stop_command = { type = "list", items = "string", required = true, description = "see `command` of swarm.stop_engine" },
    start_command = { type = "list", items = "string", required = true, description = "see `command` of swarm.start_engine" },
  },
  changes  = { "swarm" },
  targets  = { "node" },
  destroys = "the running containers of the node, and the anonymous volumes of its tasks. The swarm replaces the tasks",
  losses   = { { text = "the running containers of ${node}" } },
  on_unknown = "again",
  membership = "swarm",

  effect = function(state, with)
    local e = state.swarm.engines[with.node]
    if not e or not (e.answers or e.hangs) then return false, "its engine does not run" end
    e.firewall, e.has_old_error = nil, nil
    local gap = state.swarm.gossip_gap
    -- An engine creates the ingress network and joins the gossip at its start.
    if gap and (gap.from == with.node or not gap.lacks_ingress and contains(gap.missing, with.node)) then
      state.swarm.gossip_gap, state.swarm.overlay_traffic = nil, nil
    end
    local broken = (state.swarm.overlay_traffic or {}).broken or list{}
    if #broken > 0 and all(broken, function(link) return link.has_open_ports and contains(link.nodes, with.node) end) then
      state.swarm.overlay_traffic = nil -- the engine builds its networks again
    end
  end,

  programs = function(_, with) return control.programs(with.node, with.stop_command, with.start_command) end,

  preview = function(ctx, with)
    local _, key_problem = node_key.read_checked_key(ctx, with, (library "swarm/last_probe".engine(with.node) or {}).control)
    local r = task_data.preview_stop(ctx, with.node)
    r.missing = key_problem or r.missing
    return r
  end,

  run = function(ctx, with)
    local node, e = with.node, swarm.ask_engine(ctx, with.node)
    local function refuse(why) return ctx.fail(node .. ": quorate did not restart its engine. " .. why) end
    local facts, why = startup.read(ctx, node, e)
    if not facts or not facts.root then return refuse("It could not find the data folder: " .. (why or "this needs root")) end
    local obstacle = startup.manual_work(node, { startup = facts })
    if obstacle then return refuse(obstacle) end
    local is_outside = e.local_state == "inactive" and not facts.has_raft_log
    if not facts.node_id and not is_outside then
      return refuse("Its swarm folder lacks a readable certificate, so a start could empty it")
    end
    local key, key_problem = node_key.read_checked_key(ctx, with, e.control)
    if key_problem then return refuse(key_problem) end
    local processes, process_problem = control.processes(ctx, node, facts.root)
    if not processes then return refuse("It could not find the process of the engine: " .. process_problem) end
    local pids = table.concat(processes, " ")
    local before = ctx.run.remembered or { pids = pids, tasks = facts.node_id and list_running(ctx, facts.node_id) }
    ctx.remember(before)
    if with.hangs and e.answers and pids == before.pids then
      ctx.log(node .. ": its engine answers again, so quorate does not restart it")
      return {}
    end
    local must_restart = pids == before.pids or not e.answers -- otherwise, an earlier attempt has restarted it
    if must_restart then
      local problem = restart.around(ctx, { node = node, root = facts.root, stop_command = with.stop_command, kills = with.hangs,
                                            start_command = with.start_command }, function() return { ok = true } end)
      if problem then return ctx.fail(node .. ": " .. problem .. ". Its log: journalctl -u docker") end
    end
    control.finish_start(ctx, node, with.start_command, key)
    if must_restart then registration.repeat_if_lost(ctx, node, with.stop_command, with.start_command) end
    if next(before.tasks or {}) then await_report(ctx, node, facts.node_id, before.tasks) end
    return {}
  end,
}
