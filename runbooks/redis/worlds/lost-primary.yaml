# The primary cache1 has crashed, and does not start. Of the two replicas, cache3 has more writes.
world: lost-primary
nodes:
  cache1: { address: 10.0.0.31, groups: [redis] }
  cache2: { address: 10.0.0.32, groups: [redis] }
  cache3: { address: 10.0.0.33, groups: [redis] }
state:
  redis:
    kind: primary
    members:
      cache1: { role: down }
      cache2: { role: alone, position: 500, history: 8f3c }
      cache3: { role: alone, position: 700, history: 8f3c }
