mock:
  state.broker: [{ status: 0 }, { after: restart, status: 3 }, { status: 0 }]
  state.lagging: { stdout: "" }
  silence: { stdout: "5f1c\n" }
  boot: { stdout: "old\n" }
  back: [{ stdout: "old\n" }, { stdout: "new\n" }]
cases:
  - name: each broker catches up before the next one restarts
    mock:
      state.lagging:
        - { stdout: "" }
        - { after: restart, status: 1, stderr: Connection refused }
        - &behind { stdout: "\tTopic: orders\tPartition: 0\tReplicas: 1,2\tIsr: 2\n" }
        - { stdout: "" }
    expect:
      order: ["roll[a].elect", "roll[a].pause", "roll[a].unsilence", "roll[b].restart"]
      never: ["roll[c].pause", reboot]
  - name: a reboot ends when the boot ID is new
    inputs: { action: reboot }
    expect: { order: [reboot, back, synced], never: [restart] }
  - name: a broker that stays behind stops the work, and its silence ends
    mock: { state.lagging: [{ stdout: "" }, { <<: *behind, after: restart }] }
    expect: { exit: 1, never: ["roll[b]"], with: { unsilence: "silence expire 5f1c" } }
  - name: a fault during the pause holds the next broker back
    mock: { "state.broker[c]": [{ status: 0 }, { after: "roll[a].pause", status: 3 }] }
    expect: { exit: 1, never: ["roll[b].silence", "roll[b].restart"] }
  - name: a stopped broker refuses the plan
    mock: { "state.broker[b]": { status: 3 } }
    expect: { verdict: refused, check: active }
  - name: a partition that is behind refuses the plan
    mock: { state.lagging: *behind }
    expect: { verdict: refused, check: in-sync }
  - name: a failed query does not count as healthy
    mock: { state.lagging: { status: 1 } }
    expect: { verdict: refused, check: in-sync }
  - name: a machine that does not come back stops the work
    inputs: { action: reboot }
    mock: { back: { stdout: "old\n" } }
    expect: { exit: 1, order: [back, unsilence], never: ["roll[b]"] }
  - name: a failed silence needs no cleanup
    fail: { silence: failed }
    expect: { exit: 1, never: [restart, unsilence] }
  - name: each failure after the silence removes the silence
    fail_each: [restart, elect, pause, unsilence]
    expect: { exit: 1, order: [unsilence], never: ["roll[b]"] }
  - name: a reboot that cannot begin removes the silence
    inputs: { action: reboot }
    fail_each: [boot, reboot]
    expect: { exit: 1, order: [unsilence], never: [back] }
