# Three managers and a worker, all healthy. Some cases start from another state.
runbook: swarm/backup
world: worlds/healthy.yaml
inputs: { file: /backups/swarm.tgz }

cases:
  - name: a manager that is not the leader is stopped, backed up and started, and is a reachable
      manager again
    expect:
      verdict: safe
      order: [room, "stop", archive, start, back, kept]
      state:
        - swarm.problem_summary(state.swarm) == ""
        - "swarm.is_working_manager(state.swarm, 'node2')"

  - name: if the archive fails, the manager runs again, and the failure is reported
    fail: { archive: failed }
    expect:
      exit: 1
      order: [archive, start, back]
      message: "'kept'"
      state: [ "swarm.is_working_manager(state.swarm, 'node2')" ]

  - name: if the result of the archive is unknown, no backup is reported, and the engine is started
    fail: { archive: lost }
    expect:
      exit: 1
      order: [archive, start, back]
      message: "'kept'"
      state: [ "swarm.is_working_manager(state.swarm, 'node2')" ]

  - name: if the engine was started during the archive, the archive is not kept
    fail: { archive: started }
    expect:
      exit: 1
      order: [archive, start, back]
      message: "'kept'"
      state: [ "swarm.is_working_manager(state.swarm, 'node2')" ]

  - name: if the disk space is not enough, the engine is not stopped
    fail: { room: failed }
    expect:
      exit: 1
      never: ["stop"]
      state: [ "swarm.is_working_manager(state.swarm, 'node2')" ]

  - name: an engine that cannot be stopped is not archived
    fail: { "stop": failed }
    expect: { exit: 1, never: [archive] }

  - name: if the answer to the stop is lost, the state of the engine shows the result
    fail: { "stop": lost }
    expect: { order: ["stop", archive, start] }

  - name: an engine that does not start is reported
    fail: { start: failed }
    expect:
      exit: 1
      order: [start]
      never: [kept]
      state: [ not state.swarm.engines.node2.answers, state.swarm.quorum.held ]

  - name: the manager of an autolocked swarm is unlocked after the start
    set: { swarm.cluster.autolock: "on" }
    expect:
      order: ["stop", start, back]
      state: [ "swarm.is_working_manager(state.swarm, 'node2')" ]

  - name: a manager that stays locked is reported
    set: { swarm.cluster.autolock: "on" }
    fail: { start: locked }
    expect: { exit: 1, order: [back], never: [kept], message: "'back'" }

  - name: if a worker is pending after the backup, the swarm is reported as unhealthy
    happen: { kept: { swarm.engines.node4.local_state: pending } }
    expect: { exit: 11, message: the swarm is unhealthy }

  - name: if another manager is lost before the stop, the engine is not stopped
    happen: { room: "swarm.manager_lost=node1" }
    expect: { exit: 1, never: [archive], message: "'kept'", state: [ state.swarm.quorum.held ] }

  - name: if a service has too few tasks, the backup is still made
    fail: { services: timeout }
    expect: { order: [services, kept] }

  - name: without an approval, the engine is not stopped
    approve: false
    expect: { exit: 5, never: [archive] }

  - name: if a manager is down and the stop would cost the quorum, the backup is refused
    world: worlds/lost-one.yaml
    expect: { verdict: refused, message: would lose its quorum }

  - name: a backup of the leader is refused
    inputs: { file: /backups/swarm.tgz, node: node1 }
    expect: { verdict: refused, message: node1 is the leader }

  - name: a backup of a manager whose engine does not answer is refused
    world: worlds/lost-one.yaml
    inputs: { file: /backups/swarm.tgz, node: node3 }
    expect: { verdict: refused, message: The engine of node3 does not answer }

  - name: a backup of a worker is refused
    inputs: { file: /backups/swarm.tgz, node: node4 }
    expect: { verdict: refused, message: is not a reachable manager }

  - name: without a quorum, the message names swarm/recover-quorum
    world: worlds/lost-quorum.yaml
    inputs: { file: /backups/swarm.tgz, node: node1 }
    expect: { verdict: refused, message: Use swarm/recover-quorum }

  - name: a split brain is refused
    world: worlds/two-leaders.yaml
    inputs: { file: /backups/swarm.tgz, node: node1 }
    expect: { verdict: refused, message: two swarms with one ID }

  - name: the only manager is not stopped without outage=true
    world: worlds/one-manager.yaml
    expect: { verdict: refused, message: outage=true }

  - name: the only manager is not stopped if the risk is not accepted
    world: worlds/one-manager.yaml
    inputs: { file: /backups/swarm.tgz, outage: true }
    expect: { verdict: refused, rule: swarm.held_quorum }

  - name: with outage=true and the accepted risk, the only manager is backed up and leads again
    world: worlds/one-manager.yaml
    inputs: { file: /backups/swarm.tgz, outage: true }
    accept: [swarm.held_quorum]
    expect: { order: ["stop", archive, start, back], state: [ state.swarm.quorum.held ] }

  - name: with autolock, the refusal of the outage asks for the unlock key
    world: worlds/one-manager.yaml
    set: { swarm.cluster.autolock: "on" }
    expect: { verdict: refused, message: key_file=FILE }

  - name: the only manager of an autolocked swarm is unlocked with the key from a file
    world: worlds/one-manager.yaml
    set: { swarm.cluster.autolock: "on" }
    inputs: { file: /backups/swarm.tgz, outage: true, key_file: /keys/unlock }
    accept: [swarm.held_quorum]
    expect: { order: ["stop", archive, start, unlock, back], state: [ state.swarm.quorum.held ] }

  - name: the only manager is also unlocked if the archive fails
    world: worlds/one-manager.yaml
    set: { swarm.cluster.autolock: "on" }
    inputs: { file: /backups/swarm.tgz, outage: true, key_file: /keys/unlock }
    accept: [swarm.held_quorum]
    fail: { archive: failed }
    expect: { exit: 1, order: [archive, unlock], state: [ state.swarm.quorum.held ] }

  - name: without the key, the only manager of an autolocked swarm is not stopped
    world: worlds/one-manager.yaml
    set: { swarm.cluster.autolock: "on" }
    inputs: { file: /backups/swarm.tgz, outage: true }
    accept: [swarm.held_quorum]
    expect: { verdict: refused, rule: swarm.quorum_at_end }

  - name: with further accepted risks, the only manager waits for a person with the key
    world: worlds/one-manager.yaml
    set: { swarm.cluster.autolock: "on" }
    inputs: { file: /backups/swarm.tgz, outage: true }
    accept: [swarm.held_quorum, swarm.quorum_at_end, swarm.services_at_count]
    expect: { exit: 1, order: [archive, start, back], never: [unlock], message: "'back'" }

  - name: if the plan predicts a locked only manager, the advice is to unlock it
    world: worlds/one-manager.yaml
    set:
      swarm.quorum.held: false
      swarm.quorum.answering: 0
      swarm.engines.node1.local_state: locked
      swarm.engines.node1.control: false
    expect: { verdict: refused, message: Use swarm/unlock }

  - name: a locked machine that is not the only manager does not change the advice
    world: worlds/one-manager.yaml
    set:
      swarm.quorum.held: false
      swarm.quorum.answering: 0
      swarm.engines.node1.answers: false
      swarm.engines.node4.local_state: locked
    expect: { verdict: refused, message: Use swarm/recover-quorum }

  - name: if the unlock fails, the run fails
    world: worlds/one-manager.yaml
    set: { swarm.cluster.autolock: "on" }
    inputs: { file: /backups/swarm.tgz, outage: true, key_file: /keys/unlock }
    accept: [swarm.held_quorum]
    fail: { unlock: failed }
    expect: { exit: 1, order: [archive, start, unlock], never: [kept] }

  - name: the key is also used if quorate has not read the setting of autolock
    world: worlds/one-manager.yaml
    set: { swarm.cluster.autolock: unknown, swarm.engines.node1.key_locked: true }
    inputs: { file: /backups/swarm.tgz, outage: true, key_file: /keys/unlock }
    accept: [swarm.held_quorum]
    expect: { order: [start, unlock], state: [ state.swarm.quorum.held ] }

  - name: the key file is not used if another manager returns the key
    set: { swarm.cluster.autolock: "on" }
    inputs: { file: /backups/swarm.tgz, key_file: /keys/unlock }
    expect: { order: ["stop", start, back], never: [unlock] }

  - name: an empty swarm does not overwrite the backup of the one that it has replaced
    set:
      swarm.nodes.dddd4node4ddddddddddddddd: null
      swarm.services: {}
      swarm.engines.node4.tasks: { shop: 1 }
    expect: { verdict: refused, message: must not replace }

  - name: a service that does not get its tasks back is reported
    happen:
      services:
        swarm.services.web: { mode: replicated, desired: 2, running: 1, spread: {},
          problems: [{ kind: rejected, tasks: 1, what: a cause, next: an advice }] }
    fail: { services: timeout }
    expect: { exit: 11, message: "cannot run: web 1/2" }

  - name: a service that lacked the same tasks before the backup is not reported
    set: { swarm.services.web.running: 1 }
    happen:
      services:
        swarm.services.web: { mode: replicated, desired: 2, running: 1, spread: {},
          problems: [{ kind: rejected, tasks: 1, what: a cause, next: an advice }] }
    fail: { services: timeout }
    expect: { exit: 0, state: state.swarm.services.web.running == 1 }

  - name: a service that only starts slowly is not reported
    happen:
      services:
        swarm.services.web: { mode: replicated, desired: 2, running: 1, spread: {},
          problems: [{ kind: starting, tasks: 1, what: a cause, next: an advice }] }
    fail: { services: timeout }
    expect: { exit: 0, state: state.swarm.services.web.running == 1 }

  - name: a service that restarted in a loop before the backup is not reported
    set: { swarm.services.web.problems: [{ kind: loop, tasks: 0, what: a cause, next: an advice }] }
    happen:
      services:
        swarm.services.web: { mode: replicated, desired: 2, running: 1, spread: {},
          problems: [{ kind: loop, tasks: 1, what: a cause, next: an advice }] }
    fail: { services: timeout }
    expect: { exit: 0, state: state.swarm.services.web.running == 1 }

  - name: a standalone container is brought back
    inputs: { node: node2 }
    set: &with_proxy
      swarm.engines.node2.standalone:
        containers: [{ name: proxy, has_policy: true, networks: {} }]
    expect: { order: [containers] }

  - name: a standalone container that stays down is named
    inputs: { node: node2 }
    set: *with_proxy
    happen: { containers: { swarm.engines.node2.standalone: null } }
    fail: { containers: failed }
    expect: { exit: 11, message: docker start proxy }

  - name: a new swarm that has services gets its backup
    set:
      swarm.nodes.dddd4node4ddddddddddddddd: null
      swarm.engines.node4.tasks: { shop: 1 }
      swarm.engines.node4.tasks_of: old
    expect: { order: [archive] }

  - name: a task that has left its volume during the stop is named
    happen:
      back: { swarm.services.web.movable_volumes: { names: [data], nodes: [node3], is_new: true } }
    expect: { exit: 11, message: with an empty volume }

  - name: a service that can move away from its volume costs no backup
    inputs: { node: node2 }
    set:
      swarm.services.web.movable_volumes:
        { names: [data], nodes: [node2], can_move: true, constraint: node.hostname==node2 }
    expect: { exit: 0, order: ["stop", archive] }

  - name: the overlay networks of an only manager get time, and fail no backup
    world: worlds/one-manager.yaml
    inputs: { outage: true }
    accept: [swarm.held_quorum]
    happen: { overlay: { swarm.gossip_gap: { from: node1, missing: [node4] } } }
    expect: { exit: 0, order: [start, overlay] }
