#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The start of a stopped primary of Redis, whose files can be ahead of its replicas or behind them.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load ../primary
load redis

config=/etc/redis/redis.conf

# ends STATUS WORDS
ends() { type_in "quorate $2"; exits "$screen" "$1"; }

# Types the first command under NEXT, until it succeeds.
follow_next() {
	local line
	for _ in 1 2 3 4; do
		[[ $(status_of "$screen") != 0 ]] || return 0
		line=$(said "$screen" | sed -n '/^NEXT/,$p' | sed -e ':more' -e '/\\$/ { N; s/\\\n */ /; b more' -e '}' |
			grep -m 1 -oE 'quorate repair.*')
		type_in "$line"
	done
	exits "$screen" 0
}

cut_replicas() {
	"$lab" sever node1 node3 # a ping can come between the two cuts, so node2 has the larger offset
	"$lab" sever node1 node2
	until_ 20 same 'primary alone alone' roles
}
heal() { "$lab" heal node1 node2 node3; }
use_snapshots() {
	cli node1 config set appendonly no && cli node1 config rewrite
	on node1 'rm -r /var/lib/redis/appendonlydir'
}

@test "a primary that is ahead is the first choice, and --approve alone gives up nothing" {
	cut_replicas
	put node1 second
	crash node1
	heal
	ends 5 'repair --approve redis/start'
	tells '100 keys are only in its files, 0 only on node2, and 0 differ.* NEXT .*give_up=true.* redis/failover@'
	same 'down alone alone' roles
	ends 5 'repair --yes'
	says_not "$screen" 'side server'
	follow_next
	until_ 30 led_by node1
	same 200 cli node2 dbsize
	same '' each 'ls -d /var/lib/redis/side-* /run/quorate*comparison 2>/dev/null || true'
}

@test "a snapshot with the offset of the replicas starts without a comparison, alone or beside equal append-only files" {
	cut_replicas
	put node1 second
	on node1 "systemctl stop $unit"
	heal
	ends 0 'run redis/start --yes'
	until_ 30 led_by node1
	same 200 cli node2 dbsize
	until_ 10 has_offset node2 && until_ 10 has_offset node3
	use_snapshots
	cut_replicas
	put node1 third
	cli node1 save
	crash node1
	heal
	ends 0 'repair --yes'
	says_not "$screen" 'side server|failover'
	same 300 cli node2 dbsize
}

@test "a snapshot proves nothing while a stopped replica has newer data" {
	for node in node1 node3; do cli "$node" config set appendonly no && cli "$node" config rewrite; done
	"$lab" sever node1 node2
	until_ 20 same 'primary alone replica' roles
	cli node1 save
	put node1 second
	until_ 10 same 200 cli node3 dbsize
	crash node1
	on node3 "systemctl stop $unit"
	heal
	type_in 'quorate repair --yes'
	same 'down alone down' roles
	names "$screen" 'Start node3'
}

@test "append-only files that lack only a renewal do not equal the snapshot" {
	cli node1 set session cart ex 5000
	on node1 'cp -a /var/lib/redis/appendonlydir /srv'
	cli node1 expire session 90000
	on node1 "systemctl stop $unit; rm -r /var/lib/redis/appendonlydir; mv /srv/appendonlydir /var/lib/redis"
	ends 1 'run redis/start --yes'
	tells '0 keys are only in its files, 0 only on node., and 1 differs'
}

@test "expiry times, consumer groups, functions and odd keys count, and a key that expires meanwhile does not" {
	on node1 "REDISCLI_AUTH=\"$REDISCLI_AUTH\" redis-cli" <<-'END'
		set "a \"b\n\xff\x00" odd
		set "" empty
		xadd jobs 1-1 charge card
		xgroup create jobs workers 0
		set session cart ex 5000
		select 3
		set other value
		set soon gone ex 4
	END
	cli node1 eval "'for i = 1, 50000 do redis.call(\"set\", i, i, \"px\", 3000 + i) end'" 0
	crash node1
	ends 0 'run redis/start --yes'
	until_ 30 led_by node1
	on node1 'cp -a /var/lib/redis/appendonlydir /srv'
	cli node1 xreadgroup group workers first streams jobs "'>'"
	cli node1 expire session 90000
	cli node1 function load "\"\$(printf '#!lua name=own\\nredis.register_function(\"one\", function() end)')\""
	until_ 10 eval 'cli node2 function list | grep own && cli node3 function list | grep own'
	crash node1
	on node1 'rm -r /var/lib/redis/appendonlydir; mv /srv/appendonlydir /var/lib/redis'
	ends 1 'run redis/start --yes'
	tells '0 keys are only in its files, 1 only on node., and 2 differ'
}

@test "a script that has written ends with a failover, and systemd does not start the old snapshot" {
	use_snapshots
	cli node1 save
	put node1 second
	cli node1 config set busy-reply-threshold 100
	on node1 "systemd-run -q -E REDISCLI_AUTH=\"$REDISCLI_AUTH\" redis-cli \
		eval 'redis.call(\"set\", \"a\", 1) while true do end' 0"
	until_ 20 eval 'cli node1 ping 2>&1 | grep BUSY'
	ends 5 'repair --yes'
	names_not "$screen" 'SHUTDOWN NOSAVE'
	follow_next
	until_ 30 led_by node2
	same 200 cli node2 dbsize
}

# The lists have the keys of this round that a replica has, and those that the files of the primary have.
kill_under_load() {
	on "$1" "systemd-run -q -E REDISCLI_AUTH=\"$REDISCLI_AUTH\" sh -c 'seq -f \"set load-$2-%.0f x\" 999999 | redis-cli 2>&-'"
	sleep "1.$((RANDOM % 10))"
	crash "$1"
	on "$1" 'pkill -x seq; pkill -x redis-cli; true'
	for node in node1 node2 node3; do [[ $node = "$1" ]] || entries "$node"; done >"$BATS_TEST_TMPDIR/wanted"
	list_stored "$1" /var/lib/redis >>"$BATS_TEST_TMPDIR/wanted"
	: >"$BATS_TEST_TMPDIR/start"
}

# list_stored NODE FOLDER: the keys that a server would load from these files.
list_stored() {
	on "$1" "side=\$(mktemp -d); cd \$side; cp -r $2/dump.rdb $2/appendonlydir . 2>/dev/null
		log=\$(sed -n 's/^appendonly //p' $2/read.conf 2>/dev/null || sed -n 's/^appendonly //p' $config | tail -n 1)
		redis-server --port 0 --unixsocket s --save '' --appendonly \$log >/dev/null </dev/null &
		until redis-cli -s s ping 2>&1 | grep -q PONG; do sleep 0.1; done; redis-cli -s s --scan; kill \$!; wait; rm -r \$side"
}

has_each_write() {
	local screens copy node
	screens=$(find "$BATS_FILE_TMPDIR" -name '*.out' -newer "$BATS_TEST_TMPDIR/start" -exec cat {} +)
	echo "# $1: $(grep -oE '^ROUND +[0-9]+ +redis/(start|failover)' <<<"$screens" | awk '{ print $3 }' | uniq | xargs)" \
		"$(tr -s ' \n' ' ' <<<"$screens" | grep -oE '[0-9]+ keys? (is|are) only in its files, [0-9]+' | head -n 1)" >&3
	{
		entries node1
		for copy in $(grep -oE '/var/lib/redis/before-[-0-9a-f]+' <<<"$screens" | sort -u); do
			for node in node1 node2 node3; do ! on "$node" test -d "$copy" || list_stored "$node" "$copy"; done
		done
	} | sort -u >"$BATS_TEST_TMPDIR/found"
	grep -q "^load-$1-" "$BATS_TEST_TMPDIR/wanted"
	same '' comm -23 <(grep "^load-$1-" "$BATS_TEST_TMPDIR/wanted" | sort -u) "$BATS_TEST_TMPDIR/found"
}

# KILLS=20 repeats it. Each second primary has no append-only file.
@test "a primary that is killed under load comes back, and no write is gone without a copy and a word" {
	local round node primary
	for ((round = 0; round < ${KILLS:-2}; round++)); do
		primary=$(for node in node1 node2 node3; do [[ $(role "$node") != primary ]] || echo "$node"; done)
		cli "$primary" config set appendonly "$( ((round % 2)) && echo no || echo yes)" && cli "$primary" config rewrite
		until_ 20 eval 'cli "$primary" info persistence | grep -c "aof_rewrite_.*:0" | grep -x 2'
		kill_under_load "$primary" "$round"
		type_in 'quorate repair --yes'
		follow_next
		has_each_write "$round"
	done
}
