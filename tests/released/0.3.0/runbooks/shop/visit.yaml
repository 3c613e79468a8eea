runbook: shop/visit
version: 1.0.0
title: Enter through the back door
hooks: [ { file: doors.lua, allow: ["file.read:."] } ]
state: { doors: { probe: hooks.doors } }
preconditions:
  - { check: state.doors.open.back, message: The back door is closed. }
steps:
  - { id: go, command: [echo, in] }
