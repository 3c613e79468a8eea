title: Replace the data of a fenced PostgreSQL member by a copy of the primary
description: pg_basebackup writes into new folders. Only the exchange at the end changes the member.
helper: true
inputs:
  node: { type: node, required: true, description: The member }
  primary: { type: node, required: true, description: The primary }
  old_data:
    type: string
    enum: [keep, keep_if_room, delete]
    default: keep
    description: What happens to the old data. With keep, the step fails unless both fit
vars:
  login: ${{ postgresql.login(cluster, inputs.node, inputs.primary, cluster.with.login) }}
  env: ${{ postgresql.link_env(cluster, inputs.node, inputs.primary, site) }}
  source: ${{ postgresql.env(cluster, inputs.primary) }}
preconditions:
  - id: declared
    check: inputs.old_data == "keep" or postgresql.may_lose_data(cluster, inputs.node, run)
    message: >-
      This can delete the old data of ${{ inputs.node }}. Use it in a group with 'joins', which
      measures this loss, or add --discard ${{ inputs.node }}.
steps:
  - id: login
    title: Read the replication login on ${{ vars.login.owner }}
    on: ${{ vars.login.owner }}
    become: postgres
    cwd: /
    env: ${{ vars.login.env }}
    script: scripts/read-login.sh
    secret: true
    repeatable: true
    effect: {}

  - id: measure
    title: Measure the folders of ${{ inputs.primary }}
    on: ${{ inputs.primary }}
    become: postgres
    cwd: /
    env: ${{ vars.source }}
    script: scripts/measure-primary.sh
    repeatable: true
    timeout: 1h
    effect: {}

  - id: copy
    title: Run pg_basebackup on ${{ inputs.node }}
    on: ${{ inputs.node }}
    become: postgres
    cwd: /
    env: >-
      ${{ postgresql.extend(vars.env, { FOLDERS = steps.measure.outputs.stdout,
        OLD_DATA = inputs.old_data, MEMBER = inputs.node, RUN = run.id }) }}
    stdin: ${{ steps.login.outputs.stdout }}
    script: scripts/copy.sh
    outputs: { kept: "${{ steps.copy.outputs.stdout }}" }
    repeatable: true
    timeout: 24h
    effect: {}

  - { id: swap, uses: "runbook:postgresql/exchange", with: { node: "${{ inputs.node }}" } }
