return wait {
  summary = "makes sure that a new cluster can be forced on a manager, unless the swarm has its quorum again",
  inputs = { node = { type = "node", required = true, description = "the manager" } },
  needs = { "swarm" },
  title = "Check the survivor: ${{ swarm.describe_engine(state.swarm, with.node) }}",
  wait_for = "state.swarm.quorum.held or state.swarm.engines[with.node].control",
  every = "2s",
  timeout = "10s",
  message = "${{ swarm.describe_engine(state.swarm, with.node) }}",
}
