# yaml-language-server: $schema=runbook.schema.json
runbook: swarm/restore
version: 1.0.0
title: Restore a swarm from the backup of a manager
description: |
  Use this runbook if no manager has its state any more. The runbook copies the swarm folder from
  the backup to an empty machine with the same engine version. It starts the engine and forces a new
  cluster there. Then new machines join in place of the other managers. The runbook keeps the
  existing swarm folder under another name. All changes that were made after the backup are lost.
  A new swarm that has taken the place of the old one ends, and the plan names what it loses.
  The machine can have a new name and a new address. The swarm then moves to this address, as in
  swarm/change-address: each node joins again, with its labels, and its tasks restart. This needs a
  root shell on one worker, or on a second empty machine.
  If an old manager does not answer, it needs an attestation (--attest NODE). You confirm that
  the machine can never start again with its old state. The backup of an autolocked swarm needs the
  unlock key that was valid when the backup was made (--input key_file=FILE).
source: { document: disaster-recovery, section: Recover from losing the quorum }

inputs:
  file:
    type: path
    required: true
    description: The backup, a tar.gz or tar of a manager's swarm folder
  node:
    type: node
    default: ${{ swarm.node_of_backup(state.swarm, state.backup.node, state.backup.address) }}
    description: The machine that gets the backup. By default, an empty machine of the site
  address:
    type: string
    default: ${{ state.backup.address or "" }}
    description: The swarm address of the backed-up machine when the backup was made
  engine:
    type: string
    default: ${{ state.backup.engine or "" }}
    description: The engine version of the backed-up machine when the backup was made
  managers:
    type: integer
    min: 1
    description: >-
      The number of managers at the end, which must be odd. The default is the number of managers
      in the backup
  key_file: { type: path, description: A file with the unlock key of an autolocked swarm }
  save_tasks:
    type: boolean
    default: true
    description: First save the running tasks that the backup may lack, each on its own node
  only_manager:
    type: boolean
    default: false
    description: >-
      Whether the backed-up machine was the only manager when the backup was made. Only needed to
      unlock an autolocked swarm by hand, without key_file
  replacements:
    type: duration
    default: 1m
    description: How long to wait for machines that replace the lost managers
  join:
    type: list
    items: node
    default: []
    description: >-
      Additional machines that join as managers. They must not be in a swarm yet. At a new address,
      the default is the empty machines of the site
  data_path_addr:
    type: map
    keys: node
    default: {}
    description: >-
      The address or network interface that each node uses for container traffic, such as
      {node2: eth1}. By default, each node keeps its address if quorate can read this address. A new
      machine does not get the address of the lost node, so name its address here
  stop_engine:
    type: list
    items: string
    default: [systemctl, stop, docker.socket, docker]
    description: >-
      The command that stops the engine. The command runs on the node. If one of its words contains
      {node}, it runs on this machine instead
  start_engine:
    type: list
    items: string
    default: [systemctl, start, docker]
    description: >-
      The command that starts the engine. The command runs on the node. If one of its words contains
      {node}, it runs on this machine instead

state:
  swarm: { probe: swarm.cluster }
  backup: { probe: docker.archive, with: { file: "${{ inputs.file }}" } }

vars:
  containers: ${{ swarm.running_containers(state.swarm) }}
  new_swarm: ${{ swarm.replaceable_swarm(state.swarm, state.backup) }}
  new_address: ${{ swarm.address_after_restore(inputs.address, site.nodes[inputs.node]) or "" }}
  machines: >-
    ${{ swarm.machines_of_backup(swarm.before_restore(state.swarm, vars.new_swarm.id), state.backup,
    inputs.node, inputs.address) }}
  # The preconditions judge these inputs together, so that the first refusal lists all requirements.
  given:
    file: ${{ inputs.file }}
    node: ${{ inputs.node }}
    address: ${{ inputs.address }}
    engine: ${{ inputs.engine }}
    key_file: ${{ inputs.key_file }}
    only_manager: ${{ inputs.only_manager }}
    data_path_addr: ${{ inputs.data_path_addr }}

preconditions:
  - id: readable
    check: state.backup.readable and not state.backup.encrypted
    message: ${{ swarm.describe_unreadable(state.backup) }}
  - id: kind
    check: state.backup.kind == "swarm"
    message: ${{ inputs.file }} is not a backup of a swarm (${{ state.backup.why }}).
    fix: { advice: Choose another file, runbook: swarm/restore, inputs: { file: FILE } }
  - id: one-swarm
    check: not swarm.two_swarms
    message: ${{ swarm.problem_summary(state.swarm) }}
  - id: no-quorum
    check: not swarm.has_quorum(state.swarm) or vars.new_swarm.leader ~= nil
    message: >-
      The swarm has its quorum, so there is nothing to restore. A restore would undo all changes
      that were made after the backup.${{ swarm.describe_other_swarm(state.swarm, state.backup) }}
    fix: ${{ swarm.repair_fix(state.swarm) }}
  - id: no-refusal
    check: >-
      count(swarm.refusing_managers(swarm.before_restore(state.swarm, vars.new_swarm.id))) == 0
    message: ${{ swarm.quorum_problem(swarm.before_restore(state.swarm, vars.new_swarm.id)) }}.
  - id: no-survivor
    check: count(swarm.survivors(swarm.before_restore(state.swarm, vars.new_swarm.id))) == 0
    message: >-
      The state of a manager still exists on
      ${{ table.concat(swarm.survivors(swarm.before_restore(state.swarm, vars.new_swarm.id)),
      ', ') }}. This state is probably newer than the backup.
      ${{ swarm.quorum_problem(swarm.before_restore(state.swarm, vars.new_swarm.id)) }}.
    fix: ${{ swarm.repair_fix(state.swarm) }}
  # Each of these refusals lists all needs.
  - id: engine-answers
    check: not swarm.restore_needs(state, vars.given, site, run).open["engine-answers"]
    message: &needs ${{ swarm.restore_needs(state, vars.given, site, run).text }}
  - id: empty-machine
    check: not swarm.restore_needs(state, vars.given, site, run).open["empty-machine"]
    message: *needs
  - id: shell
    check: run.rehearsal or site.nodes[inputs.node].shell ~= nil
    message: *needs
  - id: origin-known
    check: not swarm.restore_needs(state, vars.given, site, run).open["origin-known"]
    message: *needs
    fix:
      - if: inputs.address == ""
        advice: If you know both
        runbook: swarm/restore
        inputs: { node: NODE, address: ADDRESS, engine: VERSION }
      - if: inputs.address ~= ""
        advice: If you know it
        runbook: swarm/restore
        inputs: { engine: VERSION }
  - id: same-address
    check: not swarm.restore_needs(state, vars.given, site, run).open["same-address"]
    message: *needs
  - id: own-address
    check: not swarm.restore_needs(state, vars.given, site, run).open["own-address"]
    message: *needs
  - id: same-engine
    check: not swarm.restore_needs(state, vars.given, site, run).open["same-engine"]
    message: *needs
  - id: autolock
    check: not swarm.restore_needs(state, vars.given, site, run).open["autolock"]
    message: *needs
    fix:
      advice: Write the unlock key into a file, and name that file
      runbook: swarm/restore
      inputs: { key_file: FILE }
  - id: odd-input
    check: (inputs.managers or 1) % 2 == 1
    message: ${{ swarm.describe_even_number(inputs.managers) }}
    fix:
      advice: Choose an odd number
      runbook: swarm/restore
      inputs: { managers: "${{ inputs.managers + 1 }}" }
  - id: start-first
    severity: warning
    check: swarm.cheaper_start(state.swarm) == ""
    message: ${{ swarm.cheaper_start(state.swarm) }}

steps:
  - id: unpack
    title: Unpack the backup (${{ dtr.format_age(state.backup.age) }} old) on ${{ inputs.node }}
    note: >-
      ${{ state.backup.manifest == false and "This is the age of the file. Its data can be older"
      or nil }}
    uses: swarm.unpack
    with:
      node: ${{ inputs.node }}
      file: ${{ inputs.file }}
      made: ${{ state.backup.made }}
      replaces: ${{ count(vars.new_swarm.services or {}) > 0 and vars.new_swarm.id or nil }}
      lose_tasks: ${{ not inputs.save_tasks or nil }}
      may_be_older: ${{ state.backup.manifest == false or nil }}
      key_file: ${{ inputs.key_file }}
      root: ${{ state.swarm.engines[inputs.node].root_dir }}
      former: ${{ state.backup.node }}
      machines: ${{ vars.machines }}
      old_address: &old_address ${{ vars.new_address ~= "" and inputs.address or nil }}
      data_path_addr: >-
        ${{ vars.new_address ~= "" and swarm.data_path_after_restore(state.backup, inputs) or nil }}

  - id: dissolve
    title: End the new swarm of ${{ vars.new_swarm.leader }}, and keep a copy of its folder
    note: >-
      ${{ count(vars.new_swarm.services or {}) > 0
      and "LOSES its services: " .. table.concat(vars.new_swarm.services, ", ") or nil }}
    if: vars.new_swarm.leader ~= nil
    uses: swarm.dissolve
    with:
      leader: ${{ vars.new_swarm.leader }}
      cluster_id: ${{ vars.new_swarm.id }}
      nodes: ${{ vars.new_swarm.nodes }}
      services: ${{ count(vars.new_swarm.services or {}) > 0 and vars.new_swarm.services or nil }}

  - id: block
    if: state.backup.volumes == nil or count(state.backup.volumes) > 0
    uses: swarm.block_volumes
    with:
      node: ${{ inputs.node }}
      root: ${{ state.swarm.engines[inputs.node].root_dir }}
      volumes: ${{ state.backup.volumes }}
  - id: stop
    title: Stop the engine of ${{ inputs.node }}
    uses: swarm.stop_engine
    with:
      node: ${{ inputs.node }}
      command: ${{ inputs.stop_engine }}
      start_command: ${{ inputs.start_engine }}

  - id: extract
    title: Replace the swarm folder with the folder from the backup
    uses: swarm.put_in_place
    with: { node: "${{ inputs.node }}", root: "${{ steps.stop.outputs.root }}" }

  - id: start
    title: Start the engine of ${{ inputs.node }}
    uses: swarm.start_engine
    with:
      node: ${{ inputs.node }}
      command: ${{ inputs.start_engine }}
      root: ${{ steps.stop.outputs.root }}
      restored: true
      managers: ${{ state.backup.managers }}
      machines: ${{ vars.machines }}
      old_address: *old_address
      locked: ${{ state.backup.unlock_key }}

  - id: address
    title: Make sure that ${{ inputs.node }} has the address of the restored manager
    if: vars.new_address == ""
    wait_for: swarm.restored_address_problem(state.swarm, inputs.node) == ""
    every: 2s
    timeout: 5s
    message: ${{ swarm.restored_address_problem(state.swarm, inputs.node) }}

  - id: unlock
    title: Wait until a new cluster can be forced on the restored manager
    note: ${{ swarm.describe_unlocking(state.backup, inputs.node) }}
    if: not state.backup.unlock_key or inputs.key_file == nil
    wait_for: >-
      state.swarm.engines[inputs.node].local_state ~= "locked"
      and state.swarm.engines[inputs.node].control
    every: 2s
    timeout: 10m
    message: >-
      Waiting until a new cluster can be forced on ${{ inputs.node }}. If its engine is locked, run
      docker swarm unlock there, with the unlock key that was valid when the backup was made.

  - id: elsewhere
    title: Make ${{ inputs.node }} lead the swarm at its new address ${{ vars.new_address }}
    if: vars.new_address ~= ""
    uses: runbook:swarm/restore-elsewhere
    with:
      node: ${{ inputs.node }}
      old_address: ${{ inputs.address }}
      address: ${{ vars.new_address }}
      managers: &managers ${{ inputs.managers or swarm.managers_of_backup(state.backup) }}
      machines: ${{ vars.machines }}
      join: ${{ swarm.spare_machines(state.swarm, inputs.node, inputs.join, vars.machines) }}
      key_file: ${{ inputs.key_file }}
      stop_engine: ${{ inputs.stop_engine }}
      start_engine: ${{ inputs.start_engine }}
      data_path_addr: ${{ inputs.data_path_addr }}

  - id: recover
    title: Force a new cluster on ${{ inputs.node }}, and add managers
    if: >-
      vars.new_address == ""
      and (swarm.needs_unlock_key(state.swarm) or not state.swarm.quorum.held)
    uses: runbook:swarm/recover-quorum
    with:
      survivor: ${{ inputs.node }}
      managers: *managers
      grace: 1s
      copy_aside: false
      key_file: ${{ inputs.key_file }}
      stop_engine: ${{ inputs.stop_engine }}
      start_engine: ${{ inputs.start_engine }}
      replacements: ${{ inputs.replacements }}
      join: ${{ inputs.join }}
      data_path_addr: ${{ inputs.data_path_addr }}

  - id: found
    title: Wait until the workers have found the restored manager
    if: steps.recover.skipped and steps.elsewhere.skipped
    uses: swarm.until_workers_ready
    timeout: 2m
    on_failure: continue

  - id: services
    if: steps.recover.skipped and steps.elsewhere.skipped
    uses: swarm.until_tasks_started
    on_failure: continue

  - id: overlay
    if: steps.recover.skipped and steps.elsewhere.skipped
    note: ${{ swarm.overlay_doubt(state.swarm) }}
    uses: swarm.until_overlay_joined
    on_failure: continue

  - id: containers
    title: Revive ${{ swarm.describe_containers(vars.containers) }}, if down or disconnected
    if: count(vars.containers) > 0
    uses: swarm.restore_containers
    with: { before: "${{ vars.containers }}" }
    on_failure: continue

# A used runbook can end with an unmet postcondition, after which no further step runs.
always:
  - id: volumes
    if: steps.start.ok
    uses: swarm.name_new_volumes
    with: { node: "${{ inputs.node }}" }

postconditions:
  - id: data-in-place
    check: swarm.describe_waiting_data(state.swarm) == ""
    lasting: true
    message: The swarm is restored. ${{ swarm.describe_waiting_data(state.swarm) }}
  - id: no-problem
    check: swarm.recovery_problem(state.swarm) == ""
    message: ${{ swarm.recovery_problem(state.swarm) }}
    fix: ${{ swarm.repair_fix(state.swarm) }}
  - id: right-swarm
    check: count(swarm.abandoned_workers(state.swarm)) == 0
    message: >-
      ${{ table.concat(swarm.abandoned_workers(state.swarm), ", ") }} still run the tasks of a swarm
      with another ID, so this can be the wrong backup. Do not restart them.
    fix: ${{ swarm.repair_fix(state.swarm) }}
  - id: enough-managers
    check: state.swarm.quorum.voters >= (inputs.managers or 1)
    message: >-
      The swarm is restored, but it has only ${{ state.swarm.quorum.voters }} of
      ${{ inputs.managers }} managers.${{ swarm.advice_for_managers(state.swarm, inputs.managers) }}
      Also rotate the join tokens (docker swarm join-token --rotate manager, and the same for
      worker). If the swarm is autolocked, rotate the unlock key (docker swarm unlock-key --rotate).
    fix: ${{ swarm.manager_fixes(state.swarm, inputs.managers) }}
  - id: all-tasks
    check: count(swarm.lacking_services(state.swarm)) == 0
    message: The swarm is restored. ${{ swarm.describe_lacking_services(state.swarm) }}.
    fix: { advice: To find the cause or restart the tasks, runbook: swarm/repair-services }
  - id: overlay
    check: swarm.overlay_problem(state.swarm) == ""
    message: ${{ swarm.overlay_problem(state.swarm) }}
    fix: ${{ swarm.overlay_fix(state.swarm) }}
  - id: containers-back
    check: swarm.describe_lost_containers(state.swarm, vars.containers) == ""
    message: ${{ swarm.describe_lost_containers(state.swarm, vars.containers) }}
