#!/usr/bin/env bats
# shellcheck disable=SC2154
# diagnose names why an engine does not start, and swarm/start repairs it without a loss.

bats_require_minimum_version 1.5.0
load ../scenario
load ../crash

setup_file() {
	lab_claim "$QUORATE"
	lab_up 4 --workers 1 --ssh
}
teardown_file() { lab_close; }
setup() {
	lab_need
	rest_depends
}
teardown() { lab_evidence; }

folder() { echo "$QUORATE_LAB/$1/data/swarm"; }
ready_nodes() { nodes_of node1 'select(.Status.State == "ready") | .ID' | sort; }
try_start() { "$lab" ssh "$1" systemctl start docker && until_ 60 grep -qE "$2" "$("$lab" log "$1")"; }

@test "managers and a worker with damaged files return as the same nodes, also after kill -9" {
	local before
	before=$(ready_nodes)
	"$lab" stop node1 node2 node3 node4
	printf %32768s x >"$(folder node1)/worker/tasks.db"
	printf %24576s x | dd of="$(folder node2)/worker/tasks.db" bs=4096 seek=2 conv=notrunc status=none
	: >"$(folder node3)/state.json"
	head -c 100 /dev/zero >"$(folder node4)/state.json"
	try_start node1 'invalid database'
	try_start node2 '^(panic|fatal error):'
	try_start node3 'end of JSON'
	sleep 5
	quorate_as found diagnose
	says found 'on node2: (panic|fatal error)'
	says found '^NEXT +quorate plan swarm/start'
	says_not found 'swarm init|restore|recover-quorum'
	quorate_start killed run swarm/start --yes
	once killed 200 says killed 'node2: .*swarm.quorate-damaged-'
	slay killed all
	quorate_as resumed resume last --yes
	exits resumed 0
	says resumed 'on node2:'
	same "$before" ready_nodes
	same 32768 stat -c %s "$(folder node1)".quorate-damaged-*/tasks.db
}

@test "a start that fails shows the error of the engine, and can be repeated" {
	"$lab" stop node3
	echo '{"nonsense": 1}' >"$QUORATE_LAB/node3/etc/daemon.json"
	quorate_as failed run swarm/start --yes
	exits failed 1
	says failed nonsense
	rm "$QUORATE_LAB/node3/etc/daemon.json"
	quorate_as retried resume last --retry --yes
	exits retried 0
}

@test "a manager that has lost its Raft folder panics, and returns with its labels" {
	docker_on node1 node update --label-add rack=3 node3
	"$lab" stop node3
	mv "$(folder node3)/raft" "$QUORATE_LAB/lost-raft"
	try_start node3 '^panic:'
	sleep 3
	quorate_as found diagnose
	says found 'tocommit'
	quorate_as repair repair --yes --approve swarm/replace-manager
	exits repair 0
	same '3 reachable' docker_on node1 node inspect node3 -f '{{.Spec.Labels.rack}} {{.ManagerStatus.Reachability}}'
}

@test "an engine that would not start again is named, and not stopped" {
	echo '{"live-restore": true}' >"$QUORATE_LAB/node3/etc/daemon.json"
	quorate_as check check --live
	exits check 1
	says check 'node3 .*next start'
	quorate_as backup run swarm/backup --input node=node3 --input "file=$BATS_TEST_TMPDIR/swarm.tar.gz" --yes
	exits backup 4
	says backup live-restore
	rm "$QUORATE_LAB/node3/etc/daemon.json"
}

@test "managers that a forced cluster has replaced stay off, also while the new manager is stopped" {
	"$lab" stop node2 node3
	timeout 90 "$lab" docker node1 swarm init --force-new-cluster --advertise-addr "10.99.$QUORATE_LAB_NET.1"
	until_ 60 same 1 jq length "$(folder node1)/state.json"
	refuses can-start swarm/start --input nodes=node2
	names refusal "$(folder node2)" 'second swarm'
	"$lab" stop node1
	quorate_as started run swarm/start --yes
	same node1 managing
	run ! engine_get node2 /version
	run ! engine_get node3 /version
}

@test "managers whose engines hang do not count as lost, even with an attestation" {
	local node
	lab_up 3 --ssh
	for node in node2 node3; do "$lab" ssh $node 'kill -STOP $(pidof dockerd)'; done
	until_ 90 no_quorum node1
	quorate_as found diagnose -o json
	quorate_as refused run swarm/recover-quorum --attest node2,node3 --yes
	for node in node2 node3; do "$lab" ssh $node 'kill -CONT $(pidof dockerd)'; done
	json_of found 'select(.finding == "swarm.engine_hangs" and .severity == "fault") | tojson' | grep 'node2.*node3.*swarm/restart'
	exits refused 4
}

@test "an autolocked manager that a failed force has left inactive gets its state back" {
	lab_up 1 --ssh --autolock
	echo x | docker_on node1 secret create kept -
	run ! docker_on node1 swarm init --force-new-cluster --autolock --advertise-addr "10.99.$QUORATE_LAB_NET.1"
	quorate_as found diagnose
	says found '^NEXT +quorate plan swarm/start'
	quorate_as repair repair --yes --input "key_file=$QUORATE_LAB/unlock-key"
	exits repair 0
	docker_on node1 secret inspect kept
}

@test "a manager with a full disk needs only space and a restart, and no copy fills its disk" {
	local data=$QUORATE_LAB/node1/data
	lab_up 1 --ssh
	echo x | docker_on node1 secret create kept -
	"$lab" stop node1
	"$lab" ssh node1 "mkdir /run/small && mount -t tmpfs -o size=200m tmpfs /run/small && cp -a --sparse=always $data/. /run/small &&
		mount --bind /run/small $data && fallocate -l 190M /run/small/huge.log"
	try_start node1 'no space left'
	sleep 5
	quorate_as found diagnose
	says found '^NEXT .* 130 MiB'
	"$lab" ssh node1 rm /run/small/huge.log
	quorate_as repair repair --yes
	exits repair 0
	docker_on node1 secret inspect kept
	"$lab" ssh node1 'fallocate -l $(($(df --output=avail -k /run/small | tail -n 1) - 40000))K /run/small/huge.log'
	echo "steps: [{ uses: swarm.copy_directory, with: { node: node1, root: $data } }]" >"$QUORATE_LAB/copy.yaml"
	quorate_as copy run "$QUORATE_LAB/copy.yaml" --yes
	exits copy 1
	says copy 'node1 .*/swarm.* [0-9]+ MiB'
}
