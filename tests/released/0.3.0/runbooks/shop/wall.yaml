runbook: shop/wall
version: 1.0.0
title: Replace the back door by a wall
hooks: [ { file: doors.lua, allow: ["file.read:."] }, { file: wall_up.lua, allow: ["exec:sh"] } ]
state: { doors: { probe: hooks.doors } }
steps:
  - { id: wall, uses: hooks.wall_up, with: { door: back } }
