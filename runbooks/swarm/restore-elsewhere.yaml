# yaml-language-server: $schema=runbook.schema.json
runbook: swarm/restore-elsewhere
version: 1.0.0
title: Make a restored manager lead the swarm at its new address
helper: true

inputs:
  node: { type: node, required: true, description: The machine that has started with the backup }
  old_address: { type: string, required: true, description: The address in the backup }
  address: { type: string, required: true, description: The address of the machine }
  managers:
    type: integer
    default: ${{ swarm.usual_manager_count(state.swarm) }}
    description: The wanted number of managers
  machines: { type: map, default: {}, description: From swarm.machines_of_backup }
  join: { type: list, items: node, required: true, description: Machines that can become managers }
  key_file: { type: path, description: A file with the unlock key of an autolocked swarm }
  stop_engine: { type: list, items: string, required: true, description: See swarm/restore }
  start_engine: { type: list, items: string, required: true, description: See swarm/restore }
  data_path_addr: { type: map, keys: node, required: true, description: See swarm/restore }

state: { swarm: { probe: swarm.cluster } }

steps:
  - id: autolocked
    title: Rebuild the swarm with the unlock key
    if: contains(swarm.locked_engines(state.swarm), inputs.node)
    vars: { root: "${{ state.swarm.engines[inputs.node].root_dir }}" }
    setup:
      - id: decrypt
        title: Restart ${{ inputs.node }} with a decrypted key, which stays in memory
        if: not swarm.has_quorum(state.swarm)
        uses: swarm.decrypt_key
        with:
          <<: &engine
            node: ${{ inputs.node }}
            root: ${{ vars.root }}
            stop_command: ${{ inputs.stop_engine }}
            start_command: ${{ inputs.start_engine }}
          key_file: ${{ inputs.key_file }}
    steps:
      - &force
        id: rebuild
        title: Rebuild the swarm from ${{ inputs.node }} alone
        if: not swarm.has_quorum(state.swarm)
        uses: swarm.force_new_cluster
        with:
          node: ${{ inputs.node }}
          autolock: ${{ swarm.autolock_state(state.swarm, inputs.node, "unknown") }}
          key_file: ${{ inputs.key_file }}
          advertise_addr: ${{ inputs.address }}
    always:
      - id: encrypt
        title: Encrypt the key of ${{ inputs.node }} again, with the same unlock key
        uses: swarm.encrypt_key
        with: *engine
  - id: key
    title: Check that your key unlocks the recovered swarm
    if: not steps.autolocked.skipped
    uses: swarm.check_unlock_key
    with: { node: "${{ inputs.node }}", key_file: "${{ inputs.key_file }}" }
  - id: force
    <<: *force

  # Only a named worker joins again if the backup lacks its record.
  - id: move
    title: Move the swarm from ${{ inputs.old_address }} to ${{ inputs.address }}
    if: swarm.can_move_restored(state.swarm, inputs.node, inputs.old_address)
    uses: runbook:swarm/change-address
    with:
      addresses: ${{ { [inputs.node] = inputs.address } }}
      workers: ${{ swarm.living_workers(state.swarm) }}
      managers: 1
      patience: 3m
      data_path_addr: ${{ inputs.data_path_addr }}
      running_tasks: {} # swarm/restore checks the tasks, after all managers have joined
  - { id: calm, uses: swarm.until_node_states_known, on_failure: continue }

  - id: managers
    title: Replace the other lost nodes of the backup
    vars:
      machines: >-
        ${{ swarm.new_managers_after_restore(state.swarm, inputs.join,
        steps.move.skipped and 1 or inputs.managers,
        steps.move.skipped and {} or inputs.machines) }}
    steps:
      - id: old
        title: Delete the old record of ${{ item.name }}
        note: ${{ swarm.volume_warning(state.swarm, item.node_id) }}
        for_each: ${{ swarm.records_after_restore(state.swarm, inputs.machines) }}
        unplanned: ${{ swarm.record_fixes(state.swarm, item) }}
        uses: swarm.remove_node
        with: { node_id: "${{ item.node_id }}", name: "${{ item.name }}", place: keep }
      - id: add
        title: Make ${{ item.name }} a ${{ item.role }}
        for_each: ${{ vars.machines }}
        unplanned: ${{ swarm.manager_fixes(state.swarm, inputs.managers) }}
        steps:
          # The machine that has led the swarm during the move is a worker now, without its labels.
          - id: leave
            title: Remove the worker ${{ item.name }} from the swarm
            if: item.node_id ~= nil
            uses: swarm.leave
            with:
              node: ${{ item.name }}
              node_id: ${{ item.node_id }}
              # The plan cannot know the labels in the backup. The swarm keeps them for the join.
              rejoin:
                role: ${{ item.role }}
                data_path_addr: ${{ inputs.data_path_addr[item.name] }}
          - id: down
            if: item.node_id ~= nil
            uses: swarm.until_node_down
            with: { name: "${{ item.name }}", node_id: "${{ item.node_id }}" }
          - id: remove
            title: Delete the old record of ${{ item.name }}
            if: item.node_id ~= nil
            uses: swarm.remove_node
            with: { node_id: "${{ item.node_id }}", name: "${{ item.name }}", left: true }
          - id: join
            title: Join ${{ item.name }} as a ${{ item.role }}
            uses: swarm.join
            with:
              node: ${{ item.name }}
              role: ${{ item.role }}
              labels: ${{ item.labels }}
              availability: ${{ item.availability }}
              left: ${{ item.node_id ~= nil }}
              data_path_addr: ${{ inputs.data_path_addr[item.name] }}

  - { id: services, uses: swarm.until_tasks_started, on_failure: continue }
  - id: overlay
    note: ${{ swarm.overlay_doubt(state.swarm) }}
    uses: swarm.until_overlay_joined
    on_failure: continue

postconditions:
  - id: moved
    check: not swarm.advertises(state.swarm, inputs.node, inputs.old_address)
    message: >-
      The swarm is restored, and its services run on ${{ inputs.node }}. But the swarm still
      advertises ${{ inputs.old_address }}, so no machine can join. The move needs a second machine.
    fix:
      advice: Add an empty machine with an ssh:// URL for root to the site file. Then
      runbook: swarm/change-address
      later: true
  - id: enough-managers
    check: state.swarm.quorum.voters >= inputs.managers
    message: >-
      The swarm is restored.
      ${{ swarm.describe_too_few_managers(state.swarm, inputs.managers, run.attested) }}
    fix: ${{ swarm.manager_fixes(state.swarm, inputs.managers) }}
  - id: volumes
    check: swarm.describe_moved_volumes(state.swarm) == ""
    message: The swarm is restored. ${{ swarm.describe_moved_volumes(state.swarm) }}
