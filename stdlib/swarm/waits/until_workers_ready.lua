return wait {
  summary = "waits until every node whose engine answers is ready, except former managers",
  needs = { "swarm" },
  title = "Wait until the nodes are ready",
  wait_for = "swarm.has_quorum(state.swarm) and swarm.workers_ready(state.swarm)",
  effect = { swarm = "${{ swarm.after_workers_ready(state.swarm) }}" },
  every = "2s",
  timeout = "1m",
  message = "Waiting until every node whose engine answers has connected to the managers.",
}
