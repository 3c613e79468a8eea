# etcd1 and etcd3 have lost their data, so etcd2 has no quorum.
world: lost-majority
nodes:
  etcd1: { address: 10.0.0.1, groups: [etcd] }
  etcd2: { address: 10.0.0.2, groups: [etcd] }
  etcd3: { address: 10.0.0.3, groups: [etcd] }
state:
  etcd:
    kind: majority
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
  etcd_backups: { ok: true, value: { file: /srv/backups/etcd/last.db, revision: 650 } }
