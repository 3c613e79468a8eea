cases:
  - name: a side server loads the backup, while the primary accepts writes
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
    inputs: { folder: "${{ vars.folder }}" }
    expect: { exit: 0 }
    verify:
      - title: Each running member still has the keys
        for_each: ${{ concat(cluster.leading, cluster.following) }}
        on: ${{ item }}
        become: true
        env: ${{ cluster.with }}
        stdin: "${{ vars.tag }}\n"
        script: drills/check-keys.sh
      - { title: Delete the drill's backup, command: [rm, -r, "${{ vars.folder }}"] }
