#!/usr/bin/env bats
# shellcheck disable=SC2154
# Machines with old swarm state cannot take part in the swarm. swarm/reset-node keeps a copy of this state, and joins them again.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 3
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

# quorate reaches node3 over ssh, so it can copy the folder of this node.
drop_node3() {
	"$lab" kill node3
	until_ 60 docker_on node1 node demote node3
	until_ 60 docker_on node1 node rm --force node3
}

copies() { find "$QUORATE_LAB/node3/data" -path '*/swarm.quorate-*/raft' -prune; }

reset_node3() {
	quorate_as reset run swarm/reset-node --yes --input nodes=node3 "$@"
	exits reset 0
	names_not reset prediction
	one_leader
	same "node1 node2 node3" eval 'reachable_managers | xargs'
	same "" ghosts
}

@test "a removed manager starts with its old disk" {
	rest_depends
	drop_node3
	"$lab" start node3
	quorate_as diagnose diagnose
	says diagnose 'quorate plan swarm/reset-node'
	reset_node3
	same 1 count copies
}

@test "an engine in no swarm has the folder of a manager" {
	rest_depends
	drop_node3
	rm "$QUORATE_LAB/node3/data/swarm/docker-state.json"
	"$lab" start node3
	same inactive swarm_of node3 .LocalNodeState
	reset_node3 --input join=manager
	same 2 count copies
}

@test "a removed manager of an autolocked swarm starts locked" {
	docker_on node1 swarm update --autolock
	until_ 30 grep -q ENCRYPTED "$QUORATE_LAB/node3/data/swarm/certificates/swarm-node.key"
	drop_node3
	"$lab" start node3
	same locked swarm_of node3 .LocalNodeState
	reset_node3
	same 3 count copies
}
