#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The system etcd recovers real clusters without a leader, and refuses while a majority may run.

bats_require_minimum_version 1.5.0
load scenario
load hosts
load journey
load crash
load etcd

setup_file() {
	crash_seed
	etcd_prepare
}
teardown_file() { lab_close; }
teardown() { hosts_evidence; }

@test "the only survivor was restarted without a quorum, and later the new cluster fails too" {
	etcd_up 3
	local keys
	keys=$(contents node1)
	lose_data node2 node3
	"$lab" kill node1
	"$lab" start node1
	until_ 10 unit_is node1 activating
	repair etcd/recover
	repaired "$keys" node1 node2 node3
	[[ $(ctl node1 version) = *' 3.4.'* ]] || (($(status_field node1 Revision) > 1000000000))
	survives_reboots "$keys" node1 node2 node3

	# The log now has learners. With such a log, --force-new-cluster can panic (etcd issue 12285).
	put node3 second 5
	keys=$(contents node3)
	lose_data node1 node2
	until_ 10 has_no_leader node3
	repair etcd/recover
	repaired "$keys" node1 node2 node3
	kept_old_data node3
}

@test "of two survivors, the one with more data is kept" {
	etcd_up 5
	local keys
	cut_peers node1
	until_ 20 put node2 later 5
	keys=$(contents node2)
	lose_data node3 node4 node5
	until_ 10 has_no_leader node2
	until_ 10 has_no_leader node1
	refused 'behind' 'quorate run etcd/recover --input survivor=node1'
	heal_peers node1
	# node1 can now report a leader for a moment (seen once with etcd 3.5). The likely cause is a late heartbeat.
	sleep 5
	until_ 10 has_no_leader node1
	repair etcd/recover
	repaired "$keys" node1 node2 node3 node4 node5
	kept_old_data node1 node2
}

@test "all members are stopped after a power cut, and only one has data" {
	etcd_up 3
	local keys
	keys=$(contents node3)
	power_cut node1 node2 node3
	lose_data node1 node2
	repair etcd/recover
	repaired "$keys" node1 node2 node3
	kept_old_data node3
}

@test "two machines are gone, and new machines replace them later" {
	etcd_up 3
	local keys node
	keys=$(contents node1)
	"$lab" kill node2 node3
	"$lab" cut node2 node3
	until_ 10 has_no_leader node1
	diagnose 1
	type_in "$(suggested | head -n 1)"
	type_in "$(suggested | grep '^quorate run.*--attest node2,node3')"
	exits "$screen" 11
	repaired "$keys" node1
	"$lab" heal node2 node3
	replace node2 node3
	for node in node2 node3; do etcd_install "$node"; done
	follow_to_the_end
	survives_reboots "$keys" node1 node2 node3
}

@test "a new installation with an empty database does not start beside the survivor" {
	etcd_up 3
	local keys
	keys=$(contents node2)
	lose_data node1 node3
	on node1 'mv /etc/default/etcd /etc/default/kept; systemctl start etcd; systemctl stop etcd'
	on node1 mv /etc/default/kept /etc/default/etcd
	until_ 10 has_no_leader node2
	diagnose 1
	says "$screen" etcd/recover

	on node1 systemctl start etcd
	refused 'a new cluster of its own' 'quorate run etcd/replace --input node=node2'
	repair etcd/isolate 1
	repair etcd/recover
	repaired "$keys" node1 node2 node3
}

@test "the recovery works with TLS and client certificates, and clears an inherited alarm" {
	use_tls
	etcd_up 3 ETCD_QUOTA_BACKEND_BYTES=8000000
	local keys
	keys=$(contents node1)
	fill node2
	ctl node1 compaction --physical "$(status_field node1 Revision)"
	ctl node1 defrag
	lose_data node2 node3
	until_ 10 has_no_leader node1
	repair etcd/recover
	repaired "$keys" node1 node2 node3
}

@test "a majority runs, and only the peer ports are cut" {
	etcd_up 3
	cut_peers node1
	until_ 10 has_no_leader node1
	until_ 20 put node2 later 1
	diagnose 1
	says_not "$screen" etcd/recover
	refused 'has a leader' 'quorate run etcd/recover --input survivor=node1 --attest node2,node2,node3,node3'
	refused 'Repair the network' 'quorate run etcd/replace --input node=node1'

	cut_peers node2
	until_ 10 has_no_leader node2
	until_ 10 has_no_leader node3
	refused 'A majority of the members runs' 'quorate run etcd/recover'
	heal_peers node1
	heal_peers node2
	until_ 20 agree node1 node2 node3
}

@test "a majority runs behind a partition that the operator cannot cross" {
	etcd_up 3
	"$lab" part node2 node3
	until_ 10 has_no_leader node1
	until_ 20 put node2 later 1
	refused 'node2 and node3 may still be running' 'quorate run etcd/recover' 5
	refused 'node3 may still be running' 'quorate run etcd/recover --attest node2' 5
	"$lab" heal node2 node3
	until_ 30 agree node1 node2 node3
}
