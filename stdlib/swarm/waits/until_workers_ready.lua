return wait {
  summary = "waits until every node whose engine answers is ready, except former managers",
  needs = { "swarm" },
  title = "Wait until the nodes are ready",
  wait_for = "swarm.has_quorum(state.swarm) and swarm.workers_ready(state.swarm)",
  effect = { swarm = "${{ swarm.after_workers_ready(state.swarm) }}" },
  every = "2s",
  timeout = "2m", -- a worker picks among its old managers at random, with pauses of up to 8 s
  message = "Waiting until every node whose engine answers has connected to the managers.",
}
