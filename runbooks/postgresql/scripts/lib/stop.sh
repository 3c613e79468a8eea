# shellcheck shell=sh disable=SC2154,SC2034
# Stops the server within a time limit.
#
# A clean shutdown accepts no clients, and waits until each WAL sender and the archiver have finished:
# https://www.postgresql.org/docs/15/warm-standby.html#SYNCHRONOUS-REPLICATION
. ./server.sh # include

# stop_with_pg_ctl MODE SECONDS
stop_with_pg_ctl() {
  ! is_server_running || as_postgres "$BIN/pg_ctl" stop -s -m "$1" -t "$2" 2>/dev/null || ! is_server_running
}

# stop_within SECONDS. After a failure, the shutdown continues.
# The stop of the service does not reach a server that a person has started with pg_ctl or pg_ctlcluster.
stop_within() {
  does_service_stop_cleanly || stop_with_pg_ctl fast "$1" || return
  stop_service "$1" || { [ $? = 124 ] || fail "quorate cannot stop $UNIT."; return 1; }
  stop_with_pg_ctl fast "$1"
}

# list_children TITLE: prints the IDs of the server's processes of this kind.
list_children() { ! is_server_running || pgrep -P "$pid" -f "^postgres: (.*: )?$1( |\$)" || true; }

# end_processes ID…. Each process of the server leads a group, so -ID also ends a command that it runs.
end_processes() { for process; do as_postgres kill -s TERM -- "$process" 2>/dev/null || true; done; }

# A primary has the state "shutting down" exactly while it writes its last checkpoint (CreateCheckPoint in xlog.c).
read_state() { as_postgres env LC_ALL=C "$BIN/pg_controldata" "$PGDATA" 2>/dev/null | sed -n 's/^Database cluster state: *//p'; }

# await_stop SECONDS: fails after so many seconds in which the server has not worked on its last checkpoint.
# This checkpoint can take long, but a recovery without it would take longer, and would empty the unlogged tables.
await_stop() {
  before=${state-}
  until stop_within "$1"; do
    is_server_running || { stop_service 60 || fail_with_log "The unit $UNIT does not stop."; return; }
    state=$(read_state)
    [ "$state" = 'shutting down' ] || [ "$before" = 'shutting down' ] || return 1
    [ "$state" != 'shutting down' ] || echo "The server still writes its last checkpoint." >&2
    before=$state
  done
}

# Ends first what no replica needs. Sets has_cut_replicas to true if a replica can lack the last WAL.
# shellcheck disable=SC2046,SC2086 # lists of process IDs
stop_server() {
  has_cut_replicas=false subscribers='' state=''
  set -- "$PGDATA"/pg_replslot/*
  [ ! -e "$1" ] || ! is_server_running || subscribers=$(as_postgres timeout 5 "$BIN/psql" -XAtqw -d postgres \
    -c "select active_pid from pg_replication_slots where slot_type = 'logical' and active" 2>/dev/null) || true
  ! await_stop 30 || return 0

  # The archiver finishes its present file, so that the archive gets no half file.
  echo "The server has not stopped within 30 s. quorate ends its archiver and its connections to subscribers, if it has any." >&2
  end_processes $(list_children archiver) $(list_children walsender | grep -xF "${subscribers:-none}")
  ! await_stop 10 || return 0

  for archiver in $(list_children archiver); do
    echo "archive_command hangs, so quorate ends it. Look for a half file in the archive." >&2
    end_processes "-$archiver"
  done
  senders=$(list_children walsender)
  if [ "$senders" ]; then
    echo "quorate ends the connections to the replicas that have not taken the last WAL." >&2
    has_cut_replicas=true
    end_processes $senders
  fi
  # A replica does not show its last checkpoint, but no client waits for it.
  if [ "$state" = 'in archive recovery' ]; then seconds=560; else seconds=30; fi
  ! await_stop "$seconds" || return 0

  [ "$state" ] || fail_with_log "The server does not stop, and pg_controldata cannot read $PGDATA. Look for a disk that hangs."
  echo "The server hangs, so quorate stops it at once." >&2
  [ "$state" != 'in production' ] || echo "Its next start replays the WAL, and empties the unlogged tables." >&2
  has_cut_replicas=true
  stop_with_pg_ctl immediate 10 || { kill_service || true; }
  stop_within 20 || fail_with_log "The server does not stop. Look for a disk that hangs."
}
