# node4 has left the swarm and joined again, so the swarm still has its old record. node5 is a
# worker that does not answer.
runbook: swarm/clean-nodes
world: worlds/healthy.yaml
set: &records
  swarm.nodes.eeee5node4oldeeeeeeeeeeee: { name: node4, host: node4, shared_host: true,
    role: worker, in_raft: false, state: down, availability: active, labels: { zone: b, ssd: "" },
    last_services: [web], addr: 10.0.0.4, ghost: true,
    why: node4 has the node ID dddd4node4ddddddddddddddd now }
  swarm.nodes.ffff6node5fffffffffffffff: { host: node5, role: worker, in_raft: false, state: down,
    availability: active, labels: {}, addr: 10.0.0.5, ghost: false }

unreachable:
  "remove: half": only members of Raft can be demoted

cases:
  - name: only the record whose machine has joined again is deleted
    expect:
      verdict: safe
      order: ["remove[node4]"]
      state:
        - >-
          keys(state.swarm.nodes)[5] == "ffff6node5fffffffffffffff"
          and count(state.swarm.nodes) == 5
        - state.swarm.quorum.voters == 3

  - name: the new node gets the labels that it lacks, and keeps its own
    set: { <<: *records, swarm.nodes.dddd4node4ddddddddddddddd.labels: { zone: c } }
    expect:
      order: ["labels[node4]", "remove[node4]"]
      state:
        - state.swarm.nodes.dddd4node4ddddddddddddddd.labels.zone == "c"
        - state.swarm.nodes.dddd4node4ddddddddddddddd.labels.ssd == ""

  - name: the labels of a named node are given up
    inputs: { nodes: [node4] }
    expect: { exit: 0, never: [labels], order: ["remove[node4]"] }

  - name: if the labels cannot be set, the old record stays
    fail: { labels: failed }
    expect: { exit: 1, never: [remove] }

  - name: the role of a manager that a stopped run has demoted is kept
    world: worlds/healthy.yaml
    set:
      swarm.quorum.voters: 2
      swarm.places:
        node4: { config: c, node_id: dddd4node4ddddddddddddddd, role: manager, labels: {},
          availability: active, is_due: true }
    expect: { verdict: refused, check: nothing-to-delete }

  - name: a join that was interrupted before its labels is completed
    set: &bare
      swarm.nodes.eeee5node4oldeeeeeeeeeeee: null
      swarm.places:
        node4: { config: c, node_id: old, role: worker, labels: { db: "true" },
          availability: pause, is_due: true }
    expect:
      order: ["labels[node4]", "forget[node4]"]
      state:
        - state.swarm.nodes.dddd4node4ddddddddddddddd.labels.db == "true"
        - state.swarm.nodes.dddd4node4ddddddddddddddd.availability == "pause"
        - state.swarm.places == nil

  - { name: a config that stays is reported, set: *bare, fail: { forget: failed },
    expect: { exit: 1 } }

  - name: the record of a machine that can join again stays
    set: &left
      swarm.nodes.dddd4node4ddddddddddddddd.state: down
      swarm.nodes.dddd4node4ddddddddddddddd.ghost: true
      swarm.engines.node4: { answers: true, control: false, local_state: inactive,
        address: 10.0.0.4, host: node4, swarm_dir: empty, members: {} }
    expect: { verdict: refused, fix: { runbook: swarm/reset-node, inputs: { nodes: [node4] } } }

  - { name: the operator can leave this machine out, set: *left, inputs: { nodes: [node4] },
    expect: { exit: 0, order: ["remove[node4]"] } }

  - name: a worker that does not answer needs an attestation
    attest: [node5]
    expect:
      verdict: safe
      order: ["remove[node4]", "remove[node5]"]
      state: count(state.swarm.nodes) == 4

  - name: the input does not replace the attestation
    inputs: { nodes: [node5] }
    expect: { exit: 5, never: ["remove[node5]"] }

  - name: the input does not replace the attestation if another machine answers at the address
    set: { <<: *records, swarm.nodes.eeee5node4oldeeeeeeeeeeee.host: db4 }
    inputs: { nodes: [node4] }
    expect: { exit: 5, never: ["remove[node4]"] }

  - name: the input accepts only nodes with an old record
    inputs: { nodes: [node2, node5, nod6] }
    expect: { verdict: refused, message: "no old record of node2, nod6" }

  - name: the record of an engine with an error stays
    set:
      swarm.engines.node4: { answers: true, control: false, local_state: error,
        error: certificate not valid after, address: 10.0.0.4, host: node4, swarm_dir: present,
        members: {} }
      swarm.nodes.dddd4node4ddddddddddddddd.state: down
    expect: { verdict: refused, message: "could return: node5" }

  - name: a machine with another host name could be another machine behind the same address
    set: { <<: *records, swarm.nodes.eeee5node4oldeeeeeeeeeeee.host: db4 }
    expect: { verdict: refused, message: "These nodes are down, but could return: node4, node5" }

  - name: a node that is ready runs, so its record stays
    set: { <<: *records, swarm.nodes.eeee5node4oldeeeeeeeeeeee.state: ready }
    attest: [node4]
    expect: { verdict: refused, message: "could return: node5" }

  - name: an engine in no swarm may still have its old state if quorate cannot read its folder
    set:
      swarm.nodes.dddd4node4ddddddddddddddd: { name: node4, host: node4, role: worker,
        in_raft: false, state: down, availability: active, labels: {}, addr: 10.0.0.4, ghost: true,
        why: node4 is in no swarm }
      swarm.engines.node4: { answers: true, control: false, local_state: inactive,
        address: 10.0.0.4, host: node4, swarm_dir: unknown, members: {} }
      swarm.services.web.spread: { aaaa1node1aaaaaaaaaaaaaaa: 2, bbbb2node2bbbbbbbbbbbbbbb: 1,
        cccc3node3ccccccccccccccc: 1 }
    expect: { verdict: refused, message: "could return: node4" }

  - name: a lost manager counts for the quorum, so even an attestation does not delete its record
    world: worlds/lost-one.yaml
    set: {}
    attest: [node3]
    expect: { verdict: refused, message: There is no old record to delete }

  - name: if a record cannot be deleted, the run fails
    fail: { "remove[node4]": failed }
    expect: { exit: 1, state: count(state.swarm.nodes) == 6 }

  - name: a record that was deleted in spite of an error is gone
    fail: { "remove[node4]": late_error }
    expect: { exit: 1, state: count(state.swarm.nodes) == 5 }

  - name: without a quorum, the run is refused
    world: worlds/lost-quorum.yaml
    set: {}
    expect: { verdict: refused, message: Use swarm/recover-quorum }

  - name: a split brain is refused
    world: worlds/two-leaders.yaml
    set: {}
    expect: { verdict: refused, message: two swarms with one ID have two leaders }

  - name: a label that waits for a volume is remaining work
    set:
      swarm.services.db: { id: db1, mode: replicated, desired: 1, running: 0, spread: {}, homes: [],
        volumes: [data], local_volume: true, constraints: ["node.labels.db==1"] }
      swarm.places: { node2: { config: place, node_id: old, role: worker, labels: { db: "1" } } }
    expect: { exit: 11, message: holds back the label db=1 }
