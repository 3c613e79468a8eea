#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The system runbooks/redis on real servers with a password.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load ../primary
load redis

@test "a primary that refuses the login is not replaced" { primary_refuses_login; }
@test "a primary that only the operator cannot reach is not replaced" { primary_is_hidden; }
@test "a primary that returns during the confirmation stays the primary" { primary_returns_early; }

@test "the old primary returns with its replica, and the operator must choose" {
	two_hosts_return
	refuses choice redis/resolve
	refuses primary redis/rejoin
	repair resolve
	[[ ${proposed[*]} = *'--discard node1,node2'* ]]
	works node3
	is_healthy
}

@test "a replica that has restarted without data is not promoted" {
	lose_primary_now
	on node2 "systemctl stop $unit; rm /var/lib/redis/*; systemctl start $unit"
	refused behind 'down alone alone' --input new=node2
	repair failover
	works node3 node2
}

@test "a replica that has restarted from an append-only file may have the newest data" {
	cli node2 config set appendonly yes
	cli node2 config rewrite
	until_ 20 eval 'cli node2 info persistence | grep aof_rewrite_in_progress:0'
	lose_primary_now
	on node2 "systemctl restart $unit"
	refused behind 'down alone alone'
	names "$screen" '--discard node2'
	type_in 'quorate run redis/failover --discard node2'
	exits "$screen" 0
	on node2 'grep -rq first/100 /var/lib/redis/before-*'
	works node3 node2
}

@test "a replica that loads its data delays the failover" {
	lose_primary_now
	on node2 "printf '%s\n' 'key-load-delay 2000' 'loading-process-events-interval-bytes 1024' >>/etc/redis/redis.conf"
	cli node2 "config set replica-read-only no"
	# A loading server answers only after each KiB of its file. So many quick keys let it answer within quorate's timeout.
	cli node2 "eval \"for i = 1, 50000 do redis.call('set', 'more/' .. i, 'value') end\" 0"
	on node2 "systemctl stop $unit; systemctl start --no-block $unit"
	until_ 60 eval "cli node2 ping 2>&1 | grep LOADING"
	type_in 'quorate run redis/failover'
	exits "$screen" 4
	names "$screen" redis.unknown_member
	says "$screen" loading
}

# Counts on the present primary, and prints each number that a server has confirmed.
count_writes() {
	local node
	until [[ -e $BATS_FILE_TMPDIR/enough ]]; do
		for node in node1 node3; do cli "$node" '-r 200 -i 0.002 incr counter' 2>/dev/null || true; done
	done
}

# switches COMMAND...: no confirmed write may be lost, and no number may be confirmed twice.
switches() {
	rm -f "$BATS_FILE_TMPDIR/enough"
	meanwhile count_writes
	until_ 10 says meanwhile '^200$'
	"$@"
	touch "$BATS_FILE_TMPDIR/enough"
	until_ 10 test ! -e "$BATS_FILE_TMPDIR/meanwhile.pid"
	same "$(seq "$(cli node3 get counter)")" grep -xE '[0-9]+' "$BATS_FILE_TMPDIR/meanwhile.out"
	kept=$(contents node3)
	works node3
	is_healthy
	survives_reboots node3
}

@test "a switchover loses no write, with kill -9" {
	switches run_killed redis/switchover --input new=node3
	exits killed 0
}

@test "a switchover is refused if the old primary could not follow" {
	cli node1 "config set masterauth ''"
	refuses masterauth redis/switchover
}

@test "a primary that has lost its address is named as the cause" {
	on node1 "echo 'bind 127.0.0.1' >>/etc/redis/redis.conf; systemctl restart $unit"
	type_in 'quorate diagnose'
	names "$screen" 'no replica can' 'compare the data'
	says_not "$screen" redis/rejoin
}

@test "a replica of a replica follows the primary again" {
	kept=$(contents node1)
	cli node3 replicaof "$(address_of node2)" 6379
	until_ 20 same replica role node3
	refuses direct redis/switchover --input new=node3
	names refusal redis/follow
	type_in 'quorate run redis/follow'
	exits "$screen" 0
	works node1
	is_healthy
}

@test "a replica of a replica does not prevent a failover" {
	# Only the primary sends pings, so the lab's timeout would end this link 6 s after the crash (seen on Redis 7.0).
	cli node3 config set repl-timeout 600
	cli node3 replicaof "$(address_of node2)" 6379
	until_ 20 same replica role node3
	kept=$(contents node1)
	crash node1
	until_ 10 same 'down alone replica' roles
	repair failover
	until_ 20 led_by node2 node3
	works node2 node3
}

@test "a fenced primary starts again, unless it has lost its last writes" {
	put node1 unsaved
	until_ 10 all_have "$(contents node1)"
	lose_primary_now
	printf '%s\n' 'steps:' '  - { on: node1, become: true, script: fence.sh }' >"$QUORATE_LAB/fence.yaml"
	cp -r "$root"/runbooks/redis/scripts/* "$QUORATE_LAB"
	type_in "quorate run $QUORATE_LAB/fence.yaml"
	exits "$screen" 0
	on node1 'echo appendonly no >>/etc/redis/redis.conf'
	type_in 'quorate diagnose'
	names "$screen" 'not start node1'
	type_in 'quorate run redis/start'
	exits "$screen" 4
	on node1 'echo appendonly yes >>/etc/redis/redis.conf'
	type_in 'quorate diagnose'
	says "$screen" redis/start
	type_in 'quorate run redis/start'
	exits "$screen" 0
	until_ 30 led_by node1
	works node1
}
