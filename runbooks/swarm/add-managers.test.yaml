# A swarm with one manager. The workers node2 and node3 joined through node1. node4 joined through a
# manager that no longer exists. node5 is in no swarm.
runbook: swarm/add-managers
world:
  nodes:
    node1: { address: 10.0.0.1 }
    node2: { address: 10.0.0.2 }
    node3: { address: 10.0.0.3 }
    node4: { address: 10.0.0.4 }
    node5: { address: 10.0.0.5 }
  state:
    swarm:
      cluster: { id: w0rldw0rldw0rldw0rldw0rld, autolock: "off" }
      quorum: { held: true, voters: 1, needed: 1, answering: 1,
        why: "1 of 1 managers answer, and name the same leader" }
      leader: aaaa1
      leaders: { aaaa1: { name: node1, named_by: [node1] } }
      split: false
      engines:
        node1: { answers: true, local_state: active, control: true, node_id: aaaa1,
          address: 10.0.0.1, host: node1, leader: aaaa1, swarm_dir: present,
          members: { aaaa1: "10.0.0.1:2377" } }
        node2: { answers: true, local_state: active, control: false, node_id: bbbb2,
          address: 10.0.0.2, host: node2, swarm_dir: present, joined_through: "10.0.0.1:2377",
          members: { aaaa1: "10.0.0.1:2377" } }
        node3: { answers: true, local_state: active, control: false, node_id: cccc3,
          address: 10.0.0.3, host: node3, swarm_dir: present, joined_through: "10.0.0.1:2377",
          members: { aaaa1: "10.0.0.1:2377" } }
        node4: { answers: true, local_state: active, control: false, node_id: dddd4,
          address: 10.0.0.4, host: node4, swarm_dir: present, joined_through: "10.0.0.9:2377",
          members: { aaaa1: "10.0.0.1:2377" } }
        node5: { answers: true, local_state: inactive, control: false, address: 10.0.0.5,
          host: node5, swarm_dir: empty, members: {} }
      managers:
        aaaa1: { name: node1, host: node1, addr: "10.0.0.1:2377", answers: true, in_raft: true,
          reachability: reachable, leader: aaaa1, members: [aaaa1] }
      nodes:
        aaaa1: { name: node1, host: node1, role: manager, in_raft: true, state: ready,
          availability: active, labels: { zone: a }, addr: 10.0.0.1, ghost: false }
        bbbb2: { name: node2, host: node2, role: worker, in_raft: false, state: ready,
          availability: active, labels: { zone: a }, addr: 10.0.0.2, ghost: false }
        cccc3: { name: node3, host: node3, role: worker, in_raft: false, state: ready,
          availability: active, labels: { zone: b }, addr: 10.0.0.3, ghost: false }
        dddd4: { name: node4, host: node4, role: worker, in_raft: false, state: ready,
          availability: pause, labels: { zone: c }, addr: 10.0.0.4, ghost: false }
      services: {}

unreachable:
  "add: list empty": the preconditions need at least one new manager
  "add.leave: ghost": only a manager can stay a member of Raft, and only workers leave here
  "add.remove: half": only members of Raft can be demoted

cases:
  - name: three managers in three zones
    expect:
      verdict: safe
      order: ["add[node3].promote", "add[node3].agreed", "add[node4].leave", "add[node4].remove",
        "add[node4].join", "add[node4].agreed"]
      never: ["add[node3].leave", "add[node4].promote"]
      state:
        - state.swarm.quorum.voters == 3 and state.swarm.quorum.answering == 3
        - count(state.swarm.nodes) == 4
        - state.swarm.nodes[swarm.node_id(state.swarm, "node4")].labels.zone == "c"
        - state.swarm.nodes[swarm.node_id(state.swarm, "node4")].availability == "pause"

  - name: with named machines, one joins that is in no swarm
    inputs: { nodes: [node2, node5] }
    expect:
      verdict: safe
      order: ["add[node2].promote", "add[node5].join"]
      never: ["add[node5].leave"]
      state: state.swarm.quorum.voters == 3

  - name: five managers
    inputs: { managers: 5 }
    expect: { verdict: safe, state: state.swarm.quorum.voters == 5 }

  - name: a worker with tasks that keep data on it is only moved if a person names it
    set: &data
      swarm.services.db: { id: s1db, mode: replicated, desired: 1, running: 1, local_volume: true,
        constrained: false, force_update: 0, spread: { dddd4: 1 } }
    expect: { never: ["add[node4].leave"], order: ["add[node3].promote", "add[node2].promote"] }

  - name: a machine in no swarm is preferred to a worker whose tasks would stop
    set:
      swarm.services.web: &web { id: s1web, mode: replicated, desired: 2, running: 2,
        local_volume: false, constrained: false, force_update: 0, spread: { dddd4: 2 } }
      swarm.engines.node2.joined_through: null
      swarm.engines.node5.swarm_dir: unknown
      swarm.nodes.bbbb2.state: down
    attest: [node5]
    expect: { order: ["add[node3].promote", "add[node5].join"], never: ["add[node4].leave"] }

  - name: the second worker stays until the tasks of the first one run again
    set: &two_leave
      swarm.services.web: { <<: *web, spread: { cccc3: 1, dddd4: 1 } }
      swarm.engines.node3.joined_through: null
    inputs: { nodes: [node3, node4] }
    happen: { "add[node3].agreed": { swarm.services.web.running: 1 } }
    fail: { "add[node4].tasks": timeout }
    expect: { exit: 1, order: ["add[node3].join"], never: ["add[node4].leave"] }

  - name: a service that lacked tasks before the run does not block it
    set: { <<: *two_leave, swarm.services.web: { <<: *web, desired: 3 } }
    inputs: { nodes: [node3, node4] }
    expect: { order: ["add[node3].join", "add[node4].join"] }

  - name: a worker with a local volume leaves if its task can only return to the same machine
    set:
      swarm.services.db: &db { id: s1db, mode: replicated, desired: 1, running: 1,
        local_volume: true, constrained: true, constraints: [node.labels.zone == c],
        force_update: 0, spread: { dddd4: 1 } }
    inputs: { managers: 5 }
    expect: { order: ["add[node4].join"] }

  - name: a worker to whose ID a service is bound is only suggested, with a warning
    set: { swarm.services.db: { <<: *db, constraints: [node.id==dddd4] } }
    inputs: { managers: 5 }
    expect: { verdict: refused, message: is bound to the node ID of node4 }

  - name: the last worker stays if a service runs only on workers
    set: { swarm.services.web: { <<: *web, constraints: [node.role==worker] } }
    inputs: { managers: 5 }
    expect: { verdict: refused, message: "is the last worker, and the service web runs only" }

  - name: a manager that answers, but is not reached, is not sent to replace-manager
    world: worlds/healthy.yaml
    set: { swarm.managers.cccc3node3ccccccccccccccc.reachability: unreachable }
    expect:
      verdict: refused
      fix: { runbook: swarm/reset-node, inputs: { nodes: [node3] } }

  - name: without enough machines, the run is refused
    set: *data
    inputs: { managers: 5 }
    expect:
      verdict: refused
      message: "For 5 managers, you need 4 more machines, but quorate found 3"

  - name: if a promotion fails, no other machine is changed
    fail: { "add[node3].promote": failed }
    expect: { exit: 1, never: ["add[node4].leave"], state: state.swarm.quorum.voters == 1 }

  - name: a promoted worker that does not become a member has an unknown outcome
    fail: { "add[node3].promote": half }
    expect: { exit: 7, never: ["add[node4].leave"] }

  - name: a promotion that reports an error after its success is a failure
    fail: { "add[node3].promote": late_error }
    expect: { exit: 1, never: ["add[node4].leave"] }

  - name: the next machine has to wait until all managers agree
    happen: { "add[node3].agreed": swarm.manager_lost=node3 }
    fail: { "add[node3].agreed": timeout }
    expect: { exit: 1, never: ["add[node4].leave"] }

  - name: a worker that does not leave stays a worker
    fail: { "add[node4].leave": failed }
    expect: { exit: 1, never: ["add[node4].remove"] }

  - name: if the old record stays, the machine does not join
    fail: { "add[node4].remove": failed }
    expect: { exit: 1, never: ["add[node4].join"] }

  - name: a record that was deleted in spite of an error is a failure
    fail: { "add[node4].remove": late_error }
    expect: { exit: 1, never: ["add[node4].join"] }

  - name: if the machine does not join, the run fails
    fail: { "add[node4].join": failed }
    expect: { exit: 1, state: state.swarm.quorum.voters == 2 }

  - name: a join that continues in the background has an unknown outcome
    fail: { "add[node4].join": slow }
    expect: { exit: 7 }

  - name: if the swarm advertises a wrong address of its leader, the outcome of a join is unknown
    set: { swarm.managers.aaaa1.addr: "10.9.9.9:2377" }
    accept: [swarm.held_quorum, swarm.odd_voters]
    inputs: { nodes: [node4, node5] }
    fail: { "add[node4].join": pending }
    expect: { exit: 7 }

  - name: a machine that joins the wrong side of a split brain does not count as a manager
    happen:
      "add[node4].join":
        swarm.split: true
        swarm.leaders:
          aaaa1: { name: node1, named_by: [node1] }
          cccc3: { name: node3, named_by: [node3] }
    fail: { "add[node4].join": lands_apart }
    expect: { exit: 7 }

  - name: another manager that was demoted during the run is reported
    happen:
      "add[node4].agreed": { swarm.quorum: { held: true, voters: 2, needed: 2, answering: 2 } }
    expect:
      exit: 11
      message: This even number tolerates no more failures than the odd number below it (1)

  - name: an even number is refused
    inputs: { managers: 4 }
    expect: { verdict: refused, message: "quorate run swarm/add-managers --input managers=5" }

  - name: enough managers are refused
    world: worlds/healthy.yaml
    inputs: { managers: 3 }
    expect:
      verdict: refused
      message: >-
        The swarm has 3 managers already. To add more: quorate run swarm/add-managers --input
        managers=5

  - name: a lost manager has to be replaced first
    world: worlds/lost-one.yaml
    expect: { verdict: refused, message: "These managers are not available: node3" }

  - name: an engine with an error has to be repaired first
    set:
      swarm.engines.node2: { answers: true, local_state: error, control: false,
        error: certificate has expired, address: 10.0.0.2, host: node2, swarm_dir: present,
        members: {} }
    expect: { verdict: refused, message: node2 has an error (certificate has expired) }

  - name: without a quorum, the run is refused
    world: worlds/lost-quorum.yaml
    expect: { verdict: refused, message: Use swarm/recover-quorum }

  - name: a split brain is refused
    world: worlds/two-leaders.yaml
    expect: { verdict: refused, message: two swarms with one ID have two leaders }

  - name: overlay networks that stay split do not stop the run
    happen: { overlay: { swarm.gossip_gap: { from: node1, missing: [node4], is_new: true } } }
    fail: { overlay: timeout }
    expect: { exit: 0, order: [overlay] }

  - name: a service that does not get its tasks does not stop the run
    happen:
      services: { swarm.services.db: { mode: replicated, desired: 1, running: 0, spread: {} } }
    fail: { services: timeout }
    expect: { exit: 0, order: [services] }

  - name: a service that does not get its tasks back after the last worker is reported
    set: *two_leave
    inputs: { nodes: [node3, node4] }
    happen: { services: { swarm.services.web.running: 1 } }
    fail: { services: timeout }
    expect: { exit: 11, message: "fewer tasks than before: web" }

  - name: a label that waits for a volume is remaining work
    set:
      swarm.services.db: { id: db1, mode: replicated, desired: 1, running: 0, spread: {}, homes: [],
        volumes: [data], local_volume: true, constraints: ["node.labels.db==1"] }
      swarm.places: { node2: { config: place, node_id: old, role: worker, labels: { db: "1" } } }
    expect: { exit: 11, message: holds back the label db=1 }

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
