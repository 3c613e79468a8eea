cases:
  - name: only one member keeps its data
    vars: &vars
      tag: ${{ run.id }}
      leader: ${{ cluster.leader }}
      followers: ${{ cluster.following }}
      revision: ${{ cluster.members[cluster.leader].value.revision + 1 }}
    break:
      - &write
        title: Write keys
        on: ${{ vars.leader }}
        become: true
        env: ${{ cluster.with }}
        stdin: "${{ vars.tag }}\n"
        script: drills/write-keys.sh
      - title: Delete the data of ${{ item }}
        for_each: ${{ vars.followers }}
        on: ${{ item }}
        become: true
        env: ${{ cluster.with }}
        script: drills/lose-data.sh
      - { wait_for: count(cluster.leading) == 0, every: 200ms, timeout: 1m }
    follow: true
    works: &works
      - try_each: ${{ list{ vars.leader } }}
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
      - title: A client notices the restore
        on: ${{ cluster.leader }}
        become: true
        env: ${{ cluster.with }}
        stdin: "${{ vars.revision }}\n"
        script: drills/check-revision.sh

  - name: the only survivor has crashed too
    vars: *vars
    break:
      - *write
      - title: Delete the data of ${{ item }}
        for_each: ${{ vars.followers }}
        on: ${{ item }}
        become: true
        env: ${{ cluster.with }}
        script: drills/lose-data.sh
      - { sleep: 500ms }                   # etcd writes its database every 100 ms
      - title: Kill etcd on ${{ item }}
        for_each: ${{ list{ vars.leader } }}
        on: ${{ item }}
        become: true
        env: ${{ cluster.with }}
        script: drills/crash.sh
    inputs: { started: true }
    works: *works
    verify: *verify

  - name: the machines of the followers lose power
    vars: *vars
    break:
      - *write
      - { for_each: "${{ vars.followers }}", uses: drill.power_off, with: { node: "${{ item }}" } }
      - { wait_for: count(cluster.leading) == 0, every: 200ms, timeout: 1m }
    attest: ["${{ vars.followers }}"]
    works: *works
    expect: { exit: 11, message: lacks members }
    verify:
      - title: The survivor has the keys
        on: ${{ vars.leader }}
        become: true
        env: ${{ cluster.with }}
        stdin: "${{ vars.tag }}\n"
        script: drills/check-keys.sh
