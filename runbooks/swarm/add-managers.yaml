# yaml-language-server: $schema=runbook.schema.json
runbook: swarm/add-managers
version: 1.0.0
title: Add managers, so that the swarm tolerates more failures
description: |
  The runbook adds managers one at a time, until their number is odd and the swarm tolerates one
  more failure. It promotes workers, or joins machines that are not in a swarm. After each new
  manager, it waits until all managers name the same leader.
  A promotion fails if the worker joined through a manager that is gone (seen on Docker Engine
  20.10.24). So if that manager is gone or unknown, the worker leaves and joins again as a manager.
  The node keeps its labels and availability, and its tasks start on other nodes.
  The runbook prefers machines on which no task has to stop. Before a worker leaves, it waits until
  the services run as many tasks as at the start.

inputs:
  managers:
    type: integer
    min: 3
    default: ${{ swarm.next_manager_count(state.swarm) }}
    description: >-
      The number of managers at the end, which must be odd. The default lets the swarm tolerate one
      more failure than now
  nodes:
    type: list
    items: node
    default: []
    description: >-
      The machines to choose from. By default, quorate leaves a worker out if a service would lose
      its local volume or its last suitable node
  spread_by:
    type: string
    default: zone
    description: >-
      The name of a node label. quorate prefers new managers with different values of this label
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
  containers: ${{ swarm.running_containers(state.swarm) }}

preconditions:
  - id: one-swarm
    check: not swarm.two_swarms and state.swarm.others == nil
    message: ${{ merge.needed_first(state.swarm).text }}
    fix: ${{ merge.needed_first(state.swarm).fix }}
  - id: quorum
    check: state.swarm.quorum.held
    message: ${{ swarm.quorum_problem(state.swarm) }}.
    fix: ${{ swarm.repair_fix(state.swarm) }}
  - id: managers-available
    check: count(swarm.lost_managers(state.swarm)) == 0
    message: >-
      These managers are not available: ${{ table.concat(swarm.lost_managers(state.swarm), ", ") }}.
      Start them, or repair their connection to the leader.
    fix: ${{ swarm.repair_fix(state.swarm) }}
  - id: managers-agree
    check: swarm.managers_agree(state.swarm)
    message: >-
      First repair the engines that have an error or do not name the leader.
      ${{ swarm.problem_summary(state.swarm) }}
    fix: ${{ swarm.repair_fix(state.swarm) }}
  - id: odd-input
    check: inputs.managers % 2 == 1
    message: ${{ swarm.describe_even_number(inputs.managers) }}
    fix:
      advice: Choose an odd number
      runbook: swarm/add-managers
      inputs: { managers: "${{ inputs.managers + 1 }}" }
  - id: too-few-managers
    check: state.swarm.quorum.voters < inputs.managers
    message: The swarm has ${{ state.swarm.quorum.voters }} managers already.
    fix:
      advice: To add more
      runbook: swarm/add-managers
      inputs: { managers: "${{ swarm.next_manager_count(state.swarm) }}" }
  - id: enough-machines
    check: >-
      state.swarm.quorum.voters
      + count(swarm.new_managers(state.swarm, inputs.managers, inputs.nodes, inputs.spread_by))
      == inputs.managers
    message: >-
      For ${{ inputs.managers }} managers, you need
      ${{ inputs.managers - state.swarm.quorum.voters }} more machines, but quorate found
      ${{ count(swarm.new_managers(state.swarm, inputs.managers, inputs.nodes,
      inputs.spread_by)) }}. Start machines that are in no swarm, and add them to the site file.
    fix: ${{ swarm.manager_fixes(state.swarm, inputs.managers, inputs.nodes) }}

steps:
  - id: add
    title: Make ${{ item.name }} a manager
    for_each: >-
      ${{ swarm.new_managers(state.swarm, inputs.managers, inputs.nodes, inputs.spread_by) }}
    steps:
      - id: tasks
        title: Wait until the services have their tasks back, before ${{ item.name }} leaves
        if: item.way == "rejoin"
        wait_for: count(swarm.services_behind(state.swarm, item.running)) == 0
        every: 2s
        timeout: 5m
        message: >-
          ${{ item.name }} stays a worker until these services have their tasks back:
          ${{ table.concat(swarm.services_behind(state.swarm, item.running), ", ") }}
      - id: leave
        title: Make the worker ${{ item.name }} leave the swarm
        note:
          - It joined through a manager that is gone or unknown
          - ${{ swarm.rejoin_loss(state.swarm, item) }}
        if: item.way == "rejoin"
        uses: swarm.leave
        with:
          node: ${{ item.name }}
          node_id: ${{ item.node_id }}
          rejoin: { role: manager, data_path_addr: "${{ inputs.data_path_addr[item.name] }}" }
      - id: remove
        title: Delete the old record of ${{ item.name }}
        if: item.way == "rejoin"
        uses: swarm.remove_node
        with: { node_id: "${{ item.node_id }}", name: "${{ item.name }}", left: true }
      - id: join
        title: Join ${{ item.name }} with the role manager
        if: item.way ~= "promote"
        uses: swarm.join
        with:
          node: ${{ item.name }}
          role: manager
          labels: ${{ item.labels }}
          availability: ${{ item.availability }}
          left: ${{ item.way == 'rejoin' }}
          listen_addr: ${{ (steps.leave.outputs.addresses or {}).listen_addr }}
          data_path_addr: >-
            ${{ inputs.data_path_addr[item.name]
            or (steps.leave.outputs.addresses or {}).data_path_addr }}
      - id: promote
        title: Promote the worker ${{ item.name }}
        note: ${{ item.risk }}
        if: item.way == "promote"
        uses: swarm.promote
        with: { node_id: "${{ item.node_id }}" }
      - id: agreed
        title: Make sure that ${{ item.name }} is reachable, and that the managers agree on a leader
        wait_for: >-
          swarm.is_working_manager(state.swarm, item.name) and swarm.managers_agree(state.swarm)
        every: 2s
        timeout: 1m
        message: >-
          Waiting until every manager names the same leader, and the leader reaches
          ${{ item.name }}.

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
    lasting: true
    message: ${{ swarm.describe_waiting_data(state.swarm) }}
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
