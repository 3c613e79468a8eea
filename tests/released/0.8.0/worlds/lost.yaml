world: depot
at: "2027-01-04T15:33:11Z"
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
          "1g3lzy8nlb449pc73krwdjxfo": "10.99.80.3:2377"
          "1o7uuzso0zdk16gnwt64pnvs9": "10.99.80.2:2377"
          sr1nmmgnnrxiicjog1rebburj: "10.99.80.1:2377"
        node_id: sr1nmmgnnrxiicjog1rebburj
        root_dir: /var/lib/docker
        site_address: 10.99.80.1
        swarm_dir: unknown
        tasks: { web: 1 }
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
      "1g3lzy8nlb449pc73krwdjxfo":
        addr: "10.99.80.3:2377"
        answers: false
        in_raft: true
        members: []
        name: node3
        reachability: unknown
      "1o7uuzso0zdk16gnwt64pnvs9":
        addr: "10.99.80.2:2377"
        answers: false
        in_raft: true
        members: []
        name: node2
        reachability: unknown
      sr1nmmgnnrxiicjog1rebburj:
        addr: "10.99.80.1:2377"
        answers: true
        host: node1
        in_raft: true
        members: ["1g3lzy8nlb449pc73krwdjxfo", "1o7uuzso0zdk16gnwt64pnvs9", sr1nmmgnnrxiicjog1rebburj]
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
