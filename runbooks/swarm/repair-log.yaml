# yaml-language-server: $schema=runbook.schema.json
runbook: swarm/repair-log
version: 1.0.0
title: Repair the Raft log of the last manager
description: |
  Use this runbook if no intact manager is left, and an engine reports "wal: max entry size limit
  exceeded" with an offset. A power cut or a full disk has then left an incomplete last record in
  the Raft log. The runbook copies the swarm folder, stops the engine, cuts off this record, and
  starts the engine. It cuts nothing if the file does not match the error, or if other records
  follow. Docker Engine 26.1.5 needs this repair. 20.10.24 and 28.5.2 cut the log by themselves.

inputs:
  node:
    type: node
    default: ${{ swarm.node_with_unreadable_log(state.swarm) }}
    description: The manager that cannot read its Raft log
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

vars:
  containers: ${{ swarm.running_containers(state.swarm, { inputs.node }) }}

preconditions:
  - id: unreadable
    check: swarm.cannot_read_log(state.swarm, inputs.node)
    message: >-
      ${{ inputs.node }} reports no error of its Raft log. To find the faults of the swarm:
      ${{ suggest('diagnose') }}
  - id: no-survivor
    check: count(swarm.survivors(state.swarm)) == 0
    message: >-
      The state of a manager still exists on
      ${{ table.concat(swarm.survivors(state.swarm), ', ') }}. This state may be newer than the
      damaged log, so continue from it. ${{ swarm.problem_summary(state.swarm) }}.
    fix: ${{ swarm.repair_fix(state.swarm) }}
  - id: no-refusal
    check: count(swarm.refusing_managers(state.swarm)) == 0
    message: ${{ swarm.quorum_problem(state.swarm) }}.
  - id: offset
    check: swarm.obstacle_to_cutting(state.swarm, inputs.node) == ""
    message: ${{ swarm.obstacle_to_cutting(state.swarm, inputs.node) }}.
    fix:
      advice: If you have a backup, make sure that an engine runs at the address of the backup. Then
      runbook: swarm/restore
      inputs: { file: FILE }
      # Only the backup names this address.
      later: true
  - id: shell
    check: swarm.can_copy_directory(state.swarm, inputs.node)
    message: >-
      quorate cannot read the swarm folder of ${{ inputs.node }}. Give its engine an ssh:// URL for
      root in the site file.

steps:
  - id: copy
    title: Copy ${{ swarm.describe_copy(state.swarm, inputs.node) }}
    uses: swarm.copy_directory
    with:
      node: ${{ inputs.node }}
      root: ${{ state.swarm.engines[inputs.node].root_dir }}
      advice: If the disk is full, free some space outside the swarm folder

  - id: check
    title: Check that only the last record of the log is damaged
    uses: swarm.check_log
    with:
      node: ${{ inputs.node }}
      root: ${{ state.swarm.engines[inputs.node].root_dir }}
      error: ${{ state.swarm.engines[inputs.node].error }}

  - id: repair
    title: Cut the log while the engine is stopped
    if: not swarm.has_quorum(state.swarm) and count(swarm.survivors(state.swarm)) == 0
    setup:
      - id: stop
        title: Stop the engine of ${{ inputs.node }}
        note: ${{ swarm.relock_warning(state.swarm) }}
        uses: swarm.stop_engine
        with:
          node: ${{ inputs.node }}
          command: ${{ inputs.stop_engine }}
          start_command: ${{ inputs.start_engine }}
    steps:
      - id: cut
        title: Cut off the last record of the Raft log of ${{ inputs.node }}
        note: ${{ swarm.describe_cut(steps.check.outputs.error) }}
        uses: swarm.cut_log
        with:
          node: ${{ inputs.node }}
          root: ${{ steps.stop.outputs.root }}
          error: ${{ steps.check.outputs.error }}
          copy: ${{ steps.copy.outputs.path }}
    always:
      - id: start
        title: Start the engine of ${{ inputs.node }}
        uses: swarm.start_last_manager
        with:
          node: ${{ inputs.node }}
          command: ${{ inputs.start_engine }}
          repaired: ${{ steps.cut.ok }}
          error: ${{ steps.check.outputs.error }}
          locked: ${{ steps.stop.ok and steps.stop.outputs.autolock }}

  - id: read
    title: Wait until ${{ inputs.node }} has read its log
    if: not steps.repair.skipped
    wait_for: contains(swarm.survivors(state.swarm), inputs.node)
    every: 2s
    timeout: 1m
    message: >-
      ${{ swarm.problem_summary(state.swarm) }}. The copy of the damaged folder is
      ${{ steps.copy.outputs.path }}. To find the next repair: ${{ suggest('diagnose') }}

  - id: settle
    if: swarm.has_quorum(state.swarm)
    steps:
      - { id: workers, uses: swarm.until_workers_ready, timeout: 2m, on_failure: continue }
      - { id: services, uses: swarm.until_tasks_started, on_failure: continue }

  - id: containers
    title: Revive ${{ swarm.describe_containers(vars.containers) }}, if down or disconnected
    if: count(vars.containers) > 0
    uses: swarm.restore_containers
    with: { before: "${{ vars.containers }}" }
    on_failure: continue

postconditions:
  - id: no-problem
    check: swarm.recovery_problem(state.swarm) == ""
    message: ${{ swarm.recovery_problem(state.swarm) }}.
    fix: ${{ swarm.repair_fix(state.swarm) }}
  - id: all-tasks
    check: count(swarm.underreplicated_services(state.swarm)) == 0
    message: ${{ swarm.describe_lacking_services(state.swarm) }}.
    fix: { advice: To find the cause or restart the tasks, runbook: swarm/repair-services }
  - id: containers-back
    check: swarm.describe_lost_containers(state.swarm, vars.containers) == ""
    message: ${{ swarm.describe_lost_containers(state.swarm, vars.containers) }}
