# An autolocked swarm after a power cut. Only node1 of three managers has started, and it is locked.
# quorate has read its node ID and the other managers from its files.
world: locked-survivor
nodes:
  node1: { address: 10.0.0.1 }
  node2: { address: 10.0.0.2 }
  node3: { address: 10.0.0.3 }
state:
  swarm:
    cluster: { autolock: "on" }
    quorum:
      held: { $unobserved: node1 is locked }
      voters: 3
      needed: 2
      answering: 0
      why: node1 is locked
    leaders: {}
    split: false
    engines:
      node1:
        answers: true
        local_state: locked
        control: false
        stored_id: aaaa1node1aaaaaaaaaaaaaaa
        address: 10.0.0.1
        site_address: 10.0.0.1
        host: node1
        version: 28.5.2
        root_dir: /var/lib/docker
        swarm_dir: present
        disk_free_percent: 69
        clock_offset_ms: 3
        cert_expires: "2027-02-21T08:26:00Z"
        key_locked: true
        machine: { addresses: [10.0.0.1], routes: {} }
        members:
          aaaa1node1aaaaaaaaaaaaaaa: 10.0.0.1:2377
          bbbb2node2bbbbbbbbbbbbbbb: 10.0.0.2:2377
          cccc3node3ccccccccccccccc: 10.0.0.3:2377
      node2:
        { answers: false, control: false, why: connection refused, address: 10.0.0.2, members: {} }
      node3:
        { answers: false, control: false, why: connection refused, address: 10.0.0.3, members: {} }
    managers:
      aaaa1node1aaaaaaaaaaaaaaa: { name: node1, addr: "10.0.0.1:2377", answers: false,
        in_raft: true, reachability: unknown, members: [] }
      bbbb2node2bbbbbbbbbbbbbbb: { name: node2, addr: "10.0.0.2:2377", answers: false,
        in_raft: true, reachability: unknown, members: [] }
      cccc3node3ccccccccccccccc: { name: node3, addr: "10.0.0.3:2377", answers: false,
        in_raft: true, reachability: unknown, members: [] }
    nodes: {}
    services: {}
