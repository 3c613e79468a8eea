return wait {
  summary = "waits until the other managers can keep the quorums of the swarm and of UCP",
  inputs = { except = { type = "list", items = "string", required = true, description = "the managers that do not count" } },
  needs = { "swarm", "ucp" },
  title = "Make sure that the other managers are healthy",
  wait_for = 'ucp.other_managers_problem(state.ucp, state.swarm, with.except) == ""',
  every = "5s",
  timeout = "2m",
  message = "Waiting, because ${{ ucp.other_managers_problem(state.ucp, state.swarm, with.except) }}.",
}
