#!/usr/bin/env bats
# shellcheck disable=SC2154
# DTR has five replicas on eight machines. First, a network partition separates two replicas from the other three. After that,
# two of the five replicas lose power. The tests check the results with curl and the docker client.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 8 --managers 1 --workers 7
	"$lab" enterprise front
	"$lab" enterprise dtr node2 node3 node4 node5 node6
	"$lab" mark
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

address() { echo "10.99.$QUORATE_LAB_NET.${1#node}"; }
ping_is() { [[ $(curl -sk -m 5 -o /dev/null -w '%{http_code}' "https://$(address "$1")/_ping") = "$2" ]]; }
ok_replicas() {
	curl -sk -m 10 -u "admin:$(<"$QUORATE_LAB/ucp/password")" "https://$(address "$1")/api/v0/meta/cluster_status" |
		jq -r '.replica_health | to_entries[] | select(.value == "OK") | .key' | sort
}
replicas_are() { same "$2" count ok_replicas "$1"; }
databases() { docker_on "$1" ps -a --filter name=dtr-rethinkdb --format '{{.Names}}' | sed 's/.*-//'; }

@test "after a network cut of three and two replicas, the two are removed completely before new replicas join" {
	rest_depends
	until_ 60 replicas_are node2 5
	"$lab" part node5 node6
	until_ 60 replicas_are node2 3
	"$lab" mark
	quorate_as emergency run dtr/emergency-repair --yes --attest node5,node6
	exits emergency 4
	says emergency 'dtr/repair-replicas'
	same "" "$lab" changes
	LIMIT=300 quorate_as repair run dtr/repair-replicas --input join_on=node7,node8 --yes
	exits repair 0
	said repair | awk '/ ok +remove/ { r = NR } / start +join\[/ { if (!r) exit 1; j = NR } END { exit !(r && j) }'
	replicas_are node2 5
	ping_is node7 200
	ping_is node8 200
	"$lab" heal node5 node6
	same "" databases node5
	same "" databases node6
	replicas_are node2 5
}

@test "after a power cut of two of five replicas, the two are removed and new replicas join" {
	rest_depends
	"$lab" kill node7 node8
	until_ 60 replicas_are node2 3
	LIMIT=300 quorate_as repair run dtr/repair-replicas --input join_on=node5,node6 --yes
	exits repair 0
	replicas_are node2 5
	ping_is node5 200
	ping_is node6 200
	[[ -n $(databases node5) && -n $(databases node6) ]]
}
