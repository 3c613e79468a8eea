cases:
  - name: all members restart
    vars:
      tag: ${{ run.id }}
      leader: ${{ cluster.leader }}
      followers: ${{ cluster.following }}
    break:
      - title: Write keys
        on: ${{ vars.leader }}
        become: true
        env: ${{ cluster.with }}
        stdin: "${{ vars.tag }}\n"
        script: drills/write-keys.sh
    works:
      - try_each: ${{ keys(cluster.members) }}
        on: ${{ item }}
        become: true
        env: ${{ cluster.with }}
        script: drills/write-once.sh
    verify:
      - title: Each member has the keys
        for_each: ${{ keys(cluster.members) }}
        on: ${{ item }}
        become: true
        env: ${{ cluster.with }}
        stdin: "${{ vars.tag }}\n"
        script: drills/check-keys.sh
