# The service web has two of four tasks. The other two tasks are pending without a known cause.
runbook: swarm/repair-services
world: worlds/healthy.yaml
set:
  swarm.services.web.running: 2
  swarm.services.web.spread: { aaaa1node1aaaaaaaaaaaaaaa: 1, bbbb2node2bbbbbbbbbbbbbbb: 1 }
  swarm.services.web.problems:
    - { kind: stuck, tasks: 2, what: "its tasks wait, although nothing is missing",
      next: "Restart them: docker service update --force web" }

unreachable:
  "restart.update: paused": the step does not wait for the update, so the next step sees the pause

cases:
  - name: the tasks of a stuck service are restarted
    expect:
      verdict: safe
      order: [patience, "restart[web].update", "restart[web].running"]
      state: [ state.swarm.services.web.running == 4, state.swarm.services.web.force_update == 1 ]

  - name: tasks that start by themselves are not restarted
    happen: { patience: { swarm.services.web.running: 4 } }
    expect: { never: ["restart[web].update"] }

  - name: if a restart does not help, the run names the next command
    fail: { "restart[web].running": timeout }
    expect: { exit: 11, order: ["restart[web].update"], message: docker service update --force web }

  - name: a failed restart is reported, and the running tasks continue
    fail: { "restart[web].update": failed }
    expect:
      exit: 11
      never: ["restart[web].running"]
      state: state.swarm.services.web.running == 2

  - name: if the answer to a restart is lost, the state shows that it has begun
    fail: { "restart[web].update": lost }
    expect: { exit: 0, order: ["restart[web].running"] }

  - name: without an approval, no task is restarted
    approve: false
    expect: { exit: 5, never: ["restart[web].update"] }

  - name: for a cause that a restart does not remove, the run only names the next command
    set:
      swarm.services.web.problems:
        - { kind: node, tasks: 2, what: "no node fulfils the constraint node.labels.zone==c",
          next: "Run docker node update --label-add zone=c NODE" }
    expect:
      exit: 11
      never: ["restart[web].update"]
      message: >-
        web: no node fulfils the constraint node.labels.zone==c. Run docker node update --label-add
        zone=c NODE

  - name: a failed update is rolled back, and its tasks are not restarted
    set: &updated
      swarm.services.web.update: paused
      swarm.services.web.failed_update: { began: "2026-03-01T11:58:00Z", image: "web:1" }
    inputs: &back { roll_back: [web] }
    expect:
      exit: 0
      order: ["back[web].update", "back[web].running"]
      never: ["restart[web].update"]

  - name: without an approval, no update is rolled back
    set: *updated
    inputs: *back
    approve: false
    expect: { exit: 5, never: ["back[web].update"] }

  - name: a service without a failed update is not rolled back
    inputs: *back
    expect: { verdict: refused, check: update-failed }

  - name: a rollback that would start a service without its data is refused
    set:
      swarm.services.web.failed_update: { began: "2026-03-01T11:58:00Z", obstacle: it would move }
    inputs: *back
    expect: { verdict: refused, check: update-failed, message: because it would move }

  - name: a rollback whose tasks do not stay up is no success
    set: { <<: *updated, swarm.services.web.is_unproven: true }
    inputs: *back
    expect: { exit: 11, message: have not stayed up }

  - name: a rollback is never repeated, because this would bring the update back
    set: *updated
    inputs: { roll_back: [web, web] }
    fail: { "back[web].update": lost }
    expect: { exit: 0 }

  - name: a failed rollback stops the run
    set: *updated
    inputs: *back
    fail: { "back[web].update": failed }
    expect: { exit: 1, never: ["back[web].running"] }

  - name: a rollback that does not end leaves the fault
    set: *updated
    inputs: *back
    fail: { "back[web].running": timeout }
    expect: { exit: 11 }

  - name: a restart does not continue a paused update
    set: { swarm.services.web.update: paused }
    inputs: { services: [web] }
    expect: { exit: 11, never: ["restart[web].update"] }

  - name: tasks that have ended are restarted only if the input names their service
    set: &ended
      swarm.services.web.problems:
        - { kind: ended, tasks: 2,
          what: "its tasks have ended, and its restart policy does not start them again",
          next: "Start them again: docker service update --force web" }
    expect: { exit: 11, never: ["restart[web].update"] }

  - name: a service that the input names is restarted after its tasks have ended
    set: *ended
    inputs: { services: [web] }
    expect: { exit: 0, order: ["restart[web].update"] }

  - name: a stuck service whose running tasks have local volumes is only restarted if it is named
    set: { swarm.services.web.local_volume: true }
    expect:
      exit: 11
      never: ["restart[web].update"]
      fix: { runbook: swarm/repair-services, inputs: { services: [web] } }

  - name: a service that has finished its work needs no repair
    set: { swarm.services.web.completed: 2 }
    expect: { verdict: refused, message: there is nothing to repair }

  - name: a crash loop is reported although all tasks run, and is not restarted
    set:
      swarm.services.web.running: 4
      swarm.services.web.problems:
        - { kind: loop, tasks: 0, what: it crashes, next: Read its log }
    expect: { exit: 11, never: ["restart[web].update"], message: "web: it crashes. Read its log" }

  - name: an unknown service is refused
    inputs: { services: [wbe] }
    expect: { verdict: refused, message: "does not have these services: wbe" }

  - name: if no service lacks tasks, the run is refused
    set: { swarm.services.web.running: 4 }
    expect: { verdict: refused, message: there is nothing to repair }

  - name: without a quorum, the run is refused
    world: worlds/lost-quorum.yaml
    set: { swarm.services: {} }
    expect: { verdict: refused, message: Use swarm/recover-quorum }

  - name: a split brain is refused
    world: worlds/two-leaders.yaml
    expect: { verdict: refused, message: two swarms with one ID have two leaders }
