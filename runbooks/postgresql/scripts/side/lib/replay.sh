# shellcheck shell=sh disable=SC2034,SC2154
# The part of replay.sh that runs as postgres. The arguments name a function.
. ./layout.sh # include
. ./feeder.sh # include
. ./../../lib/json.sh # include

print_side() { require_side; echo "$side"; }

# A standby needs at least the limits of its primary, which the WAL can raise. Prints the highest that the copy has seen.
print_limits() {
  { cat "$side/limits"
    "$BIN/pg_controldata" "$data" | sed -nE 's/_xacts /_transactions /; s/_xact /_transaction /; s/^(max_\w+) setting: */\1 = /p'
  } | awk '$3 >= limit[$1] { limit[$1] = $3 } END { for (name in limit) print name, "=", limit[name] }' | sort
}

print_target() {
  echo "recovery_target_timeline = '$([ "$TIMELINE" = "$BACKUP_TIMELINE" ] && echo current || echo "$TIMELINE")'"
  [ "$TARGET_TYPE" ] || return 0
  echo 'recovery_target_action = pause'
  case $(cat "$side/target" 2>/dev/null) in # from commits.sh
  '') printf '%s\n' "recovery_target_$TARGET_TYPE = '$TARGET'" 'recovery_target_inclusive = off' ;;
  immediate) echo "recovery_target = 'immediate'" ;;
  *) echo "recovery_target_lsn = '$(cat "$side/target")'" ;;
  esac
}

# The member's settings would name its data folder, its archive and its primary. After a promotion, a subscription could reach
# its publisher through a Unix socket, and would use up production's slot. The replay of each subscription needs a replication
# origin. pg_controldata lacks their limit, and many backups lack the settings, but an origin costs only a few hundred bytes.
write_settings() {
  origins=max_replication_slots
  [ "$(read_version)" -lt 18 ] || origins=max_active_replication_origins
  print_target >"$side/target.conf"
  echo 'local all all trust' >"$side/pg_hba.conf"
  cat >"$side/postgresql.conf" <<END
include 'limits'
include 'target.conf'
$origins = 4096
listen_addresses = ''
unix_socket_directories = '$(cat "$side/socket")'
hba_file = '$side/pg_hba.conf'
ident_file = '/dev/null'
lc_messages = C
log_timezone = 'UTC0'
log_min_error_statement = panic
huge_pages = off
dynamic_shared_memory_type = sysv
autovacuum = off
max_logical_replication_workers = 0
$("$BIN/pg_controldata" "$data" | sed -nE 's/^(wal_level|wal_log_hints|track_commit_timestamp) setting: */\1 = /p')
max_wal_size = 256MB
temp_file_limit = $(list_disks | awk '{ printf "%.0f", ($1 < 2e9 ? $1 : 2e9); exit }')
shared_preload_libraries = '$libraries'
wal_retrieve_retry_interval = 20ms
restore_command = 'echo %f %p >../request && read answer <../answer && exit \$answer'
END
}

# Stops an earlier server, and prints a line "FOLDER<tab>MOUNT POINT" for each folder that the next one may write.
prepare() {
  load_source
  stop_side
  rm -f "$side/request" "$side/answer" "$side/stop" "$side/result" "$side/pid"
  mkfifo "$side/request" "$side/answer"
  socket=$(cat "$side/socket" 2>/dev/null) && [ -d "$socket" ] && [ "$(stat -c %u "$socket")" = "$(id -u)" ] ||
    mktemp -d /tmp/quorate-side.XXXXXX >"$side/socket"
  limits=$(print_limits) && printf '%s\n' "$limits" >"$side/limits"
  write_settings
  { list_parts; cat "$side/socket"; } | sed "s/.*/&$tab&/"
  while IFS= read -r location; do
    part=$(find_part "$location")
    printf '%s\t%s\n' "$part" "$location"
    for link in "$data"/pg_tblspc/*; do [ "$(readlink "$link")" != "$part" ] || ln -sfn "$location" "$link"; done
  done <"$side/redirected"
}

# The replay of CREATE TABLESPACE fails, because its folder is read-only or missing. The next server gets a part in this place.
redirect_tablespace() {
  location=$(sed -nE 's,.*WAL redo at \S+ for Tablespace/CREATE: [0-9]+ "(/.*)"$,\1,p' "$side/log" | tail -n 1)
  [ "$location" ] && location=$(realpath -m "$location") && ! grep -qxF "$location" "$side/redirected" || return 1
  case $side in "$location"/*)
    fail "The tablespace $location is newer than the backup, and would hide the side copy. Set restore_folder under 'with'" ;;
  esac
  add_part "$location" >/dev/null && echo "$location" >>"$side/redirected"
}

has_paused() { grep -qE 'LOG:  (pausing at the end of recovery|recovery has paused)' "$side/log"; }
has_halted() { [ -e "$side/stop" ] || has_paused || ! is_alive "$server" || ! is_alive "$feeder"; }

# The server accepts connections a moment after its data has become consistent.
read_position() {
  for _ in $(seq 100); do
    ask_side -d postgres -c "set timezone = UTC; select pg_last_wal_replay_lsn() - '0/0',
      to_char(pg_last_xact_replay_timestamp(), 'YYYY-MM-DD HH24:MI:SS.US+00')" 2>/dev/null && return
    is_alive "$server" && grep -q 'consistent recovery state reached' "$side/log" || return 0
    sleep 0.1
  done
}

print_progress() {
  commit=$(read_position | cut -d '|' -f 2)
  echo "The replay is at the WAL file $(cat "$side/replaying")${commit:+, and at the commits of ${commit%.*}+00}."
}

# Prints the facts for postgresql.find_side_failure. The status 75 asks for another start.
watch() {
  load_source
  size=$(PGDATA=$data read_control 'Bytes per WAL segment') server=$(cat "$side/pid")
  feed >/dev/null &
  feeder=$!
  trap 'kill_tree "$feeder"' EXIT
  trap 'exit 143' HUP INT TERM
  watch_until has_halted print_progress
  # The last commit can lie before the end of the backup, which is the first point at which a server can stop.
  if [ -e "$side/target" ] && grep -q 'FATAL:  requested recovery stop point is before' "$side/log"; then
    echo immediate >"$side/target"
  fi
  [ "$(print_target)" = "$(cat "$side/target.conf")" ] || exit 75
  if [ ! -e "$side/stop" ] && ! grep -q 'LOG:  recovery stopping' "$side/log"; then
    if redirect_tablespace || [ "$(print_limits)" != "$(cat "$side/limits")" ]; then exit 75; fi
  fi
  link_parts visible
  add_outcome
  add_search_error
  add "\"seconds\": $(($(cat "$side/seconds") + $(date +%s) - $1)), \"from_disk\": $(sort -u "$side/from-disk" | wc -l)"
  printf '%s\n' "$facts" >"$side/result"
  echo "{$facts}"
}

add_outcome() {
  IFS='|' read -r position commit <<END
$(read_position)
END
  [ -z "$position" ] || add "\"position\": $position"
  # A server that starts again knows only the commits since its last restartpoint.
  [ -z "$commit" ] || echo "$commit" >"$side/commit"
  [ ! -e "$side/commit" ] || add_text last_commit "$(cat "$side/commit")"
  [ ! -e "$side/archive-works" ] || add '"has_archive": true'
  since=$(printf '%s\n' "$BACKUP_TIME" "$(cat "$side/commit" 2>/dev/null)" | sort | tail -n 1)
  if [ -e "$side/stop" ]; then
    { read -r name; read -r archive; read -r reason; } <"$side/stop"
    add_text outcome end; add_text file "$name"; add_text archive "$archive"
    [ -e "$side/archive-works" ] || add '"is_archive_silent": true'
    [ -z "$reason" ] || add_text error "$(printf %.400s "$reason")"
    case $name in *.history) later='' ;; *) later=$(find_later_file "$name") ;; esac
    [ -z "$later" ] || add_text later_file "$later"
    rival=$(find_rival "${since%+00}")
    [ -z "$rival" ] || add "\"rival_timeline\": ${rival%% *}, \"rival_commit\": \"${rival#* }\""
  elif [ "$position" ] && grep -q 'LOG:  pausing at the end of recovery' "$side/log"; then
    add_text outcome target
    abandoned=$(find_abandoned_timeline "${since%+00}")
    [ -z "$abandoned" ] || add "\"abandoned_timeline\": $abandoned"
  else
    add_text outcome failed
    add_text error "$({ grep -E '(FATAL|PANIC):  ' "$side/log" | grep -v 'the database system is' || tail -n 1 "$side/log"; } |
      sed 's/^[^]]*\] //; q')"
  fi
}

add_search_error() {
  reason=$(cat "$side/search-error" 2>/dev/null) || [ "$tool" != plain ] || [ -z "$BRANCHES${RIVALS-}" ] || check_archive
  [ -z "$reason" ] || add_text search_error "$(printf %.400s "$reason")"
}

# A repeated step leaves a copy alone that waits at its target.
print_paused_result() { is_side_running && grep -qs '"outcome": "target"' "$side/result" && echo "{$(cat "$side/result")}"; }

"$@" </dev/null
