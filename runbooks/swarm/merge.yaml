# yaml-language-server: $schema=runbook.schema.json
runbook: swarm/merge
version: 1.1.0
title: Merge two swarms into one
description: |
  The machines of the site are in two swarms. This happens if old managers still run, or return,
  after a new cluster was forced. You choose the swarm to keep. Do not wait long. If two swarms with
  one ID reach each other, Docker can merge them by itself within a minute. The changes of one swarm
  are then lost, and you cannot choose which.
  The machines of the other swarm leave it one by one and join the chosen swarm. They keep their
  role, labels and availability.
  A machine leaves only if it could join, and a manager keeps a copy of its swarm folder.
  Their tasks end, but named volumes stay. The leader of the other swarm leaves last, so you can
  read the state of that swarm until then. This leader joins as a worker if the chosen swarm already
  has an odd number of managers.
  Services, secrets, configs and networks that exist only in the other swarm are lost. To keep these
  objects, run swarm/export-objects before the merge and swarm/recreate-objects after it. The
  runbook skips machines that do not answer. If a skipped machine is a manager of the other swarm,
  it needs an attestation (--attest NODE). You confirm that the machine can never start again with
  its old state.
source: { document: disaster-recovery, section: Recover from losing the quorum }

inputs:
  keep:
    type: node
    default: ${{ merge.default_keep(state.swarm) }}
    description: >-
      A manager of the swarm to keep. You must set this input if both swarms may have services
  discard_recovered:
    type: boolean
    default: false
    description: >-
      Keep the swarm of old managers that have started again, and lose all changes since the
      recovery
  save_tasks:
    type: boolean
    default: true
    description: First save the running tasks that the chosen swarm lacks, with their secrets
  data_path_addr:
    type: map
    keys: node
    default: {}
    description: >-
      The address or network interface that each node uses for container traffic, such as
      {node2: eth1}. By default, each node keeps its address if quorate can read this address

state:
  swarm: { probe: swarm.cluster }

vars:
  containers: ${{ swarm.running_containers(state.swarm) }}

preconditions:
  - id: two-swarms
    check: count(state.swarm.others or {}) > 0
    message: quorate knows only one swarm, so there is nothing to merge.
  - id: only-two
    check: count(state.swarm.others or {}) < 2
    message: >-
      quorate found ${{ 1 + count(state.swarm.others) }} swarms, but can merge only two at a time.
      Use a site file that has only the machines of two swarms.
  - id: chosen
    check: inputs.keep ~= nil
    message: >-
      You have to choose the swarm to keep, because both swarms may have services that you
      need.${{ state.swarm.split and " " .. merge.self_merge_warning() .. "." or "" }}
    fix: ${{ merge.keep_fixes(state.swarm) }}
  - id: possible
    check: merge.obstacle(state.swarm, inputs.keep) == ""
    message: ${{ merge.obstacle(state.swarm, inputs.keep) }}.
  - id: keeps-recovered
    check: inputs.discard_recovered or not merge.discards_recovered(state.swarm, inputs.keep)
    message: >-
      ${{ inputs.keep }} is in the old swarm, whose managers have started again. The swarm of
      ${{ merge.recovered(state.swarm) }} was recovered from it. If you keep the old swarm, all
      changes since the recovery are lost.
    fix: ${{ merge.keep_fixes(state.swarm) }}

steps:
  - id: compare
    title: Compare both swarms
    note:
      - "Keep the swarm of ${{ inputs.keep }}: ${{ merge.describe(state.swarm, inputs.keep) }}"
      - >-
        Discard the swarm of ${{ merge.other(state.swarm, inputs.keep) }}:
        ${{ merge.describe(state.swarm, merge.other(state.swarm, inputs.keep)) }}
    uses: merge.compare
    with: { keep: "${{ inputs.keep }}", other: "${{ merge.other(state.swarm, inputs.keep) }}" }

  - id: forget
    title: Delete the record of ${{ item.name }} from the other swarm
    note: The swarm of ${{ merge.other(state.swarm, inputs.keep) }} cannot reach it
    for_each: ${{ merge.lost_managers(state.swarm, inputs.keep) }}
    uses: swarm.remove_node
    with:
      node_id: ${{ item.node_id }}
      name: ${{ item.name }}
      via: ${{ merge.other(state.swarm, inputs.keep) }}

  - id: move
    title: Move ${{ item.name }} to the swarm of ${{ inputs.keep }}
    for_each: ${{ merge.machines(state.swarm, inputs.keep) }}
    steps:
      - id: leave
        title: Make the ${{ item.role }} ${{ item.name }} leave its swarm
        note: ${{ item.tasks }}
        uses: swarm.leave
        with:
          node: ${{ item.name }}
          node_id: ${{ item.node_id }}
          via: ${{ merge.other(state.swarm, inputs.keep) }}
          copy: true
          lose_tasks: ${{ not inputs.save_tasks or nil }}
          rejoin:
            role: ${{ item.role }}
            labels: ${{ item.labels }}
            availability: ${{ item.availability }}
            via: ${{ inputs.keep }}
            data_path_addr: ${{ inputs.data_path_addr[item.name] }}
      - id: remove
        title: Delete the old record of ${{ item.name }} in the swarm of ${{ inputs.keep }}
        for_each: ${{ merge.old_records(state.swarm, inputs.keep, item.name) }}
        uses: swarm.remove_node
        with:
          node_id: ${{ item.node_id }}
          name: ${{ item.name }}
          via: ${{ inputs.keep }}
      - id: join
        title: Join ${{ item.name }} to the swarm of ${{ inputs.keep }} as a ${{ item.role }}
        uses: swarm.join
        with:
          node: ${{ item.name }}
          role: ${{ item.role }}
          labels: ${{ item.labels }}
          availability: ${{ item.availability }}
          left: true
          via: ${{ inputs.keep }}
          listen_addr: ${{ (steps.leave.outputs.addresses or {}).listen_addr }}
          data_path_addr: >-
            ${{ inputs.data_path_addr[item.name]
            or (steps.leave.outputs.addresses or {}).data_path_addr }}

  - id: last
    title: Move ${{ item.name }}, the last machine of the other swarm
    for_each: ${{ merge.last_machine(state.swarm, inputs.keep) }}
    steps:
      - id: leave
        title: Discard the other swarm. Its last machine ${{ item.name }} leaves it
        note: ${{ item.tasks }}
        approve: >-
          ${{ item.name }} has the last copy of the other swarm's state. Discard that swarm?
          ${{ merge.losses(state.swarm, inputs.keep) }}.
        uses: swarm.leave
        with:
          node: ${{ item.name }}
          node_id: ${{ item.node_id }}
          replaced_by: ${{ inputs.keep }}
          via: ${{ item.name }}
          copy: true
          lose_tasks: ${{ not inputs.save_tasks or nil }}
          rejoin:
            role: ${{ merge.last_role(state.swarm) }}
            labels: ${{ item.labels }}
            availability: ${{ item.availability }}
            via: ${{ inputs.keep }}
            data_path_addr: ${{ inputs.data_path_addr[item.name] }}
      - id: remove
        title: Delete the old record of ${{ item.name }} in the swarm of ${{ inputs.keep }}
        for_each: ${{ merge.old_records(state.swarm, inputs.keep, item.name) }}
        uses: swarm.remove_node
        with:
          node_id: ${{ item.node_id }}
          name: ${{ item.name }}
          via: ${{ inputs.keep }}
      - id: join
        title: Join ${{ item.name }} to the swarm of ${{ inputs.keep }}
        note: ${{ merge.describe_last_role(state.swarm) }}
        uses: swarm.join
        with:
          node: ${{ item.name }}
          role: ${{ merge.last_role(state.swarm) }}
          labels: ${{ item.labels }}
          availability: ${{ item.availability }}
          left: true
          via: ${{ inputs.keep }}
          listen_addr: ${{ (steps.leave.outputs.addresses or {}).listen_addr }}
          data_path_addr: >-
            ${{ inputs.data_path_addr[item.name]
            or (steps.leave.outputs.addresses or {}).data_path_addr }}

  - { id: services, uses: swarm.until_tasks_started, on_failure: continue }
  - id: overlay
    note: ${{ swarm.overlay_doubt(state.swarm) }}
    uses: swarm.until_overlay_joined
    on_failure: continue
  - { id: agreed, uses: swarm.until_managers_agree, on_failure: continue }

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
  - id: one-swarm
    check: count(merge.apart(state.swarm, inputs.keep)) == 0
    message: >-
      These machines are not in the swarm of ${{ inputs.keep }}:
      ${{ table.concat(merge.apart(state.swarm, inputs.keep), ", ") }}.
    fix:
      - if: state.swarm.others == nil
        advice: To copy their old state, clear it, and join them
        runbook: swarm/reset-node
        inputs: { nodes: "${{ merge.apart(state.swarm, inputs.keep) }}" }
      - if: state.swarm.others ~= nil
        runbook: swarm/merge
        inputs: { keep: "${{ inputs.keep }}" }
  - id: managers-agree
    check: swarm.managers_agree(state.swarm)
    message: ${{ swarm.describe_disagreement() }}
  - id: services
    check: count(swarm.underreplicated_services(state.swarm)) == 0
    message: ${{ swarm.describe_lacking_services(state.swarm) }}.
    fix: { advice: To find the cause or restart the tasks, runbook: swarm/repair-services }
  - id: overlay
    check: swarm.overlay_problem(state.swarm) == ""
    message: ${{ swarm.overlay_problem(state.swarm) }}
    fix: ${{ swarm.overlay_fix(state.swarm) }}
  - id: containers-back
    check: swarm.describe_lost_containers(state.swarm, vars.containers) == ""
    message: ${{ swarm.describe_lost_containers(state.swarm, vars.containers) }}
