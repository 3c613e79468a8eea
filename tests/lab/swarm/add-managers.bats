#!/usr/bin/env bats
# shellcheck disable=SC2154
# A swarm has one manager, node2. The workers joined through the manager node1, which has since left the swarm. A direct promotion of these
# workers fails (seen on Docker Engine 20.10.24).

bats_require_minimum_version 1.5.0
load ../scenario
load ../crash

setup_file() {
	lab_claim "$QUORATE"
	crash_seed
	[[ -z $WHY_NOT ]] || return 0
	lab_up 4 --managers 2
	docker_on node2 node update --label-add zone=b node3
	remove_first_manager
	"$lab" service web 3
	"$lab" mark
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

remove_first_manager() {
	docker_on node2 node demote node1
	until_ 30 same "active false" raft_state node1
	docker_on node1 swarm leave
	until_ 30 docker_on node2 node rm node1
}

@test "diagnose suggests more managers, and the plan changes nothing" {
	diagnoses swarm.even_managers
	exits findings 0
	same swarm/add-managers json_of findings 'select(.finding == "swarm.even_managers").runbook'
	quorate_as plan plan swarm/add-managers
	exits plan 0
	same "" "$lab" changes
}

@test "a machine in no swarm joins, and a worker leaves and joins again with its labels" {
	rest_depends
	quorate_as run run swarm/add-managers --yes --input nodes=node1,node3
	exits run 0
	# A note names each part of the state that differs from the prediction.
	same "" last_run 'select(.type == "note").text | select(test("state[.]swarm[^ ]*: "))'
	same "node1 node2 node3" eval 'reachable_managers | xargs'
	one_leader
	same "" ghosts
	same "" half_managers
	nothing_left_for swarm/add-managers
	cli_shows "node1 node2 node3" node4
	same "map[zone:b]" docker_on node2 node inspect "$(swarm_of node3 .NodeID)" --format '{{.Spec.Labels}}'
}

@test "a worker that joined through a manager of today is promoted, and keeps its node ID" {
	rest_depends
	local id
	id=$(swarm_of node3 .NodeID)
	docker_on node2 node demote node3
	until_ 30 same "active false" raft_state node3
	quorate_as even diagnose
	says even 'quorate plan swarm/add-managers'
	quorate_as promote run swarm/add-managers --yes
	exits promote 0
	same "$id" swarm_of node3 .NodeID
	same "node1 node2 node3" eval 'reachable_managers | xargs'
	one_leader
	same "" half_managers
}

@test "without enough machines for five managers, the plan is refused" {
	refuses enough-machines swarm/add-managers
}

@test "the new quorum survives the loss of the first manager" {
	until_ 60 tasks_run web 3
	"$lab" kill node2
	until_ 60 same 1 eval 'leaders | grep -vc ^none:'
}

@test "a worker joins again with its own addresses, although quorate is killed three times" {
	lab_up 3 --managers 2 --addresses
	docker_on node2 node update --label-add zone=b node3
	remove_first_manager
	"$lab" service web 2
	run_killed swarm/add-managers --input "data_path_addr={node1: 10.98.$QUORATE_LAB_NET.1}"
	exits killed 0
	nothing_left_for swarm/add-managers
	cli_shows "node1 node2 node3"
	same "map[zone:b]" docker_on node2 node inspect node3 --format '{{.Spec.Labels}}'
	same "10.99.$QUORATE_LAB_NET.3:2400 10.98.$QUORATE_LAB_NET.3" jq -r '.ListenAddr + " " + .DataPathAddr' "$QUORATE_LAB/node3/data/swarm/docker-state.json"
	same 1 requests node3 ' POST .*/swarm/join'
}
