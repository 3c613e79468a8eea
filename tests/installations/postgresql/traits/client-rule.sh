# shellcheck shell=bash disable=SC2154,SC2034
# Only the primary has got the application's rule.
# Source: https://www.postgresql.org/docs/15/auth-pg-hba-conf.html
kind=faulty
needs=replicas
named='node[23].* refuse clients.* shop shop '
spoil() {
	local node
	for node in node2 node3; do
		on $node "sed -i 's/^host shop /#forgotten &/' $config/pg_hba.conf"
		reload_server $node
	done
}
remedy() {
	for_members apply_printed pg_hba.conf 'host shop '
	for_members reload_server
}
