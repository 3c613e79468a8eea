# README.md says what the site needs. The docker client runs on the manager vars.client.
cases:
  - name: a majority of the managers loses power
    if: >-
      state.swarm.quorum.voters >= 3 and any(map(state.swarm.managers, "name"), function(name)
      return site.nodes[name].shell == "ssh" and not swarm.is_leader(state.swarm, name) end)
    vars: &vars
      tag: ${{ run.id }}
      nodes: ${{ count(state.swarm.nodes) }}
      managers: ${{ sorted(map(state.swarm.managers, "name")) }}
      client: >-
        ${{ (find(vars.managers, function(name)
        return site.nodes[name].shell == "ssh" and not swarm.is_leader(state.swarm, name) end)) }}
      lost: >-
        ${{ take(filter(vars.managers, function(name) return name ~= vars.client end),
        quorum(vars.managers)) }}
    break:
      - &write
        id: write
        on: ${{ vars.client }}
        script: drills/write.sh
        env: { TAG: "${{ vars.tag }}" }
        timeout: 3m
      - id: power_off
        for_each: ${{ vars.lost }}
        uses: drill.power_off
        with: { node: "${{ item }}" }
    inputs: { survivor: "${{ vars.client }}", managers: 1, replacements: 1s }
    attest: ["${{ vars.lost }}"]
    expect: { exit: 0, within: 3m }
    works: &works
      - on: ${{ vars.client }}
        command: [docker, service, update, --detach, --label-add, written=yes, quorate-drill]
        timeout: 5s
    verify:
      - &verify
        id: data
        on: ${{ vars.client }}
        script: drills/verify.sh
        env: { TAG: "${{ vars.tag }}", NODES: "${{ vars.nodes - count(vars.lost) }}", MANAGERS: 1 }
        until: outputs.status == 0
        timeout: 1m

  - name: a majority of the managers loses its state, and the operator follows diagnose
    if: >-
      state.swarm.quorum.voters >= 3
      and all(state.swarm.managers, function(m) return site.nodes[m.name].shell == "ssh" end)
    vars: *vars
    break:
      - *write
      - id: leave
        for_each: ${{ vars.lost }}
        on: ${{ item }}
        command: [docker, swarm, leave, --force]
    follow: true
    attest: ["${{ vars.lost }}"]
    expect: { within: 3m }
    works: *works
    verify:
      - <<: *verify
        env:
          TAG: ${{ vars.tag }}
          NODES: ${{ vars.nodes }}
          MANAGERS: ${{ count(vars.managers) }}
