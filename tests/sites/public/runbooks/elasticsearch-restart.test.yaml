set: { health: { ok: true, value: { status: green } } }
cases:
  - name: each node joins again
    mock: { joined: { body: '[{"ip":"127.4.0.1"},{"ip":"127.4.0.2"},{"ip":"127.4.0.3"}]' } }
    expect: { order: ["roll[a].quiet.hold", "roll[a].quiet.release", "roll[c].quiet.restart"] }
  - name: the allocation is released although a node stays away
    mock: { joined: { body: '[{"ip":"127.4.0.2"}]' } }
    expect: { exit: 1, order: [restart, release], never: ["roll[b]"] }
  - name: a yellow cluster is not restarted
    set: { health.value.status: yellow }
    expect: { verdict: refused, message: yellow }
