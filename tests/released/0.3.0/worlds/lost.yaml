world: depot
at: "2026-12-26T20:38:10Z"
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
        clock_offset_ms: -2
        control: true
        disk_free_percent: { "$unobserved": "node1: /var/lib/docker: Permission denied" }
        error: "rpc error: code = Unknown desc = The swarm does not have a leader. It's possible that too few managers are online. Make sure more than half of the managers are online."
        host: node1
        key_locked: { "$unobserved": "node1: /var/lib/docker: Permission denied" }
        local_state: active
        members:
          "3ai4nmvfgplcfeshw2j5n91z2": "10.99.80.3:2377"
          wmhduimg8ewyywgyu62zkonbd: "10.99.80.1:2377"
          x0rywwx7gh47urfhgl51wn6dm: "10.99.80.2:2377"
        node_id: wmhduimg8ewyywgyu62zkonbd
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
      "3ai4nmvfgplcfeshw2j5n91z2":
        addr: "10.99.80.3:2377"
        answers: false
        in_raft: true
        members: []
        name: node3
        reachability: unknown
      wmhduimg8ewyywgyu62zkonbd:
        addr: "10.99.80.1:2377"
        answers: true
        host: node1
        in_raft: true
        members: ["3ai4nmvfgplcfeshw2j5n91z2", wmhduimg8ewyywgyu62zkonbd, x0rywwx7gh47urfhgl51wn6dm]
        name: node1
        reachability: unknown
      x0rywwx7gh47urfhgl51wn6dm:
        addr: "10.99.80.2:2377"
        answers: false
        in_raft: true
        members: []
        name: node2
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
        images: { "lab/sleep:latest": true }
      node2: { answers: false, why: "unix:///srv/engines/node2.sock: connection refused" }
      node3: { answers: false, why: "unix:///srv/engines/node3.sock: connection refused" }
  doors:
    open: { back: true, front: true }
