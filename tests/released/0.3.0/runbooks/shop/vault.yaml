runbook: shop/vault
version: 1.0.0
title: Look into the vault
hooks: [ { file: vault.lua, allow: ["file.read:."] } ]
state: { vault: { probe: hooks.vault } }
preconditions:
  - { check: state.vault.locked, message: The vault is not locked. }
steps:
  - { id: look, command: [echo, "${{ state.vault.locked }}"] }
