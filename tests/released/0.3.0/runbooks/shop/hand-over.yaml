runbook: shop/hand-over
version: 1.0.0
title: Hand the books over to the desk
inputs:
  who: { type: string, default: ann }
state:
  door:
    for_each: [front, back]
    command: [sed, -n, "s/^${{ item }} //p", doors]
    parse: trim(stdout)
  safe: { command: [sh, -c, "echo no key >&2; exit 3"] }
preconditions:
  - { id: open, check: state.door.front.value == "open", message: The front door is closed. }
  - { id: safe, check: not state.safe.ok }
steps:
  - id: signed
    setup: [{ id: hang, command: [touch, sign] }]
    steps:
      - id: switch
        note: The till cannot write to the books afterwards
        command: [sed, -i, "s/till leads/till follows/; s/desk follows/desk leads/", books]
        demotes: till
        promotes: desk
      - { id: ticket, prompt: { description: The number of the change, pattern: "CHG-[0-9]+" } }
    always: [{ id: remove, command: [rm, sign] }]
  - id: tell
    first_of:
      - { id: call, command: ["false"] }
      - id: write
        approve: Write to ${{ inputs.who }}?
        shell: echo "$WHO $DOOR" >>letters
        env: { WHO: "${{ inputs.who }}", DOOR: "${{ state.door.back.value }}" }
        undo: [{ id: tear, command: [rm, letters] }]
  - { id: count, command: [cat, letters], until: outputs.status == 0, every: 100ms }
postconditions:
  - id: closed
    check: state.door.back.value == "closed"
    message: The back door is open.
    fix: { advice: To close it, runbook: shop/close, inputs: { doors: [back] } }
