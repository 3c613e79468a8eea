#!/usr/bin/env bats
# shellcheck disable=SC2154
# A swarm with three managers has lost one of them permanently, and keeps its quorum. An empty machine replaces the lost manager.

bats_require_minimum_version 1.5.0
load ../scenario
load ../crash

setup_file() {
	lab_claim "$QUORATE"
	crash_seed
	[[ -z $WHY_NOT ]] || return 0
	lab_up 3
	"$lab" service web 4
	docker_on node1 node update --label-add zone=c node3
	"$lab" kill node3
	until_ 60 is_down node3
	"$lab" mark
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

is_down() { [[ $(docker_on "$(voice)" node inspect "$1" --format '{{.Status.State}}') = down ]]; }

@test "diagnose names the lost manager and the runbook" {
	quorate_as diagnose diagnose
	exits diagnose 1
	says diagnose 'FAULT .*node3'
	says diagnose 'swarm/replace-manager'
}

@test "without an attestation, the run is refused and changes nothing" {
	rest_depends
	quorate_as silent run swarm/replace-manager --yes
	same "" "$lab" changes
	exits silent 5
	says silent '--attest node3'
}

@test "with the attestation, an empty machine takes the place of the lost manager" {
	rest_depends
	quorate_start run run swarm/replace-manager --yes --attest node3
	once run 120 removed
	replace node3
	quorate_end run
	exits run 0
	names_not run prediction
}
removed() { [[ $(docker_on "$(voice)" node ls -q | wc -l) = 2 ]]; }

@test "all engines name the same leader" { one_leader; }
@test "three managers are reachable" { same "node1 node2 node3" eval 'reachable_managers | xargs'; }
@test "there are no records of lost nodes, and all managers are complete" { same "" ghosts && same "" half_managers; }
@test "four tasks run on ready nodes, and the engines run four containers" { tasks_run web 4; }
@test "the new manager has the old label" {
	same "map[zone:c]" docker_on node1 node inspect node3 --format '{{.Spec.Labels}}'
}

@test "diagnose finds no fault, and no lost manager" {
	nothing_left_for swarm/replace-manager
	cli_shows "node1 node2 node3"
	same "map[zone:c]" docker_on node1 node inspect node3 --format '{{.Spec.Labels}}'
}

replace_when_removed() { until_ 200 removed && replace node3; }

@test "a lost manager is replaced, although quorate is killed three times" {
	rest_depends
	"$lab" kill node3
	until_ 60 is_down node3
	"$lab" mark
	meanwhile replace_when_removed
	run_killed swarm/replace-manager --attest node3 --input replacements=5m
	exits killed 0
	nothing_left_for swarm/replace-manager
	cli_shows "node1 node2 node3"
	same "map[zone:c]" docker_on node1 node inspect node3 --format '{{.Spec.Labels}}'
	same 1 requests node3 ' POST .*/swarm/join'
}

@test "a manager that has left by force and joined again loses only its old record" {
	local old
	old=$(swarm_of node3 .NodeID)
	docker_on node3 swarm leave --force
	docker_on node3 swarm join --token "$(docker_on node1 swarm join-token -q manager)" "10.99.$QUORATE_LAB_NET.1:2377"
	until_ 60 is_down "$old"
	"$lab" mark
	quorate_as twice run swarm/replace-manager --yes
	exits twice 0
	same 0 requests node3 ' POST .*/swarm/'
	nothing_left_for swarm/replace-manager
	cli_shows "node1 node2 node3"
	same "map[zone:c]" docker_on node1 node inspect node3 --format '{{.Spec.Labels}}'
}
