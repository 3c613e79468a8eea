#!/usr/bin/env bats
# shellcheck disable=SC2154
# Since Docker Engine 29.10, a swarm can keep its rules in nftables. Its routing mesh then needs no IPVS.

bats_require_minimum_version 1.5.0
load ../scenario
load ../repair

setup_file() {
	local node
	lab_claim "$QUORATE"
	[[ $WHY_NOT || ${QUORATE_LAB_ENGINE:-0} -ge 29 ]] || WHY_NOT='it needs Docker Engine 29.10 or later in QUORATE_ENGINES'
	[[ -z $WHY_NOT ]] || return 0
	lab_up 3 --ssh --no-swarm
	"$lab" kill node{1,2,3}
	for node in node{1,2,3}; do
		echo '{ "firewall-backend": "nftables", "features": { "swarm-nftables": true } }' >"$QUORATE_LAB/$node/etc/daemon.json"
	done
	"$lab" start node{1,2,3}
	# The first start has used iptables. An older nft than that of the engine crashes on its rules.
	for node in node{1,2,3}; do
		"$lab" ssh "$node" 'install /dev/stdin /usr/local/sbin/nft' <<-END
			#!/bin/sh
			exec $root/tests/lab/engines exec $QUORATE_ENGINES/$QUORATE_LAB_ENGINE /usr/sbin/nft "\$@"
		END
		"$lab" ssh "$node" 'sysctl -qw net.ipv4.ip_forward=1; iptables -P FORWARD ACCEPT'
	done
	docker_on node1 swarm init --advertise-addr "10.99.$QUORATE_LAB_NET.1"
	for node in node{2,3}; do
		docker_on "$node" swarm join --token "$(docker_on node1 swarm join-token -q manager)" "10.99.$QUORATE_LAB_NET.1"
	done
	docker_on node1 service create -d --no-resolve-image --name web --mode global --stop-signal KILL -p 8080:80 -p 8081:80 \
		lab/sleep busybox httpd -f -h /etc
}
teardown_file() { lab_close; }
setup() {
	lab_need
	until_ 30 mesh_works
}
teardown() { lab_evidence; }

nft_on() { "$lab" ssh "$1" nft "${@:2}"; }
ask() { curl -sSf -m 3 -o /dev/null "http://10.99.$QUORATE_LAB_NET.${1#node}:$2/hostname"; }
mesh_works() { for node in node{1,2,3}; do ask "$node" 8080 && ask "$node" 8081 || return; done; }

# delete_rules NODE CHAIN TEXT
delete_rules() {
	local handle
	for handle in $(nft_on "$1" -a list chain ip docker-bridges "$2" | grep -F "$3" | grep -oP 'handle \K\d+'); do
		nft_on "$1" delete rule ip docker-bridges "$2" handle "$handle"
	done
}

@test "a healthy mesh has no fault, and quorate has read its rules" {
	quorate_as healthy diagnose
	exits healthy 0
	says_not healthy 'firewall|nftables|IPVS|published port'
}

@test "a port that docker-proxy still serves is no fault" {
	delete_rules node1 nat-prerouting-and-output 'dport 8081'
	ask node1 8081
	quorate_as proxied diagnose
	exits proxied 0
}

@test "repair names the only dead port, and a lost table, and brings both back" {
	delete_rules node2 filter-forward-in__docker_gwbridge 'dport 8081'
	run -28 ask node2 8081
	nft_on node3 delete table ip docker-bridges
	repairs 1 swarm/restart
	names repair 'node2 lacks the rules for 8081/tcp of web'
	names repair 'node3 lacks the table docker-bridges'
	until_ 120 mesh_works
}
