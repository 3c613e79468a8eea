# shellcheck shell=bash disable=SC2154,SC2034
# Debian's etcd under systemd, with three members. In `settings`, the traits change these variables and functions.

has_fences=yes
machine_count=3 writable=(node1 node2 node3)
unit=etcd program=/usr/bin/etcd data=/var/lib/etcd/default log_folder='' api=3
scheme=http client_port=2379 peer_port=2380
# The state `new` stays, as in most guides, so that each repair meets it.
accepted=(--accept-risk cluster-state)
nightly=('run etcd/backup --yes --input folder=nightly-backups')
more_options=() client_variables=() site_settings=()

host_of() { address "$1"; }
peer_of() { echo "$scheme://$(host_of "$1"):$peer_port"; }
advertised_of() { peer_of "$1"; }
listener_of() { echo "$scheme://$(address "$1"):$peer_port"; }

# list_options NODE: prints NAME=VALUE for each option.
list_options() {
	local node members='' client
	client=$scheme://$(address "$1"):$client_port
	for node in "${machines[@]}"; do members+=,kv-$node=$(peer_of "$node"); done
	printf '%s\n' "name=kv-$1" "data-dir=$data" "listen-peer-urls=$(listener_of "$1")" \
		"initial-advertise-peer-urls=$(advertised_of "$1")" "listen-client-urls=$client,$scheme://127.0.0.1:$client_port" \
		"advertise-client-urls=$client" "initial-cluster=${members#,}" initial-cluster-state=new initial-cluster-token=shop \
		"${more_options[@]}"
}

list_variables() { list_options "$1" | sed -E 'h; s/=.*//; y/-/_/; s/.*/ETCD_\U&/; G; s/\n[^=]*=(.*)/="\1"/'; }
write_options() { list_variables "$1" | put "$1" /etc/default/etcd; }

# write_unit NODE LINE...: a unit of the user, with these lines under [Service].
write_unit() {
	printf '%s\n' '[Service]' Type=notify "${@:2}" '[Install]' WantedBy=multi-user.target |
		put "$1" "/etc/systemd/system/$unit.service"
}

# The user's files, which no run may change.
hash_settings() {
	on "$1" "cat /etc/default/etcd /etc/etcd.env /etc/etcd/* /etc/systemd/system/$unit.service 2>/dev/null | sha256sum"
}

install_server() {
	on "$1" "install -d -m 700 -o etcd -g etcd $data"
	write_options "$1"
	printf '%s\n' '#!/bin/sh' "PATH=\$PATH:/opt/client ETCDCTL_ENDPOINTS=$scheme://127.0.0.1:$client_port" \
		"export ETCDCTL_ENDPOINTS ${client_variables[*]}" 'exec etcdctl "$@"' | on "$1" install /dev/stdin /usr/local/bin/kv
	on "$1" systemctl daemon-reload
	hash_settings "$1" >"$work/$1.settings"
}

kv() { on "$1" kv "${@:2}"; }
start_server() { on "$1" "systemctl enable --quiet --now --no-block $unit"; }

create_cluster() {
	local node
	on_each start_server "${machines[@]}"
	for node in "${machines[@]}"; do within 60 kv "$node" get health; done
}

create_data() { store_key node1 /shop/orders 42; }

create_site() {
	local node settings
	printf -v settings '%s, ' "${site_settings[@]}" 'backups: backups'
	{
		printf '%s\n' 'site: shop' nodes:
		for node in "${machines[@]}"; do echo "  $node: { ssh: deploy@$node, address: $(address "$node") }"; done
		echo "clusters: { kv: { system: etcd, members: [node1, node2, node3], confirm: 2s, with: { ${settings%, } } } }"
	} >"$work/site.yaml"
}

use_site() { create_backup; }

create_backup() {
	backup_time=$(now)
	run_quorate backup run etcd/backup --yes
	has_status 0
}

open_cluster() { :; }

find_leader() {
	local node
	for node in "${machines[@]}"; do
		! kv "$node" endpoint status | grep -q 'B, true, ' || echo "$node"
	done | grep .
}

# stop_server NODE: etcd crashes, and stays stopped.
stop_server() {
	touch "$work/$1.stopped"
	on "$1" "systemctl kill -s KILL $unit; systemctl stop $unit"
}

# lose_data NODE: the same, and its folders are empty afterwards.
lose_data() { stop_server "$1" && on "$1" "rm -rf $data/member $log_folder"; }

describe_cluster() {
	local node
	for node in $(list_running); do
		echo "--- $node"
		on "$node" "kv member list; systemctl cat $unit; ls -l $data; journalctl -u $unit -o cat -n 40"
	done
}
