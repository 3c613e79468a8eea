#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The system etcd keeps each acknowledged write, in the cluster or in a copy that it names, and follows new addresses.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load etcd

setup_file() {
	crash_seed
	etcd_prepare
}
teardown_file() { lab_close; }
teardown() { hosts_evidence; }

# put_each NODE PREFIX COUNT: writes each key with its own entry of the log.
put_each() { on "$1" "for n in \$(seq $3); do etcdctl put $2/\$n value; done" >/dev/null; }
crash() {
	on "$1" 'mkdir -p /run/systemd/system/etcd.service.d; cd /run/systemd/system/etcd.service.d
		printf "[Service]\nRestart=no\n" >crash.conf; systemctl daemon-reload; systemctl kill -s KILL etcd
		until systemctl is-failed --quiet etcd; do sleep 0.1; done; rm crash.conf; systemctl daemon-reload'
}

# A second address of the host. The site keeps the first one, for ssh.
other_address() { echo "10.99.$QUORATE_LAB_NET.1${1#node}"; }
change_address() {
	on "$1" "ip addr $2 $(other_address "$1")/24 dev \$(ip -o -4 addr | awk '/ $(address_of "$1")\// { print \$2 }')"
}

# move NODE FROM TO: writes the new address into the member's own URLs.
move() { on "$1" "sed -i '/_URLS=/s/$2:/$3:/g' /etc/default/etcd"; }

# node2 has the last writes, but only in its log. node3 runs with a higher revision in its database. node1 has lost its data.
lose_majority_with_two_logs() {
	etcd_up 3
	on node2 'echo ETCD_BACKEND_BATCH_INTERVAL=1h >>/etc/default/etcd; systemctl restart etcd'
	until_ 30 put node1 second 5
	until_ 30 agree node1 node2 node3
	stop node3
	until_ 30 put node1 third 5
	keys=$(contents node1)
	crash node2
	on node2 sed -i /BATCH/d /etc/default/etcd
	lose_data node1
	on node3 systemctl start --no-block etcd
	until_ 30 on node3 "curl -s $(peer_of node3)/version"
}

@test "the newest log wins without --discard, although another database has a higher revision" {
	lose_majority_with_two_logs
	type_in 'quorate run etcd/recover --input started=true --yes'
	exits "$screen" 0
	repaired "$keys" node1 node2 node3
}

@test "a shorter log needs --discard, and the end names the copy with the discarded writes" {
	lose_majority_with_two_logs
	local copy
	needs_discard node2 --input started=true --input survivor=node3
	type_in 'quorate run etcd/recover --input started=true --input survivor=node3 --discard node2 --yes'
	exits "$screen" 0
	[[ $(contents node3) != *third/* ]]
	copy=$(on node2 "ls -d $data/member.before-*")
	said "$screen" | xargs -d '\n' | tr -s ' \\' ' ' | grep -F "etcd/read-copy --input copy=$copy --input node=node2"
	type_in "quorate run etcd/read-copy --input node=node2 --input copy=$copy --yes"
	exits "$screen" 0
	same "$keys" on node2 cat "$copy.txt"
}

@test "a stopped member with a new address starts after an approval and gets its new URL, and a crashed one needs none" {
	etcd_up 3
	local keys
	keys=$(contents node1)
	change_address node3 add
	stop node3
	move node3 "$(address_of node3)" "$(other_address node3)"
	until_ 20 ctl node1 endpoint health
	type_in 'quorate repair --yes'
	exits "$screen" 5
	names "$screen" etcd/start@ 'stopped cleanly'
	type_in 'quorate repair --yes --approve etcd/start'
	exits "$screen" 0
	ctl node1 member list | grep -F "$(other_address node3):2380"
	repaired "$keys" node1 node2 node3

	crash node2
	until_ 20 ctl node1 endpoint health
	type_in 'quorate repair --yes'
	exits "$screen" 0
	agree node1 node2 node3
}

@test "all members have lost their addresses" {
	etcd_up 3
	local keys node
	keys=$(contents node1)
	for node in $(hosts); do
		change_address "$node" add
		until_ 30 ctl node1 member update "$(ctl node1 member list | grep "$node" | cut -d , -f 1)" \
			--peer-urls "http://$(other_address "$node"):2380"
		move "$node" "$(address_of "$node")" "$(other_address "$node")"
		on "$node" systemctl restart etcd
	done
	stop node1 node2 node3
	for node in $(hosts); do change_address "$node" del; done
	type_in 'quorate plan etcd/start'
	names "$screen" "address $(other_address node1)"
	for node in $(hosts); do move "$node" "$(other_address "$node")" "$(address_of "$node")"; done
	type_in 'quorate repair --approve etcd/start --approve etcd/recover'
	exits "$screen" 0
	repaired "$keys" node1 node2 node3
}

@test "later drop-ins do not stop a recovery, and a unit that defeats its options stops nothing" {
	etcd_up 3
	local keys folder=/etc/systemd/system/etcd.service.d
	keys=$(contents node1)
	each "mkdir -p /run/systemd/system/service.d $folder
		printf '%s\n' '[Service]' NoNewPrivileges=no >/run/systemd/system/service.d/zzz-lxc-service.conf
		printf '%s\n' '[Service]' ExecStart= 'ExecStart=/usr/bin/etcd --initial-cluster-state=new' >$folder/zzzz.conf
		sed -i /CLUSTER_STATE/d /etc/default/etcd; systemctl daemon-reload"
	lose_data node2 node3
	until_ 10 has_no_leader node1
	on node1 "printf '%s\n' '[Service]' UnsetEnvironment=ETCD_INITIAL_CLUSTER_STATE >$folder/unset.conf; systemctl daemon-reload"
	refuses can-restore etcd/recover
	refusal_names initial-cluster-state UnsetEnvironment
	on node1 "rm $folder/unset.conf; systemctl daemon-reload"
	repair etcd/recover
	repaired "$keys" node1 node2 node3
	same zzzz.conf on node2 ls "$folder"
}

@test "databases that are older than their .snap files are replayed, also beyond a later backup" {
	etcd_up 3 ETCD_SNAPSHOT_COUNT=10
	local keys node
	put_each node1 early 15
	each "sleep 1; cp $data/member/snap/db /root/db"
	put_each node1 middle 15
	type_in 'quorate run etcd/backup --yes'
	exits "$screen" 0
	put_each node1 late 15
	keys=$(contents node1)
	for node in $(hosts); do crash "$node"; done
	each "cat /root/db >$data/member/snap/db"
	diagnose 1
	names "$screen" 'last .snap'
	type_in 'quorate repair --approve etcd/start --approve etcd/recover'
	exits "$screen" 0
	repaired "$keys" node1 node2 node3
}

@test "the log replaces a damaged database, in the cluster and in its copy" {
	etcd_up 1 ETCD_SNAPSHOT_COUNT=10
	local keys copy
	put_each node1 later 25
	keys=$(contents node1)
	crash node1
	on node1 "dd if=/dev/zero of=$data/member/snap/db bs=4k count=4 conv=notrunc"
	type_in 'quorate repair --approve etcd/start --approve etcd/recover'
	exits "$screen" 0
	repaired "$keys" node1
	copy=$(on node1 "ls -d $data/member.before-*")
	type_in "quorate run etcd/read-copy --input node=node1 --input copy=$copy"
	exits "$screen" 0
	same "$keys" on node1 cat "$copy.txt"
}

@test "the end names a separate log, and the log of a restored cluster replaces no database" {
	etcd_up 1 ETCD_WAL_DIR=/var/lib/etcd/log
	local copy
	for _ in 1 2; do
		crash node1
		type_in 'quorate run etcd/recover --input started=true --yes'
		exits "$screen" 0
		put node1 later 5
	done
	copy=$(on node1 "ls -d $data/member.before-* | tail -n 1")
	says "$screen" "/var/lib/etcd/log.before-${copy##*before-}"
	on node1 "rm $copy/snap/db"
	type_in "quorate run etcd/read-copy --input node=node1 --input copy=$copy"
	exits "$screen" 1
	step_ended read.keys failed
	names "$screen" 'complete log'
}
