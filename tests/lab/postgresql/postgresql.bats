#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The system postgresql on real servers: failovers and refusals.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load ../primary
load postgresql

@test "a dead primary: failover with its unsent commits, return without a rewind, and reboots" {
	configure node1 "work_mem = '11MB'"
	configure node3 "work_mem = '33MB'"
	process_dies repair
	run ! grep 'data\.sync' "$BATS_FILE_TMPDIR"/*.out
	same '' copies node1
	same 11MB sql node1 'show work_mem'
	same 'second|t' slots node3
	same '' slots node1
	same $'node1\nnode2' sql node3 'select application_name from pg_stat_replication order by 1'
	run ! grep -ra s3cret "$BATS_FILE_TMPDIR"/*.out "$QUORATE_LAB"/journal.db*
}
@test "a primary that refuses the login is not replaced" { primary_refuses_login; }
@test "a primary that only the operator cannot reach is not replaced" { primary_is_hidden; }
@test "the second of two operators is refused" { two_operators; }
@test "a primary that returns during the confirmation stays the primary" { primary_returns_early; }

@test "WAL that a replica has received but not replayed counts, and survives its promotion" {
	configure node2 "primary_conninfo = 'postgresql://replicator:s3cret@$(address_of node1)/?application_name=uri'"
	sql node3 'select from pg_wal_replay_pause()'
	put node1 second
	until_ 10 all_have "$(contents node1)" node2
	on node2 "systemctl stop $unit"
	put node1 third
	until_ 10 same t sql node3 "select pg_last_wal_receive_lsn() >= '$(sql node1 'select pg_current_wal_lsn()')'"
	kept=$(contents node1)
	crash node1
	on node2 "systemctl start $unit"
	until_ 10 same 'down alone alone' roles
	repair failover
	works node3 node2
	same uri sql node3 'select application_name from pg_stat_replication'
}

@test "the other replica follows although the primary has died in the middle of a WAL record" {
	local is_cut="select (pg_last_wal_receive_lsn() - '0/0') % 8192 = 0
		and pg_last_wal_receive_lsn() - pg_last_wal_replay_lsn() > 50000"
	# As with archive_timeout, these files are nearly empty.
	sql node1 "$(yes "select from pg_logical_emit_message(true, 'a', 'a'); select from pg_switch_wal();" | head -n 18)"
	sql node3 'select from pg_wal_replay_pause()'
	put node1 second
	kept=$(contents node1)
	# The WAL writer flushes only full pages, until another process ends a transaction or logs a snapshot.
	on node1 kill -STOP "$(sql node1 "select string_agg(pid::text, ' ') from pg_stat_activity
		where backend_type in ('background writer', 'autovacuum launcher', 'autovacuum worker')")"
	sql node1 "select pg_logical_emit_message(true, 'a', repeat('a', 100000)), pg_sleep(60)" &>/dev/null 3>&- &
	until_ 30 same t sql node2 "$is_cut"
	crash node1
	until_ 10 same 'down alone alone' roles
	same t sql node2 "$is_cut"
	same t sql node3 "$is_cut"
	# node3 has not replayed its WAL, but must not seem to be ahead.
	quorate_as plan plan postgresql/failover --input new=node2
	exits plan 0
	sql node3 'select from pg_wal_replay_resume()'
	repair failover
	works node2 node3
}

@test "a primary whose last checkpoint is ahead of all replicas is replaced only with its WAL" {
	"$lab" part node2 node3
	put node1 second
	sql node1 checkpoint
	kept=$(contents node1)
	until_ 20 same 'primary alone alone' roles
	crash node1
	"$lab" heal node1 node2 node3
	refused behind 'down alone alone' --input new=node2 --input patience=0s
	names "$screen" '--discard node1'
	type_in 'quorate run postgresql/failover --input new=node2'
	exits "$screen" 0
	works node2 node3
}
