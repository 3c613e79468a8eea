# Three managers and a worker. All answer at their usual addresses, but the managers elect no leader.
world: no-election
nodes:
  node1: { address: 10.0.0.1 }
  node2: { address: 10.0.0.2 }
  node3: { address: 10.0.0.3 }
  node4: { address: 10.0.0.4 }
state:
  swarm:
    cluster: { autolock: "off" }
    quorum: { held: false, voters: 3, needed: 2, answering: 3, why: "node1: GET /nodes answered 500: The swarm does not have a leader" }
    leaders: {}
    split: false
    engines:
      node1:
        { answers: true, local_state: active, control: true, node_id: aaaa1node1aaaaaaaaaaaaaaa, address: 10.0.0.1, site_address: 10.0.0.1, host: node1,
          version: 20.10.24, root_dir: /var/lib/docker, swarm_dir: present, disk_free_percent: 69, clock_offset_ms: 3, cert_expires: "2027-02-21T08:26:00Z", key_locked: false,
          error: "The swarm does not have a leader",
          members: { aaaa1node1aaaaaaaaaaaaaaa: "10.0.0.1:2377", bbbb2node2bbbbbbbbbbbbbbb: "10.0.0.2:2377", cccc3node3ccccccccccccccc: "10.0.0.3:2377" } }
      node2:
        { answers: true, local_state: active, control: true, node_id: bbbb2node2bbbbbbbbbbbbbbb, address: 10.0.0.2, site_address: 10.0.0.2, host: node2,
          version: 20.10.24, root_dir: /var/lib/docker, swarm_dir: present, disk_free_percent: 69, clock_offset_ms: 3, cert_expires: "2027-02-21T08:26:00Z", key_locked: false,
          error: "The swarm does not have a leader",
          members: { aaaa1node1aaaaaaaaaaaaaaa: "10.0.0.1:2377", bbbb2node2bbbbbbbbbbbbbbb: "10.0.0.2:2377", cccc3node3ccccccccccccccc: "10.0.0.3:2377" } }
      node3:
        { answers: true, local_state: active, control: true, node_id: cccc3node3ccccccccccccccc, address: 10.0.0.3, site_address: 10.0.0.3, host: node3,
          version: 20.10.24, root_dir: /var/lib/docker, swarm_dir: present, disk_free_percent: 69, clock_offset_ms: 3, cert_expires: "2027-02-21T08:26:00Z", key_locked: false,
          error: "The swarm does not have a leader",
          members: { aaaa1node1aaaaaaaaaaaaaaa: "10.0.0.1:2377", bbbb2node2bbbbbbbbbbbbbbb: "10.0.0.2:2377", cccc3node3ccccccccccccccc: "10.0.0.3:2377" } }
      node4:
        { answers: true, local_state: active, control: false, node_id: dddd4node4ddddddddddddddd, address: 10.0.0.4, site_address: 10.0.0.4, host: node4,
          version: 20.10.24, root_dir: /var/lib/docker, swarm_dir: present, disk_free_percent: 69, clock_offset_ms: 3, cert_expires: "2027-02-21T08:26:00Z", key_locked: false,
          members: { aaaa1node1aaaaaaaaaaaaaaa: "10.0.0.1:2377", bbbb2node2bbbbbbbbbbbbbbb: "10.0.0.2:2377", cccc3node3ccccccccccccccc: "10.0.0.3:2377" } }
    managers:
      aaaa1node1aaaaaaaaaaaaaaa:
        { name: node1, host: node1, addr: "10.0.0.1:2377", answers: true, in_raft: true, reachability: unknown,
          members: [aaaa1node1aaaaaaaaaaaaaaa, bbbb2node2bbbbbbbbbbbbbbb, cccc3node3ccccccccccccccc] }
      bbbb2node2bbbbbbbbbbbbbbb:
        { name: node2, host: node2, addr: "10.0.0.2:2377", answers: true, in_raft: true, reachability: unknown,
          members: [aaaa1node1aaaaaaaaaaaaaaa, bbbb2node2bbbbbbbbbbbbbbb, cccc3node3ccccccccccccccc] }
      cccc3node3ccccccccccccccc:
        { name: node3, host: node3, addr: "10.0.0.3:2377", answers: true, in_raft: true, reachability: unknown,
          members: [aaaa1node1aaaaaaaaaaaaaaa, bbbb2node2bbbbbbbbbbbbbbb, cccc3node3ccccccccccccccc] }
    nodes: {}
    services: {}
