# The example site for Redis. The primary cache1 has crashed, and cache3 has the most writes.
world: redis
nodes:
  cache1: { address: 10.0.0.31, groups: [redis] }
  cache2: { address: 10.0.0.32, groups: [redis] }
  cache3: { address: 10.0.0.33, groups: [redis] }
state:
  redis:
    kind: primary
    has_history: true
    members:
      cache1: { role: down }
      cache2: { role: alone, position: 500, history: 8f3c }
      cache3: { role: alone, position: 700, history: 8f3c }
    best: cache3
    leading: []
    following: []
    alone: [cache2, cache3]
    down: [cache1]
    unknown: []
    fenced: []
    faulty: []
