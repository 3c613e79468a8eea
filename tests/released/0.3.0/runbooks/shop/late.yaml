runbook: shop/late
version: 1.0.0
title: Close the door that a later runbook requires
hooks: [ { file: doors.lua, allow: ["file.read:."] } ]
state: { doors: { probe: hooks.doors } }
steps:
  - { id: shut, command: [sh, -c, "sed -i 's/^back .*/back closed/' doors"] }
  - { id: greet, if: state.doors.open.back, command: [echo, hello] }
  - { id: visit, uses: "runbook:shop/visit" }
