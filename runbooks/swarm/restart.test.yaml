# A reload of the firewall has removed Docker's rules on the leader, another manager and the worker.
runbook: swarm/restart
world: worlds/healthy.yaml
set:
  swarm.engines.node1.machine: &machine { addresses: [], routes: {} }
  swarm.engines.node2.machine: *machine
  swarm.engines.node4.machine: *machine
  swarm.engines.node1.firewall: &lost { missing: [the chain DOCKER of the table nat] }
  swarm.engines.node2.firewall: *lost
  swarm.engines.node4.firewall: { dead_ports: [80/tcp of web] }

unreachable:
  "engines: list empty": a precondition needs an engine

cases:
  - name: the worker restarts first, and the leader last
    expect:
      verdict: safe
      order:
        - engines[node4].restart
        - engines[node4].rules
        - engines[node2].restart
        - engines[node2].tasks
        - engines[node1].restart
      state: count(swarm.engines_to_restart(state.swarm)) == 0

  - name: a network that is split although the ports are open works again
    set:
      swarm.overlay_traffic: { working: 2, untested: [],
        broken: [{ network: ingress, nodes: [node1, node2], has_open_ports: true }] }
    expect: { exit: 0 }

  - name: an engine that has left the swarm can restart, for example to drop an old network
    inputs: { nodes: [node4] }
    set:
      swarm.nodes.dddd4node4ddddddddddddddd: null
      swarm.engines.node1.firewall: null
      swarm.engines.node2.firewall: null
      swarm.engines.node4: { answers: true, control: false, local_state: inactive, members: {},
        swarm_dir: empty, address: 10.0.0.4, machine: *machine }
    expect: { exit: 0, order: ["engines[node4].restart"] }

  - name: without an approval, no engine restarts
    approve: false
    expect: { exit: 5, never: ["engines[node4].restart"] }

  - name: if tasks do not come back, no further engine restarts
    happen: { "engines[node4].tasks": { swarm.services.web.running: 3 } }
    expect: { exit: 1, never: ["engines[node2].restart"] }

  - name: if the rules do not come back, no further engine restarts
    happen: { "engines[node4].rules": { swarm.engines.node4.firewall: *lost } }
    expect: { exit: 1, never: ["engines[node2].restart"] }

  - name: a manager does not restart while the quorum needs it, and another one is missing
    set: &missing { swarm.managers.cccc3node3ccccccccccccccc.reachability: unreachable,
                    swarm.quorum.answering: 2 }
    expect: { verdict: refused, message: "Without node1, the swarm would lose its quorum" }

  - name: a manager that fails during the run stops the restarts of the others
    happen: { "engines[node4].rules": *missing }
    expect: { exit: 1, never: ["engines[node2].restart"] }

  - name: a service must not leave its volume
    set: &movable
      swarm.services.web.movable_volumes:
        { names: [data], nodes: [node4], can_move: true, constraint: node.hostname==node4 }
    expect:
      verdict: refused
      message: docker service update --constraint-add node.hostname==node4 web

  - name: without the list of services, no engine restarts
    set: { swarm.services: { $unobserved: the answer is too large } }
    expect: { verdict: refused, message: quorate cannot read the services (the answer is too large) }

  - name: a cache may leave its volume
    set: *movable
    inputs: { may_move: [web] }
    expect: { exit: 0 }

  - name: an engine that would not start again does not stop
    set: { swarm.engines.node2.live_restore: /etc/docker/daemon.json }
    expect: { verdict: refused, message: Remove live-restore }

  - name: an engine without a shell is refused
    inputs: { nodes: [node3] }
    expect: { verdict: refused, message: needs a root shell }

  - name: without a fault, the engines must be named
    set: { swarm.engines.node1.firewall: {}, swarm.engines.node2.firewall: {},
           swarm.engines.node4.firewall: {} }
    expect: { verdict: refused, message: name them }

  - name: the only manager restarts
    world: worlds/one-manager.yaml
    set: { swarm.engines.node1.machine: *machine, swarm.engines.node1.firewall: *lost }
    expect: { exit: 0, order: ["engines[node1].restart"] }

  - name: the only manager of an autolocked swarm needs the key
    world: worlds/one-manager.yaml
    set: { swarm.engines.node1.machine: *machine, swarm.cluster.autolock: "on" }
    inputs: { nodes: [node1] }
    expect: { verdict: refused, message: The swarm is autolocked }

  - name: an engine that hangs restarts without a quorum
    world: worlds/lost-quorum.yaml
    set: { swarm.engines.node2.hangs: true, swarm.engines.node2.refuses: true }
    inputs: { nodes: [node2] }
    expect: { exit: 0, state: state.swarm.quorum.held }

  - name: a manager that hangs, and whose vote the quorum needs, needs the unlock key
    set: { <<: *missing, swarm.engines.node2.answers: false, swarm.engines.node2.hangs: true,
           swarm.cluster.autolock: "on" }
    inputs: { nodes: [node2] }
    expect: { verdict: refused, message: The swarm is autolocked }

  - name: a manager that stays locked is not back
    inputs: { nodes: [node2] }
    happen: { "engines[node2].back": { swarm.engines.node2.local_state: locked } }
    fail: { "engines[node2].back": timeout }
    expect: { exit: 1 }

  - name: an engine that answers does not restart without a quorum
    world: worlds/lost-quorum.yaml
    set: { swarm.engines.node1.machine: *machine }
    inputs: { nodes: [node1] }
    expect: { verdict: refused, message: Use swarm/recover-quorum }

  - name: if the quorum needs more than the engine that hangs, the run names the next repair
    world: worlds/lost-quorum.yaml
    set: { swarm.engines.node4: { answers: false, control: false, hangs: true, refuses: true,
                                  why: it hangs, members: {} } }
    inputs: { nodes: [node4] }
    expect: { exit: 11, message: swarm/recover-quorum }

  - name: if a restart fails, no further engine restarts
    fail: { "engines[node4].restart": failed }
    expect: { exit: 1, never: ["engines[node2].restart"] }

  - name: if a node does not come back, no further engine restarts
    happen: { "engines[node4].back": { swarm.engines.node4.local_state: pending } }
    fail: { "engines[node4].back": timeout }
    expect: { exit: 1, never: ["engines[node2].restart"] }

  - name: overlay networks that stay split are named at the end
    happen: { settle.overlay: { swarm.gossip_gap: { from: node1, missing: [node3] } } }
    expect: { exit: 11, message: node1 has no contact with node3 }

  - name: other nodes and services that do not settle do not fail the run
    set: { swarm.nodes.cccc3node3ccccccccccccccc.state: unknown, swarm.services.web.running: 3 }
    fail: { settle.nodes: timeout, settle.services: timeout }
    expect: { exit: 0, order: [settle.overlay] }

  - name: a split brain is refused
    world: worlds/two-leaders.yaml
    expect: { verdict: refused, message: two swarms with one ID have two leaders }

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
