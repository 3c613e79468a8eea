#!/usr/bin/env bats
# shellcheck disable=SC2154
# A swarm has one manager, node2. The manager node1, through which the workers joined, has left the swarm. Without preparation, the promotion of these workers
# fails (seen on Docker Engine 20.10.24).

bats_require_minimum_version 1.5.0
load scenario

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 4 --managers 2
	docker_on node2 node update --label-add zone=b node3
	docker_on node2 node demote node1
	until_ 30 same "active false" raft_state node1
	docker_on node1 swarm leave
	until_ 30 docker_on node2 node rm node1
	"$lab" service web 3
	"$lab" mark
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

@test "diagnose suggests more managers, and the plan changes nothing" {
	quorate_as diagnose diagnose
	exits diagnose 0
	says diagnose 'only one manager'
	says diagnose 'quorate plan swarm/add-managers'
	quorate_as plan plan swarm/add-managers
	exits plan 0
	same "" "$lab" changes
}

@test "a machine in no swarm joins, and a worker leaves and joins again with its labels" {
	rest_depends
	quorate_as run run swarm/add-managers --yes --input nodes=node1,node3
	exits run 0
	says_not run 'differs from the prediction'
	same "node1 node2 node3" eval 'reachable_managers | xargs'
	one_leader
	same "" ghosts
	same "" half_managers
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

@test "without enough machines for five managers, the run is refused" {
	"$lab" mark
	quorate_as five run swarm/add-managers --yes
	exits five 4
	says five 'need 2 more machines'
	same "" "$lab" changes
}

@test "the new quorum survives the loss of the first manager" {
	until_ 60 tasks_run web 3
	"$lab" kill node2
	until_ 60 same 1 eval 'leaders | grep -vc ^none:'
}
