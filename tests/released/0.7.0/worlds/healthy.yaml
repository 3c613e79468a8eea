world: depot
at: "2026-12-31T08:27:48Z"
nodes:
  node1: { address: 10.99.80.1 }
  node2: { address: 10.99.80.2 }
  node3: { address: 10.99.80.3 }
state:
  swarm:
    cluster: { autolock: "off", id: s2otajtcxuq57omz53n5r1svc }
    engines:
      node1:
        address: 10.99.80.1
        answers: true
        cert_expires: { "$unobserved": "node1: /var/lib/docker: Permission denied" }
        clock_offset_ms: -67
        cluster_id: s2otajtcxuq57omz53n5r1svc
        control: true
        disk_free_percent: { "$unobserved": "node1: /var/lib/docker: Permission denied" }
        host: node1
        key_locked: { "$unobserved": "node1: /var/lib/docker: Permission denied" }
        leader: w9mc9xx98e2i1oav48wyf2von
        local_state: active
        members:
          "44a8dply15f6tr1l4985lzupe": "10.99.80.2:2377"
          iqtz7tscuggo9384fpfuus1lp: "10.99.80.3:2377"
          w9mc9xx98e2i1oav48wyf2von: "10.99.80.1:2377"
        node_id: w9mc9xx98e2i1oav48wyf2von
        root_dir: /var/lib/docker
        site_address: 10.99.80.1
        snapshot_bytes: { "$unobserved": quorate cannot read files on the leader node1 }
        swarm_dir: unknown
        version: "20.10.24+dfsg1"
      node2:
        address: 10.99.80.2
        answers: true
        cert_expires: { "$unobserved": "node2: /var/lib/docker: Permission denied" }
        clock_offset_ms: -82
        cluster_id: s2otajtcxuq57omz53n5r1svc
        control: true
        disk_free_percent: { "$unobserved": "node2: /var/lib/docker: Permission denied" }
        host: node2
        key_locked: { "$unobserved": "node2: /var/lib/docker: Permission denied" }
        leader: w9mc9xx98e2i1oav48wyf2von
        local_state: active
        members:
          "44a8dply15f6tr1l4985lzupe": "10.99.80.2:2377"
          iqtz7tscuggo9384fpfuus1lp: "10.99.80.3:2377"
          w9mc9xx98e2i1oav48wyf2von: "10.99.80.1:2377"
        node_id: "44a8dply15f6tr1l4985lzupe"
        root_dir: /var/lib/docker
        site_address: 10.99.80.2
        swarm_dir: unknown
        version: "20.10.24+dfsg1"
      node3:
        address: 10.99.80.3
        answers: true
        cert_expires: { "$unobserved": "node3: /var/lib/docker: Permission denied" }
        clock_offset_ms: -48
        cluster_id: s2otajtcxuq57omz53n5r1svc
        control: true
        disk_free_percent: { "$unobserved": "node3: /var/lib/docker: Permission denied" }
        host: node3
        key_locked: { "$unobserved": "node3: /var/lib/docker: Permission denied" }
        leader: w9mc9xx98e2i1oav48wyf2von
        local_state: active
        members:
          "44a8dply15f6tr1l4985lzupe": "10.99.80.2:2377"
          iqtz7tscuggo9384fpfuus1lp: "10.99.80.3:2377"
          w9mc9xx98e2i1oav48wyf2von: "10.99.80.1:2377"
        node_id: iqtz7tscuggo9384fpfuus1lp
        root_dir: /var/lib/docker
        site_address: 10.99.80.3
        swarm_dir: unknown
        version: "20.10.24+dfsg1"
    leader: w9mc9xx98e2i1oav48wyf2von
    leaders:
      w9mc9xx98e2i1oav48wyf2von:
        name: node1
        named_by: [node1, node2, node3]
    managers:
      "44a8dply15f6tr1l4985lzupe":
        addr: "10.99.80.2:2377"
        answers: true
        host: node2
        in_raft: true
        leader: w9mc9xx98e2i1oav48wyf2von
        members: ["44a8dply15f6tr1l4985lzupe", iqtz7tscuggo9384fpfuus1lp, w9mc9xx98e2i1oav48wyf2von]
        name: node2
        reachability: reachable
      iqtz7tscuggo9384fpfuus1lp:
        addr: "10.99.80.3:2377"
        answers: true
        host: node3
        in_raft: true
        leader: w9mc9xx98e2i1oav48wyf2von
        members: ["44a8dply15f6tr1l4985lzupe", iqtz7tscuggo9384fpfuus1lp, w9mc9xx98e2i1oav48wyf2von]
        name: node3
        reachability: reachable
      w9mc9xx98e2i1oav48wyf2von:
        addr: "10.99.80.1:2377"
        answers: true
        host: node1
        in_raft: true
        leader: w9mc9xx98e2i1oav48wyf2von
        members: ["44a8dply15f6tr1l4985lzupe", iqtz7tscuggo9384fpfuus1lp, w9mc9xx98e2i1oav48wyf2von]
        name: node1
        reachability: reachable
    nodes:
      "44a8dply15f6tr1l4985lzupe":
        addr: 10.99.80.2
        availability: active
        ghost: false
        host: node2
        in_raft: true
        labels: {}
        name: node2
        role: manager
        state: ready
      iqtz7tscuggo9384fpfuus1lp:
        addr: 10.99.80.3
        availability: active
        ghost: false
        host: node3
        in_raft: true
        labels: {}
        name: node3
        role: manager
        state: ready
      w9mc9xx98e2i1oav48wyf2von:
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
        id: hynlbvv2v07izifyosph5wx6h
        local_volume: false
        mode: replicated
        overlay: false
        running: 3
        spread: { "44a8dply15f6tr1l4985lzupe": 1, iqtz7tscuggo9384fpfuus1lp: 1, w9mc9xx98e2i1oav48wyf2von: 1 }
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
