runbook: queue/start
version: 1.0.0
title: Start the queue
hooks:
  - { file: queue/cluster.lua, allow: ["file.read:state", "http:127.0.0.1:1"] }
  - { file: queue/start.lua, allow: ["file.write:state"] }
state:
  queue: { probe: queue.cluster }
preconditions:
  - check: not any(state.queue.brokers, "runs")
    message: A broker runs already.
steps:
  - { id: start, uses: queue.start }
