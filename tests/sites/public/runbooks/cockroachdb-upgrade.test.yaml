inputs: { version: v20.2.4, program: /srv/cockroach-v20.2.4 }
mock:
  state.nodes:
    - &old
      stdout: |
        id,build,is_live,ranges_unavailable,ranges_underreplicated,membership
        1,v20.1.8,true,0,0,active
        2,v20.1.8,true,0,0,active
        3,v19.2.1,false,NULL,NULL,decommissioned
    - { after: "roll[c].start", stdout: "id,build\n1,v20.2.4\n2,v20.2.4\n" }
  state.series:
    - &before { stdout: "version\n20.1\n" }
    - { after: finalize, stdout: "version\n20.1-21\n" }
    - { stdout: "version\n20.2\n" }
cases:
  - name: the upgrade becomes final only after a person has watched it
    expect: { order: [hold, "roll[a].pause", "roll[b].stop", upgraded, watch, finalize, final] }
  - name: a patch release needs no finalization
    mock: { state.series: { stdout: "version\n20.2\n" } }
    expect: { never: [hold, finalize] }
  - name: a dead node refuses the plan
    mock: { state.nodes: { stdout: "id,is_live\n1,true\n2,false\n" } }
    expect: { verdict: refused, check: live }
  - name: a range that lacks a replica refuses the plan
    mock: { state.nodes: { stdout: "is_live,ranges_underreplicated\ntrue,0\ntrue,7\n" } }
    expect: { verdict: refused, check: ranges }
  - name: mixed versions refuse the plan
    mock:
      state.nodes:
        stdout: |
          build,is_live,ranges_unavailable,ranges_underreplicated
          v20.1.8,true,0,0
          v20.1.7,true,0,0
    expect: { verdict: refused, check: one-version }
  - name: a testing release refuses the plan
    mock:
      state.nodes:
        stdout: |
          build,is_live,ranges_unavailable,ranges_underreplicated
          v20.1.0-beta.4,true,0,0
    expect: { verdict: refused, check: path }
  - name: a failed query does not count as a healthy cluster
    mock: { state.nodes: { status: 1, stderr: cannot dial server } }
    expect: { verdict: refused, message: the text is empty }
  - name: a node that keeps the old version prevents the finalization
    mock: { state.nodes: *old }
    expect: { exit: 1, order: [upgraded], never: [finalize] }
  - name: the finalization does not end
    mock: { state.series: *before }
    expect: { exit: 1, order: [final] }
  - name: a node that does not become ready stops the upgrade
    mock: { ready: { status: 1 } }
    expect: { exit: 1, never: ["roll[b]"] }
  - name: after a failure, the node starts again
    fail_each: [stop, install, start, pause]
    expect: { exit: 1, order: [start], never: ["roll[b]"] }
  - name: a statement fails
    fail_each: [hold, finalize]
    expect: { exit: 1, never: [final] }
