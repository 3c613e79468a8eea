title: Upgrade CockroachDB, one node at a time
description: Until the step `finalize`, quorate undo brings the old program back.
source:
  document: Upgrade to CockroachDB v20.2
  url: https://github.com/cockroachdb/docs/blob/073a62964173/v20.2/upgrade-cockroach-version.md
inputs:
  version: { type: string, required: true, pattern: "v20[.]2[.][0-9]+" }
  program: { type: path, required: true, description: The new program on this machine }
state:
  nodes:
    on: ${{ site.groups.servers[1] }}
    command: [cockroach, node, status, --all, --format=csv]
    parse: filter(csv.decode(stdout), function(n) return n.membership ~= "decommissioned" end)
  series:
    on: ${{ site.groups.servers[1] }}
    command: [cockroach, sql, --format=csv, -e, SHOW CLUSTER SETTING version]
    parse: csv.decode(stdout)[1].version
preconditions:
  - id: live
    check: all(state.nodes.value, function(n) return n.is_live == "true" end)
    message: Start or decommission the dead nodes.
  - id: ranges
    check: >-
      sum(state.nodes.value, "ranges_underreplicated") == 0 and
      sum(state.nodes.value, "ranges_unavailable") == 0
    message: Some ranges lack replicas.
  - id: one-version
    check: count(unique(map(state.nodes.value, "build"))) == 1
    message: The nodes have different versions.
  - id: path
    check: state.series.value == "20.2" or state.nodes.value[1].build:match("^v20%.1%.%d+$") ~= nil
    message: Upgrade to a production release of v20.1 first.
steps:
  - manual: Check the load balancer, the free capacity, and the incompatible changes
  - id: hold
    if: state.series.value == "20.1"
    on: ${{ site.groups.servers[1] }}
    command: [cockroach, sql, -e, "SET CLUSTER SETTING cluster.preserve_downgrade_option = '20.1'"]
  - id: roll
    for_each: ${{ site.groups.servers }}
    on: ${{ item }}
    become: true
    setup:
      - { id: stop, command: [systemctl, stop, cockroach] }
    steps:
      - id: install
        copy: { src: "${{ inputs.program }}", dest: /usr/local/bin/cockroach, mode: "0755" }
    always:                                # a node must not stay down for long
      - { id: start, command: [systemctl, start, cockroach] }
      - { id: ready, command: [cockroach, sql, -e, SELECT 1], until: outputs.status == 0 }
      - { id: pause, sleep: 1m }
  - id: upgraded
    wait_for: all(state.nodes.value, function(n) return n.build == inputs.version end)
  - id: finish
    if: not steps.hold.skipped
    on: ${{ site.groups.servers[1] }}
    steps:
      - { id: watch, manual: Watch the cluster for at least one day }
      - id: finalize
        command: [cockroach, sql, -e, RESET CLUSTER SETTING cluster.preserve_downgrade_option]
        destroys: the way back to v20.1
      - { id: final, wait_for: state.series.value == "20.2" }
