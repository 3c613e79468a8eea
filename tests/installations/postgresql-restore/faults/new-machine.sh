# shellcheck shell=bash disable=SC2154,SC2034
# The only server is lost. Its replacement has the packages, the backup tool and an empty database, as RESTORE.md describes.
follows_screens=yes
is_single=yes

install_packages() {
	harden_machine node1
	run_hook prepare node1
	share_ssh_key node1
	install_tool node1
	install_programs node1
	create_instance node1
	return_backups node1
	((version >= 15)) || add_lines node1 postgresql.conf "unix_socket_directories = '/var/run/postgresql, /tmp'"
	on node1 "systemctl daemon-reload; systemctl start $unit"
	administer node1 'create user shop; create database shop owner shop'
}

# Debian's settings are in no backup. The run must say so, and the operator then takes them from the site's own files.
configure_again() {
	verdict 'the run names the missing settings' has_text "archive_mode = on.*$config/pg_hba.conf" "$screen"
	on node1 "tar -C $config -x" <"$work/settings.tar"
	[[ $tool = plain ]] || add_lines node1 postgresql.conf "$(grep -oE "archive_command = '.*'" "$screen" | tail -n 1)"
	restart_server node1
}

cause_fault() {
	age_installation
	loss_from=$(now) loss_named='any commits that the archive lacks'
	within 60 archive_works list_archive
	[[ $config = "$data" ]] || on node1 "tar -C $config -c ." >"$work/settings.tar"
	"$lab" kill node1
	"$lab" wipe node1
	"$lab" start node1
	install_packages
	[[ $config = "$data" ]] || restore_status=11
	repair_by_restore
	[[ $config = "$data" ]] || configure_again
}
