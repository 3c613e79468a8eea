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
    best: db2
    leading: []
    following: []
    alone: [db2]
    down: [db1]
    unknown: []
    fenced: []
    faulty: []
