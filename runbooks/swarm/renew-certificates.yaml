# yaml-language-server: $schema=runbook.schema.json
runbook: swarm/renew-certificates
version: 1.0.0
title: Renew the certificates of the nodes
description: |
  Each node of a swarm renews its own certificate, which is valid for three months by default (see
  Docker's page on the swarm's PKI). If this renewal has failed, the runbook rotates the swarm's CA,
  so that all nodes get new certificates. The services continue to run. The join tokens change, so
  scripts need the new ones (docker swarm join-token). A node cannot renew an expired certificate.
  So nodes with expired certificates leave the swarm and join again, one at a time. Each node gets a
  new node ID. Its tasks restart on the same node or on other nodes.
routine: true

inputs:
  expired:
    type: list
    items: string
    default: ${{ swarm.expired_nodes(state.swarm) }}
    description: >-
      The nodes that leave and join again. The default is every node whose engine reports an expired
      certificate
  rotate:
    type: boolean
    default: ${{ count(inputs.expired) == 0 }}
    description: >-
      Renew the certificates of all nodes. The default is yes if no certificate has expired
  data_path_addr:
    type: map
    keys: node
    default: {}
    description: >-
      The address or network interface that each node uses for container traffic, such as
      {node2: eth1}. By default, each node keeps its address if quorate can read this address
  running_tasks:
    type: map
    default: ${{ swarm.steady_tasks(state.swarm) }}
    description: >-
      The run ends with status 11 if a fault leaves a service with fewer tasks than this, such as
      {web: 3}. The default is the number at the start, or all tasks if that is unknown

state:
  swarm: { probe: swarm.cluster }

vars:
  containers: ${{ swarm.running_containers(state.swarm) }}

preconditions:
  - id: one-swarm
    check: not swarm.two_swarms and state.swarm.others == nil
    message: ${{ merge.needed_first(state.swarm).text }}
    fix: ${{ merge.needed_first(state.swarm).fix }}
  - id: swarm-quorum
    check: state.swarm.quorum.held
    message: ${{ swarm.quorum_problem(state.swarm) }}.
    fix: ${{ swarm.repair_fix(state.swarm) }}
  - id: one-record-each
    check: count(swarm.node_records(state.swarm, inputs.expired)) == count(inputs.expired)
    message: >-
      At least one of these nodes has no record in the swarm, or has several records:
      ${{ table.concat(inputs.expired, ', ') }}. To list the records, run docker node ls on a
      manager.
  - id: can-renew
    check: swarm.obstacle_to_renewal(state.swarm, inputs.expired, inputs.rotate) == ""
    message: ${{ swarm.obstacle_to_renewal(state.swarm, inputs.expired, inputs.rotate) }}.

steps:
  - id: again
    title: Make ${{ item.name }} leave and join again, because its certificate has expired
    for_each: ${{ swarm.node_records(state.swarm, inputs.expired) }}
    steps:
      - id: leave
        title: Remove ${{ item.name }} from the swarm (it gets a new node ID)
        note: ${{ swarm.task_loss(state.swarm, item.name) }}
        uses: swarm.leave
        with:
          node: ${{ item.name }}
          node_id: ${{ item.node_id }}
          copy: true
          rejoin:
            role: ${{ item.role }}
            data_path_addr: ${{ inputs.data_path_addr[item.name] }}
      - id: down
        uses: swarm.until_node_down
        with: { name: "${{ item.name }}", node_id: "${{ item.node_id }}" }
      - id: remove
        title: Delete the old record of ${{ item.name }}
        uses: swarm.remove_node
        with: { node_id: "${{ item.node_id }}", name: "${{ item.name }}", left: true }
      - id: join
        title: Join ${{ item.name }} again, with the role ${{ item.role }}
        uses: swarm.join
        with:
          node: ${{ item.name }}
          role: ${{ item.role }}
          labels: ${{ item.labels }}
          availability: ${{ item.availability }}
          left: true
          listen_addr: ${{ (steps.leave.outputs.addresses or {}).listen_addr }}
          data_path_addr: >-
            ${{ inputs.data_path_addr[item.name]
            or (steps.leave.outputs.addresses or {}).data_path_addr }}

  - id: renew
    title: Renew the certificates of all nodes
    note: The join tokens change
    if: inputs.rotate
    uses: swarm.renew_certificates

  - { id: services, uses: swarm.until_tasks_started, on_failure: continue }
  - id: overlay
    if: count(inputs.expired) > 0
    note: ${{ swarm.overlay_doubt(state.swarm) }}
    uses: swarm.until_overlay_joined
    on_failure: continue
  - { id: agreed, uses: swarm.until_managers_agree, on_failure: continue }

  - id: containers
    title: Revive ${{ swarm.describe_containers(vars.containers) }}, if down or disconnected
    if: count(vars.containers) > 0
    uses: swarm.restore_containers
    with: { before: "${{ vars.containers }}" }
    on_failure: continue

postconditions:
  - id: data-in-place
    check: swarm.describe_waiting_data(state.swarm) == ""
    lasting: true
    message: ${{ swarm.describe_waiting_data(state.swarm) }}
  - id: result-managers-agree
    check: swarm.managers_agree(state.swarm)
    message: ${{ swarm.describe_disagreement() }}
  - id: result-tasks-back
    check: swarm.describe_new_failures(state.swarm, inputs.running_tasks) == ""
    message: ${{ swarm.describe_new_failures(state.swarm, inputs.running_tasks) }}
    fix: { advice: To find the cause or restart the tasks, runbook: swarm/repair-services }
  - id: containers-back
    check: swarm.describe_lost_containers(state.swarm, vars.containers) == ""
    message: ${{ swarm.describe_lost_containers(state.swarm, vars.containers) }}
