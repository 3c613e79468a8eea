# shellcheck shell=bash disable=SC2154,SC2034
# The archiver fails, because it may not write to its folder.
# Source: https://www.postgresql.org/docs/15/continuous-archiving.html#BACKUP-ARCHIVING-WAL
kind=faulty
needs=own-archive
group=helper
named='archiver.*node1|node1.*archiv'
settings() {
	is_archive_local=yes
	server_settings+=('archive_mode = on' "archive_command = 'test ! -f /var/wal/%f && cp %p /var/wal/%f'")
}
prepare() { on "$1" install -d -o postgres /var/wal; }
# A new WAL file also ends the pause of an archiver that has failed.
# pg_switch_wal does nothing at the beginning of a file, so a commit comes first.
switch_wal() {
	local call
	for call in 'txid_current()' 'pg_switch_wal()'; do
		! is_running "$1" || administer "$1" "select $call where not pg_is_in_recovery()" || return
	done
}
spoil() {
	on node1 chown root /var/wal
	switch_wal node1
	within 10 expect t administer node1 'select failed_count > 0 from pg_stat_archiver'
}
has_archived() { on "$1" "! ls $data/pg_wal/archive_status/*.ready"; }
remedy() {
	for_members on 'chown postgres /var/wal'
	for_members switch_wal
	! is_running node1 || within 70 has_archived node1
}
# Each member has the part of the archive from its time as the primary.
list_archive() { for_members on 'ls /var/wal'; }
copy_part() { on "$1" 'tar -C /var/wal -c .' | tar -C "$2" -x; }
copy_archive() { for_members copy_part "$1"; }
verify() { archive_works list_archive && backup_restores copy_archive; }
