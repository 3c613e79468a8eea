return wait {
  summary = "waits until a person has started an empty machine with the name of a lost node",
  inputs = { name = { type = "string", required = true, description = "the name of the node" } },
  needs = { "swarm" },
  title = "Wait for an empty machine in place of ${{ with.name }}",
  wait_for = "swarm.can_join(state.swarm, with.name)",
  effect = { swarm = "${{ swarm.after_machine_ready(state.swarm, with.name) }}" },
  every = "3s",
  timeout = "1m",
  message = "Start a machine that replaces ${{ with.name }}. Its Docker engine must not be in a swarm.",
}
