world:
  nodes:
    cache1: { address: 192.0.2.1, groups: [redis] }
    cache2: { address: 192.0.2.2, groups: [redis] }
    cache3: { address: 192.0.2.3, groups: [redis] }
  state: {}
unreachable:
  "follow.loss: if true": &declared The caller declares the loss.
  "follow.loss: ok": *declared
  "follow.loss: failed": *declared
  "follow: list empty": The old primary is always in the list.
  "link: list empty": The old primary is always in the list.
cases:
  - name: the replica takes over, and all other members follow it
    inputs: { new: cache3 }
    expect:
      order: [hand_over, keep, "follow[cache2]"]
      state: [state.redis.leader == "cache3", "#state.redis.following == 2"]

  - name: a replica without a connection cannot take over
    set: { redis.members.cache3.role: alone }
    inputs: { new: cache3 }
    expect: { verdict: refused, message: can lack writes }

  - name: the old primary must be able to follow
    set: { redis.members.cache1.value: { can_follow: false } }
    expect: { verdict: refused, check: masterauth }

  - name: if the replica does not catch up, nothing else changes
    fail: { hand_over: failed }
    expect: { exit: 1, never: [keep], state: state.redis.leader == "cache1" }

  - name: if the primary has never reached the replica, it goes back
    mock: { hand_over: { status: 3 } }
    expect: { exit: 1, order: [hand_over.hand_over.go_back], never: [keep] }

  - name: a replica that still runs can have taken over, so writes stay paused
    mock: { hand_over: { status: 4 } }
    expect: { exit: 1, never: [hand_over.hand_over.go_back, keep] }

  - name: a way back that fails does not claim that writes work
    mock: { hand_over: { status: 3 } }
    fail: { hand_over.hand_over.go_back: failed }
    expect: { exit: 1, never: [hand_over.hand_over.report] }

  - name: a replica that cannot store its role does not take over
    fail: { try_keep: failed }
    expect: { exit: 1, never: [hand_over] }

  - name: the primary cannot take over from itself
    inputs: { new: cache1 }
    expect: { verdict: refused, check: pair }

  - name: after a later failure, the new primary stays
    fail_each: [keep, "follow[cache3].replicaof"]
    expect: { exit: 1, state: state.redis.leader == "cache2" }

  - name: if a member cannot log in at the new primary, nothing changes
    fail_each: ["link[cache1]", "link[cache3]"]
    expect: { exit: 1, never: [hand_over] }

  - name: a replica that accepts no other machine does not take over
    set: { redis.members.cache2.value: { problems: { listens: Change bind. } } }
    expect: { verdict: refused, check: listens }

  - name: a replica with a full disk does not take over
    set: { redis.members.cache2.value: { problems: { disk: Free space. } } }
    expect: { verdict: refused, check: disk }

  - name: each member must be able to change its role
    set: { redis.members.cache3.value: { problems: { command: Allow it. } } }
    expect: { verdict: refused, check: members }

  - name: a replica of a replica cannot take over
    set: { redis.members.cache3.upstream: cache2 }
    inputs: { new: cache3 }
    expect: { verdict: refused, check: direct }

  - name: a member with other data keeps a copy
    set: &diverged
      redis.members.cache1: { role: leading, position: 500, history: first }
      redis.members.cache2: { role: following, position: 500, history: first }
      redis.members.cache3: { role: alone, position: 700, history: second }
    discard: [cache3]
    expect: { order: [hand_over, "follow[cache3].keep", "follow[cache3].replicaof"] }

  - name: if this copy fails, only this member stays behind
    set: *diverged
    discard: [cache3]
    fail: { "follow[cache3].keep": failed }
    expect:
      exit: 1
      state: state.redis.leader == "cache2"
      never: ["follow[cache3].replicaof"]

  - name: with keep=false, the plan names the loss
    set: *diverged
    inputs: { keep: false }
    discard: [cache3]
    expect: { order: ["follow[cache3].unkept"], never: ["follow[cache3].keep"] }

  - name: if the step of this loss fails, the member keeps its data
    set: *diverged
    inputs: { keep: false }
    discard: [cache3]
    fail: { "follow[cache3].unkept": failed }
    expect: { exit: 1, never: ["follow[cache3].replicaof"] }
