-- Write a backup of UCP to a file: `docker/ucp backup > FILE` on a manager, without -t and with --log-driver none
-- (https://docs.mirantis.com/mke/3.8/cli-ref/mke-cli-backup.html).
-- Up to UCP 3.1, the tool needs --id, and stops UCP on the tool's node during the backup. From UCP 3.2 on, the tool needs --no-passphrase. products/lib.lua
-- lists the sources (backup_stops). quorate does not encrypt the backup, because every user of the machine could read a passphrase among the tool's arguments
-- (proc(5)). Only the owner of the file can read the backup. Encrypt the file before you store it elsewhere.
-- After a crash, quorate writes the backup again. It replaces an old file only after it has read the new file to its end.

local docker, products = library "docker", library "products"

local function stops(with, u) return products.value(products.ucp.backup_stops, lib.image_version(with.image) or (u and u.version)) end

-- The tool's options for its version; nil and the reason if the version is not known.
local function options(ctx, with, u)
  local old = stops(with)
  if old == nil then
    return nil, "the tag of " .. with.image .. " is not a version, but the tool's options depend on its version. Use an image such as docker/ucp:3.2.5"
  end
  if not old then return list{ "--no-passphrase" } end
  return list{ "--id", with.id or u.id or ucp.instance_id(ctx, with.node, with.image, u) }
end

return action {
  summary  = "Write a backup of UCP to a file",
  describe = "save a backup of UCP on ${node} to ${file}",
  timeout  = "5h", -- above the 4 h after which `run` stops the tool
  inputs   = { node = { type = "node", required = true, description = "a manager that has UCP" },
               image = { type = "image", required = true, description = "UCP's tool in the installed version, such as docker/ucp:3.2.5" },
               file = { type = "path", required = true, description = "path of the new tar file, which is not encrypted" },
               id = { type = "string", description = "UCP's ID, for versions up to 3.1; default: the ID of the installed UCP" },
               options = { type = "map", description = "more options of the tool, such as { debug: true }" },
               args = { type = "list", items = "string", description = "more arguments of the tool, such as [--debug]" } },
  outputs  = { file = { type = "path", description = "path of the backup" } },
  needs    = { "swarm" },
  changes  = { "ucp" },
  on_unknown = "again",
  settle   = "2m",

  effect = products.tool_effect(function(state, with)
    local u, m = state.ucp, state.ucp.managers[with.node]
    if not lib.installed(u) or not m or m.kv == "absent" or not lib.can_manage(state.swarm, with.node) then return false end
    return { file = with.file }
  end),

  outcomes = {
    fails = function(state, with)
      local u, m = state.ucp, state.ucp.managers[with.node]
      if not m or m.kv ~= "running" or not lib.can_manage(state.swarm, with.node) then return false end
      if stops(with, u) == false then return false end
      lib.set_manager(u, with.node, "stopped", "silent", m.version)
      lib.recount(u)
    end,
  },
  outcome_texts = { fails = "fails, and leaves UCP stopped on that manager (up to 3.1)" },

  images = function(_, with) return { [with.node] = with.image } end,

  run = function(ctx, with)
    local u, node, part = ucp.observe(ctx), with.node, docker.part(ctx, with.file)
    local m = u.managers[node]
    if not m or not m.answers or m.kv == "absent" then
      return ctx.fail(node .. ": UCP cannot be backed up from this node, because it is not a manager that answers and has UCP (" .. ucp.picture(u) .. ")")
    end
    local tag = lib.image_version(with.image)
    if tag and m.version and tag ~= m.version then
      return ctx.fail(node .. ": UCP has version " .. m.version .. ", but the image is " .. with.image .. ". Use the image of the installed version")
    end
    local argv, why = options(ctx, with, u)
    if not argv then return ctx.fail(node .. ": " .. why) end
    local crashed = not (u.quorum.held and u.auth.held) and products.value(products.ucp.backup_after_crash, tag or m.version) == false
    local r = ucp.run_tool(ctx, { command = "backup", node = node, image = with.image, argv = argv, with = with, seen = u, stdout = part,
      quiet = true,
      timeout = 4 * 3600, advice = with.file .. " was not changed" ..
        (crashed and ". From UCP 3.2 on, a backup without a quorum is not guaranteed. Start the missing managers, or restore an older backup" or "") })
    local address = ctx.nodes[node].address
    local info = ctx.docker(node):get("/info", { timeout = 30 })
    local cluster = info.ok and info.body.Swarm and info.body.Swarm.Cluster and info.body.Swarm.Cluster.ID or nil
    local kept, problem = docker.keep(ctx, part, with.file, { kind = "ucp", version = tag or m.version, cluster_id = cluster, node = node, address = address,
                                                              created = ctx.now(), passphrase = false }, r.sha256)
    if not kept then return ctx.fail("the tool wrote a backup, but quorate could not check or rename it: " .. tostring(problem)) end
    return { file = with.file }
  end,
}
