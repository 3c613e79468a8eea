# yaml-language-server: $schema=runbook.schema.json
# Change this example. `quorate doc` lists the probes, actions and functions. For example, `quorate doc swarm.force_update` explains an action.
# `quorate schema > runbook.schema.json` lets editors complete the keys in this file.
runbook: NAME
version: 1.0.0
title: Restart the tasks of a service, and log the restart
description: |
  When to use this runbook, what it changes, and who can notice it.

inputs:
  service: { type: string, default: web, description: The name of the service }

state:                         # the results of probes; state.swarm reads them
  swarm: { probe: swarm.cluster }

preconditions:                 # quorate starts the first step only if all of these are true
  - id: quorum
    check: state.swarm.quorum.held
    message: The swarm has no quorum (${{ state.swarm.quorum.why }}).
    fix: { advice: Recover it first, runbook: swarm/recover-quorum }
  - check: state.swarm.services[inputs.service] ~= nil
    message: There is no service '${{ inputs.service }}'.

steps:                         # the steps run one after the other, unless `needs` changes the order
  - id: restart
    title: Restart the tasks of ${{ inputs.service }}, one after the other
    uses: swarm.force_update
    with: { service: "${{ inputs.service }}" }
    verify: swarm.has_all_tasks(state.swarm, inputs.service)
    timeout: 15m

  - id: log
    title: Write to this machine's log that ${{ inputs.service }} was restarted
    command: [logger, -t, quorate, "restarted ${{ inputs.service }}"]
    on_failure: continue

postconditions:
  - check: swarm.has_all_tasks(state.swarm, inputs.service)
    message: ${{ inputs.service }} does not run all of its tasks.
