-- Pack the swarm folder of a node into a tar.gz file on this machine. The node's engine must be stopped.
-- swarm/restore needs the address and the engine version of the node, so the manifest FILE.json records both.
-- The restore of an autolocked swarm also needs the unlock key (https://docs.docker.com/engine/swarm/admin_guide/).
-- Store this key separately (docker swarm unlock-key -q). quorate reads the whole new archive before it replaces the old backup.

local docker, control, former_backup = library "docker", library "swarm/engine_control", library "swarm/former_backup"

return action {
  summary  = "Pack a node's swarm folder into a file on this machine; the engine must be stopped",
  describe = "pack the swarm folder of ${node} into ${file}",
  timeout  = "35m",
  inputs   = { node = { type = "node", required = true, description = "node that has the folder; its engine must be stopped" },
               file = { type = "path", required = true, description = "path of the new tar.gz; it contains keys and is not encrypted" },
               root = { type = "string", required = true, description = "DockerRootDir of the node's engine" },
               engine = { type = "string", required = true, description = "version of the node's engine" },
               address = { type = "string", required = true, description = "address of the node in the swarm" },
               cluster_id = { type = "string", default = "", description = "ID of the swarm" },
               origin = { type = "map", default = {}, description = "more facts for the manifest, from swarm.backup_origin" },
               autolock = { type = "boolean", default = false, description = "whether the unlock key is needed for a restore" } },
  outputs  = { file = { type = "path", description = "path of the archive" },
               kept = { type = "string", description = "names the former file, if it was a link or belonged to another swarm" } },
  changes  = list{},
  on_unknown = "again",
  settle   = "1s",

  effect = function(state, with)
    local e = state.swarm and state.swarm.engines[with.node]
    if e and e.answers then return false, "the engine of this node still runs" end
    return { file = with.file, kept = "" }
  end,

  outcomes = {
    started = function(state, with)
      local e = state.swarm and state.swarm.engines[with.node]
      if not e or e.answers then return false end
      control.started(state, with)
    end,
  },
  outcome_texts = { started = "fails, because the engine was started meanwhile" },

  -- The state of the swarm does not show whether the archive was written, so the action always runs again.
  done = function() return false end,

  run = function(ctx, with)
    local node, part = with.node, docker.part(ctx, with.file)
    if with.root == "" then return ctx.fail(node .. ": the data folder of its engine (DockerRootDir) is not known") end
    local timer = control.check_timer(ctx, node)
    local made, state, why
    control.renewing(ctx, timer, function()
      state, why = control.await_stopped(ctx, node, with.root, nil, 60, true)
      if state ~= "stopped" then return end
      made = ctx.exec{ argv = { "tar", "-C", with.root, "-czf", "-", "swarm" }, on = node, stdout = part, timeout = 1800 }
      state, why = control.await_stopped(ctx, node, with.root, nil, 20, true)
    end)
    if not made then
      return ctx.fail(node .. (state == "runs" and ": its engine runs. Stop it first, because an archive of a folder in use may be inconsistent" or
        ": quorate could not confirm that its engine has stopped") .. " (" .. tostring(why) .. ")")
    end
    local now = timer and control.renew(ctx, timer, control.lease)
    if not made.ok then
      return ctx.fail(node .. ": tar of " .. with.root .. "/swarm failed: " .. tostring(made.message) .. ". " .. with.file .. " was not changed")
    end
    -- The state `fired` of the timer is final. So if the timer is armed now, it has not started the engine while the folder was packed.
    if state ~= "stopped" or (timer and now ~= "armed" and now ~= "dead") then
      return ctx.fail(node .. ": its engine " .. ((state == "runs" or now == "fired") and "was" or "may have been") .. " started while its folder was packed (" ..
        tostring(why or now == "fired" and "by the timer, because quorate did not renew it in time" or "quorate could not read the state of its timer") .. "). The archive was deleted, and " .. with.file .. " was not changed")
    end
    local cluster_id = with.cluster_id ~= "" and with.cluster_id or docker.read_archive(ctx, part).cluster_id or ""
    local former, problem = former_backup.keep(ctx, with.file, cluster_id)
    if not former then
      return ctx.fail(with.file .. " is not a backup of this swarm, and quorate could not rename it: " .. problem)
    end
    if former ~= "" then ctx.log("quorate keeps " .. former) end
    local origin = with.origin or {}
    local is_saved, reason = docker.keep(ctx, part, with.file, {
      kind = "swarm", version = with.engine, engine = with.engine, node = node, address = with.address, cluster_id = cluster_id,
      autolock = with.autolock, created = ctx.now(), engine_id = origin.engine_id, services = origin.services,
      volumes = origin.volumes, machines = origin.machines }, made.sha256)
    if not is_saved then
      return ctx.fail("quorate wrote the archive, but could not save it as " .. with.file .. ": " .. tostring(reason))
    end
    return { file = with.file, kept = former }
  end,
}
