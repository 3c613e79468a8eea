#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# redis/backup and redis/restore on real servers: a cluster and a single server, each with and without an append-only file.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load ../primary
load ../writes
load redis

backups=$BATS_FILE_TMPDIR/backups

repairs() {
	screen=repair-$((++rounds))
	quorate_as "$screen" repair "${@:2}"
	exits "$screen" "$1"
}
approval() { said "$screen" | grep -oE 'redis/restore@[0-9a-f]{8}' | tail -n 1; }
has_no_side() { same '' each 'ls -d /var/lib/redis/side-* 2>/dev/null; pgrep -x quorate-side; true'; }
count_entries() { entries "$1" | grep -c "^$2" || true; }

back_up() {
	rm -rf "$backups"
	sed -i "s,^    system: redis,&\n    with: { backups: $backups }," "$QUORATE_SITE"
	kept=$(contents node1)
	type_in 'quorate run redis/backup'
	exits "$screen" 0
	backup=$(echo "$backups"/*.rdb)
	same 100 cat "$backup.keys"
	has_no_side
}

drop_log() {
	cli node1 config set appendonly no
	on node1 "sed -i '/^appendonly yes/d' /etc/redis/redis.conf; rm -r /var/lib/redis/appendonlydir"
}

keep_one_server() {
	on node2 "systemctl stop $unit" && on node3 "systemctl stop $unit"
	sed -i '/^  node[23]:/d' "$QUORATE_SITE"
}

# The writes after the backup are only in the kept copy. Those after the restore are on all members.
restores_under_load() {
	local reader
	back_up
	start_client
	cli node1 del first/1 first/2
	type_in 'quorate run redis/restore'
	says_not "$screen" '<depends on'
	exits "$screen" 5
	tells '--discard node1,node2,node3'
	run_killed redis/restore --discard node1,node2,node3
	exits killed 0
	await_writes node1
	touch "$BATS_FILE_TMPDIR/enough"
	until_ 10 test ! -e "$BATS_FILE_TMPDIR/meanwhile.pid"
	same 100 count_entries node1 first/
	same 0 count_entries node1 "$(head -n 1 "$acknowledged")\$"
	has_no_side
	reader='cd /var/lib/redis/before-*; redis-server ./read.conf >/dev/null; sleep 2; redis-cli -s read.sock'
	{ entries node1; on node1 "$reader --scan; redis-cli -s read.sock shutdown"; } >"$BATS_FILE_TMPDIR/found"
	run -1 grep -vxFf "$BATS_FILE_TMPDIR/found" "$acknowledged"
	kept=$(contents node1)
	works node1
}

@test "a cluster with an append-only file goes back in time, with a writing client and kills" {
	restores_under_load
	survives_reboots node1
}

@test "repair restores a single server whose append-only file is damaged, and a damaged backup changes nothing" {
	keep_one_server
	checks_live 0
	has_row '.check == "all-lost" and .result == "not_covered"'
	back_up
	quorate_as live check --live -o json
	has_row '.check == "all-lost" and .runbook == "redis/restore" and .promotes == ["node1"] and .result == "ready"'
	on node1 'for file in /var/lib/redis/appendonlydir/*.incr.aof; do echo damaged | dd of=$file conv=notrunc; done'
	on node1 "systemctl kill -s KILL $unit"
	until_ 30 on node1 "systemctl is-failed $unit"
	repairs 5 --yes
	tells 'redis/restore'
	repairs 0 --discard node1 --approve redis/restore --yes
	same "$kept" contents node1
	on node1 "systemctl restart $unit"
	same "$kept" contents node1
	sed 's/first/forst/' "$backup" >"$backups/redis-redis-29990101T000000Z.rdb"
	type_in 'quorate run redis/restore --discard node1'
	exits "$screen" 1
	names "$screen" 'cannot load' "file=$backup"
	has_no_side
	same "$kept" contents node1
}

@test "repair restores a single server that has restarted without its snapshot" {
	keep_one_server
	drop_log
	back_up
	on node1 "systemctl stop $unit; rm /var/lib/redis/dump.rdb; sleep 2; systemctl start $unit"
	refuses has-keys redis/backup
	diagnoses redis.lost_data
	repairs 5 --yes
	repairs 0 --approve "$(approval)"
	same "$kept" contents node1
}

@test "repair prefers a replica with keys, and restores if the replicas are empty" {
	quorate_as live check --live -o json
	has_row '.check == "all-lost" and .runbook == "redis/restore" and .result == "not_covered"'
	back_up
	each "systemctl stop $unit"
	on node1 'rm -r /var/lib/redis/*' && on node2 'rm -r /var/lib/redis/*'
	on node2 "systemctl start $unit" && on node3 "systemctl start $unit"
	repairs 5 --yes
	says_not "$screen" redis/restore
	on node3 "systemctl stop $unit; rm -r /var/lib/redis/*; systemctl start $unit"
	repairs 5 --yes
	tells 'ROUND 1 redis/restore'
	repairs 0 --discard node1 --approve redis/restore --yes
	works node1
}

@test "repair finds no fault after a cluster with snapshots has gone back in time, with a writing client and kills" {
	drop_log
	restores_under_load
	repairs 0
}

# kill_backup [COMMAND]: kills the script on the member while the child of Redis saves, which takes 5 s.
# The command runs on the member after the save, and before quorate's cleanup.
kill_backup() {
	local run
	quorate_as killed run redis/backup &
	run=$!
	until_ 60 on node1 'ls /var/lib/redis/temp-*.rdb'
	[ -z "${1-}" ] || pkill -STOP -P "$(<"$BATS_FILE_TMPDIR/killed.pid")"
	on node1 'for file in /proc/[0-9]*/fd/9; do case $(readlink $file) in */side-*) kill -KILL $(echo $file | cut -d / -f 3) ;; esac
		done; true'
	if [ "${1-}" ]; then
		until_ 60 on node1 '! ls /var/lib/redis/temp-*.rdb'
		on node1 "$1"
		pkill -CONT -P "$(<"$BATS_FILE_TMPDIR/killed.pid")"
	fi
	wait "$run" || true
}

@test "a killed backup leaves no snapshot on a server that saves nothing, and a read-only folder is harmless for it" {
	keep_one_server
	drop_log
	sed -i "s,^    system: redis,&\n    with: { backups: $backups }," "$QUORATE_SITE"
	cli node1 config set save "''" rdb-key-save-delay 50000
	on node1 "echo 'save \"\"' >>/etc/redis/redis.conf; rm -f /var/lib/redis/dump.rdb"
	kill_backup
	exits killed 1
	until_ 20 on node1 '! ls /var/lib/redis/temp-*.rdb'
	same '' on node1 'ls /var/lib/redis'
	kill_backup 'echo of a person >/var/lib/redis/dump.rdb; touch -d yesterday /var/lib/redis/dump.rdb'
	same 'of a person' on node1 'cat /var/lib/redis/dump.rdb; rm /var/lib/redis/dump.rdb'
	cli node1 config set rdb-key-save-delay 0
	type_in 'quorate run redis/backup'
	exits "$screen" 0
	same '' on node1 'ls /var/lib/redis'
	on node1 'mount --bind -o ro /var/lib/redis /var/lib/redis'
	is_healthy
	says_not "$screen" read-only
}
