world:
  nodes:
    cache1: { address: 192.0.2.1, groups: [redis] }
    cache2: { address: 192.0.2.2, groups: [redis] }
    cache3: { address: 192.0.2.3, groups: [redis] }
  state: {}
cases:
  - name: a member that is down keeps its files, and starts as a replica
    set: { redis.members.cache2: { role: down } }
    expect: { order: [stop, keep, start], state: "#state.redis.following == 2" }

  - name: of two primaries, the one with fewer replicas and writes becomes a replica
    set:
      redis.members.cache1.value: { replicas: 0 }
      redis.members.cache3: { role: leading, position: 900, value: { replicas: 1 } }
    expect: { state: state.redis.leader == "cache3" }

  - name: if the old primary has returned with its replica, the operator chooses
    set:
      redis.members.cache1.value: { replicas: 1 }
      redis.members.cache3: { role: leading, position: 900, value: { replicas: 0 } }
    expect: { verdict: refused, check: choice }

  - name: the only primary is not stopped
    inputs: { node: cache1 }
    expect: { verdict: refused, check: primary }

  - name: a replica with more writes than the primary keeps them
    set: { redis.members.cache2: { role: alone, position: 900 } }
    expect: { verdict: refused, check: older }

  - name: the operator can give up these writes
    set: { redis.members.cache2: { role: alone, position: 900 } }
    inputs: { discard_newer: true }
    expect: { order: [keep, start] }

  - name: the member does not start after a failure
    set: { redis.members.cache2: { role: down } }
    fail_each: [stop, keep, start]
    expect: { exit: 1, state: 'state.redis.down[1] == "cache2"' }
