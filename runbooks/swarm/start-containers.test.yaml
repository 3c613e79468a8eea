runbook: swarm/start-containers
world: worlds/healthy.yaml

unreachable:
  "start: list empty": only if a person starts the containers just after the plan

cases:
  - name: only a container that has missed its network, and shares no volume, starts
    set: &failed
      swarm.engines.node2.failed_containers:
        - { name: proxy, id: a1, error: no network, network: edge }
        - { name: tunnel, id: a4, error: no network, network: edge }
        - { name: old-db, id: a2, error: no network, network: edge, rival: db }
        - { name: job, id: a3, error: exit status 1 }
      swarm.engines.node3.failed_containers: [{ name: proxy, id: b1, error: no network, network: edge }]
    expect:
      state: table.concat(map(state.swarm.engines.node2.failed_containers, "name"), " ") == "old-db job"

  - name: a failed start stops the run
    set: *failed
    fail: { start: failed }
    expect: { exit: 1 }

  - name: there is nothing to start
    expect: { verdict: refused, message: no container }

  - name: only a manager with a quorum can attach a container
    world: worlds/lost-quorum.yaml
    expect: { verdict: refused, message: no quorum }
