cases:
  - name: a replica is promoted by mistake
    vars:
      tag: ${{ run.id }}
      members: ${{ cluster.members }}
      primary: ${{ cluster.leader }}
      replica: ${{ cluster.following[1] }}
    break:
      - title: Write rows
        on: ${{ vars.primary }}
        become: postgres
        cwd: /
        env: ${{ vars.members[vars.primary].value.env }}
        stdin: ${{ vars.tag }}
        script: drills/write-rows.sh
      - title: Promote ${{ vars.replica }}
        on: ${{ vars.replica }}
        become: postgres
        cwd: /
        env: ${{ vars.members[vars.replica].value.env }}
        stdin: ${{ vars.tag }}
        script: drills/promote.sh
    inputs: { primary: "${{ vars.primary }}" }
    discard: ["${{ vars.replica }}"]
    expect: { exit: 0 }
    verify:
      - title: ${{ item }} has exactly the replicated rows
        for_each: ${{ concat(cluster.leading, cluster.following) }}
        on: ${{ item }}
        become: postgres
        cwd: /
        env: ${{ vars.members[item].value.env }}
        stdin: ${{ vars.tag }}
        script: drills/check-rows.sh
      - title: All members work
        wait_for: cluster.leader ~= nil and count(cluster.following) == count(vars.members) - 1
        timeout: 30s
