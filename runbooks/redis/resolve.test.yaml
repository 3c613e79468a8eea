world:
  nodes:
    cache1: { address: 192.0.2.1, groups: [redis] }
    cache2: { address: 192.0.2.2, groups: [redis] }
    cache3: { address: 192.0.2.3, groups: [redis] }
  state: {}
# cache1 is the old primary, and has returned with its replica cache2.
set:
  redis.members.cache1: { role: leading, position: 900, history: first }
  redis.members.cache2: { role: following, position: 900, history: first }
  redis.members.cache3: { role: leading, position: 800, history: second, forks: { first: 700 } }
unreachable:
  "promote.keep: if true": &kept The new primary keeps its data.
  "promote.keep: ok": *kept
  "promote.keep: failed": *kept
  "promote.unkept: if true": *kept
  "promote.unkept: ok": *kept
  "promote.unkept: failed": *kept
  "promote.loss: if true": &declared The caller declares the loss.
  "promote.loss: ok": *declared
  "promote.loss: failed": *declared
  "follow.loss: if true": *declared
  "follow.loss: ok": *declared
  "follow.loss: failed": *declared
  "stop: list empty": Another primary exists.
  "rejoin: list empty": The other primaries are fenced.
cases:
  - name: the operator chooses the primary
    expect: { verdict: refused, check: choice }

  - name: a replica that was read after its primary does not hide this primary
    set:
      redis.members.cache1: { role: leading, position: 0, history: first }
      redis.members.cache2: { role: following, position: 814, history: second }
      redis.members.cache2.value: { source: 192.0.2.3 }
    expect: { state: state.redis.leader == "cache3" }

  - name: the other members keep their writes until the operator gives them up
    inputs: { primary: cache3 }
    expect: { exit: 5, message: Both have led, never: [start] }

  - name: the other primary and its replica follow the one that stays
    inputs: { primary: cache3 }
    discard: [cache1, cache2]
    expect: { state: [state.redis.leader == "cache3", "#state.redis.following == 2"] }

  - name: of three primaries, two stop before the first one joins
    set: { redis.members.cache2.role: leading }
    inputs: { primary: cache1 }
    discard: [cache2, cache3]
    expect: { order: ["stop[cache3]", "rejoin[cache2]"], state: "#state.redis.following == 2" }

  - name: after a failure, the chosen primary still leads
    inputs: { primary: cache3 }
    discard: [cache1, cache2]
    fail_each: ["stop[cache2]", start]
    expect: { exit: 1, state: 'contains(state.redis.leading, "cache3")' }

  - name: one primary needs no choice
    set: { redis.members.cache3.role: alone }
    expect: { verdict: refused, check: several }

  - name: an empty primary gives way to one that has keys but no offset
    set:
      redis.members.cache1.position: 0
      redis.members.cache2.position: 0
      redis.members.cache3: { role: leading, history: second }
    expect: { state: state.redis.leader == "cache3" }

  - name: a replica with keys replaces an empty primary
    inputs: { primary: cache2 }
    set: &emptied
      redis.members.cache1: { role: leading, position: 0, history: new, value: { keys: 0 } }
      redis.members.cache2: { role: alone, position: 900, history: first, value: { keys: 9 } }
      redis.members.cache3: { role: alone, position: 800, history: first, value: { keys: 8 } }
    expect:
      order: ["stop[cache1]", promote, "follow[cache3]", "rejoin[cache1]"]
      state: [state.redis.leader == "cache2", "#state.redis.following == 2"]

  - name: after a failure, the empty primary stays fenced
    inputs: { primary: cache2 }
    set: *emptied
    fail_each: [promote.replicaof, "follow[cache3].replicaof"]
    expect: { exit: 1, state: 'contains(state.redis.fenced, "cache1")' }

  - name: the only replica replaces an empty primary
    inputs: { primary: cache2 }
    set: { <<: *emptied, redis.members.cache3: { role: following, position: 0, history: new } }
    expect: { state: state.redis.leader == "cache2" }

  - name: a replica with a third history keeps a copy
    inputs: { primary: cache2 }
    set: &third { <<: *emptied, redis.members.cache3: { role: alone, position: 5, history: x } }
    discard: [cache3]
    expect: { order: ["follow[cache3].keep", "follow[cache3].replicaof"] }

  - name: without a copy, this replica gives up its data
    inputs: { primary: cache2, keep: false }
    set: *third
    discard: [cache3]
    expect: { order: ["follow[cache3].unkept", "follow[cache3].replicaof"] }

  - name: this replica does not follow if its copy fails
    inputs: { primary: cache2 }
    set: *third
    discard: [cache3]
    fail: { "follow[cache3].keep.keep_data": failed }
    expect: { exit: 1, never: ["follow[cache3].replicaof"] }

  - name: nor if the step of its loss fails
    inputs: { primary: cache2, keep: false }
    set: *third
    discard: [cache3]
    fail: { "follow[cache3].unkept.accept_loss": failed }
    expect: { exit: 1, never: ["follow[cache3].replicaof"] }
