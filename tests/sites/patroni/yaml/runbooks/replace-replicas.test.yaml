inputs: { replicas: [p3], replace: true, issue: "prod#1", webhook: "https://chat.example/x" }
mock:
  state.members:
    - &before
      value:
        members:
          - &p1 { name: p1, role: leader, state: running }
          - &p2 { name: p2, role: replica, state: running, lag: 0 }
          - { name: p3, role: replica, state: running, lag: 20323500032 }
    - &drained { value: { members: [*p1, *p2, { name: p3, tags: { noloadbalance: true } }] } }
    - &gone { value: { members: [*p1, *p2] } }
    - &back { value: { members: [*p1, *p2, { <<: *p2, name: p3 }] } }
cases:
  - name: a replica is drained, removed, and comes back
    mock: { clients: [{ stdout: "3" }, { stdout: "0" }] }
    expect: { verdict: safe, exit: 0, order: [drained, clients, stop, machine, terraform, healthy] }
  - name: a replica is only drained
    inputs: { replicas: [p3], replace: false, issue: "prod#1", webhook: "https://chat.example/x" }
    expect: { exit: 0, order: [clients], never: [stop, machine] }
  - name: the leader stays
    inputs: { replicas: [p1], replace: true, issue: "prod#1", webhook: "https://chat.example/x" }
    expect: { verdict: refused, message: Switch over first }
  - name: the last healthy replica stays
    inputs: { replicas: [p2], replace: true, issue: "prod#1", webhook: "https://chat.example/x" }
    expect: { verdict: refused, message: Add replicas first }
  - name: a machine with clients is not deleted
    mock: { clients: { stdout: "3" } }
    expect: { exit: 1, never: [stop] }
  - name: the replica is missing at the end
    mock: { state.members: [*before, *drained, *gone, *back, { <<: *gone, after: healthy }] }
    expect: { exit: 11, message: Not every replica is back }
