title: Rewind a fenced PostgreSQL member with pg_rewind
description: |
  This deletes the commits that the primary lacks. So use it in a group with `joins`, after
  postgresql/keep. The member keeps its own settings, keys and logs.
helper: true
inputs:
  node: { type: node, required: true, description: The member }
  primary: { type: node, required: true, description: The primary }
vars:
  login: ${{ postgresql.login(cluster, inputs.node, inputs.primary, cluster.with.login) }}
  env: ${{ postgresql.link_env(cluster, inputs.node, inputs.primary, site) }}
preconditions:
  - id: declared
    check: postgresql.may_lose_data(cluster, inputs.node, run)
    message: >-
      This deletes the commits on ${{ inputs.node }} that ${{ inputs.primary }} lacks. Use it in a
      group with 'joins', which measures this loss, or add --discard ${{ inputs.node }}.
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

  - id: rewind
    title: Run pg_rewind on ${{ inputs.node }}
    on: ${{ inputs.node }}
    become: postgres
    cwd: /
    env: ${{ vars.env }}
    stdin: ${{ steps.login.outputs.stdout }}
    script: scripts/rewind.sh
    repeatable: true
    timeout: 24h
    effect: {}
