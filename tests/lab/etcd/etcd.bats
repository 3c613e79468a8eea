#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# One drill of the system etcd recovers a real cluster. etcd-drills.bats has all drills.

# bats file_tags=medium
bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load etcd

setup_file() { etcd_prepare; }
teardown_file() { lab_close; }
teardown() { hosts_evidence; }

@test "two of three members have lost their data" {
	etcd_up 3
	CRASHES=0 drill etcd/recover --case 'only one member keeps its data'
}
