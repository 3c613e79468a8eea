# node3 is lost, and the swarm has its quorum.
runbook: swarm/replace-manager
world: worlds/lost-one.yaml
attest: [node3]

unreachable:
  "replace: list empty": the preconditions need at least one manager to replace

cases:
  - name: a new machine takes the place of the lost manager, with its labels
    set: { swarm.nodes.cccc3node3ccccccccccccccc.labels: { zone: b } }
    expect:
      verdict: safe
      order: ["replace[node3].remove", "replace[node3].machine", "replace[node3].join"]
      never: ["replace[node3].leave"]
      state:
        - state.swarm.quorum.voters == 3 and state.swarm.quorum.answering == 3
        - swarm.node_id(state.swarm, "node3") ~= "cccc3node3ccccccccccccccc"
        - state.swarm.nodes[swarm.node_id(state.swarm, "node3")].labels.zone == "b"

  - name: without an attestation, no record is deleted
    attest: []
    expect: { exit: 5, never: ["replace[node3].remove"] }

  - name: if no machine comes, the swarm keeps two managers, and the run says so
    fail: { "replace[node3].machine": timeout }
    expect:
      exit: 11
      never: ["replace[node3].join"]
      message: This even number tolerates no more failures than the odd number below it (1)

  - name: if no machine comes, the swarm keeps its labels
    set: { swarm.nodes.cccc3node3ccccccccccccccc.labels: { zone: b } }
    fail: { "replace[node3].machine": timeout }
    expect:
      exit: 11
      order: ["replace[node3].labels"]
      state: state.swarm.places.node3.labels.zone == "b" and not state.swarm.places.node3.is_due

  - name: the fourth of four managers joins as a worker
    set:
      swarm.managers.dddd4node4ddddddddddddddd: { name: node4, host: node4, addr: "10.0.0.4:2377",
        answers: true, in_raft: true, reachability: reachable, members: [] }
      swarm.nodes.dddd4node4ddddddddddddddd.role: manager
      swarm.nodes.dddd4node4ddddddddddddddd.in_raft: true
      swarm.engines.node4.control: true
      swarm.engines.node4.leader: aaaa1node1aaaaaaaaaaaaaaa
      swarm.quorum: { held: true, voters: 4, needed: 3, answering: 3, why: 3 of 4 managers answer }
    expect: { exit: 0, state: 'state.swarm.nodes["new-node3"].role == "worker"' }

  - name: an engine that cannot take part in the swarm any more leaves and joins again
    set:
      swarm.engines.node3: { answers: true, control: false, local_state: error,
        error: "manager stopped: irreparable WAL error", address: 10.0.0.3, host: node3,
        swarm_dir: present, members: {} }
    attest: []
    expect:
      verdict: safe
      order: ["replace[node3].leave", "replace[node3].remove", "replace[node3].join"]
      never: ["replace[node3].machine"]
      state: state.swarm.quorum.voters == 3

  - name: an engine whose error names another node keeps its state
    set:
      swarm.engines.node3: &foreign { answers: true, control: false, local_state: error,
        error: "certificate (1 - zzzz9) not valid after Mon, 01 Jun 2026", address: 10.0.0.3,
        host: node3, swarm_dir: present, members: {} }
    expect:
      verdict: refused
      fix: { runbook: swarm/reset-node, inputs: { nodes: [node3] } }

  - name: a broken engine with another host name keeps its state
    set: { swarm.engines.node3: { <<: *foreign, error: broken log, host: staging1 } }
    expect: { verdict: refused, check: foreign-state }

  - name: a manager that refuses quorate is not lost, even if it is named and attested
    set: { swarm.engines.node3.refuses: true }
    inputs: { managers: [node3] }
    attest: [node3]
    expect: { verdict: refused, check: no-refusal, message: "node3 runs, but does not report" }

  - name: if the planned machine does not come, no worker is changed in its place
    inputs: { make_odd: true }
    fail: { "replace[node3].machine": timeout }
    expect: { exit: 11, fix: { runbook: swarm/add-managers }, never: [add, demote] }

  - name: an engine that leaves without being demoted is replaced, too
    set: &broken
      swarm.engines.node3: { answers: true, control: false, local_state: error,
        error: "manager stopped: irreparable WAL error", address: 10.0.0.3, host: node3,
        node_id: cccc3node3ccccccccccccccc, swarm_dir: present, members: {} }
    attest: []
    fail: { "replace[node3].leave": ghost }
    expect: { exit: 0, state: state.swarm.quorum.voters == 3 }

  - name: if a manager has left by force and joined again, only its old record is deleted, even if
      it leads now
    world: worlds/healthy.yaml
    set:
      swarm.managers.old1: { name: node1, host: node1, addr: "10.0.0.1:2377", answers: false,
        in_raft: true, reachability: reachable, members: [] }
      swarm.nodes.old1: { name: node1, host: node1, role: manager, in_raft: true, state: down,
        availability: active, labels: {}, addr: 10.0.0.1, ghost: true }
      swarm.quorum: { held: true, voters: 4, needed: 3, answering: 4, why: 3 of 4 managers answer }
    attest: []
    expect:
      order: ["replace[node1].remove"]
      never: ["replace[node1].leave", "replace[node1].machine", "replace[node1].join"]
      state: state.swarm.quorum.voters == 3 and state.swarm.nodes.old1 == nil

  - name: a manager that has joined again by hand gets the labels of its old record
    world: worlds/healthy.yaml
    set: &rejoined
      swarm.managers.old1: { name: node1, host: node1, addr: "10.0.0.1:2377", answers: false,
        in_raft: true, reachability: reachable, members: [] }
      swarm.nodes.old1: { name: node1, host: node1, role: manager, in_raft: true, state: down,
        availability: active, labels: { rack: r7 }, addr: 10.0.0.1, ghost: true }
      swarm.quorum: { held: true, voters: 4, needed: 3, answering: 4, why: 3 of 4 managers answer }
    attest: []
    expect:
      order: ["replace[node1].remove", "replace[node1].rejoined[node1].labels"]
      never: ["replace[node1].join", "replace[node1].labels"]
      state: state.swarm.nodes[swarm.node_id(state.swarm, "node1")].labels.rack == "r7"

  - name: if these labels cannot be set, the swarm keeps them
    world: worlds/healthy.yaml
    set: *rejoined
    attest: []
    fail: { "replace[node1].rejoined[node1].labels": failed }
    expect: { exit: 1, state: state.swarm.places.node1.labels.rack == "r7" }

  - name: a config that cannot be deleted is reported
    world: worlds/healthy.yaml
    set: *rejoined
    attest: []
    fail: { "replace[node1].rejoined[node1].forget": failed }
    expect: { exit: 1 }

  - name: if the lost manager is not in the site, a worker takes its place
    set: &not_in_site
      swarm.managers.cccc3node3ccccccccccccccc: { host: node3, addr: "10.0.0.3:2377",
        answers: false, in_raft: true, reachability: unreachable, members: [] }
      swarm.engines.node3: null
    expect:
      verdict: safe
      order: ["replace[node3].remove", add]
      never: ["replace[node3].machine", demote]
      state: state.swarm.quorum.voters == 3

  - name: if no worker can take its place, one of the two other managers becomes a worker
    set: &no_worker { <<: *not_in_site, swarm.services.web.local_volume: true }
    expect: { verdict: safe, order: [demote], never: [add], state: state.swarm.quorum.voters == 1 }

  - { name: a worker that cannot join as a manager stops the run, set: *not_in_site,
    fail: { join: failed }, expect: { exit: 1, never: [demote] } }
  - { name: a failed demotion stops the run, set: *no_worker, fail: { demote: failed },
    expect: { exit: 1 } }
  - { name: an incomplete demotion has an unknown outcome, set: *no_worker, fail: { demote: half },
    expect: { exit: 7 } }
  - { name: a demotion with a late error is reported, set: *no_worker, fail: { demote: late_error },
    expect: { exit: 1 } }

  - name: if the engine does not leave, its record stays
    set: *broken
    attest: []
    fail: { "replace[node3].leave": failed }
    expect: { exit: 1, never: ["replace[node3].remove"], state: state.swarm.quorum.voters == 3 }

  - name: if the record is not deleted, no machine joins
    fail: { "replace[node3].remove": failed }
    expect: { exit: 1, never: ["replace[node3].join"] }

  - name: a record that is only demoted is reported
    fail: { "replace[node3].remove": half }
    expect: { exit: 1, never: ["replace[node3].join"] }

  - name: a record that was deleted in spite of an error is not needed any more
    fail: { "replace[node3].remove": late_error }
    expect: { exit: 1, state: state.swarm.quorum.voters == 2 }

  - name: if the machine does not join, the swarm keeps two managers
    fail: { "replace[node3].join": failed }
    expect: { exit: 1, state: state.swarm.quorum.voters == 2 }

  - name: a join that continues in the background has an unknown outcome
    fail: { "replace[node3].join": slow }
    expect: { exit: 7 }

  - name: if the machine joins through a wrong address of the leader, the outcome is unknown
    set: { swarm.managers.aaaa1node1aaaaaaaaaaaaaaa.addr: "10.9.9.9:2377" }
    accept: [swarm.held_quorum, swarm.odd_voters]
    fail: { "replace[node3].join": pending }
    expect: { exit: 7 }

  - name: a machine that joins the wrong side of a split brain does not count as a manager
    happen:
      "replace[node3].join":
        swarm.split: true
        swarm.leaders:
          aaaa1node1aaaaaaaaaaaaaaa: { name: node1, named_by: [node1] }
          bbbb2node2bbbbbbbbbbbbbbb: { name: node2, named_by: [node2] }
    fail: { "replace[node3].join": lands_apart }
    expect: { exit: 7 }

  - name: the wait for an old record that stays ready has a time limit
    set:
      swarm.nodes.cccc3node3ccccccccccccccc.state: ready
    fail: { "replace[node3].down": timeout }
    expect: { exit: 1, never: ["replace[node3].remove"] }

  - name: overlay networks that stay split do not stop the run
    attest: [node3]
    happen: { overlay: { swarm.gossip_gap: { from: node1, missing: [node4], is_new: true } } }
    fail: { overlay: timeout }
    expect: { exit: 0, order: [overlay] }

  - name: a service that does not get its tasks does not stop the replacement
    attest: [node3]
    set: { swarm.services.web.running: 3 }
    fail: { services: timeout }
    expect: { exit: 0, order: [services, agreed] }

  - name: a service that has lost tasks during the replacement is reported
    happen: { services: { swarm.services.web.running: 1 } }
    fail: { services: timeout }
    expect:
      exit: 11
      check: result-tasks-back
      fix: { runbook: swarm/repair-services }
      order: [services, agreed]

  - name: a manager that does not agree at the end is reported
    happen: { agreed: swarm.manager_lost=node2 }
    fail: { agreed: timeout }
    expect: { exit: 11, message: the leader does not reach every manager }

  - name: without a lost manager, the run is refused
    world: worlds/healthy.yaml
    attest: []
    expect: { verdict: refused, message: there is nothing to replace }

  - name: a node that is not a manager is refused
    inputs: { managers: [node4] }
    expect: { verdict: refused, message: "Not all of these nodes are managers of the swarm: node4" }

  - name: the leader is refused
    inputs: { managers: [node1] }
    expect: { verdict: refused, message: node1 leads the swarm }

  - name: without a quorum, the run is refused
    world: worlds/lost-quorum.yaml
    attest: []
    expect: { verdict: refused, message: Use swarm/recover-quorum }

  - name: a split brain is refused
    world: worlds/two-leaders.yaml
    attest: []
    expect: { verdict: refused, message: two swarms with one ID have two leaders }

  - name: a second swarm with another ID is refused, because the steps would not know which swarm to
      change
    world: worlds/two-leaders.yaml
    set: { swarm.split: false }
    attest: []
    expect:
      verdict: refused
      message: "These managers belong to different swarms: node1 and node2"

  - name: a new machine does not get the label of a service whose volume it lacks
    set:
      swarm.nodes.cccc3node3ccccccccccccccc.labels: { db: "1", zone: b }
      swarm.services.db: { id: db1, mode: replicated, desired: 1, running: 0, spread: {}, homes: [],
        volumes: [data], local_volume: true, constraints: ["node.labels.db==1"] }
    expect:
      exit: 11
      message: holds back the label db=1
      state: table.concat(keys(state.swarm.nodes[swarm.node_id(state.swarm, "node3")].labels)) == "zone"

  - name: the same holds for a machine that has joined again by hand
    world: worlds/healthy.yaml
    set:
      <<: *rejoined
      swarm.nodes.old1.labels: { rack: r7, db: "1" }
      swarm.services.db: { id: db1, mode: replicated, desired: 1, running: 0, spread: {}, homes: [],
        volumes: [data], local_volume: true, constraints: ["node.labels.db==1"] }
    attest: []
    expect: { exit: 11, state: 'state.swarm.nodes[swarm.node_id(state.swarm, "node1")].labels.db == nil' }

  - name: a standalone container is brought back
    set: &with_proxy
      swarm.engines.node3.standalone:
        containers: [{ name: proxy, has_policy: true, networks: {} }]
    expect: { order: [containers] }

  - name: a standalone container that stays down is named
    set: *with_proxy
    happen: { containers: { swarm.engines.node3.standalone: null } }
    fail: { containers: failed }
    expect: { exit: 11, message: docker start proxy }
