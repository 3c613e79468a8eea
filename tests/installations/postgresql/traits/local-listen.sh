# shellcheck shell=bash disable=SC2154,SC2034
# The replicas still listen only on localhost, which is the package's default.
# Source: https://www.postgresql.org/docs/15/runtime-config-connection.html#GUC-LISTEN-ADDRESSES
kind=faulty
needs=replicas
group='access restart'
named='node3.*listen_addresses'
is_streaming() { expect streaming administer "$1" 'select status from pg_stat_wal_receiver'; }
spoil() {
	local node
	for node in "${leaves[@]}"; do
		add_lines "$node" postgresql.conf "listen_addresses = 'localhost' # default"
		restart_server "$node"
		within 20 is_streaming "$node"
	done
}
open_server() {
	on "$1" "grep -q \"'localhost' # default\" $config/postgresql.conf" || return 0
	apply_printed "$1" postgresql.conf 'listen_addresses = ' || return
	is_running "$1" || return 0
	restart_server "$1"
	within 10 is_streaming "$1" || true # the member can be the primary, or alone
}
remedy() { for_members open_server; }
