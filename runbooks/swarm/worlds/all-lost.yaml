# All three managers are lost. node1 is a new machine with the old address. node2 and node3 do not answer.
# node4 is a worker. There is a backup of node1.
world: all-lost
nodes:
  node1: { address: 10.0.0.1 }
  node2: { address: 10.0.0.2 }
  node3: { address: 10.0.0.3 }
  node4: { address: 10.0.0.4 }
state:
  swarm:
    cluster: { autolock: unknown }
    quorum: { held: false, voters: 3, needed: 2, answering: 0, why: "no engine that answers is a manager" }
    leaders: {}
    split: false
    engines:
      node1:
        { answers: true, local_state: inactive, control: false, address: 10.0.0.1, host: node1, version: 20.10.24, root_dir: /var/lib/docker, swarm_dir: empty,
          disk_free_percent: 69, clock_offset_ms: 3, key_locked: false, members: {} }
      node2: { answers: false, control: false, why: "connection refused", address: 10.0.0.2, members: {} }
      node3: { answers: false, control: false, why: "connection refused", address: 10.0.0.3, members: {} }
      node4:
        { answers: true, local_state: active, control: false, node_id: dddd4node4ddddddddddddddd, address: 10.0.0.4, host: node4, version: 20.10.24,
          root_dir: /var/lib/docker, swarm_dir: present, disk_free_percent: 66, clock_offset_ms: 12, cert_expires: "2027-02-21T08:26:00Z", key_locked: false,
          members: { aaaa1node1aaaaaaaaaaaaaaa: "10.0.0.1:2377", bbbb2node2bbbbbbbbbbbbbbb: "10.0.0.2:2377", cccc3node3ccccccccccccccc: "10.0.0.3:2377" } }
    managers:
      aaaa1node1aaaaaaaaaaaaaaa: { name: node1, addr: "10.0.0.1:2377", answers: false, in_raft: true, reachability: unknown, members: [] }
      bbbb2node2bbbbbbbbbbbbbbb: { name: node2, addr: "10.0.0.2:2377", answers: false, in_raft: true, reachability: unknown, members: [] }
      cccc3node3ccccccccccccccc: { name: node3, addr: "10.0.0.3:2377", answers: false, in_raft: true, reachability: unknown, members: [] }
    nodes: {}
    services: {}
  backup:
    { file: /backups/swarm.tgz, found: true, readable: true, why: "/backups/swarm.tgz: tar.gz, 40 entries, a backup of swarm 20.10.24", kind: swarm, format: tar.gz,
      encrypted: false, version: 20.10.24, engine: 20.10.24, cluster_id: w0rldw0rldw0rldw0rldw0rld, node: node1, address: 10.0.0.1, unlock_key: false,
      age: 86400, bytes: 40000, entries: 40, manifest: true, volumes: [] }
