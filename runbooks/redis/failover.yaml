title: Promote the most advanced Redis replica
description: |
  Use this runbook when the primary is lost. It is refused while a primary runs, hangs or refuses
  the login. It fences each stopped member, promotes the running replica with the highest offset,
  and lets the other running replicas follow it. Each one stores its new role in its configuration.
  Of equal replicas, it prefers one that accepts your clients, and that the others can follow.
  replica-priority gives no order, but a replica with the priority 0 leads only if you name it.
  Redis replicates asynchronously, so the writes that reached no replica are lost. Afterwards, send
  your clients to the new primary, and repair each stopped member with redis/rejoin.
inputs:
  new: { type: node, default: "${{ redis.best_replica(cluster) }}", description: The new primary }
  accept_masterauth:
    type: boolean
    default: false
    description: Your clients use the masterauth of the new primary, so it must accept this password
  keep: { type: boolean, default: true, description: Keep a copy of data that a member gives up }
# `cluster.down` has the stopped and the unreachable members. `quorate doc redis` describes the
# functions. quorate computes these variables once, before the first step.
vars:
  # The stopped primary. It is nil if its machine is lost.
  old: ${{ redis.last_primary(cluster) }}
  # A sentence for each obstacle on the new primary.
  problems: ${{ redis.problems(cluster, inputs.new) }}
  # The replicas that cannot change their role, with the reason. They keep their old primary.
  blocked: ${{ redis.blocked_replicas(cluster, inputs.new) }}
  # min-replicas-to-write of the new primary, if fewer replicas will follow it.
  min_replicas: ${{ redis.lacks_replicas(cluster, inputs.new, vars.blocked) }}
  # For how many seconds a stopped primary stored writes that did not reach the new one.
  newer_files: ${{ redis.newer_files(cluster, inputs.new) }}
  # Whether the new primary refuses its own masterauth, with which it has logged in at the old one,
  # and you have asked for this password. quorate never adds it unasked, because it can be revoked.
  needs_password: >-
    ${{ redis.needs_password(cluster, inputs.new, vars.old, inputs.accept_masterauth) }}
  # The replicas that will not be able to log in, because the new primary refuses the old password.
  locked_out: ${{ not vars.needs_password and redis.locked_out(cluster, inputs.new) or list{} }}
# A false precondition refuses the run, unless it is a warning. `lasting` lets check --live test
# it before the outage. The plan also warns of the `risks` in system.yaml.
preconditions:
  - id: replica
    check: inputs.new ~= nil or count(cluster.down) < count(cluster.members)
    message: A failover needs a running replica, but all members are down.
  - id: choice
    check: inputs.new ~= nil or count(cluster.down) == count(cluster.members)
    message: >-
      ${{ count(cluster.members) == 1 and cluster.leader and "The only server is the primary." or
      "quorate cannot choose a replica, because they have diverged, have no offset, or have the " ..
      "priority 0. Run diagnose, and choose one with --input new=NODE." }}
  - id: runs
    check: not inputs.new or not contains(cluster.down, inputs.new)
    message: Redis is down on ${{ inputs.new }}. Choose a running replica, or run redis/start.
    fix: { runbook: redis/start, inputs: { node: "${{ inputs.new }}" } }
  - id: has-keys
    check: not redis.backup_for_empty(cluster, inputs.new) or count(run.discarded) > 0
    message: >-
      ${{ inputs.new }} has no keys, but a backup has. To continue without keys, name the old
      primary with --discard.
    fix: { runbook: redis/restore }
  - id: listens                            # the other members can connect to the new primary
    check: not vars.problems.listens
    lasting: true
    message: ${{ vars.problems.listens }}
  - id: command                            # quorate may send REPLICAOF
    check: not vars.problems.command
    lasting: true
    message: ${{ vars.problems.command }}
  - id: role                               # the new role can be stored for the next start
    check: not vars.problems.role
    lasting: true
    message: ${{ vars.problems.role }}
  - id: replicas
    check: count(vars.blocked) == 0
    lasting: true
    severity: warning
    message: ${{ table.concat(values(vars.blocked), " ") }}
  - id: min-replicas
    check: vars.min_replicas == nil
    severity: warning
    message: >-
      ${{ inputs.new }} will refuse writes until it has ${{ vars.min_replicas }} replica(s).
      To accept writes without them, send there: CONFIG SET min-replicas-to-write 0
  - id: compared                           # by redis/start
    check: redis.describe_comparison(cluster, vars.old) == nil
    severity: warning
    message: ${{ redis.describe_comparison(cluster, vars.old) }}
  - id: newer-data
    check: vars.newer_files == nil
    severity: warning
    message: >-
      The files of ${{ vars.newer_files.node }} changed ${{ vars.newer_files.seconds }} s later than
      ${{ inputs.new }} received any data. Any writes of this period stay only in these files.
steps:
  # The fence also holds after a reboot.
  - id: fence
    title: Stop Redis on ${{ item }}, and keep it from starting
    for_each: ${{ redis.members_to_fence(cluster) }}   # the stopped members whose machine answers
    uses: runbook:redis/fence
    with: { node: "${{ item }}" }
    on_failure: continue

  # quorate promotes only after no member has been a primary, or followed one, for 10 s. The site
  # can change this time with the cluster's key `confirm`.
  # Each member that is down must be fenced above, or you attest with --attest that it stays off.
  # A running member that is ahead, has diverged or has no offset needs --discard.
  - id: promote
    title: Promote ${{ inputs.new }}
    promotes: ${{ inputs.new }}
    uses: runbook:redis/set-primary   # REPLICAOF NO ONE
    with: { node: "${{ inputs.new }}", keep: "${{ inputs.keep }}" }

  # Redis replicates no logins. This step runs only with accept_masterauth=true.
  - id: password
    title: Let ${{ inputs.new }} also accept the password of the old primary
    if: vars.needs_password
    uses: runbook:redis/accept-password
    with: { node: "${{ inputs.new }}" }
    on_failure: continue                   # the postcondition `password` reports it

  # One replica at a time. A full copy can take hours, but a copy without progress fails after 30 s.
  - id: follow
    title: Let ${{ item }} follow ${{ inputs.new }}
    for_each: ${{ redis.replicas_to_move(cluster, vars.blocked, run.discarded, vars.locked_out) }}
    joins: ${{ item }}
    uses: runbook:redis/set-primary   # REPLICAOF ADDRESS PORT
    with: { node: "${{ item }}", primary: "${{ inputs.new }}", keep: "${{ inputs.keep }}" }
    timeout: 24h

  # These replicas get their new role, and follow as soon as you have corrected the password.
  - id: redirect
    title: Point ${{ item }} to ${{ inputs.new }}, which refuses its password
    for_each: ${{ filter(vars.locked_out, function(name) return not vars.blocked[name] end) }}
    joins: ${{ item }}
    uses: runbook:redis/set-primary
    with: { node: "${{ item }}", primary: "${{ inputs.new }}", keep: "${{ inputs.keep }}" }
    timeout: 24h
    max_failures: 99
    on_failure: continue                   # the postcondition `password` reports it
postconditions:
  - id: writes                             # the answer to a SET that creates no key
    check: not redis.facts(cluster, inputs.new).refusal
    message: ${{ inputs.new }} is the primary, but refuses writes. Run diagnose.
  - id: password                           # of the user default
    check: not redis.refuses_password(cluster, inputs.new, vars.old)
    message: >-
      ${{ inputs.new }} is the primary, but it refuses a password of the old primary. Give all
      members the password of your clients, as requirepass and masterauth, with CONFIG SET and in
      their files.
  - id: users                              # those in the files of the old primary
    check: not redis.refused_users(cluster, inputs.new, vars.old)[1]
    message: >-
      ${{ inputs.new }} is the primary, but it refuses users or passwords that ${{ vars.old }} has:
      ${{ table.concat(redis.refused_users(cluster, inputs.new, vars.old), ", ") }}. If your clients
      use them, create them on all members with ACL SETUSER, and save them.
