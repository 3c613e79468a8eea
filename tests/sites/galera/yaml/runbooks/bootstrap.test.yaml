set: { check: { g1: { ok: false }, g2: { ok: false }, g3: { ok: false } } }
cases:
  - name: the most advanced node begins
    mock:
      recover[g1]: { stdout: "--wsrep_start_position=ab-12:7" }
      recover[g2]: { stdout: "--wsrep_start_position=ab-12:9" }
      recover[g3]: { stdout: "--wsrep_start_position=ab-12:8" }
    happen:
      bootstrap: { check.g2.ok: true }
      join[g1].start: { check.g1.ok: true }
      join[g3].start: { check.g3.ok: true }
    expect: { order: ["recover[g1]", bootstrap, first, "join[g3].start"], never: ["join[g2]"] }
  - name: a synced node makes the bootstrap unnecessary
    set: { check: { g1: { ok: false }, g2: { ok: true }, g3: { ok: false } } }
    expect: { verdict: refused, message: A node is synced }
  - name: the nodes belong to two clusters
    mock:
      recover: { stdout: "--wsrep_start_position=ab-12:7" }
      recover[g3]: { stdout: "--wsrep_start_position=cd-34:8" }
    expect: { exit: 1, never: [bootstrap] }
  - name: the operator does not approve
    mock: { recover: { stdout: "--wsrep_start_position=ab-12:7" } }
    approve: false
    expect: { exit: 5, never: [bootstrap] }
  - name: the first node fails while the others join
    mock: { recover: { stdout: "--wsrep_start_position=ab-12:7" } }
    happen:
      bootstrap: { check.g1.ok: true }
      join[g2].start: { check.g2.ok: true }
      join[g3].start: { check.g3.ok: true, check.g1.ok: false }
    expect: { exit: 11, message: Not every node is synced }
