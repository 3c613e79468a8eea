world: depot
at: "2026-12-26T06:27:25Z"
nodes:
  node1: { address: 10.99.80.1 }
  node2: { address: 10.99.80.2 }
  node3: { address: 10.99.80.3 }
state:
  swarm:
    cluster: { autolock: "off", id: u7nukledvvcwryyv7taqilymw }
    engines:
      node1:
        address: 10.99.80.1
        answers: true
        cert_expires: { "$unobserved": "node1: /var/lib/docker: Permission denied" }
        clock_offset_ms: -60
        cluster_id: u7nukledvvcwryyv7taqilymw
        control: true
        disk_free_percent: { "$unobserved": "node1: /var/lib/docker: Permission denied" }
        host: node1
        key_locked: { "$unobserved": "node1: /var/lib/docker: Permission denied" }
        leader: iug6nidvyfsfrdk01avj469ph
        local_state: active
        members:
          iug6nidvyfsfrdk01avj469ph: "10.99.80.1:2377"
          rduoywfm5kn0gdzgo30ciy2pc: "10.99.80.3:2377"
          znlckqjdetlxvhc27sktzh219: "10.99.80.2:2377"
        node_id: iug6nidvyfsfrdk01avj469ph
        root_dir: /var/lib/docker
        site_address: 10.99.80.1
        snapshot_bytes: { "$unobserved": quorate cannot read files on the leader node1 }
        swarm_dir: unknown
        version: "20.10.24+dfsg1"
      node2:
        address: 10.99.80.2
        answers: true
        cert_expires: { "$unobserved": "node2: /var/lib/docker: Permission denied" }
        clock_offset_ms: -60
        cluster_id: u7nukledvvcwryyv7taqilymw
        control: true
        disk_free_percent: { "$unobserved": "node2: /var/lib/docker: Permission denied" }
        host: node2
        key_locked: { "$unobserved": "node2: /var/lib/docker: Permission denied" }
        leader: iug6nidvyfsfrdk01avj469ph
        local_state: active
        members:
          iug6nidvyfsfrdk01avj469ph: "10.99.80.1:2377"
          rduoywfm5kn0gdzgo30ciy2pc: "10.99.80.3:2377"
          znlckqjdetlxvhc27sktzh219: "10.99.80.2:2377"
        node_id: znlckqjdetlxvhc27sktzh219
        root_dir: /var/lib/docker
        site_address: 10.99.80.2
        swarm_dir: unknown
        version: "20.10.24+dfsg1"
      node3:
        address: 10.99.80.3
        answers: true
        cert_expires: { "$unobserved": "node3: /var/lib/docker: Permission denied" }
        clock_offset_ms: -86
        cluster_id: u7nukledvvcwryyv7taqilymw
        control: true
        disk_free_percent: { "$unobserved": "node3: /var/lib/docker: Permission denied" }
        host: node3
        key_locked: { "$unobserved": "node3: /var/lib/docker: Permission denied" }
        leader: iug6nidvyfsfrdk01avj469ph
        local_state: active
        members:
          iug6nidvyfsfrdk01avj469ph: "10.99.80.1:2377"
          rduoywfm5kn0gdzgo30ciy2pc: "10.99.80.3:2377"
          znlckqjdetlxvhc27sktzh219: "10.99.80.2:2377"
        node_id: rduoywfm5kn0gdzgo30ciy2pc
        root_dir: /var/lib/docker
        site_address: 10.99.80.3
        swarm_dir: unknown
        version: "20.10.24+dfsg1"
    leader: iug6nidvyfsfrdk01avj469ph
    leaders:
      iug6nidvyfsfrdk01avj469ph:
        name: node1
        named_by: [node1, node2, node3]
    managers:
      iug6nidvyfsfrdk01avj469ph:
        addr: "10.99.80.1:2377"
        answers: true
        host: node1
        in_raft: true
        leader: iug6nidvyfsfrdk01avj469ph
        members: [iug6nidvyfsfrdk01avj469ph, rduoywfm5kn0gdzgo30ciy2pc, znlckqjdetlxvhc27sktzh219]
        name: node1
        reachability: reachable
      rduoywfm5kn0gdzgo30ciy2pc:
        addr: "10.99.80.3:2377"
        answers: true
        host: node3
        in_raft: true
        leader: iug6nidvyfsfrdk01avj469ph
        members: [iug6nidvyfsfrdk01avj469ph, rduoywfm5kn0gdzgo30ciy2pc, znlckqjdetlxvhc27sktzh219]
        name: node3
        reachability: reachable
      znlckqjdetlxvhc27sktzh219:
        addr: "10.99.80.2:2377"
        answers: true
        host: node2
        in_raft: true
        leader: iug6nidvyfsfrdk01avj469ph
        members: [iug6nidvyfsfrdk01avj469ph, rduoywfm5kn0gdzgo30ciy2pc, znlckqjdetlxvhc27sktzh219]
        name: node2
        reachability: reachable
    nodes:
      iug6nidvyfsfrdk01avj469ph:
        addr: 10.99.80.1
        availability: active
        ghost: false
        host: node1
        in_raft: true
        labels: {}
        name: node1
        role: manager
        state: ready
      rduoywfm5kn0gdzgo30ciy2pc:
        addr: 10.99.80.3
        availability: active
        ghost: false
        host: node3
        in_raft: true
        labels: {}
        name: node3
        role: manager
        state: ready
      znlckqjdetlxvhc27sktzh219:
        addr: 10.99.80.2
        availability: active
        ghost: false
        host: node2
        in_raft: true
        labels: {}
        name: node2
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
        id: vhiva67fqsuxkuqnmaowqy6r5
        local_volume: false
        mode: replicated
        running: 3
        spread: { iug6nidvyfsfrdk01avj469ph: 1, rduoywfm5kn0gdzgo30ciy2pc: 1, znlckqjdetlxvhc27sktzh219: 1 }
    split: false
  docker:
    nodes:
      node1:
        answers: true
        images: { "lab/sleep:latest": true }
      node2:
        answers: true
        images: { "lab/sleep:latest": true }
      node3:
        answers: true
        images: { "lab/sleep:latest": true }
  doors:
    open: { back: false, front: true }
