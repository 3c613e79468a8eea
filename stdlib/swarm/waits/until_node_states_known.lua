return wait {
  summary = "after a forced cluster, waits until every node is ready or down",
  needs = { "swarm" },
  title = "Wait until the swarm knows which nodes are up",
  wait_for = "swarm.node_states_known(state.swarm)",
  effect = { swarm = "${{ swarm.after_node_states_known(state.swarm) }}" },
  every = "3s",
  timeout = "2m",
  message = "Waiting until every node is ready or down. After a new cluster is forced, the nodes need about half a minute.",
}
