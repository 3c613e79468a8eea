return probe {
  summary = "The brokers of the queue",
  schema = { type = "map", keys = { brokers = { type = "map", required = true } } },
  run = function(ctx)
    local queue = ctx.site.queue
    if not queue.password then ctx.fail("no password") end
    local other = ctx.http{ url = "http://" .. ctx.nodes.q2.address .. ":" .. queue.port .. "/" }
    return { brokers = {
      ["broker-1"] = { name = "q1", runs = ctx.text(queue.folder .. "/q1") == "running\n" },
      ["broker-2"] = { name = "q2", runs = other.ok },
    } }
  end,
}
