#!/usr/bin/env bats
# shellcheck disable=SC2154
# No join starts a service on a machine that lacks its volume, and a service follows the new ID of a machine that has it.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	lab_up 4 --workers 1 --ssh
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

# database NAME CONSTRAINT
database() { "$lab" service "$1" 1 --constraint "$2" --mount "source=$1-data,target=/data" --stop-signal SIGKILL; }
labels_of() { nodes_of node1 "select(.ID == \"$(swarm_of "$1" .NodeID)\").Spec.Labels | keys[]" | xargs; }
volumes_on() { docker_on "$1" volume ls -q; }
printed_command() { said "$1" | tr -s ' \n' ' ' | grep -oP "docker $2 update .*? $3(?= |\.|$)" | tail -n 1; }

lose_disk() {
	"$lab" kill "$@"
	replace "$@"
}

@test "a label and a node ID wait for the volumes of a replaced manager" {
	rest_depends
	docker_on node1 node update --label-add db=true --label-add zone=c node3
	database labelled node.labels.db==true
	database bound "node.id==$(swarm_of node3 .NodeID)"
	"$lab" service neighbour 1 --constraint node.labels.db==true
	"$lab" service stateless 1 --constraint "node.id==$(swarm_of node3 .NodeID)"
	lose_disk node3
	quorate_as plan plan swarm/replace-manager --input managers=node3
	names plan labelled-data bound-data neighbour stateless
	quorate_as run run swarm/replace-manager --input managers=node3 --yes
	exits run 11
	same zone labels_of node3
	until_ 30 same node3 containers stateless
	quorate_as again repair --yes
	exits again 1
	diagnoses swarm.data_missing '!swarm.tasks_missing'
	same "" volumes_on node3

	docker_on node3 volume create labelled-data
	docker_on node3 volume create bound-data
	diagnoses swarm.data_missing '!swarm.kept_place'
	"$lab" ssh node1 "$(printed_command run service bound) -d"
	"$lab" ssh node1 "$(printed_command run node node3)"
	completes swarm/clean-nodes
	quorate_as repair repair --yes
	exits repair 0
	for service in labelled bound neighbour; do until_ 30 same node3 containers "$service"; done
	same "" docker_on node1 config ls -q
}

@test "a machine that joins again keeps the services of its node ID" {
	rest_depends
	database kept "node.id == $(swarm_of node4 .NodeID)"
	completes swarm/reset-node --input nodes=node4
	names run kept
	same node4 containers kept
	docker_on node1 service rm kept
}

@test "quorate asks before a join that would start a service empty" {
	rest_depends
	database named node.hostname==node4
	lose_disk node4
	quorate_as asked repair --yes --approve swarm/reset-node
	exits asked 5
	names asked named-data '--discard node4'
	same inactive swarm_of node4 .LocalNodeState
	quorate_as repair repair --yes --approve swarm/reset-node --discard node4
	exits repair 0
	same node4 containers named
}

@test "a recovery of the quorum holds the label back, and the advice names the machine that has the volume" {
	rest_depends
	docker_on node1 service rm bound stateless neighbour
	lose_disk node2 node3
	until_ 60 no_quorum node1
	quorate_as run run swarm/recover-quorum --yes
	exits run 11
	same 3 count reachable_managers
	same zone labels_of node3
	same "" volumes_on node3
	"$lab" ssh node1 "$(printed_command run node node3)"
	until_ 30 same node3 containers labelled

	completes swarm/clean-nodes
	docker_on node1 node update --label-rm db node3
	until_ 30 diagnoses swarm.tasks_missing
	names findings "db=true $(swarm_of node3 .NodeID)"
}

@test "a machine that was joined by hand gets its label only with its volume" {
	docker_on node1 service rm named labelled
	docker_on node1 node update --label-add files=true node4
	database files node.labels.files==true
	old=$(swarm_of node4 .NodeID)
	lose_disk node4
	docker_on node4 swarm join --token "$(docker_on node1 swarm join-token -q worker)" "10.99.$QUORATE_LAB_NET.1:2377"
	until_ 60 same down nodes_of node1 "select(.ID == \"$old\").Status.State"
	quorate_as run run swarm/clean-nodes --yes
	exits run 11
	names run files=true
	same "" labels_of node4
}
