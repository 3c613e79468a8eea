# After a power cut, the only manager cannot read the last record of its Raft log. node4 is a worker.
world: damaged-log
nodes:
  node1: { address: 10.0.0.1 }
  node4: { address: 10.0.0.4 }
state:
  swarm:
    cluster: { autolock: unknown }
    quorum: { held: { $unobserved: node1 has an error }, voters: 1, needed: 1, answering: 0, why: node1 has an error }
    leaders: {}
    split: false
    engines:
      node1:
        { answers: true, local_state: error, control: false, address: 10.0.0.1, host: node1, version: 26.1.5,
          root_dir: /var/lib/docker, swarm_dir: present, disk_free_percent: 69, clock_offset_ms: 3,
          cert_expires: "2027-02-21T08:26:00Z", key_locked: false, members: {},
          error: "manager stopped: can't initialize raft node: irreparable WAL error: wal: max entry size limit exceeded,
            recBytes: 30164, fileSize(36864) - offset(19208) - padBytes(4) = entryLimit(17652)" }
      node4:
        { answers: true, local_state: active, control: false, node_id: dddd4node4ddddddddddddddd, address: 10.0.0.4,
          host: node4, version: 26.1.5, root_dir: /var/lib/docker, swarm_dir: present, disk_free_percent: 66,
          clock_offset_ms: 12, cert_expires: "2027-02-21T08:26:00Z", key_locked: false,
          members: { aaaa1node1aaaaaaaaaaaaaaa: "10.0.0.1:2377" } }
    managers:
      aaaa1node1aaaaaaaaaaaaaaa:
        { name: node1, addr: "10.0.0.1:2377", answers: false, in_raft: true, reachability: unknown, members: [] }
    nodes: {}
    services: {}
