# shellcheck shell=bash disable=SC2154,SC2034
# One tablespace is newer than the backup, so its replay uses production's path. Another one is newer than the target.
# Source: https://www.postgresql.org/docs/15/continuous-archiving.html#CONTINUOUS-ARCHIVING-CAVEATS
prepare() { on "$1" 'install -d /nvme && install -d -o postgres -g postgres -m 700 /nvme/new /nvme/late'; }
add_tablespace() {
	administer "$(find_primary)" "create tablespace $1 owner shop location '/nvme/$1'"
	ask "$(find_primary)" "create table $1_invoices tablespace $1 as select generate_series(1, 100) as id"
}
after_backup() { add_tablespace new; }
after_target() { add_tablespace late; }
has_new_tablespace() {
	expect '5050|/nvme/new' ask "$1" "select (select sum(id) from new_invoices), pg_tablespace_location(oid) from pg_tablespace
		where spcname in ('new', 'late')"
}
verify() { for_members has_new_tablespace; }
