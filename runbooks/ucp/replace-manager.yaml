# yaml-language-server: $schema=runbook.schema.json
# The order of the steps is from
# https://github.com/docker/docs/blob/3b152975a3b2/ee/ucp/admin/configure/scale-your-cluster.md
runbook: ucp/replace-manager
version: 1.0.0
title: Replace a faulty manager while UCP has its quorum
description: |
  Use this runbook if a manager is lost, or UCP does not work on it. The other managers must keep
  the quorum of the swarm and of UCP's databases. The runbook first waits, because UCP can repair
  some faults without help. Then the runbook demotes and removes the manager. The same machine, or a
  new machine with the same name, joins with the same labels. It gets UCP's data from the other
  managers. The tasks on this manager restart. The runbook never uninstalls or restores UCP. A
  manager that does not answer needs an attestation (--attest NODE). You confirm that the machine
  can never start again with its old state.

inputs:
  managers:
    type: list
    items: string
    default: ${{ ucp.faulty_managers(state.ucp, state.swarm) }}
    description: The managers to replace. The default is every manager that is lost or has a fault
  grace:
    type: duration
    default: 2m
    description: >-
      How long to wait for UCP to repair a manager. The run also waits this long for UCP to remove
      its databases from a demoted manager
  replacements:
    type: duration
    default: 1m
    description: How long to wait for the machine that takes the place of a lost manager
  data_path_addr:
    type: map
    keys: node
    default: {}
    description: >-
      The address or network interface that each node uses for container traffic, such as
      {node2: eth1}. By default, each node keeps its address if quorate can read this address. A new
      machine does not get the address of the lost node, so name its address here
  copy_aside:
    type: boolean
    default: true
    description: First copy UCP's volumes on each machine where quorate can run commands
  running_tasks:
    type: map
    default: ${{ swarm.steady_tasks(state.swarm) }}
    description: >-
      The run ends with status 11 if a fault leaves a service with fewer tasks than this, such as
      {web: 3}. The default is the number at the start, or all tasks if that is unknown

state:
  swarm: { probe: swarm.cluster }
  ucp: { probe: ucp.cluster }

vars:
  containers: ${{ swarm.running_containers(state.swarm) }}

preconditions:
  - id: one-swarm
    check: not state.swarm.split
    message: ${{ swarm.problem_summary(state.swarm) }}
  - id: swarm-quorum
    check: state.swarm.quorum.held
    message: ${{ swarm.quorum_problem(state.swarm) }}.
    fix: ${{ swarm.repair_fix(state.swarm) }}
  - id: ucp-quorum
    check: seen(state.ucp, "installed") == true and not ucp.has_lost_quorum(state.ucp)
    message: >-
      quorate cannot replace a manager, because ${{ ucp.problem_summary(state.ucp) }}.
      ${{ ucp.remedy(state.ucp).text }}
    fix: ${{ ucp.remedy(state.ucp).fix }}
  - id: can-replace
    check: ucp.obstacle_to_replacing(state.ucp, state.swarm, inputs.managers) == ""
    message: ${{ ucp.obstacle_to_replacing(state.ucp, state.swarm, inputs.managers) }}

steps:
  - id: grace
    title: Wait for UCP to recover on ${{ table.concat(inputs.managers, ", ") }}
    wait_for: count(ucp.unhealthy_records(state.ucp, state.swarm, inputs.managers)) == 0
    every: 5s
    timeout: ${{ inputs.grace }}
    message: If a manager is off, start it. quorate does not replace a manager that becomes healthy.
    on_failure: continue

  - id: copy
    title: Copy UCP's volumes on ${{ item }}
    if: inputs.copy_aside
    for_each: >-
      ${{ swarm.with_readable_files(state.swarm,
      map(ucp.unhealthy_records(state.ucp, state.swarm, inputs.managers), "name")) }}
    uses: ucp.copy_volumes
    with: { node: "${{ item }}", root: "${{ state.swarm.engines[item].root_dir }}" }

  - id: others
    uses: ucp.until_others_healthy
    with: { except: "${{ inputs.managers }}" }
    outputs: { faulty: "${{ ucp.unhealthy_records(state.ucp, state.swarm, inputs.managers) }}" }

  # Demote all faulty managers before any machine joins, because each new member can increase the
  # quorum size of a database.
  - id: retire
    title: Take ${{ item.name }} out of the quorum
    for_each: ${{ steps.others.outputs.faulty }}
    steps:
      - id: demote
        title: Demote ${{ item.name }}
        if: swarm.has_old_state(state.swarm, item.name, item.node_id)
        uses: swarm.demote
        with: { node_id: "${{ item.node_id }}", rejoin: true }
        timeout: 3m
      - id: lost
        title: Delete the old record of ${{ item.name }}
        if: not swarm.has_old_state(state.swarm, item.name, item.node_id)
        uses: swarm.remove_node
        with: { node_id: "${{ item.node_id }}", name: "${{ item.name }}", place: rejoin }
      - id: reconfigured
        title: Wait for UCP to remove its databases from ${{ item.name }}
        if: swarm.node_state(state.swarm, item.node_id) == "ready"
        wait_for: not ucp.has_databases(state.ucp, item.name)
        every: 5s
        timeout: ${{ inputs.grace }}
        message: >-
          If UCP does not remove its databases from ${{ item.name }}, a later step deletes them.
        on_failure: continue

  - id: replace
    title: Replace ${{ item.name }}
    for_each: ${{ steps.others.outputs.faulty }}
    steps:
      - id: leave
        title: Remove ${{ item.name }} from the swarm
        note: This stops its tasks
        if: swarm.has_old_state(state.swarm, item.name, item.node_id)
        uses: swarm.leave
        with:
          node: ${{ item.name }}
          node_id: ${{ item.node_id }}
          copy: true
          rejoin: { role: manager }
      - id: remove
        title: Delete the old record of ${{ item.name }}
        if: swarm.node_state(state.swarm, item.node_id) ~= "gone"
        uses: swarm.remove_node
        with: { node_id: "${{ item.node_id }}", name: "${{ item.name }}", place: rejoin }
      - id: machine
        if: not swarm.can_join(state.swarm, item.name)
        uses: swarm.until_machine_ready
        with: { name: "${{ item.name }}" }
        timeout: ${{ inputs.replacements }}
      - id: stable
        title: Make sure that UCP works without ${{ item.name }}
        uses: ucp.until_others_healthy
        with: { except: "${{ inputs.managers }}" }
        timeout: 5m
      - id: databases
        title: Delete the old copy of UCP's databases on ${{ item.name }}, if it has one
        uses: ucp.delete_databases
        with: { node: "${{ item.name }}" }
      - id: join
        title: Join ${{ item.name }} with the role manager
        uses: swarm.join
        with:
          node: ${{ item.name }}
          role: manager
          labels: ${{ item.labels }}
          availability: ${{ item.availability }}
          left: ${{ steps.leave.ok and not steps.leave.skipped }}
          listen_addr: ${{ (steps.leave.outputs.addresses or {}).listen_addr }}
          data_path_addr: >-
            ${{ inputs.data_path_addr[item.name]
            or (steps.leave.outputs.addresses or {}).data_path_addr }}
      - id: healthy
        title: Wait until UCP is healthy on ${{ item.name }}
        wait_for: ucp.is_healthy_on(state.ucp, item.name)
        every: 5s
        timeout: 15m
        message: >-
          Waiting until UCP is healthy on ${{ item.name }}. If this machine cannot pull UCP's
          images, load them there (docker load).
        effect: { ucp: "${{ ucp.after_manager_ready(state.ucp, item.name) }}" }

  - { id: services, uses: swarm.until_tasks_started, on_failure: continue }
  - id: overlay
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
    message: ${{ swarm.describe_waiting_data(state.swarm) }}
  - id: result-ucp-healthy
    check: ucp.other_managers_problem(state.ucp, state.swarm, {}) == ""
    message: >-
      The cluster is not healthy yet, because
      ${{ ucp.other_managers_problem(state.ucp, state.swarm, {}) }}. To see all faults:
      ${{ suggest('diagnose') }}
  - id: result-tasks-back
    check: swarm.describe_new_failures(state.swarm, inputs.running_tasks) == ""
    message: ${{ swarm.describe_new_failures(state.swarm, inputs.running_tasks) }}
    fix: { advice: To find the cause or restart the tasks, runbook: swarm/repair-services }
  - id: containers-back
    check: swarm.describe_lost_containers(state.swarm, vars.containers) == ""
    message: ${{ swarm.describe_lost_containers(state.swarm, vars.containers) }}
