title: Make a PostgreSQL member a replica of the primary
description: |
  Use this runbook for the old primary after a failover, and for a replica that is down or alone.
  It tests the member's login at the primary, stops the member, and then takes one of three ways:
  - start: the member has no WAL that the primary lacks. Its data stays in use.
  - rewind: it has such WAL, and pg_rewind removes it. If this WAL has commits, the rewind needs
    --discard, and the data is first copied to a folder beside it. keep=false omits this copy.
  - copy: pg_basebackup replaces the data, and the old data moves to a folder beside it. This is
    the way for commits without --discard, for unusable data, and if pg_rewind cannot do its work.
  The plan is refused without --discard if it already shows such commits. After a crash, it may not.
  --discard NODE takes the member's own commits out of the cluster, but a copy of them stays. They
  are deleted only with both: --discard, and keep=false or a plan that says that no copy fits.
  The end of the run names each folder, and the command that reads it. In each way, the member
  keeps its own settings, keys and logs.
inputs:
  node:
    type: node
    default: ${{ cluster.leader and (cluster.alone[1] or cluster.down[1]) }}
    description: The member
  copy: { type: boolean, default: false, description: Always copy the primary }
  keep:
    type: boolean
    default: true
    description: Keep a copy of the member's own commits if a fifth of its disk stays free
vars:
  member: ${{ postgresql.facts(cluster, inputs.node) }}
  primary: ${{ postgresql.primaries_except(cluster, inputs.node)[1] }}
  login: ${{ postgresql.login(cluster, inputs.node, vars.primary, cluster.with.login) }}
  slot: ${{ postgresql.slot_for_rejoin(cluster, inputs.node, vars.primary) }}
  # The operator has given --discard for this member.
  is_discarded: ${{ contains(run.discarded, inputs.node or "") }}
  # `is_promised`: the plan promises that the member's own commits stay on its disk. It does so
  # unless keep=false, or a copy would leave less than a fifth of the disk free. `note` says why.
  keeping: ${{ postgresql.plan_keeping(cluster, inputs.node, inputs.keep, vars.is_discarded) }}
preconditions:
  - id: primary
    check: count(postgresql.primaries_except(cluster, inputs.node)) == 1
    message: Exactly one other member must be a primary.
    fix: '${{ cluster.leading[2] and { runbook = "postgresql/resolve" } or list{} }}'
  - id: choice
    check: inputs.node ~= nil
    message: All replicas follow a primary. Choose a member with --input node=NODE.
  - id: instance
    check: not inputs.node or vars.member.env ~= nil
    message: quorate knows no instance of this cluster on ${{ inputs.node }}. Run diagnose.
  - id: address
    check: not vars.primary or site.nodes[vars.primary].address ~= nil
    message: The replicas need the address of ${{ vars.primary }}. Add 'address' to this node.
  - id: login
    check: not inputs.node or vars.login.owner ~= nil
    message: >-
      No member has a primary_conninfo. Set 'login' under 'with', such as user=replicator, and put
      its password into ~postgres/.pgpass on ${{ inputs.node }}, with the mode 600:
      *:*:*:replicator:PASSWORD
  - id: full-disk
    check: not vars.member.is_disk_full or vars.is_discarded
    message: >-
      The disk of ${{ inputs.node }} has no room for a new WAL file, so it cannot follow the
      primary. Free space there or enlarge the disk, but never delete files in pg_wal. If only its
      WAL fills the disk, you can give up its data for a copy: add --input copy=true --discard
      ${{ inputs.node }}.
steps:
  # A run that has fenced the member has begun its changes. The later steps then test the login.
  - id: link
    title: Test the login of ${{ inputs.node }} before the first change
    unless: cluster.members[inputs.node].fenced == true
    uses: runbook:postgresql/test-login
    with: &pair { node: "${{ inputs.node }}", primary: "${{ vars.primary }}" }

  # Changes nothing. The run asks here, also if the room has ended since the plan.
  - id: unkept
    title: Give up the data of ${{ inputs.node }} without a copy
    if: vars.keeping.loss ~= nil
    destroys: ${{ vars.keeping.loss }}
    command: ["true"]
    repeatable: true
    effect: {}

  - id: stop
    unless: cluster.members[inputs.node].fenced == true
    uses: runbook:postgresql/fence
    with: &member { node: "${{ inputs.node }}" }

  # Because of `joins`, quorate compares the two members before the first change. The run needs
  # --discard if the member's position is beyond the point at which the primary has left its
  # timeline. For a running member, this is the end of its WAL, and for a stopped one its last
  # checkpoint. So without --discard, a member with its own commits gets here only after a crash.
  - id: data
    title: Make ${{ inputs.node }} a replica of ${{ vars.primary }}, by rewind or copy if needed
    joins: ${{ inputs.node }}
    timeout: 30m
    on: ${{ inputs.node }}
    become: postgres
    cwd: /
    vars:
      env: ${{ postgresql.link_env(cluster, inputs.node, vars.primary, site) }}
      primary_env: ${{ postgresql.env(cluster, vars.primary) }}
    env: ${{ vars.env }}
    steps:
      - id: login
        title: Read the replication login on ${{ vars.login.owner }}
        on: ${{ vars.login.owner }}
        env: ${{ vars.login.env }}
        script: scripts/read-login.sh
        secret: true
        repeatable: true
        effect: {}

      - id: member
        title: Read the timeline and the slot of ${{ inputs.node }}
        script: scripts/read-member.sh
        programs: [findmnt, mountpoint]
        # An interrupted rejoin can have made the copy.
        outputs: { kept: '${{ (steps.member.outputs.value or {}).kept or "" }}' }
        <<: &long { repeatable: true, timeout: 24h, effect: {} }

      - id: primary
        title: Reserve WAL on the primary, and read its history
        on: ${{ vars.primary }}
        env: >-
          ${{ postgresql.extend(vars.primary_env,
            postgresql.history(run, steps.member.outputs.value)) }}
        script: scripts/read-primary.sh
        <<: *long

      # A replica would delete these files. If they fit nowhere, the step needs --discard.
      - id: unarchived
        title: Archive the waiting WAL of ${{ inputs.node }}, or keep it in a folder
        unless: postgresql.has_archived_all(cluster, inputs.node)
        message: no WAL waits for the archive
        vars: &history
          history: >-
            ${{ postgresql.history(run, steps.member.outputs.value, steps.primary.outputs.value) }}
        env: >-
          ${{ postgresql.extend(vars.history,
            { MEMBER = inputs.node, IS_DISCARDED = vars.is_discarded, RUN = run.id }) }}
        script: scripts/save-unarchived.sh
        outputs: { kept: "${{ steps.unarchived.outputs.stdout }}" }
        <<: *long

      # Replays the member's own WAL, counts its own commits, and tries pg_rewind --dry-run.
      - id: examine
        title: Choose between a start, a rewind and a copy
        note: ${{ vars.keeping.note }}
        vars: *history
        env: >-
          ${{ postgresql.extend(vars.history, { READS_WAL = not inputs.copy,
            WAS_RUNNING = cluster.members[inputs.node].was_running == true }) }}
        stdin: ${{ steps.login.outputs.stdout }}
        script: scripts/examine.sh
        # postgresql.choose_way takes the first line that fits:
        #   copy    copy=true, or an earlier pg_rewind or copy has not finished
        #   start   an earlier run has rewound or copied the member, but has not started it
        #   copy    no data, another system ID, or the primary does not descend from its timeline
        #   copy    its WAL is damaged or unreadable, or its server does not start
        #   copy    the primary has removed WAL that it needs, and it has no restore_command
        #   start   it has no WAL that the primary lacks
        #   copy    it is ahead of the primary on the same timeline
        #   copy    it has its own commits, or they cannot be counted, and --discard is missing
        #   copy    pg_rewind cannot work, as without wal_log_hints and checksums
        #   copy    pg_rewind would delete a file of the user, or the kept data in a mount point
        #   rewind  its own WAL has no commit, or the operator has given --discard
        outputs:
          choice: >-
            ${{ postgresql.choose_way(run, steps.examine.outputs.value, vars.history, {
              copy = inputs.copy, is_discarded = vars.is_discarded,
              is_promised = vars.keeping.is_promised, has_commits = vars.keeping.has_commits }) }}
        <<: *long

      # Copies the member's data to DATA.before-RUN. If this fails, the run stops before the rewind.
      - id: keep
        if: vars.keeping.is_promised and steps.examine.outputs.choice.rewinds_commits
        uses: runbook:postgresql/keep
        with: *member

      - id: sync
        title: Give ${{ inputs.node }} the history of the primary
        if: steps.examine.outputs.choice.way ~= "start"
        vars: { choice: "${{ steps.examine.outputs.choice }}" }
        first_of:
          - id: rewind
            title: Rewind ${{ inputs.node }}
            if: vars.choice.way == "rewind"
            uses: runbook:postgresql/rewind
            with: *pair

          # Runs if the way is "copy", and if pg_rewind has failed. The old data moves to
          # DATA.before-RUN. If it does not fit beside the new data, the run stops (`old_data` is
          # "keep"). There are two exceptions, which both need --discard:
          #   keep_if_room  deletes it without room: no copy is promised, or it has no own commit
          #   delete        deletes it at once, because the step `keep` has made a copy
          - id: copy
            title: Copy the primary to ${{ inputs.node }}, because ${{ vars.choice.reason }}
            uses: runbook:postgresql/copy
            with: { <<: *pair, old_data: "${{ vars.choice.old_data }}" }

      - id: configure
        title: Set primary_conninfo on ${{ inputs.node }}
        env:
          NEW_SLOT: ${{ vars.slot }}
          MOVED_SLOTS: >-
            ${{ postgresql.slots_of(cluster, concat(cluster.leading, cluster.following)) }}
        stdin: ${{ steps.login.outputs.stdout }}
        script: scripts/set-primary.sh
        repeatable: true
        effect: {}

      - id: start
        title: Start ${{ inputs.node }} as a replica, and wait until it streams
        uses: runbook:postgresql/start-server
        with: { <<: *member, wait: true }

  # Tests a commit, the archive and the replay, unless this run has more members to change.
  - id: works
    if: postgresql.is_last_change(cluster)
    uses: runbook:postgresql/test-work
