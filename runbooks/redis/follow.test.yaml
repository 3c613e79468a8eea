world:
  nodes:
    cache1: { address: 192.0.2.1, groups: [redis] }
    cache2: { address: 192.0.2.2, groups: [redis] }
    cache3: { address: 192.0.2.3, groups: [redis] }
  state: {}
set:
  redis.members.cache2.value: { source: 192.0.2.1 }
  redis.members.cache3.value: { source: 192.0.2.2 }
unreachable:
  "follow.loss: if true": &declared The caller declares the loss.
  "follow.loss: ok": *declared
  "follow.loss: failed": *declared
cases:
  - name: only the replica of a replica changes
    expect: { order: ["follow[cache3]"], never: ["follow[cache2]"] }

  - name: replicas of the primary stay as they are
    set: { redis.members.cache3.value: { source: 192.0.2.1 } }
    expect: { never: ["follow[cache3]"] }

  - name: a replica that does not follow fails the run
    fail: { "follow[cache3].replicaof": failed }
    expect: { exit: 1 }

  - name: two primaries need a choice first
    set: { redis.members.cache2.role: leading }
    expect: { verdict: refused, check: primary }

  - name: a replica of a foreign primary keeps a copy of its data
    set: &foreign
      redis.members.cache1: { role: leading, position: 500, history: first }
      redis.members.cache2: { role: following, position: 500, history: first }
      redis.members.cache3: { role: following, position: 700, history: second }
    discard: [cache3]
    expect: { order: ["follow[cache3].keep", "follow[cache3].replicaof"] }

  - name: without this copy, the replica keeps its data
    set: *foreign
    discard: [cache3]
    fail: { "follow[cache3].keep": failed }
    expect: { exit: 1, never: ["follow[cache3].replicaof"] }

  - name: with keep=false, the plan names the loss
    set: *foreign
    inputs: { keep: false }
    discard: [cache3]
    expect: { order: ["follow[cache3].unkept"], never: ["follow[cache3].keep"] }

  - name: if the step of this loss fails, the member keeps its data
    set: *foreign
    inputs: { keep: false }
    discard: [cache3]
    fail: { "follow[cache3].unkept": failed }
    expect: { exit: 1, never: ["follow[cache3].replicaof"] }
