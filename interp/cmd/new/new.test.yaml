# `quorate test` rehearses each case. It runs no command, and waits take no real time.
world:                         # the simulated machines, and the results of the readings
  nodes: { local: {} }
  state: { folder: { ok: true }, archive: { ok: false } }

cases:
  - name: the folder is packed
    expect: { order: [pack, keep] }

  - name: an existing archive is not replaced
    set: { archive.ok: true }
    expect: { verdict: refused, message: exists already }

  - name: a failure leaves no incomplete archive
    fail: { pack: failed }
    expect: { exit: 1, order: [pack, clean], never: [keep] }
