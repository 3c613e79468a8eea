return wait {
  summary = "makes sure that the swarm does not have two leaders",
  needs = { "swarm" },
  title = "Make sure that there is one swarm",
  wait_for = "not state.swarm.split",
  every = "1s",
  timeout = "5s",
  message = "${{ swarm.problem_summary(state.swarm) }}",
}
