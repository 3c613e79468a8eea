# yaml-language-server: $schema=runbook.schema.json
runbook: swarm/remove-leftovers
version: 1.0.0
title: Remove what an interrupted run has left on the machines
description: |
  A recovery that is killed can leave an edited Raft log, a decrypted key or an incomplete copy of
  a swarm folder. This runbook needs no journal of that run. It puts the original log and the
  encrypted key back, and deletes incomplete copies. Complete copies stay. It also ends the
  forwarding of addresses that no manager advertises any more.

inputs:
  nodes:
    type: list
    items: node
    default: ${{ swarm.nodes_with_leftovers(state.swarm) }}
    description: The nodes with such files
  stop_engine:
    type: list
    items: string
    default: [systemctl, stop, docker.socket, docker]
    description: >-
      The command that stops an engine with a decrypted key. The command runs on the node. If one of
      its words contains {node}, it runs on this machine instead
  start_engine:
    type: list
    items: string
    default: [systemctl, start, docker]
    description: The command that starts this engine again, in the same form

state: { swarm: { probe: swarm.cluster } }

vars:
  containers: ${{ swarm.running_containers(state.swarm, inputs.nodes) }}

preconditions:
  - id: nothing-to-remove
    check: >-
      count(swarm.leftover_items(state.swarm, inputs.nodes)) > 0
      or count(swarm.needless_forwarders(state.swarm)) > 0
    message: "quorate found nothing to remove. To find other faults: ${{ suggest('diagnose') }}"

steps:
  - id: nodes
    title: Clean up ${{ item.name }}
    for_each: ${{ swarm.leftover_items(state.swarm, inputs.nodes) }}
    steps:
      - id: files
        title: Put the original files of ${{ item.name }} back, and delete incomplete copies
        uses: swarm.remove_leftovers
        with: { node: "${{ item.name }}", root: "${{ item.root }}" }
      - id: key
        title: Encrypt the key of ${{ item.name }} again
        note: Without a leader, its engine restarts and is locked
        if: item.is_decrypted
        uses: swarm.encrypt_key
        with:
          node: ${{ item.name }}
          root: ${{ item.root }}
          stop_command: ${{ inputs.stop_engine }}
          start_command: ${{ inputs.start_engine }}

  - id: forwarding
    title: End the forwarding of the old addresses
    if: count(swarm.needless_forwarders(state.swarm)) > 0
    uses: swarm.forward_addresses
    with: { nodes: "${{ swarm.needless_forwarders(state.swarm) }}", moves: [] }

  - id: containers
    title: Revive ${{ swarm.describe_containers(vars.containers) }}, if down or disconnected
    if: count(vars.containers) > 0
    uses: swarm.restore_containers
    with: { before: "${{ vars.containers }}" }
    on_failure: continue

postconditions:
  - id: containers-back
    check: swarm.describe_lost_containers(state.swarm, vars.containers) == ""
    message: ${{ swarm.describe_lost_containers(state.swarm, vars.containers) }}
