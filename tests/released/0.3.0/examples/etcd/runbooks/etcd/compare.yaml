title: Compare the data of the members
description: |
  Changes nothing. Members with different data can all report that they are healthy, so each
  repair ends with this runbook. It compares the members that lead or follow.
preconditions:
  - check: state.etcd.leader ~= nil
    message: The cluster needs exactly one leader. Run diagnose.
steps:
  - id: hash
    title: Compare the member lists and the hashes of the data
    on: ${{ state.etcd.leader }}
    env: ${{ site.settings }}
    stdin: ${{ table.concat(map(concat(state.etcd.leading, state.etcd.following),
      function(n) return n .. " " .. site.nodes[n].address .. "\n" end)) }}
    shell: |
      revision=$(etcdctl endpoint status -w fields | sed -n 's/^"Revision" : //p')
      scheme=${ETCDCTL_ENDPOINTS%%:*} port=${ETCDCTL_ENDPOINTS##*:}
      seen=$(while read -r name address; do
        ETCDCTL_ENDPOINTS=$scheme://$address:$port
        members=$(etcdctl member list)
        # Some versions refuse the revision of the last compaction.
        hash=$(etcdctl endpoint hashkv --command-timeout 5m --rev "$revision" 2>/dev/null ||
          etcdctl endpoint hashkv --command-timeout 5m)
        echo "$name: hash ${hash##* }, members" $(echo "$members" | cut -d, -f1 | sort)
      done)
      echo "$seen"
      fail() { echo "$*" >&2; exit 1; }
      [ "$(echo "$seen" | cut -d: -f2 | sort -u | wc -l)" = 1 ] ||
        fail "The members differ. Read their keys, because the majority can be wrong." \
          "Then run etcd/replace for each member with wrong data."
      ! etcdctl endpoint status | grep -q alarm:CORRUPT ||
        fail "The data is equal now. To clear the alarm CORRUPT, run: etcdctl alarm disarm"
    retry: { attempts: 3, delay: 3s }      # a member can lag, or a compaction can fall in between
    timeout: 30m
    repeatable: true
    effect: {}
