title: Start a PostgreSQL member in its old role, and remove its fence
description: |
  Use this runbook for a primary that has crashed or was stopped, and after a failover or a
  switchover that has stopped before its promotion. It loses nothing. If another member is or was
  the primary since, use postgresql/rejoin instead.
inputs:
  node:
    type: node
    default: ${{ postgresql.member_to_start(cluster) }}
    description: The member
vars:
  member: ${{ postgresql.facts(cluster, inputs.node) }}
  is_primary: ${{ vars.member.starts_as == "primary" }}
  replicas: ${{ postgresql.undelayed(cluster, cluster.alone) }}
  rival: ${{ postgresql.find_stopped_rival(cluster, inputs.node) }}
preconditions:
  - id: choice
    check: vars.member.env ~= nil
    message: quorate finds no member to start that it can read. Choose one with --input node=NODE.
  - id: manager
    check: postgresql.manager(cluster) == nil
    message: Another program manages this cluster. Start the member through that program.
  - id: no-primary
    check: >-
      contains(cluster.following, inputs.node) or
      count(postgresql.primaries_except(cluster, inputs.node)) == 0
    message: Another member is the primary, so ${{ inputs.node }} could become a second one.
    fix:
      runbook: ${{ cluster.leading[2] and "postgresql/resolve" or "postgresql/rejoin" }}
      inputs: { node: "${{ not cluster.leading[2] and inputs.node or nil }}" }
  - id: no-promotion
    check: >-
      contains(cluster.following, inputs.node) or
      not postgresql.may_be_replaced(cluster, inputs.node)
    message: >-
      Another member was promoted, or quorate cannot exclude this, because it cannot read the data
      of each member. So ${{ inputs.node }} could become a second primary. Run diagnose.
  - id: no-stopped-rival
    check: vars.rival == nil
    message: ${{ vars.rival }} would also start as a primary, so it needs a fence first.
    fix:
      runbook: postgresql/reinstate
      inputs: { node: "${{ inputs.node }}" }
      advice: To fence it, and start ${{ inputs.node }}
  - id: no-hidden-primary
    check: not contains(cluster.down, inputs.node) or count(cluster.following) == 0
    message: A replica still follows a primary. Run diagnose in a minute.
  - id: no-newer-replica
    check: postgresql.find_newer_replica(cluster, inputs.node) == nil
    message: >-
      ${{ postgresql.find_newer_replica(cluster, inputs.node) }} has WAL that quorate does not find
      on ${{ inputs.node }}. A start could lose these commits.
    fix: { runbook: postgresql/failover }
steps:
  - id: start
    uses: runbook:postgresql/start-server
    with: { node: "${{ inputs.node }}" }

  - id: answer
    title: Wait until ${{ inputs.node }} answers
    wait_for: not contains(concat(cluster.down, cluster.unknown), inputs.node)
    every: 500ms
    timeout: ${{ vars.is_primary and "1m" or "30m" }}
    effect:
      cluster: ${{ vars.is_primary and postgresql.with_primary(cluster, inputs.node) or cluster }}

  # A replica tries its primary again after wal_retrieve_retry_interval.
  - id: followed
    title: Wait until the replicas follow ${{ inputs.node }} again
    if: vars.is_primary and vars.replicas[1] ~= nil
    wait_for: all(vars.replicas, function(name) return contains(cluster.following, name) end)
    every: 500ms
    timeout: 30s
    on_failure: continue
    effect: { cluster: "${{ postgresql.with_followers(cluster, vars.replicas) }}" }

  - id: works
    if: postgresql.is_last_change(cluster)
    uses: runbook:postgresql/test-work
