title: Promote the most advanced PostgreSQL replica
description: |
  Use this runbook when the primary is lost. It promotes the running replica that has received the
  most WAL. It chooses a delayed replica only if you name it.
  If the old primary's disk is readable, its unsent WAL first moves to this replica, and no commit
  is lost. If the move fails, or quorate cannot read this WAL, the run asks you.
  If a WAL file in between is missing, or with patience=0s, nothing moves. The plan then counts the
  commits that stay behind, and it needs --discard if the replica lacks the last checkpoint.
  If the disk is lost, so are the commits that reached no replica, and the archive can have a gap.
  Each failover loses the rows of unlogged tables, and the logical slots that the replica lacks.
  Afterwards, send your clients to the new primary, and repair the old one with postgresql/rejoin.
inputs:
  new:
    type: node
    default: ${{ postgresql.best_replica(cluster) }}
    description: The new primary
  patience:
    type: duration
    default: 5m
    description: How long the transfer of the old primary's unsent WAL may take. 0s omits it
vars:
  new: ${{ postgresql.facts(cluster, inputs.new) }}
  # The WAL that only a stopped member has. `files` is empty if the replica lacks none.
  unsent: ${{ postgresql.unsent_wal(cluster, inputs.new) }}
  old: ${{ postgresql.old_primary(cluster, inputs.new) }}   # false if its disk is not readable
  has_unarchived: ${{ postgresql.has_unarchived_wal(cluster, vars.old) }}
  unreadable: ${{ postgresql.unreadable_wal(cluster, inputs.new) }}
  slots: ${{ postgresql.lost_slots(cluster, vars.old, inputs.new) }}
  fix: ${{ postgresql.fix_stopped_primary(cluster, inputs.new) }}
preconditions:
  - id: known
    check: inputs.new ~= nil
    message: >-
      quorate cannot choose a replica, because they have diverged, are delayed, or have no known
      position. Run diagnose, and choose one with --input new=NODE.
  - id: runs
    check: not inputs.new or not contains(cluster.down, inputs.new)
    message: >-
      PostgreSQL is down on ${{ inputs.new }}. ${{ vars.fix.runbook and
      "Another member can have replaced it, so do not start it by hand." or
      "If it has the newest data, run postgresql/start. Otherwise, choose a running replica " ..
      "with --input new=NODE." }}
    fix: ${{ vars.fix }}
  - id: address
    check: not inputs.new or site.nodes[inputs.new].address ~= nil
    message: The replicas need the address of ${{ inputs.new }}. Add 'address' to this node.
  - id: same-wal
    check: not postgresql.has_new_wal(cluster, inputs.new, vars.unsent)
    lasting: true
    message: >-
      A stopped member has WAL that this run has not planned to move. Begin a new failover, which
      moves it to ${{ inputs.new }}.
  - id: slots
    check: count(vars.slots) == 0
    severity: warning
    message: >-
      The logical slot ${{ table.concat(vars.slots, ", ") }} stays behind on ${{ vars.old }}, so its
      subscriber needs a new copy. To keep it, run postgresql/start instead.
  - id: subscribers
    check: vars.old ~= false or not vars.new.is_logical or count(vars.new.synced_slots or {}) > 0
    severity: warning
    message: >-
      Any logical slot of the old primary is lost, so its subscriber would need a new copy. quorate
      cannot read whether it has one.
  - id: archive-gap
    check: not postgresql.may_leave_archive_gap(cluster, inputs.new)
    severity: warning
    message: >-
      The archive can lack the last WAL of the old primary. A restore of an older backup would end
      at this gap, so take a new base backup after the failover.
  - id: repmgr
    check: not postgresql.uses_repmgr(cluster)
    severity: warning
    message: >-
      repmgr does not learn of a change of the primary. Afterwards, run repmgr primary register
      --force on the new primary, and repmgr standby register --force on each replica.
steps:
  - id: unreadable
    title: Decide whether to give up the last commits of ${{ item }}
    if: seconds(inputs.patience) > 0
    for_each: ${{ vars.unreadable }}
    unless: contains(run.discarded, item)
    message: you have given up its data
    manual: >-
      Decide to fail over without the last WAL of ${{ item }}, which can have acknowledged commits.
      quorate cannot read it: ${{ postgresql.facts(cluster, item).wal_error or "" }}. To keep these
      commits, correct this and begin a new failover, or run postgresql/start instead
    effect: {}

  - id: fence
    for_each: ${{ postgresql.members_to_fence(cluster) }}
    uses: runbook:postgresql/fence
    with: { node: "${{ item }}" }
    on_failure: continue

  - id: wal
    title: Keep the last commits of ${{ vars.unsent.holder }}
    if: seconds(inputs.patience) > 0 and vars.unsent.files[1] ~= nil
    first_of:
      - id: move
        title: Move the WAL of ${{ vars.unsent.holder }} to ${{ inputs.new }}
        uses: runbook:postgresql/carry-wal
        with: { new: "${{ inputs.new }}", patience: "${{ inputs.patience }}" }

      - id: loss
        unless: vars.unsent.commits == "" or contains(run.discarded, vars.unsent.holder)
        message: no commit stays behind, or you have given it up
        manual: >-
          Decide to fail over without this WAL. It stays on ${{ vars.unsent.holder }}, and has
          ${{ vars.unsent.commits }}. To try the move again, begin a new failover instead
        effect: {}

  # A promoted replica does not archive the files that it has received, so the old primary does.
  # If this fails, postgresql/rejoin tries again.
  - id: archive
    title: Archive the waiting WAL of ${{ vars.old }}
    if: vars.has_unarchived
    on: ${{ vars.old }}
    become: postgres
    cwd: /
    env: ${{ cluster.members[vars.old].value.env }}
    stdin: ${{ postgresql.shared_position(cluster, inputs.new, vars.old) }}
    script: scripts/archive-wal.sh
    repeatable: true
    on_failure: continue
    effect: {}

  # quorate promotes only if no member is a primary or follows one. Each stopped member must be
  # fenced above, or you attest with --attest that it stays off. A member whose known position is
  # ahead of the replica's, or has diverged, needs --discard.
  # The other running replicas then follow the new primary.
  - id: promote
    needs: [wal]   # it waits for all steps above, except for the archive
    uses: runbook:postgresql/promote
    with: { node: "${{ inputs.new }}" }

  - id: commit
    title: Check that ${{ inputs.new }} can commit a write
    on: ${{ inputs.new }}
    become: postgres
    cwd: /
    env: ${{ cluster.members[inputs.new].value.env }}
    script: scripts/commit.sh
    programs: [timeout]
    repeatable: true
    effect: {}

  - id: network
    title: Test the address of ${{ inputs.new }}
    vars:
      witness: ${{ postgresql.witness(cluster, inputs.new) }}
      owner: ${{ cluster.members[vars.witness].value.has_login and vars.witness or inputs.new }}
    become: postgres
    cwd: /
    steps:
      - id: credentials
        title: Read the replication login on ${{ vars.owner }}
        on: ${{ vars.owner }}
        env: ${{ postgresql.login(cluster, vars.witness, nil, cluster.with.login, vars.owner).env }}
        script: scripts/read-login.sh
        secret: true
        repeatable: true
        on_failure: continue
        effect: {}

      - id: reach
        title: Test a login at the address of ${{ inputs.new }}
        on: ${{ vars.witness }}
        # Behind NAT, a machine may be unable to reach its own address.
        env: >-
          ${{ postgresql.extend(postgresql.link_env(cluster, vars.witness, inputs.new, site),
            { IS_LOGIN_NEEDED = vars.witness ~= inputs.new or vars.new.listens_locally == true }) }}
        stdin: ${{ steps.credentials.outputs.stdout }}
        script: scripts/reach.sh
        repeatable: true
        effect: {}

  - { id: works, uses: "runbook:postgresql/test-work" }
