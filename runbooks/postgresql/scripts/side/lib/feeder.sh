# shellcheck shell=sh disable=SC2034,SC2154
# Gives the side copy its WAL. Its server has no network, so its restore_command only asks through two named pipes.
# The replay cannot go on without this script, which also guards the disks.
# HISTORY has a word TIMELINE:BEGIN for each timeline that leads to the target. With DISK_WAL, the member's pg_wal counts, too.
. ./tools.sh # include
. ./commits.sh # include

# name_file POSITION. The file with a fork belongs to the later timeline.
name_file() (
  for entry in $HISTORY; do [ $((${entry#*:} / size * size)) -gt "$1" ] || timeline=$(printf %08X "${entry%:*}"); done
  segment "$1"
)

# The server renames old files for later use, and a new initdb writes files with old names.
is_on_disk() {
  [ "$DISK_WAL" = true ] && file=$(find_member_wal)/$1 && [ -f "$file" ] || return 1
  case $1 in *.history) return 0 ;; esac
  [ "$(read_header "$file" 8)" = "$(segment_start "$1")" ] && [ "$(read_header "$file" 24)" = "$(cat "$side/system")" ]
}

# deliver NAME PATH: sets `archive` to has, lacks or fails, and `reason` after a failure.
deliver() {
  archive=has
  reason=$(fetch_wal "$1" "$2") && return
  if [ $? = 1 ]; then archive=lacks; else archive=fails; fi
  if is_on_disk "$1"; then cp "$file" "$data/$2" && echo "$1" >>"$side/from-disk"; return; fi
  [ "$archive:$tool" != lacks:plain ] || check_archive
  return 1
}

# A restore_command has one status for a missing file and for a lost archive. So it must return its last file again.
check_archive() {
  read -r known 2>/dev/null <"$side/archive-works" || return 0
  fetch_wal "$known" ../probe >/dev/null || archive=fails reason="the archive has stopped returning $known, too"
  rm -f "$side/probe"
}

# note_stop FILE ARCHIVE REASON: ends the feeder. The server then waits for its answer for ever, and still answers queries.
note_stop() { printf '%s\n' "$@" >"$side/stop.part"; mv "$side/stop.part" "$side/stop"; exit 0; }

# A standby asks again for a file that it lacks or cannot read, and for the files before it in which the last record begins.
# A start needs a file up to twice.
note_request() {
  echo "$1" >"$side/replaying"
  [ "$archive" != has ] || echo "$1" >"$side/archive-works"
  request=$1:$archive
  recent="$request $recent"
  [ ${#recent} -lt 25000 ] || recent=${recent% ?*}
  case $recent in
  *"$request"*"$request"*"$request"*"$request"*)
    [ "$(segment_start "$previous")" -le "$(segment_start "$1")" ] || note_stop "$previous" "$previous_archive" "$previous_reason"
    note_stop "$1" "$archive" "$reason" ;;
  esac
  previous=$1 previous_archive=$archive previous_reason=$reason
}

feed() {
  exec 3<>"$side/request" 9<&-
  recent='' timeline=$(printf %08X "$TIMELINE")
  begin_reading_ahead
  while read -r name path <&3; do
    answer=1
    case $name in
    *.history)
      # Only a promotion asks for a later timeline.
      [ $((0x${name%.*})) -le "$TIMELINE" ] || note_stop "$name" promotes ''
      ! deliver "$name" "$path" || answer=0
      [ "$answer:$archive" != 1:fails ] || note_stop "$name" "$archive" "$reason" ;;
    *)
      # If a file is missing, the server asks for that of an older timeline, which has another history after the fork.
      start=$(segment_start "$name")
      if [ "$name" = "$(name_file "$start")" ]; then
        read_ahead "$start"
        if take_read_file "$start" "$path" || deliver "$name" "$path"; then answer=0; fi
        note_request "$name"
      fi ;;
    esac
    echo "$answer" >"$side/answer"
  done
}

# find_later_file NAME: prints a file that follows this one, so that the WAL has a gap. restore_command cannot list an archive.
find_later_file() (
  start=$(segment_start "$1")
  [ "$DISK_WAL" != true ] || for name in $(list_segments "$(find_member_wal)"); do
    position=$(segment_start "$name")
    if [ "$position" -gt "$start" ] && [ "$name" = "$(name_file "$position")" ] && is_on_disk "$name"; then echo "$name"; exit; fi
  done
  if [ "$ARCHIVE_END" ]; then
    [ "$ARCHIVE_END" -le $((start + size)) ] || name_file $((ARCHIVE_END - 1))
    exit 0
  fi
  for distance in $(seq 16) 24 32 48 64 128 256 512 1024 4096; do
    name=$(name_file $((start + distance * size)))
    if search_archive "$name" ../probe; then rm -f "$side/probe"; echo "$name"; exit; fi
  done
)
