# shellcheck shell=bash disable=SC2154,SC2034
# The only server is lost. Its replacement has the packages, an empty database, and copies of the dumps and of the settings.
follows_screens=yes
is_single=yes
cause_fault() {
	pass_night
	on node1 "cd /; tar -c $dump_folder $config/*.conf" >"$work/copies.tar"
	replace_machines node1
	install_job
	on node1 'tar -C / -xm' <"$work/copies.tar"
	on node1 "systemctl start $unit"
	repair_by_restore
}
