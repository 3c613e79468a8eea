-- Delete the contents of the swarm folder of an engine that is in no swarm. An inactive engine can still have old state there,
-- for example after a failed start, and it refuses `docker swarm leave` (seen on Docker Engine 20.10.24). The folder itself
-- stays, as it does when an engine leaves (clearPersistentState in
-- https://github.com/moby/moby/blob/v20.10.24/daemon/cluster/utils.go). An engine that does not use its disk yet is restarted.

return action {
  summary  = "Delete the old swarm state of an engine that is in no swarm",
  describe = "delete the contents of the swarm folder of ${node}",
  timeout  = "10m",
  inputs   = { node = { type = "node", required = true, description = "node that has the folder" } },
  changes  = { "swarm" },
  targets  = { "node" },
  destroys = "the old swarm state on the node's disk",
  losses   = { { text = "the old swarm state on the disk of ${node}" } },
  on_unknown = "check",
  membership = "swarm",

  effect = function(state, with)
    local e = state.swarm.engines[with.node]
    if not e or not e.answers or e.local_state ~= "inactive" then return false, "its engine does not answer, or is in a swarm" end
    if not lib.decides(state.swarm) then return false, lib.refusal(state.swarm) end
    e.swarm_dir, e.cert_expires, e.joined_through, e.addresses = "empty", nil, nil, nil
    e.startup, e.is_folder_unused = nil, nil
  end,

  done = function(state, with)
    local e = state.swarm.engines[with.node]
    if not e or not e.answers or e.swarm_dir == "unknown" then return "pending" end
    return e.swarm_dir == "empty" and {}
  end,

  preview = function(ctx, with)
    if not (library "swarm/last_probe".engine(with.node) or {}).is_folder_unused then return {} end
    local r = library "swarm/task_data".preview_stop(ctx, with.node)
    r.text = concat(list{ "Restarts its engine, which does not use this disk yet." }, r.text)
    return r
  end,

  run = function(ctx, with)
    local node = with.node
    lib.spokesman(ctx, node) -- fails unless another manager has the state of the swarm
    local answer, its = lib.info(ctx, node, 30)
    if not answer.ok then return lib.fail(ctx, node, "GET /info", answer) end
    if its.LocalNodeState ~= "inactive" then
      return ctx.fail(node .. ": the state of its engine is '" .. tostring(its.LocalNodeState) ..
        "', so quorate does not delete its swarm folder")
    end
    local folder = tostring(answer.body.DockerRootDir) .. "/swarm"
    local files = swarm.read_engine_files(ctx, node, answer.body)
    local found = files.swarm_dir
    if found == "empty" then return {} end
    if found ~= "present" then
      return ctx.fail(node .. ": quorate cannot confirm that " .. folder .. " belongs to this engine, so the folder stays")
    end
    local function clear()
      return ctx.exec{ argv = { "find", folder .. "/", "-mindepth", "1", "-delete" }, on = node, timeout = 120 }
    end
    if files.is_folder_unused then
      local problem = library "swarm/restart".around_outside(ctx, node, answer.body.DockerRootDir, clear)
      return problem and ctx.fail(node .. ": " .. problem) or {}
    end
    local done = clear()
    if not done.ok then return ctx.fail(node .. ": quorate could not empty " .. folder .. ": " .. tostring(done.message)) end
    return {}
  end,
}
