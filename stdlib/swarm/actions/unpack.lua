-- Unpack the swarm folder of a backup beside the swarm folder of a node. The engine can continue to run during this step. Afterwards, swarm.put_in_place only
-- has to rename two folders.
-- This step also requires the approval and the attestations of a restore, so that quorate requests them before it stops the engine.

local control = library "swarm/engine_control"

return action {
  summary  = "Unpack the swarm folder of a backup on its node, beside the folder in use",
  describe = "unpack ${file} on ${node}",
  timeout  = "35m",
  inputs   = { node = { type = "node", required = true, description = "the node that the backup was made on" },
               file = { type = "path", required = true, description = "tar.gz or tar of a swarm folder, on this machine" },
               root = { type = "string", required = true, description = "DockerRootDir of the node's engine" } },
  changes  = list{},
  needs    = { "swarm" },
  destroys = "all changes of the swarm since the backup, once the folder is put in place; the node's current swarm folder is kept under another name",
  on_unknown = "again",
  membership = "swarm",

  attests = function(state, with) return control.attests(state, with) end,
  effect = function() end,

  run = function(ctx, with)
    local why = control.unpack(ctx, with.node, with.file, with.root)
    return why and ctx.fail(why) or {}
  end,
}
