runbook: shop/waits
version: 1.0.0
title: Wait until the back door is closed
hooks: [ { file: doors.lua, allow: ["file.read:."] } ]
state: { doors: { probe: hooks.doors } }
steps:
  - { id: wait, wait_for: not state.doors.open.back, timeout: 1h, every: 100ms, message: Close the back door. }
  - { id: after, command: [echo, after] }
