title: Replace or remove the data files of a fenced Redis member
description: |
  With `side`, the member gets the files of this side server, and the role of a primary. Use
  redis/keep-data first.
helper: true
inputs:
  node: { type: node, required: true, description: The member }
  side: { type: string, default: "", description: The folder of the side server }
  may_delete: { type: boolean, default: false, description: The old files need no copy }
  is_declared: { type: boolean, default: false, description: An earlier step has named this loss }
vars:
  installing: ${{ inputs.side ~= "" and ", and install the backup" or "" }}
steps:
  - id: loss
    title: Give up the data of ${{ inputs.node }}
    if: inputs.may_delete and not inputs.is_declared
    uses: runbook:redis/accept-loss
    with: { loss: "the data files of ${{ inputs.node }}. No copy stays" }

  - id: exchange
    title: Remove the old data files of ${{ inputs.node }}${{ vars.installing }}
    on: ${{ inputs.node }}
    become: true
    env: >-
      ${{ redis.env(cluster.with, { SIDE = inputs.side, COPY = "before-" .. run.id,
        MAY_DELETE = inputs.may_delete and "yes" or "" }) }}
    script: scripts/exchange.sh
    repeatable: true
    effect: {}
