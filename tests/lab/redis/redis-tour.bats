#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# Each runbook of Redis runs once, on one cluster. Each test begins with the healthy cluster that the last one has left.

# bats file_tags=medium
bats_require_minimum_version 1.5.0
load ../scenario
load ../repair
load ../hosts
load ../primary
load redis

setup_file() {
	local node
	hosts_up 3 redis-server
	[[ -z $WHY_NOT ]] || return 0
	for node in $(hosts); do install_server "$node"; done
	until_ 30 led_by node1
	put node1 first
	echo "clusters: { redis: { system: redis, members: [node1, node2, node3], confirm: 1s," \
		"with: { backups: $QUORATE_LAB/backups } } }" >>"$QUORATE_LAB/site.yaml"
}
setup() {
	lab_need
	rest_depends
	kept=$(contents node1) writes=$((BATS_TEST_NUMBER * 10))
}

@test "check changes nothing, and follow ends a cascade" {
	completes redis/check
	led_by node1
	cli node3 replicaof "$(address_of node2)" 6379
	until_ 20 same replica role node3
	completes redis/follow
	works node1
}

@test "a person's repair starts the stopped primary with its data" {
	on node1 "systemctl stop $unit"
	until_ 10 same 'down alone alone' roles
	repairs 2 redis/start # a stop can be maintenance, so a menu comes first
	until_ 30 led_by node1
	works node1
}

@test "failover replaces a crashed primary, and rejoin makes it a replica" {
	lose_primary_now
	completes redis/failover --input new=node3
	works node3 node2
	completes redis/rejoin --input node=node1
	works node3
}

@test "kill ends a server, and keeps it down until its rejoin" {
	completes redis/kill --input node=node2
	same 'replica down primary' roles
	completes redis/rejoin --input node=node2
	works node3
}

@test "switchover moves the primary" {
	completes redis/switchover --input new=node1
	works node1
}

@test "resolve keeps one of two primaries" {
	cli node3 replicaof no one
	put node3 discarded
	completes redis/resolve --input primary=node1 --discard node3
	works node1
	on node3 'grep -rq discarded/100 /var/lib/redis/before-*'
}

@test "restore brings the keys of a backup back" {
	completes redis/backup
	cli node1 del first/1 first/2
	completes redis/restore --discard node1,node2,node3
	works node1
}

@test "a drill passes" {
	"$lab" save
	drill redis/backup
}
