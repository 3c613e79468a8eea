return wait {
  summary = "waits until the swarm has its quorum",
  needs = { "swarm" },
  title = "Wait until the swarm has its quorum",
  wait_for = "state.swarm.quorum.held",
  every = "2s",
  timeout = "1m",
  message = "No quorum: ${{ state.swarm.quorum.answering }} of ${{ state.swarm.quorum.voters }} managers answer, " ..
    "but ${{ state.swarm.quorum.needed }} are needed. If you can, start the missing managers. " ..
    "This is safer than forcing a new cluster.",
}
