# yaml-language-server: $schema=runbook.schema.json
runbook: swarm/repair-services
version: 1.0.0
title: Start the missing tasks of services
description: |
  Use this runbook if services have too few running tasks. If tasks are stuck without a known cause,
  for example after a recovery, the runbook restarts the tasks of the service. The restart may
  disrupt clients. If the cause is known, the runbook names the cause and the next command. Examples
  are a missing image, or a constraint that no node meets. The run then ends with status 11. The
  runbook never sets labels or loads images. It rolls a failed update back only if you name the
  service (--input roll_back=SERVICE), because the new version can have converted the data.

inputs:
  services:
    type: list
    items: string
    default: ${{ swarm.stuck_services(state.swarm) }}
    description: >-
      The services whose tasks may be restarted. The default is every service whose tasks are stuck
      without a known cause. If the restart policy of a service does not restart its tasks, or if
      its running tasks have local volumes, name the service here
  roll_back:
    type: list
    items: string
    default: []
    description: The services that get their settings from before a failed update
  patience:
    type: duration
    default: 30s
    description: How long to wait for the tasks to start before quorate restarts them
  restart:
    type: duration
    default: 3m
    description: How long the restart or the rollback of a service may take

state:
  swarm: { probe: swarm.cluster }

preconditions:
  - id: one-swarm
    check: not swarm.two_swarms and state.swarm.others == nil
    message: ${{ merge.needed_first(state.swarm).text }}
    fix: ${{ merge.needed_first(state.swarm).fix }}
  - id: swarm-quorum
    check: state.swarm.quorum.held
    message: ${{ swarm.quorum_problem(state.swarm) }}.
    fix: ${{ swarm.repair_fix(state.swarm) }}
  - id: services-exist
    check: count(swarm.unknown_services(state.swarm, inputs.services)) == 0
    message: >-
      The swarm does not have these services:
      ${{ table.concat(swarm.unknown_services(state.swarm, inputs.services), ', ') }}. To list the
      services, run docker service ls on a manager.
  - id: update-failed
    check: swarm.describe_refused_rollbacks(state.swarm, inputs.roll_back) == ""
    message: ${{ swarm.describe_refused_rollbacks(state.swarm, inputs.roll_back) }}
  - id: tasks-missing
    check: not swarm.has_quorum(state.swarm) or swarm.missing_tasks(state.swarm) ~= ""
    message: All services run all their tasks, so there is nothing to repair.

steps:
  - id: back
    title: Take back the update of ${{ item }}
    for_each: ${{ inputs.roll_back }}
    steps:
      - id: update
        title: Roll back ${{ item }}
        note: ${{ swarm.describe_rollback(state.swarm, item) }}
        if: state.swarm.services[item].failed_update ~= nil
        uses: swarm.roll_back
        with:
          service: ${{ item }}
          update: ${{ state.swarm.services[item].failed_update.began }}
      - id: running
        title: Wait until ${{ item }} runs all its tasks
        if: not steps.update.skipped
        wait_for: state.swarm.services[item].update ~= "rollback_started"
        every: 2s
        timeout: ${{ inputs.restart }}
        effect:
          swarm: ${{ swarm.after_tasks_restarted(state.swarm, item, "rollback_completed") }}
        on_failure: continue

  - id: proof
    title: Watch the tasks for a minute, because the old version can reject converted data
    if: count(inputs.roll_back) > 0
    wait_for: not swarm.awaits_proof(state.swarm, inputs.roll_back)
    every: 3s
    timeout: ${{ inputs.restart }}
    on_failure: continue

  - id: patience
    title: Give the tasks time to start without a restart
    if: not swarm.have_ended(state.swarm, inputs.services)
    wait_for: all(inputs.services, function(name) return swarm.has_all_tasks(state.swarm, name) end)
    every: 3s
    timeout: ${{ inputs.patience }}
    message: >-
      Waiting until these services run all their tasks: ${{ table.concat(inputs.services, ', ') }}.
    on_failure: continue

  - id: restart
    title: Start the missing tasks of ${{ item }}
    for_each: ${{ inputs.services }}
    steps:
      - id: update
        title: Restart the tasks of ${{ item }}, which may disrupt the clients of this service
        note: ${{ swarm.restart_loss(state.swarm, item) }}
        if: swarm.can_restart(state.swarm, item)
        uses: swarm.force_update
        with: { service: "${{ item }}", wait: false }
        timeout: 2m
        on_failure: continue
      - id: running
        title: Wait until ${{ item }} runs all its tasks
        if: steps.update.ok and not steps.update.skipped
        wait_for: >-
          swarm.has_all_tasks(state.swarm, item) and state.swarm.services[item].update ~= "updating"
        every: 3s
        timeout: ${{ inputs.restart }}
        message: Waiting until the restarted tasks of ${{ item }} run.
        effect: { swarm: "${{ swarm.after_tasks_restarted(state.swarm, item) }}" }
        on_failure: continue

postconditions:
  - id: result-tasks-run
    check: swarm.missing_tasks(state.swarm) == ""
    message: |-
      Some services have too few running tasks.
      ${{ swarm.missing_tasks(state.swarm) }}
    fix: ${{ swarm.restart_fix(state.swarm, inputs.services) }}
  - id: rollback-holds
    check: count(swarm.unproven_services(state.swarm, inputs.roll_back)) == 0
    lasting: true
    message: >-
      The tasks of ${{ table.concat(swarm.unproven_services(state.swarm, inputs.roll_back), ", ") }}
      have not stayed up after the rollback.
