# Three healthy members, for tests. `value` has the settings that scripts/state.sh reads.
world: healthy
nodes:
  etcd1: { address: 10.0.0.1, groups: [etcd] }
  etcd2: { address: 10.0.0.2, groups: [etcd] }
  etcd3: { address: 10.0.0.3, groups: [etcd] }
state:
  etcd:
    kind: majority
    has_history: true
    has_bounds: true
    members:
      etcd1:
        role: leading
        position: 1
        history: etcd
        value:
          name: member1
          peer: http://10.0.0.1:2380
          data: /var/lib/etcd
          peers: ["http://10.0.0.1:2380", "http://10.0.0.2:2380", "http://10.0.0.3:2380"]
      etcd2:
        role: following
        position: 1
        history: etcd
        value:
          name: member2
          peer: http://10.0.0.2:2380
          data: /var/lib/etcd
          peers: ["http://10.0.0.1:2380", "http://10.0.0.2:2380", "http://10.0.0.3:2380"]
      etcd3:
        role: following
        position: 1
        history: etcd
        value:
          name: member3
          peer: http://10.0.0.3:2380
          data: /var/lib/etcd
          peers: ["http://10.0.0.1:2380", "http://10.0.0.2:2380", "http://10.0.0.3:2380"]
    leader: etcd1
    best: etcd1
    leading: [etcd1]
    following: [etcd2, etcd3]
    alone: []
    down: []
    unknown: []
    fenced: []
    faulty: []
