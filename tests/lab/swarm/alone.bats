#!/usr/bin/env bats
# shellcheck disable=SC2154
# The lost managers do not return, and no machines replace them. The run ends with a working swarm of one manager, and must report
# that a postcondition of the runbook does not hold.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 4 --workers 1
	"$lab" service web 4
	"$lab" kill node2 node3
	"$lab" mark
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

@test "every step succeeds, but the run exits with 11 and reports the number of managers" {
	rest_depends
	until_ 60 no_quorum node1
	quorate_as run run swarm/recover-quorum --yes --attest node2,node3 --input replacements=10s "${quick[@]}"
	exits run 11
	says run '(one|1|single)[- ]manager|managers?:? *(is|are|=)? *1|1 of 3'
}

@test "one manager is the leader, and the worker knows this manager" {
	one_leader
	same node1 reachable_managers
}
@test "there are no records of lost nodes" { same "" ghosts && same "" half_managers; }
@test "four tasks run on ready nodes, and the engines run four containers" { tasks_run web 4; }
