# The example site for etcd. etcd1 and etcd3 have lost their data.
world: etcd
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
        role: down
        position: 0
        history: etcd
        value: { name: etcd1, peer: "http://10.0.0.1:2380", data: /var/lib/etcd }
      etcd2:
        role: alone
        position: 700
        history: etcd
        value:
          name: etcd2
          peer: http://10.0.0.2:2380
          data: /var/lib/etcd
          peers: ["http://10.0.0.1:2380", "http://10.0.0.2:2380", "http://10.0.0.3:2380"]
      etcd3:
        role: down
        position: 0
        history: etcd
        value: { name: etcd3, peer: "http://10.0.0.3:2380", data: /var/lib/etcd }
    best: etcd2
    leading: []
    following: []
    alone: [etcd2]
    down: [etcd1, etcd3]
    unknown: []
    fenced: []
    faulty: []
