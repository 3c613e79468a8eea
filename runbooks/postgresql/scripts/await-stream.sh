#!/bin/sh
# Waits until this replica streams. Ends early if the server stops, or if its replay stands still for a minute.
# shellcheck disable=SC2154 # read_clock sets `now`
set -e
. ./lib/server.sh # include

streams="exists (select from pg_stat_wal_receiver where status = 'streaming')"
read_clock
moved=$now before=''
while [ $((now - moved)) -lt 60 ]; do
  is_server_running || fail_with_log "The server has stopped."
  # A server that is not consistent yet refuses logins. Its process title names the WAL file that it replays.
  state=$(ask_after "$streams" "select case when $streams then 'streams'
    when pg_is_wal_replay_paused() then 'paused' else pg_last_wal_replay_lsn()::text end" 2>/dev/null) ||
    { sleep 0.2; state=$(ps -o cputime= -o args= --ppid "$pid" | grep startup || true); }
  [ "$state" != streams ] || exit 0
  [ "$state" != paused ] || fail_with_log "The replica has paused its replay."
  read_clock
  [ "$state" = "$before" ] || moved=$now
  before=$state
done
said=$(ask '' 2>&1) || fail_with_log "The replica runs, but refuses the local login: $said"
fail_with_log "The replica runs, but does not stream from the primary."
