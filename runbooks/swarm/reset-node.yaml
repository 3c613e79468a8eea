# yaml-language-server: $schema=runbook.schema.json
runbook: swarm/reset-node
version: 1.0.0
title: Clear the old swarm state of machines, and join them again
description: |
  Use this runbook if a machine answers, but cannot take part in the swarm. Examples are a removed
  manager that starts with its old disk, a manager that never becomes a member of Raft, and a worker
  that the swarm does not know. It also joins an empty machine. The swarm must have its quorum.
  The runbook copies the machine's swarm folder, clears the folder, and deletes the machine's old
  records. Then the machine joins again with its labels and availability. Its tasks end, but its
  volumes and images stay. The runbook resets one machine at a time.

inputs:
  nodes:
    type: list
    items: node
    min: 1
    required: true
    description: The machines to reset
  join:
    type: string
    enum: [auto, manager, worker, "no"]
    default: auto
    description: >-
      The role with which the machines join again. With auto, a former manager joins as a worker if
      the swarm has enough managers, or would get an even number of them. With no, they stay
      outside, and lose their labels
  copy:
    type: boolean
    default: true
    description: First copy the swarm folder of a manager
  save_tasks:
    type: boolean
    default: true
    description: First save the running tasks that no manager knows, with their secrets
  data_path_addr:
    type: map
    keys: node
    default: {}
    description: >-
      The address or network interface that each node uses for container traffic, such as
      {node2: eth1}. By default, each node keeps its address if quorate can read this address
  running_tasks:
    type: map
    default: ${{ swarm.running_tasks(state.swarm) }}
    description: >-
      How many tasks each service must run at the end, such as {web: 3}. The default is the number
      at the start

state:
  swarm: { probe: swarm.cluster }

vars:
  containers: >-
    ${{ swarm.running_containers(state.swarm, inputs.join ~= "no" and inputs.nodes or {}) }}

preconditions:
  - id: one-swarm
    check: not swarm.two_swarms and state.swarm.others == nil
    message: ${{ merge.needed_first(state.swarm).text }}
    fix: ${{ merge.needed_first(state.swarm).fix }}
  - id: swarm-quorum
    check: state.swarm.quorum.held
    message: ${{ swarm.quorum_problem(state.swarm) }}.
    fix: ${{ swarm.repair_fix(state.swarm) }}
  - id: can-reset
    check: swarm.obstacle_to_reset(state.swarm, inputs.nodes) == ""
    message: ${{ swarm.obstacle_to_reset(state.swarm, inputs.nodes) }}.
  - id: can-copy
    check: not inputs.copy or count(swarm.without_copy(state.swarm, inputs.nodes)) == 0
    message: >-
      quorate cannot copy the swarm folder of
      ${{ table.concat(swarm.without_copy(state.swarm, inputs.nodes), ", ") }}, which may have the
      only copy of an old swarm. Add an ssh:// URL to the site file.
    fix:
      advice: If you have copied the folder yourself, or do not need it
      runbook: swarm/reset-node
      inputs: { copy: false }
  - id: can-save
    check: not inputs.save_tasks or count(swarm.with_unsaved_tasks(state.swarm, inputs.nodes)) == 0
    message: >-
      The tasks on ${{ table.concat(swarm.with_unsaved_tasks(state.swarm, inputs.nodes), ", ") }}
      may have the only copy of their definitions and secrets. To let quorate save them, add an
      ssh:// URL for root to the site file.
    fix:
      advice: If you can deploy them again from your own files
      runbook: swarm/reset-node
      inputs: { save_tasks: false }

steps:
  - id: reset
    title: Reset ${{ item.name }}
    for_each: ${{ swarm.reset_items(state.swarm, inputs.nodes, inputs.join) }}
    steps:
      - id: copy
        title: Copy ${{ item.name }}'s swarm folder to ${{ swarm.copy_of(state.swarm, item.name) }}
        if: inputs.copy and item.has_raft_state
        uses: swarm.copy_directory
        with:
          node: ${{ item.name }}
          root: ${{ state.swarm.engines[item.name].root_dir }}
          advice: "To reset the node without a copy: --input copy=false"
      - id: demote
        title: Make ${{ item.name }} a worker
        if: swarm.can_demote(state.swarm, item.name)
        uses: swarm.demote
        with: { node_id: "${{ item.node_id }}", rejoin: "${{ inputs.join ~= 'no' }}" }
      - id: demoted
        if: item.is_member
        uses: swarm.until_demoted
        with: { name: "${{ item.name }}" }
      - id: leave
        title: Clear the swarm state of ${{ item.name }}
        note:
          - ${{ item.has_raft_state and not inputs.copy and "quorate makes NO copy" or nil }}
          - ${{ swarm.task_loss(state.swarm, item.name) }}
        if: state.swarm.engines[item.name].local_state ~= "inactive"
        uses: swarm.leave
        with:
          node: ${{ item.name }}
          node_id: ${{ item.node_id }}
          locked: true
          lose_tasks: ${{ not inputs.save_tasks or nil }}
          rejoin: >-
            ${{ inputs.join ~= "no"
            and { role = item.role, data_path_addr = inputs.data_path_addr[item.name] } or nil }}
      - id: clear
        title: Delete the old swarm state of ${{ item.name }}
        if: state.swarm.engines[item.name].swarm_dir == "present"
        uses: swarm.clear_directory
        with: { node: "${{ item.name }}" }
      - id: remove
        title: Delete the old record of ${{ item.name }}
        note: ${{ swarm.describe_record(state.swarm, item.node_id) }}
        for_each: ${{ item.records }}
        uses: swarm.remove_node
        with:
          node_id: ${{ item.node_id }}
          name: ${{ item.name }}
          left: ${{ item.left }}
          may_return: ${{ not item.certain }}
          place: ${{ inputs.join ~= "no" and "rejoin" or nil }}
      - id: forget
        title: Forget the former role and labels of ${{ item.name }}
        if: inputs.join == "no" and swarm.has_place(state.swarm, item.name)
        uses: swarm.forget_place
        with: { name: "${{ item.name }}" }
      - id: join
        title: Join ${{ item.name }} again, with the role ${{ item.role }}
        note:
          - >-
            ${{ item.is_spare and "As a manager, it would not let the swarm tolerate more failures"
            or nil }}
          - ${{ count(item.records) == 0 and swarm.describe_place(state.swarm, item.name) or nil }}
        if: inputs.join ~= "no"
        uses: swarm.join
        with:
          node: ${{ item.name }}
          role: ${{ item.role }}
          labels: ${{ item.labels }}
          availability: ${{ item.availability }}
          left: ${{ steps.leave.ok and not steps.leave.skipped }}
          listen_addr: ${{ (steps.leave.outputs.addresses or {}).listen_addr }}
          data_path_addr: >-
            ${{ inputs.data_path_addr[item.name]
            or (steps.leave.outputs.addresses or {}).data_path_addr }}
      - { id: services, uses: swarm.until_tasks_started, on_failure: continue }

  - id: overlay
    if: inputs.join ~= "no"
    note: ${{ swarm.overlay_doubt(state.swarm) }}
    uses: swarm.until_overlay_joined
    on_failure: continue

  - id: containers
    title: Revive ${{ swarm.describe_containers(vars.containers) }}, if down or disconnected
    if: count(vars.containers) > 0
    uses: swarm.restore_containers
    with: { before: "${{ vars.containers }}" }
    on_failure: continue

postconditions:
  - id: data-in-place
    check: swarm.describe_waiting_data(state.swarm) == ""
    lasting: true
    message: ${{ swarm.describe_waiting_data(state.swarm) }}
  - id: deployed
    check: swarm.describe_undeployed(state.swarm) == ""
    message: ${{ swarm.describe_undeployed(state.swarm) }}
  - id: result-joined
    check: inputs.join == "no" or count(swarm.not_joined(state.swarm, inputs.nodes)) == 0
    message: >-
      These machines have joined, but are not ready or not reachable:
      ${{ table.concat(swarm.not_joined(state.swarm, inputs.nodes), ", ") }}. Check the network
      between them and the managers (TCP port 2377), and read the logs of their engines.
  - id: result-tasks-back
    check: count(swarm.services_with_lost_tasks(state.swarm, inputs.running_tasks)) == 0
    message: >-
      These services run fewer tasks than before:
      ${{ table.concat(swarm.services_with_lost_tasks(state.swarm, inputs.running_tasks), ", ") }}.
    fix: { advice: To find the cause or restart the tasks, runbook: swarm/repair-services }
  - id: containers-back
    check: swarm.describe_lost_containers(state.swarm, vars.containers) == ""
    message: ${{ swarm.describe_lost_containers(state.swarm, vars.containers) }}
