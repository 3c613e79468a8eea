# yaml-language-server: $schema=runbook.schema.json
runbook: docker-enterprise/backup
version: 1.0.0
title: "Back up Docker Enterprise: Swarm, UCP and DTR"
description: |
  Write a backup of each layer to a folder on this machine. quorate reads each new backup completely
  before it replaces the older one. The swarm's backup comes from one manager. The backup of DTR
  does not contain the images, so back up the image storage separately. The files contain keys and
  are not encrypted, so encrypt the files before you store them.
source: { document: disaster-recovery, section: Create a backup }
routine: true

inputs:
  folder:
    type: path
    required: true
    description: >-
      The folder for swarm.tar.gz, ucp.tar and dtr.tar. An existing backup is replaced only when the
      new one is complete
  ucp_image:
    type: image
    description: UCP's bootstrap image. The default is the image of the installed version
  dtr_image:
    type: image
    description: The image of DTR's tool. The default is the image of the installed version
  outage:
    type: boolean
    default: false
    description: >-
      Stop UCP and the engine even on the only manager. You also need
      --accept-risk swarm.held_quorum
  key_file: { type: path, description: "A file with the unlock key, as in swarm/backup" }
  stop_engine:
    type: list
    items: string
    description: The command that stops an engine, as in swarm/backup
  start_engine:
    type: list
    items: string
    description: The command that starts an engine, as in swarm/backup

state:
  swarm: { probe: swarm.cluster }
  ucp: { probe: ucp.cluster }
  dtr: { probe: dtr.cluster }

preconditions:
  - id: swarm-quorum
    check: state.swarm.quorum.held
    message: The swarm has no quorum (${{ state.swarm.quorum.why }}).
    fix:
      advice: Recover the swarm first
      runbook: docker-enterprise/recover
  - id: ucp-state-known
    check: state.ucp.doubt == nil
    message: quorate cannot back up UCP, because ${{ ucp.problem_summary(state.ucp) }}.
    fix:
      advice: To back up only the swarm
      runbook: swarm/backup
      inputs: { file: FILE }
  - id: dtr-state-known
    check: state.dtr.doubt == nil
    message: ${{ dtr.no_replica_reason(state.dtr, site.nodes) }}
    fix:
      - advice: To back up only UCP
        runbook: ucp/backup
        inputs: { file: FILE }
      - advice: To back up only the swarm (do this after UCP)
        runbook: swarm/backup
        inputs: { file: FILE }
  - id: ucp-quorum
    check: not state.ucp.installed or not ucp.has_lost_quorum(state.ucp)
    message: UCP has lost its quorum, because ${{ ucp.problem_summary(state.ucp) }}.
    fix:
      advice: Recover UCP first
      runbook: docker-enterprise/recover
  - id: dtr-quorum
    check: not state.dtr.installed or state.dtr.quorum.held
    message: DTR has lost its quorum.
    fix:
      advice: Recover DTR first
      runbook: docker-enterprise/recover
  # This is only a warning, because the layers before the refused one still get their backups.
  - id: outage-accepted
    severity: warning
    check: state.swarm.quorum.voters > 1 or inputs.outage
    message: >-
      The swarm has only one manager, so the backup of all layers needs an outage of UCP and of the
      swarm. The applications on this machine STOP, too.
    fix: ${{ swarm.accept_outage(state.swarm, "docker-enterprise/backup", inputs) }}

steps:
  - id: dtr
    title: Back up DTR
    if: state.dtr.installed
    uses: runbook:dtr/backup
    with: { file: "${{ inputs.folder }}/dtr.tar", image: "${{ inputs.dtr_image }}" }

  - id: ucp
    title: Back up UCP
    if: state.ucp.installed
    uses: runbook:ucp/backup
    with:
      file: ${{ inputs.folder }}/ucp.tar
      image: ${{ inputs.ucp_image }}
      allow_outage: ${{ inputs.outage }}

  - id: swarm
    title: Back up the swarm
    uses: runbook:swarm/backup
    with:
      file: ${{ inputs.folder }}/swarm.tar.gz
      outage: ${{ inputs.outage }}
      key_file: ${{ inputs.key_file }}
      stop_engine: ${{ inputs.stop_engine }}
      start_engine: ${{ inputs.start_engine }}

postconditions:
  - id: result-swarm-quorum
    check: state.swarm.quorum.held
    message: >-
      The backups are complete, but the swarm has lost its quorum (${{ state.swarm.quorum.why }}).
    fix:
      advice: Recover the swarm
      runbook: docker-enterprise/recover
