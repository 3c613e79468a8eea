#!/bin/sh
# Checks that this replica replays the WAL up to the LSN at the end of the input. Without one, it
# must replay the WAL that it has received. A replica with a backlog must make progress.
# shellcheck disable=SC2154 # read_clock sets `now`
set -e
. ./lib/server.sh # include

target=''
while read -r line || [ "$line" ]; do
  case ${line##* } in *[!0123456789ABCDEF/]*) ;; ?*/?*) target=${line##* } ;; esac
done
[ "$target" ] || target=$(ask "select coalesce(pg_last_wal_receive_lsn(), '0/0')")
lag="('$target' - pg_last_wal_replay_lsn())"
read_clock
begin=$now moved=$now before=''
while :; do
  state=$(ask_after "$lag <= 0" "select $lag || ' ' || pg_is_wal_replay_paused()")
  behind=${state% *}
  read_clock
  [ "${state#* }" = false ] || fail_with_log "The replica has paused its replay. To continue it: select pg_wal_replay_resume()"
  [ "$behind" -gt 0 ] || exit 0
  if [ "$before" ] && [ "$behind" != "$before" ]; then
    moved=$now
    [ $((now - begin)) -lt 30 ] || { echo "The replica replays, but is $((behind >> 20)) MB behind."; exit 0; }
  fi
  # By default, a query can hold the replay for 30 s (max_standby_streaming_delay).
  [ $((now - moved)) -lt 65 ] || fail_with_log "The replica has replayed nothing for a minute. Look for a long query there"
  before=$behind
done
