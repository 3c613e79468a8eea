cases:
  - name: all members lose their data
    vars:
      tag: ${{ run.id }}
      leader: ${{ cluster.leader }}
      followers: ${{ cluster.following }}
      revision: ${{ cluster.members[cluster.leader].value.revision + 1 }}
    break:
      - title: Write keys
        on: ${{ vars.leader }}
        become: true
        env: ${{ cluster.with }}
        stdin: "${{ vars.tag }}\n"
        script: drills/write-keys.sh
      - { uses: "runbook:etcd/backup" }
      - title: Delete the data of ${{ item }}
        for_each: ${{ keys(cluster.members) }}
        on: ${{ item }}
        become: true
        env: ${{ cluster.with }}
        script: drills/lose-data.sh
    follow: true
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
      - title: A client notices the restore
        on: ${{ cluster.leader }}
        become: true
        env: ${{ cluster.with }}
        stdin: "${{ vars.revision }}\n"
        script: drills/check-revision.sh
