#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The system postgresql on real servers: no WAL file misses the archive unnoticed.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load ../primary
load postgresql

# Each member archives into its own /srv/wal, with the command of PostgreSQL's manual. It fails while /srv/broken exists.
enable_archive() {
	local node
	for node in $(hosts); do
		on "$node" 'install -d -o postgres /srv/wal'
		configure "$node" 'archive_mode = on'
		configure "$node" "archive_command = 'test ! -e /srv/broken && test ! -f /srv/wal/%f && cp %p /srv/wal/%f'"
		on "$node" "systemctl restart $unit"
	done
	until_ 30 led_by node1
}

# Fills three files that node1 cannot archive, and sets `waiting` to their names.
fill_queue() {
	local i
	on node1 touch /srv/broken
	waiting=()
	for i in 1 2 3; do
		put node1 "more-$i"
		((i != 2)) || sql node1 checkpoint
		waiting+=("$(sql node1 'select pg_walfile_name(pg_switch_wal() - 1)')")
	done
	until_ 30 all_have "$(contents node1)"
}

@test "the old primary archives its waiting WAL, and a file that the archive has stops no archiver" {
	enable_archive
	fill_queue
	lose_primary_now
	on node1 "rm /srv/broken; cp $data/pg_wal/${waiting[0]} /srv/wal; chmod a+r /srv/wal/*"
	on node1 "cat /srv/wal/${waiting[0]}" | on node2 "cat >/srv/wal/${waiting[0]}"
	type_in 'quorate run postgresql/failover --yes --input new=node2'
	exits "$screen" 0
	on node1 "cd /srv/wal; ls ${waiting[*]}"
	same 0 sql node2 'select failed_count from pg_stat_archiver'
	on node1 "echo \"restore_command = 'cp /srv/wal/%f %p'\" >>$config/conf.d/lab.conf"
	repair rejoin
	same '' copies node1
	works node2
	is_healthy
}

@test "WAL that the archive refuses stays in a named folder, and a new primary that cannot archive is no success" {
	enable_archive
	fill_queue
	await_fault archive_command 'try failed' '3 files' "${waiting[0]}"
	lose_primary_now
	on node2 touch /srv/broken
	type_in 'quorate run postgresql/failover --yes --input new=node2'
	exits "$screen" 11
	step_ended works.archives failed
	on node2 rm /srv/broken
	# Without room for copies, only the files before the checkpoint may move.
	on node1 "printf '%s\n' '#!/bin/sh' 'echo 100 /' >/usr/local/bin/df; chmod +x /usr/local/bin/df"
	type_in 'quorate run postgresql/rejoin --yes --input node=node1'
	exits "$screen" 0
	names "$screen" "$data.unarchived-"
	on node1 "cd $data.unarchived-*; ls ${waiting[*]}; test ! -e $data/pg_wal/${waiting[0]}"
	says_not "$screen" 'data\.sync'
	works node2
	is_healthy
}

@test "an old primary with a read-only disk archives all its waiting WAL" {
	enable_archive
	fill_queue
	lose_primary_now
	on node1 "rm /srv/broken; mount --bind -o ro $data $data"
	type_in 'quorate run postgresql/failover --yes'
	exits "$screen" 0
	step_ended archive ok
	on node1 "cd /srv/wal; ls ${waiting[*]}"
}

@test "a failover without the old disk names the gap, and a rewound member queues no file of the primary" {
	enable_archive
	lose_primary host
	type_in 'quorate run postgresql/failover --yes --attest node1'
	exits "$screen" 0
	names "$screen" 'base backup'
	on node3 touch /srv/broken
	sql node3 'create table later (); select from pg_switch_wal()'
	power_on node1
	until_ 60 same 'primary replica primary' roles
	type_in 'quorate run postgresql/resolve --yes --input primary=node3 --discard node1'
	exits "$screen" 11
	says "$screen" 'pg_rewind: servers diverged'
	on node1 "! ls $data/pg_wal/archive_status/*.ready"
	works node3
}
