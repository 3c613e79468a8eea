# shellcheck shell=sh disable=SC2154 # the included files set `tool` and `side`
# Prints the member's backups, its timelines and the room for a side copy, as the part of list.sh that runs as postgres.
# With BRIEF, it omits the timelines of the archive and the room, because each command of quorate waits for this reading.
# HOST is the name of this node, and MEMBER_HOSTS has the names and addresses of the members.
. ./layout.sh # include
. ./tools.sh # include

put() { printf '%s\t%s\n' "$1" "$2"; }

# A member can lose or damage its control file. Its WAL then shows the timeline that production has used.
print_wal_origin() {
  timeline=$(newest_timeline "$PGDATA/pg_wal")
  set -- "$PGDATA/pg_wal/$timeline"????????????????
  system=$(read_header "$1" 24)
  [ "$timeline" ] && [ "${system:-0}" != 0 ] || return 0
  put system "$system"
  put segment "$(stat -c %s "$1")"
  put timeline $((0x$timeline))
}

# The files of a user's table or sequence have a number from 16384 on, and 2995 lists the large objects (pg_largeobject_metadata).
has_no_tables() {
  found=$(find -L "$PGDATA/base" "$PGDATA/pg_tblspc" -type f \( -name 2995 -size +0 -o -name '[1-9][0-9][0-9][0-9][0-9]*' \
    ! -name '1[0-5][0-9][0-9][0-9]' ! -name '1[0-5][0-9][0-9][0-9]_*' \) -print -quit 2>/dev/null) && [ -z "$found" ]
}

# Another machine cannot read this from the member's files.
print_told() {
  [ -z "$MEMBER_SYSTEM" ] || put system "$MEMBER_SYSTEM"
  [ "$MEMBER_IS_EMPTY" != true ] || put empty yes
}

# Debian's timer for nightly dumps, since postgresql-common 226: pg_backupcluster(1).
print_timer() {
  case ${UNIT-} in postgresql@*) [ ! -e /lib/systemd/system/pg_dump@.timer ] || put timer "${UNIT#*@}" ;; esac
}

print_all() {
  load_source
  put now "$(date +%s)"
  if [ "${PGDATA-}" ]; then
    "$BIN/pg_controldata" 2>&1 | sed -nE "/CRC checksum does not match/q
      s/^Database system identifier: */system$tab/p
      s/^Bytes per WAL segment: */segment$tab/p
      s/^(Latest checkpoint's TimeLineID|Min recovery ending loc's timeline): */timeline$tab/p" | grep . || print_wal_origin
    for file in "$PGDATA"/pg_wal/*.history; do [ ! -r "$file" ] || print_history "${file##*/}" member <"$file"; done
  fi
  archive_mode=$(read_setting archive_mode 2>/dev/null) || true
  if [ -z "$tool" ]; then
    [ "$archive_mode" = off ] || put archives yes
    print_timer
    exit 0
  fi
  put tool "$tool"
  put archive_mode "$archive_mode"
  [ -z "${DUMPS-}" ] || put dump_folder "$DUMPS"
  [ -z "${HOST-}" ] || put host "$HOST"
  for host in ${MEMBER_HOSTS-}; do put member "$host"; done
  [ "${BRIEF-}" ] || put version "$(read_version)"
  if [ "${PGDATA-}" ]; then ! has_no_tables || put empty yes; elif [ "$tool" = dumps ]; then print_told; fi
  for purpose in test restore; do
    path=$(find_side "quorate-side-$purpose")
    [ -z "$path" ] || ! flock -n "$path" true || put copy "$path$tab$(stat -c %Y "$path")"
  done
  # A backup that fits on the fullest disk needs no measure.sh.
  [ "${BRIEF-}" ] || [ -z "${PGDATA-}" ] || put room "$(list_disks | sort -n | sed 's/ .*//; q')"
  side=''
  "${tool}_list"
}

# The shell reads this script from its input.
print_all </dev/null
