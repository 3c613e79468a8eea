world: worlds/healthy.yaml
cases:
  - name: the snapshot moves to this machine
    expect: { order: [room, save, fetch, tidy] }
  - name: a failure leaves no snapshot on the member
    fail_each: [room, save, fetch, tidy]
    expect: { exit: 1, order: [tidy] }
  - name: a failure on this machine comes before the snapshot
    fail_each: [folder, time]
    expect: { exit: 1, never: [save] }
  - name: an empty new cluster does not become the newest backup
    set: { etcd.members.etcd1.value.stray: true }
    expect: { verdict: refused, message: with the cluster's data }
