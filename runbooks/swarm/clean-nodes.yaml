# yaml-language-server: $schema=runbook.schema.json
runbook: swarm/clean-nodes
version: 1.0.0
title: Delete the records of nodes that do not exist any more
description: |
  If a machine leaves the swarm and joins again, it gets a new node ID, and its old record stays.
  The runbook gives the new node the labels that it lacks, and deletes the old record. A node that
  is down could return. The runbook deletes its record only if you attest that the machine can never
  start again with its old data (--attest NODE). Its labels are then lost, so the plan shows them.
  The record of a machine that is in no swarm stays unless you name it, because swarm/reset-node can
  join this machine again. The runbook never deletes the record of a manager that counts for the
  quorum. swarm/replace-manager replaces lost managers.

inputs:
  nodes:
    type: list
    items: string
    default: []
    description: >-
      Also delete the records of these nodes, which must be down, and give up their labels. The plan
      asks for an attestation for each node that could return

state:
  swarm: { probe: swarm.cluster }

preconditions:
  - id: one-swarm
    check: not swarm.two_swarms and state.swarm.others == nil
    message: ${{ merge.needed_first(state.swarm).text }}
    fix: ${{ merge.needed_first(state.swarm).fix }}
  - id: quorum
    check: state.swarm.quorum.held
    message: ${{ swarm.quorum_problem(state.swarm) }}.
    fix: ${{ swarm.repair_fix(state.swarm) }}
  - id: not-an-old-record
    check: count(swarm.without_old_record(state.swarm, inputs.nodes)) == 0
    message: >-
      The swarm has no old record of
      ${{ table.concat(swarm.without_old_record(state.swarm, inputs.nodes), ', ') }}. Name only
      nodes that are down and do not count for the quorum. To list the nodes, run docker node ls on
      a manager.
  - id: nothing-to-delete
    check: >-
      count(swarm.old_records(state.swarm, run.attested, inputs.nodes)) > 0
      or count(swarm.needless_places(state.swarm, {})) > 0
    message: ${{ swarm.kept_records(state.swarm).text }}
    fix: ${{ swarm.kept_records(state.swarm).fix }}

steps:
  - id: labels
    title: Give ${{ item.name }} ${{ item.text }} of its former node
    for_each: ${{ swarm.unrestored_nodes(state.swarm, inputs.nodes) }}
    uses: swarm.add_labels
    with:
      node_id: ${{ item.node_id }}
      labels: ${{ item.labels }}
      availability: ${{ item.availability }}
  - id: forget
    title: Delete the config that keeps the role and labels of ${{ item }}
    note: ${{ swarm.describe_forgetting(state.swarm, item) }}
    for_each: >-
      ${{ swarm.needless_places(state.swarm,
      swarm.old_records(state.swarm, run.attested, inputs.nodes)) }}
    uses: swarm.forget_place
    with: { name: "${{ item }}" }
  - id: remove
    title: Delete the old record ${{ item.node_id }} of ${{ item.name }}${{ item.contents }}
    for_each: ${{ swarm.old_records(state.swarm, run.attested, inputs.nodes) }}
    uses: swarm.remove_node
    with:
      node_id: ${{ item.node_id }}
      name: ${{ item.name }}
      may_return: ${{ not item.certain }}
      place: ${{ swarm.keeps_labels(state.swarm, item, inputs.nodes) and "keep" or nil }}

postconditions:
  - id: data-in-place
    check: swarm.describe_waiting_data(state.swarm) == ""
    lasting: true
    message: ${{ swarm.describe_waiting_data(state.swarm) }}
