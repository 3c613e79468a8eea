# shellcheck shell=bash disable=SC2154,SC2034
# shellcheck source=../postgresql/judge.sh
. "$here/postgresql/judge.sh"

has_no_leftover() {
	expect '' on "$1" "find /var/lib/postgresql /var/lib/pgsql /tmp /mnt/wal /ssd -name '*quorate-side*' 2>/dev/null; true"
}

judge_diagnosis() {
	[[ $1 = 'after the repair' ]] || return 0
	verdict 'no side copy is left' for_members has_no_leftover
	verdict 'the planner has statistics' expect 1 administer node1 "select count(*) from pg_stats where tablename = 'orders'" shop
	verdict 'the next dump works' take_dumps
	run_quorate test-restore run postgresql/test-restore --yes
	verdict 'it passes its test' has_status 0
}
