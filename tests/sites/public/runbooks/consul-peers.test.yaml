inputs: { survivors: [a, c] }
set: { id: { a: { ok: true, value: a1-01 }, c: { ok: true, value: c3-03 } } }
cases:
  - name: all survivors stop before any gets the list of peers
    mock: { leader: [{ status: 1 }, { stdout: "a a1-01 127.4.0.1:8300 leader true 3" }] }
    expect: { exit: 0, order: ["stop[c]", "peers[a]", "peers[c]", "start[a]", leader] }
  - name: the servers elect no leader
    mock: { leader: { status: 1, stderr: No cluster leader } }
    expect: { exit: 1, message: did not become true }
