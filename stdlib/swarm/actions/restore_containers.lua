-- Start the standalone containers that a stop of their engine has left down, and connect those that have lost a
-- network (see lib/running.lua). A container that stays down does not fail the step, so that the run can finish its other work.
-- The postcondition swarm.describe_lost_containers judges the result.

local running = library "swarm/running"

return action {
  summary  = "Start and connect the standalone containers that a run has interrupted",
  describe = "bring the standalone containers back",
  timeout  = "30m",
  inputs   = { before = { type = "map", required = true, description = "the result of swarm.running_containers at the start" },
               forced = { type = "node", description = "the node on which the run has forced a new cluster" } },
  changes  = { "swarm" },
  on_unknown = "again",

  effect = function(state, with)
    for name, own in pairs(with.before) do
      local e = state.swarm.engines[name]
      if e and e.answers then e.standalone = copy(own) end
    end
  end,

  preview = function(_, with)
    return { text = list{ type(with.before) == "table" and running.describe_unknown_addresses(with.before) or nil } }
  end,

  run = function(ctx, with)
    running.restore(ctx, with.before, with.forced)
    return {}
  end,
}
