# Two of three managers do not answer. node1 is a manager that answers, and node4 is a worker. Some
# cases start from another state.
runbook: swarm/recover-quorum
world: worlds/lost-quorum.yaml
attest: [node2, node3]

unreachable:
  "replace.remove: if false": the list omits the machines that cannot reach the leader
  "autolocked.decrypt: if false": only a resumed run repeats the setup after the force
  "autolocked.rebuild: inactive": the key of the survivor is decrypted

cases:
  # ---- succeeds ----------------------------------------------------------------------------------

  - name: two of three managers are lost, and empty machines replace them
    expect:
      verdict: safe
      plan:
        force: run
        return: skip
        machines: wait
        "replace[node2].leave": skip
        "replace[node3].join": run
        "replace[node4]": absent
      order: [grace, copy, force, found, calm, machines, "replace[node2].remove",
        "replace[node2].join", "replace[node3].remove", "replace[node3].join", agreed]
      state:
        - state.swarm.quorum.held
        - state.swarm.quorum.voters == 3
        - >-
          state.swarm.nodes.bbbb2node2bbbbbbbbbbbbbbb == nil
          and state.swarm.nodes.cccc3node3ccccccccccccccc == nil

  - name: if the missing managers come back in time, no new cluster is forced
    happen:
      grace:
        swarm.quorum: { held: true, voters: 3, needed: 2, answering: 3,
          why: "3 of 3 managers answer, and name the same leader" }
        swarm.leader: aaaa1node1aaaaaaaaaaaaaaa
        swarm.leaders: { aaaa1node1aaaaaaaaaaaaaaa: { name: node1, named_by: [node1] } }
        swarm.engines.node1.leader: aaaa1node1aaaaaaaaaaaaaaa
        swarm.managers.aaaa1node1aaaaaaaaaaaaaaa.reachability: reachable
        swarm.managers.bbbb2node2bbbbbbbbbbbbbbb.reachability: reachable
        swarm.managers.cccc3node3ccccccccccccccc.reachability: reachable
    expect:
      order: [grace, survivor, agreed]
      never: [copy, force, machines, "replace[node2].remove"]

  - name: an old manager that answers leaves and joins again before the records of lost managers are
      removed
    world: worlds/five-lost-three.yaml
    attest: [node3, node4, node5]
    expect:
      order: [force, "return[node2].leave", "return[node2].down", "return[node2].remove",
        "return[node2].join", calm, "replace[node3].remove"]
      state: [ state.swarm.quorum.voters == 5 ]

  - name: with managers=1, an old manager joins as a worker
    world: worlds/five-lost-three.yaml
    attest: [node3, node4, node5]
    inputs: { managers: 1 }
    expect:
      order: ["return[node2].remove", "replace[node3].remove"]
      never: ["replace[node3].join"]
      state:
        - state.swarm.quorum.voters == 1
        - "state.swarm.nodes[state.swarm.engines.node2.node_id].role == 'worker'"

  - name: a manager that has left the swarm joins as a worker, if the number would be even
    set: &left
      swarm.engines.node2: { answers: true, local_state: inactive, control: false,
        address: 10.0.0.2, host: node2, swarm_dir: empty, members: {} }
    attest: [node3]
    inputs: { managers: 1 }
    expect: { exit: 0, state: 'state.swarm.nodes["new-node2"].role == "worker"' }

  - name: with rejoin_as_workers=false, it stays outside, and is not a fault
    set: *left
    attest: [node3]
    inputs: { managers: 1, rejoin_as_workers: false }
    expect: { exit: 0, never: [replace.join], state: state.swarm.places == nil }

  - name: an old manager that is named under join does not join as a worker first
    world: worlds/seven-lost-four.yaml
    attest: [node4, node5, node6, node7]
    inputs: { managers: 1, join: [node2, node3] }
    expect: { never: [return.join], state: [ state.swarm.quorum.voters == 3 ] }

  - name: a worker that has left the swarm is not in the plan, so its machine and its record stay
    happen:
      calm:
        swarm.engines.node4: { answers: true, local_state: inactive, control: false,
          address: 10.0.0.4, host: node4, swarm_dir: empty, members: {} }
        swarm.nodes.dddd4node4ddddddddddddddd: { name: node4, host: node4, role: worker,
          in_raft: false, state: down, ghost: true, labels: { zone: b }, availability: active }
    expect:
      exit: 0
      never: ["replace[node4]"]
      state:
        - state.swarm.quorum.voters == 3
        - state.swarm.nodes.dddd4node4ddddddddddddddd ~= nil

  - name: an older record of the survivor is not in the plan, so it stays
    happen:
      calm:
        swarm.nodes.old1: { name: node1, host: node1, role: manager, in_raft: false, state: down,
          ghost: true, labels: {}, availability: active }
    expect: { never: ["replace[node1]"], state: state.swarm.nodes.old1 ~= nil }

  - name: a former manager that the plan does not name is reported, because it could return
    happen:
      calm:
        swarm.nodes.old9: { host: node9, role: manager, in_raft: false, state: down, ghost: false,
          labels: {}, availability: active }
    expect: { exit: 11, check: no-problem, never: ["replace[node9]"] }

  - name: a record that the plan names by its ID is deleted under its host name
    set: { swarm.managers.cccc3node3ccccccccccccccc.name: null }
    attest: [node2, cccc3node3ccccccccccccccc, lost3]
    inputs: { managers: 1 }
    happen: { calm: { swarm.nodes.cccc3node3ccccccccccccccc.host: lost3 } }
    expect: { order: ["replace[lost3].remove"] }

  - name: a machine that has already left the old swarm does not leave again
    world: worlds/seven-lost-four.yaml
    attest: [node4, node5, node6, node7]
    happen:
      "return[node2].leave":
        swarm.engines.node3: { answers: true, local_state: inactive, control: false,
          address: 10.0.0.3, host: node3, swarm_dir: empty, members: {} }
    expect:
      order: ["return[node2].leave", "return[node3].down"]
      never: ["return[node3].leave"]

  - name: a lost manager that comes back late with its old state leaves first
    happen:
      machines:
        swarm.engines.node2: { answers: true, local_state: active, control: true,
          node_id: bbbb2node2bbbbbbbbbbbbbbb, address: 10.0.0.2, host: node2, swarm_dir: present,
          members: {} }
    expect:
      order: ["replace[node2].leave", "replace[node2].down", "replace[node2].remove",
        "replace[node2].join"]

  - name: a manager whose engine has an error leaves and joins again
    set:
      swarm.engines.node2: { answers: true, local_state: error, error: broken log, control: false,
        address: 10.0.0.2, host: node2, swarm_dir: present, members: {} }
    expect: { exit: 0, order: ["replace[node2].leave", "replace[node2].join"] }

  - name: additional machines join, and machines that are members already are left alone
    set:
      swarm.engines.node2: { answers: true, local_state: inactive, control: false,
        address: 10.0.0.2, host: node2, swarm_dir: empty, members: {} }
      swarm.engines.node4: { answers: true, local_state: inactive, control: false,
        address: 10.0.0.4, host: node4, swarm_dir: empty, members: {} }
    attest: [node3]
    inputs: { managers: 1, join: [node1, node2, node4] }
    expect:
      exit: 0
      order: ["replace[node2].remove", "add[node2]", "add[node4]"]
      never: ["add[node1]"]
      state: [ state.swarm.quorum.voters == 3 ]

  - name: workers are promoted, and managers are left alone
    set:
      swarm.engines.node2: { answers: true, local_state: inactive, control: false,
        address: 10.0.0.2, host: node2, swarm_dir: empty, members: {} }
    attest: [node3]
    inputs: { managers: 1, join: [node2], promote: [node1, node4] }
    expect:
      exit: 0
      order: ["add[node2]", "promote[node4]"]
      never: ["promote[node1]"]
      state: [ state.swarm.quorum.voters == 3 ]

  - name: an additional machine without an engine is refused
    set: { swarm.engines.node4: null }
    inputs: { join: [node4] }
    expect: { verdict: refused, check: join-engines, message: Add the engine of node4 }

  - name: additional machines that make the number of managers even are refused
    set:
      swarm.engines.node4: { answers: true, local_state: inactive, control: false,
        address: 10.0.0.4, host: node4, swarm_dir: empty, members: {} }
    inputs: { managers: 1, join: [node4] }
    expect: { verdict: refused, rule: swarm.odd_voters, message: 2 managers, never: [grace] }

  - name: if the answer to forcing is lost, the state shows the result, and forcing is not repeated
    fail: { force: lost }
    expect: { exit: 0, order: [force, found] }

  - name: the time since the first probe counts towards the short grace
    expect:
      state:
        - swarm.remaining_grace({ quorum = { watched = 12 } }, inputs.grace) == "18s"
        - swarm.remaining_grace({ quorum = { watched = 12 } }, "2m") == "2m"

  - name: with copy_aside=false, the swarm folder is not copied
    inputs: { copy_aside: false }
    expect: { never: [copy], order: [force] }

  # ---- continues ---------------------------------------------------------------------------------

  - name: the run continues if the survivor or the services need longer
    fail: { found: timeout, calm: timeout, services: timeout }
    set:
      swarm.services:
        web: { id: s1websvcs1websvcs1websvcs, mode: replicated, desired: 4, running: 2,
          local_volume: false, constrained: false, force_update: 0, spread: {} }
    expect: { exit: 11, message: web 2/4 }

  - name: if no machine replaces a lost manager, the missing managers are reported
    fail: { machines: timeout }
    expect: { exit: 11, message: 1 of 3 managers, never: ["replace[node2].join"] }

  - name: without machines for the lost managers, the workers are suggested as managers
    world: worlds/five-lost-three.yaml
    attest: [node3, node4, node5]
    inputs: { managers: 3 }
    happen:
      services:
        swarm.engines.node5: { answers: true, local_state: active, control: false, node_id: w5,
          address: 10.0.0.5, host: node5, swarm_dir: present, members: {} }
        swarm.nodes.w5: { name: node5, host: node5, role: worker, in_raft: false, state: ready,
          ghost: false, labels: {}, availability: active }
    fail: { machines: timeout }
    expect: { exit: 11, check: enough-managers, fix: { runbook: swarm/add-managers } }

  # ---- stops -------------------------------------------------------------------------------------

  - name: if the copy fails, no new cluster is forced
    fail: { copy: failed }
    expect: { exit: 1, never: [force] }

  - name: a survivor that is not a manager any more is not forced
    happen: { survivor: { swarm.engines.node1.control: false } }
    expect: { exit: 1, never: [force] }

  - name: if forcing fails, no other machine is changed
    fail: { force: failed }
    expect: { exit: 1, never: [found, "replace[node2].remove"] }

  - name: if the answer to forcing is lost and nothing was forced, forcing is not repeated
    fail: { force: lost-before }
    expect: { exit: 1, message: The state shows that the action did not happen }

  - name: if there are two leaders after forcing, no record is removed
    happen: { one_swarm: { swarm.split: true } }
    expect: { exit: 1, never: ["replace[node2].remove"] }

  - name: the record of an old manager that cannot leave is not removed
    world: worlds/five-lost-three.yaml
    attest: [node3, node4, node5]
    fail: { return.leave: failed }
    expect: { exit: 1, never: ["return[node2].remove"] }

  - name: the record of an old manager that the swarm reports as ready is not removed
    world: worlds/five-lost-three.yaml
    attest: [node3, node4, node5]
    happen: { return.down: { swarm.nodes.bbbb2node2bbbbbbbbbbbbbbb.state: ready } }
    fail: { return.down: timeout }
    expect: { exit: 1, never: ["return[node2].remove"] }

  - name: if the record of an old manager cannot be removed, the manager does not join again
    world: worlds/five-lost-three.yaml
    attest: [node3, node4, node5]
    fail: { return.remove: failed }
    expect: { exit: 1, never: ["return[node2].join"] }

  - name: if an old manager cannot join again, the run stops
    world: worlds/five-lost-three.yaml
    attest: [node3, node4, node5]
    fail: { return.join: failed }
    expect: { exit: 1, never: ["replace[node3].remove"] }

  - name: the record of a late manager that cannot leave is not removed
    happen:
      machines:
        swarm.engines.node2: { answers: true, local_state: active, control: true,
          node_id: bbbb2node2bbbbbbbbbbbbbbb, address: 10.0.0.2, host: node2, swarm_dir: present,
          members: {} }
    fail: { "replace[node2].leave": failed }
    expect: { exit: 1, never: ["replace[node2].remove"] }

  - name: the record of a node that is not down is not removed
    fail: { calm: timeout, "replace[node2].down": timeout }
    expect: { exit: 1, never: ["replace[node2].remove"] }

  - name: if a record cannot be removed, its machine does not join
    fail: { "replace[node2].remove": failed }
    expect: { exit: 1, never: ["replace[node2].join", "replace[node3].remove"] }

  - name: if a machine cannot join, the next record is not removed
    fail: { "replace[node2].join": failed }
    expect: { exit: 1, never: ["replace[node3].remove"] }

  - name: an additional machine that cannot join is reported
    set:
      swarm.engines.node2: { answers: true, local_state: inactive, control: false,
        address: 10.0.0.2, host: node2, swarm_dir: empty, members: {} }
      swarm.engines.node4: { answers: true, local_state: inactive, control: false,
        address: 10.0.0.4, host: node4, swarm_dir: empty, members: {} }
    attest: [node3]
    inputs: { managers: 1, join: [node2, node4] }
    fail: { "add[node4]": failed }
    expect: { exit: 1, order: ["add[node2]"] }

  - name: a worker that cannot be promoted is reported
    set:
      swarm.engines.node2: { answers: true, local_state: inactive, control: false,
        address: 10.0.0.2, host: node2, swarm_dir: empty, members: {} }
    attest: [node3]
    inputs: { managers: 1, join: [node2], promote: [node4] }
    fail: { promote: failed }
    expect: { exit: 1 }

  - name: if forcing does not end, the run stops
    fail: { force: half_way }
    expect: { exit: 7, never: [found, "replace[node2].remove"] }

  - name: if forcing reports an error after it succeeded, no record is removed
    fail: { force: late_error }
    expect: { exit: 1, never: [found, "replace[node2].remove"] }

  - name: if a join continues in the background, the next record is not removed
    fail: { "replace[node2].join": slow }
    expect: { exit: 7, never: ["replace[node3].remove"] }

  - name: if the removal of a record reports an error after it succeeded, the machine does not join
    fail: { "replace[node2].remove": late_error }
    expect: { exit: 1, never: ["replace[node2].join"] }

  - name: if autolock=off was wrong and the engine becomes inactive, the run stops
    set: { swarm.engines.node1.key_locked: null, swarm.cluster.autolock: unknown }
    inputs: { autolock: "off" }
    fail: { force: inactive }
    expect: { exit: 1, never: [found, "replace[node2].remove"] }

  - name: if the removal of an old manager's record reports an error after it succeeded, the manager
      does not join again
    world: worlds/five-lost-three.yaml
    attest: [node3, node4, node5]
    fail: { return.remove: late_error }
    expect: { exit: 1, never: ["return[node2].join"] }

  - name: if the join of an old manager continues in the background, the run stops
    world: worlds/five-lost-three.yaml
    attest: [node3, node4, node5]
    fail: { return.join: slow }
    expect: { exit: 7, never: ["replace[node3].remove"] }

  - name: if the join of an additional machine continues in the background, the run stops
    set:
      swarm.engines.node2: { answers: true, local_state: inactive, control: false,
        address: 10.0.0.2, host: node2, swarm_dir: empty, members: {} }
      swarm.engines.node4: { answers: true, local_state: inactive, control: false,
        address: 10.0.0.4, host: node4, swarm_dir: empty, members: {} }
    attest: [node3]
    inputs: { managers: 1, join: [node2, node4] }
    fail: { "add[node2]": slow }
    expect: { exit: 7, never: ["add[node4]"] }

  - name: a promoted worker that does not become a member of Raft is reported
    set:
      swarm.engines.node2: { answers: true, local_state: inactive, control: false,
        address: 10.0.0.2, host: node2, swarm_dir: empty, members: {} }
    attest: [node3]
    inputs: { managers: 1, join: [node2], promote: [node4] }
    fail: { promote: half }
    expect: { exit: 7, message: promote }

  - name: a promotion that reports an error after it succeeded is reported
    set:
      swarm.engines.node2: { answers: true, local_state: inactive, control: false,
        address: 10.0.0.2, host: node2, swarm_dir: empty, members: {} }
    attest: [node3]
    inputs: { managers: 1, join: [node2], promote: [node4] }
    fail: { promote: late_error }
    expect: { exit: 1, message: promote }

  - name: if the survivor advertises a wrong address, no second manager joins
    set: { swarm.managers.aaaa1node1aaaaaaaaaaaaaaa.addr: "10.9.9.9:2377" }
    expect: { verdict: refused, rule: swarm.held_quorum, never: [grace] }

  - name: if a machine joins through the survivor's wrong address, the outcome is unknown and the
      run stops
    set: { swarm.managers.aaaa1node1aaaaaaaaaaaaaaa.addr: "10.9.9.9:2377" }
    accept: [swarm.held_quorum]
    fail: { "replace[node2].join": pending }
    expect: { exit: 7, never: ["replace[node3].remove"] }

  - name: if an old manager joins again through the survivor's wrong address, the outcome is unknown
    world: worlds/five-lost-three.yaml
    attest: [node3, node4, node5]
    set: { swarm.managers.aaaa1node1aaaaaaaaaaaaaaa.addr: "10.9.9.9:2377" }
    accept: [swarm.held_quorum]
    fail: { return.join: pending }
    expect: { exit: 7, never: [calm] }

  - name: if an additional machine joins through the survivor's wrong address, the outcome is
      unknown
    set:
      swarm.managers.aaaa1node1aaaaaaaaaaaaaaa.addr: "10.9.9.9:2377"
      swarm.engines.node4: { answers: true, local_state: inactive, control: false,
        address: 10.0.0.4, host: node4, swarm_dir: empty, members: {} }
    inputs: { managers: 1, join: [node4] }
    accept: [swarm.held_quorum, swarm.odd_voters]
    fail: { add: pending }
    expect: { exit: 7, never: [promote] }

  - name: a machine that joins the wrong side of a split brain does not count as a manager
    happen:
      "replace[node2].join": &two
        swarm.split: true
        swarm.leaders:
          aaaa1node1aaaaaaaaaaaaaaa: { name: node1, named_by: [node1] }
          cccc3node3ccccccccccccccc: { name: node3, named_by: [node3] }
        swarm.engines.node3:
          answers: true
          local_state: active
          control: true
          node_id: cccc3node3ccccccccccccccc
          address: 10.0.0.3
          host: node3
          leader: cccc3node3ccccccccccccccc
          swarm_dir: present
          members: { cccc3node3ccccccccccccccc: "10.0.0.3:2377" }
    fail: { "replace[node2].join": lands_apart }
    expect: { exit: 7, never: ["replace[node3].remove"] }

  - name: an old manager that joins the wrong side of a split brain does not count as a manager
    world: worlds/five-lost-three.yaml
    attest: [node3, node4, node5]
    happen: { return.join: *two }
    fail: { return.join: lands_apart }
    expect: { exit: 7, never: [calm] }

  - name: an additional machine that joins the wrong side of a split brain does not count as a
      manager
    set:
      swarm.engines.node4: { answers: true, local_state: inactive, control: false,
        address: 10.0.0.4, host: node4, swarm_dir: empty, members: {} }
    inputs: { managers: 1, join: [node4] }
    accept: [swarm.odd_voters]
    happen: { "add[node4]": *two }
    fail: { add: lands_apart }
    expect: { exit: 7, never: [promote] }

  - name: if the swarm has promoted an old manager again before it left, its record is not removed
    world: worlds/five-lost-three.yaml
    attest: [node3, node4, node5]
    happen:
      return.leave: &promoted
        swarm.nodes.bbbb2node2bbbbbbbbbbbbbbb.in_raft: true
        swarm.managers.bbbb2node2bbbbbbbbbbbbbbb:
          name: node2
          host: node2
          addr: "10.0.0.2:2377"
          answers: true
          in_raft: true
          reachability: reachable
          members: [aaaa1node1aaaaaaaaaaaaaaa, bbbb2node2bbbbbbbbbbbbbbb]
        swarm.quorum: { held: true, voters: 2, needed: 2, answering: 2,
          why: 2 of 2 managers answer }
    fail: { return.leave: ghost }
    expect:
      exit: 1
      message: "return[node2].remove"
      never: ["return[node2].join"]
      state: state.swarm.nodes.bbbb2node2bbbbbbbbbbbbbbb ~= nil

  - name: if the swarm has promoted a late manager again before it left, its record is not removed
    happen:
      machines:
        swarm.engines.node2: { answers: true, local_state: active, control: true,
          node_id: bbbb2node2bbbbbbbbbbbbbbb, address: 10.0.0.2, host: node2, swarm_dir: present,
          members: {} }
      "replace[node2].leave": *promoted
    fail: { "replace[node2].leave": ghost }
    expect:
      exit: 1
      message: "replace[node2].remove"
      never: ["replace[node2].join"]
      state: state.swarm.nodes.bbbb2node2bbbbbbbbbbbbbbb ~= nil

  - name: if an old manager is promoted before its record is removed, it is demoted and the record
      stays
    world: worlds/five-lost-three.yaml
    attest: [node3, node4, node5]
    happen: { return.remove: *promoted }
    fail: { return.remove: half }
    expect: { exit: 1, message: its record stays, never: ["return[node2].join"] }

  - name: if a lost manager is promoted before its record is removed, it is demoted and the record
      stays
    happen: { "replace[node2].remove": *promoted }
    fail: { "replace[node2].remove": half }
    expect: { exit: 1, message: its record stays, never: ["replace[node2].join"] }

  # ---- postconditions ----------------------------------------------------------------------------

  - name: an engine that stays pending is reported
    happen: { services: { swarm.engines.node4.local_state: pending } }
    expect: { exit: 11, message: node4 is pending }

  - name: a manager that the leader does not reach is reported
    happen: { agreed: { swarm.managers.aaaa1node1aaaaaaaaaaaaaaa.reachability: unreachable } }
    expect: { exit: 11, message: Not every manager that answers names the same leader }

  - name: if one machine is missing, one manager remains instead of two
    set: &one_missing
      swarm.engines.node2: { answers: true, local_state: inactive, control: false,
        address: 10.0.0.2, host: node2, swarm_dir: empty, members: {} }
    attest: [node3]
    fail: { machines: timeout }
    expect: { exit: 11, order: [force, odd], message: 1 of 3 managers }

  - name: if the second of two managers cannot be demoted, the even number of managers is reported
    set: *one_missing
    attest: [node3]
    fail: { machines: timeout, odd: failed }
    expect: { exit: 11, message: 2 of 3 managers }

  - name: a second manager that is only half demoted is reported
    set: *one_missing
    attest: [node3]
    fail: { machines: timeout, odd: half }
    expect: { exit: 7, message: the node stays a member of Raft }

  - name: a demotion that reports an error but succeeds leaves one manager
    set: *one_missing
    attest: [node3]
    fail: { machines: timeout, odd: late_error }
    expect: { exit: 11, message: 1 of 3 managers }

  # ---- refused -----------------------------------------------------------------------------------

  - name: a missing attestation
    attest: [node2]
    expect: { exit: 5, message: node3, never: [grace] }

  - name: a missing approval
    approve: false
    expect: { exit: 5, never: [force] }

  - name: a swarm with its quorum
    world: worlds/healthy.yaml
    expect: { verdict: refused, message: nothing to recover }

  - name: a swarm that has lost a minority of its managers
    world: worlds/lost-one.yaml
    expect: { verdict: refused, message: Bring node3 back }

  - name: a split brain
    world: worlds/two-leaders.yaml
    expect: { verdict: refused, message: two swarms with one ID }

  - name: no manager answers
    set: { swarm.engines.node1.answers: false, swarm.engines.node1.control: false }
    expect:
      verdict: refused
      message: A new cluster can be forced only on a manager that answers

  - name: managers that answer, but cannot reach each other
    set:
      swarm.engines.node2:
        answers: true
        local_state: active
        control: true
        node_id: bbbb2node2bbbbbbbbbbbbbbb
        address: 10.0.0.2
        host: node2
        swarm_dir: present
        members: { aaaa1node1aaaaaaaaaaaaaaa: "10.0.0.1:2377",
          bbbb2node2bbbbbbbbbbbbbbb: "10.0.0.2:2377", cccc3node3ccccccccccccccc: "10.0.0.3:2377" }
      swarm.managers.bbbb2node2bbbbbbbbbbbbbbb.answers: true
    expect:
      verdict: refused
      message: Repair the network between node1 (10.0.0.1:2377) and node2 (10.0.0.2:2377)

  - name: managers whose state cannot be read
    set: { swarm.quorum.held: { $unobserved: "node1: GET /nodes answered 403: forbidden" } }
    expect: { verdict: refused, message: cannot determine the state of the quorum }

  - name: an autolocked swarm
    set: { swarm.engines.node1.key_locked: true }
    expect: { verdict: refused, message: Unlock a majority }

  - name: a swarm whose autolock setting is unknown
    set: { swarm.engines.node1.key_locked: null, swarm.cluster.autolock: unknown }
    expect: { verdict: refused, message: "--input autolock=off" }

  - name: an even number of managers
    inputs: { managers: 2 }
    expect: { verdict: refused, message: tolerates no more failures }

  # ---- autolock ----------------------------------------------------------------------------------

  - name: with the unlock key, a locked survivor is forced, and its key is encrypted again
    world: worlds/locked-survivor.yaml
    inputs: &key { key_file: unlock-key }
    expect:
      verdict: safe
      order: [copy, autolocked.decrypt, autolocked.rebuild, autolocked.encrypt]
      never: [grace, force]
      state: state.swarm.quorum.voters == 3 and not state.swarm.engines.node1.key_decrypted

  - name: an autolocked survivor that has not restarted first waits for the other managers
    set: { swarm.cluster.autolock: "on", swarm.engines.node1.key_locked: true }
    inputs: *key
    expect: { verdict: safe, order: [grace, autolocked.decrypt, autolocked.rebuild] }

  - name: without the unlock key, the refusal names the input
    world: worlds/locked-survivor.yaml
    expect: { verdict: refused, check: autolock-on, message: key_file=FILE }

  - name: the unlock key is useless if quorate cannot read the survivor's files
    world: worlds/locked-survivor.yaml
    inputs: *key
    set: { swarm.engines.node1.swarm_dir: unknown }
    expect: { verdict: refused, check: key-readable }

  - name: locked managers that are enough for a quorum are not forced
    world: worlds/locked.yaml
    inputs: *key
    attest: []
    expect: { verdict: refused, check: no-quorum }

  - name: a second locked manager of five needs no attestation, and joins again
    world: worlds/locked-survivor.yaml
    inputs: { key_file: unlock-key, managers: 3, survivor: node1 }
    attest: [node3, dddd4, eeee5]
    set:
      swarm.quorum.voters: 5
      swarm.quorum.needed: 3
      swarm.engines.node2: { answers: true, local_state: locked, control: false, host: node2,
        stored_id: bbbb2node2bbbbbbbbbbbbbbb, address: 10.0.0.2, swarm_dir: present, members: {} }
      swarm.managers.dddd4: &absent
        { addr: "10.0.0.4:2377", answers: false, in_raft: true, reachability: unknown, members: [] }
      swarm.managers.eeee5: *absent
    expect:
      order: [autolocked.rebuild, "replace[node2].leave", "replace[node2].join"]
      state: swarm.is_working_manager(state.swarm, "node2")

  - name: a locked manager that has joined again needs no attestation for its old node ID
    world: worlds/locked-survivor.yaml
    inputs: &first { key_file: unlock-key, survivor: node1 }
    attest: [node3]
    set: &joined_again
      swarm.quorum.voters: 4
      swarm.quorum.needed: 3
      swarm.engines.node2: { answers: true, local_state: locked, control: false, host: node2,
        stored_id: dddd2, address: 10.0.0.2, swarm_dir: present, members: {} }
      swarm.managers.dddd2: { <<: *absent, name: node2, addr: "10.0.0.2:2377" }
    expect: { exit: 0, state: 'swarm.is_working_manager(state.swarm, "node2")' }

  - name: a locked manager needs an attestation if quorate cannot read its node ID
    world: worlds/locked-survivor.yaml
    inputs: *first
    attest: [node3]
    set: { <<: *joined_again, swarm.engines.node2.stored_id: null }
    expect: { exit: 5, message: node2, never: [autolocked.decrypt] }

  - name: a locked manager with another address in its files does not replace the old member
    world: worlds/locked-survivor.yaml
    inputs: *first
    attest: [node3]
    set: { <<: *joined_again, swarm.engines.node2.address: 10.0.0.9 }
    expect: { exit: 5, message: node2, never: [autolocked.decrypt] }

  - name: if the restart fails, the key is encrypted again, and nothing is forced
    world: worlds/locked-survivor.yaml
    inputs: *key
    fail: { autolocked.decrypt: failed }
    expect: { exit: 1, order: [autolocked.encrypt], never: [autolocked.rebuild] }

  - name: if forcing fails, the survivor is locked again
    world: worlds/locked-survivor.yaml
    inputs: *key
    fail: { autolocked.rebuild: failed }
    expect: { exit: 1, state: state.swarm.engines.node1.local_state == "locked" }

  - name: if forcing does not finish, the survivor is locked again
    world: worlds/locked-survivor.yaml
    inputs: *key
    fail: { autolocked.rebuild: half_way }
    expect: { exit: 7, order: [autolocked.encrypt], never: [found] }

  - name: if forcing reports an error after it succeeded, the key is encrypted
    world: worlds/locked-survivor.yaml
    inputs: *key
    fail: { autolocked.rebuild: late_error }
    expect: { exit: 1, state: not state.swarm.engines.node1.key_decrypted }

  - name: if the key cannot be encrypted, no machine joins
    world: worlds/locked-survivor.yaml
    inputs: *key
    fail: { autolocked.encrypt: failed }
    expect: { exit: 1, never: [found] }

  - name: if the swarm has another unlock key afterwards, the run fails before a machine joins
    world: worlds/locked-survivor.yaml
    inputs: *key
    fail: { key: failed }
    expect: { exit: 1, order: [autolocked.encrypt], never: [found] }

  - name: an only manager elects itself after the restart, so it is not forced
    world: worlds/locked-survivor.yaml
    inputs: *key
    attest: []
    set:
      swarm.managers.bbbb2node2bbbbbbbbbbbbbbb: null
      swarm.managers.cccc3node3ccccccccccccccc: null
      swarm.quorum.voters: 1
      swarm.quorum.needed: 1
    expect: { order: [autolocked.decrypt, autolocked.encrypt], never: [autolocked.rebuild, force] }

  # ---- addresses ---------------------------------------------------------------------------------

  - name: a survivor with a new address is first recovered alone
    set: &moved { swarm.engines.node1.machine: { addresses: [10.0.1.1], routes: {} } }
    expect: { verdict: refused, check: own-address, message: has the address 10.0.1.1 now }

  - name: a survivor with a new address is forced at this address
    set: *moved
    inputs: { managers: 1, rejoin_as_workers: false }
    expect: { verdict: safe, state: state.swarm.engines.node1.address == "10.0.1.1" }

  - name: a survivor that sends from another address is not forced
    set:
      swarm.engines.node1.machine:
        { addresses: [10.0.0.21, 10.0.0.1], routes: { 10.0.0.4: { source: 10.0.0.21 } } }
    expect: { verdict: refused, message: "from 10.0.0.21, not from 10.0.0.1" }

  - name: a machine does not join with an address that it lacks
    set:
      swarm.engines.node2: { answers: true, local_state: inactive, control: false, members: {},
        swarm_dir: empty, address: 10.0.0.2, site_address: 10.0.0.2,
        machine: { addresses: [10.0.0.22], routes: {} } }
    attest: [node3]
    expect: { verdict: refused, message: "write `address: 10.0.0.22` for node2" }

  - name: a stopped manager that still has its state is only a warning
    set:
      swarm.engines.node2.startup: { root: /var/lib/docker, role: manager, damaged: [], members: {},
        node_id: bbbb2node2bbbbbbbbbbbbbbb }
    expect: { verdict: safe }

  - name: a full machine does not delay the force, and joins when it has space
    set: &full
      swarm.engines.node2: { answers: true, local_state: inactive, control: false, members: {},
        swarm_dir: empty, address: 10.0.0.2, disk_low_mib: 20 }
    attest: [node3]
    expect: { order: [force, "replace[node2].space", "replace[node2].join"] }

  - name: a machine that stays full does not join
    set: *full
    attest: [node3]
    fail: { replace.space: timeout }
    expect: { exit: 1, never: ["replace[node2].join"], state: state.swarm.quorum.held }

  - name: an old manager with a full disk leaves when it has space
    world: worlds/five-lost-three.yaml
    attest: [node3, node4, node5]
    set: { swarm.engines.node2.disk_low_mib: 0 }
    expect: { order: [force, "return[node2].space", "return[node2].leave"] }

  - name: an old manager that stays full keeps its state
    world: worlds/five-lost-three.yaml
    attest: [node3, node4, node5]
    set: { swarm.engines.node2.disk_low_mib: 0 }
    fail: { return.space: timeout }
    expect: { exit: 1, never: ["return[node2].leave"] }

  - name: overlay networks that stay split are reported
    happen: { overlay: { swarm.gossip_gap: { from: node1, missing: [node4], is_new: true } } }
    fail: { overlay: timeout }
    expect: { exit: 11, check: overlay, message: port 7946 }

  - name: the survivor with the newest Raft log is forced
    world: worlds/five-lost-three.yaml
    attest: [node3, node4, node5]
    set: &newer
      swarm.engines.node1.raft_log:
        { term: 2, index: 40, missed: "1 entry of node2: create config a" }
      swarm.engines.node2.raft_log: { term: 2, index: 41 }
    expect: { order: [force, "return[node1].leave"] }

  - name: a full disk under the newest Raft log is named, with the loss of the next survivor
    world: worlds/five-lost-three.yaml
    attest: [node3, node4, node5]
    set: { <<: *newer, swarm.engines.node2.disk_low_mib: 3 }
    expect: { verdict: refused, message: Free 130 MiB, check: newest-log }

  - name: an old manager that cannot reach the survivor leaves, keeps its record, and does not join
    world: worlds/five-lost-three.yaml
    attest: [node3, node4, node5]
    set: { swarm.engines.node2.reach: { node1: { is_blocked: true, others: {} } } }
    expect:
      exit: 11
      check: reachable
      order: [force, "return[node2].leave"]
      never: ["return[node2].remove", "return[node2].join", "replace[node2].remove"]

  - name: a label that waits for a volume is remaining work
    set:
      swarm.services.db: { id: db1, mode: replicated, desired: 1, running: 0, spread: {}, homes: [],
        volumes: [data], local_volume: true, constraints: ["node.labels.db==1"] }
      swarm.places: { node3: { config: place, node_id: old, role: worker, labels: { db: "1" } } }
    expect: { exit: 11, message: holds back the label db=1 }

  - name: if no election can succeed, the records go without a wait
    set: &wiped
      swarm.quorum.wiped: [bbbb2node2bbbbbbbbbbbbbbb, cccc3node3ccccccccccccccc]
      swarm.engines.node2: { answers: true, local_state: inactive, control: false, swarm_dir: empty,
        address: 10.0.0.2, members: {} }
      swarm.engines.node3: { answers: true, local_state: inactive, control: false, swarm_dir: empty,
        address: 10.0.0.3, members: {} }
    attest: []
    expect:
      verdict: safe
      never: [grace, found, calm]
      order: [force, "replace[node2].remove", "replace[node3].join", workers]

  - name: a worker that stays away then does not stop the run
    set: *wiped
    attest: []
    fail: { workers: timeout }
    expect: { state: state.swarm.quorum.voters == 3 }

  - name: a standalone container is brought back
    set: &with_proxy
      swarm.engines.node1.standalone:
        containers: [{ name: proxy, has_policy: true, networks: {} }]
    expect: { order: [force, own_containers, machines] }

  - name: a container of another machine is brought back at the end
    set: &proxy_on_worker
      swarm.engines.node4.standalone:
        containers: [{ name: proxy, has_policy: true, networks: {} }]
    expect: { order: [agreed, containers] }

  - name: a container of another machine that stays down is named
    set: *proxy_on_worker
    happen: { containers: { swarm.engines.node4.standalone: null } }
    fail: { containers: failed }
    expect: { exit: 11, message: docker start proxy }

  - name: a standalone container that stays down is named
    set: *with_proxy
    happen: { own_containers: { swarm.engines.node1.standalone: null } }
    fail: { own_containers: failed }
    expect: { exit: 11, message: docker start proxy }
