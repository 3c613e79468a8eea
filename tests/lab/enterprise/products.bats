#!/usr/bin/env bats
# shellcheck disable=SC2154
# UCP runs on three managers and DTR on two workers. First, quorate restores UCP from a backup. After that, one of the two DTR replicas is lost, and
# quorate repairs DTR from the other replica.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 5 --workers 2
	"$lab" enterprise ucp
	"$lab" enterprise dtr node4 node5
	"$lab" mark
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

ping_of() { curl -sk -m 8 -o /dev/null -w '%{http_code}' "https://10.99.$QUORATE_LAB_NET.${1#node}/_ping" || true; }
ok_replicas() {
	curl -sk -m 10 -u "admin:$(<"$QUORATE_LAB/ucp/password")" "https://10.99.$QUORATE_LAB_NET.${1#node}/api/v0/meta/cluster_status" |
		jq -r '.replica_health | to_entries[] | select(.value == "OK") | .key' | sort
}

@test "UCP is restored from a backup after its data was damaged on every manager" {
	rest_depends
	quorate_as backup run ucp/backup --yes --input node=node1 --input "file=$BATS_FILE_TMPDIR/ucp.tar"
	exits backup 0
	damage_ucp node1 node2 node3
	until_ 60 same 500 ping_of node1
	quorate_as restore run ucp/restore-from-backup --yes --input node=node1 --input "file=$BATS_FILE_TMPDIR/ucp.tar"
	exits restore 0
	for node in node1 node2 node3; do until_ 60 same 200 ping_of "$node"; done
}

@test "after the loss of one of two DTR replicas, the other is repaired" {
	docker_on node5 stop dtr-rethinkdb-000000000005
	quorate_as repair run dtr/emergency-repair --yes --input replicas=1
	exits repair 0
	same 000000000004 ok_replicas node4
	same 200 ping_of node4
}
