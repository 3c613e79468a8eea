# yaml-language-server: $schema=runbook.schema.json
runbook: swarm/rejoin-node
version: 1.0.0
title: Delete the record of one node after a forced cluster, and join its machine again
helper: true

inputs:
  record: { type: map, required: true, description: An item of swarm.leftover_nodes }
  answered:
    type: boolean
    default: false
    description: The machine has answered with the node ID of the record, so it is not a new one
  managers: { type: integer, required: true, description: The wanted number of managers }
  reserved: { type: list, items: node, default: [], description: Machines that must not be workers }
  as_worker: { type: boolean, default: true, description: A spare old manager joins as a worker }
  copy: { type: boolean, default: true, description: An old manager keeps a copy of its folder }
  data_path_addr: { type: string, description: The address or interface for container traffic }

state:
  swarm: { probe: swarm.cluster }

steps:
  - id: space
    if: >-
      swarm.space_problem(state.swarm, inputs.record.name, swarm.new_role(state.swarm, inputs))
      ~= ""
    uses: swarm.until_space_to_join
    with: { name: "${{ inputs.record.name }}", role: "${{ swarm.new_role(state.swarm, inputs) }}" }

  # An old manager leaves even if it cannot reach the leader, because it could start a second swarm.
  - id: leave
    title: Remove ${{ inputs.record.name }} from the old swarm
    note: ${{ swarm.task_loss(state.swarm, inputs.record.name) }}
    if: swarm.must_leave(state.swarm, inputs.record, inputs.answered)
    uses: swarm.leave
    with:
      node: ${{ inputs.record.name }}
      node_id: ${{ inputs.record.node_id }}
      copy: ${{ inputs.copy }}
      locked: ${{ contains(swarm.locked_engines(state.swarm), inputs.record.name) or nil }}

  - id: down
    uses: swarm.until_node_down
    with: { name: "${{ inputs.record.name }}", node_id: "${{ inputs.record.node_id }}" }

  # The record of a machine that cannot join stays, with its labels.
  - id: remove
    title: Delete the old record of ${{ inputs.record.name }}
    note: ${{ swarm.volume_warning(state.swarm, inputs.record.node_id) }}
    if: not inputs.record.is_cut_off
    uses: swarm.remove_node
    with:
      node_id: ${{ inputs.record.node_id }}
      name: ${{ inputs.record.name }}
      place: ${{ inputs.as_worker and "rejoin" or "keep" }}

  - id: join
    title: Join ${{ inputs.record.name }} with the role ${{ swarm.new_role(state.swarm, inputs) }}
    if: >-
      not inputs.record.is_cut_off and swarm.should_join(state.swarm, inputs.record,
      { answered = inputs.answered, stayed = steps.leave.skipped },
      { managers = inputs.managers, reserved = inputs.reserved, as_worker = inputs.as_worker })
    unplanned: ${{ swarm.record_fixes(state.swarm, inputs.record) }}
    uses: swarm.join
    with:
      node: ${{ inputs.record.name }}
      role: ${{ swarm.new_role(state.swarm, inputs) }}
      labels: ${{ inputs.record.labels }}
      availability: ${{ inputs.record.availability }}
      left: ${{ inputs.answered or steps.leave.ok and not steps.leave.skipped }}
      listen_addr: ${{ (steps.leave.outputs.addresses or {}).listen_addr }}
      data_path_addr: >-
        ${{ inputs.data_path_addr or (steps.leave.outputs.addresses or {}).data_path_addr }}
