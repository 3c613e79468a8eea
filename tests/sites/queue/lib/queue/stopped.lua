return finding {
  summary = "No broker runs",
  severity = "fault",
  needs = { "queue" },
  when = function(state)
    if any(state.queue.brokers, "runs") then return nil end
    return list{ { what = "No broker of the queue runs", fix = { runbook = "queue/start" } } }
  end,
}
