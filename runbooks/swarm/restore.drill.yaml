# README.md says what the site needs. The docker client runs on the manager vars.client.
cases:
  - name: all managers are lost, and one returns with an empty disk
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
      lost: ${{ filter(vars.managers, function(name) return name ~= vars.client end) }}
      file: /var/tmp/quorate-drill-${{ run.id }}.tgz
    break:
      - id: write
        on: ${{ vars.client }}
        script: drills/write.sh
        env: { TAG: "${{ vars.tag }}" }
        timeout: 3m
      - id: backup
        uses: runbook:swarm/backup
        with: { node: "${{ vars.client }}", file: "${{ vars.file }}", running_tasks: {} }
      - id: power_off
        for_each: ${{ vars.lost }}
        uses: drill.power_off
        with: { node: "${{ item }}" }
      - { id: leave, on: "${{ vars.client }}", command: [docker, swarm, leave, --force] }
    inputs: { file: "${{ vars.file }}", managers: 1, replacements: 1s }
    attest: ["${{ vars.lost }}"]
    expect: { exit: 0, within: 3m }
    works:
      - on: ${{ vars.client }}
        command: [docker, service, update, --detach, --label-add, written=yes, quorate-drill]
        timeout: 5s
    verify:
      - { id: remove_backup, command: [rm, "${{ vars.file }}", "${{ vars.file }}.json"] }
      - id: data
        on: ${{ vars.client }}
        script: drills/verify.sh
        env:
          TAG: ${{ vars.tag }}
          NODES: ${{ vars.nodes - count(vars.lost) }}
          MANAGERS: 1
        until: outputs.status == 0
        timeout: 1m
