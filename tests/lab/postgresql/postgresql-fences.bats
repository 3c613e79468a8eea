#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The system postgresql on real servers: fences, and the way back from them.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load ../primary
load postgresql

# Each start has ended before the role is read, because these programs wait for the server.
stays_down() {
	run ! on "$1" "systemctl start $unit"
	run ! as_postgres "$1" "pg_ctlcluster $version $name start"
	run ! as_postgres "$1" "$bin/pg_ctl start -D $config -l /tmp/start.log"
	on "$1" 'grep recovery.conf /tmp/start.log'
	run ! role "$1"
}

@test "a fenced primary does not start in any usual way, and keeps its own files in the rewind" {
	as_postgres node1 "sh -c 'cd $data; mkdir certs; echo key >certs/own.key; echo hidden >.own'"
	fail_over_with_loss
	stays_down node1
	type_in 'quorate diagnose'
	names "$screen" 'is fenced'
	says_not "$screen" postgresql/start
	refuses no-primary postgresql/start
	type_in 'quorate run postgresql/rejoin --input node=node1 --discard node1'
	exits "$screen" 0
	grep -q 'pg_rewind: servers diverged' "$BATS_FILE_TMPDIR"/*.out
	same $'key\nhidden' on node1 "cat $data/certs/own.key $data/.own"
	works node3
	is_healthy
}

@test "a switchover stops a primary that systemd has not started" {
	on node1 "systemctl stop $unit"
	as_postgres node1 "pg_ctlcluster $version $name start"
	until_ 30 led_by node1
	kept=$(contents node1)
	type_in 'quorate run postgresql/switchover --input new=node2'
	exits "$screen" 0
	works node2
	on node1 "systemctl is-active $unit"
}

@test "a switchover under load needs no rewind, although the unit would end all processes at once" {
	on node1 "systemctl stop $unit; mkdir -p /etc/systemd/system/$unit.service.d; cat >/etc/systemd/system/$unit.service.d/own.conf
		systemctl daemon-reload; systemctl start $unit" <<<$'[Service]\nExecStop=\nKillMode=control-group'
	until_ 30 led_by node1
	sql node1 "select 'insert into entries values (' || i || '); select pg_sleep(0.02)' from generate_series(1, 20000) as i
		\gexec" >/dev/null 2>&1 3>&- &
	type_in 'quorate run postgresql/switchover --input new=node2'
	exits "$screen" 0
	says_not "$screen" 'data\.sync'
	until_ 30 led_by node2
}

@test "after a failover that has stopped before its promotion, the printed command removes the fence" {
	confirm_for 600s
	lose_primary_now
	quorate_start stopped run postgresql/failover --yes
	once stopped 90 says stopped '^[0-9:]{8} .*no leader'
	kill -INT "$(<"$BATS_FILE_TMPDIR/stopped.pid")"
	quorate_end stopped
	stays_down node1
	type_in 'quorate diagnose'
	says "$screen" 'position [0-9A-F]+/[0-9A-F]+'
	says "$screen" 'diagnose .*--ignore-run'
	type_in 'quorate diagnose --ignore-run'
	says "$screen" 'postgresql/start'
	type_in 'quorate run postgresql/start --input node=node1'
	exits "$screen" 0
	until_ 30 led_by node1
	works node1
	is_healthy
}

@test "diagnose shows the fence of a running member" {
	local started
	started=$(sql node2 'select pg_postmaster_start_time()')
	on node2 "systemctl mask $unit"
	repair start
	same "$started" sql node2 'select pg_postmaster_start_time()'
	is_healthy
}
