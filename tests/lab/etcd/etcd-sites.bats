#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The system etcd on other installations: with a password, under another manager, and with bad backups.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load etcd

setup_file() {
	etcd_prepare
}
teardown_file() { lab_close; }
teardown() { hosts_evidence; }

with() { sed -i "s|system: etcd,|& with: { $1 },|" "$QUORATE_SITE"; }

@test "a cluster with a password recovers, and no argument list has the password" {
	etcd_up 3
	local keys
	keys=$(contents node1)
	ctl node1 user add root:sesame-4711
	ctl node1 user grant-role root root
	ctl node1 auth enable
	client_env=ETCDCTL_USER=root:sesame-4711
	diagnose 1
	names "$screen" 'needs a login'
	echo wrong-word >"$QUORATE_LAB/password"
	with "password: { from: 'file:$QUORATE_LAB/password' }"
	diagnose 1
	names "$screen" rejects password
	echo sesame-4711 >"$QUORATE_LAB/password"
	on node1 'cp /usr/bin/etcdctl /usr/bin/real-etcdctl'
	printf '#!/bin/sh\necho "$*" >>/var/tmp/arguments; exec real-etcdctl "$@"\n' | on node1 install /dev/stdin /usr/bin/etcdctl
	lose_data node2 node3
	until_ 10 on node1 'curl -s localhost:2379/metrics | grep -x "etcd_server_has_leader 0"'
	repair etcd/recover
	repaired "$keys" node1 node2 node3
	on node1 'grep -q "member add" /var/tmp/arguments && ! grep sesame /var/tmp/arguments'
}

@test "diagnose reports another manager, a missing disk, and a member that the site lacks" {
	etcd_up 3
	on node2 mkdir -p /var/lib/rancher/k3s/server/db/etcd
	type_in 'quorate diagnose'
	says "$screen" 'k3s manages'
	says_not "$screen" 'etcd/(start|replace|recover)'
	on node2 rm -r /var/lib/rancher
	lose_data node2
	on node2 'echo "/dev/none /var/lib/etcd ext4 defaults" >/etc/fstab'
	diagnose 1
	names "$screen" /etc/fstab 'mount /var/lib/etcd'
	sed -i '/^  node3: /d' "$QUORATE_SITE"
	diagnose 1
	names "$screen" 'more members'
}

@test "a damaged backup changes no member, and a backup can replace a working cluster" {
	etcd_up 3
	local keys
	keys=$(contents node1)
	with "backups: $QUORATE_LAB/backups"
	checks_live 1
	has_problem backup
	has_problem cluster-state
	each sed -i s/=new/=existing/ /etc/default/etcd
	type_in 'quorate run etcd/backup'
	exits "$screen" 0
	checks_live 0
	has_row '.check == "all-lost" and .runbook == "etcd/restore" and .result == "ready"'
	has_row '.runbook == "etcd/start" and .result == "ready"'
	has_row 'any(.then[]?; . == "etcd/replace")'
	mv "$QUORATE_LAB"/backups/*.db "$QUORATE_LAB/backups/lab-etcd-$(date -ud '31 days ago' +%Y%m%dT%H%M%SZ).db"
	checks_live 1
	has_problem backup '31 days'
	put node1 later 5
	head -c 20000 "$QUORATE_LAB"/backups/*.db >"$QUORATE_LAB/cut.db"
	refuses no-data etcd/restore
	local restore='quorate run etcd/restore --input overwrite=true --input max_age=40d --input node=node1 --discard node2,node3'
	changes_nothing 1 "$restore --input file=$QUORATE_LAB/cut.db"
	step_ended prepare.check failed
	type_in "$restore"
	exits "$screen" 0
	repaired "$keys" node1 node2 node3
}

@test "a member without initial-advertise-peer-urls is read and replaced, and a missing backup is named" {
	etcd_up 3
	local keys
	keys=$(contents node1)
	on node3 'sed -i /^ETCD_INITIAL_ADVERTISE/d /etc/default/etcd; systemctl restart etcd'
	until_ 20 agree node1 node2 node3
	diagnose 0
	checks_live 1
	has_problem backup
	has_ids problem "$(json_of live 'select(.type == "readiness").problems[].code')" '!runbook' '!plan' '!reading' '!file'
	lose_data node3
	repair etcd/replace
	repaired "$keys" node1 node2 node3
}

@test "expired certificates are named before and after a restart, and new ones are enough" {
	use_tls
	etcd_up 3
	local keys
	keys=$(contents node1)
	each 'cd /etc/etcd && cp client.pem valid.pem &&
		openssl x509 -in valid.pem -signkey client-key.pem -days -1 -out client.pem 2>/dev/null'
	diagnose 1
	names "$screen" certificate expired
	each systemctl restart --no-block etcd
	diagnose 1
	says "$screen" renew
	says_not "$screen" 'network|etcd/recover'
	each 'cp /etc/etcd/valid.pem /etc/etcd/client.pem && systemctl restart --no-block etcd'
	until_ 30 repaired "$keys" node1 node2 node3
}
