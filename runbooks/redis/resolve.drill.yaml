cases:
  - name: a replica was promoted by mistake
    vars:
      tag: ${{ run.id }}
      primary: ${{ cluster.leader }}
      replicas: ${{ cluster.following }}
    break:
      - on: ${{ vars.replicas[1] }}
        become: true
        env: ${{ cluster.with }}
        script: drills/promote.sh
      - on: ${{ vars.primary }}
        become: true
        env: ${{ cluster.with }}
        stdin: "${{ vars.tag }}\n"
        script: drills/write-keys.sh
    inputs: { primary: "${{ vars.primary }}" }
    discard: ["${{ vars.replicas[1] }}"]
    expect: { exit: 0 }
    verify:
      - title: Each running member has the keys
        for_each: ${{ concat(cluster.leading, cluster.following) }}
        on: ${{ item }}
        become: true
        env: ${{ cluster.with }}
        stdin: "${{ vars.tag }}\n"
        script: drills/check-keys.sh
