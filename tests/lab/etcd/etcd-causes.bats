#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The first screen of diagnose names the cause of common outages of etcd, and its remedy ends them.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load etcd

setup_file() { etcd_prepare; }
teardown_file() { lab_close; }
teardown() { hosts_evidence; }

# shows STATUS WORD...: the screen of diagnose has each word.
shows() {
	diagnose "$1"
	[[ -z ${VERBOSE-} ]] || said "$screen" | sed 's/^/# /' >&3
	names "$screen" "${@:2}"
}

# diagnose has read everything, and warns only of the missing backup and of the state `new`.
is_quiet() {
	diagnoses '!etcd.server_log'
	exits findings 0
	same '' json_of findings 'select(.type == "finding") | tojson | select(test("etcd/backup|initial-cluster-state") | not)'
	same '' json_of findings '.unchecked[]?'
}

restart() { on node1 systemctl restart etcd && until_ 30 ctl node1 endpoint health; }

@test "after a failed start, the next step is its cause, and neither a recovery nor a replacement" {
	etcd_up 3
	local keys node
	keys=$(contents node1)
	for node in node1 node2; do on $node "systemctl stop etcd; chown root $data/member/snap/db; ! systemctl start etcd"; done
	shows 1 'permission denied' 'node1 and node2'
	for node in node1 node2; do
		type_in 'quorate repair --yes'
		exits "$screen" 5
		said "$screen" | sed -n '/^NEXT/,/^ELSE/p' >"$BATS_FILE_TMPDIR/next.out"
		names next node2 log
		names_not next etcd/recover etcd/replace
		on $node "chown etcd $data/member/snap/db"
	done
	type_in 'quorate repair --yes'
	exits "$screen" 0
	same "$keys" contents node2
	same '' each "ls -d $data/member.before-* 2>/dev/null || true"
}

@test "what can run out on a single member" {
	etcd_up 1 ETCD_QUOTA_BACKEND_BYTES=8000000
	on node1 'systemctl disable --now etcd; mv /var/lib/etcd /root/etcd'
	"$lab" volume node1 /var/lib/etcd 600
	on node1 'cp -a /root/etcd/. /var/lib/etcd; systemctl enable etcd'
	restart
	is_quiet

	on node1 'for _ in $(seq 10); do yes | head -c 400000 | etcdctl put filler; done'
	until (($(status_field node1 DBSize) > 6500000)); do yes | head -c 150000 | ctl node1 put filler >/dev/null; done
	shows 0 etcd/free-space quota-backend-bytes
	type_in 'quorate run etcd/free-space'
	exits "$screen" 0
	shows 0
	names_not "$screen" quota

	restart # without descriptors, etcd ends at its next purge of files, within 30 s (purgeFileInterval in etcdserver/server.go)
	on node1 'pid=$(systemctl show -p MainPID --value etcd)
		runuser -u etcd -- prlimit --pid $pid --nofile=$(ls /proc/$pid/fd | wc -l)'
	shows 1 'descriptors left'
	restart

	on node1 'cd /var/lib/etcd; fallocate -l $(($(df --output=avail -k . | tail -n 1) - 300))K huge'
	shows 1 'is full'
	on node1 'cd /var/lib/etcd; rm huge; mkdir many; seq -f many/%.0f 50000 | xargs touch 2>/dev/null; true'
	shows 1 'no free inodes'
	on node1 rm -r /var/lib/etcd/many

	on node1 'fsfreeze -f /var/lib/etcd; systemd-run --on-active=90 fsfreeze -u /var/lib/etcd; ! etcdctl put hangs 1'
	shows 1 'no request'
	on node1 fsfreeze -u /var/lib/etcd
	shows 0

	stop node1
	on node1 'mount -o remount,ro /var/lib/etcd; ! systemctl start etcd'
	shows 1 'is read-only'
	on node1 'mount -o remount,rw /var/lib/etcd; chown root /var/lib/etcd/default/member/snap/db; ! systemctl start etcd'
	shows 1 'permission denied'
}

@test "an unknown variable and a second unit never mean that the data is lost" {
	etcd_up 1
	type_in 'quorate run etcd/backup'
	on node1 "systemctl disable --now etcd; systemctl set-environment BASE=/var/lib/etcd; mv $data /var/lib/etcd/own
		printf '%s\n' '[Service]' User=etcd 'ExecStart=/usr/bin/etcd --data-dir \${BASE}/own' '[Install]' \
			WantedBy=multi-user.target >/etc/systemd/system/kv.service; : >/etc/default/etcd; systemctl enable kv"
	shows 1 kv.service 'unit: kv'
	sed -i 's/system: etcd,/& with: { unit: kv },/' "$QUORATE_SITE"
	shows 1 data-dir data_dir
	says_not "$screen" etcd/restore
	sed -i 's|unit: kv|&, data_dir: /var/lib/etcd/own|' "$QUORATE_SITE"
	type_in 'quorate repair --yes --approve etcd/start'
	exits "$screen" 0
	[[ $(contents node1) = *first/20* ]]
}

@test "the log shows a rejected certificate, and the advice names a closed peer port" {
	use_tls
	etcd_up 3
	is_quiet
	on node1 '! curl -sk https://127.0.0.1:2379/version'
	shows 0 'rejected connection' certificate
	cut_peers node3
	until_ 30 has_no_leader node3
	shows 1 node3 'peer port'
}

@test "a closed peer port is blamed on its own node, and closed client ports are a warning" {
	etcd_up 3
	on node3 'iptables -A INPUT -i eth0 -p tcp --dport 2380 -j REJECT --reject-with tcp-reset'
	until_ 60 eval "type_in 'quorate diagnose' && names \"\$screen\" 'On node3, open the peer port'"
	says_not "$screen" 'Allow connections'
	heal_peers node3
	for node in node1 node2 node3; do on "$node" 'iptables -A INPUT -i eth0 -p tcp --dport 2379 -j DROP'; done
	until_ 30 shows 0 'client port of each other member'
	for node in node1 node2 node3; do heal_peers "$node"; done
}
