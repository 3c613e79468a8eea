title: Restore a backup beside production, and replay it up to a target
description: |
  The copy stays a paused standby with a private socket. For dumps, it is a new server. It has no
  network, and can write only its own folders. scripts/side/report.sh checks it, and
  scripts/side/remove.sh deletes it. After a failure, this helper deletes it.
helper: true
inputs:
  plan: { type: map, required: true, description: The result of postgresql.plan_side }
  point:
    type: string
    pattern: "[-a-zA-Z0-9]*"
    default: ""
    description: A restore point, which replaces the target of the plan
vars:
  node: ${{ inputs.plan.node }}
  is_remote: ${{ inputs.plan.node ~= inputs.plan.member }}
setup:
  - id: source
    title: Read how ${{ inputs.plan.member }} reaches its backups
    if: vars.is_remote
    on: ${{ inputs.plan.member }}
    become: postgres
    cwd: /
    env: ${{ postgresql.source_env(cluster, cluster.with, inputs.plan) }}
    script: scripts/side/source.sh
    secret: true
    repeatable: true
    effect: {}

  - id: confine
    title: Check that ${{ vars.node }} can isolate a side copy
    on: ${{ vars.node }}
    become: true
    env: ${{ { HAS_DUMPS = inputs.plan.dumps and true } }}
    script: scripts/side/try-confinement.sh
    repeatable: true
    effect: {}

  - id: fetch
    title: Fetch the backup ${{ inputs.plan.backup.label }} into a side copy
    if: &replays not inputs.plan.dumps
    note: ${{ inputs.plan.notes }}
    on: ${{ vars.node }}
    become: postgres
    cwd: /
    env: &env ${{ postgresql.side_env(inputs.plan, inputs.point) }}
    # In `env`, the secret would make each other value secret, such as the label of the backup.
    stdin: &source ${{ vars.is_remote and steps.source.outputs.stdout or "" }}
    script: scripts/side/fetch.sh
    programs: [flock, pgrep]
    repeatable: true
    effect: {}

  - id: replay
    title: Replay the WAL in the side copy, which cannot write production's folders
    if: *replays
    on: ${{ vars.node }}
    become: true
    env: *env
    stdin: *source
    script: scripts/side/replay.sh
    programs: [unshare, setpriv, runuser, findmnt]
    repeatable: true
    effect: {}

  - id: load
    title: Load the dumps into a side copy, which cannot reach production
    if: inputs.plan.dumps ~= nil
    note: ${{ inputs.plan.notes }}
    on: ${{ vars.node }}
    become: true
    env: ${{ inputs.plan.env }}
    stdin: *source
    script: scripts/dumps/load.sh
    programs: [unshare, setpriv, runuser, findmnt, flock, pgrep]
    repeatable: true
    effect: {}
steps:
  - id: missed
    title: Fail if the replay has missed its target
    if: >-
      not inputs.plan.dumps and
      postgresql.find_side_failure(inputs.plan, inputs.point, steps.replay.outputs.value) ~= nil
    fail: ${{ postgresql.find_side_failure(inputs.plan, inputs.point, steps.replay.outputs.value) }}
always:
  - id: remove
    title: Delete the copy if it fails
    unless: outcome == "ok"
    message: the side copy stays
    on: ${{ vars.node }}
    become: postgres
    cwd: /
    # On a damaged backup or a gap, the tool would fail too, after it has overwritten the data.
    env: >-
      ${{ postgresql.extend(inputs.plan.env, { AFTER_FAILURE =
        (steps.confine.failed or steps.replay.failed or steps.load.failed) and
        inputs.plan.other_way or nil }) }}
    script: scripts/side/remove.sh
    repeatable: true
    effect: {}
