#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The system postgresql on real servers: right roles are not enough.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load ../primary
load postgresql

in_background() { on "$1" "systemd-run -q -p User=postgres $bin/psql -XAtq -c \"$2\""; }

@test "a replay that is paused or held by a query is a fault, and fails the end of a run" {
	sql node3 'select from pg_wal_replay_pause()'
	await_fault pg_wal_replay_resume
	type_in 'quorate run postgresql/follow --yes'
	exits "$screen" 11
	misses works
	names "$screen" 'node3 has paused'
	sql node3 'select from pg_wal_replay_resume()'
	configure node3 'max_standby_streaming_delay = -1'
	in_background node3 'select pg_sleep(600) from entries limit 1'
	until_ 10 same 1 sql node3 "select count(*) from pg_stat_activity where wait_event = 'PgSleep'"
	sql node1 'alter table entries add column extra int'
	await_fault 'query holds'
	sql node3 "select from pg_stat_activity, pg_terminate_backend(pid) where wait_event = 'PgSleep'"
	until_ 30 is_healthy
}

@test "commits that wait for a connected standby are a fault" {
	configure node1 "synchronous_standby_names = 'node2'"
	configure node1 'wal_sender_timeout = 0'
	on node2 kill -STOP "$(sql node2 'select pid from pg_stat_wal_receiver')"
	in_background node1 "insert into entries values ('waits')"
	await_fault synchronous_standby_names 'not confirm'
}

@test "a delayed replica is healthy before it connects, and neither delays a failover nor loses its delay" {
	configure node3 "recovery_min_apply_delay = '1h'"
	put node1 second
	kept=$(contents node1)
	on node3 "systemctl restart $unit"
	until_ 30 same alone role node3
	until_ 30 is_healthy
	crash node1
	await_loss
	type_in 'quorate repair --approve postgresql/failover --approve postgresql/rejoin --yes'
	exits "$screen" 0
	works node2 node1
	[[ $(contents node3) != "$kept" ]]
	same 0 sql node3 "select count(*) from entries where name like 'second%'"
}
