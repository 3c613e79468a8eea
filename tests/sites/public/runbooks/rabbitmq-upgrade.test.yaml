inputs: { version: 4.0.5-1 }
set: { alarms: { a: { ok: true }, b: { ok: true }, c: { ok: true } } }
cases:
  - name: all nodes are upgraded before the new flags
    mock: { running: [{ status: 69 }, { status: 0 }] }
    expect: { exit: 0, order: [flags, quorum, install, running, new_flags] }
  - name: a node starts again after a failed installation
    mock: { install: { status: 100 } }
    expect: { exit: 1, order: [install, start], never: ["node[b]", new_flags] }
  - name: a node has an alarm
    set: { alarms.c.ok: false }
    expect: { verdict: refused, message: has an alarm }
