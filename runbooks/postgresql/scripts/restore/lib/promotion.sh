# shellcheck shell=sh disable=SC2034,SC2154
# Ends the recovery of the side copy. It stays confined and archives nothing, so no other server learns of its new timeline
# before the exchange. Production then needs no recovery target, and no replay while its clients wait.
. ./../../side/lib/layout.sh # include
. ./../../side/lib/feeder.sh # include

read_copy() { PGDATA=$data read_control "$1"; }
is_replaying() { is_side_running && [ "$(ask_side -d postgres -c 'select pg_is_in_recovery()')" = t ]; }

# is_timeline_taken NUMBER: whether the archive or the member knows this timeline. It then puts its history into $side/history.
is_timeline_taken() {
  history=$(printf %08X.history "$1")
  rm -f "$side/history"
  deliver "$history" ../history && return
  [ "$archive" = lacks ] || fail "quorate cannot read the timelines of the archive: $reason"
  return 1
}

# A promotion takes the first timeline without a history file: findNewestTimeLine in timeline.c.
choose_timeline() {
  number=$((TIMELINE + 1))
  while is_timeline_taken "$number" || [ "$number" -le "$HIGHEST_TIMELINE" ]; do
    touch "$side/history"
    mv "$side/history" "$data/pg_wal/$history"
    number=$((number + 1))
  done
  echo "$number" >"$side/timeline"
}

# The copy gets no further WAL: each request of its restore_command finds the answer 1 in the pipe.
promote_side() {
  [ "$SIDE_FOLDER" ] || choose_timeline # a copy in another place never replaces production
  : >"$side/fetched" # no other run may replay this copy
  printf '%s\n' 'autovacuum = off' 'default_transaction_read_only = on' 'wal_keep_size = 1GB' >>"$side/postgresql.conf"
  "$BIN/pg_ctl" reload -s -D "$data"
  "$BIN/pg_ctl" promote -s -W -D "$data"
  exec 3<>"$side/request" 4<>"$side/answer"
  yes 1 | head -n 1000 >&4
  ask_side -d postgres -c 'select pg_wal_replay_resume()' >/dev/null 2>&1 || true
  while is_replaying; do sleep 0.05; done
  exec 3<&- 4<&-
  is_side_running || fail "The side copy has stopped at its promotion: $(grep -E 'FATAL|PANIC' "$side/log" | tail -n 1)"
}

# Sets `number` to the new timeline, and `timeline` to its form in the names of files.
check_finished_copy() {
  [ -e "$side/timeline" ] && [ "$(read_copy 'Database cluster state')" = 'shut down' ] ||
    fail "The side copy has changed, or its server has ended, perhaps with a reboot. Start this runbook again"
  number=$(cat "$side/timeline")
  timeline=$(printf %08X "$number")
  fork=$(awk '/^[0-9]/ { fork = $2 } END { print fork }' "$data/pg_wal/$timeline.history")
  [ "$(bytes "$fork")" = "$POSITION" ] ||
    fail "The side copy has replayed the WAL up to $fork instead of $(lsn "$POSITION"). Start this runbook again"
  for link in "$data/pg_wal" "$data"/pg_tblspc/*; do
    [ ! -L "$link" ] || [ -d "$link" ] || fail "The folder $(readlink "$link") of the side copy is gone. Start this runbook again"
  done
}

[ -d "$data" ] && [ -e "$side/result" ] || fail "The side copy in $side is gone. Start this runbook again"
lock_side
load_source
