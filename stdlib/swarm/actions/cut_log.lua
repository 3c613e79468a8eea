-- Cut off the incomplete last record of a manager's Raft log, as newer engines do by themselves (see lib/raft_log.lua).
-- The action declares no loss, because the copy keeps the record, and a question would prolong the outage.

local control, log_file = library "swarm/engine_control", library "swarm/log_file"
local folder_exchange = library "swarm/folder_exchange"

-- quorate can have been killed just after the cut. A locked engine has not read its log yet, so it proves nothing.
local function state_after_start(ctx, node)
  local answer, its = lib.info(ctx, node, 30)
  if not answer.ok then return nil end
  if its.ControlAvailable then return "repaired" end
  return its.LocalNodeState ~= "pending" and "not repaired"
end

return action {
  summary  = "Cut off the incomplete last record of a manager's Raft log; needs a stopped engine and a copy of the folder",
  describe = "cut off the last record of the Raft log of ${node}",
  timeout  = "5m",
  inputs   = { node = { type = "node", required = true, description = "node that has the log; its engine must be stopped" },
               root = { type = "string", required = true, description = "DockerRootDir of the node's engine" },
               error = { type = "string", required = true, description = "error of the engine, which names the record" },
               copy = { type = "string", required = true, description = "path of a copy of the swarm folder on the node" } },
  changes  = list{},
  needs    = { "swarm" },
  targets  = { "node" },
  on_unknown = "again",
  membership = "swarm",

  effect = function(state, with)
    if not folder_exchange.after_exchange(state, with) then return false, "the engine runs" end
  end,

  run = function(ctx, with)
    local node = with.node
    local timer, was, why = control.find_timer(ctx, node)
    if not was then return ctx.fail(node .. ": quorate could not find out whether the timer has started its engine: " .. why) end
    if was == "fired" then
      if lib.poll(ctx, 120, 1, function() return state_after_start(ctx, node) end) == "repaired" then return {} end
      return ctx.fail(node .. ": the timer has started its engine before the log was cut, because the run was interrupted")
    end
    local state, done
    control.renewing(ctx, timer, function()
      state, why = control.await_stopped(ctx, node, with.root, nil, 60, true)
      if state == "stopped" then done = log_file.cut(ctx, node, with.error, with.root .. "/swarm", with.copy) end
    end)
    if not done then
      return ctx.fail(node .. ": quorate could not confirm that its engine has stopped (" .. tostring(why) .. ")")
    end
    if not done.ok then
      return ctx.fail(node .. ": quorate could not cut the Raft log (" .. tostring(done.message) .. ")",
        { unknown = done.failure ~= nil })
    end
    ctx.log(node .. ": the last record of " .. string.match(done.stdout, "[^\n]*") .. " was cut off")
    return {}
  end,
}
