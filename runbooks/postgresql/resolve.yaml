title: Keep one of several PostgreSQL primaries
description: |
  Stops the other primaries and their replicas, and starts them as replicas of the one that stays.
  Each primary can have writes that the others lack. So keep the one that your clients use.
inputs:
  primary: { type: node, default: "${{ cluster.best }}", description: The primary that stays }
preconditions:
  - id: several
    check: count(cluster.leading) > 1
    message: This runbook needs more than one primary. Run diagnose.
  - id: choice
    check: contains(cluster.leading, inputs.primary)
    message: quorate cannot tell which primary must stay. Keep the one that your clients use.
    fix: >-
      ${{ map(cluster.leading, function(n) return { runbook = "postgresql/resolve",
        inputs = { primary = n }, advice = "To keep " .. n } end) }}
  - id: address
    check: not inputs.primary or site.nodes[inputs.primary].address ~= nil
    message: The replicas need the address of ${{ inputs.primary }}. Add 'address' to this node.
steps:
  - id: stop
    title: Stop PostgreSQL on ${{ item }}, and keep it from starting
    for_each: >-
      ${{ filter(concat(cluster.following, cluster.leading), function(n) return n ~= inputs.primary
        and cluster.members[n].value.source ~= site.nodes[inputs.primary].address end) }}
    on: ${{ item }}
    fences: ${{ item }}
    become: true
    env: ${{ cluster.members[item].value.env }}
    script: scripts/fence.sh
    repeatable: true

  # Two replicas that were promoted at the same position have one timeline with different WAL.
  # pg_rewind would find nothing to do.
  - id: rejoin
    for_each: ${{ cluster.fenced }}
    uses: runbook:postgresql/rejoin
    with:
      node: ${{ item }}
      copy: ${{ cluster.members[item].history == cluster.members[inputs.primary].history }}
