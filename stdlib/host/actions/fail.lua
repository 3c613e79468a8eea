return action {
  summary = "Fail with a message. The short form is the step `fail`",
  describe = "fail: ${message}",
  inputs = { message = { type = "string", required = true, description = "the reason" } },
  on_unknown = "again",
  effect = function(_, with)
    return false, tostring(with.message)
  end,
  run = function(ctx, with)
    ctx.fail(tostring(with.message))
  end,
}
