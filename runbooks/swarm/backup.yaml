# yaml-language-server: $schema=runbook.schema.json
runbook: swarm/backup
version: 1.0.0
title: Back up the state of a swarm
description: |
  Stop the engine of a manager that is not the leader, and pack its swarm folder into a file on this
  machine. Then start the engine, and wait until the manager is reachable again. The other managers
  keep the quorum. Stopping the only manager of a swarm causes an outage, and needs --input
  outage=true --accept-risk swarm.held_quorum. With autolock, also add --input key_file=FILE. If
  quorate dies or loses the connection, a timer starts the engine within two minutes. The timer runs
  on the same machine as the command start_engine. It has no unlock key, so an autolocked manager
  then stays locked until you resume the run. After status 11, the backup is complete, but the swarm
  or a service needs a repair.
  A restore needs a machine with the same engine version, at any address. The file contains keys and
  is not encrypted, so encrypt the file before you store it. The file does not contain the unlock
  key of an autolocked swarm. Without this key, you cannot use the backup.
source: { document: disaster-recovery, section: Swarm disaster recovery }
routine: true

inputs:
  file:
    type: path
    required: true
    description: >-
      The tar.gz file to write. A backup of the same swarm is replaced when the new one is complete.
      Any other file gets a new name
  node:
    type: node
    default: ${{ swarm.best_backup_node(state.swarm) }}
    description: The manager to back up. The default has the fewest tasks, and no local data
  outage:
    type: boolean
    default: false
    description: >-
      Stop the engine even if this is the only manager. You also need
      --accept-risk swarm.held_quorum
  key_file:
    type: path
    description: >-
      A file with the unlock key (SWMKEY-1-…). Only used for the only manager of an autolocked swarm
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
  running_tasks:
    type: map
    default: ${{ swarm.steady_tasks(state.swarm) }}
    description: >-
      The run ends with status 11 if a fault leaves a service with fewer tasks than this, such as
      {web: 3}. The default is the number at the start, or all tasks if that is unknown

state:
  swarm: { probe: swarm.cluster }

vars:
  containers: ${{ swarm.running_containers(state.swarm, { inputs.node }) }}
  origin: ${{ swarm.backup_origin(state.swarm, inputs.node) }}
  moved: ${{ swarm.describe_moved_volumes(state.swarm) }}
  # Otherwise another manager returns the unlock key.
  key_file: ${{ swarm.restart_needs_key(state.swarm, { inputs.node }) and inputs.key_file or nil }}

preconditions:
  - id: one-swarm
    check: not swarm.two_swarms
    message: ${{ swarm.problem_summary(state.swarm) }}
  - id: swarm-quorum
    check: state.swarm.quorum.held
    message: ${{ swarm.quorum_problem(state.swarm) }}.
    fix: ${{ swarm.repair_fix(state.swarm) }}
  - id: not-replaced
    check: not swarm.is_empty_replacement(state.swarm)
    message: >-
      This swarm is new and has no services, so its backup must not replace one of the old swarm.
      To see the way back: ${{ suggest('diagnose') }}
  - id: node-answers
    check: (state.swarm.engines[inputs.node] or {}).answers ~= false
    message: >-
      The engine of ${{ inputs.node }} does not answer (${{ suggest('diagnose') }} shows the
      reason, and whether it may start).
    fix: ${{ swarm.other_backup_node(state.swarm) }}
  - id: node-is-manager
    check: swarm.is_working_manager(state.swarm, inputs.node)
    message: >-
      ${{ inputs.node }} is not a reachable manager. Name another one, or repair the swarm first
      (${{ suggest('diagnose') }}).
    fix: ${{ swarm.other_backup_node(state.swarm) }}
  - id: not-the-leader
    check: not swarm.is_leader(state.swarm, inputs.node) or state.swarm.quorum.voters == 1
    message: >-
      ${{ inputs.node }} is the leader, and stopping it would interrupt the swarm for a short time.
      A backup needs another manager that the quorum can spare.
    fix: ${{ swarm.other_backup_node(state.swarm) }}
  - id: quorum-stays
    check: swarm.keeps_quorum_without(state.swarm, inputs.node) or state.swarm.quorum.voters == 1
    message: >-
      Without ${{ inputs.node }}, the swarm would lose its quorum. Start the missing managers first.
    fix:
      advice: If no manager is missing, add one
      runbook: swarm/add-managers
  - id: outage-accepted
    check: state.swarm.quorum.voters > 1 or inputs.outage
    message: >-
      ${{ inputs.node }} is the only manager. While its engine is stopped, the swarm cannot schedule
      tasks or accept changes. The applications on this machine STOP, too.
    fix: ${{ swarm.accept_outage(state.swarm, "swarm/backup", inputs) }}
  - id: volumes-stay
    severity: warning
    check: count(swarm.services_at_risk(state.swarm, { inputs.node }, {})) == 0
    message: >-
      ${{ swarm.describe_moves(state.swarm,
      swarm.services_at_risk(state.swarm, { inputs.node }, {})) }}
  - id: key-available
    severity: warning
    check: >-
      state.swarm.quorum.voters > 1 or seen(state.swarm.cluster, "autolock") ~= "on"
      or inputs.key_file ~= nil
    message: >-
      The only manager stays locked after its start, until you unlock it. To let quorate do this,
      write the key into a file (docker swarm unlock-key -q), and add --input key_file=FILE.

steps:
  - id: room
    title: Check the free disk space for the backup
    uses: swarm.check_disk_space
    with:
      node: ${{ inputs.node }}
      root: ${{ state.swarm.engines[inputs.node].root_dir }}
      file: ${{ inputs.file }}

  - id: stop
    title: Stop the engine of ${{ inputs.node }}
    note: ${{ swarm.unlock_key_warning(state.swarm) }}
    if: swarm.keeps_quorum_without(state.swarm, inputs.node) or state.swarm.quorum.voters == 1
    uses: swarm.stop_engine
    with:
      node: ${{ inputs.node }}
      command: ${{ inputs.stop_engine }}
      start_command: ${{ inputs.start_engine }}
      only_manager: ${{ inputs.outage }}
      key_file: ${{ vars.key_file }}

  - id: archive
    title: Pack the swarm folder of ${{ inputs.node }} into ${{ inputs.file }}
    if: not steps.stop.skipped
    uses: swarm.archive
    with:
      node: ${{ inputs.node }}
      file: ${{ inputs.file }}
      root: ${{ steps.stop.outputs.root }}
      engine: ${{ steps.stop.outputs.engine }}
      address: ${{ steps.stop.outputs.address }}
      cluster_id: ${{ steps.stop.outputs.cluster_id }}
      autolock: ${{ steps.stop.outputs.autolock }}
      origin: ${{ vars.origin }}
    on_failure: continue

  - id: start
    title: Start the engine of ${{ inputs.node }}, even if the archive failed
    if: not steps.stop.skipped
    uses: swarm.start_engine
    with:
      node: ${{ inputs.node }}
      command: ${{ inputs.start_engine }}
      retry_stop_command: ${{ inputs.stop_engine }}
      root: ${{ steps.stop.outputs.root }}
      locked: ${{ steps.stop.outputs.autolock }}
      unlock: ${{ vars.key_file == nil }}

  - id: unlock
    title: Unlock ${{ inputs.node }}
    if: vars.key_file ~= nil and not steps.stop.skipped
    uses: swarm.unlock
    with: { node: "${{ inputs.node }}", key_file: "${{ vars.key_file }}" }

  - id: back
    title: Wait until ${{ inputs.node }} is a reachable manager again
    wait_for: swarm.is_working_manager(state.swarm, inputs.node)
    every: 2s
    timeout: 2m
    message: >-
      Waiting until ${{ inputs.node }} is a reachable manager again.
      ${{ swarm.describe_engine(state.swarm, inputs.node) }}. If the engine is locked, run docker
      swarm unlock on ${{ inputs.node }}.

  - { id: services, uses: swarm.until_tasks_started, on_failure: continue }
  - id: overlay
    if: state.swarm.quorum.voters == 1
    uses: swarm.until_overlay_joined
    on_failure: continue

  - id: containers
    title: Revive ${{ swarm.describe_containers(vars.containers) }}, if down or disconnected
    if: count(vars.containers) > 0
    uses: swarm.restore_containers
    with: { before: "${{ vars.containers }}" }
    on_failure: continue

  - id: kept
    title: Check that the backup was made
    wait_for: >-
      state.swarm.engines[inputs.node].answers and steps.archive.ok and not steps.archive.skipped
    every: 1s
    timeout: 1s
    message: >-
      ${{ swarm.describe_failed_backup(inputs.node, steps.stop.skipped, steps.archive.ok) }}.
      Correct the cause, then run:
      ${{ suggest({ runbook = "swarm/backup", inputs = { file = inputs.file } }) }}

postconditions:
  - id: result-swarm-healthy
    check: swarm.problem_summary(state.swarm) == ""
    message: >-
      The backup is complete, but the swarm is unhealthy. ${{ swarm.problem_summary(state.swarm) }}.
      To find the repair: ${{ suggest('diagnose') }}
  - id: result-tasks-back
    check: swarm.describe_new_failures(state.swarm, inputs.running_tasks) == ""
    message: >-
      The backup is complete. ${{ swarm.describe_new_failures(state.swarm, inputs.running_tasks) }}
    fix: { advice: To find the cause or restart the tasks, runbook: swarm/repair-services }
  - id: data-in-place
    check: contains({ "", vars.moved }, swarm.describe_moved_volumes(state.swarm))
    message: The backup is complete. ${{ swarm.describe_moved_volumes(state.swarm) }}
  - id: containers-back
    check: swarm.describe_lost_containers(state.swarm, vars.containers) == ""
    message: >-
      The backup is complete. ${{ swarm.describe_lost_containers(state.swarm, vars.containers) }}
