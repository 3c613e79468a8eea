-- A restored manager starts its tasks before anybody can stop them.

local blocks, control = library "app/blocks", library "swarm/engine_control"

-- A backup without a manifest still has the tasks of its own node. This finds each Mount of the type VOLUME
-- (api/types.proto of https://github.com/moby/swarmkit/tree/3e72cb64da35).
local tasks_script = [[
LC_ALL=C grep -zaoP '(?s)\x08\x01\x12.\K\w[\w.-]*(?=\x1a./)' "$1/worker/tasks.db" | sort -zu | tr '\0' '\n'
]]

local function read_own_volumes(ctx, with)
  local argv = { "sh", "-c", tasks_script, "sh", control.unpacked(ctx, with.root) }
  local got = ctx.exec { argv = argv, on = with.node, reads = true }
  local stacks, volumes = keys(blocks.list_covered(ctx)), list{}
  for _, name in ipairs(got.ok and lines(got.stdout) or {}) do
    local own = filter(stacks, function(stack) return string.sub(name, 1, #stack + 1) == stack .. "_" end)
    volumes[#volumes + 1] = own[1] and { stack = own[#own], name = name }
  end
  return volumes
end

return action {
  summary = "Keep the services that a cluster of the system app covers from starting on the empty volumes of a restored manager",
  describe = "block the missing volumes on ${node} that app/restore can fill",
  timeout = "5m",
  inputs = { node = { type = "node", required = true, description = "the machine with the unpacked backup" },
             root = { type = "string", required = true, description = "DockerRootDir of its engine" },
             volumes = { type = "list", description = "from the manifest of the backup" } },
  outputs = { kept = { type = "string", description = "a line for each such stack" } },
  changes = list{},
  on_unknown = "again",

  effect = function() return { kept = "" } end,

  run = function(ctx, with)
    if not next(blocks.list_covered(ctx)) then return { kept = "" } end
    local volumes = with.volumes or read_own_volumes(ctx, with)
    return { kept = table.concat(blocks.create_covered(ctx, blocks.reach_engine(ctx, with.node), with.node, volumes), "\n") }
  end,
}
