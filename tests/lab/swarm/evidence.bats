#!/usr/bin/env bats
# shellcheck disable=SC2154
# Faults that the engines do not report: data that stays behind, a server that has ended, and a manager with a full disk.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 3 --ssh
}
teardown_file() { lab_close; }
setup() {
	lab_need
	rest_depends
}
teardown() { lab_evidence; }

# finding_has ID FILTER REGEX: applies a jq filter to this finding of the last diagnosis. The result must match.
finding_has() { json_of findings "select(.finding == \"$1\") | $2" | grep -E -- "$3"; }
create() { docker_on node1 service create -d --no-resolve-image "$@"; }
in_db() { docker_on "$1" exec "$(docker_on "$1" ps -qf name=db)" sh -c "$2"; }
has_no_fault() { diagnoses "$@" && exits findings 0; }

@test "a service that can leave its volume is a risk, and the advice brings it back to its data" {
	docker_on node1 node update --availability drain node3
	create --name db --mount src=orders,dst=/data --constraint node.hostname==node2 lab/sleep
	until_ 60 in_db node2 'echo 42 >/data/orders'
	docker_on node1 service update -q --constraint-rm node.hostname==node2 db
	until_ 60 in_db node2 true
	quorate_as risk check --live
	names risk '--accept-risk swarm.volume-db'
	quorate_as accepted check --live --accept-risk volume-db
	exits accepted 0
	docker_on node1 node update --availability drain node2
	until_ 60 in_db node1 true
	docker_on node1 node update --availability active node2
	quorate_as moved repair
	exits moved 1
	diagnoses swarm.volume_left
	finding_has swarm.volume_left '"\(.severity) \(.what) \(.evidence)"' '^fault db .*node1.*node2.*orders'
	# The first command of the advice moves the service back.
	# shellcheck disable=SC2016,SC2046
	docker_on node1 $(finding_has swarm.volume_left .advice . | grep -oP '`docker \K[^`]*' | head -n 1)
	until_ 60 same 42 in_db node2 'cat /data/orders'
	until_ 30 has_no_fault '!swarm.volume_left' '!swarm.volume_can_move'
}

@test "a replica that has ended with status 0 beside a running one is a fault" {
	create --name api --replicas 2 --restart-condition on-failure --constraint node.hostname==node1 lab/sleep \
		sh -c 'trap "exit 0" TERM; sleep infinity & wait'
	until_ 60 same 2/2 docker_on node1 service ls -f name=api --format '{{.Replicas}}'
	docker_on node1 kill -s TERM "$(docker_on node1 ps -qf name=api.1)"
	until_ 60 same 1/2 docker_on node1 service ls -f name=api --format '{{.Replicas}}'
	diagnoses swarm.tasks_missing
	exits findings 1
	finding_has swarm.tasks_missing tojson 'api 1/2.*--restart-condition any api'
	docker_on node1 service rm api
}

use_small_disk() {
	local data=$QUORATE_LAB/$1/data
	"$lab" stop "$1"
	"$lab" ssh "$1" "mkdir /run/small && mount -t tmpfs -o size=260m tmpfs /run/small && cp -a $data/. /run/small &&
		mount --bind /run/small $data && systemctl start docker"
	until_ 90 docker_on "$1" node ls
}

# Frees the space that the Raft log has reserved, so that the next large entry needs free space. The engine frees more space at
# each try, so the disk is filled again and again.
fill_disk() {
	"$lab" ssh "$1" 'cd /run/small && fallocate -p -o 300K -l 63M swarm/raft/wal*/*.wal && : >huge.log || exit
		(while cat /dev/zero >>huge.log; [ ! -e stop ]; do sleep 0.1; done; rm huge.log) </dev/null >/dev/null 2>&1 &'
	until_ 20 "$lab" ssh "$1" 'df /run/small | grep -w 0'
}
finds_full_disks() {
	diagnoses swarm.no_quorum swarm.engine_failing && finding_has swarm.engine_failing .what 'node2.*full.*node3'
}

@test "managers with full disks are neither replaced nor forced, and free space repairs them" {
	use_small_disk node2
	use_small_disk node3
	until_ 90 has_no_fault
	fill_disk node2
	fill_disk node3
	head -c 450000 /dev/urandom | timeout 10 "$lab" docker node1 config create large - || true
	until_ 40 finds_full_disks
	same "" json_of findings 'select(.type == "finding") | tojson |
		select(test("quorate plan swarm/(recover-quorum|rebuild|restore)|swarm init"))'
	refuses obstacle swarm/recover-quorum
	for node in node2 node3; do "$lab" ssh $node touch /run/small/stop; done
	until_ 60 has_no_fault
}
