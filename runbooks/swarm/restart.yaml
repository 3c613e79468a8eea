# yaml-language-server: $schema=runbook.schema.json
runbook: swarm/restart
version: 1.0.0
title: Restart engines, one at a time
description: |
  Use this runbook if a reload of the firewall has removed Docker's rules from iptables, or if an
  engine hangs or keeps a stale network. A restart stops all containers of the node. The swarm
  replaces its tasks, but other containers start again only if they have a restart policy.
  Before the next engine stops, the node must be ready, with its rules, and the tasks must run.
  The swarm keeps its quorum, unless it has only one or two managers.
  quorate needs a root shell on these machines.

inputs:
  nodes:
    type: list
    items: node
    default: ${{ swarm.engines_to_restart(state.swarm) }}
    description: The nodes whose engines restart. The default is each node that lacks Docker's rules
  may_move:
    type: list
    items: string
    default: []
    description: >-
      The services that may start on another node without the data in their local volumes, such as
      a cache
  key_file:
    type: path
    description: >-
      A file with the unlock key (SWMKEY-1-…). Only needed for an autolocked swarm with one or two
      managers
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
  - id: one-swarm
    check: not swarm.two_swarms and state.swarm.others == nil
    message: ${{ merge.needed_first(state.swarm).text }}
    fix: ${{ merge.needed_first(state.swarm).fix }}
  - id: nothing-to-restart
    check: count(inputs.nodes) > 0
    message: >-
      quorate found no engine that lacks its rules in iptables. To restart other engines, name them:
      --input nodes=NODE,NODE
  - id: can-restart
    check: swarm.obstacle_to_restarting(state.swarm, inputs.nodes) == ""
    message: ${{ swarm.obstacle_to_restarting(state.swarm, inputs.nodes) }}.
    fix: ${{ swarm.repair_fix(state.swarm) }}
  - id: volumes-stay
    check: count(swarm.services_at_risk(state.swarm, inputs.nodes, inputs.may_move)) == 0
    message: >-
      ${{ swarm.describe_moves(state.swarm,
      swarm.services_at_risk(state.swarm, inputs.nodes, inputs.may_move)) }}
    fix:
      advice: If this data is not needed
      runbook: swarm/restart
      inputs:
        nodes: ${{ inputs.nodes }}
        may_move: ${{ swarm.services_at_risk(state.swarm, inputs.nodes, {}) }}
  - id: key-available
    check: inputs.key_file ~= nil or not swarm.restart_needs_key(state.swarm, inputs.nodes)
    message: >-
      The swarm ${{ seen(state.swarm.cluster, "autolock") == "on" and "is" or "may be" }}
      autolocked. A manager is then locked after its restart, and without a quorum no other manager
      returns the key. To print the key, run docker swarm unlock-key -q on a manager.
    fix:
      advice: Write the key into a file, and name that file
      runbook: swarm/restart
      inputs: { nodes: "${{ inputs.nodes }}", key_file: FILE }

steps:
  - id: engines
    title: Restart ${{ item }}
    for_each: ${{ swarm.restart_order(state.swarm, inputs.nodes) }}
    vars:
      services: ${{ swarm.complete_services(state.swarm) }}
    steps:
      # Another manager can fail during the run.
      - id: obstacle
        if: swarm.obstacle_to_restarting(state.swarm, { item }) ~= ""
        fail: ${{ swarm.obstacle_to_restarting(state.swarm, { item }) }}
      - id: restart
        title: Restart the engine of ${{ item }}, which stops its containers
        note: ${{ swarm.restart_notes(state.swarm, item) }}
        uses: swarm.restart_engine
        with:
          node: ${{ item }}
          hangs: ${{ state.swarm.engines[item].hangs == true }}
          key_file: ${{ inputs.key_file }}
          stop_command: ${{ inputs.stop_engine }}
          start_command: ${{ inputs.start_engine }}
      - id: back
        title: Wait until ${{ item }} is back in the swarm
        wait_for: >-
          swarm.have_started(state.swarm, { item })
          and not (swarm.has_quorum(state.swarm)
          and contains(swarm.locked_engines(state.swarm), item))
        effect: { swarm: "${{ swarm.after_restart(state.swarm, item) }}" }
        every: 2s
        timeout: 2m
        message: >-
          ${{ swarm.describe_engine(state.swarm, item) }}. It is not back in the swarm yet.
          If this lasts: ${{ suggest('diagnose') }}
      # If tasks cannot start again, the next restart would stop the remaining ones.
      - id: tasks
        title: Wait until the services have their tasks back
        wait_for: swarm.are_complete(state.swarm, vars.services)
        every: 3s
        timeout: 5m
        message: ${{ swarm.describe_lacking_services(state.swarm) }}
      - id: rules
        title: Read the rules of ${{ item }} back from iptables
        wait_for: swarm.has_rules(state.swarm, item)
        every: 3s
        timeout: 150s
        message: ${{ swarm.rules_problem(state.swarm) }}.

  - id: settle
    title: Let the swarm settle
    if: swarm.has_quorum(state.swarm)
    steps:
      - { id: nodes, uses: swarm.until_node_states_known, on_failure: continue }
      - { id: services, uses: swarm.until_tasks_started, timeout: 1m, on_failure: continue }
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
  - id: result-swarm-quorum
    check: swarm.has_quorum(state.swarm)
    message: ${{ swarm.quorum_problem(state.swarm) }}.
    fix: ${{ swarm.repair_fix(state.swarm) }}
  - id: result-overlay
    check: swarm.overlay_problem(state.swarm) == ""
    message: ${{ swarm.overlay_problem(state.swarm) }}
  - id: containers-back
    check: swarm.describe_lost_containers(state.swarm, vars.containers) == ""
    message: ${{ swarm.describe_lost_containers(state.swarm, vars.containers) }}
