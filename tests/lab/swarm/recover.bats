#!/usr/bin/env bats
# shellcheck disable=SC2154
# A swarm has three managers and a worker. Two managers lose power permanently, and empty machines replace them during the run.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 4 --workers 1
	"$lab" service web 4
	# The run must restore these labels and availabilities, because a node loses both when it leaves the swarm (seen on Docker Engine 20.10.24).
	docker_on node1 node update --label-add zone=b node2
	docker_on node1 node update --label-add zone=c --availability pause node3
	"$lab" kill node2 node3
	"$lab" mark
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

@test "right after the power cut, while the engine still reports a healthy swarm, the plan shows the recovery and changes nothing" {
	quorate_as plan plan swarm/recover-quorum -v "${quick[@]}"
	same "" "$lab" changes
	exits plan 0
	says plan 'force.*node1'
	says plan 'node2'
	says plan 'node3'
}

@test "without attestations of the missing machines, the run is refused and changes nothing" {
	until_ 60 no_quorum node1
	quorate_as silent run swarm/recover-quorum --yes "${quick[@]}"
	same "" "$lab" changes
	exits silent 5
	says silent '--attest'
	says silent 'node2'
	says silent 'node3'
}

@test "an attestation of only one of the two missing machines is not enough" {
	quorate_as half run swarm/recover-quorum --yes --attest node2 "${quick[@]}"
	same "" "$lab" changes
	exits half 5
	says half 'node3'
}

@test "with both attestations, the run succeeds" {
	rest_depends
	quorate_start run run swarm/recover-quorum --yes --attest node2,node3 "${quick[@]}"
	once run 120 forced node1
	replace node2 node3
	quorate_end run
	exits run 0
	names_not run prediction
}

@test "all engines name the same leader" { one_leader; }
@test "three managers are reachable" { same "node1 node2 node3" eval 'reachable_managers | xargs'; }
@test "there are no records of lost nodes, and all managers are complete" { same "" ghosts && same "" half_managers; }
@test "four tasks run on ready nodes, and the engines run four containers" { tasks_run web 4; }

@test "each node has its old labels and availability" {
	same "active map[]" docker_on node1 node inspect node1 --format '{{.Spec.Availability}} {{.Spec.Labels}}'
	same "active map[zone:b]" docker_on node1 node inspect node2 --format '{{.Spec.Availability}} {{.Spec.Labels}}'
	same "pause map[zone:c]" docker_on node1 node inspect node3 --format '{{.Spec.Availability}} {{.Spec.Labels}}'
}

@test "the new quorum survives the loss of a manager" {
	"$lab" kill node1
	until_ 60 same 1 eval 'leaders | grep -vc ^none:'
	docker_on node2 service scale -d web=3
}
