return action {
  summary = "Start the broker on q1",
  changes = { "queue" },
  attests = function() return { q2 = "it could run a second queue" } end,
  effect = function(state) state.queue.brokers["broker-1"].runs = true end,
  run = function(ctx)
    local ok, why = ctx.write(ctx.site.queue.folder .. "/q1", "running\n")
    if not ok then ctx.fail(why) end
  end,
}
