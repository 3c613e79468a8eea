# shellcheck shell=bash disable=SC2154,SC2034
# The only server loses its data, its WAL and its tablespaces. Its settings stay.
follows_screens=yes
is_single=yes
cause_fault() {
	pass_night
	crash_server node1
	on node1 "systemctl stop $unit; find $data/pg_wal/ $data/pg_tblspc/*/ $data -mindepth 1 ! -name '*.conf' -delete; true"
	repair_by_restore
}
