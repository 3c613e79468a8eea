# yaml-language-server: $schema=runbook.schema.json
runbook: swarm/rebuild
version: 1.0.0
title: Rebuild a swarm whose managers run, but elect no leader
description: |
  This runbook is the last resort if a majority of the managers answers, but has no leader. First
  check the network, the disks and the clocks of the managers, and restart their engines.
  One manager keeps its state. The runbook copies the swarm folders of the other managers, and
  clears them, so that these managers cannot form a second swarm. Then it runs swarm/recover-quorum,
  which forces a new cluster and joins them again. You lose changes that the survivor has missed.

inputs:
  survivor:
    type: node
    default: ${{ swarm.best_survivor(state.swarm) }}
    description: The manager that keeps its state
  autolock:
    type: string
    enum: ["on", "off", unknown]
    default: unknown
    description: Whether the swarm is autolocked. Only needed if quorate cannot detect autolock
  keep_last_changes:
    type: boolean
    default: true
    description: >-
      Keep the last entries of the survivor's Raft log, which Docker would drop. They can include
      a change whose command has failed during the outage, but no unconfirmed removal
  data_path_addr:
    type: map
    keys: node
    default: ${{ swarm.data_path_addresses(state.swarm) }}
    description: >-
      The address or network interface that each node uses for container traffic, such as
      {node2: eth1}. By default, each node keeps its address if quorate can read this address

state:
  swarm: { probe: swarm.cluster }

vars:
  containers: ${{ swarm.running_containers(state.swarm) }}

preconditions:
  - id: no-election
    check: swarm.obstacle_to_rebuild(state.swarm) == ""
    message: ${{ swarm.obstacle_to_rebuild(state.swarm) }}.
  - id: survivor
    check: swarm.is_member(state.swarm, inputs.survivor)
    message: ${{ inputs.survivor }} is not a manager that answers.
    fix:
      runbook: swarm/rebuild
      inputs: { survivor: "${{ swarm.best_survivor(state.swarm) }}" }
  - id: no-autolock
    check: swarm.autolock_state(state.swarm, inputs.survivor, inputs.autolock) ~= "on"
    message: >-
      The swarm is autolocked, so quorate cannot force a new cluster. Restart a manager only if you
      have the unlock key. If the managers elect no leader after that, use swarm/restore.
  - id: autolock-known
    check: swarm.autolock_state(state.swarm, inputs.survivor, inputs.autolock) ~= "unknown"
    message: quorate cannot find out on ${{ inputs.survivor }} whether the swarm is autolocked.
    fix:
      advice: If you know that it is not autolocked
      runbook: swarm/rebuild
      inputs: { autolock: "off" }
  - id: can-copy
    check: >-
      all(swarm.other_managers(state.swarm, inputs.survivor),
      function(x) return swarm.can_copy_directory(state.swarm, x.name) end)
    message: >-
      quorate cannot read the swarm folders of all managers, so it can neither copy them nor confirm
      that they are cleared. Add ssh:// URLs to the site file, and plan again.
    fix:
      advice: >-
        Without ssh, switch off all managers except ${{ inputs.survivor }}, and keep them off. Then
      runbook: swarm/recover-quorum
      later: true
      inputs:
        survivor: ${{ inputs.survivor }}
        autolock: ${{ inputs.autolock ~= "unknown" and inputs.autolock or nil }}

steps:
  - id: copy
    title: Copy ${{ item.name }}'s swarm folder to ${{ swarm.copy_of(state.swarm, item.name) }}
    for_each: ${{ swarm.other_managers(state.swarm, inputs.survivor) }}
    uses: swarm.copy_directory
    with:
      node: ${{ item.name }}
      root: ${{ state.swarm.engines[item.name].root_dir }}
      advice: A full disk can be the reason why the managers elect no leader

  - id: leave
    title: Clear the swarm state of ${{ item.name }}
    note: This stops all tasks on the node
    for_each: ${{ swarm.other_managers(state.swarm, inputs.survivor) }}
    uses: swarm.leave
    with:
      node: ${{ item.name }}
      node_id: ${{ item.node_id }}
      survivor: ${{ inputs.survivor }}

  - id: recover
    title: Force a new cluster on ${{ inputs.survivor }}, and join the other managers again
    uses: runbook:swarm/recover-quorum
    with:
      survivor: ${{ inputs.survivor }}
      autolock: ${{ inputs.autolock }}
      grace: 1s
      keep_last_changes: ${{ inputs.keep_last_changes }}
      data_path_addr: ${{ inputs.data_path_addr }}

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
