runbook: shop/close
version: 1.0.0
title: Close doors
hooks: [ { file: doors.lua, allow: ["file.read:."] }, { file: set_door.lua, allow: ["exec:sh"] } ]
inputs: { doors: { type: list, default: [front] } }
state: { doors: { probe: hooks.doors } }
steps:
  - { id: close, for_each: "${{ inputs.doors }}", uses: hooks.set_door, with: { door: "${{ item }}", open: false } }
