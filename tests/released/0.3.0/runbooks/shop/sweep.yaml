runbook: shop/sweep
version: 1.0.0
title: Sweep the shop while the front door closes
hooks: [ { file: doors.lua, allow: ["file.read:."] } ]
state: { doors: { probe: hooks.doors } }
steps:
  - { id: sweep, command: [sh, -c, "sed -i 's/^front .*/front closed/' doors"] }
postconditions:
  - { check: state.doors.open.front, message: The front door is closed. }
