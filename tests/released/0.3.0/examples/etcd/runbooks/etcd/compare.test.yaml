world:
  nodes:
    etcd1: { address: 10.0.0.1, groups: [etcd] }
    etcd2: { address: 10.0.0.2, groups: [etcd] }
    etcd3: { address: 10.0.0.3, groups: [etcd] }
  state: {}
cases:
  - name: the leader compares the members that work
    set: { etcd.members.etcd2.role: down }
    expect: { with: { hash: "etcd1 10.0.0.1\netcd3 10.0.0.3\n" } }
  - name: a difference that passes is not a failure
    mock: { hash: [{ status: 1 }, { status: 0 }] }
  - name: a difference that stays is a failure
    mock: { hash: { status: 1, stderr: The members differ } }
    expect: { exit: 1, message: The members differ }
  - name: without a leader, there is no revision to compare
    set: { etcd.members.etcd1.role: alone }
    expect: { verdict: refused, message: exactly one leader }
