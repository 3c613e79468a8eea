# shellcheck shell=bash disable=SC2154,SC2034
# The primary was started with pg_ctl, so systemd believes that it is stopped.
# Source: https://www.postgresql.org/docs/15/server-start.html
kind=faulty
needs=replicas
named='node1[^.]*(systemd|by hand)|(systemd|by hand)[^.]*node1'
spoil() {
	on node1 "systemctl stop $unit"
	as_postgres node1 "$bin/pg_ctl start -D $data -l /var/log/postgresql/by-hand.log -o '-c config_file=$config/postgresql.conf'"
	within 20 has_senders
}
has_senders() {
	expect t administer node1 "select count(*) >= ${#leaves[@]} from pg_stat_replication where usename = '$replicator'"
}
remedy() {
	[[ ${off[*]} != node1 ]] && is_running node1 && ! on node1 "systemctl is-active $unit" || return 0
	as_postgres node1 "$bin/pg_ctl stop -D $data"
	on node1 "systemctl start $unit"
	[[ -e $records/repair.out ]] || within 20 has_senders
}
