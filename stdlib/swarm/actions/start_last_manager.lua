-- Start a manager after swarm.cut_log, whether the cut has succeeded or not. Unlike swarm.start_engine, this action accepts an
-- engine that still runs, and predicts a manager that no other engine may know.

local address, control = library "common/address", library "swarm/engine_control"

local function predict_repaired(state, with)
  local s, node = state.swarm, with.node
  local id = find(keys(s.managers), function(key) return s.managers[key].name == node end) or lib.future_id(node)
  -- If no engine lists the managers, only a site without other missing engines suggests that this manager was the only one.
  local may_need_others = next(s.managers) == nil and
    count(s.engines, function(e) return not e.answers or e.local_state == "error" end) > 1
  s.managers[id] = s.managers[id] or
    { name = node, addr = address.with_port(s.engines[node].address, 2377), in_raft = true, members = list{} }
  control.started(state, { node = node, locked = with.locked })
  lib.recount(s)
  if s.quorum.held and not may_need_others then
    s.nodes[id] = s.nodes[id] or lib.new_record(node, s.engines[node], "manager", true, "ready")
    return
  end
  s.leader, s.leaders, s.engines[node].leader = nil, {}, nil
  s.quorum.held = unobserved(with.locked and node .. " will be locked, so swarm/unlock must follow" or
    "If the other managers of " .. node .. " do not return, swarm/recover-quorum must follow")
end

return action {
  summary  = "Start the engine of a manager after the repair of its Raft log, unless the engine runs",
  describe = "start the engine of ${node}",
  timeout  = "5m",
  inputs   = { node = { type = "node", required = true, description = "node that has the engine" },
               command = { type = "list", items = "string", required = true, description = "see swarm.start_engine" },
               repaired = { type = "boolean", required = true, description = "the log was repaired" },
               error = { type = "string", required = true, description = "error that the engine reports without a repair" },
               locked = { type = "boolean", default = false, description = "the swarm is autolocked" } },
  changes  = { "swarm" },
  targets  = { "node" },
  on_unknown = "again",
  membership = "swarm",

  effect = function(state, with)
    local s = state.swarm
    local e = s.engines[with.node]
    if not e then return false end
    if e.answers then return end
    if with.repaired then return predict_repaired(state, with) end
    e.answers, e.why, e.closed, e.local_state, e.error, e.swarm_dir = true, nil, nil, "error", with.error, "present"
    if not seen(s.quorum, "held") then s.quorum.held = unobserved(with.node .. " has an error") end
  end,

  run = function(ctx, with)
    local node = with.node
    local timer, state = control.find_timer(ctx, node, with.command)
    local function answers() return (lib.info(ctx, node, 30)).ok end
    local problem = control.renewing(ctx, timer, function()
      -- The timer's start command may still run. A second start command at the same time could start a second engine.
      if lib.poll(ctx, state == "fired" and 60 or 0, 1, answers) then return false end
      local done = control.run(ctx, node, with.command)
      if not done.ok then return done.command .. ": " .. tostring(done.message) end
      return not lib.poll(ctx, 120, 1, answers) and "its engine does not answer 120 s after " .. done.command
    end)
    if problem then return ctx.fail(node .. ": " .. problem) end
    if timer then control.remove_timer(ctx, timer) end
    return {}
  end,
}
