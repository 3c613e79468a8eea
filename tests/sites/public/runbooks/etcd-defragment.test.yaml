set:
  db:
    a: { ok: true, value: { dbSize: 2000, dbSizeInUse: 500 } }
    b: { ok: true, value: { dbSize: 2000, dbSizeInUse: 1990 } }
    c: { ok: true, value: { dbSize: 2000, dbSizeInUse: 500 } }
cases:
  - name: only members with free space are defragmented
    mock: { healthy: [{ status: 1 }, { status: 0 }] }
    expect: { order: ["member[a].healthy", "member[c].defrag"], never: ["member[b].defrag"] }
  - name: an unhealthy member stops the work
    mock: { healthy: { status: 1 } }
    expect: { exit: 1, never: ["member[c].defrag"] }
  - name: a member is down
    set: { db.b.ok: false }
    expect: { verdict: refused, message: does not answer }
