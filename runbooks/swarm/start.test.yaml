# The machines of node2 and node3 run, but their engines do not. The swarm has no quorum.
runbook: swarm/start
world: worlds/lost-quorum.yaml

unreachable:
  "engines: list empty": only if all engines start by themselves just after the plan

cases:
  - name: stopped managers start one after the other, and the quorum returns
    set: &stopped
      swarm.engines.node2.startup: &node2
        root: /var/lib/docker
        role: manager
        node_id: bbbb2node2bbbbbbbbbbbbbbb
        damaged: [worker/tasks.db]
        members:
          aaaa1node1aaaaaaaaaaaaaaa: 10.0.0.1:2377
          bbbb2node2bbbbbbbbbbbbbbb: 10.0.0.2:2377
          cccc3node3ccccccccccccccc: 10.0.0.3:2377
      swarm.engines.node3.startup: &node3 { <<: *node2, node_id: cccc3node3ccccccccccccccc }
    expect:
      verdict: safe
      order: ["engines[node2].start", "engines[node3].start", back]
      state: state.swarm.quorum.answering == 3

  - name: engines that have started without a leader need no repair afterwards
    set:
      <<: *stopped
      swarm.engines.node1.local_state: pending
      swarm.engines.node4.local_state: pending
    expect: { exit: 0, state: state.swarm.engines.node1.local_state == "active" }

  - name: an engine that had a full disk restarts
    set: &was_full
      swarm.engines.node2: { answers: true, local_state: error, control: false, members: {},
        error: no space left on device, startup: { <<: *node2, damaged: [], free_mib: 500 } }
    expect: { order: ["engines[node2].restart"], state: state.swarm.quorum.held }

  - name: a disk that is still full is refused
    set:
      swarm.engines.node2.startup: { <<: *node2, fatal: no space left on device, free_mib: 100 }
    expect: { verdict: refused, check: can-start, message: Free at least 130 MiB }

  - name: machines that are off cannot be started
    expect: { verdict: refused, check: nothing-to-start }

  - name: an attested manager stays off
    set: *stopped
    attest: [node3]
    expect: { order: ["engines[node2].start"], never: ["engines[node3].start"] }

  - name: an attested manager is refused if you name it
    set: *stopped
    attest: [node3]
    inputs: { nodes: [node3] }
    expect: { verdict: refused, check: can-start, message: You have attested }

  - name: a manager that the survivor does not list is refused
    set: { <<: *stopped, swarm.engines.node1.members.cccc3node3ccccccccccccccc: null }
    inputs: { nodes: [node3] }
    expect: { verdict: refused, check: can-start, message: could start a second swarm }

  - name: a copy of another machine is refused
    set: { swarm.engines.node2.startup: *node2, swarm.engines.node3.startup: *node2 }
    inputs: { nodes: [node3] }
    expect: { verdict: refused, check: can-start, message: same node ID }

  - name: a manager that is replaced during the run stays off
    set: *stopped
    happen:
      engines[node2].start: { swarm.engines.node1.members.cccc3node3ccccccccccccccc: null }
    expect: { exit: 1, never: ["engines[node3].start"] }

  - name: locked managers must be unlocked afterwards
    set: { swarm.engines.node2.startup: { <<: *node2, is_locked: true } }
    expect: { exit: 11, fix: { runbook: swarm/unlock } }

  - name: a locked manager loses its damaged file without a restart
    world: worlds/locked.yaml
    set: &locked { swarm.engines.node2.startup: { <<: *node2, is_locked: true } }
    expect:
      order: ["engines[node2].mend"]
      never: ["engines[node2].restart"]
      exit: 11
      fix: { runbook: swarm/unlock }

  - name: a damaged file that cannot be moved stops the run
    world: worlds/locked.yaml
    set: *locked
    fail: { engines.mend: failed }
    expect: { exit: 1, never: [back] }

  - name: a manager that crashes in Raft starts empty, and must then be replaced
    world: worlds/lost-one.yaml
    set: &panic { swarm.engines.node3.startup: { <<: *node3, has_raft_panic: true } }
    expect: { order: ["engines[node3].empty"], exit: 11, fix: { runbook: swarm/replace-manager } }

  - name: without a quorum, a manager that crashes in Raft keeps its swarm folder
    set: *panic
    expect: { order: ["engines[node3].start"], never: ["engines[node3].empty"] }

  - name: a swarm folder that cannot be moved stops the run
    world: worlds/lost-one.yaml
    set: *panic
    fail: { engines.empty: failed }
    expect: { exit: 1, never: [back] }

  - name: a service that lacks tasks afterwards is reported
    world: worlds/lost-one.yaml
    set:
      swarm.engines.node3.startup: *node3
      swarm.services.web.running: 0
      swarm.nodes.dddd4node4ddddddddddddddd.state: unknown
    fail: { settle.nodes: timeout, settle.services: timeout }
    expect: { exit: 11, fix: { runbook: swarm/repair-services } }

  - name: a failed start stops the run
    set: *stopped
    fail: { engines.start: failed }
    expect: { exit: 1, never: [back] }

  - name: a failed restart stops the run
    set: *was_full
    fail: { engines.restart: failed }
    expect: { exit: 1, never: [back] }

  - name: managers that elect no leader are a failure
    set: *stopped
    fail: { back: timeout }
    expect: { exit: 1, never: [settle.nodes] }

  - name: an engine does not start with a log that an interrupted run has edited
    set: &edited { <<: *stopped, swarm.engines.node2.leftovers: { log: unread } }
    expect: { order: ["engines[node2].leftovers", "engines[node2].start", "engines[node3].start"] }

  - name: the engine stays off if its log cannot be put back
    set: *edited
    fail: { engines.leftovers: failed }
    expect: { exit: 1, state: not state.swarm.engines.node2.answers }

  - name: a standalone container is brought back
    set: &with_proxy
      <<: *stopped
      swarm.engines.node2.standalone:
        containers: [{ name: proxy, has_policy: true, networks: {} }]
    expect: { order: [containers] }

  - name: a standalone container that stays down is named
    set: *with_proxy
    happen: { containers: { swarm.engines.node2.standalone: null } }
    fail: { containers: failed }
    expect: { exit: 11, message: docker start proxy }
