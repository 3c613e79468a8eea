# shellcheck shell=bash disable=SC2154,SC2034
# The primary copies its WAL to another machine, and the replicas can read it there.
# Source: https://www.postgresql.org/docs/15/continuous-archiving.html#BACKUP-ARCHIVING-WAL
kind=supported
needs=own-archive
group=helper
settings() {
	local login
	machine_count=4
	login="ssh $(address "$helper")"
	# A standby shuts down after a status above 125, which ssh gives while the machine reboots.
	server_settings+=('archive_mode = on' "restore_command = '$login cat wal/%f >%p || exit 1'")
	server_settings+=("archive_command = '$login \"test ! -f wal/%f && cat >new.%f && mv new.%f wal/%f\" <%p'")
}
prepare() {
	share_ssh_key "$1"
	is_member "$1" || as_postgres "$1" 'mkdir ~/wal'
}
list_archive() { as_postgres "$helper" 'ls ~/wal'; }
copy_archive() { as_postgres "$helper" 'tar -C ~/wal -c .' | tar -C "$1" -x; }
verify() { archive_works list_archive && backup_restores copy_archive; }
