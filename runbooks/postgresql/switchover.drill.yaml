cases:
  - name: a replica takes over, and the old primary follows it
    vars:
      tag: ${{ run.id }}
      members: ${{ cluster.members }}
      primary: ${{ cluster.leader }}
      replicas: ${{ cluster.following }}
    break:
      - title: Write rows
        on: ${{ vars.primary }}
        become: postgres
        cwd: /
        env: ${{ vars.members[vars.primary].value.env }}
        stdin: ${{ vars.tag }}
        script: drills/write-rows.sh
    works:
      - try_each: ${{ vars.replicas }}
        on: ${{ item }}
        become: postgres
        cwd: /
        env: ${{ vars.members[item].value.env }}
        script: drills/write-once.sh
    expect: { exit: 0, within: 2m }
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
      - { title: Another member leads, wait_for: cluster.leader ~= vars.primary, timeout: 5s }
