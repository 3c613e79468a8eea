# shellcheck shell=sh
# Fences, asks and starts the server. The functions without an argument read UNIT, BIN and PGDATA.
. ./stopped.sh # include
. ./log.sh # include

# A folder without data needs no fence. A failover must proceed if the old disk accepts no writes.
fence_data() {
  [ -e "$1/PG_VERSION" ] && [ ! -e "$1/recovery.conf" ] || return 0
  echo '# quorate has fenced this server with this file. Run quorate diagnose before you start it.' |
    as_postgres tee "$1/recovery.conf" >/dev/null || true
  [ -e "$1/recovery.conf" ] && sync "$1" ||
    echo "quorate cannot write $1/recovery.conf, so pg_ctl can still start this server." >&2
}

require_fence() { is_service_fenced || fail "This member has no fence. Use postgresql/fence before this step."; }

unfence_data() { ! has_data_fence "$1" || { as_postgres rm "$1/recovery.conf" && sync "$1"; }; }

# After a crash, another process can have the ID in postmaster.pid. Only the server works in the data folder.
# In a container, root can lack the right to see this folder.
is_server_running() {
  { read -r pid <"$PGDATA/postmaster.pid"; } 2>/dev/null && [ "$pid" ] && [ -d "/proc/$pid" ] || return
  # shellcheck disable=SC3013 # dash, bash and BusyBox have `test -ef`
  [ "/proc/$pid/cwd" -ef "$PGDATA" ] || { is_root && as_postgres test "/proc/$pid/cwd" -ef "$PGDATA"; }
}

# has_server_status WORD. Line 8 of postmaster.pid has starting, ready, standby or stopping (pidfile.h).
has_server_status() {
  { for _ in 1 2 3 4 5 6 7 8; do read -r server_status || return; done <"$PGDATA/postmaster.pid"; } 2>/dev/null &&
    [ "$server_status" = "$1" ]
}

is_server_stopping() { is_service_stopping || { is_server_running && has_server_status stopping; }; }

# ask SQL: asks the running server.
ask() { run_psql -c "$1"; }

# ask_after CONDITION SQL: like ask, but it first waits for the condition, for at most a second.
ask_after() { { print_wait "$1"; printf '%s\n' "$2"; } | run_psql; }

run_psql() (
  # shellcheck disable=SC2090 # the server reads the backslash
  export PGOPTIONS="$local_options -c default_transaction_read_only=off"
  as_postgres "$BIN/psql" -XAtqw -v ON_ERROR_STOP=1 -d postgres "$@"
)

fail_with_log() {
  log_state=stopped
  ! is_server_running || log_state=running
  log=$(read_log text "$log_state" 'link archive') || true
  [ -z "$log" ] || printf '%s\n' "The server's log has these errors:" "$log" >&2
  case $log in *'No space left on device'*)
    fail "${1%.}. The log says that a disk is full. Free space, but never delete files in pg_wal" ;;
  esac
  fail "$1"
}

is_server_up() { is_server_running && { has_server_status ready || has_server_status standby; }; }

# Returns as soon as the server is up, or the start of its service has ended.
await_server_or_service() {
  tries=0
  until is_server_up; do
    if [ $((tries += 1)) -le 15 ]; then sleep 0.1; else is_service_starting || return 0; sleep 0.3; fi
  done
}

start_server() {
  if can_skip_service_wait; then
    begin_service_start && await_server_or_service || fail_with_log "PostgreSQL does not start. Its unit is $UNIT."
    ! is_server_up || return 0
  else
    start_service || fail_with_log "PostgreSQL does not start. Its unit is $UNIT."
  fi
  tries=0
  while [ $((tries += 1)) -le 120 ] && is_service_active; do
    ! is_server_running || return 0
    sleep 0.5
  done
  fail_with_log "PostgreSQL does not start. Its unit is $UNIT."
}
