#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The system runbooks/redis on real servers: the evidence for a decision, and the password of the clients.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load ../primary
load redis

# set_password NODE NAME PASSWORD: changes the file and the server.
set_password() {
	on "$1" "echo '$2 $3' >>/etc/redis/redis.conf"
	cli "$1" config set "$2" "$3"
}

@test "after a power cut, the operator chooses the replica in repair" {
	local node
	for node in node2 node3; do
		cli "$node" config set appendonly yes appendfsync always
		cli "$node" config rewrite
		until_ 20 eval "cli $node info persistence | grep aof_rewrite_in_progress:0"
	done
	"$lab" kill node2
	put node1 second
	kept=$(contents node1)
	until_ 10 all_have "$kept" node3
	"$lab" kill node3
	power_off node1
	"$lab" start node2 node3
	until_ 30 same 'down alone alone' roles
	quorate_as choices repair --yes
	screen=choices
	exits choices 5
	tells 'node2 \(100 keys, no link .* files changed'
	tells 'node3 \(200 keys[^:]*: quorate repair [^:]*--input new=node3 --discard node2'
	quorate_as chosen repair --input new=node3 --discard node2 --attest node1 --approve redis/failover
	works node3 node2
	on node2 'grep -rq first/100 /var/lib/redis/before-*'
}

@test "full copies that end at the buffer limit are a fault of the primary, which keeps running" {
	on node3 "systemctl stop $unit; rm /var/lib/redis/*"
	cli node1 "config set client-output-buffer-limit 'replica 1mb 0 0' repl-backlog-size 100000 rdb-key-save-delay 100000"
	on node1 "head -c 100000 /dev/urandom >/root/value; systemd-run -q -u load -E REDISCLI_AUTH=\"$REDISCLI_AUTH\"" \
		"sh -c 'redis-cli -x -r -1 -i 0.2 set big </root/value >/dev/null'"
	on node3 "systemctl start --no-block $unit"
	until_ 60 on node1 '[ $(grep -c overcoming /var/log/redis/redis-server.log) -ge 4 ]'
	type_in 'quorate diagnose'
	names "$screen" client-output-buffer-limit 'one full copy' 'Client addr'
	says_not "$screen" 'redis/rejoin|stop node1'
	cli node1 "config set client-output-buffer-limit 'replica 2gb 0 0' rdb-key-save-delay 0"
	on node1 systemctl stop load
	until_ 40 is_healthy
}

@test "on request, the new primary gets the password of the clients, and keeps its own" {
	local node
	for node in node2 node3; do set_password "$node" requirepass replicas; done
	kept=$(contents node1)
	on node1 "systemctl stop $unit"
	REDISCLI_AUTH=replicas until_ 10 same 'down alone alone' roles
	type_in 'env -u REDISCLI_AUTH quorate run redis/failover --input new=node3 --input accept_masterauth=true --yes'
	exits "$screen" 0
	says_not "$screen" s3cret
	same "$kept" contents node3
	REDISCLI_AUTH=replicas same primary role node3
	REDISCLI_AUTH=replicas same replica role node2
	type_in 'env -u REDISCLI_AUTH quorate diagnose'
	names "$screen" 'ACL SAVE'
	cli node3 config rewrite
	on node3 "systemctl restart $unit"
	write node3 after-restart
	type_in 'env -u REDISCLI_AUTH quorate diagnose'
	names_not "$screen" 'ACL SAVE'
}

@test "a revoked password in masterauth stays revoked, unless the operator confirms it" {
	local node revoked=$REDISCLI_AUTH
	for node in $(hosts); do set_password "$node" requirepass changed; done
	export REDISCLI_AUTH=changed
	power_off node1
	until_ 20 same 'down alone alone' roles
	type_in 'quorate plan redis/failover --input new=node3 --input accept_masterauth=true -o json'
	same password json_of "$screen" '.lines[]? | select(.path == "password" and .will != "skip").path'
	type_in 'quorate run redis/failover --input new=node3 --attest node1'
	exits "$screen" 11
	same "$(address_of node3)" source_of node2
	names "$screen" 'masterauth of node2' accept_masterauth=true
	write node3 after-failover
	REDISCLI_AUTH=$revoked run ! write node3 revoked
}

@test "a failover ends with 11 if the new primary refuses a user of the old one" {
	on node1 "printf '%s\n' 'user billing on >one ~* +@all' 'user shop on >two ~* +@all' 'user mail on >three ~* +@all'" \
		"'user retired off >four' >>/etc/redis/redis.conf"
	cli node3 "acl setuser shop on '>other' '~*' +@all"
	cli node3 "acl setuser mail on '>three' '>more' '~*' +@all"
	lose_primary_now
	type_in 'quorate run redis/failover --input new=node3'
	exits "$screen" 11
	misses users
	names "$screen" ': billing, shop.'
	works node3 node2
}

@test "a stopped member shows its last error and its ending" {
	on node3 "echo 'requirepass \"unbalanced-s3cret' >>/etc/redis/redis.conf; systemctl restart $unit || true"
	crash node2
	until_ 20 on node3 "systemctl is-failed $unit"
	type_in 'quorate diagnose'
	tells 'node2: [^:]*signal 9'
	tells 'node3[^(]*\(line [0-9]+'
	says_not "$screen" s3cret
	# A client gets a reset only during a failing start, which is too short for a test.
	on node3 'cp -L /usr/bin/redis-cli /usr/bin/real-cli; rm /usr/bin/redis-cli'
	printf '%s\n' '#!/bin/sh' 'mkdir /run/reset 2>/dev/null || exec real-cli "$@"' \
		'echo "Error: Connection reset by peer" >&2; exit 1' | on node3 'install /dev/stdin /usr/bin/redis-cli'
	diagnoses redis.member_down '!redis.member_unknown'
	on node3 'test -d /run/reset'
	says findings '"finding".*node3.*line [0-9]+'
}

@test "a port that always resets its connections does not count as a stopped server" {
	echo '$s = IO::Socket::INET->new(LocalPort => 6379, Listen => 5, ReuseAddr => 1); while ($c = $s->accept) { close $c }' |
		on node3 "cat >/run/reset.pl; systemctl stop $unit; systemd-run --quiet perl -MIO::Socket::INET /run/reset.pl"
	until_ 20 eval "cli node3 ping 2>&1 | grep -E 'reset|closed'"
	diagnoses redis.member_unknown '!redis.member_down'
	says findings '"finding".*node3.*(Connection reset|closed the connection)'
}
