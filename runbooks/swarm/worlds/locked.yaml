# The engines of three managers have restarted in an autolocked swarm, so these engines are locked. The worker still knows the managers.
world: locked
nodes:
  node1: { address: 10.0.0.1 }
  node2: { address: 10.0.0.2 }
  node3: { address: 10.0.0.3 }
  node4: { address: 10.0.0.4 }
state:
  swarm:
    cluster: { autolock: "on" }
    quorum:
      held: { $unobserved: "node1, node2, node3 are locked" }
      voters: 3
      needed: 2
      answering: 0
      why: "node1, node2, node3 are locked"
    leaders: {}
    split: false
    engines:
      node1: { answers: true, local_state: locked, control: false, address: 10.0.0.1, host: node1, version: 20.10.24, root_dir: /var/lib/docker, swarm_dir: present, key_locked: true, members: {} }
      node2: { answers: true, local_state: locked, control: false, address: 10.0.0.2, host: node2, version: 20.10.24, root_dir: /var/lib/docker, swarm_dir: present, key_locked: true, members: {} }
      node3: { answers: true, local_state: locked, control: false, address: 10.0.0.3, host: node3, version: 20.10.24, root_dir: /var/lib/docker, swarm_dir: present, key_locked: true, members: {} }
      node4:
        answers: true
        local_state: pending
        control: false
        node_id: dddd4node4ddddddddddddddd
        address: 10.0.0.4
        host: node4
        version: 20.10.24
        root_dir: /var/lib/docker
        swarm_dir: present
        key_locked: false
        members: { aaaa1node1aaaaaaaaaaaaaaa: "10.0.0.1:2377", bbbb2node2bbbbbbbbbbbbbbb: "10.0.0.2:2377", cccc3node3ccccccccccccccc: "10.0.0.3:2377" }
    managers:
      aaaa1node1aaaaaaaaaaaaaaa: { name: node1, addr: "10.0.0.1:2377", answers: false, in_raft: true, reachability: unknown, members: [] }
      bbbb2node2bbbbbbbbbbbbbbb: { name: node2, addr: "10.0.0.2:2377", answers: false, in_raft: true, reachability: unknown, members: [] }
      cccc3node3ccccccccccccccc: { name: node3, addr: "10.0.0.3:2377", answers: false, in_raft: true, reachability: unknown, members: [] }
    nodes: {}
    services: {}
