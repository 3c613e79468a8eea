runbook: shop/rest
version: 1.0.0
title: Close the front door
hooks: [ { file: vault.lua, allow: ["file.read:."] }, { file: doors.lua, allow: ["file.read:."] }, { file: set_door.lua, allow: ["exec:sh"] } ]
state: { vault: { probe: hooks.vault }, doors: { probe: hooks.doors } }
preconditions:
  - { check: state.vault.locked, message: The vault is not locked. }
steps:
  - { id: close, uses: hooks.set_door, with: { door: front, open: false } }
