#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The system etcd replaces and restarts members, and frees space, in real clusters that have a leader.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load etcd

setup_file() {
	crash_seed
	etcd_prepare
}
teardown_file() { lab_close; }
teardown() { hosts_evidence; }

@test "a member that only the operator cannot reach stays in the cluster" {
	etcd_up 3
	local keys node
	keys=$(contents node1) node=$(hosts | grep -vx "$(leader node1 node2 node3)" | xargs)
	lose_data "${node% *}"
	on "${node#* }" iptables -A INPUT -p tcp --dport 22 -j DROP
	type_in "quorate run etcd/replace --input node=${node% *}"
	exits "$screen" 0
	repaired "$keys" node1 node2 node3
}

@test "a member that was removed and added again is replaced, also with the install of the Rust coreutils" {
	etcd_up 3
	local keys
	keys=$(contents node1)
	printf '%s\n' '#!/bin/sh' 'case $* in */dev/stdin*) exit 1 ;; esac' 'exec /usr/bin/install "$@"' |
		on node3 install /dev/stdin /usr/local/bin/install
	until_ 20 ctl node1 member remove "$(ctl node1 member list | grep node3 | cut -d , -f 1)"
	until_ 20 ctl node1 member add node3 --peer-urls "$(peer_of node3)"
	until_ 20 same '' on node3 'pidof etcd || true'
	repair etcd/replace
	repaired "$keys" node1 node2 node3
}

@test "a member with other data is found and replaced" {
	etcd_up 3
	local keys
	keys=$(contents node1)
	on node3 "systemctl stop etcd; sed -i s/value/VALUE/g $data/member/snap/db; systemctl start etcd"
	[[ $(contents node3) != "$keys" ]]
	diagnose 1
	names "$screen" etcd/compare
	type_in 'quorate run etcd/compare'
	exits "$screen" 1
	says "$screen" 'etcd/replace --input node=node3'
	type_in 'quorate run etcd/replace --input node=node3'
	exits "$screen" 0
	repaired "$keys" node1 node2 node3
}

@test "a rolling restart is refused while a member is down, or has the force flag" {
	etcd_up 3
	stop node3
	until_ 20 ctl node1 endpoint health
	refuses all-work etcd/restart
	changes_nothing 4 'quorate run etcd/replace --input node=node1'
	names "$screen" etcd.availability
	on node3 systemctl start etcd
	on node2 'echo ETCD_FORCE_NEW_CLUSTER=true >>/etc/default/etcd'
	diagnose 1
	says "$screen" force-new-cluster
	refuses all-work etcd/restart
}

@test "a rolling restart stops at a member that does not start, and brings it back" {
	etcd_up 3
	each 'echo ETCD_HEARTBEAT_INTERVAL=wrong >>/etc/default/etcd'
	type_in 'quorate run etcd/restart'
	exits "$screen" 1
	says "$screen" 'heartbeat-interval'
	until_ 20 agree node1 node2 node3
	same '' eval 'each "systemctl show --property DropInPaths --value etcd" | grep quorate || true'
	each 'sed -i /HEARTBEAT/d /etc/default/etcd'
	type_in 'quorate resume last --retry --yes'
	exits "$screen" 0
}

@test "two of five members are replaced" {
	etcd_up 5
	local keys
	keys=$(contents node1)
	lose_data node2
	on node4 "systemctl stop etcd; truncate -s 100 $data/member/snap/db"
	until_ 20 ctl node1 endpoint health
	follow_to_the_end "$repair_command"
	repaired "$keys" node1 node2 node3 node4 node5
	kept_old_data node4
}

@test "the alarm CORRUPT leads to the replacement, and then to the command that clears it" {
	etcd_up 3 ETCD_EXPERIMENTAL_CORRUPT_CHECK_TIME=2s
	local keys node
	keys=$(contents node1) node=$(hosts | grep -vx "$(leader node1 node2 node3)" | head -n 1)
	on "$node" "systemctl stop etcd; sed -i s/value/VALUE/g $data/member/snap/db; systemctl start etcd"
	until_ 20 eval 'ctl node1 alarm list | grep CORRUPT'
	diagnose 1
	says "$screen" etcd/compare
	type_in "quorate run etcd/replace --input node=$node"
	names "$screen" 'etcdctl alarm disarm'
	ctl node1 alarm disarm
	repaired "$keys" node1 node2 node3
	diagnose 0
}

@test "space is freed after NOSPACE, despite three kills" {
	etcd_up 3 ETCD_QUOTA_BACKEND_BYTES=8000000
	local keys
	keys=$(contents node1)
	fill node1
	repair_killed etcd/free-space
	repaired "$keys" node1 node2 node3
	same '' ctl node1 alarm list
	(($(status_field node2 DBSize) < 1000000))
}
