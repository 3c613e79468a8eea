# `quorate test` rehearses each case in a simulated cluster, without real waiting. `quorate capture` writes a world file from a real cluster.
world: swarm/worlds/healthy.yaml

cases:
  - name: the service is restarted, and the log has an entry
    expect: { verdict: safe, order: [restart, log] }

  - name: an unknown service is refused
    inputs: { service: wbe }
    expect: { verdict: refused, message: "There is no service 'wbe'" }

  - name: the run succeeds even if the log cannot be written
    fail: { log: failed }
    expect: { exit: 0, order: [restart, log] }
