return wait {
  summary = "waits until every manager names the same leader, and the leader reaches them",
  needs = { "swarm" },
  title = "Make sure that every manager names the same leader",
  wait_for = "swarm.managers_agree(state.swarm)",
  every = "2s",
  timeout = "1m",
  message = "Waiting until every manager names the same leader.",
}
