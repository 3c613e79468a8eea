world: lost-leader
nodes:
  db1: { address: 10.0.0.11, groups: [cache] }
  db2: { address: 10.0.0.12, groups: [cache] }
state:
  cache:
    kind: primary
    members:
      db1: { role: down, why: connection refused }
      db2: { role: alone, position: 420 }
