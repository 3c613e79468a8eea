# yaml-language-server: $schema=runbook.schema.json
runbook: swarm/start-containers
version: 1.0.0
title: Start the standalone containers that have missed their overlay network
description: |
  An engine starts a container with a restart policy only once. If no manager works at this moment,
  a container in an overlay network stays down. The runbook starts these containers, unless a
  running container has one of their volumes.

state:
  swarm: { probe: swarm.cluster }

preconditions:
  - id: swarm-quorum
    check: state.swarm.quorum.held and not state.swarm.split
    message: ${{ swarm.problem_summary(state.swarm) }}.
    fix: ${{ swarm.repair_fix(state.swarm) }}
  - id: nothing-to-start
    check: count(swarm.startable_containers(state.swarm)) > 0
    message: >-
      quorate found no container that it can start. To see all that have failed:
      ${{ suggest('diagnose') }}

steps:
  - id: start
    title: Start the container ${{ item.name }} on ${{ item.on }}
    for_each: ${{ swarm.startable_containers(state.swarm) }}
    uses: swarm.start_container
    with: { node: "${{ item.on }}", id: "${{ item.container }}", name: "${{ item.name }}" }
