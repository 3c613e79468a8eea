# The site of README.md. The machine of the primary db1 does not answer.
world: shop
nodes: { db1: { address: 10.0.0.21 }, db2: { address: 10.0.0.22 } }
state:
  orders:
    kind: primary
    has_history: true
    has_bounds: true
    members:
      db1: { role: down, unreachable: true }
      db2: { role: alone, position: 700, history: 7301/1, value: { has_login: true, env: {} } }
    best: db2
    leading: []
    following: []
    alone: [db2]
    down: [db1]
    unknown: []
    fenced: []
    faulty: []
