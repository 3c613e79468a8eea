#!/bin/sh
# Prints what only this primary has, so that a switchover would lose it, with one line for each thing.
# A line of JSON follows for each receiver of WAL that would delay a stop.
# The last line is the number of WAL files that wait for an archiver that is stuck or too slow.
# The input names the slots of the members, which the runbooks create again, and those that the new primary has.
set -e
. ./lib/session.sh # include
export PGDATABASE=postgres

# check --live also asks the replica that a restart will promote. A replica has nothing that only a primary has.
if [ -e "$PGDATA/standby.signal" ]; then echo 0; exit; fi

# An inactive physical slot usually belongs to a member that is down, and diagnose reports it.
read -r members || true
query -v members="$members" <<'SQL'
select format('the %s slot %s', slot_type, slot_name) from pg_replication_slots
  where not temporary and (slot_type = 'logical' or active) and slot_name <> all (string_to_array(:'members', ' '))
  order by 1
SQL

# A replica has each unlogged table without its rows. Only such a table has a file NUMBER_init, so most databases need no login.
files=$(find -L "$PGDATA/base" "$PGDATA/pg_tblspc" -ignore_readdir_race -name lost+found -prune -o -name '*_init' -printf '%h\n')
for oid in $([ -z "$files" ] || printf '%s\n' "$files" | sed 's,.*/,,' | sort -u); do
  name=$(query -c "select datname from pg_database where oid::text = '$oid'")
  [ "$name" ] || continue
  (export PGDATABASE="$name"; query -c "
    select format('the rows of the unlogged table %I.%s', current_database(), oid::regclass) from pg_class
    where relpersistence = 'u' and relkind = 'r' and (pg_stat_file(pg_relation_filepath(oid), true)).size > 0
    order by 1") || printf '%s\n' "the rows of unlogged tables in the database $name"
done

# A stop waits for the WAL that exists now, so the receivers and the archiver get 15 s for it.
# Only a replica reports at once what it has written. For other receivers, the sent WAL counts.
waiting="from pg_ls_archive_statusdir() where name like '%.ready' and current_setting('archive_mode') <> 'off'"
ends=$(query -c "select pg_current_wal_flush_lsn(), max(name) $waiting")
position=${ends%|*} newest=${ends#*|}
list_slow_receivers() {
  query -v position="$position" <<'SQL'
select json_build_object('name', coalesce(slot_name, application_name), 'is_subscriber', slot_type = 'logical',
    'behind', pg_size_pretty(greatest(:'position' - least(sent_lsn, write_lsn), 0)))
  from pg_stat_replication left join pg_replication_slots on active_pid = pid
  where state in ('catchup', 'streaming')
    and (sent_lsn < :'position' or write_lsn < :'position' and replay_lsn is not null and slot_type is distinct from 'logical')
SQL
}
is_waiting() { [ "$newest" ] && [ -e "$PGDATA/pg_wal/archive_status/$newest" ]; }
read_clock
deadline=$((now + 15))
receivers=$(list_slow_receivers)
while { [ "$receivers" ] || is_waiting; } && read_clock && [ "$now" -lt "$deadline" ]; do
  sleep 0.2
  [ -z "$receivers" ] || receivers=$(list_slow_receivers)
done
[ -z "$receivers" ] || printf '%s\n' "$receivers"
number=0
if is_waiting; then
  number=$(query -c "select count(*) $waiting")
  echo "WAL files that the archive lacks: $number"
fi
echo "$number"
