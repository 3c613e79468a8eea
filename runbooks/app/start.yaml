title: Start the stopped services of an application
description: |
  Starts the stopped containers in the order of depends_on, ends a forgotten pause, and waits until
  the services work. `repair` tries this before a restore. It changes no data and no definition.
inputs:
  node: { type: node, default: "${{ app.choose_member(cluster) }}", description: The member }
preconditions:
  - id: once
    check: app.object_to_start(cluster, inputs.node) == nil
    message: ${{ app.object_to_start(cluster, inputs.node) }} Run diagnose.
  - id: stopped
    check: app.facts(cluster, inputs.node).started_by ~= nil
    message: ${{ inputs.node }} has no stopped container with its data. Run diagnose.
steps:
  - id: start
    title: Start ${{ table.concat(app.facts(cluster, inputs.node).startable, ", ") }}
    uses: app.start
    with:
      job: >-
        ${{ app.job(site.nodes, cluster.name, cluster.with, inputs.node, nil,
          app.list_parts(cluster, inputs.node)) }}
      services: ${{ app.facts(cluster, inputs.node).startable }}
  - id: runs
    title: Wait until the application runs
    wait_for: cluster.leader == inputs.node
    timeout: 30s
    effect: { cluster: "${{ app.after_start(cluster, inputs.node) }}" }
