world: depot
at: "2026-12-26T20:37:25Z"
nodes:
  node1: { address: 10.99.80.1 }
  node2: { address: 10.99.80.2 }
  node3: { address: 10.99.80.3 }
state:
  swarm:
    cluster: { autolock: "off", id: zc8qy358nkuxcxo220qq7ioex }
    engines:
      node1:
        address: 10.99.80.1
        answers: true
        cert_expires: { "$unobserved": "node1: /var/lib/docker: Permission denied" }
        clock_offset_ms: -5
        cluster_id: zc8qy358nkuxcxo220qq7ioex
        control: true
        disk_free_percent: { "$unobserved": "node1: /var/lib/docker: Permission denied" }
        host: node1
        key_locked: { "$unobserved": "node1: /var/lib/docker: Permission denied" }
        leader: wmhduimg8ewyywgyu62zkonbd
        local_state: active
        members:
          "3ai4nmvfgplcfeshw2j5n91z2": "10.99.80.3:2377"
          wmhduimg8ewyywgyu62zkonbd: "10.99.80.1:2377"
          x0rywwx7gh47urfhgl51wn6dm: "10.99.80.2:2377"
        node_id: wmhduimg8ewyywgyu62zkonbd
        root_dir: /var/lib/docker
        site_address: 10.99.80.1
        snapshot_bytes: { "$unobserved": quorate cannot read files on the leader node1 }
        swarm_dir: unknown
        version: "20.10.24+dfsg1"
      node2:
        address: 10.99.80.2
        answers: true
        cert_expires: { "$unobserved": "node2: /var/lib/docker: Permission denied" }
        clock_offset_ms: -7
        cluster_id: zc8qy358nkuxcxo220qq7ioex
        control: true
        disk_free_percent: { "$unobserved": "node2: /var/lib/docker: Permission denied" }
        host: node2
        key_locked: { "$unobserved": "node2: /var/lib/docker: Permission denied" }
        leader: wmhduimg8ewyywgyu62zkonbd
        local_state: active
        members:
          "3ai4nmvfgplcfeshw2j5n91z2": "10.99.80.3:2377"
          wmhduimg8ewyywgyu62zkonbd: "10.99.80.1:2377"
          x0rywwx7gh47urfhgl51wn6dm: "10.99.80.2:2377"
        node_id: x0rywwx7gh47urfhgl51wn6dm
        root_dir: /var/lib/docker
        site_address: 10.99.80.2
        swarm_dir: unknown
        version: "20.10.24+dfsg1"
      node3:
        address: 10.99.80.3
        answers: true
        cert_expires: { "$unobserved": "node3: /var/lib/docker: Permission denied" }
        clock_offset_ms: -9
        cluster_id: zc8qy358nkuxcxo220qq7ioex
        control: true
        disk_free_percent: { "$unobserved": "node3: /var/lib/docker: Permission denied" }
        host: node3
        key_locked: { "$unobserved": "node3: /var/lib/docker: Permission denied" }
        leader: wmhduimg8ewyywgyu62zkonbd
        local_state: active
        members:
          "3ai4nmvfgplcfeshw2j5n91z2": "10.99.80.3:2377"
          wmhduimg8ewyywgyu62zkonbd: "10.99.80.1:2377"
          x0rywwx7gh47urfhgl51wn6dm: "10.99.80.2:2377"
        node_id: "3ai4nmvfgplcfeshw2j5n91z2"
        root_dir: /var/lib/docker
        site_address: 10.99.80.3
        swarm_dir: unknown
        version: "20.10.24+dfsg1"
    leader: wmhduimg8ewyywgyu62zkonbd
    leaders:
      wmhduimg8ewyywgyu62zkonbd:
        name: node1
        named_by: [node1, node2, node3]
    managers:
      "3ai4nmvfgplcfeshw2j5n91z2":
        addr: "10.99.80.3:2377"
        answers: true
        host: node3
        in_raft: true
        leader: wmhduimg8ewyywgyu62zkonbd
        members: ["3ai4nmvfgplcfeshw2j5n91z2", wmhduimg8ewyywgyu62zkonbd, x0rywwx7gh47urfhgl51wn6dm]
        name: node3
        reachability: reachable
      wmhduimg8ewyywgyu62zkonbd:
        addr: "10.99.80.1:2377"
        answers: true
        host: node1
        in_raft: true
        leader: wmhduimg8ewyywgyu62zkonbd
        members: ["3ai4nmvfgplcfeshw2j5n91z2", wmhduimg8ewyywgyu62zkonbd, x0rywwx7gh47urfhgl51wn6dm]
        name: node1
        reachability: reachable
      x0rywwx7gh47urfhgl51wn6dm:
        addr: "10.99.80.2:2377"
        answers: true
        host: node2
        in_raft: true
        leader: wmhduimg8ewyywgyu62zkonbd
        members: ["3ai4nmvfgplcfeshw2j5n91z2", wmhduimg8ewyywgyu62zkonbd, x0rywwx7gh47urfhgl51wn6dm]
        name: node2
        reachability: reachable
    nodes:
      "3ai4nmvfgplcfeshw2j5n91z2":
        addr: 10.99.80.3
        availability: active
        ghost: false
        host: node3
        in_raft: true
        labels: {}
        name: node3
        role: manager
        state: ready
      wmhduimg8ewyywgyu62zkonbd:
        addr: 10.99.80.1
        availability: active
        ghost: false
        host: node1
        in_raft: true
        labels: {}
        name: node1
        role: manager
        state: ready
      x0rywwx7gh47urfhgl51wn6dm:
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
        id: jkg861vok7lrcfr6abrjw5rp2
        local_volume: false
        mode: replicated
        overlay: false
        running: 3
        spread: { "3ai4nmvfgplcfeshw2j5n91z2": 1, wmhduimg8ewyywgyu62zkonbd: 1, x0rywwx7gh47urfhgl51wn6dm: 1 }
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
