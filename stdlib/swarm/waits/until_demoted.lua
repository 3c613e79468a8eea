return wait {
  summary = "makes sure that a node is not a member of Raft",
  inputs = { name = { type = "string", required = true, description = "the name of the node" } },
  needs = { "swarm" },
  title = "Make sure that ${{ with.name }} does not count for the quorum",
  wait_for = "not swarm.is_member(state.swarm, with.name)",
  every = "2s",
  timeout = "10s",
  message = "The swarm needs ${{ with.name }} for its quorum. Start the other managers, and plan again.",
}
