#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The system postgresql on real servers: maintenance loses nothing.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load ../primary
load postgresql

started() { sql "$1" 'select pg_postmaster_start_time()'; }
says_words() { said "$screen" | tr -s ' \n' ' ' | grep -qF -- "$1"; }

@test "a restart keeps a logical slot and unlogged rows, and a switchover names them" {
	local before
	configure node1 'wal_level = logical'
	on node1 "systemctl restart $unit"
	until_ 30 led_by node1
	sql node1 "select from pg_create_logical_replication_slot('feed', 'pgoutput'); create database \"a=b\";
		create unlogged table cache as select 1; create unlogged table empty (id int primary key)"
	kept=$(contents node1) before=$(started node1)
	type_in 'quorate run postgresql/switchover'
	exits "$screen" 4
	says_words 'the logical slot feed; the rows of the unlogged table postgres.public.cache.'
	same "$before" started node1
	type_in 'quorate run postgresql/restart'
	exits "$screen" 0
	[[ $(started node1) != "$before" ]]
	same $'feed\n1' sql node1 "select slot_name from pg_replication_slots where slot_type = 'logical'; table cache"
	works node1
	type_in 'quorate run postgresql/switchover --input give_up=true'
	exits "$screen" 0
	works node2
}

@test "WAL that waits for the archive stops a switchover and a restart" {
	configure node1 'archive_mode = on'
	configure node1 "archive_command = 'false'"
	on node1 "systemctl restart $unit"
	until_ 30 led_by node1
	put node1 second
	sql node1 'select from pg_switch_wal()'
	type_in 'quorate run postgresql/switchover'
	exits "$screen" 4
	says_words 'WAL files that the archive lacks'
	type_in 'quorate run postgresql/restart'
	exits "$screen" 4
	says_words 'archiver of node1 makes no progress'
	led_by node1
}
