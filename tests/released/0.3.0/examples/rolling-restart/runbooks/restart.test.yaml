# `quorate test` rehearses each case. It contacts no machine, and waits take no real time.
world:
  nodes:
    app1: { address: 192.0.2.1, groups: [app] }
    app2: { address: 192.0.2.2, groups: [app] }
  state:
    disk: { app1: { ok: true, value: 40 }, app2: { ok: true, value: 50 } }
    flagged: { app1: { ok: false }, app2: { ok: false } }
    healthy: { app1: { ok: true }, app2: { ok: true } }
inputs: { webhook: "https://chat.example.org/hook" }

cases:
  - name: the hosts restart one after the other
    expect:
      order: [confirm, "roll[app1].restart", "roll[app1].unflag", "roll[app2].flag", notify]

  - name: a full disk refuses the plan
    set: { disk.app2.value: 95 }
    expect: { verdict: refused, message: 90 % full }

  - name: a host that somebody else has taken out refuses the plan
    set: { flagged.app2.ok: true }
    expect: { verdict: refused, message: has the file }

  - name: a host that is sick already comes first
    set: { healthy.app2.ok: false }
    expect: { order: ["roll[app2].unflag", "roll[app1].flag"] }

  - name: without hosts, only the notification is sent
    set: { healthy: {} }
    expect: { order: [notify], never: [flag] }

  - name: a sick host loses its flag, and the next host is left alone
    mock: { health: { status: 503 } }
    expect: { exit: 1, order: [health, unflag, notify], never: ["roll[app2]"] }

  - name: a host that cannot get its flag is not restarted
    fail: { flag: failed }
    expect: { exit: 1, order: [flag, unflag, notify], never: [configure, restart] }

  - name: a host without the new file is not restarted
    fail: { configure: failed }
    expect: { exit: 1, order: [configure, unflag, notify], never: [restart] }

  - name: a failed restart leaves the next host alone
    fail: { restart: failed }
    expect: { exit: 1, order: [restart, unflag, notify], never: [health, "roll[app2]"] }

  - name: no second host goes into maintenance while the first keeps its flag
    fail: { unflag: failed }
    expect: { exit: 1, order: [unflag, notify], never: ["roll[app2]"] }

  - name: a failed notification fails the run, after all hosts have restarted
    fail: { notify: failed }
    expect: { exit: 1, order: ["roll[app2].unflag", notify] }
