cases:
  - name: the primary crashes, and returns as a replica
    vars: &vars
      tag: ${{ run.id }}
      primary: ${{ cluster.leader }}
      replicas: ${{ cluster.following }}
    break:
      - &write
        on: ${{ vars.primary }}
        become: true
        env: ${{ cluster.with }}
        stdin: "${{ vars.tag }}\n"
        script: drills/write-keys.sh
      - on: ${{ vars.primary }}
        become: true
        env: ${{ cluster.with }}
        script: drills/crash.sh
      - wait_for: "#cluster.following == 0"
        every: 1s
    follow: true
    discard: ["${{ vars.primary }}"]
    works: &works
      - try_each: ${{ vars.replicas }}
        on: ${{ item }}
        become: true
        env: ${{ cluster.with }}
        script: drills/write-once.sh
    expect: { exit: 0, within: 2m }
    verify: &verify
      - title: Each running member has the keys
        for_each: ${{ concat(cluster.leading, cluster.following) }}
        on: ${{ item }}
        become: true
        env: ${{ cluster.with }}
        stdin: "${{ vars.tag }}\n"
        script: drills/check-keys.sh

  - name: the host of the primary loses power
    vars: *vars
    break:
      - *write
      - { uses: drill.power_off, with: { node: "${{ vars.primary }}" } }
      - wait_for: "#cluster.following == 0"
        every: 1s
    attest: ["${{ vars.primary }}"]
    works: *works
    expect: { exit: 0, within: 2m }
    verify: *verify
