# shellcheck shell=bash disable=SC2154,SC2034
# Debian's redis-server with an append-only file. node1 is the primary. The traits change these variables in `settings`.

has_fences=yes
machine_count=3 writable=(node1 node2 node3)
write_pause=0.2
nightly=('run redis/backup --yes --input folder=nightly-backups')
product=redis unit=redis-server config=/etc/redis/redis.conf data=/var/lib/redis port=6379
role_file='' with='' password='' has_log=yes client_options=()
# Short timeouts keep a trial cheap. With `always`, a power cut keeps each acknowledged write on the disk.
options=('protected-mode no' 'appendonly yes' 'appendfsync always' 'repl-timeout 6' 'repl-ping-replica-period 1'
	'repl-diskless-sync-delay 0')

name_of() { address "$1"; }

# add_lines NODE FILE LINE...
add_lines() { printf '%s\n' "${@:3}" | on "$1" "cat >>$2"; }

# ask NODE ARGUMENT...: the client on another machine.
ask() {
	timeout "${client_timeout:-10}" redis-cli -h "$(address "$1")" -p "$port" ${password:+--no-auth-warning -a "$password"} \
		"${client_options[@]}" "${@:2}" </dev/null
}

# set_option NODE NAME VALUE: changes the file, and the server if it runs. CONFIG can have been renamed.
set_option() {
	[[ " ${off[*]} " != *" $1 "* ]] || return 0
	add_lines "$1" "$config" "$2 $3"
	# The server can listen only on its own machine.
	ask "$1" "${config_command:-config}" set "$2" "$3" ||
		timeout 10 nsenter --net="/run/netns/qlab$QUORATE_LAB_NET-$1" redis-cli -p "$port" \
			${password:+--no-auth-warning -a "$password"} "${client_options[@]}" "${config_command:-config}" set "$2" "$3" \
			</dev/null || true
}

crash() { on "$1" sh -s "$unit" <"$here/../lab/redis/crash.sh" || true; }

has_no_link() { ! ask "$1" info replication | grep master_link_status:up; }
await_loss() { within 30 has_no_link "$1"; }

# A new volume restarts its machine and hides the old files, so it comes before the traits.
install_machine() {
	[[ -z ${volume-} ]] || "$lab" volume "$1" "$volume" 10
	[[ -z ${has_data_volume-} ]] || "$lab" volume "$1" "$data" 40
	run_hook prepare "$1"
	on "$1" "chown $product: $data"
	install_server "$1"
}

# The hook `adjust NODE` runs when the files are complete, before the first start.
install_server() {
	add_lines "$1" "$config" "port $port" "bind 127.0.0.1 $(address "$1")" "${options[@]}"
	[[ $1 = node1 ]] || add_lines "$1" "${role_file:-$config}" "replicaof $(name_of node1) $port"
	echo 'user seed_reports on >secret ~seed:* +get' | on "$1" "cat >>\$(ls /etc/users.acl 2>/dev/null || echo $config)"
	run_hook adjust "$1"
	on "$1" "systemctl daemon-reload && systemctl enable --quiet --now $unit"
}

count_links() { local node; for node in node2 node3; do ask "$node" info replication; done | grep -c master_link_status:up; }
create_cluster() { within 60 expect 2 count_links; }

create_data() {
	within 10 expect OK ask node1 mset customer:1 Ada customer:2 Grace
	expect 3 ask node1 -n 3 rpush orders a b c
	within 30 members_work
}

create_site() {
	local node
	{
		printf '%s\n' 'site: shop' 'nodes:'
		for node in "${machines[@]}"; do echo "  $node: { ssh: deploy@$node, address: $(name_of "$node") }"; done
		echo "clusters: { cache: { system: redis, members: [node1, node2, node3], confirm: 1s${with:+, with: { $with \}} } }"
	} >"$work/site.yaml"
}

open_cluster() { :; }

describe_cluster() {
	local node
	for node in $(list_running); do
		echo "--- $node"
		ask "$node" info replication keyspace
		on "$node" "ls -lR $data; tail -n 20 $config /var/log/$product/*.log; journalctl -u $unit -o cat -n 10"
	done
}
