runbook: shop/asks
version: 1.0.0
title: Ask for an approval
steps:
  - { id: before, command: [echo, before] }
  - { id: really, approve: "Really?", command: [echo, "${{ steps.before.outputs.stdout }}"] }
