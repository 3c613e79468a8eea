#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The drills of runbooks/redis on real servers with a password.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../primary
load redis

setup_file() { lab_claim "$QUORATE"; }
setup() {
	hosts_restore install_cluster
	until_ 30 led_by node1
}

install_cluster() {
	local node
	hosts_up 3 redis-server
	lab_need
	for node in $(hosts); do install_server "$node"; done
	until_ 30 led_by node1
	echo 'clusters: { redis: { system: redis, members: "${{ site.groups.hosts }}", confirm: 1s } }' >>"$QUORATE_LAB/site.yaml"
}

@test "the drills of failover pass" { sampled 3; drill redis/failover; }
@test "the drills of rejoin pass, also with crashes" { sampled 3; CRASHES=3 drill redis/rejoin; }
@test "the drills of resolve pass" { sampled 3; drill redis/resolve; }
@test "the drills of switchover pass" { sampled 3; drill redis/switchover; }
@test "the drills of restore pass" { sampled 3; drill redis/restore; }
