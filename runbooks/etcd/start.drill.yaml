cases:
  - name: all members crash
    vars: &vars
      tag: ${{ run.id }}
      leader: ${{ cluster.leader }}
      followers: ${{ cluster.following }}
    break:
      - &write
        title: Write keys
        on: ${{ vars.leader }}
        become: true
        env: ${{ cluster.with }}
        stdin: "${{ vars.tag }}\n"
        script: drills/write-keys.sh
      - { sleep: 500ms }                   # etcd writes its database every 100 ms
      - title: Kill etcd on ${{ item }}
        for_each: ${{ keys(cluster.members) }}
        on: ${{ item }}
        become: true
        env: ${{ cluster.with }}
        script: drills/crash.sh
    follow: true
    works: &works
      - try_each: ${{ keys(cluster.members) }}
        on: ${{ item }}
        become: true
        env: ${{ cluster.with }}
        script: drills/write-once.sh
    verify: &verify
      - title: Each member has the keys
        for_each: ${{ keys(cluster.members) }}
        on: ${{ item }}
        become: true
        env: ${{ cluster.with }}
        stdin: "${{ vars.tag }}\n"
        script: drills/check-keys.sh

  - name: one member crashes
    vars: *vars
    break:
      - *write
      - title: Kill etcd on ${{ item }}
        for_each: ${{ take(vars.followers, 1) }}
        on: ${{ item }}
        become: true
        env: ${{ cluster.with }}
        script: drills/crash.sh
    follow: true
    works: *works
    verify: *verify
