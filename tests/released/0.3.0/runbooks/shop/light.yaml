runbook: shop/light
version: 1.0.0
title: Turn on the light and look into the vault
steps:
  - { id: light, command: [sh, -c, "echo locked > light"] }
  - { id: vault, uses: "runbook:shop/vault" }
