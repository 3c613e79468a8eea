inputs: { addresses: { a: "10.9.0.1:3300", b: "10.9.0.2:3300" } }
mock:
  state.quorum:
    - &old
      value:
        quorum_names: [a, b]
        monmap:
          mons: [{ name: a, addr: "10.8.0.1:3300/0" }, { name: b, addr: "10.8.0.2:3300/0" }]
    - { after: stop, unreachable: true }
    - { after: start, status: 1 }
    - value:
        quorum_names: [a, b]
        monmap:
          mons: [{ name: a, addr: "10.9.0.1:3300/0" }, { name: b, addr: "10.9.0.2:3300/0" }]
  folder: { stdout: "/tmp/tmp.k2\n" }
  print: { stdout: "0: 10.9.0.1:3300/0 mon.a\n1: 10.9.0.2:3300/0 mon.b\n" }
cases:
  - name: all monitors stop before any gets the new map
    expect:
      order: [keep, save, clean, "stop[b]", "inject[a].write", "inject[b].write", "start[a]"]
      with: { add: "--add b 10.9.0.2:3300 monmap", clean: "rm -r /tmp/tmp.k2" }
  - name: a monitor outside the quorum refuses the plan
    mock: { state.quorum: { value: { quorum_names: [a], monmap: { mons: [{}, {}] } } } }
    expect: { verdict: refused, check: quorum }
  - name: two monitors cannot get the same address
    inputs: { addresses: { a: "10.9.0.1:3300", b: "10.9.0.1:3300" } }
    expect: { verdict: refused, check: complete }
  - name: a map with a wrong address reaches no monitor
    mock: { print: { stdout: "0: 10.9.0.1:3300/0 mon.a\n1: 10.8.0.2:3300/0 mon.b\n" } }
    expect: { exit: 1, order: [print, clean], never: [stop] }
  - name: the monitors form no quorum
    mock: { state.quorum: [*old, { after: stop, status: 1 }] }
    expect: { exit: 1, order: [formed] }
  - name: the monitors keep their old addresses
    mock: { state.quorum: *old }
    expect: { exit: 11, check: moved }
  - name: no monitor stops without a complete map
    fail_each: [folder, get, keep, remove, add, save, clean]
    expect: { exit: 1, never: [stop] }
  - name: no monitor starts until all have the map
    fail_each: ["stop[b]", "inject[b].send", "inject[b].write"]
    expect: { exit: 1, never: [start] }
  - name: a monitor does not start
    fail: { start: failed }
    expect: { exit: 1, never: [formed] }
unreachable:
  "map.edit.replace: list empty": &needed The precondition needs an address for each monitor.
  "stop: list empty": *needed
  "inject: list empty": *needed
  "start: list empty": *needed
