title: Keep one of several PostgreSQL primaries
description: |
  Stops the other primaries and their replicas, and starts them as replicas of the one that stays.
  Each primary can have writes that the others lack. So keep the one that your clients use.
  The data of the others stays in a folder on their disks, as postgresql/rejoin describes.
  If the primary is a new installation, name a replica with the old database. The run promotes it.
inputs:
  primary: { type: node, default: "${{ cluster.best }}", description: The primary that stays }
  keep:
    type: boolean
    default: true
    description: Keep a copy of each other member's own commits if a fifth of its disk stays free
vars:
  address: ${{ inputs.primary and site.nodes[inputs.primary].address }}
  history: ${{ (inputs.primary and cluster.members[inputs.primary] or {}).history }}
  stopped: ${{ postgresql.members_to_stop(cluster, inputs.primary, site) }}
  is_replica: ${{ postgresql.can_replace_primary(cluster, inputs.primary) }}
preconditions:
  - id: several
    check: count(cluster.leading) > 1 or vars.is_replica
    message: This runbook needs more than one primary. Run diagnose.
  - id: choice
    check: contains(cluster.leading, inputs.primary) or vars.is_replica
    message: ${{ postgresql.advise_choice(cluster) }}
    fix: ${{ postgresql.choices_of_primary(cluster) }}
  - id: address
    check: not inputs.primary or vars.address ~= nil
    message: The replicas need the address of ${{ inputs.primary }}. Add 'address' to this node.
  - id: loss
    check: not inputs.primary or postgresql.describe_rivals(cluster, inputs.primary) == ""
    severity: warning
    message: ${{ postgresql.describe_rivals(cluster, inputs.primary) }}
steps:
  - id: stop
    for_each: ${{ vars.stopped }}
    uses: runbook:postgresql/fence
    with: { node: "${{ item }}" }

  - id: promote
    if: vars.is_replica
    uses: runbook:postgresql/promote
    with: { node: "${{ inputs.primary }}" }

  # Within one history, pg_rewind would find nothing to do.
  - id: rejoin
    title: Make ${{ item }} a replica of ${{ inputs.primary }}
    for_each: ${{ cluster.fenced }}
    uses: runbook:postgresql/rejoin
    with:
      node: ${{ item }}
      copy: ${{ cluster.members[item].history == vars.history }}
      keep: ${{ inputs.keep }}
