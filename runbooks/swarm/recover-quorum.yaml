# yaml-language-server: $schema=runbook.schema.json
runbook: swarm/recover-quorum
version: 1.0.0
title: Recover a swarm that has lost its quorum
description: |
  The runbook waits for the missing managers. If they stay away, it forces a new cluster from one
  survivor. Services, secrets and configs stay. You lose changes that the survivor has missed.
  Old managers and empty machines then join, one at a time, until there are enough managers.
  Machines and records that the plan does not name stay unchanged, and are listed at the end.
  Attest each manager that does not answer (--attest NODE): it can never start again with its old
  state. Otherwise, it could continue the old swarm beside the new one.
  An autolocked swarm needs its unlock key (--input key_file=FILE). The survivor then restarts with
  a decrypted key, which stays in memory. The swarm ends autolocked, with the same unlock key.
source: { document: disaster-recovery, section: Recover from losing the quorum }

inputs:
  survivor:
    type: node
    default: ${{ swarm.best_survivor(state.swarm) }}
    description: The manager to rebuild from. By default, it has the newest Raft log
  managers:
    type: integer
    min: 1
    default: ${{ swarm.usual_manager_count(state.swarm) }}
    description: The number of managers at the end, which must be odd
  grace:
    type: duration
    default: ${{ swarm.default_grace(state.swarm, run.attested) }}
    description: >-
      How long to wait for the missing managers. The default is 2m, 30s if all are attested, and 0s
      if empty machines have certainly replaced them
  replacements: { type: duration, default: 1m, description: How long to wait for empty machines }
  autolock:
    type: string
    enum: ["on", "off", unknown]
    default: unknown
    description: Whether the swarm is autolocked. Only needed if quorate cannot detect autolock
  key_file: { type: path, description: A file with the unlock key of an autolocked swarm }
  stop_engine:
    type: list
    items: string
    default: [systemctl, stop, docker.socket, docker]
    description: >-
      The command that stops an autolocked survivor's engine. The command runs on the node. If one
      of its words contains {node}, it runs on this machine instead
  start_engine:
    type: list
    items: string
    default: [systemctl, start, docker]
    description: The command that starts this engine again, in the same form
  copy_aside: { type: boolean, default: true, description: First copy each manager's swarm folder }
  keep_last_changes:
    type: boolean
    default: true
    description: >-
      Keep the last entries of the survivor's Raft log, which Docker would drop. They can include
      a change whose command has failed during the outage, but no unconfirmed removal
  join: { type: list, items: node, default: [], description: Empty machines to add as managers }
  promote: { type: list, items: node, default: [], description: Workers to promote to managers }
  data_path_addr:
    type: map
    keys: node
    default: {}
    description: >-
      The address or interface for container traffic, such as {node2: eth1}. A node keeps its
      address if quorate can read it. A new machine does not get the address of the lost node
  rejoin_as_workers: { type: boolean, default: true, description: Join spare managers as workers }

state: { swarm: { probe: swarm.cluster } }

vars:
  containers: ${{ swarm.running_containers(state.swarm) }}
  own_containers: ${{ swarm.running_containers(state.swarm, { inputs.survivor }) }}
  other_containers: >-
    ${{ filter(vars.containers, function(_, name) return name ~= inputs.survivor end) }}

preconditions:
  - id: one-swarm
    check: not swarm.two_swarms
    message: ${{ swarm.problem_summary(state.swarm) }}
  - id: no-quorum
    check: swarm.no_quorum or swarm.needs_unlock_key(state.swarm)
    message: ${{ swarm.instead_of_forcing(state.swarm).text }}
    fix: ${{ swarm.instead_of_forcing(state.swarm).fix }}
  - id: obstacle
    check: swarm.obstacle_to_forcing(state.swarm) == ""
    message: ${{ swarm.obstacle_to_forcing(state.swarm) }}.
    fix: ${{ swarm.repair_fix(state.swarm) }}
  - id: survivor
    check: contains(swarm.survivors(state.swarm), inputs.survivor)
    message: ${{ swarm.instead_of_survivor(state.swarm, inputs.survivor).text }}
    fix: ${{ swarm.instead_of_survivor(state.swarm, inputs.survivor).fix }}
  - id: newest-log
    check: >-
      not inputs.copy_aside
      or swarm.instead_of_blocked_survivor(state.swarm, inputs.survivor).text == ""
    message: ${{ swarm.instead_of_blocked_survivor(state.swarm, inputs.survivor).text }}
    fix: ${{ swarm.instead_of_blocked_survivor(state.swarm, inputs.survivor).fix }}
  - id: autolock-on
    check: >-
      swarm.autolock_state(state.swarm, inputs.survivor, inputs.autolock) ~= "on"
      or inputs.key_file ~= nil
    message: ${{ swarm.describe_autolock(inputs.survivor, "on") }}
    fix:
      advice: Write the unlock key into a file, and name that file
      runbook: swarm/recover-quorum
      inputs: { key_file: FILE }
  - id: key-readable
    check: >-
      swarm.autolock_state(state.swarm, inputs.survivor, inputs.autolock) ~= "on"
      or swarm.can_copy_directory(state.swarm, inputs.survivor)
    message: >-
      The swarm is autolocked, and quorate cannot read the key of ${{ inputs.survivor }}. Give this
      node an ssh:// URL for root in the site file.
  - id: autolock-unknown
    check: swarm.autolock_state(state.swarm, inputs.survivor, inputs.autolock) ~= "unknown"
    message: ${{ swarm.describe_autolock(inputs.survivor, "unknown") }}
    fix:
      advice: If you know that the swarm is not autolocked
      runbook: swarm/recover-quorum
      inputs: { autolock: "off" }
  - id: own-address
    check: >-
      swarm.new_address(state.swarm, inputs.survivor) == nil
      or inputs.managers == 1 and not inputs.rejoin_as_workers
    message: >-
      ${{ inputs.survivor }} has the address ${{ swarm.new_address(state.swarm, inputs.survivor) }}
      now, but the swarm keeps ${{ state.swarm.engines[inputs.survivor].address }} for it. So no
      machine can join until swarm/change-address has run.
    fix:
      advice: First recover with one manager
      runbook: swarm/recover-quorum
      inputs: { managers: 1, rejoin_as_workers: false }
  - id: join-engines
    check: count(swarm.without_engine(state.swarm, site.nodes, inputs.join)) == 0
    message: ${{ swarm.describe_missing_engines(state.swarm, site.nodes, inputs.join) }}
  - id: odd-input
    check: inputs.managers % 2 == 1
    message: ${{ swarm.describe_even_number(inputs.managers) }}
    fix:
      advice: Choose an odd number
      runbook: swarm/recover-quorum
      inputs: { managers: "${{ inputs.managers + 1 }}" }
  - id: start-first
    severity: warning
    check: swarm.cheaper_start(state.swarm) == ""
    message: ${{ swarm.cheaper_start(state.swarm) }}

steps:
  # 1. Prefer the return of the managers. Nothing is lost yet.
  - id: grace
    title: Wait for ${{ swarm.describe_missing_managers(state.swarm) }} to come back
    # Locked managers do not notice each other.
    if: seen(state.swarm.quorum, "held") ~= nil and inputs.grace ~= "0s"
    uses: swarm.until_quorum
    timeout: ${{ swarm.remaining_grace(state.swarm, inputs.grace) }}
    on_failure: continue
  - id: copy
    title: Copy ${{ swarm.describe_copy(state.swarm, inputs.survivor) }}
    if: >-
      inputs.copy_aside and not swarm.has_quorum(state.swarm)
      and swarm.can_copy_directory(state.swarm, inputs.survivor)
    uses: swarm.copy_directory
    with:
      node: ${{ inputs.survivor }}
      root: ${{ state.swarm.engines[inputs.survivor].root_dir }}

  # 2. The point of no return. Docker cannot force an autolocked manager while its key is encrypted.
  - id: autolocked
    title: Rebuild the swarm with the unlock key
    if: >-
      swarm.autolock_state(state.swarm, inputs.survivor, inputs.autolock) == "on"
      and not swarm.has_quorum(state.swarm) and swarm.obstacle_to_forcing(state.swarm) == ""
    vars: { root: "${{ state.swarm.engines[inputs.survivor].root_dir }}" }
    setup:
      - id: decrypt
        title: Restart ${{ inputs.survivor }} with a decrypted key, which stays in memory
        if: not swarm.has_quorum(state.swarm)
        uses: swarm.decrypt_key
        with:
          node: ${{ inputs.survivor }}
          root: ${{ vars.root }}
          key_file: ${{ inputs.key_file }}
          stop_command: ${{ inputs.stop_engine }}
          start_command: ${{ inputs.start_engine }}
    steps:
      - &force
        id: rebuild
        title: Rebuild the swarm from ${{ inputs.survivor }} alone
        note:
          - Changes that ${{ inputs.survivor }} has missed are lost. Its tasks restart
          - ${{ swarm.last_change_warning(state.swarm, inputs.survivor, inputs.keep_last_changes) }}
          - ${{ swarm.forcing_warnings(state.swarm, inputs.survivor) }}
        if: not swarm.has_quorum(state.swarm)
        uses: swarm.force_new_cluster
        with:
          node: ${{ inputs.survivor }}
          autolock: ${{ swarm.autolock_state(state.swarm, inputs.survivor, inputs.autolock) }}
          key_file: ${{ inputs.key_file }}
          advertise_addr: ${{ swarm.new_address(state.swarm, inputs.survivor) }}
          data_path_addr: ${{ inputs.data_path_addr[inputs.survivor] }}
          keep_last_changes: >-
            ${{ inputs.keep_last_changes
            and swarm.can_copy_directory(state.swarm, inputs.survivor) }}
    always:
      - id: encrypt
        title: Encrypt the key of ${{ inputs.survivor }} again, with the same unlock key
        uses: swarm.encrypt_key
        with:
          node: ${{ inputs.survivor }}
          root: ${{ vars.root }}
          stop_command: ${{ inputs.stop_engine }}
          start_command: ${{ inputs.start_engine }}
  - id: key
    title: Check that your key unlocks the recovered swarm
    if: not steps.autolocked.skipped
    uses: swarm.check_unlock_key
    with: { node: "${{ inputs.survivor }}", key_file: "${{ inputs.key_file }}" }
  - { id: survivor, uses: swarm.until_survivor_ready, with: { node: "${{ inputs.survivor }}" } }
  - id: force
    <<: *force
    if: not state.swarm.quorum.held
  # The later steps can wait for minutes, or for a person.
  - id: own_containers
    title: Revive ${{ swarm.describe_containers(vars.own_containers) }}, if down or disconnected
    if: count(vars.own_containers) > 0
    uses: swarm.restore_containers
    with:
      before: ${{ vars.own_containers }}
      forced: >-
        ${{ not (steps.force.skipped and steps.autolocked.skipped) and inputs.survivor or nil }}
    on_failure: continue
  # A worker can need half a minute. If no old manager can return, their tasks move first.
  - id: found
    if: not swarm.are_former_managers_wiped(state.swarm)
    uses: swarm.until_workers_ready
    on_failure: continue

  # 3. Old managers that answer leave and join again, before they can form a second swarm.
  - id: return
    title: Make the old manager ${{ item.name }} leave and join again
    for_each: ${{ swarm.leftover_nodes(state.swarm, true) }}
    unplanned: ${{ swarm.record_fixes(state.swarm, item) }}
    uses: runbook:swarm/rejoin-node
    with:
      record: ${{ item }}
      answered: true
      managers: ${{ inputs.managers }}
      reserved: ${{ inputs.join }}
      copy: ${{ inputs.copy_aside }}
      as_worker: ${{ inputs.rejoin_as_workers }}
      data_path_addr: ${{ inputs.data_path_addr[item.name] }}
  - id: calm
    if: not steps.found.skipped
    uses: swarm.until_node_states_known
    on_failure: continue

  # 4. Empty machines take the place of the lost ones.
  - id: machines
    if: swarm.expects_machines(state.swarm) and not swarm.is_leader_isolated(state.swarm)
    uses: swarm.until_machines_back
    with: { managers: "${{ inputs.managers }}" }
    timeout: ${{ inputs.replacements }}
    on_failure: continue
  - { id: one_swarm, uses: swarm.until_one_swarm }
  - id: replace
    title: Delete the old record of ${{ item.name }}, and join its new machine if there is one
    for_each: ${{ swarm.replaceable_nodes(state.swarm) }}
    unplanned: ${{ swarm.record_fixes(state.swarm, item) }}
    uses: runbook:swarm/rejoin-node
    with:
      record: ${{ item }}
      managers: ${{ inputs.managers }}
      reserved: ${{ inputs.join }}
      copy: ${{ inputs.copy_aside }}
      as_worker: ${{ inputs.rejoin_as_workers }}
      data_path_addr: ${{ inputs.data_path_addr[item.name] }}
  - { id: workers, if: steps.found.skipped, uses: swarm.until_workers_ready, on_failure: continue }

  # 5. Reach an odd number of managers, and let the swarm settle.
  - id: add
    title: Join ${{ item }} as an additional manager
    for_each: ${{ inputs.join }}
    unless: swarm.is_member(state.swarm, item) or swarm.is_cut_off(state.swarm, item)
    uses: swarm.join
    with:
      node: ${{ item }}
      role: manager
      data_path_addr: ${{ inputs.data_path_addr[item] }}
  - id: promote
    title: Make ${{ item }} a manager
    for_each: ${{ inputs.promote }}
    unless: swarm.is_member(state.swarm, item)
    uses: swarm.promote
    with: { node_id: "${{ swarm.node_id(state.swarm, item) }}" }
  - id: odd
    title: Make ${{ swarm.spare_manager(state.swarm).name }} a worker
    note: An even number of managers (${{ state.swarm.quorum.voters }}) adds no fault tolerance
    if: >-
      not (steps.force.skipped and steps.autolocked.skipped)
      and swarm.spare_manager(state.swarm) ~= nil
      and count(inputs.join) + count(inputs.promote) == 0
    uses: swarm.demote
    with: { node_id: "${{ swarm.spare_manager(state.swarm).node_id }}" }
    on_failure: continue
  - { id: services, uses: swarm.until_tasks_started, on_failure: continue }
  - id: overlay
    note: ${{ swarm.overlay_doubt(state.swarm) }}
    uses: swarm.until_overlay_joined
    on_failure: continue
  - { id: agreed, uses: swarm.until_managers_agree, on_failure: continue }

  - id: containers
    title: Revive ${{ swarm.describe_containers(vars.other_containers) }}, if down or disconnected
    if: count(vars.other_containers) > 0
    uses: swarm.restore_containers
    with: { before: "${{ vars.other_containers }}" }
    on_failure: continue

postconditions:
  - id: data-in-place
    check: swarm.describe_waiting_data(state.swarm) == ""
    lasting: true
    message: ${{ swarm.describe_waiting_data(state.swarm) }}
  - id: reachable
    check: swarm.describe_cut_off(state.swarm) == ""
    message: ${{ swarm.describe_cut_off(state.swarm) }}
  - id: no-problem
    check: swarm.recovery_problem(state.swarm) == ""
    message: ${{ swarm.recovery_problem(state.swarm) }}
    fix: ${{ swarm.repair_fix(state.swarm) }}
  - id: managers-agree
    check: swarm.managers_agree(state.swarm)
    message: ${{ swarm.describe_disagreement() }}
    fix: ${{ swarm.repair_fix(state.swarm) }}
  - id: enough-managers
    check: state.swarm.quorum.voters >= inputs.managers
    lasting: true
    message: ${{ swarm.describe_too_few_managers(state.swarm, inputs.managers, run.attested) }}
    fix: ${{ swarm.manager_fixes(state.swarm, inputs.managers) }}
  - id: odd-managers
    check: state.swarm.quorum.voters % 2 == 1
    message: ${{ swarm.describe_even_swarm(state.swarm) }}
    fix: ${{ swarm.manager_fixes(state.swarm) }}
  - id: all-tasks
    check: count(swarm.lacking_services(state.swarm)) == 0
    message: ${{ swarm.describe_lacking_services(state.swarm) }}.
    fix: { advice: To find the cause or restart the tasks, runbook: swarm/repair-services }
  - id: overlay
    check: swarm.overlay_problem(state.swarm) == ""
    message: ${{ swarm.overlay_problem(state.swarm) }}
    fix: ${{ swarm.overlay_fix(state.swarm) }}
  - id: containers-back
    check: swarm.describe_lost_containers(state.swarm, vars.containers) == ""
    message: ${{ swarm.describe_lost_containers(state.swarm, vars.containers) }}
