# yaml-language-server: $schema=runbook.schema.json
runbook: dtr/backup
version: 1.0.0
title: Back up DTR
description: |
  Write the metadata of DTR to a file on this machine. The backup is made from a healthy replica. By
  default, this is the first healthy replica in the order of the IDs. The backup does not contain
  the images (back up the storage separately), the users and teams (UCP has them) or the
  vulnerability database. The file contains keys and is not encrypted, and only its owner can read
  it. Encrypt the file before you store it (gpg --symmetric).
source: { document: disaster-recovery, section: All replicas are unhealthy }
routine: true
requires: [swarm.quorum]

inputs:
  file:
    type: path
    required: true
    description: The file to write. An existing backup is replaced only when the new one is complete
  replica:
    type: string
    default: ${{ (dtr.healthy_replicas(state.dtr)[1] or {}).id or "" }}
    description: The ID of the healthy replica to back up
  image:
    type: image
    default: ${{ dtr.default_image(state.dtr) }}
    description: The image of DTR's tool, in the installed version. quorate does not pull this image
  offline:
    type: boolean
    default: false
    description: >-
      Stop the database during the backup, so that the copy is consistent. DTR is unavailable until
      the backup is complete

state:
  swarm: { probe: swarm.cluster }
  dtr: { probe: dtr.cluster }
  docker: { probe: docker.images }

preconditions:
  - id: dtr-installed
    check: dtr.is_installed(state.dtr)
    message: ${{ dtr.no_replica(state.dtr, site.nodes).text }}
    fix: ${{ dtr.no_replica(state.dtr, site.nodes).fix }}
  - id: dtr-quorum
    check: state.dtr.quorum.held
    message: >-
      DTR has no quorum: ${{ state.dtr.quorum.healthy }} of ${{ state.dtr.quorum.voters }} replicas
      are healthy, but ${{ state.dtr.quorum.needed }} are needed.
    fix:
      advice: Repair DTR first
      runbook: dtr/emergency-repair
  - id: replica-healthy
    check: >-
      not state.dtr.quorum.held
      or any(dtr.healthy_replicas(state.dtr), function(r) return r.id == inputs.replica end)
    message: "'${{ inputs.replica }}' is not the ID of a healthy replica."
    fix:
      advice: >-
        Choose a healthy replica
        (${{ table.concat(dtr.ids(dtr.healthy_replicas(state.dtr)), ', ') }})
      runbook: dtr/backup
      inputs: { replica: ID }
  - id: credentials
    check: state.dtr.credentials == "proved"
    message: ${{ dtr.credentials_problem(state.dtr) }}
  - id: same-version
    check: dtr.same_release(inputs.image, state.dtr.version)
    message: >-
      DTR ${{ state.dtr.version }} is installed, but ${{ inputs.image }} is another version.
    fix:
      advice: Use the installed version
      runbook: dtr/backup
      inputs:
        image: ${{ dtr.default_image(state.dtr) }}

steps:
  - id: backup
    title: Save a backup of the replica ${{ inputs.replica }} to ${{ inputs.file }}
    uses: dtr.backup
    with:
      existing_replica: ${{ inputs.replica }}
      file: ${{ inputs.file }}
      offline: ${{ inputs.offline }}
      image: ${{ inputs.image }}
    timeout: 60m

  - id: well
    title: Wait until DTR has its quorum again
    wait_for: state.dtr.quorum.held
    every: 3s
    timeout: 5m
    message: Waiting until DTR has its quorum again.
    on_failure: continue

postconditions:
  - id: result-dtr-quorum
    check: state.dtr.quorum.held
    message: The backup is complete, but DTR has lost its quorum.
    fix:
      advice: Repair DTR
      runbook: dtr/emergency-repair
