-- Replace the swarm folder of a node by the folder in a backup of the same node. The node's engine must be stopped. quorate renames the old folder, and never
-- deletes it. swarm.unpack and swarm.put_in_place replace the folder in two steps. Only the second step needs a stopped engine.

local control = library "swarm/engine_control"
local folder_exchange = library "swarm/folder_exchange"

return action {
  summary  = "Replace a node's swarm folder by the folder in a backup, and keep the old folder; the engine must be stopped",
  describe = "extract ${file} on ${node}",
  inputs   = { node = { type = "node", required = true, description = "the node that the backup was made on; its engine must be stopped" },
               file = { type = "path", exists = true, required = true, description = "tar.gz or tar of a swarm folder, on this machine" },
               root = { type = "string", required = true, description = "DockerRootDir of the node's engine" } },
  outputs  = { aside = { type = "string", description = "new path of the old folder; empty if there was none" } },
  needs    = { "swarm" },
  changes  = list{},
  destroys = "all changes of the swarm since the backup; the node's current swarm folder is kept under another name",
  leaves   = "on ${node}: ${aside}, the swarm folder that it had before the restore",
  on_unknown = "again",
  membership = "swarm",

  attests = function(state, with) return folder_exchange.attests(state, with) end,

  effect = function(state, with) return folder_exchange.after_exchange(state, with) end,
  outcomes = { started = function(state, with) return folder_exchange.after_early_start(state, with) end },
  outcome_texts = { started = "fails, and the timer starts the engine with its old folder" },

  run = function(ctx, with)
    local timer = control.find_timer(ctx, with.node)
    local why = control.renewing(ctx, timer, function() return folder_exchange.unpack(ctx, with.node, with.file, with.root) end)
    if why then
      if timer then control.renew(ctx, timer, 1) end
      return ctx.fail(why)
    end
    return { aside = folder_exchange.exchange(ctx, with.node, with.root) }
  end,
}
