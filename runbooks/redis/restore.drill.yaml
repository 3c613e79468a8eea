cases:
  - name: all members lose their data
    vars:
      tag: ${{ run.id }}
      primary: ${{ cluster.leader }}
      # Among the site's backups, the drill's keys would look like data that the reset has lost.
      folder: ${{ cluster.with.backups }}-drill-${{ run.id }}
    break:
      - on: ${{ vars.primary }}
        become: true
        env: ${{ cluster.with }}
        stdin: "${{ vars.tag }}\n"
        script: drills/write-keys.sh
      - { uses: "runbook:redis/backup", with: { folder: "${{ vars.folder }}" } }
      - title: Give the backup a fixed name
        cwd: ${{ vars.folder }}
        shell: mv ./*.rdb drill.rdb && mv ./*.keys drill.rdb.keys
      - title: Delete the data of ${{ item }}
        for_each: ${{ redis.reachable_members(cluster) }}
        on: ${{ item }}
        become: true
        env: ${{ cluster.with }}
        script: drills/lose-data.sh
    inputs: { file: "${{ vars.folder }}/drill.rdb" }
    discard: ${{ keys(cluster.members) }}
    works:
      - on: ${{ vars.primary }}
        become: true
        env: ${{ cluster.with }}
        script: drills/write-once.sh
    expect: { exit: 0 }
    verify:
      - title: Each member has the keys
        for_each: ${{ keys(cluster.members) }}
        on: ${{ item }}
        become: true
        env: ${{ cluster.with }}
        stdin: "${{ vars.tag }}\n"
        script: drills/check-keys.sh
      - { title: Delete the drill's backup, command: [rm, -r, "${{ vars.folder }}"] }
