# The only manager cannot read the last record of its Raft log.
runbook: swarm/repair-log
world: worlds/damaged-log.yaml

cases:
  - name: the folder is copied before the log is cut, and the swarm returns
    expect:
      verdict: safe
      order: [copy, check, repair.stop, repair.cut, repair.start, read, settle.workers, settle.services]
      state: "swarm.is_leader(state.swarm, 'node1')"

  - name: a manager that no other engine knows returns, too
    set:
      swarm.engines.node4: null
      swarm.managers: {}
      swarm.quorum.voters: { $unobserved: no engine lists the managers }
      swarm.quorum.needed: { $unobserved: no engine lists the managers }
    expect: { verdict: safe, state: "swarm.is_leader(state.swarm, 'node1')" }

  - name: if the other managers are lost, the run ends with the recovery of the quorum
    set:
      swarm.managers.bbbb2node2bbbbbbbbbbbbbbb: { addr: "10.0.0.2:2377", answers: false, in_raft: true, members: [] }
      swarm.managers.cccc3node3ccccccccccccccc: { addr: "10.0.0.3:2377", answers: false, in_raft: true, members: [] }
      swarm.quorum.voters: 3
      swarm.quorum.needed: 2
    happen: { read: { swarm.quorum.held: false } }
    expect: { verdict: safe, exit: 11, never: [settle.workers], fix: { runbook: swarm/recover-quorum } }

  - name: if an intact manager returns in time, the log is not cut
    happen: { copy: { swarm.engines.node4.control: true } }
    expect: { exit: 11, never: [repair.stop, repair.cut, read] }

  - name: an autolocked manager must be unlocked afterwards
    set:
      swarm.cluster.autolock: "on"
      swarm.engines.node4: null
      swarm.managers: {}
      swarm.quorum.voters: { $unobserved: no engine lists the managers }
      swarm.quorum.needed: { $unobserved: no engine lists the managers }
    expect: { verdict: safe, exit: 11, fix: { runbook: swarm/unlock } }

  - name: without a copy, or if other records follow, the engine is not stopped
    fail_each: [copy, check]
    expect: { exit: 1, never: [repair.stop, repair.cut] }

  - name: if the engine does not stop, the log is not cut
    fail: { repair.stop: failed }
    expect: { exit: 1, order: [repair.start], never: [repair.cut] }

  - name: the engine is started after a failed cut
    fail: { repair.cut: failed }
    expect:
      exit: 1
      order: [repair.cut, repair.start]
      never: [read]
      state: "swarm.cannot_read_log(state.swarm, 'node1')"

  - name: an engine that does not start is a failure
    fail: { repair.start: failed }
    expect: { exit: 1, never: [read] }

  - name: if the engine reports another error, the run fails
    happen: { read: { swarm.engines.node1.local_state: error, swarm.engines.node1.control: false } }
    expect: { exit: 1, message: read }

  - name: tasks that do not return are reported
    happen:
      settle.workers:
        swarm.nodes.dddd4node4ddddddddddddddd: { name: node4, role: worker, state: down }
        swarm.services.web: { mode: replicated, desired: 1, running: 0, spread: {} }
    fail: { settle.workers: timeout, settle.services: timeout }
    expect: { exit: 11, check: all-tasks, fix: { runbook: swarm/repair-services } }

  - name: a healthy swarm is refused
    world: worlds/healthy.yaml
    expect: { verdict: refused, check: unreadable }

  - name: with an intact manager and no quorum, the way forward is the recovery
    world: worlds/lost-quorum.yaml
    set:
      swarm.engines.node2: &damaged
        { answers: true, local_state: error, control: false, members: {}, swarm_dir: present, root_dir: /var/lib/docker,
          error: "wal: max entry size limit exceeded, recBytes: 24, fileSize(200) - offset(184) - padBytes(0) = entryLimit(16)" }
    expect: { verdict: refused, check: no-survivor, fix: { runbook: swarm/recover-quorum } }

  - name: with a quorum, the way forward is the replacement of the manager
    world: worlds/lost-one.yaml
    set: { swarm.engines.node3: *damaged }
    expect: { verdict: refused, check: no-survivor, fix: { runbook: swarm/replace-manager } }

  - name: a machine that refuses quorate may be an intact manager
    set:
      swarm.managers.bbbb2node2bbbbbbbbbbbbbbb: { name: node4, addr: "10.0.0.4:2377", answers: false, in_raft: true, members: [] }
      swarm.engines.node4: { answers: false, refuses: true, control: false, why: "403: Forbidden", members: {} }
    expect: { verdict: refused, check: no-refusal, message: access }

  - name: an error without an offset leads to a copy and a restore
    set: { swarm.engines.node1.error: "irreparable WAL error: walpb: crc mismatch" }
    expect: { verdict: refused, check: offset, message: cp -a /var/lib/docker/swarm, fix: { runbook: swarm/restore } }

  - name: the repair needs a shell on the node
    set: { swarm.engines.node1.swarm_dir: unknown }
    expect: { verdict: refused, check: shell, message: "ssh://" }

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
