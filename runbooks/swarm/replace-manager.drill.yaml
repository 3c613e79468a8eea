# README.md says what the site needs. The docker client runs on the manager vars.client.
cases:
  - name: a manager loses its state
    if: &has_client >-
      state.swarm.quorum.voters >= 3 and any(map(state.swarm.managers, "name"), function(name)
      return site.nodes[name].shell == "ssh" and not swarm.is_leader(state.swarm, name) end)
    vars: &vars
      tag: ${{ run.id }}
      nodes: ${{ count(state.swarm.nodes) }}
      managers: ${{ sorted(map(state.swarm.managers, "name")) }}
      client: >-
        ${{ (find(vars.managers, function(name)
        return site.nodes[name].shell == "ssh" and not swarm.is_leader(state.swarm, name) end)) }}
      leader: ${{ swarm.leader_name(state.swarm) }}
    break:
      - &write
        id: write
        on: ${{ vars.client }}
        script: drills/write.sh
        env: { TAG: "${{ vars.tag }}" }
        timeout: 3m
      - { id: leave, on: "${{ vars.client }}", command: [docker, swarm, leave, --force] }
    expect: { exit: 0, within: 2m }
    works: &works
      - on: ${{ vars.client }}
        command: [docker, service, update, --detach, --label-add, written=yes, quorate-drill]
        timeout: 5s
    verify:
      - &verify
        id: data
        on: ${{ vars.client }}
        script: drills/verify.sh
        env:
          TAG: ${{ vars.tag }}
          NODES: ${{ vars.nodes }}
          MANAGERS: ${{ count(vars.managers) }}
        until: outputs.status == 0
        timeout: 1m

  - name: the leader loses power, and no machine replaces it
    if: *has_client
    vars: *vars
    break:
      - *write
      - { id: power_off, uses: drill.power_off, with: { node: "${{ vars.leader }}" } }
      - id: election
        wait_for: >-
          swarm.has_quorum(state.swarm)
          and contains(swarm.broken_managers(state.swarm), vars.leader)
        every: 2s
        timeout: 2m
    inputs: { replacements: 1s, make_odd: false }
    attest: ["${{ vars.leader }}"]
    expect: { exit: 11 }                   # the number of managers is even
    verify:
      - <<: *verify
        env:
          TAG: ${{ vars.tag }}
          NODES: ${{ vars.nodes - 1 }}
          MANAGERS: ${{ count(vars.managers) - 1 }}
