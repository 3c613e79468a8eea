#!/usr/bin/env bats
# shellcheck disable=SC2154
# Tests services that lack tasks for different reasons. quorate must name each cause and a command that removes the cause.
# quorate may restart a task only if a restart can help.

bats_require_minimum_version 1.5.0
load ../scenario
load ../crash

# Since Docker Engine 29.7, a task is only rejected if its pull fails with another error than a temporary one of the DNS.
late=127.0.0.1:1/late/app

setup_file() {
	lab_claim "$QUORATE"
	crash_seed
	[[ -z $WHY_NOT ]] || return 0
	lab_up 3 --workers 1
	docker_on node1 network create -d overlay --subnet 10.77.0.0/29 small >/dev/null
	service zoned 2 --constraint node.labels.zone==c
	service big 1 --reserve-memory 900g
	service proxy 3 --publish mode=host,published=8080,target=80 --replicas-max-per-node 1
	until_ 30 tasks_run proxy 3
	service port 1 --publish mode=host,published=8080,target=80
	service full 9 --network small
	IMAGE=shop/app:7 service noimage 1
	IMAGE=$late:1 service ended 1 --restart-max-attempts 1 --restart-delay 1s --constraint node.hostname==node1
	until_ 60 waits_for_causes
	"$lab" mark
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

# service NAME REPLICAS OPTION...: creates a service without waiting for its tasks. IMAGE overrides the lab's image.
service() {
	local name=$1 replicas=$2
	shift 2
	docker_on node1 service create -d --no-resolve-image --name "$name" --replicas "$replicas" "$@" "${IMAGE:-$("$lab" image)}" >/dev/null
}

tasks_of() { docker_on node1 service ps --no-trunc --format '{{.DesiredState}} {{.CurrentState}} {{.Error}}' "$1"; }
waits_for_causes() {
	tasks_of zoned | grep -q 'no suitable node' && tasks_of port | grep -q 'already in use' &&
		tasks_of noimage | grep -qE 'No such image|failed to resolve' && tasks_of full | grep -q 'New' && gave_up ended
}
services_changed() { "$lab" changes | grep -v /volumes/ || true; }

# flat NAME: prints the output of NAME on one line, because quorate wraps lines.
flat() { said "$1" | tr -s ' \n' ' '; }
explains() { flat "$1" | grep -qE -- "$2" || { echo "$1 does not contain: $2"; return 1; }; }

@test "the plan names each cause and the next command, and changes nothing" {
	quorate_as plan plan swarm/repair-services
	explains plan 'zoned: [^:]*node.labels.zone==c[^:]*docker node update --label-add zone=c NODE'
	explains plan 'big: [^:]*900 GiB'
	explains plan '8080/tcp[^:.]* proxy'
	explains plan 'full: [^:]*small[^:]*10.77.0.0/29'
	explains plan 'shop/app:7[^:.]* pull'
	explains plan 'ended: [^:]*(No such image:|failed to resolve).*late/app:1.*restart policy'
	same "" services_changed
}

@test "a run that can restart nothing changes nothing, and says that services lack tasks" {
	quorate_as nothing run swarm/repair-services --yes
	exits nothing 11
	names nothing 'docker node update --label-add zone=c NODE'
	same "" services_changed
}

@test "the command for the missing label starts the tasks" {
	docker_on node1 node update --label-add zone=c node3
	until_ 30 same $'node3\nnode3' containers zoned
}

@test "tasks that the restart policy does not start again are restarted if the input names their service" {
	docker_on node1 service rm big port full noimage
	docker_on node1 tag "$("$lab" image)" "$late:1"
	"$lab" mark
	quorate_as ended run swarm/repair-services --yes --input services=ended --input patience=1s
	exits ended 0
	tasks_run ended 1
	tasks_run zoned 2
	services_changed | grep -c '/services/.*/update' | grep -qx 1
	nothing_left_for swarm/repair-services
	cli_shows "node1 node2" node3
}

@test "without missing tasks, there is nothing to repair" {
	refuses tasks-missing swarm/repair-services
}

gave_up() { [[ $(tasks_of "$1" | grep -c '^Shutdown Rejected') = 2 ]]; }

@test "each service is restarted once, although quorate is killed three times" {
	local name
	for name in mail shop; do
		IMAGE=$late:2 service "$name" 1 --restart-max-attempts 1 --restart-delay 1s --constraint node.hostname==node1
	done
	for name in mail shop; do until_ 60 gave_up "$name"; done
	docker_on node1 tag "$("$lab" image)" "$late:2"
	run_killed swarm/repair-services --input services=mail,shop --input patience=1s
	exits killed 0
	nothing_left_for swarm/repair-services
	cli_shows "node1 node2" node3
	same $'1\n1' docker_on node1 service inspect mail shop --format '{{.Spec.TaskTemplate.ForceUpdate}}'
}
