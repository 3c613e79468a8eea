# Three managers and a worker. MKE 3.8.10 is healthy on all managers. MKE is the later name of UCP.
world: mke-healthy
nodes:
  node1: { address: 10.0.0.1 }
  node2: { address: 10.0.0.2 }
  node3: { address: 10.0.0.3 }
  node4: { address: 10.0.0.4 }
state:
  swarm:
    cluster: { id: w0rldw0rldw0rldw0rldw0rld, autolock: "off" }
    quorum: { held: true, voters: 3, needed: 2, answering: 3, why: "3 of 3 managers answer, and name the same leader" }
    leader: aaaanode1aaaaaaaaaaaaaaaa
    leaders:
      aaaanode1aaaaaaaaaaaaaaaa: { name: node1, named_by: [node1, node2, node3] }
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
        members: { aaaanode1aaaaaaaaaaaaaaaa: "10.0.0.1:2377", bbbbnode2bbbbbbbbbbbbbbbb: "10.0.0.2:2377", ccccnode3cccccccccccccccc: "10.0.0.3:2377" }
      node2:
        answers: true
        local_state: active
        control: true
        node_id: bbbbnode2bbbbbbbbbbbbbbbb
        address: 10.0.0.2
        host: node2
        leader: aaaanode1aaaaaaaaaaaaaaaa
        cluster_id: w0rldw0rldw0rldw0rldw0rld
        root_dir: /var/lib/docker
        swarm_dir: present
        key_locked: false
        members: { aaaanode1aaaaaaaaaaaaaaaa: "10.0.0.1:2377", bbbbnode2bbbbbbbbbbbbbbbb: "10.0.0.2:2377", ccccnode3cccccccccccccccc: "10.0.0.3:2377" }
      node3:
        answers: true
        local_state: active
        control: true
        node_id: ccccnode3cccccccccccccccc
        address: 10.0.0.3
        host: node3
        leader: aaaanode1aaaaaaaaaaaaaaaa
        cluster_id: w0rldw0rldw0rldw0rldw0rld
        root_dir: /var/lib/docker
        swarm_dir: present
        key_locked: false
        members: { aaaanode1aaaaaaaaaaaaaaaa: "10.0.0.1:2377", bbbbnode2bbbbbbbbbbbbbbbb: "10.0.0.2:2377", ccccnode3cccccccccccccccc: "10.0.0.3:2377" }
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
        members: { aaaanode1aaaaaaaaaaaaaaaa: "10.0.0.1:2377", bbbbnode2bbbbbbbbbbbbbbbb: "10.0.0.2:2377", ccccnode3cccccccccccccccc: "10.0.0.3:2377" }
    managers:
      aaaanode1aaaaaaaaaaaaaaaa:
        name: node1
        host: node1
        addr: "10.0.0.1:2377"
        answers: true
        in_raft: true
        reachability: reachable
        leader: aaaanode1aaaaaaaaaaaaaaaa
        members: [aaaanode1aaaaaaaaaaaaaaaa, bbbbnode2bbbbbbbbbbbbbbbb, ccccnode3cccccccccccccccc]
      bbbbnode2bbbbbbbbbbbbbbbb:
        name: node2
        host: node2
        addr: "10.0.0.2:2377"
        answers: true
        in_raft: true
        reachability: reachable
        leader: aaaanode1aaaaaaaaaaaaaaaa
        members: [aaaanode1aaaaaaaaaaaaaaaa, bbbbnode2bbbbbbbbbbbbbbbb, ccccnode3cccccccccccccccc]
      ccccnode3cccccccccccccccc:
        name: node3
        host: node3
        addr: "10.0.0.3:2377"
        answers: true
        in_raft: true
        reachability: reachable
        leader: aaaanode1aaaaaaaaaaaaaaaa
        members: [aaaanode1aaaaaaaaaaaaaaaa, bbbbnode2bbbbbbbbbbbbbbbb, ccccnode3cccccccccccccccc]
    nodes:
      aaaanode1aaaaaaaaaaaaaaaa: { name: node1, host: node1, role: manager, in_raft: true, state: ready, availability: active, labels: {}, addr: 10.0.0.1, ghost: false }
      bbbbnode2bbbbbbbbbbbbbbbb: { name: node2, host: node2, role: manager, in_raft: true, state: ready, availability: active, labels: {}, addr: 10.0.0.2, ghost: false }
      ccccnode3cccccccccccccccc: { name: node3, host: node3, role: manager, in_raft: true, state: ready, availability: active, labels: {}, addr: 10.0.0.3, ghost: false }
      ddddnode4dddddddddddddddd: { name: node4, host: node4, role: worker, in_raft: false, state: ready, availability: active, labels: {}, addr: 10.0.0.4, ghost: false }
    services: {}
  ucp:
    installed: true
    version: 3.8.10
    id: ucp1ucp1ucp1ucp1ucp1ucp1u
    url: "https://ucp.example:443"
    why: "the service ucp-manager-agent"
    quorum: { held: true, voters: 3, needed: 2, answering: 3, why: "3 of 3 managers run it" }
    auth: { held: true, voters: 3, needed: 2, answering: 3, why: "3 of 3 managers run it" }
    managers:
      node1: { answers: true, ping: healthy, kv: running, auth: running, version: 3.8.10 }
      node2: { answers: true, ping: healthy, kv: running, auth: running, version: 3.8.10 }
      node3: { answers: true, ping: healthy, kv: running, auth: running, version: 3.8.10 }
    agents: { desired: 4, running: 4 }
    leftovers: { node1: 27, node2: 27, node3: 27, node4: 8 }
    nodes: {}
    credentials: unproved
  backup:
    file: /backups/ucp.tar
    found: true
    readable: true
    why: "/backups/ucp.tar: tar, 412 files, a backup of ucp 3.8.10"
    kind: ucp
    format: tar
    encrypted: false
    version: 3.8.10
    node: node1
    age: 7200
    bytes: 48230400
    entries: 412
    manifest: true
    unlock_key: false
  docker:
    nodes:
      node1: { answers: true, images: { "mirantis/ucp:3.8.9": true, "mirantis/ucp:3.8.10": true } }
      node2: { answers: true, images: { "mirantis/ucp:3.8.9": true, "mirantis/ucp:3.8.10": true } }
      node3: { answers: true, images: { "mirantis/ucp:3.8.9": true, "mirantis/ucp:3.8.10": true } }
      node4: { answers: true, images: { "mirantis/ucp:3.8.9": true, "mirantis/ucp:3.8.10": true } }
