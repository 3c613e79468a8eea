# A new cluster was forced on node1, and the records of node2 and node3 were removed too early.
# node2 and node3 came back and still run the old swarm, so two swarms have the same ID.
world: two-leaders
nodes:
  node1: { address: 10.0.0.1 }
  node2: { address: 10.0.0.2 }
  node3: { address: 10.0.0.3 }
  node4: { address: 10.0.0.4 }
state:
  swarm:
    cluster: { id: w0rldw0rldw0rldw0rldw0rld, autolock: "off" }
    quorum: { held: true, voters: 3, needed: 2, answering: 2, why: "2 of 3 managers answer, and name the same leader" }
    leader: bbbb2node2bbbbbbbbbbbbbbb
    leaders:
      aaaa1node1aaaaaaaaaaaaaaa: { name: node1, named_by: [node1] }
      bbbb2node2bbbbbbbbbbbbbbb: { name: node2, named_by: [node2, node3] }
    split: true
    engines:
      node1:
        answers: true
        local_state: active
        control: true
        node_id: aaaa1node1aaaaaaaaaaaaaaa
        address: 10.0.0.1
        host: node1
        leader: aaaa1node1aaaaaaaaaaaaaaa
        cluster_id: w0rldw0rldw0rldw0rldw0rld
        version: 20.10.24
        root_dir: /var/lib/docker
        swarm_dir: present
        disk_free_percent: 69
        clock_offset_ms: 3
        cert_expires: "2027-02-21T08:26:00Z"
        key_locked: false
        members: { aaaa1node1aaaaaaaaaaaaaaa: "10.0.0.1:2377" }
      node2:
        answers: true
        local_state: active
        control: true
        node_id: bbbb2node2bbbbbbbbbbbbbbb
        address: 10.0.0.2
        host: node2
        leader: bbbb2node2bbbbbbbbbbbbbbb
        cluster_id: w0rldw0rldw0rldw0rldw0rld
        version: 20.10.24
        root_dir: /var/lib/docker
        swarm_dir: present
        disk_free_percent: 68
        clock_offset_ms: 6
        cert_expires: "2027-02-21T08:26:00Z"
        key_locked: false
        members: { aaaa1node1aaaaaaaaaaaaaaa: "10.0.0.1:2377", bbbb2node2bbbbbbbbbbbbbbb: "10.0.0.2:2377", cccc3node3ccccccccccccccc: "10.0.0.3:2377" }
      node3:
        answers: true
        local_state: active
        control: true
        node_id: cccc3node3ccccccccccccccc
        address: 10.0.0.3
        host: node3
        leader: bbbb2node2bbbbbbbbbbbbbbb
        cluster_id: w0rldw0rldw0rldw0rldw0rld
        version: 20.10.24
        root_dir: /var/lib/docker
        swarm_dir: present
        disk_free_percent: 67
        clock_offset_ms: 9
        cert_expires: "2027-02-21T08:26:00Z"
        key_locked: false
        members: { aaaa1node1aaaaaaaaaaaaaaa: "10.0.0.1:2377", bbbb2node2bbbbbbbbbbbbbbb: "10.0.0.2:2377", cccc3node3ccccccccccccccc: "10.0.0.3:2377" }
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
    managers:
      aaaa1node1aaaaaaaaaaaaaaa:
        name: node1
        host: node1
        addr: "10.0.0.1:2377"
        answers: true
        in_raft: true
        reachability: unreachable
        leader: aaaa1node1aaaaaaaaaaaaaaa
        members: [aaaa1node1aaaaaaaaaaaaaaa]
      bbbb2node2bbbbbbbbbbbbbbb:
        name: node2
        host: node2
        addr: "10.0.0.2:2377"
        answers: true
        in_raft: true
        reachability: reachable
        leader: bbbb2node2bbbbbbbbbbbbbbb
        members: [aaaa1node1aaaaaaaaaaaaaaa, bbbb2node2bbbbbbbbbbbbbbb, cccc3node3ccccccccccccccc]
      cccc3node3ccccccccccccccc:
        name: node3
        host: node3
        addr: "10.0.0.3:2377"
        answers: true
        in_raft: true
        reachability: reachable
        leader: bbbb2node2bbbbbbbbbbbbbbb
        members: [aaaa1node1aaaaaaaaaaaaaaa, bbbb2node2bbbbbbbbbbbbbbb, cccc3node3ccccccccccccccc]
    nodes:
      aaaa1node1aaaaaaaaaaaaaaa: { name: node1, host: node1, role: manager, in_raft: true, state: down, availability: active, labels: {}, addr: 10.0.0.1, ghost: false }
      bbbb2node2bbbbbbbbbbbbbbb: { name: node2, host: node2, role: manager, in_raft: true, state: ready, availability: active, labels: {}, addr: 10.0.0.2, ghost: false }
      cccc3node3ccccccccccccccc: { name: node3, host: node3, role: manager, in_raft: true, state: ready, availability: active, labels: {}, addr: 10.0.0.3, ghost: false }
      dddd4node4ddddddddddddddd: { name: node4, host: node4, role: worker, in_raft: false, state: ready, availability: active, labels: {}, addr: 10.0.0.4, ghost: false }
    services:
      web:
        id: s1websvcs1websvcs1websvcs
        mode: replicated
        desired: 4
        running: 4
        local_volume: false
        constrained: false
        force_update: 0
        spread: { aaaa1node1aaaaaaaaaaaaaaa: 1, bbbb2node2bbbbbbbbbbbbbbb: 1, cccc3node3ccccccccccccccc: 1, dddd4node4ddddddddddddddd: 1 }
    others:
      aaaa1node1aaaaaaaaaaaaaaa:
        cluster: { id: w0rldw0rldw0rldw0rldw0rld, autolock: "off" }
        quorum: { held: true, voters: 1, needed: 1, answering: 1, why: "1 of 1 managers answer, and name the same leader" }
        managers:
          aaaa1node1aaaaaaaaaaaaaaa:
            name: node1
            host: node1
            addr: "10.0.0.1:2377"
            answers: true
            in_raft: true
            reachability: reachable
            leader: aaaa1node1aaaaaaaaaaaaaaa
            members: [aaaa1node1aaaaaaaaaaaaaaa]
        nodes:
          aaaa1node1aaaaaaaaaaaaaaa: { name: node1, host: node1, role: manager, in_raft: true, state: ready, availability: active, labels: {}, addr: 10.0.0.1, ghost: false }
          dddd4node4ddddddddddddddd: { name: node4, host: node4, role: worker, in_raft: false, state: down, availability: active, labels: {}, addr: 10.0.0.4, ghost: false }
        services:
          web:
            id: s1websvcs1websvcs1websvcs
            mode: replicated
            desired: 4
            running: 4
            local_volume: false
            constrained: false
            force_update: 0
            spread: { aaaa1node1aaaaaaaaaaaaaaa: 4 }
