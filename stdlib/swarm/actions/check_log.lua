-- swarm.cut_log repeats this check. A runbook checks first, because stopping the engine also stops the containers that still run.

local log_file = library "swarm/log_file"

return action {
  summary  = "Make sure that a manager's Raft log ends with the incomplete record that the error of its engine names",
  describe = "check that only the last record of the Raft log of ${node} is damaged",
  timeout  = "5m",
  inputs   = { node = { type = "node", required = true, description = "node that has the log" },
               root = { type = "string", required = true, description = "DockerRootDir of the node's engine" },
               error = { type = "string", required = true, description = "error of the node's engine" } },
  outputs  = { error = { type = "string", description = "the error that was checked. A stopped engine does not report it" } },
  changes  = list{},
  on_unknown = "again",

  effect = function(_, with) return { error = with.error } end,

  run = function(ctx, with)
    local done = log_file.check(ctx, with.node, with.error, with.root .. "/swarm")
    if done.ok then return { error = with.error } end
    return ctx.fail(with.node .. ": quorate does not cut the Raft log (" .. tostring(done.message) .. "). " ..
      "If the log has changed since the engine started, restart the engine. Otherwise, restore a backup: " ..
      suggest{ runbook = "swarm/restore", inputs = { file = "FILE" } })
  end,
}
