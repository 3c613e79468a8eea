#!/usr/bin/env bats
# shellcheck disable=SC2154
# If a new cluster is forced on an autolocked survivor, its engine becomes "inactive", although its state is still on disk
# (https://github.com/moby/moby/issues/36852, seen on Docker Engine 20.10.24). So quorate must never force a new
# cluster on a manager whose key is encrypted. unlock-key.bats has the recovery with the unlock key.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() { lab_claim "$QUORATE"; }
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

@test "without the unlock key, the recovery of an autolocked swarm is refused before any change, and the survivor keeps its state" {
	local node1
	lab_up 3 --autolock
	"$lab" kill node2 node3
	"$lab" mark
	until_ 60 no_quorum node1
	quorate_start run run swarm/recover-quorum --yes --attest node2,node3 "${quick[@]}"
	until quorate_ended run; do
		node1=$(raft_state node1)
		[[ $node1 = 'active true'* ]] || { echo "node1 is $node1"; false; }
		sleep 0.2
	done
	exits run 4
	same "" "$lab" changes
	names run swarm/recover-quorum key_file=FILE
	[[ $(raft_state node1) = 'active true'* ]]
}

@test "a survivor with an unknown autolock setting is refused until the operator gives the setting" {
	lab_up 3
	# quorate reaches node2 only through its API. So quorate cannot read the files that show whether autolock is on.
	"$lab" kill node1 node3
	"$lab" mark
	until_ 60 no_quorum node2
	quorate_as unknown run swarm/recover-quorum --yes --attest node1,node3 "${quick[@]}"
	exits unknown 4
	same "" "$lab" changes
	names unknown autolock=off
	quorate_as told plan swarm/recover-quorum -v --input autolock=off "${quick[@]}"
	exits told 0
	says told 'force.*node2'
	same "" "$lab" changes
}
