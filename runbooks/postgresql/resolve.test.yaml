world:
  nodes: { db1: { address: 192.0.2.1 }, db2: { address: 192.0.2.2 }, db3: { address: 192.0.2.3 } }
  state: {}
# db1 is the old primary, and has returned with its replica db2.
set: &members
  cluster.members.db1: { role: leading, position: 900, history: first }
  cluster.members.db2: { role: following, position: 900, history: first }
  cluster.members.db3: { role: leading, position: 800, history: second, forks: { first: 700 } }
  cluster.members.db1.value:
    { env: &env { UNIT: postgresql@17-main, PGPORT: "5432" } }
  cluster.members.db2.value: { has_login: true, env: *env }
  cluster.members.db3.value: { has_login: true, env: *env }
mock:
  login: { stdout: "user=replicator\nmade-up-password\n" }
  member: { stdout: '{"slot": "db1", "timeline": 1, "past": ""}' }
  primary: { stdout: '{"system": "7", "timeline": 2, "shared": 700, "oldest": 0, "kilobytes": 9}' }
unreachable:
  "stop: list empty": Another primary exists.
  "rejoin: list empty": The other primaries are fenced.
cases:
  - name: the operator chooses the primary
    expect: { verdict: refused, check: choice }

  - name: the choice counts the commits of each side
    mock: &counted
      cluster.state.own_data[db1]: { value: { bytes: 32505856, commits: 82, last: "02:14:07" } }
      cluster.state.own_data[db3]: { value: { bytes: 32505856, commits: 1, last: "02:10:00" } }
    expect:
      verdict: refused
      fix: { advice: "To keep db1 (82 commits since they parted, the last at 02:14:07, 31 MB)" }

  - name: the chosen primary stays, and the others keep no copy on request
    mock: *counted
    inputs: { primary: db3, keep: false }
    discard: [db1, db2]
    set: { cluster.members.db2.commits: { from: 0, last: "", counts: [[750, 1]] } }
    expect: { order: [rewind], never: [keep], state: cluster.leader == "db3" }

  - name: the refusal names the primary that a failover has replaced
    set: { cluster.members.db1.memory: { replaced: { run: earlier } } }
    expect: { verdict: refused, check: choice, message: "has replaced db1, so keep db3" }

  - name: the other members keep their writes until the operator gives them up
    inputs: { primary: db3 }
    expect: { exit: 5, message: Both have led, never: [start] }

  - name: the other primary and its replica follow the one that stays
    inputs: { primary: db3 }
    discard: [db1, db2]
    expect: { state: [cluster.leader == "db3", "#cluster.following == 2"] }

  - name: of three primaries, two stop before the first one joins
    set: { cluster.members.db2.role: leading }
    inputs: { primary: db1 }
    discard: [db2, db3]
    expect: { order: ["stop[db3]", "rejoin[db2]"], state: "#cluster.following == 2" }

  - name: a replica of the primary that stays keeps running, also if it uses a host name
    set: { cluster.members.db2.history: second, cluster.members.db2.position: 800 }
    inputs: { primary: db3 }
    discard: [db1]
    expect: { order: ["stop[db1]", start], never: ["stop[db2]"] }

  - name: if both primaries have one history, a stopped replica can have the wrong WAL
    set:
      cluster.members.db1.history: second
      cluster.members.db2.history: second
      cluster.members.db2.role: down
    inputs: { primary: db3 }
    discard: [db1, db2]
    expect: { order: ["stop[db2]", "rejoin[db2]"], state: "#cluster.following == 2" }

  - name: after a failure, the chosen primary still leads
    inputs: { primary: db3 }
    discard: [db1, db2]
    fail_each: ["stop[db2]", start]
    expect: { exit: 1, state: 'contains(cluster.leading, "db3")' }

  - name: one primary needs no choice
    set: { cluster.members.db3.role: alone }
    expect: { verdict: refused, check: several }

  - name: the primary needs an address
    world:
      nodes: { db1: {}, db2: {}, db3: {} }
      state: {}
    set: *members
    inputs: { primary: db3 }
    expect: { verdict: refused, check: address }

  - name: a replica replaces a primary that is a new installation
    inputs: { primary: db2 }
    set: &reinstalled
      cluster.members.db1: { role: leading, position: 90, history: new }
      cluster.members.db2: { role: alone, position: 900, history: first }
      cluster.members.db3: { role: alone, position: 900, history: first }
      cluster.members.db1.value: { env: *env, database: "8" }
      cluster.members.db2.value: &old { has_login: true, env: *env, database: "7" }
      cluster.members.db3.value: *old
    discard: [db1]
    expect: { state: [cluster.leader == "db2", "#cluster.following == 2"] }

  - name: the tables of a new installation need --discard
    inputs: { primary: db2 }
    set: *reinstalled
    expect: { exit: 5, message: another database }

  - name: after a failure, the new installation stays fenced
    inputs: { primary: db2 }
    set: *reinstalled
    discard: [db1]
    fail_each: [promote.promote, "promote.replicas.follow[db3].write"]
    expect: { exit: 1, state: 'contains(cluster.fenced, "db1")' }
