return wait {
  summary = "waits until DTR has its quorum, and every replica is healthy",
  needs = { "dtr" },
  title = "Wait until DTR has its quorum, and every replica is healthy",
  wait_for = "state.dtr.quorum.held and count(dtr.unhealthy_replicas(state.dtr)) == 0",
  every = "3s",
  timeout = "3m",
  message = "Waiting until DTR is healthy and has its quorum (${{ state.dtr.quorum.healthy }} of " ..
    "${{ state.dtr.quorum.voters }} replicas are healthy).",
}
