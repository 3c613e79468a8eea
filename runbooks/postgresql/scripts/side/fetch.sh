#!/bin/sh
# Restores the backup BACKUP into the folders of the side copy. A failure removes them.
# On another machine than the member, the input is the output of source.sh.
# shellcheck disable=SC2154 # lib/layout.sh sets `side` and `data`
set -e
. ./lib/layout.sh # include
. ./lib/tools.sh # include
. ./lib/create.sh # include

SOURCE=$(cat)
key="$SYSTEM $BACKUP $TIMELINE $TARGET_TYPE $TARGET" begin=$(date +%s) fetcher=''

# The operator can have mounted it since.
has_missed_disk() {
  [ ! -s "$side/misplaced" ] || return 0
  [ ! -e "$side/adopted-wal" ] && IFS= read -r former 2>/dev/null <"$side/former-wal" &&
    [ "$(read_wal_system "$former")" = "$SYSTEM" ]
}

has_fetched() { ! is_alive "$fetcher"; }
print_progress() { echo "Fetched $(($(measure_kib) / 1024)) of about $((BACKUP_KIB / 1024)) MB."; }

# pgBackRest uses one process by default, which waits for the processor. A test is not urgent, and a site's own number stays.
raise_processes() {
  [ "$tool:$SIDE" = pgbackrest:quorate-side-restore ] || return 0
  ! run_pgbackrest help restore process-max | grep -q '^current:' || return 0
  processors=$(nproc)
  export PGBACKREST_PROCESS_MAX=$((processors < 4 ? processors : 4))
}

fetch_backup() {
  raise_processes
  "${tool}_fetch" "$BACKUP" "$data" >&2 2>"$side/log" &
  fetcher=$!
  watch_until has_fetched print_progress
  wait "$fetcher" && fetcher='' && return
  fetcher=''
  check_room
  said=$(head -n 4 "$side/log" | tr -s ' \n' ' ' | cut -c 1-500 | sed 's/[. ]*$//')
  fail "quorate cannot restore the backup $BACKUP: $said. If the backup is damaged, $IF_DAMAGED"
}

check_identity() {
  [ "$(cat "$data/PG_VERSION")" = "$(read_version)" ] ||
    fail "The backup $BACKUP is of PostgreSQL $(cat "$data/PG_VERSION"), but $BIN has $(read_version). Take a new backup"
  PGDATA=$data read_control 'Database system identifier' >"$side/system"
  [ -z "$SYSTEM" ] || [ "$(cat "$side/system")" = "$SYSTEM" ] ||
    fail "The backup $BACKUP is of another database: it has the system ID $(cat "$side/system"), but the cluster has" \
      "$SYSTEM. Move it out of $BASE_BACKUPS, or $IF_DAMAGED"
}

# Gives the copy the member's link to pg_wal. The settings of ALTER SYSTEM would override those of the copy.
arrange() {
  location=$(cat "$side/adopted-wal" 2>/dev/null || find_location pg_wal)
  if [ "$location" ]; then
    part=$(add_part "$location")
    find "$data/pg_wal/" -mindepth 1 -maxdepth 1 -exec mv -t "$part" {} +
    rmdir "$data/pg_wal"
    ln -s "$part" "$data/pg_wal"
  fi
  [ ! -e "$data/postgresql.auto.conf" ] || mv "$data/postgresql.auto.conf" "$side"
  rm -f "$data/recovery.conf" "$data/recovery.signal" "$data/postmaster.pid"
  mkdir -p "$data/pg_stat_tmp" "$data/pg_wal/archive_status"
  : >"$data/standby.signal"
  { list_parts; echo "$data"; } | xargs -d '\n' chmod 700
}

[ -x "$BIN/postgres" ] || fail "This machine lacks $BIN/postgres. Install the member's version of PostgreSQL"
load_source
[ "$tool" ] || fail "quorate no longer finds pgBackRest in the member's archive_command"
if [ -d "$side" ]; then
  lock_side
  if [ "$TARGET_TYPE" != name ] && grep -qsxF "$key" "$side/fetched" && ! has_missed_disk; then
    echo "The side copy in $side has this backup already."
    exit 0
  fi
  remove_side
  use_side ''
fi
[ "$IS_MEASURED" = true ] || require_room

trap '[ -z "$fetcher" ] || kill_tree "$fetcher"; remove_side' EXIT
trap 'exit 1' HUP INT TERM
create_side
fetch_backup
check_identity
arrange
echo $(($(date +%s) - begin)) >"$side/seconds"
echo "$key" >"$side/fetched"
trap - EXIT
