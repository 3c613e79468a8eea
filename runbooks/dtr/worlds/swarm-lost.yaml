# node2 and node3 do not answer, so the swarm has no quorum. One of the three DTR replicas is on a node that is down. quorate must recover the swarm first.
world: swarm-lost
nodes:
  node1: { address: 10.0.0.1 }
  node2: { address: 10.0.0.2 }
  node3: { address: 10.0.0.3 }
  node4: { address: 10.0.0.4 }
  node5: { address: 10.0.0.5 }
  node6: { address: 10.0.0.6 }
  node7: { address: 10.0.0.7 }
state:
  swarm:
    cluster: { autolock: "off" }
    quorum: { held: false, voters: 3, needed: 2, answering: 1, why: "node1: GET /nodes answered 500: The swarm does not have a leader." }
    leaders: {}
    split: false
    engines:
      node1:
        answers: true
        local_state: active
        control: true
        node_id: aaaa1node1aaaaaaaaaaaaaaa
        address: 10.0.0.1
        host: node1
        error: "The swarm does not have a leader."
        version: 20.10.24
        root_dir: /var/lib/docker
        swarm_dir: present
        disk_free_percent: 69
        clock_offset_ms: 3
        cert_expires: "2027-02-21T08:26:00Z"
        key_locked: false
        members: { aaaa1node1aaaaaaaaaaaaaaa: "10.0.0.1:2377", bbbb2node2bbbbbbbbbbbbbbb: "10.0.0.2:2377", cccc3node3ccccccccccccccc: "10.0.0.3:2377" }
      node2: { answers: false, control: false, why: "connection refused", address: 10.0.0.2, members: {} }
      node3: { answers: false, control: false, why: "connection refused", address: 10.0.0.3, members: {} }
      node4:
        answers: true
        local_state: active
        control: false
        node_id: dddd4node4ddddddddddddddd
        address: 10.0.0.4
        host: node4
        version: 20.10.24
        root_dir: /var/lib/docker
        swarm_dir: present
        disk_free_percent: 66
        clock_offset_ms: 12
        cert_expires: "2027-02-21T08:26:00Z"
        key_locked: false
        members: { aaaa1node1aaaaaaaaaaaaaaa: "10.0.0.1:2377", bbbb2node2bbbbbbbbbbbbbbb: "10.0.0.2:2377", cccc3node3ccccccccccccccc: "10.0.0.3:2377" }
      node5:
        answers: true
        local_state: active
        control: false
        node_id: eeee5node5eeeeeeeeeeeeeee
        address: 10.0.0.5
        host: node5
        version: 20.10.24
        root_dir: /var/lib/docker
        swarm_dir: present
        disk_free_percent: 66
        clock_offset_ms: 12
        cert_expires: "2027-02-21T08:26:00Z"
        key_locked: false
        members: { aaaa1node1aaaaaaaaaaaaaaa: "10.0.0.1:2377", bbbb2node2bbbbbbbbbbbbbbb: "10.0.0.2:2377", cccc3node3ccccccccccccccc: "10.0.0.3:2377" }
      node7:
        answers: true
        local_state: active
        control: false
        node_id: ffff7node7fffffffffffffff
        address: 10.0.0.7
        host: node7
        version: 20.10.24
        root_dir: /var/lib/docker
        swarm_dir: present
        disk_free_percent: 66
        clock_offset_ms: 12
        cert_expires: "2027-02-21T08:26:00Z"
        key_locked: false
        members: { aaaa1node1aaaaaaaaaaaaaaa: "10.0.0.1:2377", bbbb2node2bbbbbbbbbbbbbbb: "10.0.0.2:2377", cccc3node3ccccccccccccccc: "10.0.0.3:2377" }
      node6: { answers: false, control: false, why: "connection refused", address: 10.0.0.6, members: {} }
    managers:
      aaaa1node1aaaaaaaaaaaaaaa:
        name: node1
        host: node1
        addr: "10.0.0.1:2377"
        answers: true
        in_raft: true
        reachability: unknown
        members: [aaaa1node1aaaaaaaaaaaaaaa, bbbb2node2bbbbbbbbbbbbbbb, cccc3node3ccccccccccccccc]
      bbbb2node2bbbbbbbbbbbbbbb:
        name: node2
        addr: "10.0.0.2:2377"
        answers: false
        in_raft: true
        reachability: unknown
        members: []
      cccc3node3ccccccccccccccc:
        name: node3
        addr: "10.0.0.3:2377"
        answers: false
        in_raft: true
        reachability: unknown
        members: []
    nodes: {}
    services: {}
  dtr:
    installed: true
    credentials: proved
    version: 2.7.6
    cut: false
    quorum: { held: true, voters: 3, needed: 2, healthy: 2, why: "aaa10e1c15b6: cluster_status names 2 of 3 replicas OK" }
    replicas:
      aaa10e1c15b6:
        node: node4
        address: "10.0.0.4:443"
        answers: true
        health: healthy
        members: [aaa10e1c15b6, bbb20e1c15b6, ccc30e1c15b6]
        side: a
        volumes: present
        last_good: 5
        version: 2.7.6
      bbb20e1c15b6:
        node: node5
        address: "10.0.0.5:443"
        answers: true
        health: healthy
        members: [aaa10e1c15b6, bbb20e1c15b6, ccc30e1c15b6]
        side: a
        volumes: present
        last_good: 6
        version: 2.7.6
      ccc30e1c15b6:
        node: node6
        address: "10.0.0.6:443"
        answers: false
        health: unknown
        members: [aaa10e1c15b6, bbb20e1c15b6, ccc30e1c15b6]
        side: a
        volumes: unknown
        version: 2.7.6
    gone: {}
    nodes:
      node4: { side: a }
      node5: { side: a }
      node6: { side: a }
      node7: {}
