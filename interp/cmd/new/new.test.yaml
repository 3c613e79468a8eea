# `quorate test` rehearses each case. It runs no command, and waits take no real time.
set: { folder: { ok: true }, archive: { ok: false } }    # the results of the readings

cases:
  - name: the folder is packed
    expect: { order: [pack, keep] }

  - name: an existing archive is not replaced
    set: { archive.ok: true }
    expect: { verdict: refused, message: exists already }

  - name: a failure leaves no incomplete archive
    fail: { pack: failed }
    expect: { exit: 1, order: [pack, always.clean], never: [keep] }
