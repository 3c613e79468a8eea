# Three managers and the worker node4. Most cases give node4 the disk of a manager that was removed.
runbook: swarm/reset-node
world: worlds/healthy.yaml
inputs: { nodes: [node4] }

unreachable:
  "reset: list empty": the input needs at least one machine
  "reset.leave: ghost": a member of Raft is demoted before it leaves

cases:
  - name: a removed manager with its old disk is copied and cleared, and joins as a worker
    set: &dropped
      swarm.nodes.dddd4node4ddddddddddddddd: null
      swarm.services: {}
      swarm.engines.node4.local_state: pending
      swarm.engines.node4.control: true
    expect:
      verdict: safe
      order: [reset.copy, reset.leave, reset.join]
      never: [reset.clear, reset.remove]
      state:
        - swarm.problem_summary(state.swarm) == ""
        - state.swarm.nodes[swarm.node_id(state.swarm, "node4")].role == "worker"

  - name: a manager that is not a member of Raft does not become the second manager
    world: worlds/one-manager.yaml
    set:
      swarm.nodes.dddd4node4ddddddddddddddd.role: manager
      swarm.engines.node4.control: true
    expect:
      order: [reset.copy, reset.leave, reset.remove, reset.join]
      state: [ state.swarm.quorum.voters == 1, count(state.swarm.nodes) == 2 ]

  - name: a manager that the leader does not reach joins again as a manager, with its labels
    inputs: { nodes: [node3] }
    set:
      swarm.managers.cccc3node3ccccccccccccccc.reachability: unreachable
      swarm.nodes.cccc3node3ccccccccccccccc.labels: { zone: c }
      swarm.quorum.answering: 2
    expect:
      order: [reset.copy, reset.leave, reset.remove, reset.join]
      state:
        - state.swarm.quorum.answering == 3
        - state.swarm.nodes[swarm.node_id(state.swarm, "node3")].labels.zone == "c"

  - name: the folder of a worker is not copied, and with join=no the machine stays outside
    inputs: { nodes: [node4], join: "no" }
    expect:
      order: [reset.leave, reset.remove]
      never: [reset.copy, reset.join, overlay]
      state: state.swarm.engines.node4.local_state == "inactive"

  - name: if the join fails, the swarm keeps the role, the labels and the availability
    inputs: { nodes: [node3] }
    set:
      swarm.nodes.cccc3node3ccccccccccccccc.labels: { db: "true" }
      swarm.nodes.cccc3node3ccccccccccccccc.availability: pause
    fail: { reset.join: failed }
    expect:
      exit: 1
      state:
        - state.swarm.nodes.cccc3node3ccccccccccccccc == nil
        - state.swarm.places.node3.role == "manager" and state.swarm.places.node3.is_due
        - state.swarm.places.node3.labels.db == "true"
        - state.swarm.places.node3.availability == "pause"

  - name: a new run joins this machine, as a worker if the number of managers would be even
    set: &kept
      swarm.nodes.dddd4node4ddddddddddddddd: null
      swarm.services: {}
      swarm.engines.node4: { answers: true, local_state: inactive, control: false, members: {},
        address: 10.0.0.4, host: node4, swarm_dir: empty }
      swarm.places:
        node4: { config: c, node_id: old, role: manager, labels: { db: "true" },
          availability: drain, is_due: true }
    expect:
      exit: 0
      state:
        - state.swarm.nodes["new-node4"].labels.db == "true"
        - state.swarm.nodes["new-node4"].availability == "drain"
        - state.swarm.quorum.voters == 3 and state.swarm.places == nil

  - name: a node that has joined by hand gets the labels of its older record
    world: worlds/healthy.yaml
    inputs: { nodes: [node4] }
    set:
      swarm.nodes.old: { name: node4, host: node4, role: worker, in_raft: false, state: down,
        availability: active, labels: { db: "true" }, addr: 10.0.0.4, ghost: true, why: replaced }
    expect: { exit: 0, state: 'state.swarm.nodes["new-node4"].labels.db == "true"' }

  - name: a second reset keeps the labels that the first one could not set
    set:
      swarm.places:
        node4: { config: c, node_id: old, role: worker, labels: { db: "true" },
          availability: active, is_due: true }
    expect: { exit: 0, state: 'state.swarm.nodes["new-node4"].labels.db == "true"' }

  - name: with join=no, the swarm forgets the machine
    set: *kept
    inputs: { nodes: [node4], join: "no" }
    expect: { exit: 0, never: [reset.join], state: state.swarm.places == nil }

  - name: if the swarm cannot forget the machine, the run fails
    set: *kept
    inputs: { nodes: [node4], join: "no" }
    fail: { reset.forget: failed }
    expect: { exit: 1, state: state.swarm.places.node4.is_due }

  - name: a locked engine is cleared
    set:
      swarm.engines.node4.local_state: locked
      swarm.engines.node4.node_id: null
    expect: { order: [reset.copy, reset.leave, reset.remove, reset.join] }

  - name: the record of another node at the machine's address needs an attestation
    set:
      swarm.engines.node4.local_state: error
      swarm.engines.node4.node_id: null
      swarm.engines.node4.error: "certificate (1 - zzzz9) not valid after Mon, 01 Jun 2026"
      swarm.nodes.dddd4node4ddddddddddddddd.state: down
    expect: { exit: 5, message: node4, never: [reset.leave] }

  - name: old state of an engine that is in no swarm is copied and deleted
    set: &inactive
      swarm.nodes.dddd4node4ddddddddddddddd: null
      swarm.services: {}
      swarm.engines.node4.local_state: inactive
      swarm.engines.node4.node_id: null
    expect: { order: [reset.copy, reset.clear, reset.join], never: [reset.leave] }

  - name: if the old state cannot be deleted, the machine does not join
    set: *inactive
    fail: { reset.clear: failed }
    expect: { exit: 1, never: [reset.join] }

  - name: if the copy fails, the state stays
    set: *dropped
    fail: { reset.copy: failed }
    expect: { exit: 1, never: [reset.leave] }

  - name: if the engine does not leave, its record stays
    fail: { reset.leave: failed }
    expect: { exit: 1, never: [reset.remove] }

  - name: a manager that cannot be demoted keeps its state
    inputs: { nodes: [node3] }
    fail: { reset.demote: failed }
    expect: { exit: 1, never: [reset.leave] }

  - name: a manager that is only half demoted keeps its state
    inputs: { nodes: [node3] }
    fail: { reset.demote: half }
    expect: { exit: 7, never: [reset.leave] }

  - name: a demotion that reports an error after its success is a failure
    inputs: { nodes: [node3] }
    fail: { reset.demote: late_error }
    expect: { exit: 1, never: [reset.leave] }

  - name: a manager that the quorum needs keeps its state
    inputs: { nodes: [node3] }
    set:
      swarm.managers.bbbb2node2bbbbbbbbbbbbbbb.reachability: unreachable
      swarm.quorum.answering: 2
    expect: { exit: 1, never: [reset.demote, reset.leave] }

  - name: if the record of a broken manager is only demoted, the machine does not join
    inputs: { nodes: [node3] }
    set:
      swarm.engines.node3: { answers: true, local_state: error, error: broken log, control: false,
        address: 10.0.0.3, host: node3, root_dir: /var/lib/docker, swarm_dir: present, members: {} }
      swarm.managers.cccc3node3ccccccccccccccc.answers: false
      swarm.managers.cccc3node3ccccccccccccccc.reachability: unreachable
      swarm.quorum.answering: 2
    fail: { reset.remove: half }
    expect: { exit: 1, order: [reset.copy, reset.leave], never: [reset.join] }

  - name: if the record stays, the machine does not join
    fail: { reset.remove: failed }
    expect: { exit: 1, never: [reset.join] }

  - name: a record that was deleted in spite of an error is a failure
    fail: { reset.remove: late_error }
    expect: { exit: 1, never: [reset.join] }

  - name: if a machine does not join, the next one is left alone
    inputs: { nodes: [node3, node4] }
    fail: { "reset[node3].join": failed }
    expect: { exit: 1, never: ["reset[node4].leave"] }

  - name: a join that continues in the background has an unknown outcome
    fail: { reset.join: slow }
    expect: { exit: 7 }

  - name: a join through a wrong address of the leader has an unknown outcome
    inputs: { nodes: [node3], join: manager }
    happen: { reset.join: { swarm.managers.aaaa1node1aaaaaaaaaaaaaaa.addr: "10.9.9.9:2377" } }
    fail: { reset.join: pending }
    expect: { exit: 7 }

  - name: a machine that joins the wrong side of a split brain has an unknown outcome
    happen:
      reset.join:
        swarm.split: true
        swarm.leaders.cccc3node3ccccccccccccccc: { name: node3, named_by: [node3] }
    fail: { reset.join: lands_apart }
    expect: { exit: 7 }

  - name: overlay networks that stay split do not stop the run
    happen: { overlay: { swarm.gossip_gap: { from: node1, missing: [node4], is_new: true } } }
    fail: { overlay: timeout }
    expect: { exit: 0, order: [overlay] }

  - name: a machine that does not stay ready is reported
    happen: { reset.services: { swarm.nodes.new-node4.state: down, swarm.services.web.running: 3 } }
    fail: { reset.services: timeout }
    expect: { exit: 11, message: "not ready or not reachable: node4" }

  - name: a service that does not get its tasks back is reported
    happen: { reset.services: { swarm.services.web.running: 3 } }
    fail: { reset.services: timeout }
    expect: { exit: 11, message: "fewer tasks than before: web" }

  - name: a service that lacked the same tasks before the run is not reported
    set: { swarm.services.web.running: 3 }
    fail: { reset.services: timeout }
    expect: { exit: 0, state: state.swarm.services.web.running == 3 }

  - name: the state of a manager is not cleared without a copy
    set: &unreadable
      swarm.engines.node3.swarm_dir: unknown
    inputs: { nodes: [node3] }
    expect: { verdict: refused, message: only copy of an old swarm }

  - name: with copy=false, it is cleared
    set: *unreadable
    inputs: { nodes: [node3], copy: false }
    expect: { order: [reset.leave, reset.join], never: [reset.copy] }

  - name: the leader is refused
    inputs: { nodes: [node1] }
    expect: { verdict: refused, message: node1 leads the swarm }

  - name: a machine that does not answer is refused
    world: worlds/lost-one.yaml
    inputs: { nodes: [node3] }
    expect: { verdict: refused, message: Start its engine first }

  - name: a clone is refused
    set: { swarm.clones: { dddd4node4ddddddddddddddd: [node4, node5] } }
    expect: { verdict: refused, message: have the same node ID }

  - name: without a quorum, the run is refused
    world: worlds/lost-quorum.yaml
    inputs: { nodes: [node1] }
    expect: { verdict: refused, message: no quorum }

  - name: a split brain is refused
    world: worlds/two-leaders.yaml
    inputs: { nodes: [node1] }
    expect: { verdict: refused, message: swarm/merge }

  - name: a label that waits for a volume is remaining work
    set:
      swarm.services.db: { id: db1, mode: replicated, desired: 1, running: 0, spread: {}, homes: [],
        volumes: [data], local_volume: true, constraints: ["node.labels.db==1"] }
      swarm.places: { node4: { config: place, node_id: old, role: worker, labels: { db: "1" } } }
    expect: { exit: 11, message: holds back the label db=1 }

  - name: tasks that only a machine without a shell knows are not stopped
    set: &unsaved
      swarm.nodes.dddd4node4ddddddddddddddd: null
      swarm.services: {}
      swarm.engines.node4.tasks: { shop: 1 }
      swarm.engines.node4.swarm_dir: unknown
    expect: { verdict: refused, message: only copy of their definitions }

  - name: copy=false does not give up the tasks
    set: *unsaved
    inputs: { nodes: [node4], copy: false }
    expect: { verdict: refused, message: only copy of their definitions }

  - name: save_tasks=false gives them up
    set: *unsaved
    inputs: { nodes: [node4], save_tasks: false }
    expect: { order: [reset.leave, reset.join] }

  - name: saved services that do not run are remaining work
    set:
      swarm.nodes.dddd4node4ddddddddddddddd: null
      swarm.services: {}
      swarm.engines.node4.tasks: { shop: 1 }
      swarm.engines.node4.saved_tasks: [/var/lib/docker/swarm.quorate-tasks-1]
    expect: { exit: 11, message: README on node4 }

  - name: a standalone container is brought back
    set: &with_proxy
      swarm.engines.node4.standalone:
        containers: [{ name: proxy, has_policy: true, networks: {} }]
    expect: { order: [containers] }

  - name: a standalone container that stays down is named
    set: *with_proxy
    happen: { containers: { swarm.engines.node4.standalone: null } }
    fail: { containers: failed }
    expect: { exit: 11, message: docker start proxy }
