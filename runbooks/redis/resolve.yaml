title: Keep one of several Redis primaries
description: |
  Stops the other primaries and their replicas, and starts them as replicas of the one that stays.
  Each primary can have writes that the others lack. So keep the one that your clients use.
  The data of each other member stays in a copy on its machine, if this fits.
  If the only primary has no keys, name a replica that has. The run promotes it.
inputs:
  primary: { type: node, default: "${{ cluster.best }}", description: It stays }
  keep: { type: boolean, default: true, description: Keep a copy of data that a member gives up }
vars:
  address: ${{ inputs.primary and site.nodes[inputs.primary].address }}
  elsewhere: ${{ redis.rivals_and_replicas(cluster, inputs.primary, vars.address) }}
  is_replica: ${{ redis.can_replace_primary(cluster, inputs.primary) }}
preconditions:
  - id: several
    check: count(cluster.leading) > 1 or vars.is_replica
    message: This runbook needs more than one primary. Run diagnose.
  - id: choice
    check: contains(cluster.leading, inputs.primary) or vars.is_replica
    message: quorate cannot tell which primary must stay. Keep the one that your clients use.
    fix: ${{ redis.primary_choices(cluster) }}
steps:
  - id: stop
    title: Stop Redis on ${{ item }}, and keep it from starting
    for_each: ${{ vars.elsewhere }}
    uses: runbook:redis/fence
    with: { node: "${{ item }}" }

  - id: promote
    title: Promote ${{ inputs.primary }}
    if: vars.is_replica
    promotes: ${{ inputs.primary }}
    uses: runbook:redis/set-primary
    with: { node: "${{ inputs.primary }}", keep: "${{ inputs.keep }}" }

  # They would otherwise copy from the old primary as soon as it runs again.
  - id: follow
    title: Let ${{ item }} follow ${{ inputs.primary }}
    if: vars.is_replica
    for_each: ${{ cluster.alone }}
    joins: ${{ item }}
    uses: runbook:redis/set-primary
    with: { node: "${{ item }}", primary: "${{ inputs.primary }}", keep: "${{ inputs.keep }}" }
    timeout: 24h

  - id: rejoin
    for_each: ${{ cluster.fenced }}
    uses: runbook:redis/rejoin
    with: { node: "${{ item }}", keep: "${{ inputs.keep }}" }
