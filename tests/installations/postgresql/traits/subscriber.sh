# shellcheck shell=bash disable=SC2154,SC2034
# Another server subscribes to a table. Only the primary has its slot. The site accepts this risk for a failover, but
# maintenance must keep the slot, so a switchover must be refused.
# Source: https://www.postgresql.org/docs/15/logical-replication-quick-setup.html
kind=faulty
needs=own-archive
named='logical slot reports'
remedy() { accepted+=(--accept-risk subscribers); }
group=helper
settings() {
	machine_count=4
	server_settings+=('wal_level = logical')
	[[ $fault != switchover ]] || final_status=4
}
prepare() {
	! is_member "$1" || return 0
	install_programs "$1"
	# The psql of conda-forge looks for the socket in /tmp.
	on "$1" "cd / && pg_createcluster --port $port -o unix_socket_directories=/var/run/postgresql,/tmp $version reports \
		-- --no-sync >/dev/null && systemctl daemon-reload &&
		systemctl enable --quiet postgresql && systemctl start postgresql@$version-reports"
}
configure() {
	local login
	login="host=$(address node1),$(address node2),$(address node3) port=$port target_session_attrs=read-write connect_timeout=2"
	administer node1 'alter user shop replication; create publication reports for table keys' shop
	administer "$helper" "create table keys (key text primary key);
		create subscription reports connection '$login user=shop password=Cl1ent dbname=shop' publication reports"
}
verify() {
	local key
	! is_loss_named 'logical( replication)? slot' || return 0
	key=report-$(now)
	write_key "$(find_primary)" "$key" '' &&
		within 15 expect "$key" administer "$helper" "select key from keys where key = '$key'"
}
