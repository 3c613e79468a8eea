#!/usr/bin/env bats
# shellcheck disable=SC2154
# A folder of the machine is data, too. A folder or a volume that only exists proves no restore.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	lab_up 2 --workers 1 --ssh
}
teardown_file() { lab_close; }
setup() {
	lab_need
	rest_depends
	folder=/var/tmp/orders # on the node's own disk
}
teardown() {
	[[ -z ${VERBOSE-} || -z ${BATS_TEST_COMPLETED-} ]] || tail -n +1 "$BATS_FILE_TMPDIR"/*.out >&3
	lab_evidence
}

# service NAME CONSTRAINT MOUNT
service() { "$lab" service "$1" 1 --constraint "$2" --mount "$3,target=/data" --stop-signal SIGKILL; }
labels() { nodes_of node1 "select(.ID == \"$(swarm_of node2 .NodeID)\").Spec.Labels | keys[]" | xargs; }
runs_again() { for name; do until_ 30 same node2 containers "$name"; done; }
is_down() { nodes_of node1 .Status.State | grep -x down; }
join_by_hand() { docker_on node2 swarm join --token "$(docker_on node1 swarm join-token -q worker)" "10.99.$QUORATE_LAB_NET.1"; }

# replace_worker COMMAND: the new machine has only what this command creates.
replace_worker() {
	"$lab" kill node2
	rm -rf "$QUORATE_LAB"/node2/tmp/orders*
	replace node2
	"$lab" ssh node2 "$1"
	until_ 60 is_down
}

@test "a machine that has only left keeps its labels and services, also with empty folders" {
	"$lab" ssh node2 "mkdir $folder $folder-device /run/sockets"
	docker_on node1 node update --label-add bind=1 --label-add device=1 --label-add socket=1 node2
	service bind node.labels.bind==1 "type=bind,source=$folder"
	service bound "node.id==$(swarm_of node2 .NodeID)" "type=bind,source=$folder"
	service device node.labels.device==1 "source=device,volume-opt=type=none,volume-opt=o=bind,volume-opt=device=$folder-device"
	service socket node.labels.socket==1 type=bind,source=/run/sockets
	"$lab" service dump 0 --constraint node.labels.bind==1 --mount source=dumps,target=/data
	completes swarm/reset-node --input nodes=node2
	runs_again bind bound device socket
	docker_on node2 swarm leave
	until_ 60 is_down
	quorate_as repair repair --approve swarm/reset-node
	exits repair 0
	runs_again bind bound device socket
}

@test "a folder that was restored before the join gets its services" {
	replace_worker "mkdir $folder $folder-device /run/sockets && echo 42 | tee $folder/orders $folder-device/orders"
	completes swarm/reset-node --input nodes=node2
	runs_again bind bound device socket
}

@test "empty folders hold their services, and files that appear later release nothing" {
	replace_worker "mkdir -p $folder/lost+found $folder-device/data /run/sockets"
	quorate_as run run swarm/reset-node --input nodes=node2 --yes
	exits run 11
	names run "$folder" bind=1 device=1 bound
	same socket labels
	"$lab" ssh node2 "touch $folder/new $folder-device/new"
	quorate_as repair repair --yes
	exits repair 1
	quorate_as again run swarm/reset-node --input nodes=node2 --yes
	exits again 11
	same socket labels
	same "" containers bound
	docker_on node1 node update --label-add bind=1 --label-add device=no "$(swarm_of node2 .NodeID)"
	runs_again bind
	docker_on node1 service rm bound device socket
	completes swarm/reset-node --input nodes=node2
	runs_again bind
}

@test "a volume that another task has filled after a join by hand releases nothing" {
	docker_on node1 service rm bind
	docker_on node1 node update --label-add db=1 "$(swarm_of node2 .NodeID)"
	service db node.labels.db==1 source=shared
	docker_on node1 service create -d --no-resolve-image --name agent --mode global --mount source=shared,target=/data \
		--stop-signal SIGKILL lab/sleep sh -c 'echo >/data/log; sleep infinity'
	replace_worker true
	join_by_hand
	until_ 60 test -e "$QUORATE_LAB/node2/data/volumes/shared/_data/log"
	quorate_as run run swarm/reset-node --input nodes=node2 --yes
	exits run 11
	names run db=1
	same "" containers db
}

@test "the hold of a manager outlasts its next demotion and leave" {
	lab_up 3 --ssh
	"$lab" ssh node2 "mkdir $folder"
	docker_on node1 node update --label-add db=1 node2
	service db node.labels.db==1 "type=bind,source=$folder"
	service bound "node.id==$(swarm_of node2 .NodeID)" "type=bind,source=$folder"
	runs_again db bound
	replace_worker "mkdir $folder"
	for run in replace-manager 'reset-node --input nodes=node2'; do
		# shellcheck disable=SC2086 # a runbook and its inputs
		quorate_as run run swarm/$run --yes
		exits run 11
		names run db=1 'bound stays bound'
		same "" labels
		"$lab" ssh node2 "touch $folder/new"
	done
}

@test "a run does not wait for the second replica that it holds" {
	lab_up 2 --workers 1 --ssh
	for node in node1 node2; do docker_on node1 node update --label-add db=1 $node; done
	"$lab" service db 2 --constraint node.labels.db==1 --replicas-max-per-node 1 --mount source=db,target=/data \
		--stop-signal SIGKILL
	replace_worker true
	quorate_as run run swarm/reset-node --input nodes=node2 --yes
	exits run 11
	names run db=1
	step_ended 'reset[node2].services' ok
	docker_on node1 service rm db
	diagnoses '!swarm.data_missing'
}
