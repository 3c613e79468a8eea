# node1 runs kube-apiserver. Its manifest is that of `kubeadm init`, so without its data it leads
# an empty cluster, or follows the others again if they have just held an election. The other
# members have joined, and crash without their data, unless their loss causes an election.
cases:
  - name: one member loses its data
    vars: { tag: "${{ run.id }}", lost: [node3] }
    break:
      - &write
        on: node1
        env: { NAME: before, VALUE: "${{ vars.tag }}" }
        become: true
        script: drills/write.sh
        until: outputs.status == 0
      - { on: node3, become: true, script: drills/follow.sh, until: outputs.status == 0 }
      - &lose
        for_each: ${{ vars.lost }}
        on: ${{ item }}
        become: true
        script: drills/lose-data.sh
      - &restart
        for_each: ${{ vars.lost }}
        on: ${{ item }}
        become: true
        script: drills/restart.sh
    follow: true
    verify:
      - &read
        on: node1
        env: { NAME: before, VALUE: "${{ vars.tag }}" }
        become: true
        script: drills/read.sh
        until: outputs.status == 0
      - &members
        for_each: ${{ site.groups.hosts }}
        on: ${{ item }}
        become: true
        script: drills/members.sh

  - name: two members lose their data
    vars: { tag: "${{ run.id }}", lost: [node2, node3] }
    # If the empty members started, node1 could win an election with them, and end the outage.
    break: [*write, *lose, { wait_for: "cluster.leader == nil", every: 1s }]
    follow: true
    verify: [*read, *members]

  - name: two machines lose power
    vars: { tag: "${{ run.id }}" }
    break:
      - *write
      - { uses: drill.power_off, with: { node: node2 } }
      - { uses: drill.power_off, with: { node: node3 } }
      - { wait_for: "cluster.leader == nil", every: 1s }
    attest: [node2, node3]
    follow: true
    expect: { exit: 11, message: lacks members }
    verify: [*read]

  - name: all members lose their data
    vars: { tag: "${{ run.id }}", lost: [node1, node2, node3] }
    break:
      - *write
      - uses: runbook:etcd/backup
      - { <<: *write, env: { NAME: before, VALUE: after the backup } }
      - on: node2
        env: { NAME: before, VALUE: "${{ vars.tag }}" }
        become: true
        script: drills/watch.sh
      - *lose
      - *restart
    follow: true
    verify:
      - *read
      - *members
      - title: The watcher sees the value of the backup
        on: node2
        command: [test, -e, /run/noticed]
        until: outputs.status == 0
