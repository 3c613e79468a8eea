set:
  app.members.node1: { role: down, position: 1, value: { started_by: app/start, startable: [db] } }
cases:
  - name: the stopped services start
    expect: { exit: 0, state: ['cluster.leader == "node1"'] }
  - name: a service does not start
    fail: { start: failed }
    expect: { exit: 1 }
  - name: it stops again
    fail: { runs: timeout }
    expect: { exit: 1 }
  - name: the application runs elsewhere
    set: { app.members.node2.role: leading }
    inputs: { node: node1 }
    expect: { verdict: refused, check: once }
  - name: a silent machine can run it
    set: { app.members.node2: { role: down, unreachable: true } }
    expect: { verdict: refused, check: once }
  - name: an empty machine has nothing to start
    set: { app.members.node1.value: {} }
    expect: { verdict: refused, check: stopped }
