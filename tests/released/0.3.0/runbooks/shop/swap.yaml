runbook: shop/swap
version: 1.0.0
title: Open the back door and close the front door
hooks: [ { file: doors.lua, allow: ["file.read:."] }, { file: swap_doors.lua, allow: ["exec:sh"] } ]
state: { doors: { probe: hooks.doors } }
steps:
  - { id: swap, uses: hooks.swap_doors, with: { from: front, to: back } }
  - { id: after, command: [echo, after] }
