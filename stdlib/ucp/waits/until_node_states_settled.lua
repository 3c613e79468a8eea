return wait {
  summary = "waits until every node is ready or lost, because the uninstall of UCP waits for every node",
  needs = { "swarm" },
  title = "Wait until the swarm knows which nodes are up",
  wait_for = "ucp.node_states_settled(state.swarm)",
  every = "3s",
  timeout = "2m",
  message = "Waiting until each node is ready or down. If the swarm reports a node as down but its engine answers, " ..
    "the wait continues. In this case, restart that engine.",
}
