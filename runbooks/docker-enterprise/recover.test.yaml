# Three managers with UCP, and three replicas of DTR on workers. node7 and node8 can get replicas.
# In everything-down.yaml, two managers and one replica do not answer, and another replica is
# stopped.
runbook: docker-enterprise/recover
world: worlds/everything-down.yaml
attest: [node2, node3, node6]

cases:
  - name: first the swarm is recovered, then UCP, then DTR
    expect:
      verdict: safe
      order: [swarm.force, ucp.without_backup.rebuild.backup, ucp.without_backup.rebuild.uninstall,
        ucp.without_backup.rebuild.restore, "dtr_emergency.alone.repair[node4].replica",
        "dtr_emergency.join[node7].replica"]
      state:
        - state.swarm.quorum.held
        - ucp.problem_summary(state.ucp) == ""
        - state.dtr.quorum.held
        - count(dtr.healthy_replicas(state.dtr)) == 3

  - name: the plan has the known steps of later layers, and no restore if no backup is named
    expect:
      plan:
        swarm.force: run
        ucp.without_backup: maybe
        ucp.without_backup.rebuild.backup: maybe
        ucp_well: wait
        dtr_repair: skip
        "dtr_emergency.alone.repair[node4].replica": maybe
        "dtr_emergency.join[node7].replica": maybe
        dtr_emergency.alone.restore: skip
        dtr_restore: skip

  - name: if no machine replaces a lost manager, UCP and DTR are still recovered
    fail: { swarm.machines: timeout, ucp.without_backup.rebuild.machines: timeout }
    expect:
      exit: 11
      message: 1 of 3 managers
      order: [swarm.force, ucp.without_backup.rebuild.restore,
        "dtr_emergency.alone.repair[node4].replica"]

  - name: without a backup, an old manager with UCP's data joins only after the backup
    world: ucp/worlds/five-lost-three.yaml
    attest: [node3, node4, node5]
    set:
      dtr:
        installed: false
        cut: false
        credentials: unproved
        replicas: {}
        quorum: { held: false, voters: 0, needed: 1, healthy: 0, why: none }
    inputs: { ucp_file: /backups/new.tar }
    expect:
      order: [swarm.force, ucp.without_backup.rebuild.backup,
        "ucp.without_backup.rebuild.reach[node2]"]
      never: [swarm.odd, "swarm.return[node2].join"]

  - name: if there are too few nodes for the replicas, DTR works with fewer replicas
    inputs: { join_on: [node7] }
    expect:
      exit: 11
      message: 1 of 3 healthy replicas
      order: ["dtr_emergency.alone.repair[node4].replica"]
      never: ["dtr_emergency.join[node7].replica"]

  - name: credentials that could not be checked while UCP was down are checked after its recovery
    set: { dtr.credentials: unproved }
    expect:
      order: [ucp.without_backup.rebuild.restore, "dtr_emergency.alone.repair[node4].replica"]
      state: [ state.dtr.quorum.held ]

  - name: if DTR gets its quorum back without help, its unhealthy replicas are repaired
    happen:
      dtr_heals:
        dtr.quorum.held: true
        dtr.replicas.aaa10e1c15b6.health: healthy
        dtr.replicas.bbb20e1c15b6.health: healthy
        dtr.replicas.bbb20e1c15b6.stopped: false
    expect:
      order: [dtr_repair.remove, "dtr_repair.join[node7].replica"]
      never: ["dtr_emergency.alone.repair[node4].replica"]

  - name: if everything is healthy, the recovery is refused
    world: worlds/well.yaml
    expect: { verdict: refused, message: nothing to recover }

  - name: if the other layers are healthy, a missing DTR is no reason for a recovery
    world: worlds/well.yaml
    set:
      dtr.replicas: {}
      dtr.installed: false
      dtr.quorum: { held: false, voters: 0, needed: 1, healthy: 0,
        why: "no container or volume of DTR was seen" }
    expect: { verdict: refused, message: nothing to recover }

  - name: a split brain is refused
    set: { swarm.split: true }
    expect: { verdict: refused }

  - name: if an attestation is missing, nothing is changed
    attest: []
    expect: { exit: 5 }

  - name: if the swarm cannot be recovered, UCP is not changed
    fail: { swarm.force: failed }
    expect:
      exit: 1
      message: swarm_well
      never: [ucp.without_backup.rebuild.backup, "dtr_emergency.alone.repair[node4].replica"]

  - name: if the swarm loses its quorum again, UCP is not changed
    happen: { swarm_well: { swarm.quorum.held: false } }
    expect: { exit: 1, never: [ucp.without_backup.rebuild.backup] }

  - name: if UCP recovers without help, it is not changed
    happen:
      ucp_heals:
        ucp.quorum.held: true
        ucp.auth.held: true
        ucp.managers.node1.ping: healthy
        ucp.managers.node2.ping: healthy
        ucp.managers.node3.ping: healthy
    expect:
      never: [ucp.without_backup.rebuild.backup]
      order: ["dtr_emergency.alone.repair[node4].replica"]

  - name: if a backup of UCP is named, it is restored
    inputs: { ucp_backup: /backups/ucp.tar, ucp_image: "docker/ucp:3.2.5" }
    set:
      backup: { file: /backups/ucp.tar, found: true, readable: true, why: "a backup of ucp 3.2.5",
        kind: ucp, format: tar, encrypted: false, version: 3.2.5, unlock_key: false, age: 86400,
        bytes: 10, entries: 400, manifest: true }
    expect:
      order: [swarm.force, ucp.from_backup.restore, "dtr_emergency.alone.repair[node4].replica"]
      never: [ucp.without_backup.rebuild.backup]
      state: [ ucp.problem_summary(state.ucp) == "" ]

  - name: if an attestation for the restore is missing, UCP is not uninstalled
    attest: [node2, node3, node6]
    inputs: { ucp_backup: /backups/ucp.tar, ucp_image: "docker/ucp:3.2.5" }
    set:
      swarm.engines.node8: { answers: false, why: silent }
      backup: { file: /backups/ucp.tar, found: true, readable: true, why: "a backup of ucp 3.2.5",
        kind: ucp, format: tar, encrypted: false, version: 3.2.5, unlock_key: false, age: 86400,
        bytes: 10, entries: 400, manifest: true }
    expect:
      exit: 5
      order: [swarm.force]
      never: [ucp.from_backup.uninstall, ucp.from_backup.restore]

  - name: if UCP cannot be restored from its backup, DTR is not changed
    inputs: { ucp_backup: /backups/ucp.tar, ucp_image: "docker/ucp:3.2.5" }
    set:
      backup: { file: /backups/ucp.tar, found: true, readable: true, why: "a backup of ucp 3.2.5",
        kind: ucp, format: tar, encrypted: false, version: 3.2.5, unlock_key: false, age: 86400,
        bytes: 10, entries: 400, manifest: true }
    fail: { ucp.from_backup.restore: failed }
    expect: { exit: 1, never: ["dtr_emergency.alone.repair[node4].replica"] }

  - name: if UCP cannot be rebuilt, DTR is not changed
    fail: { ucp.without_backup.rebuild.backup: failed }
    expect: { exit: 1, never: ["dtr_emergency.alone.repair[node4].replica"] }

  - name: if UCP loses its quorum again, DTR is not changed
    happen: { ucp_well: { ucp.quorum.held: false } }
    expect: { exit: 1, never: ["dtr_emergency.alone.repair[node4].replica"] }

  - name: if DTR recovers without help, it is not changed
    happen:
      dtr_heals:
        dtr.quorum.held: true
        dtr.replicas.aaa10e1c15b6.health: healthy
        dtr.replicas.bbb20e1c15b6.health: healthy
        dtr.replicas.bbb20e1c15b6.stopped: false
        dtr.replicas.ccc30e1c15b6.answers: true
        dtr.replicas.ccc30e1c15b6.health: healthy
        dtr.replicas.ccc30e1c15b6.volumes: present
    expect: { never: ["dtr_emergency.alone.repair[node4].replica", dtr_repair.remove] }

  - name: if DTR is healthy, it is not changed
    set:
      dtr.quorum.held: true
      dtr.replicas.aaa10e1c15b6.health: healthy
      dtr.replicas.bbb20e1c15b6.health: healthy
      dtr.replicas.bbb20e1c15b6.stopped: false
      dtr.replicas.ccc30e1c15b6.answers: true
      dtr.replicas.ccc30e1c15b6.health: healthy
      dtr.replicas.ccc30e1c15b6.volumes: present
    expect:
      order: [swarm.force]
      never: [dtr_heals, "dtr_emergency.alone.repair[node4].replica", dtr_repair.remove]

  - name: if DTR has its quorum, its unhealthy replicas are repaired
    world: worlds/well.yaml
    set: { dtr.replicas.ccc30e1c15b6.health: unhealthy, dtr.replicas.ccc30e1c15b6.volumes: corrupt }
    expect:
      order: [dtr_repair.remove, "dtr_repair.join[node7].replica"]
      state: [ count(dtr.healthy_replicas(state.dtr)) == 3 ]

  - name: replicas that cannot be repaired are reported
    world: worlds/well.yaml
    set: { dtr.replicas.ccc30e1c15b6.health: unhealthy, dtr.replicas.ccc30e1c15b6.volumes: corrupt }
    fail: { dtr_repair.remove: failed }
    expect: { exit: 1 }

  - name: if DTR cannot be repaired, this is reported
    fail:
      "dtr_emergency.alone.repair[node4].replica": failed
      "dtr_emergency.alone.repair[node5].replica": failed
    expect: { exit: 1 }

  - name: if no replica can be repaired and no backup is named, the message asks for a backup
    world: worlds/well.yaml
    set:
      dtr.quorum.held: false
      dtr.replicas.aaa10e1c15b6.volumes: absent
      dtr.replicas.bbb20e1c15b6.volumes: absent
      dtr.replicas.ccc30e1c15b6.volumes: absent
      dtr.replicas.aaa10e1c15b6.health: unhealthy
      dtr.replicas.bbb20e1c15b6.health: unhealthy
      dtr.replicas.ccc30e1c15b6.health: unhealthy
    expect: { exit: 11, message: restore a backup }

  - name: if no replica can be repaired, the named backup of DTR is restored
    world: worlds/well.yaml
    inputs: { dtr_backup: /backups/dtr.tar, replicas: 1, join_on: [] }
    set:
      dtr.quorum.held: false
      dtr.replicas.aaa10e1c15b6.volumes: absent
      dtr.replicas.bbb20e1c15b6.volumes: absent
      dtr.replicas.ccc30e1c15b6.volumes: absent
      dtr.replicas.aaa10e1c15b6.health: unhealthy
      dtr.replicas.bbb20e1c15b6.health: unhealthy
      dtr.replicas.ccc30e1c15b6.health: unhealthy
      backup: { file: /backups/dtr.tar, found: true, readable: true, why: "a backup of dtr 2.7.6",
        kind: dtr, format: tar, encrypted: false, version: 2.7.6, unlock_key: false, age: 86400,
        bytes: 10, entries: 4, manifest: true }
    expect:
      order: ["dtr_restore.destroy[node4].replica", dtr_restore.restore]
      state: [ count(dtr.healthy_replicas(state.dtr)) == 1 ]

  - name: if the backup of DTR cannot be restored, this is reported
    world: worlds/well.yaml
    inputs: { dtr_backup: /backups/dtr.tar, replicas: 1, join_on: [] }
    set:
      dtr.quorum.held: false
      dtr.replicas.aaa10e1c15b6.volumes: absent
      dtr.replicas.bbb20e1c15b6.volumes: absent
      dtr.replicas.ccc30e1c15b6.volumes: absent
      dtr.replicas.aaa10e1c15b6.health: unhealthy
      dtr.replicas.bbb20e1c15b6.health: unhealthy
      dtr.replicas.ccc30e1c15b6.health: unhealthy
      backup: { file: /backups/dtr.tar, found: true, readable: true, why: "a backup of dtr 2.7.6",
        kind: dtr, format: tar, encrypted: false, version: 2.7.6, unlock_key: false, age: 86400,
        bytes: 10, entries: 4, manifest: true }
    fail: { dtr_restore.restore: failed }
    expect: { exit: 1 }

  - name: if the swarm loses its quorum at the end, this is reported
    world: worlds/well.yaml
    set: { dtr.replicas.ccc30e1c15b6.health: unhealthy, dtr.replicas.ccc30e1c15b6.volumes: corrupt }
    happen: { dtr_repair.well: { swarm.quorum.held: false } }
    expect: { exit: 11, message: The swarm has no quorum }

  - name: if UCP loses its quorum at the end, this is reported
    world: worlds/well.yaml
    set: { dtr.replicas.ccc30e1c15b6.health: unhealthy, dtr.replicas.ccc30e1c15b6.volumes: corrupt }
    happen: { dtr_repair.well: { ucp.quorum.held: false } }
    expect: { exit: 11, message: UCP does not work }

  - name: a wrong option of a tool is refused before the first change
    inputs: { dtr_join_options: { --debug: true } }
    expect: { verdict: refused, message: "An input has a wrong option: the option '--debug'" }

  - name: one faulty manager of UCP is replaced, and UCP is not restored
    world: worlds/well.yaml
    set: { ucp.managers.node3.ping: unhealthy }
    attest: []
    expect:
      order: [ucp_heals, ucp_managers]
      never: [ucp]
      state: ucp.problem_summary(state.ucp) == ""

  - name: a task that lacks its image after a manager was replaced is reported only at the end
    world: worlds/well.yaml
    set:
      ucp.managers.node3.ping: unhealthy
      dtr.replicas.bbb20e1c15b6.health: unhealthy
      swarm.services.web: { mode: replicated, desired: 2, running: 2, spread: {} }
    attest: []
    happen:
      dtr_heals: { dtr.replicas.bbb20e1c15b6.health: healthy }
      ucp_managers.services:
        swarm.services.web: { mode: replicated, desired: 2, running: 1, spread: {},
          problems: [{ kind: image, tasks: 1, what: a cause, next: an advice }] }
    fail: { ucp_managers.services: timeout }
    expect: { exit: 11, message: "cannot run: web 1/2", order: [ucp_managers, dtr_heals] }

  - name: if a manager of UCP cannot be replaced, DTR is not changed
    world: worlds/well.yaml
    set: { ucp.managers.node3.ping: unhealthy }
    attest: []
    fail: { "ucp_managers.retire[node3].demote": failed }
    expect: { exit: 1, never: [dtr_repair] }
