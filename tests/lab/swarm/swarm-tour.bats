#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The runbooks for a swarm that has its quorum run once, on one swarm. Each test needs the swarm that the last one has left.

# bats file_tags=medium
bats_require_minimum_version 1.5.0
load ../scenario
load ../crash
load expire

setup_file() {
	lab_claim "$QUORATE"
	lab_up 3 --managers 1 --ssh
}
teardown_file() { lab_close; }
setup() {
	lab_need
	rest_depends
}
teardown() { lab_evidence; }

is_healthy() { until_ 30 cli_shows 'node1 node2 node3' && one_leader && same '' ghosts; }
engine_starts() { grep -c 'Daemon has completed initialization' "$("$lab" log "$1")"; }
task_states() { docker_on node1 service ps --format '{{.DesiredState}} {{.CurrentState}}' "$1"; }
gave_up() { [[ $(task_states "$1" | grep -c '^Shutdown Rejected') = 2 ]]; }

@test "add-managers promotes the workers" {
	completes swarm/add-managers --input managers=3
	is_healthy
}

@test "rebalance spreads the tasks of a service" {
	docker_on node1 node update --availability pause node3
	"$lab" service web 3
	docker_on node1 node update --availability active node3
	completes swarm/rebalance --input services=web
	until_ 30 same 'node1 node2 node3' eval 'containers web | xargs'
}

@test "repair-services starts a service that has given up" {
	docker_on node1 service create -d --no-resolve-image --name late --restart-max-attempts 1 --restart-delay 1s \
		--constraint node.hostname==node1 127.0.0.1:1/late/app:1
	until_ 60 gave_up late
	docker_on node1 tag "$("$lab" image)" 127.0.0.1:1/late/app:1
	completes swarm/repair-services --input services=late --input patience=1s
	tasks_run late 1
}

@test "recreate-objects creates a service that export-objects has saved" {
	completes swarm/export-objects --input file=objects.json
	docker_on node1 service rm late
	completes swarm/recreate-objects --input file=objects.json
	until_ 30 tasks_run late 1
}

@test "renew-certificates gives each node a new certificate" {
	local before
	before=$(serials node{1..3})
	completes swarm/renew-certificates
	same '' comm -12 <(echo "$before") <(serials node{1..3})
	is_healthy
}

@test "restart restarts an engine, and start starts a stopped one" {
	completes swarm/restart --input nodes=node3
	same 2 engine_starts node3
	is_healthy
	"$lab" stop node3
	completes swarm/start
	is_healthy
}

@test "remove-leftovers deletes an incomplete copy of a swarm folder" {
	local copy=$QUORATE_LAB/node2/data/swarm.quorate-20260101-000000-abcd.part
	mkdir "$copy"
	touch -d yesterday "$copy"
	completes swarm/remove-leftovers
	[[ ! -e $copy ]]
}

@test "reset-node joins a removed manager that has its old disk" {
	"$lab" kill node3
	until_ 60 docker_on node1 node demote node3
	until_ 60 docker_on node1 node rm --force node3
	"$lab" start node3
	completes swarm/reset-node --input nodes=node3
	is_healthy
}

@test "replace-manager joins the empty machine of a lost manager" {
	local old
	old=$(swarm_of node3 .NodeID)
	"$lab" kill node3
	replace node3
	until_ 60 same 2 count reachable_managers
	completes swarm/replace-manager
	[[ $(swarm_of node3 .NodeID) != "$old" ]]
	is_healthy
}
