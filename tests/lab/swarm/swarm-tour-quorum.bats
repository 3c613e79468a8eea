#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The runbooks for a swarm without a leader run once. Each test needs the swarm that the last one has left.

# bats file_tags=medium
bats_require_minimum_version 1.5.0
load ../scenario
load ../repair
load ../crash
load ../journey

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 3 --ssh
	"$lab" service web 3
}
teardown_file() { lab_close; }
setup() {
	lab_need
	rest_depends
}
teardown() { lab_evidence; }

is_healthy() { until_ 60 cli_shows 'node1 node2 node3' && one_leader && same '' ghosts; }
has_left() { [[ $(raft_state "$1") = inactive* ]]; }

@test "a person's repair forces a new cluster, and joins two empty machines" {
	"$lab" kill node2 node3
	replace node2 node3
	until_ 60 no_quorum node1
	repairs 2 swarm/recover-quorum
	is_healthy
}

@test "rebuild keeps one of three managers that elect no leader" {
	local node
	"$lab" sever node1 node2
	"$lab" sever node1 node3
	"$lab" sever node2 node3
	for node in node{1..3}; do until_ 90 no_quorum "$node"; done
	export LIMIT=1200 # each look at a majority without a leader takes 25 s
	quorate_start run run swarm/rebuild --input survivor=node1 --yes
	once run 900 eval 'has_left node2 && has_left node3'
	"$lab" heal node1 node2 node3
	quorate_end run
	exits run 0
	is_healthy
}
