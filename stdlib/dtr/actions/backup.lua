-- Write the metadata of DTR to a file: `docker/dtr backup --existing-replica-id A > FILE`, without -t and with --log-driver none.
-- The replica must be healthy. The backup does not contain users, the vulnerability database or the contents of images
-- (https://docs.mirantis.com/containers/v2.1/dockeree-products/dtr/dtr-admin/disaster-recovery/create-a-backup.html).
-- After a crash, quorate writes the backup again. It replaces an old file only after it has read the new file to its end.

local docker, products = library "docker", library "products"

return action {
  summary  = "Write a backup of DTR's metadata to a file",
  describe = "save a backup of DTR to ${file}",
  timeout  = "5h", -- above the 4 h after which `run` stops the tool
  inputs   = { existing_replica = { type = "string", required = true, description = "ID of a healthy replica; use the same replica for each backup" },
               file = { type = "path", required = true, description = "path of the new tar file, which is not encrypted" },
               offline = { type = "boolean", default = false, description = "stop the database during the backup, for a consistent dump" },
               image = { type = "image", description = "DTR's tool, such as docker/dtr:2.6.4; default: the image of the running version" },
               options = { type = "map", description = "more options of the tool, such as { debug: true }" },
               args = { type = "list", items = "string", description = "more arguments of the tool, such as [--debug]" },
               on = { type = "node", description = "node on which the tool runs; default: the node of the existing replica" } },
  outputs  = { file = { type = "path", description = "path of the backup" } },
  changes  = list{},
  on_unknown = "again",

  effect = products.tool_effect(function(state, with, before)
    local d = lib.was(state, before)
    local r = d and d.replicas[with.existing_replica]
    if r and r.health ~= "healthy" then return false end
    return { file = with.file }
  end),

  images = lib.images,

  run = function(ctx, with)
    local d, id, part = dtr.observe(ctx), with.existing_replica, docker.part(ctx, with.file)
    local r = d.replicas[id]
    if not r or r.health ~= "healthy" then
      local healthy = dtr.healthy_replicas(d)[1]
      return ctx.fail("the replica " .. id .. " is " .. (r and r.health .. (r.why and " (" .. r.why .. ")" or "") or "missing") ..
        (healthy and ". Use a healthy replica for the backup: " .. healthy.id or
          ". No replica is healthy, so repair DTR first: " .. suggest{ runbook = "dtr/emergency-repair" }))
    end
    local made = dtr.run_tool(ctx, { command = "backup", via = id, on = with.on, image = with.image, with = with, seen = d, stdout = part,
      quiet = true, timeout = 4 * 3600,
      argv = lib.options(list{ "--existing-replica-id", id }, { ["offline-backup"] = with.offline == true }),
      advice = with.file .. " was not changed." })
    local archive = ctx.archive(part)
    local version = archive.ok and products.release(docker.dtr_version(archive))
    if not version then
      return ctx.fail("the output of the tool is not a backup of DTR: " .. tostring(archive.ok and "its first entry is " .. tostring(archive.first) or archive.message))
    end
    local kept, why = docker.keep(ctx, part, with.file, { kind = "dtr", version = version, node = r.node, address = r.address, created = ctx.now(),
      replica = id, http_port = r.http_port, https_port = r.port }, made.sha256)
    if not kept then return ctx.fail("the tool wrote a backup, but quorate could not check or rename it: " .. tostring(why)) end
    return { file = with.file }
  end,
}
