#!/usr/bin/env bats
# shellcheck disable=SC2154
# A machine keeps its role, labels and availability, also if the run that has deleted its record is lost.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 4 --workers 1 --ssh
	docker_on node1 node update --label-add zone=c --label-add ssd --availability pause node3
	docker_on node1 node update --label-add db=true node4
	"$lab" service db 1 --constraint node.labels.db==true
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

place_of() {
	nodes_of node1 "select(.Description.Hostname == \"$1\") | .Spec | \"\(.Role) \(.Availability) \(.Labels | tojson)\""
}
configs() { docker_on node1 config ls -q; }
address_of() { echo "10.99.$QUORATE_LAB_NET.${1#node}"; }
join_by_hand() { docker_on "$1" swarm join --token "$(docker_on node1 swarm join-token -q worker)" "$(address_of node1):2377"; }

# Resets a node, and cuts it off between its leave and its join. The journal of this run is then lost.
fail_before_join() {
	rm -f "$BATS_FILE_TMPDIR/first.out"
	quorate_start first run swarm/reset-node --input "nodes=$1" --yes --store "sqlite:$BATS_TEST_TMPDIR/lost.db"
	once first 300 says first 'ok .*\.leave'
	"$lab" sever node1 "$1"
	"$lab" sever node2 "$1"
	quorate_end first
	"$lab" heal "$1"
	exits first 1
	same "" place_of "$1"
}

# After an engine has kept a network, `exits` resumes the run of the repair.
repair() {
	quorate_as repair repair "$@"
	exits repair 0
	says_not repair 'ghost'
}

@test "after a failed join and a lost journal, repair --yes joins the manager as it was" {
	rest_depends
	fail_before_join node3
	repair --yes
	names repair swarm/reset-node
	same 'manager pause {"ssd":"","zone":"c"}' place_of node3
	same "" configs
}

@test "a worker that was joined by hand after a failed run gets its labels" {
	rest_depends
	fail_before_join node4
	join_by_hand node4
	repair --yes
	same 'worker active {"db":"true"}' place_of node4
	same "" configs
	until_ 60 same node4 containers db
}

@test "a worker that has left by itself joins only with an approval" {
	rest_depends
	docker_on node4 swarm leave
	quorate_as asked repair --yes
	exits asked 5
	same inactive swarm_of node4 .LocalNodeState
	repair --approve swarm/reset-node
	same 'worker active {"db":"true"}' place_of node4
	until_ 60 same node4 containers db
}

@test "a retired machine is not a fault, and joins only with an approval" {
	docker_on node1 service rm db
	until_ 60 same '' docker_on node4 ps -q
	quorate_as retire run swarm/reset-node --input nodes=node4 --input join=no --yes
	exits retire 0
	repair --yes
	same inactive swarm_of node4 .LocalNodeState
	repair --approve swarm/reset-node
	same 'worker active {}' place_of node4
}
