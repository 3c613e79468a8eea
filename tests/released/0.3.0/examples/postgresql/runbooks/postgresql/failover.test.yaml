world:
  nodes:
    db1: { address: 192.0.2.1, groups: [postgresql] }
    db2: { address: 192.0.2.2, groups: [postgresql] }
    db3: { address: 192.0.2.3, groups: [postgresql] }
  state: {}
# The primary db1 is down, and db3 has the most WAL. A position is [timeline, WAL position].
set:
  postgresql.members.db1: { role: down, position: [1, 100] }
  postgresql.members.db2: { role: alone, position: [1, 500], value: { slot: db2 } }
  postgresql.members.db3: { role: alone, position: [1, 700], value: { slot: db3 } }
cases:
  - name: the old primary is fenced, and the most advanced replica leads
    expect:
      order: ["fence[db1]", promote, "follow[db2]"]
      state: [state.postgresql.leader == "db3", 'state.postgresql.following[1] == "db2"']

  - name: a newer timeline counts more than the WAL position
    set: { postgresql.members.db2.position: [2, 500] }
    expect: { state: state.postgresql.leader == "db2" }

  - name: a host that cannot be fenced needs an attestation
    fail: { "fence[db1]": failed }
    expect: { exit: 5, never: ["follow[db2]"], state: state.postgresql.leader == nil }

  - name: an attested host needs no fence
    set: { postgresql.members.db1: { role: down, unreachable: true } }
    attest: [db1]
    expect: { state: state.postgresql.leader == "db3" }

  - name: a replica that is behind is not promoted
    inputs: { new: db2 }
    expect: { verdict: refused, message: behind db3 }

  - name: a stopped primary with the newest data should be started instead
    set: { postgresql.members.db1.position: [1, 900] }
    expect: { verdict: refused, check: runs }

  - name: a primary that refuses the login may still lead
    set: { postgresql.members.db1: { role: unknown } }
    expect: { verdict: refused, message: second leader }

  - name: without another replica, only the promotion is left
    set: { postgresql.members.db2: { role: down } }
    expect: { order: ["fence[db2]", promote], never: ["follow[db2]"] }

  - name: if all members are replicas, no fence is needed
    set: { postgresql.members.db1: { role: alone, position: [1, 600], value: { slot: "" } } }
    expect: { never: ["fence[db1]"], state: "#state.postgresql.following == 2" }

  - name: a failure stops the run
    fail_each: [promote, "follow[db2].write"]
    expect: { exit: 1, state: "#state.postgresql.following == 0" }

  - name: without a position, no member is chosen
    set:
      postgresql.members: { db1: { role: down }, db2: { role: down }, db3: { role: down } }
    expect: { verdict: refused, check: known }
