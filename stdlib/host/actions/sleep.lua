return action {
  summary = "Wait for a time. The short form is the step `sleep`",
  describe = "sleep ${duration}",
  inputs = { duration = { type = "duration", required = true, description = "how long to wait" } },
  on_unknown = "again",
  effect = function() end,
  run = function(ctx, with)
    ctx.sleep(lib.seconds(with.duration))
  end,
}
