# node4 has returned without tasks. The service web has two tasks on node1 and no task on node4.
runbook: swarm/rebalance
world: worlds/healthy.yaml
set:
  swarm.services.web.spread: { aaaa1node1aaaaaaaaaaaaaaa: 2, bbbb2node2bbbbbbbbbbbbbbb: 1,
    cccc3node3ccccccccccccccc: 1 }

cases:
  - name: the tasks of an unevenly spread service are restarted, and every node has a task
    expect:
      verdict: safe
      order: ["update[web]"]
      state:
        - state.swarm.services.web.running == 4
        - count(swarm.unbalanced_services(state.swarm)) == 0

  - name: a service that the input names is restarted, even if its tasks are spread evenly
    set:
      swarm.services.web.spread: { aaaa1node1aaaaaaaaaaaaaaa: 1, bbbb2node2bbbbbbbbbbbbbbb: 1,
        cccc3node3ccccccccccccccc: 1, dddd4node4ddddddddddddddd: 1 }
    inputs: { services: [web] }
    expect: { order: ["update[web]"] }

  - name: if all tasks are spread evenly, the run is refused
    set:
      swarm.services.web.spread: { aaaa1node1aaaaaaaaaaaaaaa: 1, bbbb2node2bbbbbbbbbbbbbbb: 1,
        cccc3node3ccccccccccccccc: 1, dddd4node4ddddddddddddddd: 1 }
    expect: { verdict: refused, message: there is nothing to rebalance }

  - name: a service with local volumes is left out
    set: { swarm.services.web.local_volume: true }
    expect: { verdict: refused, message: leaves out web (local volumes) }

  - name: a service with local volumes is restarted if the input names it
    set: { swarm.services.web.local_volume: true }
    inputs: { services: [web] }
    expect: { verdict: safe, order: ["update[web]"] }

  - name: a service with local volumes is scaled if the input names it
    set: { swarm.services.web.local_volume: true }
    inputs: { services: [web], by: scale }
    expect: { verdict: safe, order: ["scale[web-5].set", "scale[web-back].set"] }

  - name: a service with local volumes is refused while a silent node may run its missing task
    set:
      swarm.services.web.local_volume: true
      swarm.services.web.desired: 5
      swarm.engines.node4: { answers: false, why: timeout, members: {} }
      swarm.nodes.dddd4node4ddddddddddddddd.state: down
    inputs: { services: [web] }
    expect: { verdict: refused, check: no-second-start, message: node4 (down) may still run }

  - name: a service with a paused update is left out
    set: { swarm.services.web.update: paused }
    expect: { verdict: refused, message: leaves out web (a paused update) }

  - name: a service that lacks tasks is left out
    set: { swarm.services.web.desired: 5 }
    expect: { verdict: refused, message: leaves out web (missing tasks) }

  - name: a service with a paused update is restarted if the input names it
    set: { swarm.services.web.update: paused }
    inputs: { services: [web] }
    expect: { order: ["update[web]"] }

  - name: a service whose update was not paused in the plan is skipped if it is paused at its step
    set: { swarm.services.web.update: paused }
    inputs: { services: [web], continue_paused: [] }
    expect: { never: ["update[web]"], state: state.swarm.services.web.update == "paused" }

  - name: a paused restart can be repeated
    set: { swarm.services.web.update: paused, swarm.services.web.restart_paused: true }
    inputs: { services: [web], continue_paused: [] }
    expect: { order: ["update[web]"] }

  - name: a service whose update was paused after the plan is not scaled
    set: { swarm.services.web.update: paused }
    inputs: { services: [web], by: scale, continue_paused: [] }
    expect: { never: ["scale[web-5].set", "scale[web-back].set"] }

  - name: a node that cannot take a task does not make a service uneven
    set: { swarm.services.web.unsuitable_nodes: 1 }
    expect: { verdict: refused, message: there is nothing to rebalance }

  - name: an unknown service is refused
    inputs: { services: [web, wbe] }
    expect: { verdict: refused, message: "does not have these services: wbe" }

  - name: without a quorum, the run is refused
    world: worlds/lost-quorum.yaml
    expect: { verdict: refused, message: Use swarm/recover-quorum }

  - name: a split brain is refused
    world: worlds/two-leaders.yaml
    expect: { verdict: refused, message: two swarms with one ID have two leaders }

  - name: a failed update is reported, and the running tasks continue
    fail: { "update[web]": failed }
    expect: { exit: 1, message: "update[web]", state: state.swarm.services.web.running == 4 }

  - name: an update that pauses before its end is reported
    fail: { "update[web]": paused }
    expect: { exit: 1, state: state.swarm.services.web.running == 3 }

  - name: if the answer to an update is lost, the state shows the result
    fail: { update: lost }
    expect: { exit: 0 }

  - name: without an approval, no task is restarted
    approve: false
    expect: { exit: 5, never: ["update[web]"] }

  - name: another service with too few tasks is reported at the end
    set:
      swarm.services.db:
        id: s2dbsvcs2dbsvcs2dbsvcs2db
        mode: replicated
        desired: 2
        running: 1
        local_volume: true
        constrained: true
        force_update: 0
        spread: { bbbb2node2bbbbbbbbbbbbbbb: 1 }
    expect: { exit: 11, order: ["update[web]"], message: db 1/2 }

  - name: before Docker 1.13, a service is scaled up until the idle node has a task, and then scaled
      back
    set:
      swarm.engines.node1.version: 1.12.6
      swarm.services.web.spread: { aaaa1node1aaaaaaaaaaaaaaa: 2, bbbb2node2bbbbbbbbbbbbbbb: 1,
        cccc3node3ccccccccccccccc: 1 }
    expect:
      verdict: safe
      order: ["scale[web-5].set", "scale[web-back].set"]
      never: ["update[web]"]
      state:
        - state.swarm.services.web.desired == 4
        - count(swarm.unbalanced_services(state.swarm)) == 0

  - name: a service with evenly spread tasks is not scaled up
    inputs: { services: [web], by: scale }
    set:
      swarm.services.web.spread: { aaaa1node1aaaaaaaaaaaaaaa: 1, bbbb2node2bbbbbbbbbbbbbbb: 1,
        cccc3node3ccccccccccccccc: 1, dddd4node4ddddddddddddddd: 1 }
    expect: { never: ["scale[web-5].set"], state: state.swarm.services.web.desired == 4 }

  - name: a named service with placement constraints is scaled, too
    inputs: { services: [web], by: scale }
    set: { swarm.services.web.constrained: true }
    expect:
      order: ["scale[web-5].set", "scale[web-back].set"]
      state: state.swarm.services.web.desired == 4

  - name: a service is scaled back even if scaling up failed
    inputs: { services: [web], by: scale }
    fail: { "scale[web-5].set": failed }
    expect: { order: ["scale[web-back].set"], state: state.swarm.services.web.desired == 4 }

  - name: a service that is not scaled back is reported
    inputs: { services: [web], by: scale }
    set:
      swarm.services.web.spread: { aaaa1node1aaaaaaaaaaaaaaa: 2, bbbb2node2bbbbbbbbbbbbbbb: 1,
        cccc3node3ccccccccccccccc: 1 }
    fail: { "scale[web-back].set": failed }
    expect:
      exit: 1
      order: ["scale[web-5].set", "scale[web-back].set"]
      message: as_it_was
      state: [ state.swarm.services.web.desired == 5 ]

  - name: the wait for new tasks that do not start has a time limit
    inputs: { services: [web], by: scale }
    fail: { "scale[web-5].set": short, "scale[web-5].settled": timeout }
    expect: { order: ["scale[web-back].set"], state: state.swarm.services.web.desired == 4 }
