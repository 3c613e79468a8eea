#!/usr/bin/env bats
# shellcheck disable=SC2154
# The worker node2 has left the swarm and joined again, so the swarm still has its old record. The worker node3 has lost power and could return.

bats_require_minimum_version 1.5.0
load ../scenario
load ../crash

setup_file() {
	lab_claim "$QUORATE"
	crash_seed
	[[ -z $WHY_NOT ]] || return 0
	lab_up 3 --managers 1
	docker_on node1 node update --label-add zone=b node2
	rejoin node2
	"$lab" service web 3
	"$lab" kill node3
	until_ 60 same 2 down_records
	"$lab" mark
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

address_of() { echo "10.99.$QUORATE_LAB_NET.${1#node}"; }
rejoin() {
	docker_on "$1" swarm leave
	docker_on "$1" swarm join --token "$(docker_on node1 swarm join-token -q worker)" --advertise-addr "$(address_of "$1")" "$(address_of node1):2377"
}
down_records() { nodes_of node1 .Status.State | grep -c down; }
hosts() { nodes_of node1 .Description.Hostname | sort | xargs; }

@test "diagnose suggests to delete the old record, and the plan shows its labels" {
	rest_depends
	same "node1 node2 node2 node3" hosts
	diagnoses swarm.stale_record
	same swarm/clean-nodes json_of findings 'select(.finding == "swarm.stale_record" and (.what | contains("node2"))).runbook'
	quorate_as plan plan swarm/clean-nodes
	exits plan 0
	says plan 'zone=b'
	same "" "$lab" changes
}

@test "only the record of the node that does not exist any more is deleted" {
	rest_depends
	quorate_as run run swarm/clean-nodes --yes
	exits run 0
	# A note names each part of the state that differs from the prediction.
	same "" last_run 'select(.type == "note").text | select(test("state[.]swarm[^ ]*: "))'
	same "node1 node2 node3" hosts
	same "$(swarm_of node2 .NodeID)" nodes_of node1 'select(.Description.Hostname == "node2") | .ID'
}

@test "the record of a node that could return stays" {
	refuses nothing-to-delete swarm/clean-nodes
	names refusal '--attest node3'
	same "node1 node2 node3" hosts
}

@test "with an attestation, the record of a lost machine is deleted" {
	quorate_as attested run swarm/clean-nodes --yes --attest node3
	exits attested 0
	until_ 30 cli_shows node1 node2
	nothing_left_for swarm/clean-nodes
}

@test "three old records are deleted, although quorate is killed three times" {
	for _ in 1 2 3; do rejoin node2; done
	until_ 60 same 3 down_records
	run_killed swarm/clean-nodes
	exits killed 0
	until_ 30 cli_shows node1 node2
	nothing_left_for swarm/clean-nodes
}
