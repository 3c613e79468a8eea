# yaml-language-server: $schema=runbook.schema.json
runbook: swarm/export-objects
version: 1.0.0
title: Export the objects of a swarm to a file
description: |
  Write the networks, configs and services of a swarm, and the names and labels of its secrets, to a
  JSON file with sorted keys. Keep this file in git. swarm/recreate-objects creates the objects
  again, on this swarm or another one. The contents of secrets cannot be read from a swarm, so store
  them elsewhere. The file contains the environment and the arguments of the services, which may
  include passwords. The file omits the objects of UCP and DTR, because a restore of UCP and DTR
  creates them again.
source:
  document: disaster-recovery
  section: Recreate objects within Orchestrators that Docker Enterprise supports
routine: true

inputs:
  file:
    type: path
    required: true
    description: The JSON file to write

state:
  swarm: { probe: swarm.cluster }

preconditions:
  - id: one-swarm
    check: not state.swarm.split
    message: ${{ swarm.problem_summary(state.swarm) }}
  - id: swarm-quorum
    check: state.swarm.quorum.held
    message: ${{ swarm.quorum_problem(state.swarm) }}.
    fix: ${{ swarm.repair_fix(state.swarm) }}

steps:
  - id: export
    title: Write the services, networks, configs and names of secrets to ${{ inputs.file }}
    note: "Services in the swarm: ${{ count(state.swarm.services) }}"
    uses: swarm.export
    with: { file: "${{ inputs.file }}" }
