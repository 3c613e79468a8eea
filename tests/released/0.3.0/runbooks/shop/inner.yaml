runbook: shop/inner
version: 1.0.0
title: Print a word for another runbook
inputs: { word: { type: string, required: true } }
steps:
  - { id: say, command: [echo, "${{ inputs.word }}"] }
