cases:
  - name: a member starts without data, and forms a cluster of its own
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
      - title: Start ${{ item }} without data
        for_each: ${{ take(vars.followers, 1) }}
        on: ${{ item }}
        become: true
        env: ${{ cluster.with }}
        script: drills/start-alone.sh
      - { wait_for: count(cluster.faulty) > 0, every: 200ms, timeout: 1m }
    follow: true
    works:
      - try_each: ${{ list{ vars.leader } }}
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
