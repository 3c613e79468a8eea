world: depot
at: "2026-12-31T08:29:20Z"
nodes:
  node1: { address: 10.99.80.1 }
  node2: { address: 10.99.80.2 }
  node3: { address: 10.99.80.3 }
state:
  swarm:
    cluster: { autolock: unknown }
    engines:
      node1:
        address: 10.99.80.1
        answers: true
        cert_expires: { "$unobserved": "node1: /var/lib/docker: Permission denied" }
        clock_offset_ms: -68
        control: true
        disk_free_percent: { "$unobserved": "node1: /var/lib/docker: Permission denied" }
        error: "rpc error: code = Unknown desc = The swarm does not have a leader. It's possible that too few managers are online. Make sure more than half of the managers are online."
        host: node1
        key_locked: { "$unobserved": "node1: /var/lib/docker: Permission denied" }
        local_state: active
        members:
          "44a8dply15f6tr1l4985lzupe": "10.99.80.2:2377"
          iqtz7tscuggo9384fpfuus1lp: "10.99.80.3:2377"
          w9mc9xx98e2i1oav48wyf2von: "10.99.80.1:2377"
        node_id: w9mc9xx98e2i1oav48wyf2von
        root_dir: /var/lib/docker
        site_address: 10.99.80.1
        swarm_dir: unknown
        version: "20.10.24+dfsg1"
      node2:
        address: 10.99.80.2
        answers: false
        closed: true
        control: false
        members: {}
        site_address: 10.99.80.2
        why: "unix:///srv/engines/node2.sock: connection refused"
      node3:
        address: 10.99.80.3
        answers: false
        closed: true
        control: false
        members: {}
        site_address: 10.99.80.3
        why: "unix:///srv/engines/node3.sock: connection refused"
    leaders: {}
    managers:
      "44a8dply15f6tr1l4985lzupe":
        addr: "10.99.80.2:2377"
        answers: false
        in_raft: true
        members: []
        name: node2
        reachability: unknown
      iqtz7tscuggo9384fpfuus1lp:
        addr: "10.99.80.3:2377"
        answers: false
        in_raft: true
        members: []
        name: node3
        reachability: unknown
      w9mc9xx98e2i1oav48wyf2von:
        addr: "10.99.80.1:2377"
        answers: true
        host: node1
        in_raft: true
        members: ["44a8dply15f6tr1l4985lzupe", iqtz7tscuggo9384fpfuus1lp, w9mc9xx98e2i1oav48wyf2von]
        name: node1
        reachability: unknown
    nodes: {}
    quorum:
      answering: 1
      held: false
      needed: 2
      voters: 3
      why: "node1: GET /nodes answered 500: The swarm does not have a leader"
    services: {}
    split: false
  docker:
    nodes:
      node1:
        answers: true
        images: { "busybox:latest": true, "lab/sleep:latest": true }
      node2: { answers: false, why: "unix:///srv/engines/node2.sock: connection refused" }
      node3: { answers: false, why: "unix:///srv/engines/node3.sock: connection refused" }
  doors:
    open: { back: true, front: true }
