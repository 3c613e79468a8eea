# Three managers and a worker have new addresses, and the managers do not find each other.
runbook: swarm/change-address
world: worlds/new-addresses.yaml

unreachable:
  "change.leave: ghost": the manager was demoted before
  "change.remove: half": the manager was demoted before
  "change.join: pending": the managers answer at their old addresses
  "workers.leave: ghost": a worker is not a member of Raft
  "workers.remove: half": a worker is not a member of Raft
  "workers.join: pending": a worker does not count as a manager

cases:
  - name: each manager joins again at its new address, and then the worker
    expect:
      verdict: safe
      order: [old_addresses, "change[node2].leave", "change[node2].join", "change[node3].join",
        "change[node1].join", "workers[node4].join", agreed]
      never: [restore]
      state:
        - state.swarm.quorum.voters == 3 and state.swarm.quorum.answering == 3
        - >-
          all(state.swarm.managers,
          function(m) return swarm.same_host(m.addr, state.swarm.engines[m.name].site_address) end)
        - all(state.swarm.nodes, function(n) return n.state == "ready" end)

  - name: if no one adds the old addresses, nothing is changed
    fail: { old_addresses: timeout }
    expect: { exit: 1, never: ["change[node2].demote"], state: state.swarm.quorum.voters == 3 }

  - name: while another manager is lost, no manager is demoted
    happen: { "change[node2].ready": swarm.manager_lost=node3 }
    expect: { exit: 1, never: ["change[node2].demote"], state: state.swarm.quorum.held }

  - name: if a manager cannot be demoted, it does not leave
    fail: { "change[node2].demote": failed }
    expect: { exit: 1, never: ["change[node2].leave"], state: state.swarm.quorum.voters == 3 }

  - name: a manager that has only the role of a worker does not leave
    fail: { "change[node2].demote": half }
    expect: { exit: 7, never: ["change[node2].leave"] }

  - name: a manager that was demoted in spite of an error is a worker
    fail: { "change[node2].demote": late_error }
    expect: { exit: 1, state: state.swarm.quorum.voters == 2 }

  - name: if a manager does not leave, it is a worker with its old record
    fail: { "change[node2].leave": failed }
    expect: { exit: 1, never: ["change[node2].remove"], state: state.swarm.quorum.voters == 2 }

  - name: the wait for an old record that stays ready has a time limit
    happen: { "change[node2].down": { swarm.nodes.bbbb2node2bbbbbbbbbbbbbbb.state: ready } }
    fail: { "change[node2].down": timeout }
    expect: { exit: 1, never: ["change[node2].remove"] }

  - name: the run continues if the tasks find no other node
    world: worlds/healthy.yaml
    inputs: { addresses: { node1: 10.0.1.1 } }
    happen: { "change[node1].tasks": { swarm.services.web.running: 1 } }
    fail: { "change[node1].tasks": timeout }
    accept: [swarm.services_at_count]
    expect: { exit: 0, order: ["change[node1].join"] }

  - name: if the old record is not deleted, the manager does not join
    fail: { "change[node2].remove": failed }
    expect: { exit: 1, never: ["change[node2].join"] }

  - name: a record that was deleted in spite of an error is not needed any more
    fail: { "change[node2].remove": late_error }
    expect: { exit: 1, state: state.swarm.quorum.voters == 2 }

  - name: if a manager does not join again, no other manager leaves
    fail: { "change[node2].join": failed }
    expect: { exit: 1, never: ["change[node3].demote"], state: state.swarm.quorum.voters == 2 }

  - name: a join that continues in the background has an unknown outcome
    fail: { "change[node2].join": slow }
    expect: { exit: 7, never: ["change[node3].demote"] }

  - name: a machine that joins the wrong side of a split brain does not count as a manager
    happen:
      "change[node2].join":
        swarm.split: true
        swarm.leaders:
          aaaa1node1aaaaaaaaaaaaaaa: { name: node1, named_by: [node1] }
          cccc3node3ccccccccccccccc: { name: node3, named_by: [node3] }
    fail: { "change[node2].join": lands_apart }
    expect: { exit: 7 }

  - name: a worker that joins the wrong side of a split brain is reported
    happen:
      "workers[node4].join":
        swarm.split: true
        swarm.leaders:
          new-node2: { name: node2, named_by: [node2] }
          new-node3: { name: node3, named_by: [node3] }
    fail: { "workers[node4].join": lands_apart }
    expect: { exit: 7 }

  - name: a worker that does not leave is reported
    fail: { "workers[node4].leave": failed }
    expect: { exit: 1, never: ["workers[node4].remove"], state: state.swarm.quorum.voters == 3 }

  - name: if the record of a worker is not deleted, the worker does not join
    fail: { "workers[node4].remove": failed }
    expect: { exit: 1, never: ["workers[node4].join"] }

  - name: a worker whose record was deleted in spite of an error can join
    fail: { "workers[node4].remove": late_error }
    expect: { exit: 1, state: "swarm.node_id(state.swarm, 'node4') == ''" }

  - name: a worker that does not join is reported
    fail: { "workers[node4].join": failed }
    expect: { exit: 1, state: state.swarm.quorum.voters == 3 }

  - name: a worker whose join continues in the background has an unknown outcome
    fail: { "workers[node4].join": slow }
    expect: { exit: 7 }

  - name: a manager that does not agree at the end is reported
    happen: { agreed: swarm.manager_lost=node2 }
    expect: { exit: 11, message: the leader does not reach every manager }

  - name: an only manager joins again while a worker is a manager for a short time
    world: worlds/one-manager.yaml
    inputs: &one { addresses: { node1: 10.0.1.1 } }
    set:
      swarm.nodes.aaaa1node1aaaaaaaaaaaaaaa.labels: { zone: b }
      swarm.nodes.dddd4node4ddddddddddddddd.labels: { zone: c }
    expect:
      verdict: safe
      order: ["change[node4].leave", "change[node4].join", "change[node1].leave",
        "change[node1].join", restore]
      never: ["change[node4].demote", "workers[node4].leave"]
      state:
        - state.swarm.quorum.voters == 1 and swarm.leader_name(state.swarm) == "node1"
        - state.swarm.managers[state.swarm.leader].addr == "10.0.1.1:2377"
        - >-
          state.swarm.nodes[state.swarm.leader].labels.zone == "b"
          and state.swarm.nodes[swarm.node_id(state.swarm, "node4")].labels.zone == "c"

  - name: a worker that does not find the only manager gets a route to its old address
    world: worlds/one-manager.yaml
    set:
      swarm.engines.node1.site_address: 10.0.1.1
      swarm.engines.node4.site_address: 10.0.1.4
      swarm.engines.node4.local_state: pending
      swarm.nodes.dddd4node4ddddddddddddddd.state: down
    expect:
      verdict: safe
      plan: { old_addresses: wait }
      order: [old_addresses, "change[node4].join", "change[node1].join", restore]
      state: >-
        state.swarm.quorum.voters == 1
        and state.swarm.managers[state.swarm.leader].addr == "10.0.1.1:2377"

  - name: if the worker is lost before it is a manager, the only manager stays
    world: worlds/one-manager.yaml
    inputs: *one
    happen: { old_addresses: swarm.worker_lost=node4 }
    expect:
      exit: 1
      never: ["change[node1].demote", "change[node1].leave"]
      state: state.swarm.quorum.held

  - name: if the second manager does not join, the only manager stays
    world: worlds/one-manager.yaml
    inputs: *one
    fail: { "change[node4].join": failed }
    expect: { exit: 1, never: ["change[node1].demote"], state: state.swarm.quorum.held }

  - name: if the second manager cannot be demoted at the end, the run says so
    world: worlds/one-manager.yaml
    inputs: *one
    fail: { restore: failed }
    expect: { exit: 1, state: state.swarm.quorum.voters == 2 }

  - name: a second manager that has only the role of a worker is reported
    world: worlds/one-manager.yaml
    inputs: *one
    fail: { restore: half }
    expect: { exit: 7 }

  - name: a second manager that was demoted in spite of an error is a worker
    world: worlds/one-manager.yaml
    inputs: *one
    fail: { restore: late_error }
    expect: { exit: 1, state: state.swarm.quorum.voters == 1 }

  - name: a worker with a new address joins again if it is named
    world: worlds/healthy.yaml
    inputs: { addresses: { node1: 10.0.1.1 }, workers: [node4] }
    expect: { order: ["change[node1].join", "workers[node4].join"] }

  - name: without a new address, the run is refused
    world: worlds/healthy.yaml
    expect:
      verdict: refused
      message: The swarm already advertises the new addresses of all managers that answer

  - name: a manager that does not answer has to be started first
    set:
      swarm.engines.node3: { answers: false, control: false, why: "connection refused",
        address: 10.0.1.3, site_address: 10.0.1.3, members: {} }
      swarm.managers.cccc3node3ccccccccccccccc.answers: false
    expect: { verdict: refused, message: Start it first }

  - name: if it is not known whether the swarm has its quorum, the run is refused
    set: { swarm.quorum.held: { $unobserved: "node1 refuses GET /nodes" } }
    expect: { verdict: refused, message: cannot determine the state of the quorum }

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

  - name: a worker that the plan does not name stays, even if it is not ready
    world: worlds/healthy.yaml
    inputs: { addresses: { node1: 10.0.1.1 } }
    happen: { found: { swarm.nodes.dddd4node4ddddddddddddddd.state: unknown } }
    fail: { found: timeout }
    expect: { never: ["workers[node4]"] }

  - name: the run continues if the tasks of a named worker need longer
    world: worlds/healthy.yaml
    inputs: { addresses: { node1: 10.0.1.1 }, workers: [node4] }
    happen: { "workers[node4].tasks": { swarm.services.web.running: 3 } }
    fail: { "workers[node4].tasks": timeout }
    expect: { order: ["workers[node4].tasks", agreed] }

  # ---- a manager is lost, too --------------------------------------------------------------------

  - name: a lost manager becomes a worker, and a worker takes its place
    set: &lost
      swarm.engines.node3: { answers: false, control: false, why: connection refused,
        address: 10.0.1.3, site_address: 10.0.1.3, members: {} }
      swarm.managers.cccc3node3ccccccccccccccc.answers: false
    attest: [node3]
    expect:
      verdict: safe
      order: [old_addresses, "lost[node3]", "change[node2].join", "change[node1].join", add]
      state: >-
        state.swarm.quorum.voters == 3
        and state.swarm.nodes.cccc3node3ccccccccccccccc.role == "worker"

  - name: if the lost manager keeps its vote, no other manager leaves
    set: *lost
    attest: [node3]
    fail: { lost: failed }
    expect: { exit: 1, never: ["change[node2].demote"] }

  - name: if the lost manager only gets the role of a worker, no other manager leaves
    set: *lost
    attest: [node3]
    fail: { lost: half }
    expect: { exit: 7, never: ["change[node2].demote"] }

  - name: if the demotion of the lost manager reports an error, no other manager leaves
    set: *lost
    attest: [node3]
    fail: { lost: late_error }
    expect: { exit: 1, never: ["change[node2].demote"] }

  - name: if the third manager cannot be added, the run fails
    set: *lost
    attest: [node3]
    fail: { add.add.leave: failed }
    expect: { exit: 1, never: [odd] }

  - name: without another machine, one manager remains, and the run says so
    set: &no_spare
      <<: *lost
      swarm.engines.node4: { answers: false, control: false, why: connection refused, members: {} }
    attest: [node3]
    expect: { exit: 11, check: enough-managers, order: [odd] }

  - name: if the second of two managers cannot be demoted, the run fails
    set: *no_spare
    attest: [node3]
    fail: { odd: failed }
    expect: { exit: 1, state: state.swarm.quorum.voters == 2 }

  - name: if the second of two managers only gets the role of a worker, the outcome is unknown
    set: *no_spare
    attest: [node3]
    fail: { odd: half }
    expect: { exit: 7 }

  - name: if the demotion of the second of two managers reports an error, the run fails
    set: *no_spare
    attest: [node3]
    fail: { odd: late_error }
    expect: { exit: 1, state: state.swarm.quorum.voters == 1 }

  - name: a worker whose machine has a new address joins again at this address
    world: worlds/healthy.yaml
    set: { swarm.engines.node4.machine: { addresses: [10.0.0.44], routes: {} } }
    expect:
      order: ["workers[node4].join"]
      state: state.swarm.engines.node4.address == "10.0.0.44"

  # ---- the old network has failed ----------------------------------------------------------------

  - name: the machines forward an unreachable address, and the worker also moves
    world: worlds/one-manager.yaml
    inputs: *one
    set: &unreachable
      swarm.engines.node1.machine: { addresses: [10.0.0.1, 10.0.1.1], routes: {} }
      swarm.engines.node4.machine: { addresses: [10.0.0.4, 10.0.1.4], routes: {} }
      swarm.engines.node4.reach: { node1: { is_blocked: true, others: { 10.0.1.1: 10.0.1.4 } } }
      swarm.nodes.dddd4node4ddddddddddddddd.state: down
    expect:
      verdict: safe
      order: [forward, old_addresses, "change[node1].join", end_forward]
      state: state.swarm.engines.node4.address == "10.0.1.4"

  - name: if a machine cannot forward, no node leaves
    world: worlds/one-manager.yaml
    inputs: *one
    set: *unreachable
    fail: { forward: failed }
    expect: { exit: 1, never: ["change[node4].leave"] }

  - name: a forwarding that cannot be ended is a failure
    world: worlds/one-manager.yaml
    inputs: *one
    set: *unreachable
    fail: { end_forward: failed }
    expect: { exit: 1 }

  - name: without a worker, an empty machine replaces the only manager for a while
    world: worlds/one-manager.yaml
    inputs: *one
    happen: { forward: { swarm.engines.node4.reach: null } }  # the forwarding works
    set: &empty
      <<: *unreachable
      swarm.engines.node4.local_state: inactive
      swarm.engines.node4.node_id: null
      swarm.engines.node4.swarm_dir: empty
      swarm.engines.node4.members: {}
      swarm.nodes.dddd4node4ddddddddddddddd.ghost: true
      swarm.nodes.dddd4node4ddddddddddddddd.labels: { zone: c }
    expect:
      verdict: safe
      order: ["change[node4].remove", "change[node4].join", "change[node1].join", restore]
      state:
        - state.swarm.nodes[state.swarm.engines.node4.node_id].labels.zone == "c"
        - state.swarm.engines.node4.address == "10.0.1.4"

  - name: an empty machine without a record only joins
    world: worlds/one-manager.yaml
    inputs: *one
    set: { <<: *empty, swarm.nodes.dddd4node4ddddddddddddddd.name: other }
    expect: { order: ["change[node4].join", "change[node1].join"], never: ["change[node4].remove"] }

  - name: a restored manager that has started at a new address moves, also without a blocked port
    world: restore/worlds/new-machine.yaml
    set: &restored_pair
      swarm.engines.node5: null
      swarm.quorum: { held: true, voters: 1, needed: 1, answering: 1 }
      swarm.leader: &restored aaaa1node1aaaaaaaaaaaaaaa
      swarm.managers.aaaa1node1aaaaaaaaaaaaaaa: { name: fresh, addr: "10.0.0.1:2377", answers: true,
        in_raft: true, reachability: reachable, members: [*restored] }
      swarm.nodes.aaaa1node1aaaaaaaaaaaaaaa: { name: fresh, role: manager, in_raft: true,
        state: ready }
      swarm.engines.fresh.control: true
      swarm.engines.fresh.local_state: active
      swarm.engines.fresh.node_id: *restored
      swarm.engines.fresh.leader: *restored
    expect:
      order: [forward, "change[node4].join", "change[fresh].join", restore, hold,
        "workers[node4].join", release, end_forward]
      never: ["change[node4].tasks"]
      state: state.swarm.nodes[state.swarm.leader].availability == "active"

  - name: if the manager cannot be paused, the only worker does not leave
    world: restore/worlds/new-machine.yaml
    set: *restored_pair
    fail: { hold: failed }
    expect: { exit: 1, never: [workers] }

  - name: a manager that stays paused is a failure
    world: restore/worlds/new-machine.yaml
    set: *restored_pair
    fail: { release: failed }
    expect: { exit: 1, order: ["workers[node4].join"] }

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
