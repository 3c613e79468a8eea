-- Copy a node's swarm folder, by default into the same parent folder. The action runs `cp -a` on the node through a shell.
-- The engine continues to run, so the copy may be inconsistent. The copy is a last resort and does not replace a backup.

return action {
  summary  = "Copy a node's swarm folder to another folder on the node",
  describe = "copy the swarm folder of ${node} to another folder",
  inputs   = { node = { type = "node", required = true, description = "node that has the folder" },
               root = { type = "path", required = true, description = "DockerRootDir of the node's engine" },
               to   = { type = "path", description = "path of the copy. Default: beside the folder, with the time in its name" } },
  outputs  = { path = { type = "string", description = "path of the copy" } },
  changes  = list{},
  on_unknown = "again",
  leaves   = "on ${node}: ${path}, a copy of the swarm folder. It contains the keys of the swarm, so delete it when you do not need it any more",

  effect = function() end,

  run = function(ctx, with)
    local from = with.root .. "/swarm"
    local to = with.to or with.root .. "/swarm.quorate-" .. tostring(ctx.now() // 1000)
    local made = ctx.exec{ argv = { "cp", "-a", "--", from, to }, on = with.node, timeout = 120 }
    if not made.ok then
      return ctx.fail(with.node .. ": cp -a " .. from .. " " .. to .. " failed: " .. tostring(made.message or made.stderr or made.failure) ..
        ". To run swarm/recover-quorum without a copy: --input copy_aside=false")
    end
    ctx.log(with.node .. ": " .. from .. " was copied to " .. to)
    return { path = to }
  end,
}
