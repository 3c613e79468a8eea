runbook: shop/moved
version: 1.0.0
title: Rename a door before the step that removes it
hooks: [ { file: doors.lua, allow: ["file.read:."] }, { file: wall_up.lua, allow: ["exec:sh"] } ]
state: { doors: { probe: hooks.doors } }
steps:
  - { id: paint, command: [sh, -c, "sed -i s/back/rear/ doors"] }
  - { id: wall, uses: hooks.wall_up, with: { door: "${{ state.doors.open.back and 'back' or 'rear' }}" } }
