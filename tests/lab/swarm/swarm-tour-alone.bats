#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The runbooks for the only manager run once, on one swarm with a worker. Each test needs the swarm that the last one has left.

# bats file_tags=medium
bats_require_minimum_version 1.5.0
load ../scenario
load ../crash
load log

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 2 --workers 1 --ssh
	"$lab" service web 2
	docker_on node1 secret create kept "$BATS_TEST_FILENAME"
}
teardown_file() { lab_close; }
setup() {
	lab_need
	rest_depends
	data=$QUORATE_LAB/node1/data
}
teardown() { lab_evidence; }

is_healthy() {
	until_ 60 cli_shows node1 node2
	same kept docker_on node1 secret ls --format '{{.Name}}'
}
address_of() { echo "10.99.$QUORATE_LAB_NET.${1#node}"; }

@test "clean-nodes deletes the old record of a worker" {
	docker_on node2 swarm leave
	docker_on node2 swarm join --token "$(docker_on node1 swarm join-token -q worker)" "$(address_of node1):2377"
	until_ 60 same 1 eval 'nodes_of node1 .Status.State | grep -c down'
	completes swarm/clean-nodes
	is_healthy
}

@test "repair-log cuts off a torn record" {
	power_cut
	tear_log
	completes swarm/repair-log
	is_healthy
}

@test "merge takes over a machine that has its own swarm" {
	docker_on node2 swarm leave
	docker_on node1 node rm --force node2
	docker_on node2 swarm init --advertise-addr "$(address_of node2)"
	completes swarm/merge --input keep=node1
	one_leader
	same "$(swarm_of node1 .NodeID)" swarm_of node2 '.RemoteManagers[0].NodeID'
	is_healthy
}

@test "restore brings the swarm of a backup back to an empty machine" {
	completes swarm/backup --input file=swarm.tgz --input outage=true --accept-risk swarm.held_quorum
	"$lab" kill node1
	replace node1
	completes swarm/restore --input file=swarm.tgz
	is_healthy
}

@test "unlock unlocks the manager with a key from a file" {
	docker_on node1 swarm update --autolock=true
	docker_on node1 swarm unlock-key -q >"$QUORATE_LAB/unlock-key"
	until_ 30 has_no_plain_key node1
	"$lab" stop node1
	"$lab" start node1
	until_ 30 same locked swarm_of node1 .LocalNodeState
	completes swarm/unlock --input "key_file=$QUORATE_LAB/unlock-key"
	is_healthy
}
