# yaml-language-server: $schema=runbook.schema.json
runbook: swarm/recover-quorum
version: 1.0.0
title: Recover a swarm that has lost its quorum
description: |
  The swarm cannot elect a leader, because too few managers are available. It is best if the missing managers come back, so the runbook first waits for
  them. If the missing managers do not come back, the runbook forces a new cluster from one survivor. The survivor's services, secrets and configs stay.
  You lose changes that reached only the missing managers. The other old managers that answer leave the swarm and join again, one at a time.
  The runbook removes the records of lost machines. Empty machines join in their place until there are enough managers.
  Old managers that are not needed as managers join as workers.
  The runbook leaves machines and records alone that its plan does not name, and lists them at the end.
  Each manager that does not answer needs an attestation (--attest NODE). You confirm that the machine can never start again with its old state.
  Otherwise, these managers could continue the old swarm beside the new one.
source: { document: disaster-recovery, section: Recover from losing the quorum }

inputs:
  survivor:
    type: node
    default: ${{ swarm.best_survivor(state.swarm) }}
    description: The manager that the new cluster is built from
  managers:
    type: integer
    min: 1
    default: ${{ odd_at_most(math.max(1, seen(state.swarm.quorum, "voters") or 1)) }}
    description: The number of managers at the end, which must be odd
  grace:
    type: duration
    default: ${{ swarm.default_grace(state.swarm, run.attested) }}
    description: >-
      How long to wait for the missing managers before a new cluster is forced. The default is 30s
      if all of them are attested, otherwise 2m
  replacements:
    type: duration
    default: 1m
    description: How long to wait for machines that replace the lost managers
  autolock:
    type: string
    enum: ["on", "off", unknown]
    default: unknown
    description: Whether the swarm is autolocked. Only needed if quorate cannot detect autolock
  copy_aside:
    type: boolean
    default: true
    description: Copy the survivor's swarm folder before a new cluster is forced, if quorate can run commands on that machine
  join:
    type: list
    items: node
    default: []
    description: Additional machines that join as managers. They must not be in a swarm yet
  promote:
    type: list
    items: node
    default: []
    description: Workers to promote to managers
  data_path_addr:
    type: map
    keys: node
    default: {}
    description: "The address or network interface that each node uses for container traffic, such as {node2: eth1}. By default, each node keeps its address if quorate can read this address. A new machine does not get the address of the lost node, so name its address here"
  rejoin_as_workers:
    type: boolean
    default: true
    description: Join old managers as workers if the swarm has enough managers. If this input is false, they stay outside the swarm

state:
  swarm: { probe: swarm.cluster }

preconditions:
  - id: one-swarm
    check: not swarm.two_swarms
    message: ${{ swarm.problem_summary(state.swarm) }}
  - id: no-quorum
    check: swarm.no_quorum
    message: ${{ swarm.instead_of_forcing(state.swarm).text }}
    fix: ${{ swarm.instead_of_forcing(state.swarm).fix }}
  - id: obstacle
    check: swarm.obstacle_to_forcing(state.swarm) == ""
    message: ${{ swarm.obstacle_to_forcing(state.swarm) }}.
    fix: ${{ swarm.repair_fix(state.swarm) }}
  - id: survivor
    check: >-
      (state.swarm.engines[inputs.survivor] or {}).answers == true and
      state.swarm.engines[inputs.survivor].control
    message: >-
      ${{ swarm.describe_engine(state.swarm, inputs.survivor) }}. A new cluster can be forced only
      on a manager that answers. Start the engine of an old manager.
    fix:
      - if: count(swarm.survivors(state.swarm)) > 0
        advice: Choose a manager that answers
        runbook: swarm/recover-quorum
        inputs: { survivor: "${{ swarm.best_survivor(state.swarm) }}" }
      - if: count(swarm.survivors(state.swarm)) == 0
        advice: If no old manager can start, restore a backup
        runbook: swarm/restore
        inputs: { file: FILE }
  - id: autolock-on
    check: swarm.autolock_state(state.swarm, inputs.survivor, inputs.autolock) ~= "on"
    message: >-
      The swarm is autolocked, so forcing a new cluster would make the engine of
      ${{ inputs.survivor }} inactive. Unlock a majority of the old managers instead (run docker
      swarm unlock on each). The swarm then has its quorum again. If their machines are lost, start
      their disks or backups on machines with the old addresses first.
  - id: autolock-unknown
    check: swarm.autolock_state(state.swarm, inputs.survivor, inputs.autolock) == "off"
    message: "quorate cannot find out on ${{ inputs.survivor }} whether the swarm is autolocked. Forcing a new cluster would make the engine of an autolocked swarm inactive. If the swarm is autolocked, unlock a majority of the old managers instead (run docker swarm unlock on each)."
    fix:
      advice: If you know that the swarm is not autolocked
      runbook: swarm/recover-quorum
      inputs: { autolock: "off" }
  - id: join-engines
    check: count(swarm.without_engine(state.swarm, site.nodes, inputs.join)) == 0
    message: >-
      quorate cannot join a machine without its engine. Add the engine of
      ${{ table.concat(swarm.without_engine(state.swarm, site.nodes, inputs.join), ", ") }} to the
      site file, or change the input join.
  - id: odd-input
    check: inputs.managers % 2 == 1
    message: >-
      An even number of managers (${{ inputs.managers }}) tolerates no more failures than the odd
      number below it (${{ inputs.managers - 1 }}).
    fix:
      advice: Choose an odd number
      runbook: swarm/recover-quorum
      inputs: { managers: "${{ inputs.managers + 1 }}" }

steps:
  - id: grace
    title: >-
      Wait for ${{ count(swarm.lost_managers(state.swarm)) > 0 and
      table.concat(swarm.lost_managers(state.swarm), ", ") or "the other managers" }} to come back
    wait_for: state.swarm.quorum.held
    every: 2s
    timeout: ${{ swarm.remaining_grace(state.swarm, inputs.grace) }}
    message: "No quorum: ${{ state.swarm.quorum.answering }} of ${{ state.swarm.quorum.voters }} managers answer, but ${{ state.swarm.quorum.needed }} are needed. If you can, start the missing managers. This is safer than forcing a new cluster."
    on_failure: continue

  - id: copy
    title: "Copy ${{ inputs.survivor }}'s swarm folder to ${{ state.swarm.engines[inputs.survivor].root_dir }}/swarm.quorate-*"
    if: inputs.copy_aside and not state.swarm.quorum.held and swarm.can_copy_directory(state.swarm, inputs.survivor)
    uses: swarm.copy_directory
    with:
      node: ${{ inputs.survivor }}
      root: ${{ state.swarm.engines[inputs.survivor].root_dir }}

  - id: survivor
    title: "Check the survivor: ${{ swarm.describe_engine(state.swarm, inputs.survivor) }}${{ count(swarm.preflight_warnings(state.swarm)) > 0 and '. Warning: ' .. table.concat(swarm.preflight_warnings(state.swarm), '. Warning: ') or '' }}"
    wait_for: state.swarm.quorum.held or state.swarm.engines[inputs.survivor].control
    every: 2s
    timeout: 10s
    message: ${{ swarm.describe_engine(state.swarm, inputs.survivor) }}

  - id: force
    title: "Rebuild the swarm from ${{ inputs.survivor }} alone. Changes that ${{ inputs.survivor }} has missed are lost. Its tasks restart${{ swarm.can_copy_directory(state.swarm, inputs.survivor) and '' or '. quorate cannot read its swarm folder and makes NO copy' }}"
    if: not state.swarm.quorum.held
    uses: swarm.force_new_cluster
    with: { node: "${{ inputs.survivor }}", autolock: "${{ swarm.autolock_state(state.swarm, inputs.survivor, inputs.autolock) }}", data_path_addr: "${{ inputs.data_path_addr[inputs.survivor] }}" }
    timeout: 6m

  - id: found
    title: Wait until ${{ inputs.survivor }} and the workers are ready
    wait_for: swarm.workers_ready(state.swarm)
    every: 2s
    timeout: 1m
    message: Waiting until the survivor and the workers are ready in the new cluster.
    effect: { swarm: "${{ swarm.after_workers_ready(state.swarm) }}" }
    on_failure: continue

  - id: return
    title: Make the old manager ${{ item.name }} leave and join again
    for_each: ${{ swarm.leftover_nodes(state.swarm, true) }}
    unplanned: ${{ swarm.record_fixes(state.swarm, item) }}
    steps:
      - id: leave
        if: swarm.has_engine(state.swarm, item.name, item.node_id)
        title: Remove ${{ item.name }} from the old swarm. ${{ swarm.task_loss(state.swarm, item.name) }}
        uses: swarm.leave
        with: { node: "${{ item.name }}", node_id: "${{ item.node_id }}" }
        timeout: 5m
      - id: down
        title: Wait until the swarm has noticed that ${{ item.name }} has left
        wait_for: swarm.node_state(state.swarm, item.node_id) == "down" or swarm.node_state(state.swarm, item.node_id) == "gone"
        every: 2s
        timeout: 90s
        message: Waiting until the swarm reports the old node ${{ item.name }} as down.
        effect: { swarm: "${{ swarm.after_node_down(state.swarm, item.node_id) }}" }
      - id: remove
        title: Delete the old record of ${{ item.name }}
        uses: swarm.remove_node
        with: { node_id: "${{ item.node_id }}", name: "${{ item.name }}" }
        timeout: 3m
      - id: join
        title: Join ${{ item.name }} again, with the role ${{ state.swarm.quorum.voters < inputs.managers and item.role or "worker" }}
        if: state.swarm.quorum.voters < inputs.managers or not contains(inputs.join, item.name) and (inputs.rejoin_as_workers or item.role == "worker")
        uses: swarm.join
        with:
          node: ${{ item.name }}
          role: ${{ state.swarm.quorum.voters < inputs.managers and item.role or "worker" }}
          labels: ${{ item.labels }}
          availability: ${{ item.availability }}
          left: true
          listen_addr: ${{ (steps.leave.outputs.addresses or {}).listen_addr }}
          data_path_addr: ${{ inputs.data_path_addr[item.name] or (steps.leave.outputs.addresses or {}).data_path_addr }}
        timeout: 4m

  - id: calm
    title: Wait until the swarm knows which nodes are up
    wait_for: swarm.node_states_known(state.swarm)
    every: 3s
    timeout: 2m
    message: Waiting until every node is ready or down. After a new cluster is forced, the nodes need about half a minute.
    effect: { swarm: "${{ swarm.after_node_states_known(state.swarm) }}" }
    on_failure: continue

  - id: machines
    title: "Wait for empty machines in place of ${{ table.concat(swarm.former_managers(state.swarm), ', ') }}. Without them the swarm has ${{ state.swarm.quorum.voters }} of ${{ inputs.managers }} managers"
    if: count(swarm.former_managers(state.swarm)) > 0
    wait_for: swarm.machines_back(state.swarm, inputs.managers)
    every: 3s
    timeout: ${{ inputs.replacements }}
    message: The swarm has ${{ state.swarm.quorum.voters }} of ${{ inputs.managers }} managers. Start machines that replace the lost managers. Their Docker engines must not be in a swarm.
    effect: { swarm: "${{ swarm.after_machines_back(state.swarm) }}" }
    on_failure: continue

  - id: one_swarm
    title: Make sure that there is one swarm
    wait_for: not state.swarm.split
    every: 1s
    timeout: 5s
    message: ${{ swarm.problem_summary(state.swarm) }}

  - id: replace
    title: Delete the old record of ${{ item.name }}, and join its new machine if there is one
    for_each: ${{ swarm.leftover_nodes(state.swarm) }}
    unplanned: ${{ swarm.record_fixes(state.swarm, item) }}
    steps:
      - id: leave
        if: swarm.has_old_state(state.swarm, item.name, item.node_id) and item.role == "manager"
        title: Remove ${{ item.name }} from the old swarm. ${{ swarm.task_loss(state.swarm, item.name) }}
        uses: swarm.leave
        with: { node: "${{ item.name }}", node_id: "${{ item.node_id }}" }
        timeout: 5m
      - id: down
        title: Wait until the swarm has noticed that ${{ item.name }} is down
        wait_for: swarm.node_state(state.swarm, item.node_id) == "down" or swarm.node_state(state.swarm, item.node_id) == "gone"
        every: 2s
        timeout: 90s
        message: Waiting until the swarm reports the old node ${{ item.name }} as down.
        effect: { swarm: "${{ swarm.after_node_down(state.swarm, item.node_id) }}" }
      - id: remove
        title: Delete the old record of ${{ item.name }}
        uses: swarm.remove_node
        with: { node_id: "${{ item.node_id }}", name: "${{ item.name }}" }
        timeout: 3m
      - id: join
        title: Join the new ${{ item.name }} with the role ${{ state.swarm.quorum.voters < inputs.managers and item.role or "worker" }}
        # An old worker joins only if its swarm folder is certainly empty. Otherwise, the run would stop for an attestation.
        if: >-
          swarm.can_join(state.swarm, item.name) and (state.swarm.quorum.voters < inputs.managers and item.role == "manager" or
          not contains(inputs.join, item.name) and (inputs.rejoin_as_workers and not steps.leave.skipped or item.role == "worker" and state.swarm.engines[item.name].swarm_dir == "empty"))
        uses: swarm.join
        with:
          node: ${{ item.name }}
          role: ${{ state.swarm.quorum.voters < inputs.managers and item.role or "worker" }}
          labels: ${{ item.labels }}
          availability: ${{ item.availability }}
          left: ${{ steps.leave.ok and not steps.leave.skipped }}
          listen_addr: ${{ (steps.leave.outputs.addresses or {}).listen_addr }}
          data_path_addr: ${{ inputs.data_path_addr[item.name] or (steps.leave.outputs.addresses or {}).data_path_addr }}
        timeout: 4m

  - id: add
    title: Join ${{ item }} as an additional manager
    for_each: ${{ inputs.join }}
    unless: swarm.is_member(state.swarm, item)
    uses: swarm.join
    with: { node: "${{ item }}", role: manager, data_path_addr: "${{ inputs.data_path_addr[item] }}" }
    timeout: 4m

  - id: promote
    title: Make ${{ item }} a manager
    for_each: ${{ inputs.promote }}
    unless: swarm.is_member(state.swarm, item)
    uses: swarm.promote
    with: { node_id: "${{ swarm.node_id(state.swarm, item) }}" }
    timeout: 2m

  - id: odd
    title: Make ${{ swarm.spare_manager(state.swarm).name }} a worker, because an even number of managers (${{ state.swarm.quorum.voters }}) adds no fault tolerance
    if: >-
      not steps.force.skipped and swarm.spare_manager(state.swarm) ~= nil and
      count(inputs.join) + count(inputs.promote) == 0
    uses: swarm.demote
    with: { node_id: "${{ swarm.spare_manager(state.swarm).node_id }}" }
    timeout: 2m
    on_failure: continue

  - id: services
    title: Wait until every service runs all its tasks
    wait_for: count(swarm.underreplicated_services(state.swarm)) == 0
    every: 3s
    timeout: 2m
    message: "Services with too few running tasks: ${{ table.concat(swarm.underreplicated_services(state.swarm), ', ') }}"
    effect: { swarm: "${{ swarm.after_services_started(state.swarm) }}" }
    on_failure: continue

  - id: agreed
    title: Make sure that every manager names the same leader
    wait_for: swarm.managers_agree(state.swarm)
    every: 2s
    timeout: 1m
    message: Waiting until every manager names the same leader.
    on_failure: continue

postconditions:
  - id: no-problem
    check: swarm.recovery_problem(state.swarm) == ""
    message: ${{ swarm.recovery_problem(state.swarm) }}
    fix: ${{ swarm.repair_fix(state.swarm) }}
  - id: managers-agree
    check: swarm.managers_agree(state.swarm)
    message: >-
      The swarm is not healthy yet. Not every manager that answers names the same leader, or the
      leader does not reach every manager, or an engine is pending or has an error. Run
      ${{ suggest('diagnose') }} to find the cause.
    fix: ${{ swarm.repair_fix(state.swarm) }}
  - id: enough-managers
    check: state.swarm.quorum.voters >= inputs.managers
    message: >-
      The swarm has only ${{ state.swarm.quorum.voters }} of ${{ inputs.managers }}
      managers.${{ swarm.advice_for_managers(state.swarm, inputs.managers) }}${{
      count(run.attested) > 0 and " Keep " .. table.concat(run.attested, ", ") .. " switched off" ..
      " until you have deleted their swarm data (/var/lib/docker/swarm). With this data, they" ..
      " could form a second swarm." or "" }}
    fix: ${{ swarm.manager_fixes(state.swarm, inputs.managers) }}
  - id: odd-managers
    check: state.swarm.quorum.voters % 2 == 1
    message: >-
      An even number of managers (${{ state.swarm.quorum.voters }}) tolerates no more failures than
      the odd number below it
      (${{ state.swarm.quorum.voters - 1 }}).${{ swarm.advice_for_managers(state.swarm) }}
    fix: ${{ swarm.manager_fixes(state.swarm) }}
  - id: all-tasks
    check: count(swarm.underreplicated_services(state.swarm)) == 0
    message: >-
      Services with too few running tasks:
      ${{ table.concat(swarm.underreplicated_services(state.swarm), ", ") }}.
    fix: { advice: To find the cause or restart the tasks, runbook: swarm/repair-services }
