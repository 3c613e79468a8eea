#!/bin/sh
# Creates the member's slot on the primary, updates the primary's mark, and prints the primary's history as JSON.
# TIMELINE is the timeline of the member, PAST the digest of its history file, SLOT its slot, and MARK its mark.
#
# pg_rewind 15 reads the timeline of the primary from its last checkpoint.
# `shared` is the position at which the primary has left the timeline of the member. It
# is 0 if the primary knows another timeline under this number.
set -e
. ./lib/mark.sh # include
. ./lib/records.sh # include
. ./lib/session.sh # include

mark_rejoin "$MARK" "$WAS_PRIMARY" || warn_of_mark
[ "$(digest_history "$(printf %08X "$TIMELINE")")" = "$PAST" ] || TIMELINE=0
PGDATABASE=postgres "$BIN/psql" -XAtqw -v ON_ERROR_STOP=1 -v slot="$SLOT" -v timeline="$TIMELINE" <<'SQL'
select count(pg_drop_replication_slot(slot_name)) from pg_replication_slots
  where slot_name = :'slot' and wal_status = 'lost' \gset
select count(pg_create_physical_replication_slot(:'slot', true))
  where :'slot' not in (select slot_name from pg_replication_slots union select '') \gset
select left(pg_walfile_name(pg_current_wal_lsn()), 8) as hex \gset
select ('x' || :'hex')::bit(32)::int as current \gset
select 'checkpoint' from pg_control_checkpoint() where timeline_id < :current \gexec
select json_build_object(
  'system', (select system_identifier::text from pg_control_system()),
  'timeline', :current,
  'shared', coalesce(case when :timeline = :current then pg_current_wal_lsn()
    else substring(pg_read_file('pg_wal/' || :'hex' || '.history', 0, 1e7::int, true)
      from '(?n)^' || :timeline || '\t(\S+)')::pg_lsn end - '0/0', 0),
  'oldest', (select ('x' || left(segment, 8))::bit(32)::bigint * 4294967296 +
      ('x' || right(segment, 8))::bit(32)::bigint *
      pg_size_bytes(current_setting('wal_segment_size'))
    from (select min(right(name, 16)) from pg_ls_waldir()
      where name ~ '^[0-9A-F]{24}$') as first (segment)))
SQL
