inputs: { node: c }
mock:
  state.size:
    - &small { stdout: "name,pool_size\npgbouncer,2\nshop,30\n" }
    - { after: resize, stdout: "name,pool_size\npgbouncer,2\nshop,45\n" }
  state.clients:
    - &busy { stdout: "database,addr\nshop,127.4.0.1\nshop,127.4.0.1\npgbouncer,unix\n" }
    - &idle { stdout: "database,addr\npgbouncer,unix\n" }
cases:
  - name: the clients leave, and the other pools grow
    expect: { order: [balancer, alone, delete], never: [reload], with: { resize: pool_size = 45 } }
  - name: machines that stay connected are reloaded
    mock: { state.clients: [*busy, { <<: *idle, after: reload }] }
    expect: { order: [alone, reload, gone, delete], with: { reload: "on: a" } }
  - name: a PgBouncer with clients is not deleted
    mock: { state.clients: *busy }
    expect: { exit: 1, never: [delete] }
  - name: a PgBouncer that stops answering does not count as idle
    mock: { state.clients: [*busy, { after: balancer, status: 2 }] }
    expect: { exit: 1, never: [delete] }
  - name: a failed reload stops the work
    mock: { state.clients: *busy }
    fail: { reload: failed }
    expect: { exit: 1, never: [gone] }
  - name: a pool that has not grown prevents the deletion
    mock: { "state.size[b]": *small }
    expect: { exit: 1, order: [resize], never: [delete] }
  - name: the last PgBouncer stays
    world: { nodes: { c: { groups: [servers] } }, state: {} }
    expect: { verdict: refused, check: others }
  - name: an unknown client refuses the plan
    mock: { state.clients: { stdout: "database,addr\nshop,192.0.2.7\n" } }
    expect: { verdict: refused, check: known-clients }
unreachable:
  "drain.push.reload: list empty": The last client would have to leave between two steps.
