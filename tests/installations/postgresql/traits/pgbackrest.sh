# shellcheck shell=bash disable=SC2154,SC2034
# pgBackRest archives the WAL on a repository host. Debian's pgBackRest does not know the servers of newer releases.
# Source: https://pgbackrest.org/user-guide.html#repo-host
kind=supported
needs=own-archive
group=helper
needs_version=own
settings() {
	machine_count=4
	server_settings+=('archive_mode = on' "archive_command = 'pgbackrest --stanza=shop archive-push %p'")
	server_settings+=("restore_command = 'pgbackrest --stanza=shop archive-get %f \"%p\"'")
}
print_repository() {
	local n
	echo '[shop]'
	for n in 1 2 3; do printf '%s\n' "pg$n-host=$(address "node$n")" "pg$n-path=$data" "pg$n-port=$port"; done
}
prepare() {
	share_ssh_key "$1"
	{
		printf '%s\n' '[global]' compress-type=gz compress-level=1
		if is_member "$1"; then
			printf '%s\n' "repo1-host=$(address "$helper")" repo1-host-user=postgres '[shop]' "pg1-path=$data"
		else
			print_repository
		fi
	} | put "$1" /etc/pgbackrest.conf
}
# The archiver has failed until now. A new WAL file ends its pause.
configure() {
	as_postgres "$helper" 'pgbackrest --stanza=shop stanza-create'
	within 60 archive_works list_archive
}
list_archive() { on "$helper" "find /var/lib/pgbackrest/archive -type f -printf '%f\n'"; }
# The name of a WAL file ends with its checksum. A history file is not compressed.
copy_archive() {
	local file name
	on "$helper" 'tar -C /var/lib/pgbackrest/archive -c .' |
		tar -C "$1" -x --transform 's,.*/,,' --wildcards '*/0000????[.0]*' || return
	for file in "$1"/*-*.gz; do
		name=${file##*/}
		gzip -dc "$file" >"$1/${name%%-*}" && rm "$file" || return
	done
}
verify() { archive_works list_archive && backup_restores copy_archive; }
