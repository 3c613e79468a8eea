inputs: { first: b, snapshot: /backups/etcd, token: K10aaaaaaaaaaaa }
set: { snapshot: { ok: true } }
cases:
  - name: the other servers join the restored server
    mock: { ready: [{ status: 1 }, { status: 0 }] }
    expect: { exit: 0, order: ["stop[c]", reset, start, "join[a]", "join[c]"], never: ["join[b]"] }
  - name: a failed restore leaves the other servers' data alone
    mock: { reset: { status: 1, stderr: the checksum is wrong } }
    expect: { exit: 1, never: [keep] }
  - name: the snapshot is missing
    set: { snapshot.ok: false }
    expect: { verdict: refused, message: b has no file }
