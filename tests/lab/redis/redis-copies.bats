#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The system runbooks/redis on real servers: the start before a failover, the kept copies, and a switchover that goes back.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load ../primary
load redis

# repairs STATUS OPTION...
repairs() {
	screen=repair-$((++rounds))
	quorate_as "$screen" repair "${@:2}"
	exits "$screen" "$1"
}
approval() { said "$screen" | grep -oE "redis/$1@[0-9a-f]{8}" | tail -n 1; }

@test "repair starts a crashed primary, asks after a clean stop, and fails over if the start fails" {
	lose_primary_now
	repairs 0 --yes
	says_not "$screen" 'ROUND 2'
	works node1
	on node1 "systemctl stop $unit"
	until_ 10 same 'down alone alone' roles
	repairs 5 --yes
	names "$screen" 'stopped cleanly'
	same 'down alone alone' roles
	repairs 0 --approve "$(approval start)"
	works node1
	lose_primary_now
	on node1 'for file in /var/lib/redis/appendonlydir/*.incr.aof; do echo damaged | dd of=$file conv=notrunc; done'
	repairs 5 --yes
	tells 'ROUND 1 redis/start.* ROUND 2 redis/failover'
	repairs 0 --approve "$(approval failover)" --approve redis/rejoin --yes
	says_not "$screen" '^ROUND +[0-9]+ +redis/start'
	works node2
}

@test "files that lack a write of the replicas start only on request, although they are newer and have all keys" {
	cli node1 set first/1 changed
	until_ 10 same changed cli node3 get first/1
	lose_primary_now
	on node1 'cd /var/lib/redis/appendonlydir; truncate -s -3 *.incr.aof; echo y | redis-check-aof --fix *.manifest'
	repairs 5 --yes
	tells '0 only on node2, and 1 differs.* NEXT .* redis/failover@.* give_up=true'
	same 'down alone alone' roles
	same changed cli node2 get first/1
	same '' each 'ls -d /var/lib/redis/side-* 2>/dev/null || true'
	type_in 'quorate run redis/start --input give_up=true'
	exits "$screen" 0
	until_ 10 same value cli node2 get first/1
}

@test "after a crash of all members, the files of the primary must have the writes of a stopped replica" {
	cli node2 config set appendonly yes && cli node2 config rewrite
	until_ 10 eval 'cli node2 info persistence | grep aof_rewrite_in_progress:0'
	cli node1 set first/1 changed
	until_ 10 on node2 'grep -r changed /var/lib/redis/appendonlydir'
	crash node1 && crash node2 && crash node3
	on node1 'cd /var/lib/redis/appendonlydir; truncate -s -3 *.incr.aof; echo y | redis-check-aof --fix *.manifest'
	type_in 'quorate run redis/start --input node=node1'
	exits "$screen" 1
	tells '0 only on node2, and 1 differs.* give_up=true'
	same 'down down down' roles
}

@test "a replica that has started before its network is a fault, which the advice ends" {
	local address
	address=$(address_of node3)
	on node3 "echo 'bind 127.0.0.1 -$address' >>/etc/redis/redis.conf; ip address flush dev eth0; systemctl restart $unit
		ip address add $address/24 dev eth0"
	until_ 30 led_by node1
	run ! cli node1 -h "$address" ping
	diagnoses redis.failing_clients
	cli node3 config set bind "'-$address 127.0.0.1'"
	same PONG cli node1 -h "$address" ping
	is_healthy
}

@test "after a failed start, a primary with snapshots starts only if its snapshot has the data of the replicas" {
	fail_start() {
		on node1 "mv /var/log/redis /srv/log; ! systemctl start $unit"
		until_ 20 on node1 "systemctl is-failed $unit"
	}
	kept=$(contents node1)
	cli node1 config set appendonly no && cli node1 config rewrite
	on node1 "rm -r /var/lib/redis/appendonlydir; systemctl stop $unit"
	fail_start
	type_in 'quorate diagnose'
	names "$screen" "Can't open the log file" /var/log/redis/redis-server.log
	on node1 'mv /srv/log /var/log/redis'
	repairs 0 --yes
	works node1
	crash node1
	fail_start
	on node1 'mv /srv/log /var/log/redis'
	repairs 5 --yes
	tells '100 only on node2.* NEXT .* redis/failover@'
	same 'down alone alone' roles
}

@test "a replica with keys wins against an empty primary that it cannot reach" {
	kept=$(contents node1)
	"$lab" sever node1 node3 # a ping can come between the two cuts, and the larger offset wins
	"$lab" sever node1 node2
	until_ 20 same 'primary alone alone' roles
	cli node1 flushall
	repairs 5 --yes
	tells 'To keep the data of node2'
	says_not "$screen" redis/rejoin
	quorate_start resolving repair --yes --approve redis/resolve --approve redis/rejoin --input primary=node2
	once resolving 90 same primary role node2
	"$lab" heal node1 node2 node3
	quorate_end resolving
	exits resolving 0
	works node2
}

@test "the writes of a second primary stay in a copy, which the printed command reads" {
	local reader
	kept=$(contents node1)
	cli node3 replicaof no one
	put node1 second && put node1 third && cli node3 set only-here precious
	kept=$(contents node1)
	repairs 5 --yes
	says_not "$screen" replica-announce-ip
	tells 'node1 \(300 keys, [^)]*B\).* node3 \(101 keys'
	repairs 0 --input primary=node1 --discard node3 --approve redis/resolve
	works node1
	names "$screen" 'kept node3: /var/lib/redis/before-'
	reader=$(said "$screen" | tr -s ' \n' ' ' |
		sed -E 's/.*(sudo -u redis [^ ]* [^ ]*read\.conf); (sudo -u redis [^ ]* -s [^ ]*sock).*/\1; sleep 2; \2/')
	same precious on node3 "$reader get only-here"
	same redis on node3 'stat -c %U /var/lib/redis/before-*/read.pid'
	on node3 "${reader##*;} shutdown"
	cli node3 replicaof no one && cli node3 set only-here again
	on node3 'rm -r /var/lib/redis/before-*'
	type_in 'quorate run redis/rejoin --input node=node3 --input keep=false --discard node3'
	exits "$screen" 0
	names "$screen" 'No copy' keep=false
	on node3 '! ls -d /var/lib/redis/before-*'
	works node1
}

@test "without room, the plan says that no copy stays" {
	kept=$(contents node1)
	on node3 "systemctl stop $unit; mount -t tmpfs -o size=20m,uid=redis tmpfs /var/lib/redis; systemctl start $unit"
	until_ 30 led_by node1
	cli node3 replicaof no one
	on node3 "head -c 2M /dev/urandom | REDISCLI_AUTH=\"$REDISCLI_AUTH\" redis-cli -x set large"
	type_in 'quorate plan redis/resolve --input primary=node1 --discard node3'
	names_not "$screen" 'No copy'
	on node3 'head -c 15M /dev/zero >/var/lib/redis/other'
	repairs 5 --input primary=node1 --discard node3 --approve redis/resolve@show
	names "$screen" 'No copy' fifth
	repairs 0 --input primary=node1 --discard node3 --approve "$(approval resolve)"
	on node3 '! ls -d /var/lib/redis/before-*'
	works node1
}

# switch_over COMMAND...: the command disturbs node2 just before FAILOVER. Without pings, node2 still counts as caught up.
switch_over() {
	cli node1 publish lab start # a replica has no offset before the first command or ping (seen on Redis 7.0)
	cli node1 config set repl-ping-replica-period 3600 repl-timeout 3600
	cli node2 config set repl-timeout 3600 && cli node3 config set repl-timeout 3600
	on node1 'cp -L /usr/bin/redis-cli /usr/bin/real-cli; rm /usr/bin/redis-cli'
	printf '%s\n' '#!/bin/sh' 'case $* in *"failover to"*) touch /run/waits; until [ -e /run/go ]; do sleep 0.1; done ;; esac' \
		'exec real-cli "$@"' | on node1 'install /dev/stdin /usr/bin/redis-cli'
	quorate_as switchover run redis/switchover --input new=node2 --yes &
	until_ 90 on node1 'test -e /run/waits'
	"$@"
	on node1 'touch /run/go'
	wait $!
	screen=switchover
	exits switchover 1
}

@test "a switchover goes back if the host of the replica dies" {
	kept=$(contents node1)
	switch_over "$lab" sever node1 node2
	step_ended hand_over.hand_over.report failed
	on node1 '! grep ^replicaof /etc/redis/redis.conf && grep -q "FAILOVER.*manually aborted" /var/log/redis/redis-server.log'
	until_ 20 led_by node1 node3
	works node1 node3
}

@test "a switchover goes back only after a replica that hangs has stopped" {
	kept=$(contents node1)
	switch_over on node2 "systemctl kill -s STOP $unit"
	step_ended hand_over.hand_over.doubt failed
	names "$screen" 'still paused'
	crash node2
	quorate_as switchover resume last --retry --yes
	exits switchover 1
	step_ended hand_over.hand_over.report failed
	on node1 '! grep ^replicaof /etc/redis/redis.conf'
	until_ 20 led_by node1 node3
	works node1 node3
}

@test "a firewall that rejects the old primary after its first connection does not end the pause" {
	kept=$(contents node1)
	on node2 "systemd-run -q sh -c 'until [ -e /run/reject ]; do sleep 0.1; done; sleep 5;" \
		"iptables -I INPUT -s $(address_of node1) -p tcp -j REJECT --reject-with tcp-reset; systemctl kill -s CONT $unit'"
	switch_over on node2 "systemctl kill -s STOP $unit; touch /run/reject"
	step_ended hand_over.hand_over.doubt failed
	names "$screen" 'still paused'
	same alone role node1
	on node2 'iptables -D INPUT 1'
	until_ 30 eval 'cli node1 info replication | grep no-failover'
	same 1 eval 'roles | grep -o primary | wc -l'
}
