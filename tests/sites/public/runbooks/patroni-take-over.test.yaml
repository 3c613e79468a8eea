inputs: { etcd: ["127.4.0.9:2379"], superuser_password: pw-1234, replication_password: pw-5678 }
mock:
  state.standby: { stdout: "true\n" }
  "state.standby[b]": { stdout: "false\n" }
  state.slots:
    - &old { stdout: "name,position\nold_a,900\n" }
    - { after: standbys, stdout: "name,position\nold_a,900\na,800\nc,\n" }
    - { stdout: "name,position\nold_a,900\na,1000\nc,900\n" }
cases:
  - name: the primary joins Patroni first and restarts last
    expect:
      order: [users, "adopt[b].managed", "adopt[a].disable", "standbys[c]", window, primary, forget]
      never: ["standbys[b]"]
      with: { configure: "slots: {old_a: {type: physical}}", forget: slots.old_a=null }
  - name: two primaries refuse the plan
    mock: { "state.standby[c]": { stdout: "false\n" } }
    expect: { verdict: refused, check: one-primary }
  - name: a stopped standby refuses the plan
    mock: { "state.standby[c]": { status: 2 } }
    expect: { verdict: refused, check: one-primary }
  - name: a cluster without slots has none to release
    mock: { state.slots: { stdout: "name,position\n" } }
    expect: { never: [forget] }
  - name: a single server has no standbys
    world: { nodes: { b: { address: 127.4.0.2, groups: [servers] } }, state: {} }
    mock: { state.slots: { stdout: "name,position\n" } }
    expect: { order: [primary], never: [standbys] }
  - name: an old slot stays until the new slots have reached it
    mock: { state.slots: [*old, { after: standbys, stdout: "name,position\nold_a,900\na,800\n" }] }
    expect: { exit: 1, order: [caught_up], never: [forget] }
  - name: the standbys wait until Patroni manages the primary
    mock: { managed: { status: 503 } }
    expect: { exit: 1, never: ["adopt[a]"] }
  - name: the primary does not restart after a failure
    fail_each: [users, disable, configure, start, standbys]
    expect: { exit: 1, never: [primary] }
  - name: the handover fails
    fail_each: [primary, forget]
    expect: { exit: 1 }
unreachable:
  "adopt: list empty": The list begins with the primary.
