title: Write the new addresses of members into the member list
description: |
  For running members whose settings have a new peer URL. It changes no key, and stops no member.
  The cluster needs a leader. If all members have moved, use etcd/recover.
vars:
  moved: ${{ etcd.with_new_address(cluster) }}
  obstacle: ${{ etcd.lack(cluster, cluster.leader, "client") }}
state:
  etcd_new_peers:                          # can the leader reach each new URL?
    for_each: ${{ cluster.leader and etcd.with_new_address(cluster) or list{} }}
    on: ${{ cluster.leader }}
    become: true
    env: ${{ cluster.with }}
    stdin: "${{ cluster.members[item].value.peer }}\n"
    script: scripts/reach-peer.sh
preconditions:
  - id: one-leader
    check: cluster.leader ~= nil
    message: The cluster needs exactly one leader to change its member list.
    fix: { runbook: etcd/recover }
  - id: has-member
    check: count(vars.moved) > 0
    message: >-
      No running member has a new address. Put the new URLs into its settings, and run etcd/start.
  - id: same-cluster
    check: etcd.are_listed(cluster, vars.moved)
    message: A member with a new address is not in the list of ${{ cluster.leader }}. Run diagnose.
  - id: has-client
    check: vars.obstacle == nil
    lasting: true
    message: "${{ cluster.leader }}: ${{ vars.obstacle }}"
  - id: reaches-members
    check: all(state.etcd_new_peers, "ok")
    message: >-
      ${{ cluster.leader }} cannot reach a new peer URL. Check the firewall, and the names in the
      peer certificates.
steps:
  - id: update
    title: Give ${{ item }} the URL ${{ cluster.members[item].value.peer }} in the member list
    for_each: ${{ vars.moved }}
    on: ${{ cluster.leader }}
    become: true
    env: ${{ cluster.with }}
    stdin: |
      ${{ etcd.facts(cluster, item).member_id }} ${{ etcd.facts(cluster, item).peer_urls }}
    script: scripts/update-peer.sh
    retry: { attempts: 3, delay: 2s }      # the change can cause an election
    repeatable: true
    effect: {}
  - id: follow
    title: Wait until these members work at their new addresses
    wait_for: etcd.has_election_ended(cluster, vars.moved)
    every: 500ms
    timeout: 1m
  - { id: compare, uses: "runbook:etcd/compare" }
