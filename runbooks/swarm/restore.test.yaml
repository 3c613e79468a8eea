# All three managers are lost. node1 is an empty machine with the address that is in the backup.
runbook: swarm/restore
world: worlds/all-lost.yaml
inputs: { file: /backups/swarm.tgz, managers: 1 }
attest: [node2, node3]

unreachable:
  "precondition: run.rehearsal or site.nodes[inputs.node].shell ~= nil": >-
    the nodes of a world have no URLs
  "start: locked": >-
    there is no leader when the restored engine starts, so the unlock key cannot be checked
  "elsewhere.autolocked.decrypt: if false": only a resumed run repeats the setup after the force
  "elsewhere.autolocked.rebuild: inactive": the key of the manager is decrypted
  "elsewhere.force: inactive": the backup shows that the swarm is not autolocked
  "elsewhere.managers.old: half": a lost manager is not a member of Raft after the force
  "elsewhere.managers.add.leave: ghost": only a worker leaves
  "elsewhere.managers.add.remove: half": only a worker leaves
  "elsewhere.managers.add.join: lands_apart": no second swarm knows the new address
  "elsewhere.managers.add.join: pending": the leader has its new address

cases:
  - name: if the restored manager advertises another address than the site has, the run stops
    happen: { address: { swarm.engines.node1.site_address: 10.0.0.9 } }
    expect: { exit: 1, message: address, never: [unlock] }

  - name: if the machine lacks the address in the backup, the run stops before a new cluster is
      forced
    happen:
      address:
        swarm.engines.node1.error: "listen tcp 10.0.0.9:2377: bind: cannot assign requested address"
    expect: { exit: 1, message: address, never: [unlock] }

  - name: if the missing volumes cannot be blocked, the restored engine never starts
    set: { backup.volumes: [{ stack: shop, name: shop_db }] }
    fail: { block: failed }
    expect: { exit: 1, never: [stop, start] }

  - name: the backup is restored, and a new cluster is forced from it
    expect:
      verdict: safe
      order: [unpack, "stop", extract, start, recover.force]
      state:
        - state.swarm.quorum.held
        - "swarm.is_leader(state.swarm, 'node1')"
        - swarm.problem_summary(state.swarm) == ""

  - name: old managers that the site lacks need an attestation, and break no rule of the quorum
    set:
      swarm.engines.node2: null
      swarm.engines.node3: null
      swarm.managers.bbbb2node2bbbbbbbbbbbbbbb.name: null
      swarm.managers.cccc3node3ccccccccccccccc.name: null
    attest: []
    expect: { exit: 5 }

  - name: the only manager is restored without a forced cluster
    set: &only
      swarm.managers.bbbb2node2bbbbbbbbbbbbbbb: null
      swarm.managers.cccc3node3ccccccccccccccc: null
      swarm.quorum: { held: { $unobserved: no manager answers }, voters: 1, needed: 1,
        answering: 0 }
      swarm.engines.node4.members: { aaaa1node1aaaaaaaaaaaaaaa: "10.0.0.1:2377" }
    inputs: { file: /backups/swarm.tgz }
    attest: []
    expect: { verdict: safe, order: [start, found, services], never: [recover] }

  - name: a stack that waits for its data is remaining work, and no step waits for its tasks
    set: *only
    inputs: { file: /backups/swarm.tgz }
    attest: []
    happen:
      found:
        swarm.services.shop_db:
          { mode: replicated, desired: 1, running: 0, spread: {}, has_data: true, saved_by: shop,
            problems: [{ kind: blocked, tasks: 1, what: its volume waits for its data }] }
    expect: { exit: 11, message: shop waits for a node with the data of shop_db }

  - name: workers and tasks that do not return to the only manager are reported
    set: *only
    inputs: { file: /backups/swarm.tgz }
    attest: []
    happen:
      found:
        swarm.nodes.dddd4node4ddddddddddddddd: { name: node4, role: worker, state: down }
        swarm.services.web: { mode: replicated, desired: 1, running: 0, spread: {} }
    fail: { found: timeout, services: timeout }
    expect: { exit: 11, check: all-tasks, fix: { runbook: swarm/repair-services } }

  - name: by default, the swarm gets its old number of managers
    inputs: { file: /backups/swarm.tgz }
    expect: { state: state.swarm.quorum.voters == 3 }

  - name: a manager that runs, but refuses quorate, prevents the restore
    set: { swarm.engines.node2.refuses: true }
    expect: { verdict: refused, check: no-refusal }

  - name: machines that replace the other managers join
    inputs: { file: /backups/swarm.tgz, managers: 3 }
    happen:
      recover.machines:
        swarm.engines.node2: { answers: true, local_state: inactive, control: false,
          address: 10.0.0.2, host: node2, swarm_dir: empty, members: {} }
        swarm.engines.node3: { answers: true, local_state: inactive, control: false,
          address: 10.0.0.3, host: node3, swarm_dir: empty, members: {} }
    expect:
      order: [recover.force, "recover.replace[node2].join", "recover.replace[node3].join"]
      state: [ state.swarm.quorum.voters == 3, swarm.problem_summary(state.swarm) == "" ]

  - name: the plan can be read before the other managers are attested
    attest: []
    expect: { verdict: safe, exit: 5 }

  - name: if an attestation is missing, nothing is changed
    attest: [node2]
    expect: { exit: 5, never: ["stop", extract] }

  - name: too few managers at the end are reported
    inputs: { file: /backups/swarm.tgz, managers: 3 }
    fail: { recover.machines: timeout }
    expect: { exit: 11, order: [recover.force], state: [ state.swarm.quorum.voters == 1 ] }

  - name: if the engine cannot be stopped, its swarm folder is not replaced
    fail: { "stop": failed }
    expect: { exit: 1, never: [extract] }

  - name: if the backup cannot be unpacked, the engine is not stopped
    fail: { unpack: failed }
    expect: { exit: 1, never: ["stop"], message: unpack }

  - name: a swarm folder that cannot be put in place is reported
    fail: { extract: failed }
    expect: { exit: 1, never: [start], message: extract }

  - name: if the backup is not put in place in time, the timer starts the engine with its old folder
    fail: { extract: started }
    expect: { exit: 1, never: [start], state: [ state.swarm.engines.node1.answers ] }

  - name: an engine that does not start with the restored folder is reported
    fail: { start: failed }
    expect: { exit: 1, never: [recover.force], message: start }

  - name: a failure to force the new cluster is reported
    fail: { recover.force: failed }
    expect: { exit: 1, order: [start, recover.force] }

  - name: a worker that does not find the new cluster is reported
    happen: { recover.agreed: { swarm.engines.node4.local_state: pending } }
    expect: { exit: 11, order: [recover.agreed] }

  - name: for an autolocked swarm with several managers, a single backup is refused
    set: { backup.unlock_key: true }
    expect: { verdict: refused, message: a majority of the managers }

  - name: the only manager of an autolocked swarm becomes the leader after it is unlocked
    set: { backup.unlock_key: true }
    inputs: { file: /backups/swarm.tgz, managers: 1, only_manager: true }
    happen:
      unlock:
        swarm.quorum: { held: true, voters: 1, needed: 1, answering: 1, why: unlocked }
        swarm.leader: aaaa1node1aaaaaaaaaaaaaaa
        swarm.leaders: { aaaa1node1aaaaaaaaaaaaaaa: { name: node1, named_by: [node1] } }
        swarm.managers:
          aaaa1node1aaaaaaaaaaaaaaa: { name: node1, addr: "10.0.0.1:2377", answers: true,
            in_raft: true, reachability: reachable, leader: aaaa1node1aaaaaaaaaaaaaaa,
            members: [aaaa1node1aaaaaaaaaaaaaaa] }
        swarm.engines.node1:
          answers: true
          local_state: active
          control: true
          node_id: aaaa1node1aaaaaaaaaaaaaaa
          leader: aaaa1node1aaaaaaaaaaaaaaa
          address: 10.0.0.1
          host: node1
          swarm_dir: present
          members: { aaaa1node1aaaaaaaaaaaaaaa: "10.0.0.1:2377" }
    expect: { order: [start, unlock], never: [recover.force] }

  - name: after the unlock, missing managers are reported
    set: { backup.unlock_key: true }
    inputs: { file: /backups/swarm.tgz, managers: 3, only_manager: true }
    happen:
      unlock:
        swarm.quorum: { held: true, voters: 1, needed: 1, answering: 1, why: unlocked }
        swarm.leader: aaaa1node1aaaaaaaaaaaaaaa
        swarm.leaders: { aaaa1node1aaaaaaaaaaaaaaa: { name: node1, named_by: [node1] } }
        swarm.managers:
          aaaa1node1aaaaaaaaaaaaaaa: { name: node1, addr: "10.0.0.1:2377", answers: true,
            in_raft: true, reachability: reachable, leader: aaaa1node1aaaaaaaaaaaaaaa,
            members: [aaaa1node1aaaaaaaaaaaaaaa] }
        swarm.engines.node1:
          answers: true
          local_state: active
          control: true
          node_id: aaaa1node1aaaaaaaaaaaaaaa
          leader: aaaa1node1aaaaaaaaaaaaaaa
          address: 10.0.0.1
          host: node1
          swarm_dir: present
          members: { aaaa1node1aaaaaaaaaaaaaaa: "10.0.0.1:2377" }
    expect: { exit: 11, never: [recover.force], message: 1 of 3 managers }

  - name: a worker that does not find the unlocked manager is reported
    set: { backup.unlock_key: true }
    inputs: { file: /backups/swarm.tgz, managers: 1, only_manager: true }
    happen:
      unlock:
        swarm.quorum: { held: true, voters: 1, needed: 1, answering: 1, why: unlocked }
        swarm.engines.node4.local_state: pending
        swarm.leader: aaaa1node1aaaaaaaaaaaaaaa
        swarm.leaders: { aaaa1node1aaaaaaaaaaaaaaa: { name: node1, named_by: [node1] } }
        swarm.managers:
          aaaa1node1aaaaaaaaaaaaaaa: { name: node1, addr: "10.0.0.1:2377", answers: true,
            in_raft: true, reachability: reachable, leader: aaaa1node1aaaaaaaaaaaaaaa,
            members: [aaaa1node1aaaaaaaaaaaaaaa] }
        swarm.engines.node1:
          answers: true
          local_state: active
          control: true
          node_id: aaaa1node1aaaaaaaaaaaaaaa
          leader: aaaa1node1aaaaaaaaaaaaaaa
          address: 10.0.0.1
          host: node1
          swarm_dir: present
          members: { aaaa1node1aaaaaaaaaaaaaaa: "10.0.0.1:2377" }
    expect: { exit: 11, message: node4 is pending }

  - name: a manager that stays locked is reported
    set: { backup.unlock_key: true }
    inputs: { file: /backups/swarm.tgz, managers: 1, only_manager: true }
    expect: { exit: 1, never: [recover.force], message: "'unlock'" }

  - name: a file that cannot be read is refused
    set: { backup.readable: false, backup.why: "/backups/swarm.tgz: it ends in the middle" }
    expect: { verdict: refused, message: it ends in the middle }

  - name: a backup of another product is refused
    set: { backup.kind: dtr }
    expect: { verdict: refused, message: not a backup of a swarm }

  - name: a swarm that has its quorum is not restored
    world: worlds/healthy.yaml
    set:
      backup: { file: /backups/swarm.tgz, found: true, readable: true, kind: swarm,
        encrypted: false, engine: 20.10.24, node: node1, address: 10.0.0.1, unlock_key: false,
        age: 86400, manifest: true }
    expect: { verdict: refused, message: nothing to restore }

  - name: if a manager still has its state, the restore is refused
    world: worlds/lost-quorum.yaml
    set:
      backup: { file: /backups/swarm.tgz, found: true, readable: true, kind: swarm,
        encrypted: false, engine: 20.10.24, node: node1, address: 10.0.0.1, unlock_key: false,
        age: 86400, manifest: true }
    expect: { verdict: refused, message: Use swarm/recover-quorum }

  - name: a split brain is refused
    world: worlds/two-leaders.yaml
    set:
      backup: { file: /backups/swarm.tgz, found: true, readable: true, kind: swarm,
        encrypted: false, engine: 20.10.24, node: node1, address: 10.0.0.1, unlock_key: false,
        age: 86400, manifest: true }
    expect: { verdict: refused, message: two swarms with one ID }

  - name: if the engine of the machine does not answer, the restore is refused
    inputs: { file: /backups/swarm.tgz, node: node2 }
    expect: { verdict: refused, message: Start the engine first }

  - name: the machine is found by the address in the backup, even if its name has changed
    set: { backup.node: old-name }
    expect: { order: [extract, recover.force] }

  - name: a backup without address and engine version is refused
    set: { backup.address: "", backup.engine: "" }
    expect: { verdict: refused, message: does not record the address }

  - name: an IPv4 address that is written as IPv6 is accepted
    set: { backup.address: "::ffff:10.0.0.1" }
    expect: { order: [extract, recover.force] }

  - name: machines with IPv6 addresses can join
    inputs: { file: /backups/swarm.tgz, managers: 3, join: [node2, node3] }
    attest: []
    set:
      swarm.managers: {}
      swarm.engines.node1.address: "fd00::1"
      swarm.engines.node2: { answers: true, local_state: inactive, control: false,
        address: "fd00::2", host: node2, swarm_dir: empty, members: {} }
      swarm.engines.node3: { answers: true, local_state: inactive, control: false,
        address: "fd00::3", host: node3, swarm_dir: empty, members: {} }
    expect: { state: [ state.swarm.quorum.voters == 3, swarm.problem_summary(state.swarm) == "" ] }

  - name: another address is refused
    set: { backup.address: 10.0.0.9 }
    expect: { verdict: refused, message: Give the machine the old address }

  - name: another engine version is refused
    set: { backup.engine: 19.03.15 }
    expect: { verdict: refused, message: Install engine 19.03.15 on node1 }

  - name: an even number of managers is refused
    inputs: { file: /backups/swarm.tgz, managers: 2 }
    expect: { verdict: refused, message: Choose an odd number }

  - name: with the unlock key, the backup of one of several autolocked managers is enough
    set: { backup.unlock_key: true }
    inputs: { file: /backups/swarm.tgz, managers: 1, key_file: unlock-key }
    expect:
      verdict: safe
      order: [start, recover.autolocked.decrypt, recover.autolocked.rebuild]
      never: [unlock]
      state: swarm.is_leader(state.swarm, "node1")

  - name: a machine that has the old address only as its second address is refused
    set:
      swarm.engines.node1.machine:
        addresses: [10.0.0.21, 10.0.0.1]
        routes: { 10.0.0.4: { source: 10.0.0.21, route: 10.0.0.0/24 dev eth0 } }
      swarm.engines.node4: { answers: true, local_state: pending, control: false, members: {},
        address: 10.0.0.4 }
    expect:
      verdict: refused
      check: own-address
      message: ip route replace 10.0.0.0/24 dev eth0 src 10.0.0.1

  - name: a stopped manager that still has its state is only a warning
    set:
      swarm.engines.node2.startup: { root: /var/lib/docker, role: manager, damaged: [], members: {},
        node_id: bbbb2node2bbbbbbbbbbbbbbb }
    expect: { verdict: safe }

  - name: overlay networks that stay split after the restore of an only manager are reported
    set: *only
    inputs: { file: /backups/swarm.tgz }
    attest: []
    happen: { overlay: { swarm.gossip_gap: { from: node1, missing: [node4], is_new: true } } }
    fail: { overlay: timeout }
    expect: { exit: 11, check: overlay }

  - name: the build of a distribution is the same engine
    set: { swarm.engines.node1.version: 20.10.24+dfsg1 }
    inputs: { engine: 20.10.24 }
    expect: { order: [extract] }

  - name: the first refusal lists all needs
    set: { backup.engine: 19.03.15, backup.unlock_key: true, backup.address: 10.0.0.9 }
    attest: []
    expect: { verdict: refused, message: The restore has 4 needs }

  - name: without an empty machine, the refusal describes one
    set: { swarm.engines.node1: { answers: false, control: false, why: timeout, members: {} } }
    expect: { verdict: refused, message: an empty machine with Docker Engine 20.10.24 }

  - name: a worker does not get the backup of another machine
    inputs: { file: /backups/swarm.tgz, node: node4 }
    expect: { verdict: refused, check: empty-machine, message: --input node=node1 }

  # ---- at a new address
  - name: at a new address, the only manager and its workers join again
    <<: &alone
      world: restore/worlds/new-machine.yaml
      inputs: { file: /backups/swarm.tgz }
      attest: [node1]
    expect:
      verdict: safe
      order: [start, elsewhere.move.forward, "elsewhere.move.change[node4].join",
        "elsewhere.move.change[fresh].join", "elsewhere.move.workers[node4].join",
        "elsewhere.move.workers[node5].join", elsewhere.move.end_forward]
      never: [recover, elsewhere.force]
      state:
        - swarm.advertises(state.swarm, "fresh", "10.0.0.9")
        - state.swarm.quorum.voters == 1 and not swarm.is_forwarding(state.swarm)

  - name: the machine at the old address needs an attestation, even if no node knows it
    <<: *alone
    attest: []
    set:
      <<: &no_workers { swarm.engines.node4: null, swarm.engines.node5: null }
      swarm.engines.node1: null
      swarm.managers: {}
    expect: { exit: 5, message: 10.0.0.1, never: ["stop"] }

  - name: a worker that has the old address now neither gets the backup nor leads the swarm
    <<: *alone
    set:
      swarm.engines.node4.machine.addresses: [10.0.0.1, 10.0.0.4]
      swarm.engines.node5.machine: { addresses: [10.0.0.5], routes: {} }
      swarm.engines.node5.swarm_dir: present
    expect: { order: ["elsewhere.move.change[node5].join", "elsewhere.move.workers[node4].join"] }

  - name: without a root shell on a second machine, the restore at a new address is refused
    <<: *alone
    set: { swarm.engines.node4.swarm_dir: unknown }
    expect: { verdict: refused, check: same-address, message: a root shell }

  - name: a machine that also has the old address is refused, if the site has the new one
    <<: *alone
    set: { swarm.engines.fresh.machine.addresses: [10.0.0.9, 10.0.0.1] }
    expect: { verdict: refused, check: same-address, message: also has the old address }

  - name: a swarm of one machine is restored, and the end says how to move it
    <<: *alone
    set: *no_workers
    expect: { exit: 11, check: moved, never: [elsewhere.move], state: state.swarm.quorum.held }

  - name: a task that has left its volume behind is reported
    <<: *alone
    happen:
      elsewhere.overlay:
        swarm.services.db: { mode: replicated, desired: 0, running: 0, spread: {},
          movable_volumes: { is_new: true } }
    expect: { exit: 11, check: volumes }

  - name: slow nodes, tasks and networks do not stop the restore at a new address
    <<: *alone
    happen:
      elsewhere.calm:
        swarm.nodes.gone: { role: worker, state: unknown }
        swarm.services.web: { mode: replicated, desired: 1, running: 0, spread: {} }
        swarm.gossip_gap: { from: fresh, missing: [node4], is_new: true }
    fail: { elsewhere.calm: timeout, elsewhere.services: timeout, elsewhere.overlay: timeout }
    expect: { exit: 11, check: all-tasks }

  - name: if the old address cannot be forwarded, no node leaves
    <<: *alone
    fail: { elsewhere.move.forward: failed }
    expect: { exit: 1, never: ["elsewhere.move.change[node4].leave"] }

  - name: empty machines with new names replace the other two managers
    <<: &three
      world: restore/worlds/new-machines.yaml
      inputs: { file: /backups/swarm.tgz, node: fresh }
      attest: [node1, node2, node3]
    expect:
      verdict: safe
      order: [elsewhere.force, "elsewhere.move.change[new2].join", "elsewhere.managers.old[node2]",
        "elsewhere.managers.add[new2].join", "elsewhere.managers.add[new3].join"]
      state: [state.swarm.quorum.voters == 3, swarm.problem_summary(state.swarm) == ""]

  - name: the plan names the old record of a worker whose machine helps with the move
    world: restore/worlds/manager-and-worker.yaml
    inputs: { file: /backups/swarm.tgz }
    attest: [10.0.0.1]
    expect:
      verdict: safe
      order: ["elsewhere.move.change[node2].join", "elsewhere.managers.old[node2]"]
      state: [count(state.swarm.nodes) == 2]

  - name: two machines are too few for three managers
    <<: *three
    set: { swarm.engines.new3: null }
    expect: { exit: 11, check: enough-managers, state: state.swarm.quorum.voters == 1 }

  - name: an autolocked backup is restored at a new address
    <<: &locked
      <<: *three
      inputs: { file: /backups/swarm.tgz, node: fresh, key_file: unlock-key }
      set: { backup.unlock_key: true }
    expect:
      verdict: safe
      order: [elsewhere.autolocked.rebuild, elsewhere.autolocked.encrypt, elsewhere.move.forward]

  - name: an only autolocked manager needs no force at a new address
    <<: *alone
    inputs: { file: /backups/swarm.tgz, key_file: unlock-key }
    set: { backup.unlock_key: true }
    expect: { order: [elsewhere.autolocked.decrypt], never: [elsewhere.autolocked.rebuild] }

  - name: a key that cannot be decrypted stops the move
    <<: *locked
    fail: { elsewhere.autolocked.decrypt: failed }
    expect: { exit: 1, never: [elsewhere.move] }

  - name: if the autolocked force fails, the key is encrypted again
    <<: *locked
    fail: { elsewhere.autolocked.rebuild: failed }
    expect: { exit: 1, order: [elsewhere.autolocked.encrypt], never: [elsewhere.move] }

  - name: if the force fails, the move does not begin
    <<: *three
    fail: { elsewhere.force: failed }
    expect: { exit: 1, never: [elsewhere.move] }

  - name: if the autolocked force times out, the key is encrypted again
    <<: *locked
    fail: { elsewhere.autolocked.rebuild: half_way }
    expect: { exit: 7, order: [elsewhere.autolocked.encrypt], never: [elsewhere.move] }

  - name: if the force times out, the move does not begin
    <<: *three
    fail: { elsewhere.force: half_way }
    expect: { exit: 7, never: [elsewhere.move] }

  - name: if the autolocked force reports an error, the key is encrypted again
    <<: *locked
    fail: { elsewhere.autolocked.rebuild: late_error }
    expect: { exit: 1, order: [elsewhere.autolocked.encrypt], never: [elsewhere.move] }

  - name: if the force reports an error, the move does not begin
    <<: *three
    fail: { elsewhere.force: late_error }
    expect: { exit: 1, never: [elsewhere.move] }

  - name: a key that stays decrypted stops the move
    <<: *locked
    fail: { elsewhere.autolocked.encrypt: failed }
    expect: { exit: 1, never: [elsewhere.move] }

  - name: a key that does not unlock the swarm stops the move
    <<: *locked
    fail: { elsewhere.key: failed }
    expect: { exit: 1, never: [elsewhere.move] }

  - name: if the record of a lost manager stays, no manager is added
    <<: *three
    fail: { elsewhere.managers.old: failed }
    expect: { exit: 1, never: [elsewhere.managers.add] }

  - name: if the record of the substitute stays, it does not join
    <<: *three
    fail: { elsewhere.managers.add.remove: failed }
    expect: { exit: 1, never: ["elsewhere.managers.add[new2].join"] }

  - name: if the record of a lost manager is deleted with an error, no manager is added
    <<: *three
    fail: { elsewhere.managers.old: late_error }
    expect: { exit: 1, never: [elsewhere.managers.add] }

  - name: if the record of the substitute is deleted with an error, it does not join
    <<: *three
    fail: { elsewhere.managers.add.remove: late_error }
    expect: { exit: 1, never: ["elsewhere.managers.add[new2].join"] }

  - name: a substitute that does not leave keeps its record
    <<: *three
    fail: { elsewhere.managers.add.leave: failed }
    expect: { exit: 1, never: ["elsewhere.managers.add[new2].remove"] }

  - name: a substitute that stays ready keeps its record
    <<: *three
    happen: { elsewhere.managers.add.down: { swarm.nodes.new-new2.state: ready } }
    fail: { elsewhere.managers.add.down: timeout }
    expect: { exit: 1, never: ["elsewhere.managers.add[new2].remove"] }

  - name: a manager that cannot join stops the run
    <<: *three
    fail: { elsewhere.managers.add.join: failed }
    expect: { exit: 1, never: ["elsewhere.managers.add[new3].join"] }

  - name: a slow join of a manager stops the run
    <<: *three
    fail: { elsewhere.managers.add.join: slow }
    expect: { exit: 7, never: ["elsewhere.managers.add[new3].join"] }

  - name: a new swarm without services is replaced
    world: worlds/one-manager.yaml
    attest: []
    set: &anew
      swarm.services: {}
      swarm.nodes.dddd4node4ddddddddddddddd: null
      swarm.engines.node1.site_address: 10.0.0.1
      swarm.engines.node4.members: { old1: "10.0.0.1:2377" }
      backup: { found: true, readable: true, encrypted: false, kind: swarm, engine: 20.10.24, cluster_id: old,
        node: node1, address: 10.0.0.1, unlock_key: false, age: 60 }
    expect: { verdict: safe, order: [unpack, dissolve, stop, extract, start] }

  - name: a new swarm with a service is replaced if the backup is of its machine
    world: worlds/one-manager.yaml
    attest: []
    set: &with_panel
      <<: *anew
      swarm.services: { panel: { mode: replicated, desired: 1, running: 1, spread: {} } }
    expect: { verdict: safe, order: [unpack, dissolve, stop, extract, start] }

  - name: a swarm with services stays if the backup is of another site
    world: worlds/one-manager.yaml
    attest: []
    set: { <<: *with_panel, backup.address: 10.9.0.1 }
    expect: { verdict: refused, message: first remove its services }

  - name: if it does not end, its engine keeps running
    world: worlds/one-manager.yaml
    attest: []
    set: *anew
    fail: { dissolve: failed }
    expect: { exit: 1, never: [stop] }

  - name: the swarm of the backup is not replaced, even without services
    world: worlds/one-manager.yaml
    attest: []
    set: { <<: *anew, swarm.cluster.id: old }
    expect: { verdict: refused, message: has its quorum }

  - name: a worker that has rebooted without a manager does not stop the restore
    set: { swarm.engines.node4.local_state: pending }
    expect: { exit: 0 }

  - name: the look at the volumes comes last
    fail: { volumes: failed }
    expect: { exit: 1, order: [recover.agreed, volumes] }

  - name: it also follows a recovery that misses its goal
    inputs: { file: /backups/swarm.tgz, managers: 3 }
    fail: { recover.machines: timeout }
    expect: { exit: 11, order: [recover.agreed, volumes] }

  - name: a worker of a third swarm is remaining work
    happen:
      recover.agreed:
        swarm.cluster.id: restored
        swarm.engines.node4: { answers: true, control: false, local_state: active, node_id: stray,
          members: {}, tasks: { shop: 1 }, tasks_of: third }
    expect: { exit: 11, message: wrong backup }

  - name: a standalone container is brought back
    set: &with_proxy
      swarm.engines.node1.standalone:
        containers: [{ name: proxy, has_policy: true, networks: {} }]
    expect: { order: [containers] }

  - name: a standalone container that stays down is named
    set: *with_proxy
    happen: { containers: { swarm.engines.node1.standalone: null } }
    fail: { containers: failed }
    expect: { exit: 11, message: docker start proxy }
