cases:
  - name: the leader loses its data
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
      - title: Delete the data of ${{ item }}
        for_each: ${{ list{ vars.leader } }}
        on: ${{ item }}
        become: true
        env: ${{ cluster.with }}
        script: drills/lose-data.sh
      - { wait_for: cluster.leader ~= nil, every: 200ms, timeout: 1m }
    follow: true
    works:
      - try_each: ${{ vars.followers }}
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
