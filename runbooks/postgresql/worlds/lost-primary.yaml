# The primary db1 has crashed, and does not start. Of the two replicas, db3 has more WAL.
world: lost-primary
nodes:
  db1: { address: 10.0.0.21, groups: [postgresql] }
  db2: { address: 10.0.0.22, groups: [postgresql] }
  db3: { address: 10.0.0.23, groups: [postgresql] }
state:
  postgresql:
    kind: primary
    members:
      db1:
        role: down
        position: 100
        history: 7301/1
        at_least: true
        value: &value { has_login: true, env: { PGPORT: "5432" } }
      db2: { role: alone, position: 500, history: 7301/1, value: *value }
      db3: { role: alone, position: 700, history: 7301/1, value: *value }
