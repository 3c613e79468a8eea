world: depot
at: "2027-01-04T15:32:26Z"
nodes:
  node1: { address: 10.99.80.1 }
  node2: { address: 10.99.80.2 }
  node3: { address: 10.99.80.3 }
state:
  swarm:
    cluster: { autolock: "off", id: eujtxpjz1wahoitnyfmlt7mbp }
    engines:
      node1:
        address: 10.99.80.1
        answers: true
        cert_expires: { "$unobserved": "node1: /var/lib/docker: Permission denied" }
        clock_offset_ms: -5
        cluster_id: eujtxpjz1wahoitnyfmlt7mbp
        control: true
        disk_free_percent: { "$unobserved": "node1: /var/lib/docker: Permission denied" }
        host: node1
        key_locked: { "$unobserved": "node1: /var/lib/docker: Permission denied" }
        leader: sr1nmmgnnrxiicjog1rebburj
        local_state: active
        members:
          "1g3lzy8nlb449pc73krwdjxfo": "10.99.80.3:2377"
          "1o7uuzso0zdk16gnwt64pnvs9": "10.99.80.2:2377"
          sr1nmmgnnrxiicjog1rebburj: "10.99.80.1:2377"
        node_id: sr1nmmgnnrxiicjog1rebburj
        root_dir: /var/lib/docker
        site_address: 10.99.80.1
        snapshot_bytes: { "$unobserved": quorate cannot read files on the leader node1 }
        swarm_dir: unknown
        version: "20.10.24+dfsg1"
      node2:
        address: 10.99.80.2
        answers: true
        cert_expires: { "$unobserved": "node2: /var/lib/docker: Permission denied" }
        clock_offset_ms: -4
        cluster_id: eujtxpjz1wahoitnyfmlt7mbp
        control: true
        disk_free_percent: { "$unobserved": "node2: /var/lib/docker: Permission denied" }
        host: node2
        key_locked: { "$unobserved": "node2: /var/lib/docker: Permission denied" }
        leader: sr1nmmgnnrxiicjog1rebburj
        local_state: active
        members:
          "1g3lzy8nlb449pc73krwdjxfo": "10.99.80.3:2377"
          "1o7uuzso0zdk16gnwt64pnvs9": "10.99.80.2:2377"
          sr1nmmgnnrxiicjog1rebburj: "10.99.80.1:2377"
        node_id: "1o7uuzso0zdk16gnwt64pnvs9"
        root_dir: /var/lib/docker
        site_address: 10.99.80.2
        swarm_dir: unknown
        version: "20.10.24+dfsg1"
      node3:
        address: 10.99.80.3
        answers: true
        cert_expires: { "$unobserved": "node3: /var/lib/docker: Permission denied" }
        clock_offset_ms: -8
        cluster_id: eujtxpjz1wahoitnyfmlt7mbp
        control: true
        disk_free_percent: { "$unobserved": "node3: /var/lib/docker: Permission denied" }
        host: node3
        key_locked: { "$unobserved": "node3: /var/lib/docker: Permission denied" }
        leader: sr1nmmgnnrxiicjog1rebburj
        local_state: active
        members:
          "1g3lzy8nlb449pc73krwdjxfo": "10.99.80.3:2377"
          "1o7uuzso0zdk16gnwt64pnvs9": "10.99.80.2:2377"
          sr1nmmgnnrxiicjog1rebburj: "10.99.80.1:2377"
        node_id: "1g3lzy8nlb449pc73krwdjxfo"
        root_dir: /var/lib/docker
        site_address: 10.99.80.3
        swarm_dir: unknown
        version: "20.10.24+dfsg1"
    leader: sr1nmmgnnrxiicjog1rebburj
    leaders:
      sr1nmmgnnrxiicjog1rebburj:
        name: node1
        named_by: [node1, node2, node3]
    managers:
      "1g3lzy8nlb449pc73krwdjxfo":
        addr: "10.99.80.3:2377"
        answers: true
        host: node3
        in_raft: true
        leader: sr1nmmgnnrxiicjog1rebburj
        members: ["1g3lzy8nlb449pc73krwdjxfo", "1o7uuzso0zdk16gnwt64pnvs9", sr1nmmgnnrxiicjog1rebburj]
        name: node3
        reachability: reachable
      "1o7uuzso0zdk16gnwt64pnvs9":
        addr: "10.99.80.2:2377"
        answers: true
        host: node2
        in_raft: true
        leader: sr1nmmgnnrxiicjog1rebburj
        members: ["1g3lzy8nlb449pc73krwdjxfo", "1o7uuzso0zdk16gnwt64pnvs9", sr1nmmgnnrxiicjog1rebburj]
        name: node2
        reachability: reachable
      sr1nmmgnnrxiicjog1rebburj:
        addr: "10.99.80.1:2377"
        answers: true
        host: node1
        in_raft: true
        leader: sr1nmmgnnrxiicjog1rebburj
        members: ["1g3lzy8nlb449pc73krwdjxfo", "1o7uuzso0zdk16gnwt64pnvs9", sr1nmmgnnrxiicjog1rebburj]
        name: node1
        reachability: reachable
    nodes:
      "1g3lzy8nlb449pc73krwdjxfo":
        addr: 10.99.80.3
        availability: active
        ghost: false
        host: node3
        in_raft: true
        labels: {}
        name: node3
        role: manager
        state: ready
      "1o7uuzso0zdk16gnwt64pnvs9":
        addr: 10.99.80.2
        availability: active
        ghost: false
        host: node2
        in_raft: true
        labels: {}
        name: node2
        role: manager
        state: ready
      sr1nmmgnnrxiicjog1rebburj:
        addr: 10.99.80.1
        availability: active
        ghost: false
        host: node1
        in_raft: true
        labels: {}
        name: node1
        role: manager
        state: ready
    quorum:
      answering: 3
      held: true
      needed: 2
      voters: 3
      why: "3 of 3 managers answer, and name the same leader"
    services:
      web:
        constrained: false
        desired: 3
        force_update: 0
        id: ymfv10olof4fvhp7nqc2gfz82
        local_volume: false
        mode: replicated
        overlay: false
        running: 3
        spread: { "1g3lzy8nlb449pc73krwdjxfo": 1, "1o7uuzso0zdk16gnwt64pnvs9": 1, sr1nmmgnnrxiicjog1rebburj: 1 }
    split: false
  docker:
    nodes:
      node1:
        answers: true
        images: { "busybox:latest": true, "lab/sleep:latest": true }
      node2:
        answers: true
        images: { "busybox:latest": true, "lab/sleep:latest": true }
      node3:
        answers: true
        images: { "busybox:latest": true, "lab/sleep:latest": true }
  doors:
    open: { back: false, front: true }
