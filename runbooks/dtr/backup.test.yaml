# Three healthy replicas on the workers of a swarm of three managers.
runbook: dtr/backup
world: worlds/registry-well.yaml
inputs: { file: /backups/dtr.tar }

cases:
  - name: MSR 2.9 is backed up with its own image
    world: worlds/msr-well.yaml
    expect: { order: [backup], state: [ dtr.default_image(state.dtr) == "mirantis/dtr:2.9.29" ] }

  - name: the first healthy replica is backed up, and nothing else changes
    expect:
      verdict: safe
      order: [backup, well]
      state: [ count(dtr.healthy_replicas(state.dtr)) == 3 ]

  - name: if one replica is down, a backup is still made
    world: worlds/registry-one-down.yaml
    expect: { order: [backup] }

  - name: the backup of an unhealthy replica is refused
    world: worlds/registry-one-down.yaml
    inputs: { file: /backups/dtr.tar, replica: ccc30e1c15b6 }
    expect: { verdict: refused, message: is not the ID of a healthy replica }

  - name: if DTR has no quorum, the backup is refused
    world: worlds/registry-lost.yaml
    expect: { verdict: refused, message: quorate run dtr/emergency-repair }

  - name: without a replica, there is nothing to back up
    set: { dtr.installed: false }
    expect: { verdict: refused, message: quorate run dtr/restore-from-backup }

  - name: if the swarm has no quorum, the backup is refused
    set: { swarm.quorum.held: false }
    expect: { verdict: refused, message: The swarm has no quorum }

  - name: without credentials, the backup is refused
    set: { dtr.credentials: missing }
    expect: { verdict: refused, message: no credentials }

  - name: an image of another version is refused
    inputs: { file: /backups/dtr.tar, image: "docker/dtr:2.6.4" }
    expect: { verdict: refused, message: another version }

  - name: a failed backup is reported
    fail: { backup: failed }
    expect: { exit: 1, message: backup }

  - name: if DTR loses its quorum during the backup, this is reported
    happen: { well: { dtr.quorum.held: false } }
    expect: { exit: 11, message: has lost its quorum }
