# A new cluster was forced on node1. node2 and node3 still run the old swarm, which also has the
# worker node4. Both swarms run the service web.
runbook: swarm/merge
world: worlds/two-leaders.yaml
inputs: { keep: node1 }

unreachable:
  "move.join: lands_apart": >-
    the step names the manager to join through, so the machine cannot join the other swarm
  "last.join: lands_apart": only one swarm is left
  "last.leave: ghost": no other member of its swarm is left that could still count it

cases:
  - name: all machines of the other swarm join the swarm to keep, workers first and the old leader
      last
    set:
      swarm.nodes.cccc3node3ccccccccccccccc.labels: { zone: b }
      swarm.nodes.dddd4node4ddddddddddddddd.availability: drain
    expect:
      verdict: safe
      order: [compare, "forget[node1]", "move[node4].leave", "move[node4].join",
        "move[node3].leave", "move[node3].join", "last[node2].leave", "last[node2].join"]
      state:
        - >-
          state.swarm.others == nil and not state.swarm.split
          and swarm.leader_name(state.swarm) == "node1"
        - >-
          state.swarm.quorum.voters == 3 and state.swarm.quorum.answering == 3
          and count(state.swarm.nodes) == 4
        - state.swarm.nodes[swarm.node_id(state.swarm, "node3")].labels.zone == "b"
        - state.swarm.nodes[swarm.node_id(state.swarm, "node4")].availability == "drain"

  - name: a single machine joins the larger swarm, and its old record is removed there
    inputs: { keep: node3 }
    expect:
      verdict: safe
      order: ["last[node1].leave", "last[node1].remove[node1]", "last[node1].join"]
      never: ["forget[node1]"]
      state: >-
        state.swarm.others == nil and state.swarm.quorum.voters == 3
        and count(state.swarm.nodes) == 4

  - name: if both swarms have services, a person has to choose
    inputs: {}
    expect: { verdict: refused, message: "quorate plan swarm/merge --input keep=node2" }

  - name: the swarm of old managers that have started again is not kept by mistake
    inputs: { keep: node2 }
    set: &restarted
      swarm.engines.node1.started: 1000
      swarm.engines.node2.started: 5000
      swarm.engines.node3.started: 6000
    expect:
      verdict: refused
      check: keeps-recovered
      fix: { runbook: swarm/merge, inputs: { keep: node1 } }

  - name: the old swarm can be kept on purpose
    inputs: { keep: node2, discard_recovered: true }
    set: *restarted
    expect: { verdict: safe, order: ["last[node1].leave", "last[node1].join"] }

  - name: a majority that kept running while the other swarm was forced can be kept
    inputs: { keep: node2 }
    set: { <<: *restarted, swarm.engines.node2.started: 500 }
    expect: { verdict: safe }

  - name: a task with a local volume that only the recovered swarm runs does not prevent the merge
    set:
      <<: *restarted
      swarm.services.db: { id: db, mode: replicated, desired: 1, running: 0, local_volume: true,
        spread: {} }
      swarm.others.aaaa1node1aaaaaaaaaaaaaaa.services.db:
        id: db
        mode: replicated
        desired: 1
        running: 1
        local_volume: true
        spread: { aaaa1node1aaaaaaaaaaaaaaa: 1 }
    expect: { verdict: safe }

  - name: if only one swarm has services, it is kept by default
    inputs: {}
    set: { swarm.others.aaaa1node1aaaaaaaaaaaaaaa.services: {} }
    expect:
      order: ["last[node1].leave", "last[node1].join"]
      state: swarm.leader_name(state.swarm) == "node2"

  - name: one swarm is refused
    world: worlds/healthy.yaml
    expect: { verdict: refused, message: there is nothing to merge }

  - name: a worker does not stand for a swarm
    inputs: { keep: node4 }
    expect: { verdict: refused, message: "Name a manager of the swarm to keep: --input keep=node2" }

  - name: a third swarm is refused
    set:
      swarm.engines.node3.leader: cccc3node3ccccccccccccccc
      swarm.others.cccc3node3ccccccccccccccc:
        cluster: { id: w0rldw0rldw0rldw0rldw0rld }
        quorum: { held: true, voters: 1, needed: 1, answering: 1 }
        managers: {}
        nodes: {}
        services: {}
    expect: { verdict: refused, message: quorate found 3 swarms }

  - name: a worker that both swarms report as ready is not moved on a guess
    set: { swarm.others.aaaa1node1aaaaaaaaaaaaaaa.nodes.dddd4node4ddddddddddddddd.state: ready }
    expect: { verdict: refused, message: quorate does not know which swarm node4 is in }

  - name: a machine of the other swarm that quorate cannot reach is not left behind
    set: { swarm.engines.node3: { answers: false, control: false, why: timeout, members: {} } }
    expect:
      verdict: refused
      message: "node3 is in the swarm to discard, but quorate cannot reach its engine"

  - name: if the swarms have changed since the plan, no machine leaves
    fail: { compare: failed }
    expect: { exit: 1, never: ["forget[node1]"] }

  - name: if the record of a lost manager stays, no machine leaves, because the other swarm could
      lose its quorum
    fail: { "forget[node1]": failed }
    expect: { exit: 1, never: ["move[node4].leave"] }

  - name: a lost manager that is only demoted is reported
    fail: { "forget[node1]": half }
    expect: { exit: 1, never: ["move[node4].leave"] }

  - name: a record that was deleted in spite of an error is reported
    fail: { "forget[node1]": late_error }
    expect: { exit: 1, never: ["move[node4].leave"] }

  - name: if a machine does not leave, the last machine keeps the state of the other swarm
    fail: { "move[node3].leave": failed }
    expect: { exit: 1, never: ["last[node2].leave"] }

  - name: if a manager leaves without being demoted, the other swarm loses its quorum, and its last
      machine keeps the state
    fail: { "move[node3].leave": ghost }
    expect:
      exit: 11
      never: ["last[node2].leave"]
      message: "These machines are not in the swarm of node1: node2"
      fix: { runbook: swarm/reset-node, inputs: { nodes: [node2] } }
      state: state.swarm.quorum.held

  - name: if an old record stays in the swarm to keep, its machine does not join
    fail: { "move[node4].remove[node4]": failed }
    expect: { exit: 1, never: ["move[node4].join"] }

  - name: an old record that was deleted in spite of an error is reported
    fail: { "move[node4].remove[node4]": late_error }
    expect: { exit: 1, never: ["move[node4].join"] }

  - name: if a machine does not join, the last machine keeps the state of the other swarm
    fail: { "move[node3].join": failed }
    expect: { exit: 1, never: ["last[node2].leave"] }

  - name: a join that continues in the background has an unknown outcome
    fail: { "move[node3].join": slow }
    expect: { exit: 7, never: ["last[node2].leave"] }

  - name: without the approval, the last machine stays
    approve: false
    expect: { exit: 5, never: ["last[node2].leave"] }

  - name: if the last machine does not leave, there are still two swarms
    fail: { "last[node2].leave": failed }
    expect: { exit: 1, state: count(state.swarm.others) == 1 }

  - name: if the old record of the last machine stays, the machine does not join
    inputs: { keep: node2 }
    fail: { "last[node1].remove[node1]": failed }
    expect: { exit: 1, never: ["last[node1].join"] }

  - name: an old record that is only demoted is reported
    inputs: { keep: node2 }
    fail: { "last[node1].remove[node1]": half }
    expect: { exit: 1, never: ["last[node1].join"] }

  - name: an old record of the last machine that was deleted in spite of an error is reported
    inputs: { keep: node2 }
    fail: { "last[node1].remove[node1]": late_error }
    expect: { exit: 1, never: ["last[node1].join"] }

  - name: if the last machine does not join, the swarm keeps its managers
    inputs: { keep: node2 }
    fail: { "last[node1].join": failed }
    expect: { exit: 1, state: state.swarm.quorum.voters == 2 }

  - name: a join of the last machine that continues in the background has an unknown outcome
    inputs: { keep: node2 }
    fail: { "last[node1].join": slow }
    expect: { exit: 7 }

  - name: if the swarm to keep advertises a wrong address of its leader, the outcome of a join is
      unknown
    set:
      swarm.others.aaaa1node1aaaaaaaaaaaaaaa.managers.aaaa1node1aaaaaaaaaaaaaaa.addr: >-
        10.9.9.9:2377
    accept: [swarm.held_quorum, swarm.odd_voters]
    fail: { "move[node3].join": pending }
    expect: { exit: 7, never: ["last[node2].leave"] }

  - name: the last machine can also join through a wrong address
    inputs: { keep: node2 }
    set: { swarm.managers.bbbb2node2bbbbbbbbbbbbbbb.addr: "10.9.9.9:2377" }
    accept: [swarm.held_quorum, swarm.odd_voters]
    fail: { "last[node1].join": pending }
    expect: { exit: 7 }

  - name: overlay networks that stay split are reported
    inputs: { keep: node2 }
    happen: { overlay: { swarm.gossip_gap: { from: node1, missing: [node4], is_new: true } } }
    fail: { overlay: timeout }
    expect: { exit: 11, check: overlay, message: port 7946 }

  - name: split overlay networks of the discarded swarm do not count
    set: { swarm.gossip_gap: { from: node2, missing: [node4] } }
    expect: { exit: 0, state: state.swarm.gossip_gap == nil }

  - name: split overlay networks of the swarm to keep count, also if it is the smaller swarm
    set:
      swarm.others.aaaa1node1aaaaaaaaaaaaaaa.gossip_gap:
        { from: node1, missing: [node4], is_outside: true }
    fail: { overlay: timeout }
    expect: { exit: 11, check: overlay, message: node1 has left the gossip }

  - name: services that lack tasks at the end are reported
    inputs: { keep: node2 }
    set: { swarm.services.web.running: 3 }
    fail: { services: timeout }
    expect: { exit: 11, message: "Services with too few running tasks: web 3/4" }

  - name: the lost managers of the swarm to keep are replaced one at a time, and a service that
      exists only in the other swarm is lost
    world: &five worlds/two-leaders-five.yaml
    expect:
      verdict: safe
      order: ["move[node5].leave", "move[node5].remove[node5]", "move[node5].join",
        "last[node4].leave", "last[node4].remove[node4]", "last[node4].join"]
      never: ["forget[node1]"]
      state: >-
        state.swarm.quorum.voters == 5 and state.swarm.quorum.answering == 5
        and count(state.swarm.services) == 1

  - name: an old record that is only demoted is reported before its machine joins
    world: *five
    fail: { "move[node5].remove[node5]": half }
    expect: { exit: 1, never: ["move[node5].join"] }

  - name: a lost manager of the other swarm could return and continue it, so it needs an attestation
    world: *five
    inputs: { keep: node4 }
    set: &lost
      swarm.engines.node5: { answers: false, control: false, why: timeout, members: {} }
      swarm.leaders.dddd4node4ddddddddddddddd.named_by: [node4]
      swarm.engines.node4.members: { dddd4node4ddddddddddddddd: "10.0.0.4:2377" }
      swarm.managers.eeee5node5eeeeeeeeeeeeeee.answers: false
      swarm.others.dddd4node4ddddddddddddddd.quorum: { held: true, voters: 1, needed: 1,
        answering: 1 }
      swarm.others.dddd4node4ddddddddddddddd.nodes:
        dddd4node4ddddddddddddddd: { name: node4, host: node4, role: manager, in_raft: true,
          state: ready, availability: active, labels: {}, addr: 10.0.0.4, ghost: false }
      swarm.others.dddd4node4ddddddddddddddd.managers:
        dddd4node4ddddddddddddddd: { name: node4, host: node4, addr: "10.0.0.4:2377", answers: true,
          in_raft: true, reachability: reachable, members: [] }
    expect: { exit: 5, never: ["forget[node5]", "move[node2].leave"] }

  - name: with the attestation, all machines that answer are moved, and the last one joins as a
      worker
    world: *five
    inputs: { keep: node4 }
    set: *lost
    attest: [node5]
    expect:
      order: ["forget[node5]", "move[node2].join", "move[node3].join", "last[node1].join"]
      state: state.swarm.quorum.voters == 3 and count(state.swarm.nodes) == 4

  - name: two swarms with different IDs are merged in the same way
    set:
      swarm.split: false
      swarm.engines.node1.cluster_id: an0theran0theran0theran0t
      swarm.others.aaaa1node1aaaaaaaaaaaaaaa.cluster.id: an0theran0theran0theran0t
    expect:
      order: ["move[node4].join", "move[node3].join", "last[node2].join"]
      state: >-
        state.swarm.quorum.voters == 3 and state.swarm.cluster.id == "an0theran0theran0theran0t"

  - name: if the swarm to keep loses its quorum, the last machine of the other swarm stays
    happen: { "last[node2].leave": swarm.manager_lost=node3 }
    expect: { exit: 1, state: "state.swarm.engines.node2.local_state == 'active'" }

  - name: a label that waits for a volume is remaining work
    happen:
      agreed:
        swarm.services.db: { id: db1, mode: replicated, desired: 1, running: 0, spread: {}, homes: [],
          volumes: [data], local_volume: true, constraints: ["node.labels.db==1"] }
        swarm.places: { node1: { config: place, node_id: old, role: worker, labels: { db: "1" } } }
    expect: { exit: 11, message: holds back the label db=1 }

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
