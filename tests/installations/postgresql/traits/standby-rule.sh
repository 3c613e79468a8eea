# shellcheck shell=bash disable=SC2154,SC2034
# The replicas lack the rule for replication. On Debian, pg_basebackup does not copy pg_hba.conf.
# Source: https://www.postgresql.org/docs/15/warm-standby.html#STREAMING-REPLICATION-AUTHENTICATION
kind=faulty
needs=replicas
group=access
named='node3.*pg_hba\.conf'
spoil() {
	local node
	for node in "${leaves[@]}"; do
		on "$node" "sed -i 's/^host replication $replicator /#later &/' $config/pg_hba.conf"
		reload_server "$node"
	done
}
remedy() {
	for_members apply_printed pg_hba.conf "host replication $replicator "
	for_members reload_server
}
