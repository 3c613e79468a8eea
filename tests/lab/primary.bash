# shellcheck shell=bash disable=SC2154,SC2016
# primary.bash: faults and journeys for the example sites with one primary. Load it after scenario, hosts, journey and crash.
#
# A test file sets `example` and `unit`, and defines these functions. They use the system's own client, never quorate.
#   install_server NODE    starts the primary on node1, or one of its replicas
#   role NODE              prints primary, replica (connected to a primary) or alone. Prints nothing if the server does not answer
#   source_of NODE         prints the address that a replica copies from
#   put NODE PREFIX        writes 100 entries
#   contents NODE          prints a digest of all entries
#   refuse_client NODE     lets the server refuse the login of quorate's reading

# shellcheck source=tests/lab/clusters.bash
. "$root/tests/lab/clusters.bash"

# cluster_up PROGRAM: gives the test a healthy cluster of three members, and the operator the example site.
cluster_up() {
	hosts_restore cluster_install "$1"
	new_desk
	until_ 30 led_by node1
}

cluster_install() {
	local node
	hosts_up 3 "$1"
	lab_need
	for node in $(hosts); do install_server "$node"; done
	copy_example
	until_ 30 led_by node1
	put node1 first
	until_ 10 all_have "$(contents node1)"
}

# The operator changes only the nodes, and shortens the confirmation. The journal is where crash.bash expects it.
copy_example() {
	local node
	export QUORATE_SITE=$QUORATE_LAB/site.yaml
	[[ ! -d $root/runbooks/examples/$example/runbooks ]] || cp -r "$root/runbooks/examples/$example/runbooks" "$QUORATE_LAB"
	for node in $(hosts); do echo "  $node: { $(site_node "$node"), groups: [$example] }"; done |
		sed -e '/^nodes:/r /dev/stdin' -e '/example\.org/d' -e '$a store: "sqlite:journal.db"' \
			-e 's/^    members: .*/&\n    confirm: 1s/' "$root/runbooks/examples/$example/site.yaml" >"$QUORATE_SITE"
	new_desk
}

# confirm_for DURATION: for a test that acts between the fence and the promotion.
confirm_for() { sed -i "s/confirm: 1s/confirm: $1/" "$QUORATE_SITE" && grep -q "confirm: $1" "$QUORATE_SITE"; }

# ---- the state of the cluster

roles() { for node in $(hosts); do role "$node" 2>/dev/null | grep . || echo down; done | xargs; }

# led_by PRIMARY [REPLICA...]: by default, all other hosts must be its replicas.
led_by() {
	local node
	same primary role "$1" || return
	for node in $(if (($# > 1)); then echo "${@:2}"; else hosts | grep -vx "$1"; fi); do
		same replica role "$node" && same "$(address_of "$1")" source_of "$node" || return
	done
}

# all_have CONTENTS [NODE...]
all_have() {
	local node
	[[ $1 ]] || return
	for node in $(if (($# > 1)); then echo "${@:2}"; else hosts; fi); do same "$1" contents "$node" || return; done
}

# works PRIMARY [REPLICA...]: the members have the entries in `kept`, and a new write reaches all of them. Updates `kept`.
works() {
	local members=("$@") before=$kept
	(($# > 1)) || members=()
	led_by "$@"
	until_ 10 all_have "$kept" "${members[@]}"
	put "$1" "after-$((++writes))"
	kept=$(contents "$1")
	[[ $kept != "$before" ]]
	until_ 10 all_have "$kept" "${members[@]}"
}

# survives_reboots PRIMARY: the roles and the data are the same after a restart of all hosts.
survives_reboots() {
	each "systemctl stop $unit"
	"$lab" kill node1 node2 node3
	"$lab" start node1 node2 node3
	until_ 30 led_by "$1"
	works "$1"
}

# ---- faults

# A stop before the kill would wake the server, which can then end cleanly.
crash() {
	local file=/run/systemd/system/${unit%.service}.service.d/zz-crash.conf
	on "$1" "systemctl show --property Restart $unit | grep -qx Restart=no ||
			{ printf '[Service]\nRestart=no\n' | install -D -m 644 /dev/stdin $file; systemctl daemon-reload; }
		systemctl kill -s KILL $unit; systemctl stop $unit
		[ ! -e $file ] || { rm $file; systemctl daemon-reload; }" || true
}

# The lab's kernel refuses connections to a host without power, but a real host is silent.
power_off() { "$lab" kill "$@" && "$lab" cut "$@"; }
power_on() { "$lab" start "$@" && "$lab" heal "$@"; }

# lose_primary process|host: node2 misses some writes, and the last writes reach no replica. Sets `kept` to the entries of node3,
# and `written` to those of node1.
lose_primary() {
	"$lab" sever node1 node2
	put node1 second
	kept=$(contents node1)
	until_ 10 all_have "$kept" node3
	"$lab" sever node1 node3
	put node1 lost
	written=$(contents node1)
	until_ 20 same 'primary alone alone' roles
	if [[ $1 = host ]]; then "$lab" kill node1; else crash node1; fi
	"$lab" heal node1 node2 node3
	[[ $1 != host ]] || "$lab" cut node1
	until_ 10 same 'down alone alone' roles
	[[ $(contents node2) != "$kept" ]]
}

# lose_primary_now: all replicas have all writes.
lose_primary_now() {
	kept=$(contents node1)
	crash node1
	until_ 10 same 'down alone alone' roles
}

# ---- the operator

# Types `quorate diagnose` and the plan that it suggests. Sets `proposed` to the arguments of the run that the plan suggests.
propose() {
	type_in 'quorate diagnose'
	exits "$screen" 1
	if [[ $(suggested) = *primary=node3* ]]; then
		type_in "$(suggested | grep -m 1 'primary=node3')" # of two primaries, the operator keeps the new one
	elif [[ ${1-} = start ]]; then
		type_in "$(suggested | grep -m 1 '^quorate plan [a-z]*/start ')"
	else
		type_in "$(suggested | grep -v '/start ' | grep -m 1 '^quorate plan')" # the operator does not want the old primary
	fi
	if suggested | grep -q -- --discard; then exits "$screen" 5; else exits "$screen" 0; fi
	read -ra proposed < <(suggested | sed -n 's/^quorate run //p')
	((${#proposed[@]}))
}

# repair RUNBOOK: diagnose must suggest this runbook first, and its run must succeed.
repair() {
	propose "$1"
	same "$example/$1" echo "${proposed[0]}"
	type_in "quorate run ${proposed[*]}"
	exits "$screen" 0
}

# repair_killed RUNBOOK: the same, with kill -9 at three moments.
repair_killed() {
	propose
	same "$example/$1" echo "${proposed[0]}"
	run_killed "${proposed[@]}"
	exits killed 0
}

is_healthy() { type_in 'quorate diagnose' && exits "$screen" 0; }

# refused RULE ROLES OPTION...: this rule of the cluster must refuse a failover, which must leave these roles.
refused() {
	type_in "quorate run $example/failover ${*:3}"
	exits "$screen" 4
	names "$screen" "$example.$1"
	same "$2" roles
}

# ---- journeys that are the same for all systems. REPAIR is `repair` or `repair_killed`.

# process_dies REPAIR
process_dies() {
	is_healthy
	lose_primary process
	refused behind 'down alone alone' --input new=node2 --input patience=0s
	kept=$written
	$1 failover
	[[ ${proposed[*]} != *--attest* ]]
	works node3 node2
	"$lab" kill node1
	"$lab" start node1
	on node1 systemctl is-system-running --wait || true
	same 'down replica primary' roles
	$1 rejoin
	works node3
	is_healthy
	survives_reboots node3
}

# A replica follows the old primary again, because both hosts were off during the failover.
two_hosts_return() {
	kept=$(contents node1)
	power_off node1 node2
	until_ 20 same alone role node3
	repair failover
	put node3 later
	kept=$(contents node3)
	power_on node1 node2
	until_ 30 same 'primary replica primary' roles
}

primary_refuses_login() {
	"$lab" sever node1 node2
	"$lab" sever node1 node3
	until_ 20 same 'primary alone alone' roles
	sed -i 's/deploy@node1/nobody@node1/' "$QUORATE_SITE"
	refused unknown_member 'primary alone alone' --attest node1
	sed -i 's/nobody@node1/deploy@node1/' "$QUORATE_SITE"
	refuse_client node1
	type_in 'quorate diagnose'
	exits "$screen" 1
	says_not "$screen" "$example/failover"
	refused unknown_member 'down alone alone' --attest node1
	same active on node1 systemctl is-active "$unit"
}

# Only the operator's machine has lost its way to the primary.
primary_is_hidden() {
	on node1 "iptables -A INPUT -s 10.99.$QUORATE_LAB_NET.254 -j DROP"
	refused old_leader 'primary replica replica' --attest node1
}

# The second operator has another journal, and wants to promote another replica.
two_operators() {
	confirm_for 10s
	lose_primary_now
	sed 's/journal\.db/second.db/' "$QUORATE_SITE" >"$QUORATE_LAB/second.yaml"
	quorate_start first run "$example/failover" --input new=node2 --yes
	once first 60 says first '^[0-9:]{8} .*fence'
	local pid
	pid=$(pgrep -P "$(<"$BATS_FILE_TMPDIR/first.pid")")
	kill -STOP "$pid"
	SITE=$QUORATE_LAB/second.yaml quorate_as second run "$example/failover" --input new=node3 --yes
	kill -CONT "$pid"
	exits second 8
	quorate_end first
	exits first 0
	works node2 node3
}

# The operator has attested the host, but it boots while quorate confirms the loss.
primary_returns_early() {
	confirm_for 60s
	kept=$(contents node1)
	on node1 "systemctl stop $unit"
	power_off node1
	until_ 20 same 'down alone alone' roles
	quorate_start early run "$example/failover" --attest node1 --yes
	once early 90 says early '^[0-9:]{8} .*no leader'
	power_on node1
	quorate_end early
	exits early 4
	# The replicas can reach node1 before quorate does.
	says early "refused.*(node1|$example.old_leader)"
	until_ 30 led_by node1
	works node1
}
