# It has no check, so only the advice decides whether the start is safe.
inputs:
  node: { type: node, required: true }
steps:
  - { id: start, command: [act, start, "${{ inputs.node }}"] }
