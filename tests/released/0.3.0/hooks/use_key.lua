return action {
  summary = "Pass a secret key to a command",
  inputs = { key = { type = "secret", required = true }, label = { type = "string" } },
  run = function(ctx, with)
    ctx.exec{ argv = { "sh", "-c", "cat > used" }, stdin = with.key }
    return { label = "opened with " .. with.key }
  end,
}
