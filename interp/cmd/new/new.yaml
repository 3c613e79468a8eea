# Change this example. Only `steps` is required. `quorate doc step` lists the keys of a step, and
# `quorate doc` the actions.
runbook: NAME
title: Pack a folder into an archive
description: |
  When to use this runbook, what it changes, and who can notice it.

inputs:
  folder: { type: path, default: ., description: The folder to pack }
  archive: { type: path, default: ../folder.tar.gz, description: The new archive }

state:                         # readings: they run during planning, and must change nothing
  folder:
    command: [test, -d, "${{ inputs.folder }}"]
  archive:
    command: [test, -e, "${{ inputs.archive }}"]

preconditions:                 # quorate starts the first step only if all of these are true
  - check: state.folder.ok
    message: There is no folder ${{ inputs.folder }}.
  - check: not state.archive.ok
    message: ${{ inputs.archive }} exists already.

steps:                         # a step runs on this machine, or with `on: NODE` over ssh
  - id: pack
    title: Pack the folder ${{ inputs.folder }}
    env: { FOLDER: "${{ inputs.folder }}", PART: "${{ inputs.archive }}.part" }
    shell: |                   # a script gets its values through `env`
      tar -C "$FOLDER" -czf "$PART" .
      tar -tzf "$PART" >/dev/null
    repeatable: true
    timeout: 15m

  - id: keep
    command: [mv, --, "${{ inputs.archive }}.part", "${{ inputs.archive }}"]

always:                        # runs after a success, a failure and the first Ctrl-C
  - id: clean
    command: [rm, -f, --, "${{ inputs.archive }}.part"]
