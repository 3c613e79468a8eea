world: depot
at: "2027-01-09T17:53:00Z"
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
        clock_offset_ms: -5
        control: true
        disk_free_percent: { "$unobserved": "node1: /var/lib/docker: Permission denied" }
        engine_id: "OXSL:5VWG:6BG2:6EHX:HJ7G:KTCK:YUBD:YTMS:7ESD:7WHM:6AZV:QARJ"
        error: "rpc error: code = Unknown desc = The swarm does not have a leader. It's possible that too few managers are online. Make sure more than half of the managers are online."
        host: node1
        key_locked: { "$unobserved": "node1: /var/lib/docker: Permission denied" }
        local_state: active
        members:
          se5vv0i0jcg1jvcgmfxtqcrzj: "10.99.80.2:2377"
          wsx8tpszh6bpmc2mhpeaeapvs: "10.99.80.3:2377"
          y7vb7bl8s86ymejbzkfsrt6wk: "10.99.80.1:2377"
        node_id: y7vb7bl8s86ymejbzkfsrt6wk
        root_dir: /var/lib/docker
        runs_tasks: true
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
      se5vv0i0jcg1jvcgmfxtqcrzj:
        addr: "10.99.80.2:2377"
        answers: false
        in_raft: true
        members: []
        name: node2
        reachability: unknown
      wsx8tpszh6bpmc2mhpeaeapvs:
        addr: "10.99.80.3:2377"
        answers: false
        in_raft: true
        members: []
        name: node3
        reachability: unknown
      y7vb7bl8s86ymejbzkfsrt6wk:
        addr: "10.99.80.1:2377"
        answers: true
        host: node1
        in_raft: true
        members: [se5vv0i0jcg1jvcgmfxtqcrzj, wsx8tpszh6bpmc2mhpeaeapvs, y7vb7bl8s86ymejbzkfsrt6wk]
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
