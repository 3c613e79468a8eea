title: Start a Galera cluster of which every node is down
state:
  check: # clustercheck answers with status 200 if the node is synced
    for_each: ${{ site.groups.galera }}
    http: { url: "http://${{ site.nodes[item].address }}:9200/" }
preconditions:
  - check: not any(state.check, function(c) return c.ok end)
    message: A node is synced. Start mariadb on the other nodes, and they will join it.
steps:
  - id: survey
    steps:
      - id: recover
        for_each: ${{ site.groups.galera }}
        parallel: 5
        on: ${{ item }}
        shell: systemctl stop mariadb; galera_recovery
        repeatable: true
        outputs:
          uuid: ${{ steps.recover.outputs.stdout:match("=([%x-]+):") }}
          seqno: ${{ tonumber(steps.recover.outputs.stdout:match(":(-?%d+)")) }}
      - if: >-
          any(steps.recover.items, function(i)
            return not i.outputs.seqno or i.outputs.uuid ~= steps.recover.items[1].outputs.uuid end)
        fail: A node has no position, or belongs to another cluster.
    outputs:
      best: ${{ sorted(steps.recover.items, function(i) return -i.outputs.seqno end)[1].item }}
  - id: bootstrap
    on: ${{ steps.survey.outputs.best }}
    approve: Begin with ${{ steps.survey.outputs.best }}, which has the latest transaction?
    shell: |
      sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' /var/lib/mysql/grastate.dat
      galera_new_cluster
  - { id: first, wait_for: "state.check[steps.survey.outputs.best].ok", timeout: 2m }
  - id: join
    for_each: >-
      ${{ filter(site.groups.galera, function(n) return n ~= steps.survey.outputs.best end) }}
    steps:
      - { id: start, on: "${{ item }}", command: [systemctl, start, mariadb] }
      - { id: synced, wait_for: "state.check[item].ok", timeout: 60m }
postconditions:
  - check: all(state.check, "ok")
    message: Not every node is synced.
