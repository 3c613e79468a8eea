-- A restored manager has its labels at once, so its services start even if their volumes are gone. Docker creates empty ones.
-- The folder of a volume keeps the time of its creation, because the data is in a subfolder.

local control, task_data, text = library "swarm/engine_control", library "swarm/task_data", library "common/text"

-- Arguments: ROOT REFERENCE. The exchange of the swarm folder has renamed the reference.
local new_script = [[
cd "$1/volumes" && since=$(stat -c %Z "$2") || exit
stat -c '%Y %n' -- * | awk -v since="$since" '$1 >= since { print $2 }'
]]

return action {
  summary  = "Name the services that have started on a new volume since this run has restored the swarm folder of their node",
  describe = "look for services with empty volumes on ${node}",
  timeout  = "2m",
  inputs   = { node = { type = "node", required = true, description = "the restored manager" } },
  outputs  = { kept = { type = "string", description = "a line for each such service" } },
  changes  = list{},
  on_unknown = "again",

  effect = function() return { kept = "" } end,

  run = function(ctx, with)
    local info, tasks = ctx.docker(with.node):get("/info", { timeout = 10 }), task_data.read(ctx, with.node)
    local root = info.ok and info.body.DockerRootDir
    local argv = root and list{ "sh", "-c", new_script, "quorate", root, control.unpacked(ctx, root) .. ".before" }
    local new = argv and ctx.exec{ argv = argv, on = with.node, timeout = 30, reads = true }
    if not (new and new.ok and tasks) then
      return { kept = "quorate could not check whether services on " .. with.node .. " have started with empty volumes" }
    end
    local sentences = map(tasks, function(task)
      local names = filter(task.named_volumes, function(name) return contains(lines(new.stdout), name) end)
      return names[1] and task.service .. " has started on " .. with.node .. " WITHOUT ITS DATA, with the new " ..
        text.plural(#names, "volume ", "volumes ") .. text.names(names) .. ". If it needs the data, scale it to 0, and " ..
        "restore the data there" or ""
    end)
    return { kept = table.concat(unique(filter(sentences, function(sentence) return sentence ~= "" end)), "\n") }
  end,
}
