# shellcheck shell=bash disable=SC2154,SC2034
# The primary's files are damaged, and its disk has no room for a side copy. Its pg_wal stays, so no commit may be lost.
follows_screens=yes
# With checksums, a vacuum would write as much WAL again.
more_data="create table padding with (autovacuum_enabled = false) as select repeat('x', 1000) from generate_series(1, 40000)"
prepare_fault() {
	is_member "$1" || return 0
	add_volume "$1" "${data%/*}" 400
	on "$1" chown postgres: "${data%/*}"
}
cause_fault() {
	age_installation
	within 60 archive_works list_archive
	wipe_replicas
	await_writes 2
	crash_server "$primary"
	on "$primary" "systemctl stop $unit; dd if=/dev/urandom of=$data/global/pg_control bs=512 count=1 conv=notrunc
		fallocate -l \$((\$(df -m --output=avail $data | tail -n 1) - 55))M ${data%/*}/other-files"
	repair_by_restore
	on "$primary" rm "${data%/*}/other-files" # the judge's restore test needs room for a side copy
	verdict 'the plan names the deletion' has_text 'only copy of the old tables' "$records/repair-offer.out"
	verdict 'no path counts as a secret' has_text "old settings stay in $data" "$records"/repair*.out
}
