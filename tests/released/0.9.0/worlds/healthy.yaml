world: depot
at: "2027-01-09T17:52:17Z"
nodes:
  node1: { address: 10.99.80.1 }
  node2: { address: 10.99.80.2 }
  node3: { address: 10.99.80.3 }
state:
  swarm:
    cluster: { autolock: "off", created: 1799517126601, id: wb7dz15fn2f3s1yz51pr9upi9 }
    engines:
      node1:
        address: 10.99.80.1
        answers: true
        cert_expires: { "$unobserved": "node1: /var/lib/docker: Permission denied" }
        clock_offset_ms: -9
        cluster_id: wb7dz15fn2f3s1yz51pr9upi9
        control: true
        disk_free_percent: { "$unobserved": "node1: /var/lib/docker: Permission denied" }
        engine_id: "OXSL:5VWG:6BG2:6EHX:HJ7G:KTCK:YUBD:YTMS:7ESD:7WHM:6AZV:QARJ"
        host: node1
        key_locked: { "$unobserved": "node1: /var/lib/docker: Permission denied" }
        leader: y7vb7bl8s86ymejbzkfsrt6wk
        local_state: active
        members:
          se5vv0i0jcg1jvcgmfxtqcrzj: "10.99.80.2:2377"
          wsx8tpszh6bpmc2mhpeaeapvs: "10.99.80.3:2377"
          y7vb7bl8s86ymejbzkfsrt6wk: "10.99.80.1:2377"
        node_id: y7vb7bl8s86ymejbzkfsrt6wk
        root_dir: /var/lib/docker
        runs_tasks: true
        site_address: 10.99.80.1
        snapshot_bytes: { "$unobserved": quorate cannot read files on the leader node1 }
        swarm_dir: unknown
        version: "20.10.24+dfsg1"
      node2:
        address: 10.99.80.2
        answers: true
        cert_expires: { "$unobserved": "node2: /var/lib/docker: Permission denied" }
        clock_offset_ms: -14
        cluster_id: wb7dz15fn2f3s1yz51pr9upi9
        control: true
        disk_free_percent: { "$unobserved": "node2: /var/lib/docker: Permission denied" }
        engine_id: "5DOK:WRJD:J2HC:QYJQ:M72G:LMMS:N5PY:MWOL:GH5N:V7W3:SOTL:7XU6"
        host: node2
        key_locked: { "$unobserved": "node2: /var/lib/docker: Permission denied" }
        leader: y7vb7bl8s86ymejbzkfsrt6wk
        local_state: active
        members:
          se5vv0i0jcg1jvcgmfxtqcrzj: "10.99.80.2:2377"
          wsx8tpszh6bpmc2mhpeaeapvs: "10.99.80.3:2377"
          y7vb7bl8s86ymejbzkfsrt6wk: "10.99.80.1:2377"
        node_id: se5vv0i0jcg1jvcgmfxtqcrzj
        root_dir: /var/lib/docker
        runs_tasks: true
        site_address: 10.99.80.2
        swarm_dir: unknown
        version: "20.10.24+dfsg1"
      node3:
        address: 10.99.80.3
        answers: true
        cert_expires: { "$unobserved": "node3: /var/lib/docker: Permission denied" }
        clock_offset_ms: -14
        cluster_id: wb7dz15fn2f3s1yz51pr9upi9
        control: true
        disk_free_percent: { "$unobserved": "node3: /var/lib/docker: Permission denied" }
        engine_id: "XVKU:ZLJZ:DBYB:6RKA:OZIS:TATF:FQAB:KWSA:ZJCU:H27C:OSBW:MCPD"
        host: node3
        key_locked: { "$unobserved": "node3: /var/lib/docker: Permission denied" }
        leader: y7vb7bl8s86ymejbzkfsrt6wk
        local_state: active
        members:
          se5vv0i0jcg1jvcgmfxtqcrzj: "10.99.80.2:2377"
          wsx8tpszh6bpmc2mhpeaeapvs: "10.99.80.3:2377"
          y7vb7bl8s86ymejbzkfsrt6wk: "10.99.80.1:2377"
        node_id: wsx8tpszh6bpmc2mhpeaeapvs
        root_dir: /var/lib/docker
        runs_tasks: true
        site_address: 10.99.80.3
        swarm_dir: unknown
        version: "20.10.24+dfsg1"
    leader: y7vb7bl8s86ymejbzkfsrt6wk
    leaders:
      y7vb7bl8s86ymejbzkfsrt6wk:
        name: node1
        named_by: [node1, node2, node3]
    managers:
      se5vv0i0jcg1jvcgmfxtqcrzj:
        addr: "10.99.80.2:2377"
        answers: true
        host: node2
        in_raft: true
        leader: y7vb7bl8s86ymejbzkfsrt6wk
        members: [se5vv0i0jcg1jvcgmfxtqcrzj, wsx8tpszh6bpmc2mhpeaeapvs, y7vb7bl8s86ymejbzkfsrt6wk]
        name: node2
        reachability: reachable
      wsx8tpszh6bpmc2mhpeaeapvs:
        addr: "10.99.80.3:2377"
        answers: true
        host: node3
        in_raft: true
        leader: y7vb7bl8s86ymejbzkfsrt6wk
        members: [se5vv0i0jcg1jvcgmfxtqcrzj, wsx8tpszh6bpmc2mhpeaeapvs, y7vb7bl8s86ymejbzkfsrt6wk]
        name: node3
        reachability: reachable
      y7vb7bl8s86ymejbzkfsrt6wk:
        addr: "10.99.80.1:2377"
        answers: true
        host: node1
        in_raft: true
        leader: y7vb7bl8s86ymejbzkfsrt6wk
        members: [se5vv0i0jcg1jvcgmfxtqcrzj, wsx8tpszh6bpmc2mhpeaeapvs, y7vb7bl8s86ymejbzkfsrt6wk]
        name: node1
        reachability: reachable
    nodes:
      se5vv0i0jcg1jvcgmfxtqcrzj:
        addr: 10.99.80.2
        availability: active
        ghost: false
        host: node2
        in_raft: true
        labels: {}
        name: node2
        role: manager
        state: ready
      wsx8tpszh6bpmc2mhpeaeapvs:
        addr: 10.99.80.3
        availability: active
        ghost: false
        host: node3
        in_raft: true
        labels: {}
        name: node3
        role: manager
        state: ready
      y7vb7bl8s86ymejbzkfsrt6wk:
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
        id: uq8fthdhbw0yca7omj95iwkle
        local_volume: false
        mode: replicated
        overlay: false
        running: 3
        spread: { se5vv0i0jcg1jvcgmfxtqcrzj: 1, wsx8tpszh6bpmc2mhpeaeapvs: 1, y7vb7bl8s86ymejbzkfsrt6wk: 1 }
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
