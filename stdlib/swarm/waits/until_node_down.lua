return wait {
  summary = "waits until the swarm reports a node as down, or has no record of it",
  inputs = {
    name = { type = "string", required = true, description = "the name of the node, for messages" },
    node_id = { type = "string", required = true, description = "the ID of its record" },
  },
  needs = { "swarm" },
  title = "Wait until the swarm has noticed that ${{ with.name }} is down",
  wait_for = "swarm.is_down(state.swarm, with.node_id)",
  effect = { swarm = "${{ swarm.after_node_down(state.swarm, with.node_id) }}" },
  every = "2s",
  timeout = "90s",
  message = "Waiting until the swarm reports the old node ${{ with.name }} as down.",
}
