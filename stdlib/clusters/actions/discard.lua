local name = ...
local losses = library "clusters/losses"

return action {
  summary = "Give up the present data of all members, before a restore",
  description = "Use this step before the first fence of a restore. Each member with data needs --discard. The rules then let " ..
    "the restored member lead, although it has gone back in time. If `loss` comes from an earlier step, the run asks at this " ..
    "step. Otherwise, the plan asks. The step itself changes nothing.",
  describe = "give up the present data of " .. name,
  inputs = { loss = { type = "string", default = "all writes since the backup", description = "what the restore loses" } },
  outputs = {
    later_loss = { type = "string", description = "`loss`, for the end of a run that can have changed the data" },
  },
  destroys = "the writes that the restored data lacks",
  losses = { { text = "${loss}" } },
  discards = function(state, with) return losses.restore_discards(state[name], with.loss) end,
  needs = { name },
  changes = { name },
  on_unknown = "again",
  effect = function(state) state[name].is_discarded = true end,
  run = function(_, with)
    return { later_loss = type(with.loss) == "string" and trim(with.loss) or "" }
  end,
}
