#!/bin/sh
# Fails while this member leads, and hands its role to another member.
set -e

cd /etc/kubernetes/pki/etcd
ask() { curl -sSf -m 10 --cacert ca.crt --cert peer.crt --key peer.key -d "$2" "https://127.0.0.1:2379/v3/$1"; }
status=$(ask maintenance/status '{}')
own=$(echo "$status" | jq -er .header.member_id)
leader=$(echo "$status" | jq -er .leader)
[ "$own" = "$leader" ] || exit 0
ask maintenance/transfer-leadership \
  "$(ask cluster/member/list '{}' | jq --arg own "$own" '{targetID: first(.members[].ID | select(. != $own))}')"
exit 1
