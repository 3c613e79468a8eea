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

# The stop prints this before it ends a connection. One test needs it and one forbids it, so a new wording cannot pass unnoticed.
ends_connections='quorate ends'

@test "a restart keeps a logical slot and unlogged rows, and a switchover names them" {
	local before
	configure node1 'wal_level = logical'
	on node1 "systemctl restart $unit"
	until_ 30 led_by node1
	sql node1 "select from pg_create_logical_replication_slot('feed', 'pgoutput'); create database \"a=b\";
		create unlogged table cache as select 1; create unlogged table empty (id int primary key)"
	kept=$(contents node1) before=$(started node1)
	refuses nothing-lost postgresql/switchover
	refusal_names feed postgres.public.cache
	names_not excerpt public.empty
	type_in 'quorate run postgresql/restart'
	exits "$screen" 0
	[[ $(started node1) != "$before" ]]
	same $'feed\n1' sql node1 "select slot_name from pg_replication_slots where slot_type = 'logical'; table cache"
	works node1
	type_in 'quorate run postgresql/switchover --input give_up=true'
	exits "$screen" 0
	works node2
}

@test "a site's own step finds no process of quorate under the user postgres" {
	cat >"$desk/alone.yaml" <<-END
		steps:
		  - on: node2
		    become: true
		    stops: node2
		    joins: node2
		    steps:
		      - command: [systemctl, stop, $unit]
		      - shell: "! pgrep -a -u postgres"
		      - command: [systemctl, start, $unit]
	END
	kept=$(contents node1)
	type_in 'quorate run alone.yaml'
	exits "$screen" 0
	works node1
}

@test "WAL that waits for the archive stops a switchover and a restart" {
	configure node1 'archive_mode = on'
	configure node1 "archive_command = 'false'"
	on node1 "systemctl restart $unit"
	until_ 30 led_by node1
	put node1 second
	sql node1 'select from pg_switch_wal()'
	refuses nothing-lost postgresql/switchover
	refusal_names 'WAL files'
	refuses archiver postgresql/restart
}

# The subscriber reads 50 lines a second.
start_slow_subscriber() {
	sql node1 "select from pg_create_logical_replication_slot('feed', 'test_decoding')"
	on node1 "systemd-run -q -u feed -p User=postgres sh -c '$bin/pg_recvlogical -d postgres -S feed --start -f - |
		while read -r line; do sleep 0.02; done'"
}
add_backlog() { sql node1 'create table big as select md5(generate_series(1, 100000)::text)'; }

@test "a slow subscriber stops a restart before it begins, and cannot hold a stop that has begun" {
	local before
	configure node1 'wal_level = logical'
	on node1 "systemctl restart $unit"
	until_ 30 led_by node1
	start_slow_subscriber
	kept=$(contents node1) before=$(started node1)
	quorate_start late run postgresql/restart --yes
	once late 120 says late '^[0-9:]{8} +start +replicas'
	add_backlog
	quorate_end late
	exits late 0
	names late "$ends_connections"
	[[ $(started node1) != "$before" ]]
	same feed sql node1 "select slot_name from pg_replication_slots where slot_type = 'logical'"
	works node1
	on node1 "systemctl stop feed
		systemd-run -q -u again -p User=postgres sh -c '$bin/pg_recvlogical -d postgres -S feed --start -f - | sleep 600'"
	until_ 30 same t sql node1 "select active from pg_replication_slots where slot_name = 'feed'"
	refuses delays postgresql/restart
	refusal_names feed
}

@test "if a replica hangs during the stop of a switchover, the primary starts again" {
	local receiver
	kept=$(contents node1) receiver=$(sql node3 'select pid from pg_stat_wal_receiver')
	configure node1 'wal_sender_timeout = 0'
	quorate_start slow run postgresql/switchover --yes --input new=node2
	once slow 120 says slow '^[0-9:]{8} +start +prepare'
	on node3 "kill -STOP $receiver"
	quorate_end slow
	exits slow 1
	step_ended stop.report failed
	on node3 "kill -CONT $receiver"
	until_ 30 led_by node1
	works node1
	type_in 'quorate resume last --retry --yes'
	exits "$screen" 0
	works node2
	is_healthy
}

@test "a slow last checkpoint is no reason to end a connection, or to empty unlogged tables" {
	local checkpointer
	sql node1 'create unlogged table cache as select 1'
	kept=$(contents node1) checkpointer=$(sql node1 "select pid from pg_stat_activity where backend_type = 'checkpointer'")
	quorate_start slow run postgresql/restart --yes -v --input in_place=true
	once slow 180 says slow '^[0-9:]{8} +ok +in_place.flush'
	# The first call of fsync records that the checkpoint begins. The second one belongs to the checkpoint.
	on node1 "systemd-run -q strace -o /dev/null -p $checkpointer -e inject=fsync:delay_enter=80s:when=2"
	quorate_end slow
	exits slow 0
	names slow 'still writes'
	names_not slow "$ends_connections"
	same 1 sql node1 'table cache'
	works node1
}
