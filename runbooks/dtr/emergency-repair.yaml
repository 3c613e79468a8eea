# yaml-language-server: $schema=runbook.schema.json
runbook: dtr/emergency-repair
version: 1.0.0
title: Repair a DTR cluster that has lost its quorum
description: |
  Use this runbook if a majority of the replicas is unhealthy, but at least one replica still has
  its data. The runbook makes a new cluster from this replica and drops all other replicas. If the
  repair fails, the runbook tries the next replica. Then new replicas join, one at a time. quorate
  cannot find out which replica has the newest data. quorate prefers healthy replicas, and then the
  replica that was healthy most recently.
  Each replica that does not answer needs an attestation (--attest NODE). You confirm that its
  machine can never start again with its old state. Otherwise, the old majority could continue
  beside the new cluster. The runbook restores a backup only if no replica can be repaired, and only
  after an approval.
source: { document: disaster-recovery, section: Repair a cluster }
requires: [swarm.quorum]

inputs:
  image:
    type: image
    default: ${{ dtr.default_image(state.dtr) }}
    description: The image of DTR's tool, in the installed version. quorate does not pull this image
  replicas:
    type: integer
    default: ${{ math.max(1, dtr.target_replica_count(state.dtr, 0)) }}
    min: 1
    max: 7
    description: The number of replicas at the end, which must be odd
  join_on:
    type: list
    items: node
    default: >-
      ${{ take(dtr.nodes_without_replica(dtr.best_join_nodes(state.dtr, site.nodes, 7), state.dtr),
      inputs.replicas - 1) }}
    description: The nodes that get a new replica, in this order
  backup:
    type: path
    description: >-
      The backup to restore if no replica can be repaired. Without this input, quorate restores no
      backup
  storage:
    type: string
    default: default
    description: >-
      Only for a restore: the storage of the images when the backup was made (default, the name of a
      volume, or nfs://HOST/PATH)
  local_images:
    type: string
    enum: [unknown, elsewhere, copied]
    default: unknown
    description: >-
      Only for a restore: the reason why quorate may delete DTR volumes that contain images, as in
      dtr/restore-from-backup
  restore_options:
    type: map
    default: {}
    description: >-
      Only for a restore: additional options for the tool that restores DTR, such as
      { dtr-external-url: dtr.example }
  join_options:
    type: map
    default: {}
    description: >-
      Additional options for the tool that joins replicas, such as { replica-https-port: 4443 }
  copy_aside:
    type: boolean
    default: true
    description: First copy DTR's volumes on each machine where quorate can run commands

state:
  swarm: { probe: swarm.cluster }
  dtr: { probe: dtr.cluster }
  docker: { probe: docker.images }

preconditions:
  - id: dtr-installed
    check: dtr.is_installed(state.dtr)
    message: ${{ dtr.no_replica(state.dtr, site.nodes).text }}
    fix: ${{ dtr.no_replica(state.dtr, site.nodes).fix }}
  - id: dtr-quorum-lost
    check: not state.dtr.quorum.held
    message: >-
      DTR has its quorum (${{ state.dtr.quorum.healthy }} of ${{ state.dtr.quorum.voters }} replicas
      are healthy). An emergency repair would remove all replicas except one.
    fix:
      advice: If some replicas are unhealthy, replace only these
      runbook: dtr/repair-replicas
  - id: replica-usable
    check: count(dtr.repair_candidates(state.dtr)) > 0
    message: No replica that answers has usable volumes, so quorate cannot repair DTR.
    fix:
      advice: Start the node of a replica again, or restore a backup
      runbook: dtr/restore-from-backup
      inputs: { file: BACKUP }
  - id: odd-replicas
    check: inputs.replicas % 2 == 1
    message: ${{ dtr.describe_even_number(inputs.replicas) }}
    fix:
      advice: Choose an odd number
      runbook: dtr/emergency-repair
      inputs:
        replicas: ${{ inputs.replicas + 1 }}
  - id: credentials
    check: state.dtr.credentials == "proved"
    message: ${{ dtr.credentials_problem(state.dtr) }}
  - id: same-version
    check: dtr.same_release(inputs.image, state.dtr.version)
    message: >-
      DTR ${{ state.dtr.version }} is installed, but ${{ inputs.image }} is another version.
    fix:
      advice: Use the installed version
      runbook: dtr/emergency-repair
      inputs:
        image: ${{ dtr.default_image(state.dtr) }}
  - id: image-known
    check: inputs.image ~= nil
    message: quorate cannot find out the version of DTR.
    fix:
      advice: Name the image of DTR's tool in the version that was installed
      runbook: dtr/emergency-repair
      inputs: { image: IMAGE }
  - id: image-present
    check: docker.has_image(state.docker, dtr.best_repair_candidate(state.dtr).node, inputs.image)
    message: >-
      ${{ dtr.best_repair_candidate(state.dtr).node or 'An unknown node' }} has the best replica for
      the repair, but not the image ${{ inputs.image }}. quorate does not pull images. Without the
      image, quorate cannot repair DTR from this replica. Other replicas may have older data.
    fix:
      advice: Load the image on that node (docker load), or name an image that is there
      runbook: dtr/emergency-repair
      inputs: { image: IMAGE }
  - id: enough-nodes
    check: 1 + count(dtr.nodes_without_replica(inputs.join_on, state.dtr)) >= inputs.replicas
    message: >-
      DTR would have ${{ 1 + count(dtr.nodes_without_replica(inputs.join_on, state.dtr)) }} of
      ${{ inputs.replicas }} replicas, because the input 'join_on' has too few nodes for new
      replicas.
    fix:
      advice: Choose fewer replicas (--input replicas=N), or name more nodes
      runbook: dtr/emergency-repair
      inputs:
        join_on: NODE,NODE
  - id: options-valid
    check: products.options_problem(inputs.restore_options, inputs.join_options) == ""
    message: >-
      An input has a wrong option:
      ${{ products.options_problem(inputs.restore_options, inputs.join_options) }}. Correct or
      remove this option.

steps:
  - id: copy
    title: Copy DTR's volumes on ${{ item }}
    if: inputs.copy_aside
    for_each: ${{ swarm.with_readable_files(state.swarm, dtr.repair_candidates(state.dtr)) }}
    uses: dtr.copy_volumes
    with: { node: "${{ item }}", root: "${{ state.swarm.engines[item].root_dir }}" }

  - id: alone
    title: Make a cluster of one replica
    if: swarm.quorum() and not state.dtr.quorum.held
    first_of:
      - id: repair
        title: Repair from the replica on ${{ dtr.describe_node(item) }}
        try_each: ${{ dtr.repair_candidates(state.dtr) }}
        steps:
          - id: replica
            title: Rebuild DTR from ${{ dtr.describe_node(item) }} alone (${{ item.reported }})
            approve: The ${{ item.condition }}. Rebuild from it?
            if: swarm.quorum()
            # quorate assumes that a successful repair can report an error. A second repair would
            # then split DTR.
            unless: state.dtr.quorum.held
            uses: dtr.emergency_repair
            with: { replica: "${{ item.id }}", image: "${{ inputs.image }}" }
      - id: restore
        title: If no replica can be repaired, restore the backup ${{ inputs.backup }}
        if: inputs.backup ~= nil
        uses: runbook:dtr/restore-from-backup
        with:
          file: ${{ inputs.backup }}
          image: ${{ inputs.image }}
          storage: ${{ inputs.storage }}
          local_images: ${{ inputs.local_images }}
          restore_options: ${{ inputs.restore_options }}
          replicas: 1
          copy_aside: false

  - id: join
    title: Add a replica on ${{ item }}
    for_each: >-
      ${{ take(dtr.nodes_without_replica(inputs.join_on, state.dtr),
      inputs.replicas - count(dtr.healthy_replicas(state.dtr))) }}
    uses: runbook:dtr/add-replica
    with:
      node: ${{ item }}
      image: ${{ inputs.image }}
      options: ${{ inputs.join_options }}

postconditions:
  - id: result-dtr-healthy
    check: state.dtr.quorum.held and count(dtr.unhealthy_replicas(state.dtr)) == 0
    message: DTR is not healthy.
    fix:
      - if: state.dtr.quorum.held
        advice: Replace the unhealthy replicas
        runbook: dtr/repair-replicas
      - if: not state.dtr.quorum.held
        advice: Repair DTR from one replica
        runbook: dtr/emergency-repair
  - id: result-enough-replicas
    check: count(dtr.healthy_replicas(state.dtr)) >= inputs.replicas
    message: >-
      DTR has only ${{ count(dtr.healthy_replicas(state.dtr)) }} of ${{ inputs.replicas }} healthy
      replicas.
    fix:
      advice: To add replicas
      runbook: dtr/repair-replicas
      inputs:
        replicas: ${{ inputs.replicas }}
        join_on: NODE,NODE
