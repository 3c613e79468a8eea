cases:
  - name: each member restarts, and the primary keeps its role
    vars:
      tag: ${{ run.id }}
      members: ${{ cluster.members }}
      primary: ${{ cluster.leader }}
    break:
      - title: Write rows
        on: ${{ vars.primary }}
        become: postgres
        cwd: /
        env: ${{ vars.members[vars.primary].value.env }}
        stdin: ${{ vars.tag }}
        script: drills/write-rows.sh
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
      - title: Each member has restarted
        wait_for: >-
          cluster.leader == vars.primary and all(vars.members, function(before, n)
            return cluster.members[n].started ~= before.started end)
        timeout: 5s
