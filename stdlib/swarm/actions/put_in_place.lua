-- Replace the swarm folder of a node by the folder that swarm.unpack has unpacked. The node's engine must be stopped. quorate renames the old folder, and never
-- deletes it.

local folder_exchange = library "swarm/folder_exchange"

return action {
  summary  = "Replace a node's swarm folder by the folder that swarm.unpack has unpacked, and keep the old folder; the engine must be stopped",
  describe = "put the unpacked swarm folder of ${node} in place",
  timeout  = "5m",
  inputs   = { node = { type = "node", required = true, description = "node that has the folder; its engine must be stopped" },
               root = { type = "string", required = true, description = "DockerRootDir of the node's engine" } },
  outputs  = { aside = { type = "string", description = "new path of the old folder; empty if there was none" } },
  changes  = list{},
  needs    = { "swarm" },
  leaves   = "on ${node}: ${aside}, the swarm folder that it had before the restore",
  on_unknown = "again",
  membership = "swarm",

  effect = function(state, with) return folder_exchange.after_exchange(state, with) end,
  outcomes = { started = function(state, with) return folder_exchange.after_early_start(state, with) end },
  outcome_texts = { started = "fails, and the timer starts the engine with its old folder" },

  run = function(ctx, with)
    return { aside = folder_exchange.exchange(ctx, with.node, with.root) }
  end,
}
