#!/bin/sh
# Fails if the members differ. Reads their peer URLs from standard input, first that of the leader.
# NODES has their nodes in the same order.
. ./lib/member.sh # include
. ./lib/hashes.sh # include

peers=$(cat) db_bytes=$(stat -c %s "$db")
# shellcheck disable=SC2086
compare_hashes $peers
# shellcheck disable=SC2086
set -- $NODES
seen=$(for member in $peers; do
  list=$(get_as_peer "$member/members") || fail "This member gets no member list from $1 at $member."
  ids=$(echo "$list" | grep -o '"id":[0-9]*' | cut -d : -f 2 | sort | xargs printf ' %x')
  echo "$1 $(echo "$hashes" | awk -v member="$member" '$1 == member { print "revision " $2 ", hash " $4 }'), members$ids"
  shift
done)
echo "$seen"
[ "$(echo "$seen" | sed 's/.*, members//' | sort -u | wc -l)" = 1 ] || verdict=different
case $verdict in
  unknown)
    case $(get_as_peer "$peer/members/hashkv" -X GET -d '{}' 2>&1) in
      *'error: 404'*) echo "This etcd is too old to give hashes at its peer port, so the keys were not compared." ;;
      *) fail "A member gave no hash for the common revision. Repeat: quorate run etcd/compare" ;;
    esac ;;
  behind) fail "A member lacks the leader's newest writes. If this lasts, replace it with etcd/replace." ;;
  different)
    odd=$(echo "$seen" | awk '{ node[NR] = $1; data[NR] = $0; sub(/^[^,]*/, "", data[NR]); count[data[NR]]++ }
      END { for (i = 1; i <= NR; i++) if (2 * count[data[i]] < NR) print node[i] }')
    case $odd in '' | *[[:space:]]*) odd=NODE ;; esac
    fail "The members differ. Read their keys with \`etcdctl get --consistency s\`, because the majority can be wrong." \
      "Then replace each member with wrong data: quorate run etcd/replace --input node=$odd" ;;
esac
case $(etcdctl endpoint status -w fields) in *alarm:CORRUPT*)
  fail "The data is equal now. To clear the alarm CORRUPT, run: etcdctl alarm disarm"
esac
