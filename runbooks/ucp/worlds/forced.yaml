# A new cluster was forced on node1. node4 is a worker. The former managers node2 and node3 do not answer, and their records are removed. UCP still
# counts both nodes as members, so UCP has no quorum.
world: forced
nodes:
  node1: { address: 10.0.0.1 }
  node2: { address: 10.0.0.2 }
  node3: { address: 10.0.0.3 }
  node4: { address: 10.0.0.4 }
state:
  swarm:
    cluster: { id: w0rldw0rldw0rldw0rldw0rld, autolock: "off" }
    quorum: { held: true, voters: 1, needed: 1, answering: 1, why: "1 of 1 managers answer, and name the same leader" }
    leader: aaaanode1aaaaaaaaaaaaaaaa
    leaders:
      aaaanode1aaaaaaaaaaaaaaaa: { name: node1, named_by: [node1] }
    split: false
    engines:
      node1:
        answers: true
        local_state: active
        control: true
        node_id: aaaanode1aaaaaaaaaaaaaaaa
        address: 10.0.0.1
        host: node1
        leader: aaaanode1aaaaaaaaaaaaaaaa
        cluster_id: w0rldw0rldw0rldw0rldw0rld
        root_dir: /var/lib/docker
        swarm_dir: present
        key_locked: false
        members: { aaaanode1aaaaaaaaaaaaaaaa: "10.0.0.1:2377" }
      node2: { answers: false, control: false, why: "connection refused", address: 10.0.0.2, members: {} }
      node3: { answers: false, control: false, why: "connection refused", address: 10.0.0.3, members: {} }
      node4:
        answers: true
        local_state: active
        control: false
        node_id: ddddnode4dddddddddddddddd
        address: 10.0.0.4
        host: node4
        root_dir: /var/lib/docker
        swarm_dir: present
        key_locked: false
        members: { aaaanode1aaaaaaaaaaaaaaaa: "10.0.0.1:2377" }
    managers:
      aaaanode1aaaaaaaaaaaaaaaa:
        name: node1
        host: node1
        addr: "10.0.0.1:2377"
        answers: true
        in_raft: true
        reachability: reachable
        leader: aaaanode1aaaaaaaaaaaaaaaa
        members: [aaaanode1aaaaaaaaaaaaaaaa]
    nodes:
      aaaanode1aaaaaaaaaaaaaaaa: { name: node1, host: node1, role: manager, in_raft: true, state: ready, availability: active, labels: {}, addr: 10.0.0.1, ghost: false }
      ddddnode4dddddddddddddddd: { name: node4, host: node4, role: worker, in_raft: false, state: ready, availability: active, labels: {}, addr: 10.0.0.4, ghost: false }
    services: {}
  ucp:
    installed: true
    version: 3.2.5
    id: ucp1ucp1ucp1ucp1ucp1ucp1u
    url: "https://ucp.example:443"
    why: "the service ucp-agent"
    quorum: { held: false, voters: 1, needed: 1, answering: 1, why: "node1: GET /_ping answered 500" }
    auth: { held: false, voters: 1, needed: 1, answering: 1, why: "node1: GET /_ping answered 500" }
    managers:
      node1: { answers: true, ping: unhealthy, kv: running, auth: running, version: 3.2.5, why: "500" }
    agents: { desired: 2, running: 2 }
    leftovers: { node1: 27, node4: 8 }
    nodes: {}
    credentials: unproved
  backup:
    file: /backups/ucp.tar
    found: true
    readable: true
    why: "/backups/ucp.tar: tar, 412 files, a backup of ucp 3.2.5"
    kind: ucp
    format: tar
    encrypted: false
    version: 3.2.5
    node: node1
    age: 7200
    bytes: 48230400
    entries: 412
    manifest: true
    unlock_key: false
  docker:
    nodes:
      node1: { answers: true, images: { "docker/ucp:3.1.4": true, "docker/ucp:3.2.5": true } }
      node2: { answers: false, why: "connection refused" }
      node3: { answers: false, why: "connection refused" }
      node4: { answers: true, images: { "docker/ucp:3.1.4": true, "docker/ucp:3.2.5": true } }
