cases:
  - name: a replica takes over with all keys
    vars:
      tag: ${{ run.id }}
      primary: ${{ cluster.leader }}
      replicas: ${{ cluster.following }}
    break:
      - on: ${{ vars.primary }}
        become: true
        env: ${{ cluster.with }}
        stdin: "${{ vars.tag }}\n"
        script: drills/write-keys.sh
    works:
      - try_each: ${{ vars.replicas }}
        on: ${{ item }}
        become: true
        env: ${{ cluster.with }}
        script: drills/write-once.sh
    expect: { exit: 0, within: 1m }
    verify:
      - title: Each running member has the keys
        for_each: ${{ concat(cluster.leading, cluster.following) }}
        on: ${{ item }}
        become: true
        env: ${{ cluster.with }}
        stdin: "${{ vars.tag }}\n"
        script: drills/check-keys.sh
