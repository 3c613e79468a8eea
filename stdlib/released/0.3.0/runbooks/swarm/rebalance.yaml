# yaml-language-server: $schema=runbook.schema.json
runbook: swarm/rebalance
version: 1.0.0
title: Distribute the tasks of services evenly over the nodes
description: |
  A swarm does not move running tasks to balance the load, so a node that is new or was down can
  stay idle (see "Force the swarm to rebalance" in Docker's administration guide). With Docker 1.13
  or later, this runbook restarts the tasks of one service after the other, according to the update
  settings of the service. The swarm then starts the new tasks on the nodes with the fewest tasks.
  The restart may disrupt clients of the service.
  A task that moves leaves its local volumes behind, and a restart continues a paused update. So
  quorate restarts these services only if you name them. The plan then states what you can lose.
source: { document: disaster-recovery, section: Force the swarm to rebalance }
routine: true

inputs:
  services:
    type: list
    items: string
    default: ${{ swarm.unbalanced_services(state.swarm) }}
    description: >-
      The services to rebalance. By default, quorate chooses a replicated service if one node has at
      least two more of its tasks than another node. quorate skips services with local volumes,
      missing tasks, an unfinished update or placement constraints
  by:
    type: string
    enum: [force, scale]
    default: ${{ swarm.rebalance_method(state.swarm) }}
    description: >-
      'force' restarts the tasks, and needs Docker 1.13 or later. 'scale' adds replicas in at most
      three small steps, until the tasks are spread evenly. Then it removes the additional replicas
  continue_paused:
    type: list
    items: string
    default: ${{ swarm.paused_services(state.swarm, inputs.services) }}
    description: >-
      The services whose paused update quorate may continue. The default is every named service
      whose update is paused in the plan. quorate skips a service whose update is paused later

state:
  swarm: { probe: swarm.cluster }

preconditions:
  - id: one-swarm
    check: not state.swarm.split
    message: ${{ swarm.problem_summary(state.swarm) }}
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
  - id: no-second-start
    check: swarm.second_start_risk(state.swarm, inputs.services, run.attested) == ""
    message: >-
      ${{ swarm.second_start_risk(state.swarm, inputs.services, run.attested) }}. First start this
      node, or remove it from the swarm. For the command, run ${{ suggest('diagnose') }}
  - id: services-unbalanced
    check: not swarm.has_quorum(state.swarm) or count(inputs.services) > 0
    message: >-
      quorate found no unbalanced services, so there is nothing to
      rebalance.${{ swarm.left_unbalanced(state.swarm) }}
    fix:
      advice: To restart the tasks of a service anyway
      runbook: swarm/rebalance
      inputs: { services: NAME }

steps:
  - id: update
    title: Restart the tasks of ${{ item }}, which may disrupt the clients of this service
    note: ${{ swarm.restart_loss(state.swarm, item) }}
    for_each: ${{ inputs.by == "force" and inputs.services or list{} }}
    unless: swarm.obstacle_to_restart(state.swarm, item, inputs.continue_paused, run.attested) ~= ""
    message: >-
      ${{ swarm.obstacle_to_restart(state.swarm, item, inputs.continue_paused, run.attested) }}
    uses: swarm.force_update
    with: { service: "${{ item }}" }
    verify: swarm.has_all_tasks(state.swarm, item)

  - id: scale
    title: Scale ${{ item.service }} to ${{ item.to }} replicas
    for_each: >-
      ${{ inputs.by == "scale" and swarm.scale_steps(state.swarm, inputs.services) or list{} }}
    steps:
      - id: set
        title: Set ${{ item.service }} to ${{ item.to }} replicas
        note: ${{ swarm.restart_loss(state.swarm, item.service) }}
        if: >-
          swarm.needs_scale_step(state.swarm, item, inputs.continue_paused) and (item.back or
          swarm.second_start_risk(state.swarm, list{item.service}, run.attested) == "")
        uses: swarm.scale
        with: { service: "${{ item.service }}", replicas: "${{ item.to }}" }
        on_failure: continue
      - id: settled
        title: Wait until ${{ item.service }} runs all its tasks
        wait_for: swarm.has_all_tasks(state.swarm, item.service)
        every: 3s
        timeout: 2m
        message: Waiting until ${{ item.service }} runs all its tasks.
        on_failure: continue
      - id: as_it_was
        title: Check that ${{ item.service }} is scaled back to ${{ item.to }} replicas
        if: item.back
        wait_for: (state.swarm.services[item.service] or {}).desired == item.to
        every: 1s
        timeout: 5s
        message: >-
          quorate could not confirm that ${{ item.service }} has ${{ item.to }} replicas again. Run
          on a manager: docker service scale ${{ item.service }}=${{ item.to }}

postconditions:
  - id: result-tasks-run
    check: count(swarm.underreplicated_services(state.swarm)) == 0
    message: |-
      ${{ swarm.describe_lacking_services(state.swarm) }}.
      ${{ swarm.missing_tasks(state.swarm) }}
    fix: ${{ swarm.restart_fix(state.swarm) }}
