title: Restart nodes between a setup and a cleanup
setup: [{ id: silence, command: [silence], repeatable: true }]
steps:
  - { id: confirm, manual: Ask the database team }
  - id: roll
    for_each: [a, b]
    env: { NODE: "${{ item }}" }
    setup: [{ id: drain, command: [drain], repeatable: true }]
    steps:
      - { id: restart, shell: restart "$NODE", undo: [{ shell: restore "$NODE" }] }
      - { id: ready, command: [check], until: outputs.status == 0 }
    always: [{ id: enable, command: [enable, "${{ outcome }}"], repeatable: true }]
  - { id: report, command: [report, "${{ steps.roll.items[2].item }}"], repeatable: true }
always: [{ id: unsilence, command: [unsilence], repeatable: true }]
