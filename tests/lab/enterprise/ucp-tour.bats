#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The runbooks for three managers of UCP run once, with the stand-ins. Each test needs the cluster that the last one has left.

# bats file_tags=medium
bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 4 --managers 3 --ssh
	"$lab" enterprise ucp
	"$lab" enterprise dtr node4
}
teardown_file() { lab_close; }
setup() {
	lab_need
	rest_depends
	home=$BATS_FILE_TMPDIR/home
}
teardown() { lab_evidence; }

ping_of() { curl -sk -m 8 -o /dev/null -w '%{http_code}' "https://10.99.$QUORATE_LAB_NET.${1#node}/_ping" || true; }
answer() {
	local node
	for node; do until_ 60 same 200 ping_of "$node"; done
	one_leader
}

@test "one backup has all three layers" {
	answer node1 node4
	completes docker-enterprise/backup --input folder=.
	tar -tzf "$home/swarm.tar.gz" | grep -x swarm/docker-state.json
	tar -tf "$home/ucp.tar" | grep ucp-kv
	tar -tf "$home/dtr.tar" | grep rethink/properties/
	answer node{1..4}
}

@test "replace-manager replaces a manager whose data is damaged" {
	local old
	old=$(swarm_of node3 .NodeID)
	damage_ucp node3
	until_ 60 same 500 ping_of node3
	completes ucp/replace-manager --input grace=1s
	[[ $(swarm_of node3 .NodeID) != "$old" ]]
	answer node{1..3}
}

@test "recover-without-backup recovers UCP on the last manager" {
	"$lab" kill node2 node3
	until_ 60 no_quorum node1
	completes ucp/recover-without-backup --attest node2,node3 --input grace=1s --input 'managers=[]' --input file=left.tar
	same node1 reachable_managers
	answer node1
}

@test "recover finds the broken layer, and repairs it" {
	damage_ucp node1
	until_ 60 same 500 ping_of node1
	completes docker-enterprise/recover --input heal=1s --input ucp_backup=ucp.tar --input managers=1 --input replicas=1 \
		--attest node2,node3
	answer node1 node4
}
