return wait {
  summary = "after a forced cluster, waits until enough machines can take the place of the former managers",
  inputs = { managers = { type = "integer", required = true, description = "the wanted number of managers" } },
  needs = { "swarm" },
  title = "Wait for empty machines in place of ${{ table.concat(swarm.former_managers(state.swarm), ', ') }}. " ..
    "Without them the swarm has ${{ state.swarm.quorum.voters }} of ${{ with.managers }} managers",
  wait_for = "swarm.machines_back(state.swarm, with.managers)",
  effect = { swarm = "${{ swarm.after_machines_back(state.swarm) }}" },
  every = "3s",
  timeout = "1m",
  message = "The swarm has ${{ state.swarm.quorum.voters }} of ${{ with.managers }} managers. " ..
    "Start machines that replace the lost managers. Their Docker engines must not be in a swarm.",
}
