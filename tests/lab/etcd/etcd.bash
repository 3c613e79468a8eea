# shellcheck shell=bash disable=SC2154,SC2016
# etcd.bash: a real etcd for the system runbooks/etcd. Load it after scenario, hosts, journey and crash.
# The functions read the state of the cluster with etcdctl, never with quorate.
#
# QUORATE_LAB_PRODUCTS=etcd-3.5 selects the newest 3.5 of tests/etcd/servers. The default is the machine's own etcd.

# shellcheck source=tests/lab/clusters.bash
. "$root/tests/lab/clusters.bash"

data=/var/lib/etcd/default

# Call this in setup_file().
etcd_prepare() {
	local wanted=${QUORATE_LAB_PRODUCTS-}
	export ETCD_PROGRAMS='' QUORATE_LAB_PRODUCTS=docker
	if [[ $wanted = etcd-* ]]; then
		"$root/tests/etcd/servers" prepare
		ETCD_PROGRAMS=$("$root/tests/etcd/servers" list | sort -V | grep "^${wanted#etcd-}" | tail -n 1 | cut -d ' ' -f 2)
		[[ $ETCD_PROGRAMS ]] || { export WHY_NOT="tests/etcd/servers has no $wanted"; return; }
		ETCD_PROGRAMS=${ETCD_PROGRAMS%/*}
	fi
	lab_claim "$QUORATE"
}

# etcd_up COUNT [SETTING...]: gives the test a healthy cluster with 20 keys, and the operator a site.
# Only three members without settings start from saved disks. Each other cluster deletes these disks, so put its test last.
etcd_up() {
	lab_need
	if [[ $* = 3 && -z ${scheme-} ]]; then hosts_restore etcd_start 3; else etcd_start "$@"; fi
	lab_need
	until_ 30 ctl node1 endpoint health --cluster
	new_desk
}

# Installs a new cluster. setup_file() can call this.
etcd_start() {
	local node members=
	hosts_up "$1" etcd etcdctl iptables
	[[ -z ${WHY_NOT-} ]] || return 0
	for node in $(hosts); do members+=,$node=$(peer_of "$node"); done
	for node in $(hosts); do etcd_install "$node" "ETCD_INITIAL_CLUSTER=${members#,}" "${@:2}"; done
	each 'systemctl enable --quiet --now --no-block etcd'
	write_site
	until_ 30 ctl node1 endpoint health --cluster
	put node1 first 20
}

# Call this before etcd_up. Both ports then need a client certificate. One certificate serves all members and clients.
use_tls() {
	scheme=https
	client_env='ETCDCTL_ENDPOINTS=https://127.0.0.1:2379 ETCDCTL_CACERT=/etc/etcd/ca.pem'
	client_env+=' ETCDCTL_CERT=/etc/etcd/client.pem ETCDCTL_KEY=/etc/etcd/client-key.pem'
	mkdir -p "$BATS_FILE_TMPDIR/etcd"
	(
		cd "$BATS_FILE_TMPDIR/etcd" || exit
		openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout client-key.pem -out client.pem -days 2 \
			-subj /O=lab -addext "subjectAltName=IP:127.0.0.1$(seq -f ",IP:10.99.$QUORATE_LAB_NET.%g" -s '' 5)" 2>/dev/null
		cp client.pem ca.pem
	)
}

install_tls() {
	local port
	tar -C "$BATS_FILE_TMPDIR" -c etcd | on "$1" 'tar -C /etc -x; chown -R etcd /etc/etcd'
	for port in ETCD ETCD_PEER; do
		printf "${port}_%s\n" CERT_FILE=/etc/etcd/client.pem KEY_FILE=/etc/etcd/client-key.pem \
			TRUSTED_CA_FILE=/etc/etcd/ca.pem CLIENT_CERT_AUTH=true
	done | on "$1" 'cat >>/etc/default/etcd'
}

peer_of() { echo "${scheme:-http}://$(address_of "$1"):2380"; }

# etcd_install NODE SETTING...: configures a member as most guides do, with the state `new`.
etcd_install() {
	local program client
	client=${scheme:-http}://$(address_of "$1"):2379
	[[ $ETCD_PROGRAMS != /?*/[0-9]* ]] || for program in etcd etcdctl etcdutl; do
		printf '#!/bin/sh\nexec %s "$@"\n' "$ETCD_PROGRAMS/$program" | on "$1" install /dev/stdin "/usr/bin/$program"
	done
	printf '%s\n' "ETCD_LISTEN_PEER_URLS=$(peer_of "$1")" "ETCD_INITIAL_ADVERTISE_PEER_URLS=\"$(peer_of "$1")\"" \
		"ETCD_LISTEN_CLIENT_URLS=$client,${scheme:-http}://127.0.0.1:2379" "ETCD_ADVERTISE_CLIENT_URLS=$client" \
		ETCD_INITIAL_CLUSTER_STATE=new "${@:2}" | on "$1" 'cat >>/etc/default/etcd'
	[[ -z ${scheme-} ]] || install_tls "$1"
}

# The site has a short confirmation, and no settings of the system. The journal is where crash.bash expects it.
write_site() {
	export QUORATE_SITE=$QUORATE_LAB/site.yaml
	echo 'clusters: { etcd: { system: etcd, confirm: 1s, members: "${{ site.groups.hosts }}" } }' >>"$QUORATE_SITE"
}

# ---- the cluster, as etcdctl sees it

ctl() { on "$1" "${client_env-}" etcdctl "${@:2}"; }
status_field() { ctl "$1" endpoint status -w fields | sed -n "s/^\"$2\" : //p"; }
leader() {
	local node
	for node in "$@"; do [[ $(status_field "$node" MemberID) != "$(status_field "$node" Leader)" ]] || echo "$node"; done
}

# put NODE PREFIX COUNT: writes keys in one transaction.
put() { { echo; seq -f "put $2/%g value" "$3"; printf '\n\n'; } | ctl "$1" txn >/dev/null; }

# Prints the member's own copy of all keys and values.
contents() { ctl "$1" get "''" --prefix --consistency s; }
has_no_leader() { ctl "$1" endpoint status | grep -q 'no leader'; }
unit_is() { same "$2" on "$1" systemctl is-active etcd; }

# agree NODE...: succeeds if exactly these members are voters, and they have one leader, one member list and one hash.
agree() {
	local node
	same 1 count leader "$@" || return
	same "$(printf 'started %s false\n' "$@")" eval "ctl $1 member list | awk -F ', ' '{ print \$2, \$3, \$6 }' | sort" || return
	for node; do
		same "$(ctl "$1" member list | sort)" eval "ctl $node member list | sort" || return
		same "$(ctl "$1" endpoint hashkv | cut -d , -f 2 | grep '[0-9]' || echo 'no hash')" \
			eval "ctl $node endpoint hashkv | cut -d , -f 2" || return
	done
}

# repaired CONTENTS NODE...: the members agree, have these keys, accept a write, and cannot form another cluster.
repaired() {
	local node wanted=$1
	shift
	agree "$@"
	for node; do
		same "$wanted" contents "$node"
		ctl "$node" lease grant 5
		same enabled on "$node" systemctl is-enabled etcd
	done
}

# survives_reboots CONTENTS NODE...: cuts the power of all hosts. With FULL=1, first that of each host in turn.
survives_reboots() {
	local node nodes=("${@:2}")
	for node in ${FULL:+"${nodes[@]}"} "${nodes[*]}"; do
		# shellcheck disable=SC2086
		"$lab" kill $node && "$lab" start $node
		until_ 30 agree "${nodes[@]}"
	done
	repaired "$@"
}

# kept_old_data NODE...: each node has a folder with its old database, and no drop-in.
kept_old_data() {
	local node
	for node; do
		on "$node" "ls $data/member.before-*/snap/db"
		same '' on "$node" systemctl show --property DropInPaths --value etcd
	done
}

# ---- faults

stop() {
	local node
	for node; do on "$node" systemctl stop etcd; done
}

lose_data() {
	local node
	stop "$@"
	for node; do on "$node" rm -r "$data"; done
}

# cut_peers NODE: drops the traffic between the peer ports of this member and of the others.
cut_peers() { on "$1" 'for end in d s; do iptables -A INPUT -p tcp --${end}port 2380 -j DROP; done'; }
heal_peers() { on "$1" iptables -F; }

# fill NODE: overwrites a large value until etcd raises the alarm NOSPACE.
fill() {
	while head -c 400000 /dev/zero | tr '\0' x | ctl "$1" put filler; do :; done >/dev/null 2>&1
	ctl "$1" del filler
	ctl "$1" alarm list | grep NOSPACE
}

# ---- the operator

diagnose() {
	type_in 'quorate diagnose'
	exits "$screen" "$1"
}

# A warning above the advice for the fault can suggest a backup.
repair_command='^quorate (run|plan etcd/[^b])'
plan_repair() { type_in "$(suggested | grep -m 1 -E "$repair_command")"; }

# repair RUNBOOK [STATUS]: follows the commands from the diagnosis on. The last one must run RUNBOOK.
# Then diagnose has STATUS or 0.
repair() {
	diagnose 1
	plan_repair
	exits "$screen" 0
	follow '^quorate run'
	same "$1" last_runbook
	diagnose "${2:-0}"
}
last_runbook() { newest | head -n 1 | jq -r .runbook; }

# repair_killed RUNBOOK: like repair, but kills the suggested run three times.
repair_killed() {
	local words
	diagnose 1
	plan_repair
	exits "$screen" 0
	read -ra words < <(suggested | grep "^quorate run $1")
	run_killed "${words[@]:2}"
	exits killed 0
	diagnose 0
}

# changes_nothing STATUS COMMAND: the command must end with this status, and must not stop or restart a member.
changes_nothing() {
	local before
	before=$(units)
	type_in "$2"
	exits "$screen" "$1"
	same "$before" units
}
units() { each 'systemctl show --value -p InvocationID -p UnitFileState -p ActiveState etcd'; }

# needs_discard NODE OPTION...: a recovery with these options must ask for the longer log of this member.
needs_discard() {
	type_in "quorate plan etcd/recover ${*:2}"
	exits "$screen" 5
	names "$screen" "--discard $1" "log of $1"
}
