world:
  nodes:
    cache1: { address: 192.0.2.1, groups: [redis] }
    cache2: { address: 192.0.2.2, groups: [redis] }
    cache3: { address: 192.0.2.3, groups: [redis] }
  state: {}
# The primary cache1 is down, and cache3 has the most writes.
set:
  redis.members.cache1: { role: down }
  redis.members.cache2: { role: alone, position: 500 }
  redis.members.cache3: { role: alone, position: 700 }
unreachable:
  "promote.loss: if true": &declared The caller declares the loss.
  "promote.loss: ok": *declared
  "promote.loss: failed": *declared
  "follow.loss: if true": *declared
  "follow.loss: ok": *declared
  "follow.loss: failed": *declared
  "redirect.loss: if true": *declared
  "redirect.loss: ok": *declared
  "redirect.loss: failed": *declared
  "promote.keep: if true": &kept The new primary keeps its data.
  "promote.keep: ok": *kept
  "promote.keep: failed": *kept
  "promote.unkept: if true": *kept
  "promote.unkept: ok": *kept
  "promote.unkept: failed": *kept
cases:
  - name: the old primary is fenced, and the most advanced replica leads
    expect:
      order: ["fence[cache1]", promote, "follow[cache2]"]
      state: [state.redis.leader == "cache3", 'state.redis.following[1] == "cache2"']

  - name: a host that cannot be fenced needs an attestation
    fail: { "fence[cache1]": failed }
    expect: { exit: 5, never: [promote.replicaof] }

  - name: an attested host needs no fence
    set: { redis.members.cache1.unreachable: true }
    attest: [cache1]
    expect: { never: ["fence[cache1]"], state: state.redis.leader == "cache3" }

  - name: a replica that is behind is not promoted
    inputs: { new: cache2 }
    expect: { verdict: refused, message: behind cache3 }

  - name: a replica without data is not promoted, even if no other is left
    set: { redis.members.cache2.position: 0, redis.members.cache3.position: 0 }
    expect: { exit: 5, message: cache2 has no data, never: [promote.replicaof] }

  - name: of replicas with diverged histories, the operator chooses
    set: &diverged
      redis.members.cache2.history: first
      redis.members.cache3: { role: alone, position: 700, history: second, forks: { first: 400 } }
    expect: { verdict: refused, check: choice }

  - name: the operator gives up the data of the other replica
    set: *diverged
    inputs: { new: cache2 }
    discard: [cache3]
    expect:
      order: ["follow[cache3].keep", "follow[cache3].replicaof"]
      state: state.redis.leader == "cache2"

  - name: data that cannot be kept is not overwritten
    set: *diverged
    inputs: { new: cache2 }
    discard: [cache3]
    fail: { "follow[cache3].keep": failed }
    expect: { exit: 1, never: ["follow[cache3].replicaof"] }

  - name: a replica with the priority 0 is not chosen
    set: { redis.members.cache2: { role: alone, position: 700, eligible: false } }
    expect: { state: state.redis.leader == "cache3" }

  - name: a new primary that refuses writes is reported
    set: { redis.members.cache3.value: { refusal: NOREPLICAS } }
    expect: { exit: 11 }

  - name: a primary that refuses the login may still lead
    set: { redis.members.cache1.role: unknown }
    expect: { verdict: refused, message: second leader }

  - name: nothing changes under Sentinel, even if only a replica knows about it
    set: { redis.members.cache2.value: { managed_by: Sentinel } }
    expect: { verdict: refused, message: Sentinel manages this cluster }

  - name: after a failed promotion, no replica changes
    fail: { promote.replicaof: failed }
    expect: { exit: 1, never: ["follow[cache2]"] }

  - name: a second stopped member can have the newest writes
    set: { redis.members.cache2: { role: down } }
    expect: { exit: 5, message: can have the newest writes, never: [promote.replicaof] }

  - name: without another replica, only the promotion is left
    set: { redis.members.cache2: { role: down } }
    discard: [cache1, cache2]
    expect: { order: ["fence[cache2]", promote], never: ["follow[cache2]"] }

  - name: if all members are replicas, no fence is needed
    set: { redis.members.cache1: { role: alone, position: 600 } }
    expect: { never: ["fence[cache1]"], state: "#state.redis.following == 2" }

  - name: the new primary stays if a replica cannot follow
    fail: { "follow[cache2].replicaof": failed }
    expect: { exit: 1, state: state.redis.leader == "cache3" }

  - name: without an offset, no member is chosen
    set: { redis.members.cache2: { role: alone }, redis.members.cache3: { role: alone } }
    expect: { verdict: refused, message: --input new=NODE }

  - name: a replica that accepts no other machine is not promoted
    set: { redis.members.cache3.value: { problems: { listens: Change bind. } } }
    expect: { verdict: refused, check: listens }

  - name: a replica that refuses REPLICAOF is not promoted
    set: { redis.members.cache3.value: { problems: { command: Allow it. } } }
    expect: { verdict: refused, check: command }

  - name: a replica that would lose its role at a restart is not promoted
    set: { redis.members.cache3.value: { problems: { role: Make it writable. } } }
    expect: { verdict: refused, check: role }

  - name: a replica that cannot change its role does not prevent the failover
    set: { redis.members.cache2.value: { problems: { role: Make it writable. } } }
    expect: { never: ["follow[cache2]"], state: state.redis.leader == "cache3" }

  - name: a full disk, too few replicas and unsent writes do not prevent the failover
    set:
      redis.members.cache1.value: { saved_ago: 10 }
      redis.members.cache3.value: { alone_for: 70, needs_replicas: 2, problems: { disk: Full. } }
    expect: { state: state.redis.leader == "cache3" }

  - name: a stopped member is not promoted
    inputs: { new: cache1 }
    expect: { verdict: refused, check: runs }

  - name: of two equal replicas, the one without a problem is promoted
    set:
      redis.members.cache2: { role: alone, position: 700, value: { problems: { listens: Bind. } } }
    expect: { state: state.redis.leader == "cache3" }

  - name: no password is added unasked, even if the files of the old primary have it
    set: &other-password
      redis.members.cache1.value: { starts_as: primary }
      redis.members.cache3.value: { masterauth_answer: refused }
    mock: &old-password
      cluster.state.readiness[cache1]: { value: { stored_passwords: [1a] } }
      cluster.state.readiness[cache2]: { value: { links: { cache3: Refused. } } }
      cluster.state.readiness[cache3]: { value: { passwords: [2b], running: { masterauth: 1a } } }
    fail: { "redirect[cache2].replicaof": failed }
    expect:
      exit: 11
      order: ["redirect[cache2]"]
      never: [password, "follow[cache2]"]
      state: state.redis.leader == "cache3"

  - name: a discarded replica that cannot log in keeps its data before it gets its new role
    set: &locked-out-ahead
      redis.members.cache1.value: { starts_as: primary }
      redis.members.cache3.value: { masterauth_answer: refused }
      redis.members.cache2.position: 900
    mock: *old-password
    inputs: { new: cache3 }
    discard: [cache2]
    expect: { exit: 11, order: ["redirect[cache2].keep", "redirect[cache2].replicaof"] }

  - name: without this copy, it keeps its old role
    set: *locked-out-ahead
    mock: *old-password
    inputs: { new: cache3 }
    discard: [cache2]
    fail: { "redirect[cache2].keep": failed }
    expect: { exit: 11, never: ["redirect[cache2].replicaof"] }

  - name: the operator can ask for the password
    set: *other-password
    mock: *old-password
    inputs: { accept_masterauth: true }
    expect: { order: [promote, password, "follow[cache2]"] }

  - name: if it cannot get this password, the run does not succeed
    set: *other-password
    inputs: { accept_masterauth: true }
    fail: { password: failed }
    expect: { exit: 11, order: ["follow[cache2]"] }

  - name: a user that only the old primary has is reported
    set: { redis.members.cache1.value: { starts_as: primary } }
    mock:
      cluster.state.readiness[cache1]: { value: { users: { billing: 1a } } }
      cluster.state.readiness[cache3]: { value: { users: { default: 2b } } }
    expect: { exit: 11, message: billing, state: "#state.redis.following == 1" }

  - name: a backup comes before an empty replica
    set:
      redis.members.cache2: { role: alone, position: 0, value: { keys: 0 } }
      redis.members.cache3: { role: alone, position: 0, value: { keys: 0 } }
    mock:
      cluster.state.backups:
        value: { files: [{ file: b.rdb, keys: "9", head: "524544495330303130", has_end: true }] }
    expect: { verdict: refused, check: has-keys }

  - name: without a running member, nothing can be promoted
    set: { redis.members.cache2: { role: down }, redis.members.cache3: { role: down } }
    expect: { verdict: refused, check: replica }

  - name: with keep=false, the plan names the loss
    set: *diverged
    inputs: { new: cache2, keep: false }
    discard: [cache3]
    expect: { order: ["follow[cache3].unkept"], never: ["follow[cache3].keep"] }

  - name: if the step of this loss fails, the member keeps its data
    set: *diverged
    inputs: { new: cache2, keep: false }
    discard: [cache3]
    fail: { "follow[cache3].unkept": failed }
    expect: { exit: 1, never: ["follow[cache3].replicaof"] }

  - name: with keep=false, the plan also names the loss of a replica that cannot log in
    set: *locked-out-ahead
    mock: *old-password
    inputs: { new: cache3, keep: false }
    discard: [cache2]
    expect: { exit: 11, order: ["redirect[cache2].unkept"], never: ["redirect[cache2].keep"] }

  - name: if the step of this loss fails, that replica keeps its data
    set: *locked-out-ahead
    mock: *old-password
    inputs: { new: cache3, keep: false }
    discard: [cache2]
    fail: { "redirect[cache2].unkept": failed }
    expect: { exit: 11, never: ["redirect[cache2].replicaof"] }

  - name: the result of a comparison is only a warning
    set:
      redis.members.cache1.value:
        starts_as: primary
        compared:
          witnesses: '[{"name":"cache2","position":500},{"name":"cache3","position":700}]'
          evidence: 7 keys differ
    expect: { order: [promote] }
