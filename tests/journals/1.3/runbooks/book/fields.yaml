runbook: book/fields
version: 1.0.0
title: Record facts in fields
state: { swarm: { probe: swarm.cluster } }
steps:
  - { id: never, if: false, command: ["true"] }
  - { id: none, for_each: [], command: ["true"] }
  - { id: late, wait_for: not state.swarm.quorum.held, timeout: 1s, on_failure: continue }
  - { id: asks, approve: "Go on?", command: ["true"] }
postconditions:
  - id: complete
    check: false
    message: Work remains.
    fix: { advice: To try again, runbook: book/fields }
