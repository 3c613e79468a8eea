title: Restore PostgreSQL from its backup
description: |
  quorate first restores a side copy beside production, and checks it. Only then does it stop the
  members, and exchange the data. Each member keeps its settings and keys, and its old data. A new
  machine takes the settings of the backup.
  - Rows were deleted: set `before`. The run shows the check and the commits that you would lose,
    and then asks for --discard. You can stop there, and take one table from the side copy.
  - You do not know the time: omit `before`. quorate lists the commits that destroyed the most.
  - No member has usable data: omit `before`. The copy replays the whole archive, and then the WAL
    that is left on the disk. If it does not fit, the plan says that it deletes the old tables.
  - You have only dumps: the copy gets the last dump of each database, also with `before`.
inputs:
  before:
    type: string
    required: false
    description: A time with its zone, or an LSN. All commits from there on are lost
  node:
    type: node
    default: ${{ postgresql.member_to_restore(cluster) }}
    description: The member that gets the backup, and becomes the primary
  backup: { type: string, required: false, description: Another backup or dump }
  timeline: { type: integer, min: 1, required: false, description: Default is that of production }
state:
  pg_restore_backups:
    for_each: ${{ list{ postgresql.facts(cluster, inputs.node).env and inputs.node } }}
    on: ${{ item }}
    become: ${{ cluster.with.dumps and "root" or "postgres" }}
    cwd: /
    env: >-
      ${{ postgresql.extend(postgresql.backups_env(cluster, cluster.with, item, item),
        { WANTED_BACKUP = inputs.backup }) }}
    script: scripts/side/list.sh
    parse: postgresql.parse_backups(stdout)
    timeout: 5m
  pg_restore_room:
    for_each: ${{ list{ inputs.node and vars.beside.may_be_tight and inputs.node or nil } }}
    on: ${{ item }}
    become: postgres
    cwd: /
    env: ${{ vars.beside.env }}
    script: scripts/side/measure.sh
    timeout: 5m
  pg_restore_timelines:
    for_each: ${{ list{ inputs.node and vars.beside.timelines and inputs.node or nil } }}
    on: ${{ item }}
    become: postgres
    cwd: /
    env: ${{ vars.beside.timelines_env }}
    script: scripts/restore/read-timelines.sh
    timeout: 2m
  pg_restore_commits:
    for_each: >-
      ${{ not inputs.before and cluster.leader and vars.is_working and not cluster.promoted
        and not vars.beside.uses_dumps and cluster.leading or list{} }}
    on: ${{ item }}
    become: postgres
    cwd: /
    env: >-
      ${{ postgresql.env(cluster, item,
        postgresql.backups_env(cluster, cluster.with, item, item)) }}
    script: scripts/restore/read-commits.sh
    parse: postgresql.parse_commits(stdout)
    timeout: 5m
  pg_restore_objects:
    for_each: >-
      ${{ cluster.leader and vars.is_working and not cluster.promoted and cluster.leading
        or list{} }}
    on: ${{ item }}
    become: postgres
    cwd: /
    env: ${{ postgresql.env(cluster, item, { HAS_DUMPS = vars.beside.uses_dumps }) }}
    script: scripts/restore/read-objects.sh
    timeout: 1m
vars:
  member: ${{ postgresql.facts(cluster, inputs.node) }}
  backups: ${{ state.pg_restore_backups[inputs.node or ""] }}
  commits: ${{ seen(seen(state, "pg_restore_commits") or {}, cluster.leader or "") }}
  # The backup and the timeline of the side copy, the `env` of its scripts, or a `refusal`.
  beside: >-
    ${{ postgresql.plan_side(cluster, cluster.with, site, vars.backups, { beside = true,
      member = inputs.node, purpose = "restore", before = inputs.before, backup = inputs.backup,
      timeline = inputs.timeline }) }}
  room: >-
    ${{ postgresql.judge_room(vars.beside,
      vars.beside.is_tight and state.pg_restore_room[inputs.node] or
      seen(seen(state, "pg_restore_room") or {}, inputs.node or "")) }}
  is_working: ${{ postgresql.has_working_data(cluster, vars.beside) }}
  objects: >-
    ${{ postgresql.known_objects(cluster, inputs.node, seen(state, "pg_restore_objects")) }}
  is_in_place: ${{ vars.room.fits_in_place == true and contains(cluster.down, inputs.node) }}
  # A copy in another place cannot replace production, but the operator can take tables from it.
  is_elsewhere: >-
    ${{ vars.room.lack ~= nil and vars.is_working and count(run.discarded) == 0 and
      (cluster.with.restore_folder ~= nil or
        (cluster.with.restore_on or inputs.node) ~= inputs.node) }}
  side: >-
    ${{ not vars.is_elsewhere and vars.beside or
      postgresql.plan_side(cluster, cluster.with, site, vars.backups, { member = inputs.node,
        purpose = "restore", before = inputs.before, backup = inputs.backup,
        timeline = inputs.timeline }) }}
  is_new_machine: ${{ vars.side.is_new_member == true and not vars.is_elsewhere }}
  exchanged: ${{ vars.is_new_machine and "the data and the untouched settings" or "the data" }}
  newer: ${{ postgresql.list_beyond_archive(cluster, vars.backups, run.discarded, vars.side) }}
  can_measure: >-
    ${{ (vars.side.dumps and vars.is_working or not vars.side.dumps and inputs.before ~= nil)
      and not vars.is_in_place and not vars.is_elsewhere and not vars.is_new_machine }}
preconditions:
  - id: manager
    check: postgresql.manager(cluster) == nil
    lasting: true
    message: >-
      ${{ postgresql.manager(cluster) }} manages this cluster, and would undo the restore. Restore
      the cluster through this program.
  - id: one-primary
    check: count(cluster.leading) < 2
    message: The cluster has several primaries. First choose the one that stays.
    fix: { runbook: postgresql/resolve }
  - id: member
    check: vars.member.env ~= nil
    message: >-
      quorate finds no PostgreSQL instance that can get the backup. Start a machine of the cluster,
      or install the same version and settings on a new one. Then run diagnose.
  - id: primary
    check: cluster.leader == nil or cluster.leader == inputs.node
    message: The backup must go to the primary, ${{ cluster.leader }}. Omit --input node.
  - id: backup
    check: vars.member.env == nil or vars.side.refusal == nil
    message: ${{ vars.side.refusal }}
    fix: >-
      ${{ postgresql.timeline_choices(vars.side, inputs.before, inputs.backup,
        seen(seen(state, "pg_restore_timelines") or {}, inputs.node or "")) }}
  - id: target
    check: inputs.before ~= nil or not vars.is_working or vars.side.uses_dumps == true
    message: >-
      The cluster works, so name the point to which it goes back: --input before=TIME, as in
      '2026-03-14 02:10:00+01'. For the latest commit of a damaged server, stop it first.
      ${{ postgresql.describe_search(vars.commits, vars.backups) }}
    fix: ${{ postgresql.restore_targets(vars.commits, vars.backups) }}
  - id: room
    check: vars.room.lack == nil or vars.is_in_place or vars.is_elsewhere
    message: >-
      ${{ vars.room.lack }} ${{ postgresql.advise_room(vars.room, vars.is_working) }}
      ${{ vars.side.other_way }}
  - id: newer-replica
    check: inputs.before ~= nil or vars.is_working or vars.newer[1] == nil
    message: >-
      The replica ${{ vars.newer[1] }} can have commits that the archive lacks. A failover keeps
      them, if the replica runs. To give them up, add --discard ${{ vars.newer[1] }}.
    fix: { runbook: postgresql/failover }
  - id: full-disk
    check: >-
      not vars.member.is_disk_full or vars.member.wal == nil or inputs.before ~= nil or
      contains(run.discarded, inputs.node)
    message: >-
      The disk of ${{ inputs.node }} is full, but its data and its WAL are readable. Free space or
      enlarge the disk, and run diagnose. Never delete files in pg_wal.
steps:
  # Each member with data goes back in time, so each needs --discard. The plan asks for it, unless
  # the side copy can measure the loss first.
  - id: discard
    if: not vars.can_measure and not vars.is_elsewhere
    uses: clusters.discard
    with: { loss: "${{ postgresql.describe_restore_loss(cluster, vars.side) }}" }

  - id: in_place
    if: vars.is_in_place
    steps:
      - id: confine
        title: Check that ${{ inputs.node }} can isolate a side copy
        on: ${{ inputs.node }}
        become: true
        env: { OTHER_WAY: "${{ vars.side.other_way }}" }
        script: scripts/side/try-confinement.sh
        <<: &harmless { repeatable: true, effect: {} }
      - { id: fence, uses: "runbook:postgresql/fence", with: &node { node: "${{ inputs.node }}" } }
      - id: delete
        title: Delete the tables of ${{ inputs.node }}, because no side copy fits
        # During a break, the operator can have enlarged the disk.
        if: >-
          postgresql.judge_room(vars.side, state.pg_restore_room[inputs.node]).fits_in_place == true
        note: ${{ vars.room.lack }} With more room, quorate would test the backup first.
        destroys: the only copy of the old tables of ${{ inputs.node }}. Its pg_wal stays
        <<: &on_member
          on: ${{ inputs.node }}
          become: postgres
          cwd: /
          env: ${{ postgresql.restore_env(cluster, vars.side) }}
          repeatable: true
          effect: {}
        script: scripts/restore/make-room.sh

  # A replay stops at a time only if a later commit follows. If the archiver fails, the side copy
  # reads the WAL from the member's disk.
  - id: mark
    title: Archive the present WAL of ${{ inputs.node }}
    if: vars.is_working and not vars.side.dumps
    <<: *on_member
    env: ${{ postgresql.env(cluster, inputs.node) }}
    script: scripts/side/mark.sh
    on_failure: continue

  - id: side
    title: Restore the backup ${{ vars.side.backup.label }} (${{ vars.side.size }}) into a side copy
    uses: runbook:postgresql/side-copy
    with: { plan: "${{ vars.side }}" }
    outputs:
      kept: >-
        The side copy on ${{ vars.side.node }} is in a folder whose name contains
        quorate-side-restore. To delete it, run its script `remove` with sh, as postgres.

  - id: check
    title: Check the side copy
    on: ${{ vars.side.node }}
    become: postgres
    cwd: /
    env: ${{ postgresql.restore_env(cluster, vars.side) }}
    steps:
      - id: unlock
        title: Roll back the unfinished transactions that lock a table
        if: not vars.side.dumps
        script: scripts/restore/unlock.sh
        <<: *harmless
      - id: report
        title: Log in to each database, and run restore_check
        script: scripts/side/report.sh
        outputs:
          side: >-
            ${{ postgresql.describe_side(vars.side, steps.report.outputs.value, vars.objects,
              not vars.is_elsewhere and run.id or nil) }}
        <<: *harmless
      - id: count
        title: Count the commits that the restore would lose
        if: vars.can_measure and not vars.side.dumps
        env:
          POSITION: ${{ steps.report.outputs.value.position }}
          OWN_XID: ${{ steps.mark.ok and trim(steps.mark.outputs.stdout) or "" }}
        script: scripts/restore/read-commits.sh
        on_failure: continue
        <<: *harmless
      - id: settings
        title: Start an empty server with the settings that the new machine gets
        if: vars.is_new_machine
        env: { ADDRESS: "${{ site.nodes[inputs.node].address or '' }}" }
        script: scripts/restore/try-settings.sh
        <<: *harmless
      - id: show
        title: Show the result
        vars:
          loss: >-
            ${{ postgresql.describe_lost_commits(vars.side,
              steps.count.ok and steps.count.outputs.stdout or "", vars.is_working,
              steps.report.outputs.side.lacking) }}
        command: [echo, "${{ steps.report.outputs.side.summary }}",
          "${{ steps.report.outputs.side.check }}",
          "${{ steps.report.outputs.side.remarks or list{} }}",
          "${{ vars.can_measure and 'The restore loses ' .. vars.loss .. '.' or '' }}",
          "${{ postgresql.describe_side_effects(vars.objects, steps.report.outputs.value,
            vars.side) or '' }}"]
        outputs: { kept: "${{ steps.report.outputs.side.reach }}", loss: "${{ vars.loss }}" }
        <<: *harmless
    outputs:
      removed: ${{ steps.side.outputs.kept }}
      copy: ${{ steps.report.outputs.value }}
      side: ${{ steps.report.outputs.side }}
      loss: ${{ steps.show.outputs.loss }}
      settings: ${{ not steps.settings.skipped and (steps.settings.outputs.value or {}) }}

  - id: elsewhere
    title: Leave production as it is, because no side copy fits beside its data
    if: vars.is_elsewhere
    command: [echo, "${{ vars.room.lack }} So you can only take tables from this copy."]
    <<: *harmless

  - id: doubt
    if: not vars.is_elsewhere and postgresql.describe_doubt(steps.check.outputs.side) ~= nil
    manual: >-
      Decide on ${{ "the use of the side copy despite this result: " ..
      postgresql.describe_doubt(steps.check.outputs.side) }}
    effect: {}

  # Without --discard, the run asks or pauses here. Production is still unchanged.
  - id: decide
    title: Give up the present data
    if: vars.can_measure
    uses: clusters.discard
    with: { loss: "${{ steps.check.outputs.loss }}" }

  # The copy begins its timeline while it has no network. So the clients wait only for a stop, some
  # renames and a start, and production never gets a recovery target.
  - id: finish
    title: Complete the side copy, and stop it
    if: &replaces not vars.is_elsewhere
    <<: *on_member
    env: >-
      ${{ postgresql.extend(
        postgresql.restore_env(cluster, vars.side, steps.check.outputs.copy.position),
        { DISABLES_SUBSCRIPTIONS =
          postgresql.may_lose_commits(vars.side, vars.member, steps.check.outputs.copy) }) }}
    script: scripts/restore/finish-copy.sh
    outputs:
      removed: ${{ steps.check.outputs.side.reach }}
      kept: The restored data waits for its exchange in ${{ steps.check.outputs.copy.folder }}.

  # After a break, the run repeats an `until` without `effect`. In a group, the next change ends it.
  - id: guard
    if: *replaces
    steps:
      - id: ready
        title: Check that the copy is complete, and its timeline free
        on: ${{ inputs.node }}
        become: postgres
        cwd: /
        env: &at_position >-
          ${{ postgresql.restore_env(cluster, vars.side, steps.check.outputs.copy.position) }}
        script: scripts/restore/check-copy.sh
        until: outputs.status == 0
        every: 20s
        timeout: 1m

  - id: fence
    if: *replaces
    for_each: ${{ postgresql.members_to_replace(cluster, inputs.node) }}
    uses: runbook:postgresql/fence
    with: { node: "${{ item }}" }

  - id: queue
    title: Keep the WAL that the archive lacks
    if: not vars.is_elsewhere and not vars.side.dumps and steps.check.outputs.copy.from_disk > 0
    <<: *on_member
    env: *at_position
    script: scripts/restore/queue-wal.sh
    on_failure: continue

  # The member gets other data. Without `stops`, a resume would take them for new writes.
  - id: exchange
    if: *replaces
    title: Exchange ${{ vars.exchanged }} of ${{ inputs.node }}, and keep the old data
    stops: ${{ inputs.node }}
    uses: runbook:postgresql/exchange
    with:
      <<: *node
      folder: ${{ steps.check.outputs.copy.data }}
      side_env: ${{ vars.is_new_machine and vars.side.env or nil }}
      settings: ${{ steps.check.outputs.settings or nil }}

  # A member that quorate cannot reach has no fence, so you must attest that it stays off.
  - id: promote
    if: *replaces
    title: Start ${{ inputs.node }} as the primary
    note: ${{ postgresql.describe_side_effects(vars.objects, nil, vars.side) }}
    promotes: ${{ inputs.node }}
    on: ${{ inputs.node }}
    become: true
    env: ${{ postgresql.env(cluster, inputs.node) }}
    script: scripts/restore/start.sh
    repeatable: true
    timeout: 1h

  - id: tidy
    if: *replaces
    title: Mark the new timeline, and delete the rest of the side copy
    <<: *on_member
    script: scripts/restore/tidy.sh
    outputs:
      removed: ${{ steps.finish.outputs.kept }}
      kept: >-
        ${{ postgresql.advise_repository_hosts(vars.side, site) ..
          postgresql.describe_dump_settings(vars.side, steps.check.outputs.copy) }}

  # A rewind would need the WAL from before the target, which the new primary lacks.
  - id: rejoin
    if: *replaces
    title: Copy the restored data to ${{ item }}, and keep its old data
    for_each: ${{ postgresql.members_to_copy(cluster, site, cluster.with.login) }}
    uses: runbook:postgresql/rejoin
    with: { node: "${{ item }}", copy: true }
    on_failure: continue
    max_failures: 100

  - id: works
    if: *replaces
    uses: runbook:postgresql/test-work
    with:
      remaining: >-
        ${{ postgresql.list_remaining_work(cluster, vars.side, vars.member,
          steps.check.outputs.copy) }}
postconditions:
  - id: all-members
    check: count(cluster.down) == 0 or vars.is_elsewhere
    message: >-
      The restored primary works, but ${{ table.concat(cluster.down, " and ") }} must still rejoin
      it. Never start a member with its old data.
    fix: { runbook: postgresql/rejoin, inputs: { node: "${{ cluster.down[1] }}", copy: true } }
