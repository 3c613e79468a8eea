-- Compare the size of a node's swarm folder (`du`) with the free disk space of this machine (`df`). Runbooks use this action before they stop the engine.

return action {
  summary  = "Make sure that this machine has enough disk space for the swarm folder of a node",
  describe = "check the free disk space for the swarm folder of ${node}",
  timeout  = "3m",
  inputs   = { node = { type = "node", required = true, description = "node that has the folder" },
               root = { type = "string", required = true, description = "DockerRootDir of the node's engine" },
               file = { type = "path", required = true, description = "path of the archive" } },
  changes  = list{},
  on_unknown = "again",

  effect = function() end,

  run = function(ctx, with)
    local used = ctx.exec{ argv = { "du", "-sk", with.root .. "/swarm" }, on = with.node, timeout = 120, reads = true }
    local need = used.ok and tonumber(string.match(used.stdout, "^(%d+)"))
    if not need then return ctx.fail(with.node .. ": quorate could not read the size of " .. with.root .. "/swarm: " .. tostring(used.message or used.stderr)) end
    local folder = string.match(with.file, "^(.*)/[^/]*$")
    if folder == "" then folder = "/" end
    local here = ctx.exec{ argv = { "df", "-Pk", folder or "." }, timeout = 60, reads = true }
    local free = here.ok and tonumber(string.match(here.stdout, "\n%S+%s+%d+%s+%d+%s+(%d+)"))
    if not free then return ctx.fail("quorate could not read the free disk space in " .. (folder or "the working directory") .. ": " .. tostring(here.message or here.stdout)) end
    if free < need + need // 10 + 1024 then
      return ctx.fail((folder or "the working directory") .. " has " .. free .. " KiB free. The swarm folder of " .. with.node .. " needs " .. need .. " KiB, plus a reserve of 10 % and 1 MiB")
    end
    return {}
  end,
}
