return wait {
  summary = "waits until UCP is healthy on every manager. The plan assumes this only if the step has an `effect`",
  needs = { "ucp" },
  title = "Wait until UCP is healthy on every manager",
  wait_for = 'ucp.problem_summary(state.ucp) == ""',
  every = "10s",
  timeout = "15m",
  message = "Waiting until UCP is healthy on every manager. ${{ ucp.problem_summary(state.ucp) }}",
}
