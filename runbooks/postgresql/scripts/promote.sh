#!/bin/sh
# Creates the replication slots that the input names, and promotes this replica.
#
# A replica has no copy of the primary's slots. The slots must exist before the promotion,
# because its checkpoint can remove WAL that the other replicas still need. A failure there does not stop the promotion.
set -e
. ./lib/mark.sh # include

read -r slots || true
"$BIN/psql" -XAtqw -d postgres -v slots="$slots" <<'SQL'
select count(pg_create_physical_replication_slot(name, true)) from (
  select unnest(string_to_array(:'slots', ' ')) except select ''
  except select slot_name from pg_replication_slots) as missing (name) \gset
\set ON_ERROR_STOP on
select 'The promotion has not ended.' where case when pg_is_in_recovery()
  then not pg_promote(true, 3600) end;
SQL
mark_promotion
