# shellcheck shell=bash disable=SC2154,SC2034
# Each commit waits for one replica. So even a lost machine excuses no lost commit.
# Source: https://www.postgresql.org/docs/15/warm-standby.html#SYNCHRONOUS-REPLICATION-MULTIPLE-STANDBYS
kind=supported
needs=replicas
group=topology
settings() { is_synchronous=yes loss_named=''; }
require_standby() {
	add_lines "$1" postgresql.conf "synchronous_standby_names = 'ANY 1 (node1, node2, node3)'"
	reload_server "$1"
}
configure() { for_members require_standby; }
customize() { [[ ! -e $work/site.yaml ]] || require_standby "$1"; }
verify() {
	local query="select application_name from pg_stat_replication where sync_state = 'quorum' order by 1"
	expect "$(list_replicas)" ask "$(find_primary)" "$query"
}
