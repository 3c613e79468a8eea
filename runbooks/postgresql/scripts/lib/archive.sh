# shellcheck shell=sh disable=SC2154,SC2034
# Archives the waiting WAL files of a stopped member. The functions read `timeline` and `size`, like those of records.sh.
#
# They run the member's own archive_command. The queue of the new primary would not do: after a crash, the archive can have
# a file that still waits, and many commands refuse such a file. The new primary would then never archive again.
. ./stopped.sh # include
. ./records.sh # include

# list_unarchived POSITION: prints the waiting files, without those that have WAL from this position on.
list_unarchived() (
  cd "$PGDATA/pg_wal" || exit
  limit=$(segment "$1")
  if [ -r archive_status/ ] && [ -x archive_status/ ]; then
    set -- "$1" archive_status/*.ready
  elif has_archive_mode; then
    # Without the queue, each file can be one that the archive lacks.
    # shellcheck disable=SC2046 # WAL files have plain names
    set -- "$1" $(list_segments .)
  fi
  # A primary can crash before it has queued its last complete file.
  last=$(segment $(($1 / size * size - 1)))
  shift
  if [ ! -e ../standby.signal ] && [ -e "$last" ] && [ ! -e "archive_status/$last.done" ] && has_archive_mode; then
    set -- "$@" "$last"
  fi
  # shellcheck disable=SC3012 # dash, bash and BusyBox compare texts
  names=$(for name; do
    name=${name##*/} name=${name%.ready}
    if [ -e "$name" ] && { [ ${#name} != 24 ] || [ "$name" \< "$limit" ]; }; then echo "$name"; fi
  done)
  [ -z "$names" ] || echo "$names" | LC_ALL=C sort -u
)

has_archive_mode() {
  case $(read_setting archive_mode off 2>/dev/null) in off | false | no | 0) return 1 ;; esac
}

# find_needed_file SHARED: prints the first file in the present folder that the member still needs. A replay begins at the last
# checkpoint, and pg_rewind at the last one before the position SHARED.
find_needed_file() (
  if [ "$(bytes "$(read_control 'Latest checkpoint location')")" -lt "$1" ]; then
    read_control "Latest checkpoint's REDO WAL file"
    exit
  fi
  start=$1
  while start=$(((start - 1) / size * size)) && [ -e "$(segment "$start")" ]; do
    limit=$((start + 2 * size < $1 ? start + 2 * size : $1))
    ! dump_wal . "$start" "$limit" -r XLOG | grep -q 'desc: CHECKPOINT_' || break
  done
  { read_control "Latest checkpoint's REDO WAL file"; segment "$start"; } | LC_ALL=C sort | sed q
)

# A rename needs no room on a full disk. A read-only disk keeps the file in its queue, which does no harm.
mark_archived() (
  cd "$PGDATA/pg_wal/archive_status" || exit
  { mv "$1.ready" "$1.done" || touch "$1.done"; } 2>/dev/null || true
)

# run_wal_command SECONDS COMMAND NAME PATH: runs an archive_command or a restore_command as the server does.
run_wal_command() (
  command=$(printf '%s\n' "$2" | sed "s/%%/\x01/g; s/%f/$3/g; s,%p,$4,g; s/%r/000000000000000000000000/g; s/\x01/%/g")
  cd "$PGDATA" && umask 077 || exit
  while IFS= read -r variable; do [ -z "$variable" ] || export "${variable?}"; done <<END
$variables
END
  timeout -k 5 "$1" sh -c "$command" </dev/null 2>&1
)

# is_in_archive NAME: whether restore_command returns the same file.
is_in_archive() (
  copy=pg_wal/pgsql_tmp.quorate-restored
  trap 'rm -f "$PGDATA/$copy"' EXIT
  [ "$restore_command" ] && run_wal_command 20 "$restore_command" "$1" "$copy" >/dev/null &&
    cmp -s "$PGDATA/$copy" "$PGDATA/pg_wal/$1"
)

note_archived() {
  mark_archived "$1"
  remaining=$(printf '%s\n' "$remaining" | grep -vxF "$1") || true
}

# archive_files NAME…: archives these files in order. It sets `remaining` to the others, and `refusal` to the reason.
# It continues after one refusal, because the archive can have the first file already.
archive_files() {
  archive_command=$(read_setting archive_command) restore_command=$(read_setting restore_command)
  variables=$(list_server_variables) refusal='' failures=0 archived=0 may_be_archived=true
  remaining=$(printf '%s\n' "$@")
  for name; do
    if $may_be_archived && is_in_archive "$name"; then
      note_archived "$name"
      continue
    fi
    may_be_archived=false
    # A member that has lost its queue is damaged, and many commands would overwrite a good file of the archive.
    ls "$PGDATA/pg_wal/archive_status/" >/dev/null 2>&1 || { refusal='pg_wal/archive_status is not readable'; break; }
    case $archive_command in '' | '(disabled)') refusal='the member has no archive_command'; break ;; esac
    if said=$(run_wal_command $((60 + (size >> 20))) "$archive_command" "$name" "pg_wal/$name"); then
      note_archived "$name"
      failures=0 archived=$((archived + 1))
    else
      status=$? failures=$((failures + 1))
      [ "$status" != 124 ] || { refusal="archive_command hangs at $name"; break; }
      refusal="archive_command fails for $name with status $status${said:+ ($(printf '%s\n' "$said" | tail -n 1 | cut -c 1-200))}"
      [ "$name" != "$1" ] || refusal="$refusal. Perhaps the archive got this file just before the crash"
      [ "$failures" -lt 2 ] || break
    fi
  done
  [ "$archived" = 0 ] || echo "WAL files that have now reached the archive: $archived."
}
