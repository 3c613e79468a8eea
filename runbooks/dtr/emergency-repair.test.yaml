# Three replicas on the workers of a swarm of three managers. The machine of the third replica does
# not answer, and the second replica is stopped, so DTR has no quorum. node7 and node8 can get
# replicas.
runbook: dtr/emergency-repair
world: worlds/registry-lost.yaml
attest: [node6]

unreachable:
  "alone: if false": a precondition refuses the run in this case
  "alone.repair: list empty": a precondition refuses the run in this case
  "join.replica: minority": >-
    the cluster starts with one replica, and all others join it, so it has no smaller side

cases:
  - name: a new cluster is made from one replica, and new replicas join
    expect:
      verdict: safe
      plan: { "alone.repair[node4].replica": run, "alone.repair[node5]": else, alone.restore: skip }
      order: ["alone.repair[node4].replica", "join[node7].replica", "join[node8].replica"]
      never: ["alone.repair[node5].replica", alone.restore]
      state:
        - state.dtr.quorum.held
        - count(dtr.healthy_replicas(state.dtr)) == 3
        - count(dtr.unhealthy_replicas(state.dtr)) == 0

  - name: if an attestation is missing, nothing is changed
    attest: []
    expect: { verdict: safe, exit: 5, never: ["alone.repair[node4].replica"] }

  - name: if the node of the best replica does not have the image, the repair is refused
    set: { docker.nodes.node4.images: {} }
    expect: { verdict: refused, message: node4 }

  - name: if the best replica cannot be repaired, the next one is tried
    fail: { "alone.repair[node4].replica": failed }
    expect:
      order: ["alone.repair[node4].replica", "alone.repair[node5].replica", "join[node7].replica"]
      state: [ count(dtr.healthy_replicas(state.dtr)) == 3 ]

  - name: if the volumes of the best replica are corrupt, the next one is tried
    fail: { "alone.repair[node4].replica": fails_on_replica }
    expect:
      order: ["alone.repair[node4].replica", "alone.repair[node5].replica"]
      state: [ count(dtr.healthy_replicas(state.dtr)) == 3 ]

  - name: if a repair reports an error after it succeeded, no other replica is repaired
    fail: { "alone.repair[node4].replica": late_error }
    expect:
      exit: 1
      order: ["alone.repair[node4].replica"]
      never: ["alone.repair[node5].replica", "join[node7].replica"]
      message: "join[node7].ready"

  - name: if every repair fails and no backup is named, nothing is restored
    fail: { "alone.repair[node4].replica": failed, "alone.repair[node5].replica": failed }
    expect: { exit: 1, never: [alone.restore, "join[node7].replica"] }

  - name: if every repair fails, the named backup is restored
    inputs: { backup: /backups/dtr.tar, replicas: 1 }
    set:
      backup: { file: /backups/dtr.tar, found: true, readable: true, why: "a backup of dtr 2.7.6",
        kind: dtr, format: tar, encrypted: false, version: 2.7.6, unlock_key: false, age: 86400,
        bytes: 10, entries: 4, manifest: true }
    fail:
      "alone.repair[node4].replica": fails_on_replica
      "alone.repair[node5].replica": fails_on_replica
    expect:
      order: ["alone.repair[node4].replica", "alone.repair[node5].replica", alone.restore]
      state: [ count(dtr.healthy_replicas(state.dtr)) == 1 ]

  - name: the restore uses the named storage, so it does not need the old volumes with images
    inputs: { backup: /backups/dtr.tar, replicas: 1, storage: images }
    set:
      dtr.image_volumes: { bbb20e1c15b6: node5 }
      backup: { file: /backups/dtr.tar, found: true, readable: true, why: "a backup of dtr 2.7.6",
        kind: dtr, format: tar, encrypted: false, version: 2.7.6, unlock_key: false, age: 86400,
        bytes: 10, entries: 4, manifest: true }
    fail:
      "alone.repair[node4].replica": fails_on_replica
      "alone.repair[node5].replica": fails_on_replica
    expect:
      exit: 0
      order: [alone.restore]
      state: [ count(dtr.healthy_replicas(state.dtr)) == 1 ]

  - name: if every repair and the restore fail, the run fails
    inputs: { backup: /backups/dtr.tar, replicas: 1 }
    set:
      backup: { file: /backups/dtr.tar, found: true, readable: false,
        why: "/backups/dtr.tar is damaged or cut off", kind: unknown, encrypted: false,
        unlock_key: false, age: 86400, manifest: false }
    fail:
      "alone.repair[node4].replica": fails_on_replica
      "alone.repair[node5].replica": fails_on_replica
    expect: { exit: 1 }

  - name: if DTR has its quorum, the repair is refused
    world: worlds/registry-one-down.yaml
    expect: { verdict: refused, message: quorate run dtr/repair-replicas }

  - name: without a replica, there is nothing to repair
    set: { dtr.installed: false }
    expect: { verdict: refused, message: quorate run dtr/restore-from-backup }

  - name: without usable volumes, DTR cannot be repaired
    world: worlds/registry-gone.yaml
    expect: { verdict: refused, message: quorate run dtr/restore-from-backup }

  - name: if the swarm has no quorum, the repair is refused
    set: { swarm.quorum.held: false }
    expect: { verdict: refused, message: The swarm has no quorum }

  - name: an even number of replicas is refused
    inputs: { replicas: 2 }
    expect: { verdict: refused, message: odd number }

  - name: a wrong password is refused before anything is changed
    set: { dtr.credentials: refused }
    expect: { verdict: refused, message: DTR or UCP refuses the site's credentials }

  - name: an image of another version is refused
    inputs: { image: "docker/dtr:2.6.4" }
    expect: { verdict: refused, message: another version }

  - name: if only the volumes are left, the operator must name the image
    set:
      dtr.version: null
      dtr.replicas.aaa10e1c15b6.image: null
      dtr.replicas.bbb20e1c15b6.image: null
      dtr.replicas.ccc30e1c15b6.image: null
    expect: { verdict: refused, message: cannot find out the version }

  - name: too few nodes for the requested replicas are refused
    inputs: { join_on: [node7] }
    expect: { verdict: refused, message: or name more nodes }

  - name: with replicas=1, no new replica joins
    inputs: { replicas: 1, join_on: [] }
    expect:
      verdict: safe
      plan: { join: skip }
      state: [ count(dtr.healthy_replicas(state.dtr)) == 1 ]

  - name: if the swarm loses its quorum before the repair, nothing is repaired
    fail: { "alone.repair[node4].replica": failed }
    happen: { "alone.repair[node4].replica": { swarm.quorum.held: false } }
    expect: { exit: 1, never: ["alone.repair[node5].replica", "join[node7].replica"] }

  - name: a failed join is reported
    fail: { "join[node7].replica": failed }
    expect: { exit: 1, state: [ count(dtr.healthy_replicas(state.dtr)) == 1 ] }

  - name: a join that leaves containers but no new member is a failure
    fail: { "join[node7].replica": half }
    expect: { exit: 1 }

  - name: a node that got a replica during the run gets no second one
    happen:
      "join[node7].ready":
        dtr.replicas.fff80e1c15b6: { node: node8, answers: true, health: healthy,
          members: [aaa10e1c15b6, fff80e1c15b6], volumes: present, version: 2.7.6 }
    expect: { exit: 0, never: ["join[node8].replica"] }

  - name: if a replica is not healthy after its join, the next one does not join
    happen: { "join[node7].ready": { dtr.replicas.aaa10e1c15b6.health: unhealthy } }
    expect: { exit: 1, never: ["join[node8].replica"] }

  - name: after the swarm has lost its quorum, no replica joins
    happen: { "join[node7].ready": { swarm.quorum.held: false } }
    expect: { exit: 11, never: ["join[node8].replica"], message: only 2 of 3 healthy replicas }

  - name: a replica that becomes unhealthy at the end is reported
    happen:
      "join[node8].ready": { dtr.replicas.aaa10e1c15b6.health: healthy, dtr.quorum.held: false }
    expect: { exit: 11, message: DTR is not healthy }

  - name: a wrong option of a tool is refused before the first change
    inputs: { join_options: { --debug: true } }
    expect: { verdict: refused, message: "An input has a wrong option: the option '--debug'" }

  - name: the volumes are copied first, and a failed copy stops the run
    fail: { "copy[node4]": failed }
    expect: { exit: 1, never: ["alone.repair[node4].replica"] }

  - name: the operator can do without the copy
    inputs: { copy_aside: false }
    expect: { order: ["alone.repair[node4].replica"], never: ["copy[node4]"] }

  - name: without a shell, no volume is copied
    set: { swarm.engines.node4.swarm_dir: unknown }
    expect: { order: ["alone.repair[node4].replica"], never: ["copy[node4]"] }
