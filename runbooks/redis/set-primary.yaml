title: Change the role of a Redis server
description: |
  Sends REPLICAOF, and stores the role in the configuration file. For a replica, it waits until
  the link is up. A member whose data you have discarded first keeps a copy of it, if this fits.
helper: true
inputs:
  node: { type: node, required: true, description: The server }
  primary: { type: node, description: "The primary (default: the server itself)" }
  keep: { type: boolean, default: true, description: Keep a copy of data that a member gives up }
vars:
  is_discarded: ${{ inputs.primary ~= nil and contains(run.discarded, inputs.node) }}
  keeps_copy: ${{ vars.is_discarded and redis.keeps_copy(cluster, inputs.node, inputs.keep) }}
  unkept: >-
    ${{ vars.is_discarded and
      redis.describe_unkept(cluster, inputs.node, inputs.primary, inputs.keep) or nil }}
steps:
  # The copy from the primary replaces all data.
  - id: keep
    title: Keep the data files of ${{ inputs.node }} in a subfolder
    if: vars.keeps_copy
    uses: runbook:redis/keep-data
    with: { node: "${{ inputs.node }}" }

  - id: unkept
    title: Give up the data of ${{ inputs.node }} without a copy
    if: vars.unkept ~= nil
    uses: runbook:redis/accept-loss
    with: { loss: "${{ vars.unkept }}" }

  # A group with `joins` has declared this loss.
  - id: loss
    title: Give up the data of ${{ inputs.node }}
    if: inputs.primary ~= nil and not (cluster.members[inputs.node].pending or {}).joins
    uses: runbook:redis/accept-loss
    with: { loss: "any data on ${{ inputs.node }} that ${{ inputs.primary }} lacks" }

  # The script prepares the new file first, so a full disk stops it before the role changes.
  - id: replicaof
    title: Make ${{ inputs.node }} ${{ vars.role }}
    vars:
      role: ${{ inputs.primary and "a replica of " .. inputs.primary or "the primary" }}
    on: ${{ inputs.node }}
    become: true
    env: ${{ redis.env(cluster.with, redis.link(cluster, site, inputs.node, inputs.primary)) }}
    script: scripts/set-primary.sh
    programs: [systemctl, timeout]
    repeatable: true
    effect: {}                             # the caller's `promotes` or `joins` declares the change
