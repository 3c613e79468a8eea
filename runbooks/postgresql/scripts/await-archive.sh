#!/bin/sh
# Checks that this primary archives a new WAL file, if it has an archive. An archiver with a backlog must make progress.
# shellcheck disable=SC2154 # read_clock sets `now`
set -e
. ./lib/server.sh # include

has_command=$(ask "select current_setting('archive_command') || coalesce(current_setting('archive_library', true), '') <> ''
  where current_setting('archive_mode') <> 'off'")
[ "$has_command" ] || exit 0
[ "$has_command" = t ] || fail "archive_mode is on, but archive_command is empty. WAL stays on this disk until it is full"
count_tries() { ask "select archived_count || ' ' || failed_count from pg_stat_archiver"; }
read_clock
before=$(count_tries) begin=$now
name=$(ask 'select pg_walfile_name(pg_switch_wal() - 1)')

while [ -e "$PGDATA/pg_wal/archive_status/$name.ready" ]; do
  sleep 0.1
  [ -e "$PGDATA/pg_wal/archive_status/$name.ready" ] || break
  read_clock
  after=$(count_tries) seconds=$((now - begin))
  successes=$((${after% *} - ${before% *})) failures=$((${after#* } - ${before#* }))
  # The archiver pauses for a minute after three failures of a file. diagnose reports this after 3 s.
  if [ "$failures" -ge 3 ] && [ "$seconds" -ge 5 ]; then
    fail_with_log "archive_command fails, so WAL stays on this disk until it is full"
  fi
  if [ "$successes" -gt 0 ] && [ "$failures" = 0 ] && [ "$seconds" -ge 10 ]; then
    echo "The archiver works, but has not reached $name yet."
    exit 0
  fi
  [ "$seconds" -lt 75 ] || fail_with_log "The archiver has not archived $name within $seconds s"
done
