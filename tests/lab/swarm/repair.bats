#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2034
# `quorate repair` on a terminal, for a swarm that has lost two of three managers. Their machines are replaced by empty ones.

bats_require_minimum_version 1.5.0
load ../scenario
load ../journey
load ../crash
load ../repair

setup_file() { lab_claim "$QUORATE"; }
teardown_file() { lab_close; }
setup() {
	lab_need
	lab_up 3 --ssh
	deploy_stack node1
	"$lab" kill node2 node3
	until_ 60 eval "! docker_on node1 node ls"
	true_facts='lost:node[23]'
}
teardown() { lab_evidence; }

@test "after kill -9 before and after the force, the next repair continues" {
	replace node2 node3
	repair_start 1
	kill_in 1 swarm/recover-quorum .
	repair_start 2
	kill_in 2 swarm/recover-quorum '^(return|replace)'
	repair_start 3
	repair_ends 3
	same 'swarm/recover-quorum 0' rounds
	recovered 3
}

@test "the managers return after kill -9, so the next repair ends the run, and removes no node" {
	local before
	repair_start 1
	kill_in 1 swarm/recover-quorum grace
	"$lab" start node2 node3
	until_ 120 recovered 3
	before=$(docker_on node1 node ls -q | sort)
	repair_start 2
	repair_ends 2
	same 'swarm/recover-quorum 6' rounds
	[[ $(docker_on node1 node ls -q | sort) = "$before" ]]
}
