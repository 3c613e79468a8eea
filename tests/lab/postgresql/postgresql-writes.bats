#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The system postgresql on real servers, while a client writes all the time.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load ../primary
load ../writes
load postgresql

promote_by_hand() { sql "$1" 'select pg_promote()'; }
demote_by_hand() { on "$1" "systemctl stop $unit; install -o postgres /dev/null $data/standby.signal; systemctl start $unit"; }
delay() { configure "$1" "recovery_min_apply_delay = '1h'"; }

# The startup process carries out a promotion.
signal_startup() { on "$2" "kill -$1 $(sql "$2" "select pid from pg_stat_activity where backend_type = 'startup'")"; }
hang_promotion() {
	copy_system
	sed -i 's/timeout: 1h/timeout: 10s/' "$QUORATE_LAB/runbooks/postgresql/promote.yaml"
	signal_startup STOP "$1"
}
release_promotion() { signal_startup CONT "$1"; }

start_empty() {
	on "$1" "cd /; rm -r $data; runuser -u postgres -- $bin/initdb -N --wal-segsize=1 $data >/dev/null"
	on "$1" "systemctl start $unit"
}

@test "diverged histories need a decision" { histories_diverge; }
@test "a promotion that takes effect late gives no second primary" { promotion_is_late 7; }
@test "an empty primary does not replace the data of the replicas" { primary_returns_empty primary=node2 --discard node1; }

@test "a delayed replica is not promoted, and does not delay the failover" {
	replica_is_delayed
	sql node2 'show primary_conninfo' | grep -F "$(address_of node3)"
}

@test "a synchronous replica that crashes with the primary keeps all commits" {
	configure node1 "synchronous_standby_names = 'node2'"
	without_wal=(--input patience=0s)
	newest_replica_crashes_too
	((lost == 0))
}

@test "a failover fails if the commits of the new primary wait" {
	configure node3 "synchronous_standby_names = 'node1'"
	lose_primary_now
	type_in 'quorate run postgresql/failover --input new=node3'
	exits "$screen" 1
	step_ended commit failed
	names "$screen" synchronous_standby_names
	type_in 'quorate diagnose'
	names "$screen" 'synchronous standby'
	repair rejoin
	works node3
	is_healthy
}

@test "a former primary gets the name that the commits of the new primary wait for" {
	sql node3 "select format('alter system set primary_conninfo = %L', current_setting('primary_conninfo') ||
		' application_name=tower') \gexec"
	configure node3 "synchronous_standby_names = 'tower'"
	until_ 30 led_by node1
	type_in 'quorate run postgresql/switchover --input new=node3'
	exits "$screen" 0
	[[ $(sql node3 "select client_addr from pg_stat_replication where sync_state = 'sync'") = "$(address_of node1)" ]]
}

@test "two replicas that were promoted to the same timeline keep the rows of one" {
	lose_primary_now
	promote_by_hand node2
	promote_by_hand node3
	put node2 wrong
	put node3 right
	put node3 more
	kept=$(contents node3)
	repair resolve
	[[ ${proposed[*]} = *'--discard node2'* ]]
	works node3 node2
}
