world:
  nodes: { db1: { address: 192.0.2.1 }, db2: { address: 192.0.2.2 }, db3: { address: 192.0.2.3 } }
  state: {}
# A failover has fenced the primary db1, and has stopped before its promotion.
set:
  cluster.members.db1: { role: down, position: 100, at_least: true, history: first }
  cluster.members.db2: { role: alone, position: 500, history: first }
  cluster.members.db3: { role: alone, position: 500, history: first }
  cluster.members.db1.value: { unfenced_by: postgresql/start, env: { UNIT: postgresql@17-main } }
cases:
  - name: the fenced primary starts
    happen: { answer: { cluster.members.db1.role: leading } }
    expect: { order: [start, answer], state: cluster.leader == "db1" }

  - name: a crashed primary starts, and its replicas follow it again
    set: &crashed
      cluster.members.db1.value:
        { starts_as: primary, started_by: postgresql/start, wal: { last: 500 }, env: { UNIT: u } }
    expect: { order: [start, followed, commits], state: "#cluster.following == 2" }

  - name: a replica that does not follow is left to the next repair
    set: *crashed
    fail: { followed: timeout }
    expect: { order: [commits], state: cluster.leader == "db1" }

  - name: a primary that has lost WAL of its replicas does not start
    set: { <<: *crashed, cluster.members.db3.position: 600 }
    expect: { verdict: refused, check: no-newer-replica, fix: { runbook: postgresql/failover } }

  - name: a server that does not answer fails the run
    expect: { exit: 1, order: [start] }

  - name: a failed start is reported
    fail: { start: failed }
    expect: { exit: 1, never: [answer] }

  - name: a running replica loses its fence
    set: { cluster.members.db1.role: following, cluster.members.db2.role: leading }
    expect: { order: [start, answer] }

  - name: without a fence, the operator must choose
    set: { cluster.members.db1.value: {} }
    expect: { verdict: refused, check: choice }

  - name: a member under Patroni is not started
    set: { cluster.members.db2.value: { managed_by: Patroni } }
    expect: { verdict: refused, check: manager }

  - name: beside a primary, the member must rejoin
    set: { cluster.members.db2.role: leading }
    expect: { verdict: refused, check: no-primary }

  - name: a promoted member counts while it is down
    set:
      cluster.members.db2: { role: down, position: 600, history: second, forks: { first: 500 } }
    expect: { verdict: refused, check: no-promotion }

  - name: a member without an answer can have been promoted
    set: { cluster.members.db2: { role: down, unreachable: true } }
    expect: { verdict: refused, check: no-promotion }

  - name: a replica that follows proves a primary
    set: { cluster.members.db2.role: following }
    expect: { verdict: refused, check: no-hidden-primary }

  - name: a test of the work that fails without a known fault fails the run
    set:
      cluster.members.db1.role: following
      cluster.members.db2: { role: leading, value: { archive_mode: "on" } }
    fail_each: [commits, archives, replays]
    expect: { exit: 1, message: a check above has failed }

  - name: without a primary, there is no work to test
    happen: { answer: { cluster.members.db1.role: alone } }
    expect: { order: [answer], never: [commits] }

  - name: after a promotion by hand, the old primary needs a fence first
    inputs: { node: db2 }
    set:
      cluster.members.db1.value: &stopped
        { starts_as: primary, started_by: postgresql/start, env: { UNIT: u } }
      cluster.members.db2: { role: down, position: 600, history: second, forks: { first: 500 } }
      cluster.members.db2.value: *stopped
    expect: { verdict: refused, check: no-stopped-rival, fix: { runbook: postgresql/reinstate } }
