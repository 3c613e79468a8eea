#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The system postgresql on real servers: each way in which a member returns.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load ../primary
load postgresql

@test "the old primary returns with its replica" {
	two_hosts_return
	type_in 'quorate run postgresql/rejoin --input node=node3'
	exits "$screen" 5
	repair resolve
	works node3
	is_healthy
}

@test "a crashed replica that was ahead of the new primary is rewound" {
	"$lab" sever node1 node3
	kept=$(contents node3)
	put node1 lost
	until_ 10 all_have "$(contents node1)" node2
	until_ 20 same alone role node3
	crash node2
	crash node1
	"$lab" heal node1 node3
	type_in 'quorate run postgresql/failover --input new=node3 --input patience=0s --discard node1,node2'
	exits "$screen" 0
	for node in node1 node2; do
		type_in "quorate run postgresql/rejoin --input node=$node --discard $node"
		exits "$screen" 0
		says "$screen" 'pg_rewind: servers diverged'
	done
	works node3
	same before copies node2
	same 'second|t' slots node3
}

@test "a stopped replica needs neither a rewind nor a copy, unless the operator asks for one" {
	on node2 "systemctl stop $unit"
	put node1 second
	kept=$(contents node1)
	repair rejoin
	says_not "$screen" 'data\.sync'
	names command-01 pg_drop_replication_slot
	works node1
	is_healthy
	type_in 'quorate run postgresql/rejoin --input node=node2 --input copy=true'
	exits "$screen" 0
	works node1
	same before copies node2
	same 'second|t' slots node1
}

@test "a replica is copied if the primary has removed its WAL, or if its disk is empty" {
	on node3 "systemctl stop $unit"
	configure node1 'wal_keep_size = 0'
	for i in 1 2 3 4; do put node1 "more-$i" && sql node1 'select from pg_switch_wal(); checkpoint'; done
	kept=$(contents node1)
	repair_killed rejoin
	says killed 'removed WAL'
	works node1
	same before copies node3
	on node3 "systemctl stop $unit; rm -r $data $data.*"
	repair rejoin
	works node1
}

@test "a member whose data disk is not mounted gets no copy" {
	on node3 "systemctl stop $unit; mv $data /srv; echo '/dev/missing $data ext4 noauto' >/etc/fstab"
	type_in 'quorate run postgresql/rejoin --input node=node3'
	exits "$screen" 1
	names "$screen" /etc/fstab
	on node3 "test ! -e $data"
}

# The wrapper lets pg_rewind change the folder. Then it damages a file and waits, like a pg_rewind that is not finished.
@test "after a power cut during pg_rewind, the member stays stopped, and resume copies the primary" {
	configure node1 "work_mem = '11MB'"
	fail_over_with_loss
	on node1 sh -es "$bin" <<-'SH'
		cd "$1"
		mv pg_rewind pg_rewind.real
		printf '%s\n' '#!/bin/sh -e' '"$0.real" "$@"' 'case $* in *--dry-run) exit ;; esac' \
			': >global/pg_filenode.map; touch /tmp/rewinding; sleep 600' >pg_rewind
		chmod +x pg_rewind
	SH
	quorate_start cut run postgresql/rejoin --input node=node1 --discard node1 --yes
	once cut 120 on node1 test -e /tmp/rewinding
	slay cut all
	"$lab" kill node1
	"$lab" start node1
	on node1 systemctl is-system-running --wait || true
	same 'down replica primary' roles
	type_in 'quorate resume last --yes'
	exits "$screen" 0
	step_ended data.sync.copy ok
	works node3
	same before copies node1
	same 11MB sql node1 'show work_mem'
}
