# A healthy swarm of three managers and a worker. In most cases, the certificate of node3 has
# expired while the node was off.
runbook: swarm/renew-certificates
world: worlds/healthy.yaml

cases:
  - name: the certificates of all nodes are renewed
    expect: { verdict: safe, order: [renew], never: ["again[node3].leave", overlay] }

  - name: if the rotation fails, the run stops
    fail: { renew: failed }
    expect: { exit: 1 }

  - name: a manager with an expired certificate leaves and joins again, with its labels
    set: &expired
      swarm.engines.node3:
        answers: true
        control: false
        local_state: error
        error: >-
          error while loading TLS certificate in swarm-node.crt: certificate (1 -
          cccc3node3ccccccccccccccc) not valid after Thu, 17 Jun 2021 06:13:00 UTC
        address: 10.0.0.3
        host: node3
        node_id: cccc3node3ccccccccccccccc
        swarm_dir: present
        members: {}
      swarm.managers.cccc3node3ccccccccccccccc.answers: false
      swarm.managers.cccc3node3ccccccccccccccc.reachability: unreachable
      swarm.nodes.cccc3node3ccccccccccccccc.state: down
      swarm.nodes.cccc3node3ccccccccccccccc.labels: { zone: b }
    expect:
      verdict: safe
      order: ["again[node3].leave", "again[node3].remove", "again[node3].join"]
      never: [renew]
      state:
        - state.swarm.quorum.voters == 3 and state.swarm.quorum.answering == 3
        - state.swarm.nodes[swarm.node_id(state.swarm, "node3")].labels.zone == "b"

  - name: a worker with an expired certificate joins again as a worker, and then all certificates
      are renewed
    set:
      swarm.engines.node4:
        answers: true
        control: false
        local_state: error
        error: >-
          certificate (1 - dddd4node4ddddddddddddddd) not valid after Thu, 17 Jun 2021 06:13:00 UTC
        address: 10.0.0.4
        host: node4
        swarm_dir: present
        members: {}
      swarm.nodes.dddd4node4ddddddddddddddd.state: down
    inputs: { rotate: true }
    expect: { order: ["again[node4].join", renew], state: state.swarm.quorum.voters == 3 }

  - name: a machine that has become another node during the run does not leave
    set: *expired
    happen:
      "again[node3].leave":
        swarm.engines.node3.node_id: new3
        swarm.engines.node3.local_state: active
    expect:
      exit: 1
      never: ["again[node3].remove"]
      state: state.swarm.engines.node3.node_id == "new3"

  - name: if the engine does not leave, its record stays
    set: *expired
    fail: { "again[node3].leave": failed }
    expect: { exit: 1, never: ["again[node3].remove"] }

  - name: an engine that leaves without being demoted joins again, too
    set: *expired
    fail: { "again[node3].leave": ghost }
    expect: { exit: 0, state: state.swarm.quorum.voters == 3 }

  - name: the wait for the old record has a time limit
    set: *expired
    happen: { "again[node3].down": { swarm.nodes.cccc3node3ccccccccccccccc.state: ready } }
    fail: { "again[node3].down": timeout }
    expect: { exit: 1, never: ["again[node3].remove"] }

  - name: if the old record is not deleted, the node does not join
    set: *expired
    fail: { "again[node3].remove": failed }
    expect: { exit: 1, never: ["again[node3].join"] }

  - name: a record that is only demoted is reported
    set: *expired
    fail: { "again[node3].leave": ghost, "again[node3].remove": half }
    expect: { exit: 1, never: ["again[node3].join"] }

  - name: a record that was deleted in spite of an error is not needed any more
    set: *expired
    fail: { "again[node3].remove": late_error }
    expect: { exit: 1, state: state.swarm.quorum.voters == 2 }

  - name: if the node does not join, the run stops
    set: *expired
    fail: { "again[node3].join": failed }
    expect: { exit: 1, never: [renew] }

  - name: a join that continues in the background has an unknown outcome
    set: *expired
    fail: { "again[node3].join": slow }
    expect: { exit: 7 }

  - name: if the node joins through a wrong address of the leader, the outcome is unknown
    set:
      swarm.engines.node3:
        answers: true
        control: false
        local_state: error
        error: >-
          certificate (1 - cccc3node3ccccccccccccccc) not valid after Thu, 17 Jun 2021 06:13:00 UTC
        address: 10.0.0.3
        host: node3
        swarm_dir: present
        members: {}
      swarm.managers.cccc3node3ccccccccccccccc.answers: false
      swarm.managers.cccc3node3ccccccccccccccc.reachability: unreachable
      swarm.nodes.cccc3node3ccccccccccccccc.state: down
      swarm.managers.aaaa1node1aaaaaaaaaaaaaaa.addr: "10.9.9.9:2377"
    accept: [swarm.held_quorum, swarm.odd_voters]
    fail: { "again[node3].join": pending }
    expect: { exit: 7 }

  - name: a node that joins the wrong side of a split brain does not count as a manager
    set: *expired
    happen:
      "again[node3].join":
        swarm.split: true
        swarm.leaders:
          aaaa1node1aaaaaaaaaaaaaaa: { name: node1, named_by: [node1] }
          bbbb2node2bbbbbbbbbbbbbbb: { name: node2, named_by: [node2] }
    fail: { "again[node3].join": lands_apart }
    expect: { exit: 7 }

  - name: a manager that does not agree at the end is reported
    happen: { agreed: swarm.manager_lost=node2 }
    fail: { agreed: timeout }
    expect: { exit: 11, message: the leader does not reach every manager }

  - name: while a node is down, the certificates are not renewed
    world: worlds/lost-one.yaml
    expect:
      verdict: refused
      message: "Start these nodes, or run quorate diagnose to remove them: node3"

  - name: a node that is connected does not have to leave
    inputs: { expired: [node2] }
    expect: { verdict: refused, message: node2 is still connected to the swarm }

  - name: a wrong clock is set first
    set: { swarm.engines.node2.clock_offset_ms: 90000000 }
    expect: { verdict: refused, message: The clock of node2 is wrong by 1500 minutes }

  - name: an unknown node is refused
    inputs: { expired: [node9] }
    expect:
      verdict: refused
      message: "has no record in the swarm, or has several records: node9"

  - name: without a quorum, the run is refused
    world: worlds/lost-quorum.yaml
    expect: { verdict: refused, message: Use swarm/recover-quorum }

  - name: a split brain is refused
    world: worlds/two-leaders.yaml
    expect: { verdict: refused, message: two swarms with one ID have two leaders }

  - name: overlay networks that stay split do not stop the run
    set: *expired
    happen: { overlay: { swarm.gossip_gap: { from: node1, missing: [node4], is_new: true } } }
    fail: { overlay: timeout }
    expect: { exit: 0, order: [overlay] }

  - name: a service that does not get its tasks does not stop the run
    happen:
      services: { swarm.services.db: { mode: replicated, desired: 1, running: 0, spread: {} } }
    fail: { services: timeout }
    expect: { exit: 0, order: [services] }

  - name: a label that waits for a volume is remaining work
    set:
      swarm.services.db: { id: db1, mode: replicated, desired: 1, running: 0, spread: {}, homes: [],
        volumes: [data], local_volume: true, constraints: ["node.labels.db==1"] }
      swarm.places: { node4: { config: place, node_id: old, role: worker, labels: { db: "1" } } }
    expect: { exit: 11, message: holds back the label db=1 }

  - name: a service that does not get its tasks back is reported
    happen:
      services:
        swarm.services.web: { mode: replicated, desired: 2, running: 1, spread: {},
          problems: [{ kind: rejected, tasks: 1, what: a cause, next: an advice }] }
    fail: { services: timeout }
    expect: { exit: 11, message: "cannot run: web 1/2" }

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
