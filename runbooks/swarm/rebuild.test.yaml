# Three managers answer at their usual addresses, but have no leader.
runbook: swarm/rebuild
world: worlds/no-election.yaml

unreachable:
  "leave: ghost": without a leader, each manager that leaves stays a member
  "copy: list empty": a majority without a leader has at least two managers
  "leave: list empty": a majority without a leader has at least two managers

cases:
  - name: the other managers are copied and cleared before a new cluster is forced
    expect:
      verdict: safe
      order: ["copy[node2]", "copy[node3]", "leave[node2]", "leave[node3]", recover.force]
      never: ["leave[node1]"]
      state: state.swarm.quorum.held and state.swarm.quorum.answering == 3

  - name: a swarm with a quorum is refused
    world: worlds/healthy.yaml
    expect: { verdict: refused, check: no-election, message: there is nothing to rebuild }

  - name: a minority needs the normal recovery
    world: worlds/lost-quorum.yaml
    expect: { verdict: refused, check: no-election, message: swarm/recover-quorum }

  - name: managers with new addresses keep their state
    world: worlds/new-addresses.yaml
    expect: { verdict: refused, check: no-election, message: Give the machines their old addresses }

  - name: a worker cannot be the survivor
    inputs: { survivor: node4 }
    expect:
      verdict: refused
      check: survivor
      fix: { runbook: swarm/rebuild, inputs: { survivor: node1 } }

  - name: an autolocked swarm is refused
    set: { swarm.cluster.autolock: "on" }
    expect: { verdict: refused, check: no-autolock }

  - name: if autolock is not known, a person has to say so
    set: { swarm.cluster.autolock: unknown, swarm.engines.node1.swarm_dir: unknown }
    inputs: { survivor: node1 }
    expect: { verdict: refused, check: autolock-known }

  - name: a manager whose folder cannot be copied keeps its state
    set: { swarm.engines.node3.swarm_dir: unknown }
    expect:
      verdict: refused
      check: can-copy
      message: Add ssh:// URLs
      fix: { runbook: swarm/recover-quorum, inputs: { survivor: node1 } }

  - name: if a copy fails, no manager loses its state
    fail: { "copy[node3]": failed }
    expect: { exit: 1, never: ["leave[node2]"] }

  - name: if a manager does not leave, no new cluster is forced
    fail: { "leave[node3]": failed }
    expect: { exit: 1, never: [recover.force] }

  - name: a failure to force the new cluster is reported
    fail: { recover.force: failed }
    expect: { exit: 1, state: state.swarm.engines.node1.control }

  - name: a standalone container is brought back
    set: &with_proxy
      swarm.engines.node1.standalone:
        containers: [{ name: proxy, has_policy: true, networks: {} }]
    expect: { order: [containers] }

  - name: a standalone container that stays down is named
    set: *with_proxy
    happen: { containers: { swarm.engines.node1.standalone: null } }
    fail: { containers: failed }
    expect: { exit: 11, message: docker start proxy }

  - name: a failed step is no failure if the containers run
    set: *with_proxy
    fail: { containers: failed }
    expect: { exit: 0 }
