#!/bin/sh
# Fails unless this member has a leader and the three voters with their old names, and its manifest is the only one for etcd.
set -e

cd /etc/kubernetes/pki/etcd
ask() { curl -sSf -m 10 --cacert ca.crt --cert peer.crt --key peer.key -d "$2" "https://127.0.0.1:2379/v3/$1"; }
names=$(ask cluster/member/list '{"linearizable":true}' |
  jq -r '[.members[] | select(.isLearner | not) | .name] | sort | join(" ")')
[ "$names" = 'cp-1 cp-2 cp-3' ] || { echo "the voters are: $names" >&2; exit 1; }
[ "$(grep -rl 'component: etcd' /etc/kubernetes/manifests)" = /etc/kubernetes/manifests/etcd.yaml ]
