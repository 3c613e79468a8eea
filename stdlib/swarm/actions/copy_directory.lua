-- Copy a node's swarm folder, by default into the same parent folder. The action runs `cp -a` on the node through a shell.
-- The engine continues to run, so the copy may be inconsistent. The copy is a last resort and does not replace a backup.

-- Arguments: FROM TO
-- The copy gets its name when it is complete. An incomplete copy is removed, because it would keep a full disk full.
local copy_script = [[
part=$2.incomplete-$$
cp -a -- "$1" "$part" && mv -- "$part" "$2" && exit 0
rm -rf -- "$part"
exit 1
]]

return action {
  summary  = "Copy a node's swarm folder to another folder on the node",
  describe = "copy the swarm folder of ${node} to another folder",
  inputs   = { node = { type = "node", required = true, description = "node that has the folder" },
               root = { type = "path", required = true, description = "DockerRootDir of the node's engine" },
               to   = { type = "path", description = "path of the copy. Default: beside the folder, with the time in its name" },
               advice = { type = "string", description = "what to do if the copy fails" } },
  outputs  = { path = { type = "string", description = "path of the copy" } },
  changes  = list{},
  on_unknown = "again",
  leaves   = "on ${node}: ${path}, a copy of the swarm folder. It contains the keys of the swarm, so delete it when you do not need it any more",

  effect = function() end,

  run = function(ctx, with)
    local from = with.root .. "/swarm"
    local to = with.to or with.root .. "/swarm.quorate-" .. tostring(ctx.now() // 1000)
    local made = ctx.exec{ argv = { "sh", "-c", copy_script, "quorate", from, to }, on = with.node, timeout = 120 }
    if not made.ok then
      return ctx.fail(with.node .. ": cp -a " .. from .. " " .. to .. " failed: " .. tostring(made.message or made.stderr or made.failure) ..
        ". " .. (with.advice or "To run swarm/recover-quorum without a copy: --input copy_aside=false"))
    end
    ctx.log(with.node .. ": " .. from .. " was copied to " .. to)
    return { path = to }
  end,
}
