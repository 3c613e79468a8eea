# yaml-language-server: $schema=runbook.schema.json
runbook: swarm/start
version: 1.0.0
title: Start the engines that are stopped or could not start
description: |
  Try this runbook before a forced cluster, a restore or a new swarm. It deletes nothing.
  The runbook starts stopped engines, and restarts engines that had a full disk or a damaged file.
  It first moves a damaged tasks.db or state.json aside, because the managers have their content.
  If Raft crashes a manager and the swarm has its quorum, it moves the whole swarm folder aside.
  It never starts a manager that you attest, or that another node does not list any more.
  quorate needs ssh for root on these machines.

inputs:
  nodes:
    type: list
    items: node
    default: ${{ swarm.startable_engines(state.swarm, run.attested) }}
    description: The nodes whose engines start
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
  containers: ${{ swarm.running_containers(state.swarm, inputs.nodes) }}

preconditions:
  - id: nothing-to-start
    check: count(inputs.nodes) > 0
    message: >-
      quorate found no engine that it can start${{ count(run.attested) > 0
      and ", and that you have not attested." or ". To see the reasons: " .. suggest('diagnose') }}
    fix:
      if: count(run.attested) > 0
      advice: To continue without them
      runbook: swarm/recover-quorum
      attest: ${{ run.attested }}
  - id: can-start
    check: swarm.obstacle_to_starting(state.swarm, inputs.nodes, run.attested) == ""
    message: ${{ swarm.obstacle_to_starting(state.swarm, inputs.nodes, run.attested) }}.
  - id: unseen-manager
    severity: warning
    check: swarm.doubt_about_starting(state.swarm, inputs.nodes) == ""
    message: ${{ swarm.doubt_about_starting(state.swarm, inputs.nodes) }}.

steps:
  - id: engines
    title: Bring ${{ item.name }} back
    for_each: ${{ swarm.start_items(state.swarm, inputs.nodes) }}
    steps:
      # A resumed run can find another swarm than its plan.
      - id: replaced
        if: swarm.danger_of_starting(state.swarm, item.name, run.attested) ~= ""
        fail: ${{ swarm.danger_of_starting(state.swarm, item.name, run.attested) }}
      - id: leftovers
        title: Put back the files of ${{ item.name }} that an interrupted run has changed
        if: count(swarm.leftover_items(state.swarm, { item.name })) > 0
        uses: swarm.remove_leftovers
        with:
          node: ${{ item.name }}
          root: ${{ swarm.leftover_items(state.swarm, { item.name })[1].root }}
      - &start
        id: start
        title: Start the engine of ${{ item.name }}
        note:
          - >-
            ${{ #item.damaged > 0
            and "First moves the damaged " .. table.concat(item.damaged, " and ") .. " aside"
            or "" }}
          - ${{ item.demoted and "It is a manager for a moment, to finish its demotion" or "" }}
          - Restarts it once if it stays down
        if: not item.runs and not item.empty
        uses: swarm.repair_engine
        with: &engine
          node: ${{ item.name }}
          node_id: ${{ item.node_id }}
          damaged: ${{ item.damaged }}
          managers: ${{ item.managers }}
          demoted: ${{ item.demoted or nil }}
          start_command: ${{ inputs.start_engine }}
          retry_stop_command: ${{ inputs.stop_engine }}
      - <<: *start
        id: restart
        title: Restart the engine of ${{ item.name }}, which stops its containers
        if: item.runs and not item.locked
        with: { <<: *engine, stop_command: "${{ inputs.stop_engine }}" }
      - id: empty
        title: Move the damaged swarm folder of ${{ item.name }} aside, and start its engine
        note: It can then join again with swarm/replace-manager. Its volumes and images stay
        if: item.empty
        uses: swarm.repair_engine
        with: { <<: *engine, empty: true }
      - id: mend
        title: Move the damaged ${{ table.concat(item.damaged, " and ") }} of ${{ item.name }} aside
        if: item.locked
        uses: swarm.repair_engine
        with: *engine

  - id: back
    title: Wait until the engines are back in the swarm
    wait_for: swarm.have_started(state.swarm, inputs.nodes)
    effect: { swarm: "${{ swarm.after_start(state.swarm, inputs.nodes) }}" }
    every: 2s
    timeout: 2m
    message: >-
      The engines run. Waiting until the swarm has a leader, and lists them as ready.
      If this lasts: ${{ suggest('diagnose') }}

  - id: settle
    title: Let the swarm settle
    if: swarm.has_quorum(state.swarm)
    steps:
      - { id: nodes, uses: swarm.until_node_states_known, on_failure: continue }
      - { id: services, uses: swarm.until_tasks_started, timeout: 1m, on_failure: continue }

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
