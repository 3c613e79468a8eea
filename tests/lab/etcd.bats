#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The system etcd recovers a real cluster. The operator types only the commands that quorate prints.

bats_require_minimum_version 1.5.0
load scenario
load hosts
load journey
load crash
load etcd

setup_file() {
	etcd_prepare
}
teardown_file() { lab_close; }
teardown() { hosts_evidence; }

@test "two of three members have lost their data" {
	etcd_up 3
	sed -i 's/system: etcd,/& confirm: 2s,/' "$QUORATE_SITE" # the long set uses the default
	local keys cluster
	lose_data node1 node3
	until_ 10 has_no_leader node2
	keys=$(contents node2) cluster=$(status_field node2 ClusterID)
	repair etcd/recover
	repaired "$keys" node1 node2 node3
	kept_old_data node2
	[[ $(status_field node2 ClusterID) != "$cluster" ]]
}
