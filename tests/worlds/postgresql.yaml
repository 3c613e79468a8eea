# The example site for PostgreSQL. The primary db1 has crashed, and db3 has the most WAL.
world: postgresql
nodes:
  db1: { address: 10.0.0.21, groups: [postgresql] }
  db2: { address: 10.0.0.22, groups: [postgresql] }
  db3: { address: 10.0.0.23, groups: [postgresql] }
state:
  postgresql:
    kind: primary
    has_history: true
    has_bounds: true
    members:
      db1:
        role: down
        position: 100
        history: 7301/1
        at_least: true
        value: &value { has_login: true, env: { PGPORT: "5432" } }
      db2: { role: alone, position: 500, history: 7301/1, value: *value }
      db3: { role: alone, position: 700, history: 7301/1, value: *value }
    best: db3
    leading: []
    following: []
    alone: [db2, db3]
    down: [db1]
    unknown: []
    fenced: []
    faulty: []
