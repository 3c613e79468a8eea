return wait {
  summary = "waits until UCP has its quorum, and reports that it is healthy on one manager",
  inputs = { node = { type = "node", required = true, description = "the manager" } },
  needs = { "ucp" },
  title = "Wait until UCP on ${{ with.node }} is healthy again",
  wait_for = 'not ucp.has_lost_quorum(state.ucp) and state.ucp.managers[with.node].ping == "healthy"',
  every = "5s",
  timeout = "5m",
  message = "Waiting until UCP on ${{ with.node }} is healthy again: ${{ ucp.problem_summary(state.ucp) }}",
}
