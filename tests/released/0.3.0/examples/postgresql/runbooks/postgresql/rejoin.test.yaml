world:
  nodes:
    db1: { address: 192.0.2.1, groups: [postgresql] }
    db2: { address: 192.0.2.2, groups: [postgresql] }
    db3: { address: 192.0.2.3, groups: [postgresql] }
  state: {}
# db3 was promoted, and the old primary db1 is down. A position is [timeline, WAL position].
set:
  postgresql.members.db1: { role: down, position: [1, 900] }
  postgresql.members.db2: { role: following, position: [2, 800] }
  postgresql.members.db3: { role: leading, position: [2, 800] }
mock:
  member: { stdout: '{"slot": "db1", "timeline": 1}' }
  primary: { stdout: '{"system": "7", "timeline": 2, "shared": 700, "oldest": 0, "kilobytes": 9}' }
cases:
  - name: the old primary is rewound, and starts as a replica
    expect:
      order: [stop, rewind, configure, start]
      never: [copy]
      state: "#state.postgresql.following == 2"

  - name: if the rewind fails, the primary is copied
    fail: { rewind: failed }
    expect: { order: [rewind, copy, start] }

  - name: if the copy fails too, the member stays fenced
    fail: { rewind: failed, copy: failed }
    expect: { exit: 1, never: [start], state: state.postgresql.members.db1.fenced }

  - name: of two primaries, the one with the older timeline and less WAL becomes a replica
    set: { postgresql.members.db1: { role: leading, position: [1, 750] } }
    expect: { state: state.postgresql.leader == "db3" }

  - name: if the old primary has more WAL than the new one, the operator chooses
    set: { postgresql.members.db1.role: leading }
    expect: { verdict: refused, check: choice }

  - name: the only primary is not stopped
    inputs: { node: db3 }
    expect: { verdict: refused, check: primary }

  - name: a member with newer data than the primary keeps them
    set: { postgresql.members.db1.position: [3, 850] }
    expect: { verdict: refused, check: older }

  - name: the operator can give up these data
    set: { postgresql.members.db1.position: [3, 850] }
    inputs: { discard_newer: true }
    expect: { order: [stop, start] }

  - name: after any other failure, the member stays down
    fail_each: [stop, member, primary, configure.write, start]
    expect: { exit: 1, state: 'state.postgresql.down[1] == "db1"' }
