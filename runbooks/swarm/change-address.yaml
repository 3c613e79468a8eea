# yaml-language-server: $schema=runbook.schema.json
runbook: swarm/change-address
version: 1.0.0
title: Move the managers to their new addresses
description: |
  Use this runbook if managers have new IP addresses, for example after a move to another network.
  The swarm still looks for them at their old addresses, so managers and workers do not find each
  other. An engine cannot change the address that it advertises. So the old addresses must work
  during the run. With root shells, quorate forwards them to the new ones, if it can connect there.
  Otherwise, you add them to the managers, and the run shows the commands and waits. Then one
  manager at a time leaves the swarm, and joins again at its new address, with the same labels and
  availability. The services, secrets and configs stay. If the swarm has only one manager, the
  runbook temporarily promotes a worker.
  At the end, workers join again if their machines have new addresses, or if they do not find the
  managers. If quorate has no shell on a worker with a new address, name this worker (--input
  workers='[node4]'). Otherwise, its containers cannot reach containers on other machines.
  A lost manager needs an attestation (--attest NODE). It becomes a worker first, and keeps its
  record. Another machine then becomes a manager in its place.
  First write the new addresses into the site file, and make sure that no other machine has one of
  the old addresses. If the site file has the addresses of another network, such as one for
  administration, name the new addresses: --input addresses='{ node1: 10.0.0.1 }'.

inputs:
  addresses:
    type: map
    default: {}
    description: >-
      The new addresses, such as { node1: 10.0.0.1 }. By default, each manager gets its address from
      the site file
  managers:
    type: integer
    min: 1
    default: ${{ swarm.usual_manager_count(state.swarm) }}
    description: The number of managers at the end, if a manager is lost
  prefix:
    type: integer
    min: 1
    max: 32
    default: 24
    description: The prefix length of the old network, for the commands that the run shows
  patience:
    type: duration
    default: 1h
    description: How long to wait for you to add the old addresses to the managers
  workers:
    type: list
    items: node
    default: []
    description: >-
      Workers whose machines have new addresses. They join again even if they reach the managers
  data_path_addr:
    type: map
    keys: node
    default: {}
    description: >-
      The address or network interface that each node uses for container traffic, such as
      {node2: eth1}. By default, each node keeps its address if quorate can read this address. Name
      the addresses that have changed
  running_tasks:
    type: map
    default: ${{ swarm.steady_tasks(state.swarm) }}
    description: >-
      The run ends with status 11 if a fault leaves a service with fewer tasks than this, such as
      {web: 3}. The default is the number at the start, or all tasks if that is unknown

state:
  swarm: { probe: swarm.cluster }

vars:
  containers: ${{ swarm.running_containers(state.swarm) }}
  # swarm/restore names the missing data itself, after its remaining steps.
  is_part_of_restore: >-
    ${{ inputs.running_tasks ~= nil and count(inputs.running_tasks) == 0
    and any(swarm.address_changes(state.swarm, inputs.addresses).nodes, "is_after_restore") }}

preconditions:
  - id: one-swarm
    check: not swarm.two_swarms and state.swarm.others == nil
    message: ${{ merge.needed_first(state.swarm).text }}
    fix: ${{ merge.needed_first(state.swarm).fix }}
  - id: quorum-known
    check: seen(state.swarm.quorum, "held") ~= nil
    message: ${{ swarm.quorum_problem(state.swarm) }}.
  - id: obstacle
    check: swarm.address_changes(state.swarm, inputs.addresses).blocker == ""
    message: ${{ swarm.address_changes(state.swarm, inputs.addresses).blocker }}.
  - id: lost-managers
    check: >-
      count(swarm.unattested_managers(swarm.address_changes(state.swarm).lost, run.attested).names)
      == 0
    message: >-
      ${{ swarm.unattested_managers(swarm.address_changes(state.swarm).lost, run.attested).text }}
    fix:
      advice: If the machine can never start again with its old data
      runbook: swarm/change-address
      attest: ${{ swarm.unattested_managers(swarm.address_changes(state.swarm).lost, {}).names }}

steps:
  - id: forward
    title: Forward the old addresses of the managers to the new ones, with iptables on each machine
    if: count(swarm.address_changes(state.swarm, inputs.addresses).forward.nodes) > 0
    uses: swarm.forward_addresses
    with:
      nodes: ${{ swarm.address_changes(state.swarm, inputs.addresses).forward.nodes }}
      moves: ${{ swarm.address_changes(state.swarm, inputs.addresses).forward.moves }}

  - id: old_addresses
    title: Wait until the managers ${{ swarm.describe_address_wait(state.swarm).goal }}
    note: These are ${{ swarm.describe_old_addresses(state.swarm, inputs.addresses) }}
    wait_for: count(swarm.address_changes(state.swarm, inputs.addresses).cut_off) == 0
    every: 3s
    timeout: ${{ inputs.patience }}
    message: >-
      These machines do not reach the managers:
      ${{ table.concat(swarm.address_changes(state.swarm, inputs.addresses).cut_off, ', ') }}.
      ${{ swarm.describe_address_wait(state.swarm, inputs.addresses, inputs.prefix).advice }}
    effect:
      swarm: >-
        ${{ swarm.after_old_addresses_added(state.swarm,
        swarm.address_changes(state.swarm, inputs.addresses).substitute) }}
    outputs:
      remove: ${{ swarm.address_changes(state.swarm, inputs.addresses, inputs.prefix).remove }}
      afterwards: >-
        ${{ swarm.describe_address_wait(state.swarm, inputs.addresses, inputs.prefix).afterwards }}
      substitute: ${{ swarm.address_changes(state.swarm, inputs.addresses).substitute }}

  - id: lost
    title: Make ${{ item.name }} a worker, because it does not answer
    for_each: ${{ swarm.address_changes(state.swarm, inputs.addresses).lost }}
    uses: swarm.demote
    with: { node_id: "${{ item.node_id }}" }

  - id: change
    title: Make ${{ item.name }} leave and join again as a manager at ${{ item.address }}
    for_each: ${{ swarm.address_changes(state.swarm, inputs.addresses).nodes }}
    steps:
      - id: ready
        title: Make sure that every manager is available
        wait_for: all(state.swarm.managers, function(m) return m.reachability == "reachable" end)
        every: 2s
        timeout: 1m
        message: >-
          Waiting until the leader reaches every manager. Start
          ${{ table.concat(swarm.lost_managers(state.swarm), ', ') }}.
      # A manager that leaves without a demotion stays a member (seen on Docker Engine 20.10.24). A
      # swarm of two managers would then lose its quorum.
      - id: demote
        title: Make ${{ item.name }} a worker
        if: >-
          swarm.is_member(state.swarm, item.name) and state.swarm.quorum.voters > 1
          and all(state.swarm.managers, function(m) return m.reachability == "reachable" end)
        uses: swarm.demote
        with: { node: "${{ item.name }}", node_id: "${{ item.node_id }}", rejoin: true }
      - id: demoted
        uses: swarm.until_demoted
        with: { name: "${{ item.name }}" }
        timeout: 1m
        message: >-
          ${{ item.name }} is still a manager, because another manager was not available. Start that
          manager, and run this runbook again.
      - id: leave
        title: Remove ${{ item.name }} from the swarm
        note: ${{ swarm.task_loss(state.swarm, item.name) }}
        if: not item.is_empty
        uses: swarm.leave
        with:
          node: ${{ item.name }}
          node_id: ${{ item.node_id }}
          rejoin:
            role: manager
            advertise_addr: ${{ item.address }}
            old_addresses: true
            data_path_addr: ${{ inputs.data_path_addr[item.name] }}
      - id: down
        uses: swarm.until_node_down
        with: { name: "${{ item.name }}", node_id: "${{ item.node_id }}" }
      - id: tasks
        title: Wait until the tasks of ${{ item.name }} run on other nodes
        if: not item.is_after_restore  # a task that is bound to this node would only be down longer
        uses: swarm.until_tasks_started
        every: 2s
        timeout: 1m
        on_failure: continue
      - id: remove
        title: Delete the old record of ${{ item.name }}
        if: item.node_id ~= ""
        uses: swarm.remove_node
        with: { node_id: "${{ item.node_id }}", name: "${{ item.name }}", left: true }
      - id: join
        title: Join ${{ item.name }} again as a manager at ${{ item.address }}
        uses: swarm.join
        with:
          node: ${{ item.name }}
          role: manager
          labels: ${{ item.labels }}
          availability: ${{ item.availability }}
          advertise_addr: ${{ item.address }}
          left: ${{ not item.is_empty }}
          old_addresses: true
          data_path_addr: >-
            ${{ inputs.data_path_addr[item.name]
            or (steps.leave.outputs.addresses or {}).data_path_addr }}

  - id: restore
    title: Make ${{ steps.old_addresses.outputs.substitute }} a worker again
    if: steps.old_addresses.outputs.substitute ~= ""
    uses: swarm.demote
    with: { node: "${{ steps.old_addresses.outputs.substitute }}" }

  - id: found
    title: Wait until the workers have found the managers
    wait_for: >-
      all(swarm.stranded_workers(state.swarm),
      function(worker) return contains(inputs.workers, worker.name) end)
    every: 2s
    timeout: 30s
    message: >-
      Waiting until these workers find the managers:
      ${{ table.concat(map(swarm.stranded_workers(state.swarm), 'name'), ', ') }}. If a worker does
      not find them before the timeout, it must leave and join again.
    on_failure: continue

  # The manager would take the tasks of the only worker, and start them with empty volumes.
  - id: hold
    title: Give ${{ swarm.leader_name(state.swarm) }} no new tasks while the worker joins again
    note: >-
      If you abandon the run after this step, undo it: docker node update --availability active NODE
    if: swarm.should_pause_manager(state.swarm, steps.old_addresses.outputs.substitute)
    uses: swarm.set_availability
    with:
      node: &leader ${{ swarm.leader_name(state.swarm) }}
      node_id: &leader_id ${{ state.swarm.leader }}
      availability: pause

  - id: workers
    title: Make the worker ${{ item.name }} leave and join again
    for_each: >-
      ${{ swarm.stranded_workers(state.swarm,
      swarm.workers_after_move(state.swarm, inputs.workers, steps.old_addresses.outputs.substitute),
      swarm.address_changes(state.swarm, inputs.addresses).workers) }}
    unplanned: ${{ swarm.record_fixes(state.swarm, item) }}
    steps:
      - id: leave
        title: Remove ${{ item.name }} from the swarm
        note: ${{ swarm.task_loss(state.swarm, item.name) }}
        uses: swarm.leave
        with:
          node: ${{ item.name }}
          node_id: ${{ item.node_id }}
          rejoin:
            role: worker
            advertise_addr: ${{ swarm.address_after_move(state.swarm, item) }}
            old_addresses: ${{ swarm.is_forwarding(state.swarm) }}
            data_path_addr: ${{ inputs.data_path_addr[item.name] }}
      - id: remove
        title: Delete the old record of ${{ item.name }}
        uses: swarm.remove_node
        with: { node_id: "${{ item.node_id }}", name: "${{ item.name }}", left: true }
      - id: join
        title: Join ${{ item.name }} again as a worker
        note: ${{ item.address and "Its new address is " .. item.address }}
        uses: swarm.join
        with:
          node: ${{ item.name }}
          role: worker
          labels: ${{ item.labels }}
          availability: ${{ item.availability }}
          advertise_addr: ${{ swarm.address_after_move(state.swarm, item) }}
          left: true
          old_addresses: ${{ swarm.is_forwarding(state.swarm) }}
          data_path_addr: >-
            ${{ inputs.data_path_addr[item.name]
            or (steps.leave.outputs.addresses or {}).data_path_addr }}
      - id: tasks
        title: Wait until the tasks of ${{ item.name }} run again
        if: steps.hold.skipped and (contains(inputs.workers, item.name) or item.address ~= nil)
        uses: swarm.until_tasks_started
        every: 2s
        timeout: 1m
        on_failure: continue

  - id: release
    title: Let ${{ swarm.leader_name(state.swarm) }} take new tasks again
    if: not steps.hold.skipped
    uses: swarm.set_availability
    with: { node: *leader, node_id: *leader_id, availability: active }

  - id: end_forward
    title: End the forwarding of the old addresses
    if: count(swarm.needless_forwarders(state.swarm)) > 0
    uses: swarm.forward_addresses
    with: { nodes: "${{ swarm.needless_forwarders(state.swarm) }}", moves: [] }

  - id: add
    title: Add a manager, because an even number of managers adds no fault tolerance
    if: >-
      state.swarm.quorum.voters < inputs.managers and state.swarm.quorum.voters % 2 == 0
      and swarm.managers_agree(state.swarm)
      and count(swarm.new_managers(state.swarm, state.swarm.quorum.voters + 1, {}, "zone")) > 0
    unplanned: ${{ swarm.manager_fixes(state.swarm) }}
    uses: runbook:swarm/add-managers
    with: { data_path_addr: "${{ inputs.data_path_addr }}", running_tasks: {} }

  - id: odd
    title: Make ${{ swarm.spare_manager(state.swarm).name }} a worker
    note: An even number of managers (${{ state.swarm.quorum.voters }}) adds no fault tolerance
    if: >-
      state.swarm.quorum.voters < inputs.managers and swarm.spare_manager(state.swarm) ~= nil
      and swarm.managers_agree(state.swarm)
    unplanned: ${{ swarm.manager_fixes(state.swarm) }}
    uses: swarm.demote
    with: { node_id: "${{ swarm.spare_manager(state.swarm).node_id }}" }

  - { id: services, uses: swarm.until_tasks_started, on_failure: continue }
  - id: overlay
    note: ${{ swarm.overlay_doubt(state.swarm) }}
    uses: swarm.until_overlay_joined
    on_failure: continue

  - id: agreed
    note: After that, ${{ steps.old_addresses.outputs.afterwards }}
    uses: swarm.until_managers_agree
    on_failure: continue

  - id: containers
    title: Revive ${{ swarm.describe_containers(vars.containers) }}, if down or disconnected
    if: count(vars.containers) > 0
    uses: swarm.restore_containers
    with: { before: "${{ vars.containers }}" }
    on_failure: continue

postconditions:
  - id: data-in-place
    check: vars.is_part_of_restore or swarm.describe_waiting_data(state.swarm) == ""
    lasting: true
    message: ${{ swarm.describe_waiting_data(state.swarm) }}
  - id: managers-agree
    check: swarm.managers_agree(state.swarm)
    message: ${{ swarm.describe_disagreement() }}
    fix: ${{ swarm.repair_fix(state.swarm) }}
  - id: enough-managers
    check: state.swarm.quorum.voters >= inputs.managers
    message: ${{ swarm.describe_too_few_managers(state.swarm, inputs.managers, {}) }}
    fix: ${{ swarm.manager_fixes(state.swarm, inputs.managers) }}
  - id: result-tasks-back
    check: swarm.describe_new_failures(state.swarm, inputs.running_tasks) == ""
    message: ${{ swarm.describe_new_failures(state.swarm, inputs.running_tasks) }}
    fix: { advice: To find the cause or restart the tasks, runbook: swarm/repair-services }
  - id: containers-back
    check: swarm.describe_lost_containers(state.swarm, vars.containers) == ""
    message: ${{ swarm.describe_lost_containers(state.swarm, vars.containers) }}
