# yaml-language-server: $schema=runbook.schema.json
runbook: swarm/replace-manager
version: 1.0.0
title: Replace managers that are lost or broken
description: |
  Use this runbook if a manager is lost, or its engine cannot take part in the swarm any more. The
  swarm must have its quorum. The runbook removes the manager from the swarm. Then its machine, or a
  new machine with the same name, joins as a manager with the same labels and availability. The
  machine joins as a worker if the number of managers would be even at the end. The runbook
  replaces one manager at a time. If the machine has joined again already, the runbook only
  deletes its old record. A manager that does not answer needs an attestation (--attest NODE). You
  confirm that the machine can never start again with its old state.
source: { document: disaster-recovery, section: Recover from losing the quorum }

inputs:
  managers:
    type: list
    items: string
    default: ${{ swarm.broken_managers(state.swarm) }}
    description: The managers to replace. The default is every manager that is lost or broken
  replacements:
    type: duration
    default: 1m
    description: How long to wait for the machine that takes the place of a lost manager
  make_odd:
    type: boolean
    default: ${{ swarm.lacks_replacement(state.swarm, inputs.managers) }}
    description: >-
      If the number of managers is even at the end, add a manager. If no manager can be added,
      demote one. The default is yes if a manager is not in the site, or if its machine has joined
      again already
  data_path_addr:
    type: map
    keys: node
    default: {}
    description: >-
      The address or network interface that each node uses for container traffic, such as
      {node2: eth1}. By default, each node keeps its address if quorate can read this address. A new
      machine does not get the address of the lost node, so name its address here
  running_tasks:
    type: map
    default: ${{ swarm.running_tasks(state.swarm) }}
    description: >-
      How many tasks each service must run at the end, such as {web: 3}. The default is the number
      at the start

state:
  swarm: { probe: swarm.cluster }

vars:
  containers: ${{ swarm.running_containers(state.swarm, inputs.managers) }}

preconditions:
  - id: one-swarm
    check: not swarm.two_swarms and state.swarm.others == nil
    message: ${{ merge.needed_first(state.swarm).text }}
    fix: ${{ merge.needed_first(state.swarm).fix }}
  - id: quorum
    check: state.swarm.quorum.held
    message: ${{ swarm.quorum_problem(state.swarm) }}.
    fix: ${{ swarm.repair_fix(state.swarm) }}
  - id: nothing-to-replace
    check: count(inputs.managers) > 0
    message: >-
      No manager is lost or broken, so there is nothing to replace. ${{ suggest('diagnose') }} lists
      all faults of the swarm.
    fix: ${{ swarm.repair_fix(state.swarm) }}
  - id: not-a-manager
    check: >-
      all(inputs.managers,
      function(name) return count(swarm.manager_records(state.swarm, { name })) > 0 end)
    message: >-
      Not all of these nodes are managers of the swarm: ${{ table.concat(inputs.managers, ', ') }}.
      To list the managers, run docker node ls on a manager.
  - id: leader
    check: >-
      all(swarm.manager_records(state.swarm, inputs.managers),
      function(x) return x.node_id ~= state.swarm.leader end)
    message: >-
      ${{ swarm.leader_name(state.swarm) }} leads the swarm, so this runbook cannot replace it. If
      the other managers have a majority without it, stop its engine. Wait until they have elected a
      new leader, and plan again.
  - id: no-refusal
    check: not any(inputs.managers, function(x) return (state.swarm.engines[x] or {}).refuses end)
    message: >-
      ${{ swarm.describe_engine(state.swarm, find(inputs.managers,
      function(x) return (state.swarm.engines[x] or {}).refuses end)) }}. This manager is not lost.
      Give quorate access to its engine, or switch it off.
  - id: foreign-state
    check: count(swarm.with_foreign_state(state.swarm, inputs.managers)) == 0
    message: >-
      The machine at the address of
      ${{ table.concat(swarm.with_foreign_state(state.swarm, inputs.managers), ", ") }} has swarm
      state that may belong to another node. Check that the site file names the right machine.
    fix:
      advice: To copy that state, clear it, and join the machine
      runbook: swarm/reset-node
      inputs: { nodes: "${{ swarm.with_foreign_state(state.swarm, inputs.managers) }}" }

steps:
  - id: replace
    title: Replace ${{ item.name }}
    for_each: ${{ swarm.manager_records(state.swarm, inputs.managers) }}
    steps:
      - id: leave
        title: Remove ${{ item.name }} from the swarm
        note: ${{ swarm.task_loss(state.swarm, item.name) }}
        if: swarm.has_old_state(state.swarm, item.name, item.node_id)
        uses: swarm.leave
        with:
          node: ${{ item.name }}
          node_id: ${{ item.node_id }}
          copy: true
          rejoin: { role: manager, data_path_addr: "${{ inputs.data_path_addr[item.name] }}" }
      - id: down
        uses: swarm.until_node_down
        with: { name: "${{ item.name }}", node_id: "${{ item.node_id }}" }
      - id: remove
        title: Delete the old record of ${{ item.name }}
        note: ${{ swarm.describe_record(state.swarm, item.node_id) }}
        uses: swarm.remove_node
        with:
          node_id: ${{ item.node_id }}
          name: ${{ item.name }}
          left: ${{ steps.leave.ok and not steps.leave.skipped }}
          place: rejoin
      - id: machine
        if: swarm.can_take_place(state.swarm, item) and not swarm.can_join(state.swarm, item.name)
        uses: swarm.until_machine_ready
        with: { name: "${{ item.name }}" }
        timeout: ${{ inputs.replacements }}
        on_failure: continue
      - id: join
        title: Join ${{ item.name }} with the role ${{ vars.role }}
        vars: { role: "${{ swarm.replacement_role(state.swarm, inputs.make_odd) }}" }
        if: swarm.can_join(state.swarm, item.name)
        uses: swarm.join
        with:
          node: ${{ item.name }}
          role: ${{ vars.role }}
          labels: ${{ item.labels }}
          availability: ${{ item.availability }}
          left: ${{ steps.leave.ok and not steps.leave.skipped }}
          listen_addr: ${{ (steps.leave.outputs.addresses or {}).listen_addr }}
          data_path_addr: >-
            ${{ inputs.data_path_addr[item.name]
            or (steps.leave.outputs.addresses or {}).data_path_addr }}
      - id: rejoined
        if: steps.join.skipped
        for_each: >-
          ${{ filter(swarm.unrestored_nodes(state.swarm),
          function(node) return node.name == item.name end) }}
        steps:
          - id: labels
            title: Give ${{ item.name }} ${{ item.text }} of its former node
            uses: swarm.add_labels
            with:
              node_id: ${{ item.node_id }}
              labels: ${{ item.labels }}
              availability: ${{ item.availability }}
          - id: forget
            title: Delete the config that has kept the labels of ${{ item.name }}
            if: not swarm.waits_for_data(state.swarm, item.name)
            uses: swarm.forget_place
            with: { name: "${{ item.name }}" }
      - id: labels
        if: >-
          steps.join.skipped and not steps.machine.ok and count(item.labels) > 0
          and swarm.node_id(state.swarm, item.name) == ""
        fail: >-
          ${{ item.name }} has not joined, so the swarm keeps its labels. When its new machine runs,
          ${{ suggest('repair') }} joins it with these labels
        on_failure: continue

  - id: add
    title: Add a manager, because an even number of managers adds no fault tolerance
    if: >-
      inputs.make_odd and swarm.managers_agree(state.swarm) and state.swarm.quorum.voters % 2 == 0
      and count(swarm.new_managers(state.swarm, state.swarm.quorum.voters + 1, {}, "zone")) > 0
    unplanned: ${{ swarm.manager_fixes(state.swarm) }}
    uses: runbook:swarm/add-managers
    # Missing tasks must not fail this step, because the next steps would not run.
    with: { data_path_addr: "${{ inputs.data_path_addr }}", running_tasks: {} }

  - id: demote
    title: Make ${{ swarm.spare_manager(state.swarm).name }} a worker
    note: An even number of managers (${{ state.swarm.quorum.voters }}) adds no fault tolerance
    if: >-
      inputs.make_odd and swarm.spare_manager(state.swarm) ~= nil
      and (state.swarm.quorum.voters > 2 or swarm.managers_agree(state.swarm))
      and count(swarm.lost_managers(state.swarm)) == 0
    unplanned: ${{ swarm.manager_fixes(state.swarm) }}
    uses: swarm.demote
    with: { node_id: "${{ swarm.spare_manager(state.swarm).node_id }}" }

  - { id: services, uses: swarm.until_tasks_started, on_failure: continue }
  - id: overlay
    note: ${{ swarm.overlay_doubt(state.swarm) }}
    uses: swarm.until_overlay_joined
    on_failure: continue
  - { id: agreed, uses: swarm.until_managers_agree, on_failure: continue }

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
  - id: managers-agree
    check: swarm.managers_agree(state.swarm)
    message: ${{ swarm.describe_disagreement() }}
    fix: ${{ swarm.repair_fix(state.swarm) }}
  - id: odd-managers
    check: state.swarm.quorum.voters % 2 == 1
    message: ${{ swarm.describe_even_swarm(state.swarm) }}
    fix: ${{ swarm.manager_fixes(state.swarm) }}
  - id: result-tasks-back
    check: count(swarm.services_with_lost_tasks(state.swarm, inputs.running_tasks)) == 0
    message: >-
      These services run fewer tasks than before:
      ${{ table.concat(swarm.services_with_lost_tasks(state.swarm, inputs.running_tasks), ", ") }}.
    fix: { advice: To find the cause or restart the tasks, runbook: swarm/repair-services }
  - id: containers-back
    check: swarm.describe_lost_containers(state.swarm, vars.containers) == ""
    message: ${{ swarm.describe_lost_containers(state.swarm, vars.containers) }}
