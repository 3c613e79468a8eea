# yaml-language-server: $schema=runbook.schema.json
runbook: dtr/add-replica
version: 1.0.0
title: Join one new replica, and wait until it is healthy
helper: true

inputs:
  node: { type: node, required: true, description: The node that gets the replica }
  image: { type: image, description: The image of DTR's tool }
  options: { type: map, default: {}, description: Additional options for the tool }

state:
  swarm: { probe: swarm.cluster }
  dtr: { probe: dtr.cluster }

steps:
  # Beside an unhealthy replica, the new one could join the smaller side of a network cut.
  - id: replica
    title: Join a new replica on ${{ inputs.node }}
    if: swarm.quorum() and state.dtr.quorum.held and count(dtr.unhealthy_replicas(state.dtr)) == 0
    unless: dtr.has_replica(state.dtr, inputs.node)
    uses: dtr.join
    with:
      node: ${{ inputs.node }}
      existing_replica: ${{ dtr.best_healthy_replica(state.dtr).id }}
      image: ${{ inputs.image }}
      options: ${{ inputs.options }}

  - { id: ready, uses: dtr.until_replicas_healthy }
