-- Make sure that the site still has the two swarms that the plan shows. The action sends GET /nodes to one manager of each swarm. After this check, the runbook
-- discards one of the swarms.

local swarm_lib = library "swarm"

return action {
  summary  = "Make sure that two managers are in different swarms that both have their quorum",
  describe = "make sure that ${keep} and ${other} are in different swarms",
  inputs   = { keep = { type = "node", required = true, description = "a manager of the swarm to keep" },
               other = { type = "node", required = true, description = "a manager of the swarm to discard" } },
  needs    = { "swarm" },
  changes  = list{},
  on_unknown = "again",

  effect = function(state, with)
    local a, b = lib.home(state.swarm, with.keep), lib.home(state.swarm, with.other)
    if not a or not b or a == b then return false, "quorate cannot confirm that " .. with.keep .. " and " .. with.other .. " are in different swarms" end
  end,

  run = function(ctx, with)
    local leaders = {}
    for _, name in ipairs{ with.keep, with.other } do
      local nodes = ctx.docker(name):get("/nodes", { timeout = 25 })
      if not nodes.ok then return swarm_lib.fail(ctx, name, "GET /nodes", nodes) end
      leaders[name] = swarm_lib.leader_in(nodes.body)
      if not leaders[name] then return ctx.fail(name .. ": its swarm has no leader now. Wait until its managers have elected one, and try again") end
    end
    if leaders[with.keep] == leaders[with.other] then return ctx.fail(with.keep .. " and " .. with.other .. " name the same leader now, so they are in one swarm. Nothing was changed") end
    return {}
  end,
}
