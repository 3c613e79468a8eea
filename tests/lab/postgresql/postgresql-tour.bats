#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# Each runbook of PostgreSQL runs once, on one cluster. Each test begins with the cluster that the last one has left.

# bats file_tags=medium
bats_require_minimum_version 1.5.0
load ../scenario
load ../repair
load ../hosts
load ../crash
load ../primary
load postgresql

setup() {
	lab_need
	rest_depends
	kept=$(contents node1) writes=$((BATS_TEST_NUMBER * 10))
	use_site node1,node2,node3
}

# use_site MEMBERS [SETTINGS]
use_site() { write_site "postgresql: { system: postgresql, members: [$1], confirm: 1s, with: { ${2-} } }"; }
starts() { for node in "$@"; do sql "$node" 'select pg_postmaster_start_time()'; done | sort; }

@test "follow ends a cascade" {
	configure node3 "primary_conninfo = 'host=$(address_of node2) user=replicator password=s3cret application_name=node3'"
	until_ 20 same "$(address_of node2)" source_of node3
	completes postgresql/follow
	works node1
}

@test "a person's repair starts the crashed primary" {
	lose_primary_now
	repairs 1 postgresql/start
	until_ 30 led_by node1
	works node1
}

@test "failover replaces a crashed primary, and rejoin makes it a replica" {
	lose_primary_now
	completes postgresql/failover --input new=node3 --input patience=0s
	works node3 node2
	completes postgresql/rejoin --input node=node1
	works node3
}

@test "switchover moves the primary" {
	completes postgresql/switchover --input new=node1
	works node1
}

@test "resolve keeps one of two primaries" {
	sql node3 'select pg_promote()'
	put node3 discarded
	completes postgresql/resolve --input primary=node1 --discard node3
	works node1
}

@test "restart restarts each member" {
	local before
	before=$(starts node1 node2 node3)
	completes postgresql/restart --input in_place=true
	same '' comm -12 <(echo "$before") <(starts node1 node2 node3)
	until_ 30 led_by node1
	works node1
}

@test "protect installs a guard that lets the only primary start after a boot" {
	completes postgresql/protect
	"$lab" kill node1
	"$lab" start node1
	until_ 60 led_by node1
	on node1 "test -e /run/quorate-guard-$unit.passed"
	works node1
	on node1 systemctl cat "$unit" | grep boot-guard
	completes postgresql/protect --input remove=true
	same '' each "systemctl cat $unit | grep boot-guard || true"
}

@test "reinstate starts the primary, and fences the stopped replicas" {
	for node in node3 node2 node1; do on "$node" "systemctl stop $unit"; done
	until_ 10 same 'down down down' roles
	completes postgresql/reinstate --input node=node1
	on node2 "! systemctl start $unit"
	same 'primary down down' roles
	same "$kept" contents node1
	put node1 reinstated
}

@test "test-restore replays a backup, and restore goes back to a position" {
	local target file
	on node1 "install -d -o postgres /srv/wal /srv/base; printf '%s\n' 'archive_mode = on' \
		\"archive_command = 'cp %p /srv/wal/%f'\" \"restore_command = 'cp /srv/wal/%f %p'\" >$config/conf.d/archive.conf
		systemctl restart $unit"
	use_site node1 "base_backups: /srv/base, restore_check: 'select count(*) > 0 from entries'"
	as_postgres node1 "$bin/pg_basebackup -N -c fast -D /srv/base/first"
	put node1 archived
	kept=$(contents node1)
	completes postgresql/test-restore
	same "$kept" contents node1
	on node1 'grep -lq quorate /srv/wal/*' # its restore point
	target=$(sql node1 'select pg_current_wal_lsn()')
	sql node1 'delete from entries'
	file=$(sql node1 'select pg_walfile_name(pg_switch_wal() - 1)')
	until_ 30 on node1 test -e "/srv/wal/$file"
	completes postgresql/restore --input "before=$target" --discard node1
	same "$kept" contents node1
	put node1 restored
}
