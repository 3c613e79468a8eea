# yaml-language-server: $schema=runbook.schema.json
runbook: docker-enterprise/recover
version: 1.0.0
title: "Recover Docker Enterprise: Swarm, then UCP, then DTR"
description: |
  Check the layers in the order Swarm, UCP, DTR. For each layer, run the runbook that applies. Each
  layer first gets time to recover without help. quorate changes a layer only when the layer below
  works. If quorate cannot read the state of a layer yet, it waits until the run reaches that layer.
  Then it plans and explores that layer's runbook, and asks for approval.
  Without a backup of UCP, old managers with UCP's data stay outside a forced cluster until quorate
  has saved this data.
source: { document: disaster-recovery, section: Disaster recovery }

inputs:
  managers:
    type: integer
    default: ${{ odd_at_most(state.swarm.quorum.voters) }}
    description: The number of managers of the swarm at the end, which must be odd
  grace:
    type: duration
    description: >-
      How long to wait for the missing managers before a new cluster is forced. The default is 30s
      if all of them are attested, otherwise 2m
  replacements:
    type: duration
    default: 1m
    description: How long to wait for machines that replace the lost managers
  heal:
    type: duration
    default: 5m
    description: How long to wait for UCP, and then for DTR, to recover without help
  ucp_backup:
    type: path
    description: >-
      An unencrypted backup of UCP. Without this input, quorate recovers UCP from a remaining
      manager
  ucp_file:
    type: path
    default: ucp-recovery.tar
    description: >-
      The file for the backup of the remaining manager, if there is no other backup of UCP
  ucp_image:
    type: image
    description: UCP's bootstrap image. The default is the image of the installed version
  ucp_uninstall_options:
    type: map
    default: {}
    description: >-
      Additional options for the tool that uninstalls UCP, such as { unmanaged-cni: true }
  ucp_restore_options:
    type: map
    default: {}
    description: "Additional options for the tool that restores UCP, such as { san: ucp.example }"
  dtr_backup:
    type: path
    description: >-
      An unencrypted backup of DTR. quorate restores it only if no replica can be repaired
  dtr_image:
    type: image
    description: The image of DTR's tool. The default is the image of the installed version
  storage:
    type: string
    default: default
    description: >-
      Only for a restore of DTR: the storage of the images when the backup was made (default, the
      name of a volume, or nfs://HOST/PATH)
  local_images:
    type: string
    enum: [unknown, elsewhere, copied]
    default: unknown
    description: >-
      The reason why quorate may delete DTR volumes that contain images, as in
      dtr/restore-from-backup and dtr/repair-replicas
  dtr_restore_options:
    type: map
    default: {}
    description: >-
      Only for a restore of DTR: additional options for the tool, such as
      { dtr-external-url: dtr.example }
  dtr_join_options:
    type: map
    default: {}
    description: >-
      Additional options for the tool that joins replicas of DTR, such as
      { replica-https-port: 4443 }
  join_on:
    type: list
    items: node
    description: >-
      The nodes that get a new replica of DTR, in this order. By default, quorate chooses the nodes
      from the site's labels and machines
  replicas:
    type: integer
    default: ${{ dtr.target_replica_count(state.dtr, 0) }}
    description: The number of DTR replicas at the end, which must be odd
  data_path_addr:
    type: map
    keys: node
    default: {}
    description: >-
      The address or network interface that each node uses for container traffic, such as
      {node2: eth1}. A new machine does not get the address of the lost node, so name its address
      here
  outside:
    type: list
    items: node
    default: ${{ ucp.unreachable_leftovers(state.ucp, state.swarm) }}
    description: >-
      The machines that have containers or volumes of UCP, but were not in a swarm before the
      recovery. A join deletes any old swarm state on their disks
  copy_aside:
    type: boolean
    default: true
    description: >-
      First copy the swarm folders, and the volumes of UCP and DTR, on each machine where quorate
      can run commands
  running_tasks:
    type: map
    default: ${{ swarm.steady_tasks(state.swarm) }}
    description: >-
      The run ends with status 11 if a fault leaves a service with fewer tasks than this, such as
      {web: 3}. The default is the number at the start, or all tasks if that is unknown

state:
  swarm: { probe: swarm.cluster }
  ucp: { probe: ucp.cluster }
  dtr: { probe: dtr.cluster }

preconditions:
  - id: one-swarm
    check: not state.swarm.split
    message: ${{ swarm.problem_summary(state.swarm) }}
  - id: fault-found
    check: >-
      not state.swarm.quorum.held or ucp.problem_summary(state.ucp) ~= ""
      or ((state.dtr.installed or inputs.dtr_backup ~= nil) and not state.dtr.quorum.held)
      or count(dtr.unhealthy_replicas(state.dtr)) > 0
    message: >-
      The swarm has its quorum, UCP is healthy, and no replica of DTR is unhealthy, so there is
      nothing to recover.
    fix:
      advice: If all replicas of DTR are lost
      runbook: docker-enterprise/recover
      inputs: { dtr_backup: BACKUP }
  - id: options-valid
    check: >-
      products.options_problem(inputs.ucp_uninstall_options, inputs.ucp_restore_options,
      inputs.dtr_restore_options, inputs.dtr_join_options) == ""
    message: >-
      An input has a wrong option: ${{ products.options_problem(inputs.ucp_uninstall_options,
      inputs.ucp_restore_options, inputs.dtr_restore_options, inputs.dtr_join_options) }}. Correct
      or remove this option.

steps:
  - id: swarm
    title: Recover the swarm
    if: not state.swarm.quorum.held
    uses: runbook:swarm/recover-quorum
    with:
      copy_aside: ${{ inputs.copy_aside }}
      # quorate assumes that UCP may delete its databases on a machine that joins as a worker.
      # Without a backup, an old manager can have the last good copy.
      # A manager that joins again can be demoted, too. So it joins only after UCP's recovery.
      managers: >-
        ${{ inputs.ucp_backup == nil and ucp.has_several_copies(state.ucp) and 1
        or inputs.managers }}
      rejoin_as_workers: ${{ inputs.ucp_backup ~= nil }}
      grace: ${{ inputs.grace }}
      replacements: ${{ inputs.replacements }}
      data_path_addr: ${{ inputs.data_path_addr }}
    # One manager is enough for UCP and DTR. Without a quorum, the next step stops the run.
    on_failure: continue

  - id: swarm_well
    title: Make sure that the swarm has its quorum
    uses: swarm.until_quorum
    message: Waiting until the swarm has its quorum. Until then, quorate does not change UCP or DTR.

  - id: ucp_heals
    title: Wait until UCP is healthy again without help
    if: ucp.problem_summary(state.ucp) ~= ""
    uses: ucp.until_healthy
    every: 5s
    timeout: ${{ inputs.heal }}
    on_failure: continue

  - id: ucp
    title: Recover UCP
    if: not state.ucp.installed or ucp.has_lost_quorum(state.ucp)
    first_of:
      - id: from_backup
        if: inputs.ucp_backup ~= nil
        uses: runbook:ucp/restore-from-backup
        with:
          copy_aside: ${{ inputs.copy_aside }}
          file: ${{ inputs.ucp_backup }}
          image: ${{ inputs.ucp_image }}
          uninstall_options: ${{ inputs.ucp_uninstall_options }}
          restore_options: ${{ inputs.ucp_restore_options }}
      - id: without_backup
        if: inputs.ucp_backup == nil
        uses: runbook:ucp/recover-without-backup
        with:
          copy_aside: ${{ inputs.copy_aside }}
          file: ${{ inputs.ucp_file }}
          image: ${{ inputs.ucp_image }}
          uninstall_options: ${{ inputs.ucp_uninstall_options }}
          restore_options: ${{ inputs.ucp_restore_options }}
          grace: ${{ inputs.grace }}
          replacements: ${{ inputs.replacements }}
          data_path_addr: ${{ inputs.data_path_addr }}
          outside: ${{ inputs.outside }}
    # UCP on one manager is enough for DTR. If UCP does not work, the next step stops the run.
    on_failure: continue

  - id: ucp_well
    title: Wait until UCP has its quorum
    wait_for: state.ucp.installed and not ucp.has_lost_quorum(state.ucp)
    every: 5s
    timeout: 2m
    message: >-
      Waiting until UCP has its quorum: ${{ ucp.problem_summary(state.ucp) }}. Until UCP has its
      quorum, quorate does not change DTR.

  - id: ucp_managers
    title: Replace the managers on which UCP does not work
    if: >-
      steps.ucp.skipped and count(swarm.broken_managers(state.swarm)) == 0
      and count(ucp.faulty_managers(state.ucp, state.swarm)) > 0
    uses: runbook:ucp/replace-manager
    with:
      copy_aside: ${{ inputs.copy_aside }}
      grace: ${{ inputs.grace }}
      replacements: ${{ inputs.replacements }}
      data_path_addr: ${{ inputs.data_path_addr }}
      running_tasks: {} # a task can need an image from DTR, whose repair follows

  - id: dtr_heals
    title: Wait until DTR is healthy again without help
    if: count(dtr.unhealthy_replicas(state.dtr)) > 0
    uses: dtr.until_healthy
    every: 5s
    timeout: ${{ inputs.heal }}
    on_failure: continue

  - id: dtr_repair
    title: Repair the replicas of DTR
    if: state.dtr.quorum.held and count(dtr.unhealthy_replicas(state.dtr)) > 0
    uses: runbook:dtr/repair-replicas
    with:
      copy_aside: ${{ inputs.copy_aside }}
      image: ${{ inputs.dtr_image }}
      replicas: ${{ inputs.replicas }}
      join_on: ${{ inputs.join_on }}
      join_options: ${{ inputs.dtr_join_options }}
      local_images: ${{ inputs.local_images }}

  - id: dtr_emergency
    title: Repair DTR from one replica
    if: not state.dtr.quorum.held and count(dtr.repair_candidates(state.dtr)) > 0
    uses: runbook:dtr/emergency-repair
    with:
      copy_aside: ${{ inputs.copy_aside }}
      image: ${{ inputs.dtr_image }}
      # If there are too few nodes, DTR gets fewer replicas. One replica is better than none, and
      # more can join later.
      replicas: >-
        ${{ math.min(inputs.replicas,
        dtr.most_replicas_after_repair(state.dtr, site.nodes, inputs.join_on)) }}
      join_on: ${{ inputs.join_on }}
      backup: ${{ inputs.dtr_backup }}
      storage: ${{ inputs.storage }}
      local_images: ${{ inputs.local_images }}
      restore_options: ${{ inputs.dtr_restore_options }}
      join_options: ${{ inputs.dtr_join_options }}

  - id: dtr_restore
    title: Restore DTR
    if: >-
      inputs.dtr_backup ~= nil and not state.dtr.quorum.held
      and count(dtr.repair_candidates(state.dtr)) == 0
    uses: runbook:dtr/restore-from-backup
    with:
      copy_aside: ${{ inputs.copy_aside }}
      file: ${{ inputs.dtr_backup }}
      image: ${{ inputs.dtr_image }}
      replicas: ${{ inputs.replicas }}
      join_on: ${{ inputs.join_on }}
      storage: ${{ inputs.storage }}
      local_images: ${{ inputs.local_images }}
      restore_options: ${{ inputs.dtr_restore_options }}
      join_options: ${{ inputs.dtr_join_options }}

postconditions:
  - id: result-swarm-quorum
    check: state.swarm.quorum.held
    message: ${{ swarm.quorum_problem(state.swarm) }}.
    fix: ${{ swarm.repair_fix(state.swarm) }}
  - id: result-ucp-quorum
    check: state.ucp.installed and not ucp.has_lost_quorum(state.ucp)
    message: >-
      UCP does not work: ${{ ucp.problem_summary(state.ucp) }}. ${{ ucp.remedy(state.ucp).text }}
    fix: ${{ ucp.remedy(state.ucp).fix }}
  - id: result-dtr-quorum
    check: not state.dtr.installed or state.dtr.quorum.held
    message: DTR has no quorum.
    fix:
      - advice: Repair DTR
        runbook: dtr/emergency-repair
      - advice: If no replica can be repaired, restore a backup
        runbook: dtr/restore-from-backup
        inputs: { file: BACKUP }
  - id: result-enough-managers
    check: state.swarm.quorum.voters >= inputs.managers
    message: The swarm has only ${{ state.swarm.quorum.voters }} of ${{ inputs.managers }} managers.
    fix:
      advice: To add managers
      runbook: swarm/add-managers
      inputs:
        managers: ${{ inputs.managers }}
  - id: result-enough-replicas
    check: not state.dtr.installed or count(dtr.healthy_replicas(state.dtr)) >= inputs.replicas
    message: >-
      DTR has only ${{ count(dtr.healthy_replicas(state.dtr)) }} of ${{ inputs.replicas }} healthy
      replicas.
    fix:
      advice: To add replicas
      runbook: dtr/repair-replicas
      inputs:
        replicas: ${{ inputs.replicas }}
        join_on: NODE,NODE
  - id: result-tasks-back
    check: swarm.describe_new_failures(state.swarm, inputs.running_tasks) == ""
    message: ${{ swarm.describe_new_failures(state.swarm, inputs.running_tasks) }}
    fix: { advice: To find the cause or restart the tasks, runbook: swarm/repair-services }
