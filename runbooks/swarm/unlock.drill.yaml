# README.md says what the site needs. The docker client runs on the manager vars.client.
cases:
  - name: an autolocked manager restarts, and the operator follows diagnose
    if: >-
      state.swarm.quorum.voters >= 3 and any(map(state.swarm.managers, "name"), function(name)
      return site.nodes[name].shell == "ssh" and not swarm.is_leader(state.swarm, name) end)
    vars:
      tag: ${{ run.id }}
      nodes: ${{ count(state.swarm.nodes) }}
      managers: ${{ sorted(map(state.swarm.managers, "name")) }}
      client: >-
        ${{ (find(vars.managers, function(name)
        return site.nodes[name].shell == "ssh" and not swarm.is_leader(state.swarm, name) end)) }}
      autolock: ${{ state.swarm.cluster.autolock == "on" }}
    break:
      - id: write
        on: ${{ vars.client }}
        script: drills/write.sh
        env: { TAG: "${{ vars.tag }}" }
        timeout: 3m
      - id: restart
        on: ${{ vars.client }}
        script: drills/lock.sh
        timeout: 2m
    follow: true
    expect: { within: 1m }
    works:
      - on: ${{ vars.client }}
        command: [docker, service, update, --detach, --label-add, written=yes, quorate-drill]
        timeout: 5s
    verify:
      - id: data
        on: ${{ vars.client }}
        script: drills/verify.sh
        env:
          TAG: ${{ vars.tag }}
          NODES: ${{ vars.nodes }}
          MANAGERS: ${{ count(vars.managers) }}
        until: outputs.status == 0
        timeout: 1m
      - id: end_autolock
        if: not vars.autolock
        on: ${{ vars.client }}
        command: [docker, swarm, update, --autolock=false]
