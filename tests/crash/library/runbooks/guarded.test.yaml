world: ../../../../runbooks/swarm/worlds/healthy.yaml
cases:
  - name: each node is enabled again
    expect: { exit: 0, order: [silence, confirm, "roll[a].enable", "roll[b].drain", report, unsilence] }
