#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# Each runbook of etcd runs once, on one cluster. Each test begins with the healthy cluster that the last one has left.

# bats file_tags=medium
bats_require_minimum_version 1.5.0
load ../scenario
load ../repair
load ../hosts
load etcd

setup_file() {
	etcd_prepare
	[[ -z ${WHY_NOT-} ]] || return 0
	etcd_start 3 ETCD_QUOTA_BACKEND_BYTES=8000000
	[[ -z ${WHY_NOT-} ]] || return 0
	sed -i "s|system: etcd,|& with: { backups: $QUORATE_LAB/backups },|" "$QUORATE_SITE"
}
teardown_file() { lab_close; }
setup() {
	lab_need
	rest_depends
	keys=$(contents node1)
}
teardown() { hosts_evidence; }

is_repaired() { repaired "$keys" node1 node2 node3; }
starts() { each 'systemctl show --value -p InvocationID etcd' | xargs -n 1 | sort; }

@test "compare accepts equal members, and restart restarts each of them" {
	local before
	before=$(starts)
	completes etcd/compare
	completes etcd/restart
	same '' comm -12 <(echo "$before") <(starts)
	is_repaired
}

@test "free-space ends the alarm NOSPACE" {
	fill node1
	completes etcd/free-space
	same '' ctl node1 alarm list
	(($(status_field node2 DBSize) < 1000000))
	is_repaired
}

@test "a person's repair starts a stopped member" {
	stop node3
	until_ 20 ctl node1 endpoint health
	repairs 2 etcd/start # a stop can be maintenance, so a menu comes first
	is_repaired
}

@test "isolate stops a member that has formed its own cluster, and replace joins it again" {
	lose_data node3
	on node3 "echo ETCD_INITIAL_CLUSTER=node3=$(peer_of node3) >>/etc/default/etcd; systemctl start etcd"
	until_ 20 ctl node1 endpoint health
	same node3 leader node3
	completes etcd/isolate
	unit_is node3 inactive
	completes etcd/replace --input node=node3
	is_repaired
}

@test "recover rebuilds the cluster from one member, and read-copy reads its old data" {
	local copy
	lose_data node2 node3
	until_ 20 has_no_leader node1
	completes etcd/recover
	is_repaired
	copy=$(on node1 "ls -d $data/member.before-*")
	completes etcd/read-copy --input node=node1 --input "copy=$copy"
	same "$keys" on node1 cat "$copy.txt"
}

@test "restore brings the keys of a backup back" {
	completes etcd/backup
	put node1 later 5
	lose_data node1 node2 node3
	completes etcd/restore
	is_repaired
}

@test "change-address writes a new peer URL into the member list" {
	local new=10.99.$QUORATE_LAB_NET.13
	on node3 "ip address add $new/24 dev eth0; sed -i '/_URLS=/s/$(address_of node3):/$new:/g' /etc/default/etcd"
	on node3 systemctl restart etcd
	until_ 20 ctl node1 endpoint health
	completes etcd/change-address
	ctl node1 member list | grep -F "$new:2380"
	until_ 20 agree node1 node2 node3
}
