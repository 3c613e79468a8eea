runbook: shop/facts
version: 1.0.0
title: Print facts of the cluster state
state: { swarm: { probe: swarm.cluster } }
steps:
  - id: tell
    command:
      - echo
      - "${{ state.swarm.quorum.voters }} voters, held: ${{ state.swarm.quorum.held }}"
      - "${{ count(state.swarm.engines, function(e) return e.answers end) }} of ${{ count(state.swarm.engines) }} engines answer"
      - "${{ count(state.swarm.services) }} services"
      - "${{ site.nodes.node1 and site.nodes.node1.address or site.nodes.till.labels.floor }}"
