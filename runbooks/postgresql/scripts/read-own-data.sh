#!/bin/sh
# Prints as JSON the size of this member's data, and why a copy of it would not fit. If this running member has parted from
# another one at the position FORK, it also counts the commits since then. With COUNTS_TABLES, it also measures the tables.
# shellcheck disable=SC2034 # the included functions read these variables
set -e
. quorate/service.sh # include
. ./lib/folders.sh # include
. ./lib/json.sh # include
. ./lib/records.sh # include
. ./lib/session.sh # include

most_bytes=$((256 << 20))

add_commits() {
  size=$(read_control 'Bytes per WAL segment') timeline=$(newest_timeline "$PGDATA/pg_wal")
  range=$(find_range "$PGDATA/pg_wal") && [ "$range" ] || return 0
  start=$FORK
  begin=$(grep -s '^[0-9]' "$PGDATA/pg_wal/$timeline.history" | tail -n 1 | cut -f 2)
  for limit in "${range% *}" $((${range#* } - most_bytes)) "$(bytes "${begin:-0/0}")"; do
    [ "$start" -ge "$limit" ] || start=$limit
  done
  end=$(find_end "$PGDATA/pg_wal" "$start" "${range#* }")
  [ "$end" ] && commits=$(list_commits "$PGDATA/pg_wal" "$start" "$end") || return 0
  add "\"commits\": $(echo "$commits" | grep -c . || true)"
  add_text last "$(echo "$commits" | sed -n 's/^[^ ]* \(..*\)/\1/p' | tail -n 1)"
  [ "$start" = "$FORK" ] || add '"at_least": true'
}

# A database that does not answer leaves the numbers unknown. pg_relation_size waits for a lock.
add_tables() {
  databases=$(query -c 'select datname from pg_database where datallowconn' 2>/dev/null) || return 0
  tables=$(printf '%s\n' "$databases" | while IFS= read -r database; do
    PGDATABASE=$database query -F ' ' -c "set lock_timeout = '2s'" -c "select count(*), coalesce(sum(pg_relation_size(oid)), 0)
      from pg_class where relkind = 'r' and oid >= 16384" </dev/null 2>/dev/null || exit
  done) || return 0
  add "$(echo "$tables" | awk '{ tables += $1; bytes += $2 }
    END { printf "\"tables\": %.0f, \"table_bytes\": %.0f", tables, bytes }')"
}

[ -e "$PGDATA/PG_VERSION" ] || finish 0
[ "${COUNTS_TABLES-}" != true ] || add_tables
folders=$(list_folders "$PGDATA") version=$(read_version)
sizes=$(each_folder print_size)
wal=$(du -sk "$PGDATA/pg_wal/" 2>/dev/null | cut -f 1)
add "\"bytes\": $(echo "$sizes" | awk -v wal="$wal" '{ sum += $1 } END { printf "%.0f", (sum > wal ? sum - wal : 0) * 1024 }')"
add_text lack "$(echo "$sizes" | find_lack_of_spare_room)"
[ -z "$FORK" ] || add_commits
finish 0
