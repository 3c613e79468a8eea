world: worlds/healthy.yaml
cases:
  - name: the leader compares the members that work
    set: { etcd.members.etcd2.role: down }
    expect: { with: { hash: "10.0.0.1:2380\nhttp://10.0.0.3:2380\n" } }
  - name: a difference that passes is not a failure
    mock: { hash: [{ status: 1 }, { status: 0 }] }
  - name: a difference that stays is a failure
    mock: { hash: { status: 1, stderr: The members differ } }
    expect: { exit: 1, message: The members differ }
  - name: without a leader, there is no revision to compare
    set: { etcd.members.etcd1.role: alone }
    expect: { verdict: refused, message: exactly one leader }
  - name: a machine without power is left out
    set: { etcd.members.etcd3: { role: down, unreachable: true } }
    expect: { order: [hash] }
