runbook: shop/forms
version: 1.0.0
title: Run one step of every kind
hooks: [ { file: doors.lua, allow: ["file.read:."] }, { file: set_door.lua, allow: ["exec:sh"] }, { file: use_key.lua, allow: ["exec:sh"] } ]
inputs:
  key: { type: secret, from: [env:SHOP_KEY] }
  who: { type: string, default: ann }
state: { doors: { probe: hooks.doors } }
preconditions:
  - { check: state.doors.open.front, message: The front door is closed. }
steps:
  - id: say
    command: [echo, hello, "a \"quoted\" word", "é\ttab"]
    undo: [ { id: unsay, command: [echo, "no ${{ steps.say.outputs.stdout }}"] } ]
  - { id: number, command: [echo, '{"n": 7}'], outputs: { n: "${{ steps.number.outputs.value.n }}" } }
  - { id: key, uses: hooks.use_key, with: { key: "${{ inputs.key }}", label: "for ${{ inputs.who }}" } }
  - { id: never, if: steps.number.outputs.n == 8, command: [echo, never] }
  - { id: none, for_each: "${{ list{} }}", command: [echo, never] }
  - { id: already, unless: state.doors.open.front, uses: hooks.set_door, with: { door: front, open: true } }
  - id: group
    steps:
      - { id: a, command: [echo, a] }
      - { id: b, needs: [a], command: [echo, "${{ steps.a.outputs.stdout }}"] }
    outputs: { word: "${{ steps.b.outputs.stdout }}" }
  - { id: each, for_each: [x, y, z], parallel: 2, command: [echo, "${{ item }}"], undo: [ { id: back, command: [echo, "${{ item }}"] } ] }
  - { id: again, command: [sh, -c, "[ -e second ] || { touch second; exit 1; }"], retry: { attempts: 3, delay: 1ms } }
  - id: first
    first_of:
      - { id: bad, command: [sh, -c, "exit 4"] }
      - { id: good, command: [echo, good] }
      - { id: never, command: [echo, never] }
  - { id: try, try_each: [1, 0, 2], command: [sh, -c, "exit ${{ item }}"] }
  - { id: saved, command: [sh, -c, "echo oh >&2; exit 1"], rescue: [ { id: back, command: [echo, back] } ] }
  - { id: anyway, command: [sh, -c, "exit 9"], on_failure: continue }
  - { id: asked, approve: "Really?", command: [echo, yes] }
  - { id: inner, uses: "runbook:shop/inner", with: { word: "${{ steps.group.outputs.word }}" } }
  - id: close
    uses: hooks.set_door
    with: { door: back, open: false }
    verify: not state.doors.open.back
    undo: [ { id: open, uses: hooks.set_door, with: { door: back, open: true } } ]
  - { id: shown, wait_for: not state.doors.open.back, timeout: 5s, every: 100ms }
postconditions:
  - { check: state.doors.open.front, message: The front door is closed. }
