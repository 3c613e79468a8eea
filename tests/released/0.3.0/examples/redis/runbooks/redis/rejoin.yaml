title: Make a Redis member a replica of the primary
description: |
  Use this runbook for the old primary after a failover, and for a replica that is down or alone.
  The member gets the data of the primary. Its own data files stay in a subfolder.
inputs:
  node:
    type: node
    description: "The member. Of two primaries, the default has fewer replicas and a lower offset"
    default: >-
      ${{ (function(c)
        local a, b = c.leading[1], c.leading[2]
        if b then
          local more = c.members[a].value.replicas - c.members[b].value.replicas
          local ahead = c.members[a].position - c.members[b].position
          return more < 0 and ahead < 0 and a or more > 0 and ahead > 0 and b or nil
        end
        return c.alone[1] or c.down[1] or find(c.following, function(n)
          return c.members[n].value.source ~= site.nodes[a].address
        end)
      end)(state.redis) }}
  discard_newer: { type: boolean, default: false, description: Accept a replica that is ahead }
preconditions:
  - id: choice
    check: inputs.node ~= nil
    message: >-
      quorate cannot tell which member must become a replica. Of two primaries, keep the one that
      your clients use.
    fix: >-
      ${{ map(state.redis.leading[2] and state.redis.leading or list{}, function(n)
        return { runbook = "redis/rejoin", inputs = { node = n },
                 advice = "To give up the writes of " .. n } end) }}
  - id: primary
    check: >-
      not inputs.node or
      count(state.redis.leading, function(n) return n ~= inputs.node end) == 1
    message: Exactly one member other than ${{ inputs.node }} must be a primary.
  - id: older
    check: >-
      not inputs.node or inputs.discard_newer or
      not contains(state.redis.alone, inputs.node) or
      all(state.redis.leading, function(n)
        return (state.redis.members[inputs.node].position or 0) <= state.redis.members[n].position
      end)
    message: >-
      ${{ inputs.node }} has more writes than the primary, which may have restarted with old data.
      Stop that primary, or give up the data of ${{ inputs.node }} with --input discard_newer=true.
steps:
  - id: stop
    title: Stop Redis on ${{ inputs.node }}, and keep it from starting
    on: ${{ inputs.node }}
    fences: ${{ inputs.node }}
    become: true
    command: [systemctl, mask, --now, "${{ site.settings.unit }}"]
    repeatable: true

  # Hard links take no time. When Redis loads the data of the primary, it writes new files.
  - id: keep
    title: Keep the data files in a subfolder of ${{ site.settings.data }}
    on: ${{ inputs.node }}
    become: true
    cwd: ${{ site.settings.data }}
    env: { KEEP: "before-${{ run.id }}" }
    shell: |
      mkdir -p "$KEEP"
      find . -mindepth 1 -maxdepth 1 ! -name 'before-*' ! -name lost+found \
        -exec cp -alf -t "$KEEP" {} +
      echo "Delete $PWD/$KEEP when you no longer need it."
    repeatable: true
    effect: {}

  # The file changes before the start, so the old primary never accepts a write.
  - id: start
    title: Start ${{ inputs.node }} as a replica of ${{ state.redis.leader }}
    on: ${{ inputs.node }}
    joins: ${{ inputs.node }}
    destroys: the writes on ${{ inputs.node }} that the primary does not have
    become: true
    env:
      UNIT: ${{ site.settings.unit }}
      CONFIG: ${{ site.settings.config }}
      PRIMARY: ${{ site.nodes[state.redis.leader].address }} ${{ site.settings.port }}
    shell: |
      sed -E -i --follow-symlinks -e "\$a replicaof $PRIMARY" \
        -e '/^\s*(replicaof|slaveof)\s/Id' "$CONFIG"
      sync -f "$CONFIG"
      systemctl unmask "$UNIT"
      systemctl reset-failed "$UNIT" || true
      systemctl start "$UNIT"
    repeatable: true
    timeout: 30m
