#!/usr/bin/env bats
# shellcheck disable=SC2154
# quorate must refuse to force a new cluster while the swarm has its quorum. quorate must name the reason and the next step in one line, and ask no engine for a
# change.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 4 --workers 1
	"$lab" mark
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

# The next step is the replacement of a manager, or the repair of the link to its address.
next_step='swarm/replace-manager|:2377'

failed_check() { json_of refusal "select(.type == \"plan\").preconditions[] | select(.id == \"no-quorum\") | $1"; }

plan_is_refused() {
	refuses no-quorum swarm/recover-quorum "${quick[@]}"
	same "" "$lab" changes
}

# run_is_refused OPTION...
run_is_refused() {
	quorate_as run run swarm/recover-quorum --yes "${quick[@]}" "$@"
	exits run 4
	same "" "$lab" changes
}

@test "a plan and a run on a healthy swarm are refused, without a next step" {
	plan_is_refused
	failed_check .message | grep '3 of 3'
	same null failed_check .fix
	run_is_refused
	names run '3 of 3'
}

@test "a run is refused if only the nearest manager is cut off and the others have their quorum" {
	rest_depends
	"$lab" cut node1
	until_ 60 no_quorum node1
	run_is_refused --attest node1,node2,node3
	says run "$next_step"
	plan_is_refused
	"$lab" heal node1
	until_ 60 one_leader
}

@test "a plan is refused right after the loss of the leader if the others keep the quorum" {
	"$lab" kill "$(docker_on node1 node ls --format '{{.Hostname}} {{.ManagerStatus}}' | awk '$2 == "Leader" { print $1 }')"
	plan_is_refused
	failed_check tojson | grep -E "$next_step"
}

@test "a run is refused if the quorum is held, even with attestations" {
	run_is_refused --attest node1,node2,node3
	says run "$next_step"
}
