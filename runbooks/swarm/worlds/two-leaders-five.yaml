# A network partition separated node4 and node5 from the other managers. A new cluster was forced on node4, and node5 joined it. Then the network was repaired.
# node1 to node3 still run the old swarm, in which node4 and node5 still count as lost managers.
world: two-leaders-five
nodes:
  node1: { address: 10.0.0.1 }
  node2: { address: 10.0.0.2 }
  node3: { address: 10.0.0.3 }
  node4: { address: 10.0.0.4 }
  node5: { address: 10.0.0.5 }
state:
  swarm:
    cluster: { id: w0rldw0rldw0rldw0rldw0rld, autolock: "off" }
    quorum: { held: true, voters: 5, needed: 3, answering: 3, why: "3 of 5 managers answer, and name the same leader" }
    leader: aaaa1node1aaaaaaaaaaaaaaa
    leaders:
      aaaa1node1aaaaaaaaaaaaaaa: { name: node1, named_by: [node1, node2, node3] }
      dddd4node4ddddddddddddddd: { name: node4, named_by: [node4, node5] }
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
        disk_free_percent: 61
        clock_offset_ms: 3
        cert_expires: "2027-02-21T08:26:00Z"
        key_locked: false
        members: { aaaa1node1aaaaaaaaaaaaaaa: "10.0.0.1:2377", bbbb2node2bbbbbbbbbbbbbbb: "10.0.0.2:2377", cccc3node3ccccccccccccccc: "10.0.0.3:2377", dddd4node4ddddddddddddddd: "10.0.0.4:2377", eeee5node5eeeeeeeeeeeeeee: "10.0.0.5:2377" }
      node2:
        answers: true
        local_state: active
        control: true
        node_id: bbbb2node2bbbbbbbbbbbbbbb
        address: 10.0.0.2
        host: node2
        leader: aaaa1node1aaaaaaaaaaaaaaa
        cluster_id: w0rldw0rldw0rldw0rldw0rld
        version: 20.10.24
        root_dir: /var/lib/docker
        swarm_dir: present
        disk_free_percent: 62
        clock_offset_ms: 6
        cert_expires: "2027-02-21T08:26:00Z"
        key_locked: false
        members: { aaaa1node1aaaaaaaaaaaaaaa: "10.0.0.1:2377", bbbb2node2bbbbbbbbbbbbbbb: "10.0.0.2:2377", cccc3node3ccccccccccccccc: "10.0.0.3:2377", dddd4node4ddddddddddddddd: "10.0.0.4:2377", eeee5node5eeeeeeeeeeeeeee: "10.0.0.5:2377" }
      node3:
        answers: true
        local_state: active
        control: true
        node_id: cccc3node3ccccccccccccccc
        address: 10.0.0.3
        host: node3
        leader: aaaa1node1aaaaaaaaaaaaaaa
        cluster_id: w0rldw0rldw0rldw0rldw0rld
        version: 20.10.24
        root_dir: /var/lib/docker
        swarm_dir: present
        disk_free_percent: 63
        clock_offset_ms: 9
        cert_expires: "2027-02-21T08:26:00Z"
        key_locked: false
        members: { aaaa1node1aaaaaaaaaaaaaaa: "10.0.0.1:2377", bbbb2node2bbbbbbbbbbbbbbb: "10.0.0.2:2377", cccc3node3ccccccccccccccc: "10.0.0.3:2377", dddd4node4ddddddddddddddd: "10.0.0.4:2377", eeee5node5eeeeeeeeeeeeeee: "10.0.0.5:2377" }
      node4:
        answers: true
        local_state: active
        control: true
        node_id: dddd4node4ddddddddddddddd
        address: 10.0.0.4
        host: node4
        leader: dddd4node4ddddddddddddddd
        cluster_id: w0rldw0rldw0rldw0rldw0rld
        version: 20.10.24
        root_dir: /var/lib/docker
        swarm_dir: present
        disk_free_percent: 64
        clock_offset_ms: 12
        cert_expires: "2027-02-21T08:26:00Z"
        key_locked: false
        members: { dddd4node4ddddddddddddddd: "10.0.0.4:2377", eeee5node5eeeeeeeeeeeeeee: "10.0.0.5:2377" }
      node5:
        answers: true
        local_state: active
        control: true
        node_id: eeee5node5eeeeeeeeeeeeeee
        address: 10.0.0.5
        host: node5
        leader: dddd4node4ddddddddddddddd
        cluster_id: w0rldw0rldw0rldw0rldw0rld
        version: 20.10.24
        root_dir: /var/lib/docker
        swarm_dir: present
        disk_free_percent: 65
        clock_offset_ms: 15
        cert_expires: "2027-02-21T08:26:00Z"
        key_locked: false
        members: { dddd4node4ddddddddddddddd: "10.0.0.4:2377", eeee5node5eeeeeeeeeeeeeee: "10.0.0.5:2377" }
    managers:
      aaaa1node1aaaaaaaaaaaaaaa:
        name: node1
        host: node1
        addr: "10.0.0.1:2377"
        answers: true
        in_raft: true
        reachability: reachable
        leader: aaaa1node1aaaaaaaaaaaaaaa
        members: [aaaa1node1aaaaaaaaaaaaaaa, bbbb2node2bbbbbbbbbbbbbbb, cccc3node3ccccccccccccccc, dddd4node4ddddddddddddddd, eeee5node5eeeeeeeeeeeeeee]
      bbbb2node2bbbbbbbbbbbbbbb:
        name: node2
        host: node2
        addr: "10.0.0.2:2377"
        answers: true
        in_raft: true
        reachability: reachable
        leader: aaaa1node1aaaaaaaaaaaaaaa
        members: [aaaa1node1aaaaaaaaaaaaaaa, bbbb2node2bbbbbbbbbbbbbbb, cccc3node3ccccccccccccccc, dddd4node4ddddddddddddddd, eeee5node5eeeeeeeeeeeeeee]
      cccc3node3ccccccccccccccc:
        name: node3
        host: node3
        addr: "10.0.0.3:2377"
        answers: true
        in_raft: true
        reachability: reachable
        leader: aaaa1node1aaaaaaaaaaaaaaa
        members: [aaaa1node1aaaaaaaaaaaaaaa, bbbb2node2bbbbbbbbbbbbbbb, cccc3node3ccccccccccccccc, dddd4node4ddddddddddddddd, eeee5node5eeeeeeeeeeeeeee]
      dddd4node4ddddddddddddddd:
        name: node4
        host: node4
        addr: "10.0.0.4:2377"
        answers: true
        in_raft: true
        reachability: unreachable
        leader: dddd4node4ddddddddddddddd
        members: [dddd4node4ddddddddddddddd, eeee5node5eeeeeeeeeeeeeee]
      eeee5node5eeeeeeeeeeeeeee:
        name: node5
        host: node5
        addr: "10.0.0.5:2377"
        answers: true
        in_raft: true
        reachability: unreachable
        leader: dddd4node4ddddddddddddddd
        members: [dddd4node4ddddddddddddddd, eeee5node5eeeeeeeeeeeeeee]
    nodes:
      aaaa1node1aaaaaaaaaaaaaaa: { name: node1, host: node1, role: manager, in_raft: true, state: ready, availability: active, labels: {}, addr: 10.0.0.1, ghost: false }
      bbbb2node2bbbbbbbbbbbbbbb: { name: node2, host: node2, role: manager, in_raft: true, state: ready, availability: active, labels: {}, addr: 10.0.0.2, ghost: false }
      cccc3node3ccccccccccccccc: { name: node3, host: node3, role: manager, in_raft: true, state: ready, availability: active, labels: {}, addr: 10.0.0.3, ghost: false }
      dddd4node4ddddddddddddddd: { name: node4, host: node4, role: manager, in_raft: true, state: down, availability: active, labels: {}, addr: 10.0.0.4, ghost: false }
      eeee5node5eeeeeeeeeeeeeee: { name: node5, host: node5, role: manager, in_raft: true, state: down, availability: active, labels: {}, addr: 10.0.0.5, ghost: false }
    services:
      web:
        id: s1websvcs1websvcs1websvcs
        mode: replicated
        desired: 3
        running: 3
        local_volume: false
        constrained: false
        force_update: 0
        spread: { aaaa1node1aaaaaaaaaaaaaaa: 1, bbbb2node2bbbbbbbbbbbbbbb: 1, cccc3node3ccccccccccccccc: 1 }
    others:
      dddd4node4ddddddddddddddd:
        cluster: { id: w0rldw0rldw0rldw0rldw0rld, autolock: "off" }
        quorum: { held: true, voters: 2, needed: 2, answering: 2, why: "2 of 2 managers answer, and name the same leader" }
        managers:
          dddd4node4ddddddddddddddd:
            name: node4
            host: node4
            addr: "10.0.0.4:2377"
            answers: true
            in_raft: true
            reachability: reachable
            leader: dddd4node4ddddddddddddddd
            members: [dddd4node4ddddddddddddddd, eeee5node5eeeeeeeeeeeeeee]
          eeee5node5eeeeeeeeeeeeeee:
            name: node5
            host: node5
            addr: "10.0.0.5:2377"
            answers: true
            in_raft: true
            reachability: reachable
            leader: dddd4node4ddddddddddddddd
            members: [dddd4node4ddddddddddddddd, eeee5node5eeeeeeeeeeeeeee]
        nodes:
          dddd4node4ddddddddddddddd: { name: node4, host: node4, role: manager, in_raft: true, state: ready, availability: active, labels: {}, addr: 10.0.0.4, ghost: false }
          eeee5node5eeeeeeeeeeeeeee: { name: node5, host: node5, role: manager, in_raft: true, state: ready, availability: active, labels: {}, addr: 10.0.0.5, ghost: false }
        services:
          web:
            id: s1websvcs1websvcs1websvcs
            mode: replicated
            desired: 2
            running: 2
            local_volume: false
            constrained: false
            force_update: 0
            spread: { dddd4node4ddddddddddddddd: 1, eeee5node5eeeeeeeeeeeeeee: 1 }
          report:
            id: s2reports2reports2reports
            mode: replicated
            desired: 1
            running: 1
            local_volume: false
            constrained: false
            force_update: 0
            spread: { eeee5node5eeeeeeeeeeeeeee: 1 }
