# shellcheck shell=sh
# The setting quorate.timeline is the mark that the boot guard believes: "TIMELINE TIME", and perhaps the word "contested".
# quorate has made a member with this timeline the primary at this time, in seconds since 1970. A primary is contested until the
# primary before it has rejoined. Each member that follows a primary takes its mark.
. ./login.sh # include

# read_mark DATA
read_mark() {
  found_mark=''
  while IFS= read -r mark_line || [ "$mark_line" ]; do
    case $mark_line in "quorate.timeline = '"*"'") found_mark=${mark_line#*\'} found_mark=${found_mark%\'} ;; esac
  done 2>/dev/null <"$1/postgresql.auto.conf" || true
  [ -z "$found_mark" ] || printf '%s\n' "$found_mark"
}

# edit_mark MARK [SETTING]: reads postgresql.auto.conf, and prints it with this mark, and without the setting. An empty MARK
# removes the mark.
edit_mark() {
  sed -E "/^\\s*(quorate\\.timeline${2:+|$2})[[:space:]=]/Id"
  [ -z "$1" ] || echo "quorate.timeline = '$1'"
}

# read_primary_mark IDENTITY: prints the mark of the primary with this answer to IDENTIFY_SYSTEM, or nothing. On the first
# timeline, the question would usually put an error into the log.
read_primary_mark() {
  case $1 in *'|1|'*) return 0 ;; esac
  found_mark=$(ask_primary 'SHOW quorate.timeline' 2>/dev/null) || return 0
  case ${found_mark% contested} in *[!0-9\ ]* | *\ *\ *) ;; [0-9]*\ [0-9]*) echo "${found_mark% contested}" ;; esac
}

# write_mark MARK: gives this running server the mark, and reads it back. A new session reads the files as the server has them.
write_mark() {
  replace_file "$PGDATA/postgresql.auto.conf" edit_mark "$1" && "$BIN/pg_ctl" reload -s || return
  for _ in 1 2 3 4 5; do
    [ "$("$BIN/psql" -XAtqw -d postgres -c "select current_setting('quorate.timeline', true)")" != "$1" ] || return 0
    sleep 0.2
  done
  return 1
}

read_own_timeline() {
  hex=$("$BIN/psql" -XAtqw -d postgres -c 'select left(pg_walfile_name(pg_current_wal_lsn()), 8)') && echo $((0x$hex))
}

# choose_time MARK…: prints the present time, or a time after all these marks if the clock of this host is behind.
choose_time() {
  chosen_time=$(date +%s)
  for earlier_mark; do
    earlier_mark=${earlier_mark% contested}
    case ${earlier_mark#* } in '' | 0* | *[!0-9]*) continue ;; esac
    [ "${earlier_mark#* }" -lt "$chosen_time" ] || chosen_time=$((${earlier_mark#* } + 1))
  done
  echo "$chosen_time"
}

warn_of_mark() { echo "quorate cannot set quorate.timeline, so a boot guard can take another member for the primary." >&2; }

# Marks this new primary. A failure must not stop the promotion.
mark_promotion() {
  own_timeline=$(read_own_timeline) && write_mark "$own_timeline $(choose_time "$(read_mark "$PGDATA")") contested" ||
    warn_of_mark
}

# is_newer_mark A B: whether quorate has chosen the primary of A, on another timeline, after that of B.
is_newer_mark() { echo "${1% contested} $2" | awk '{ exit !(NF >= 4 && $1 != $3 && $2 > $4) }'; }

# mark_rejoin MARK WAS_PRIMARY: updates the mark of this primary when a member with this mark rejoins.
# If the member gives up a later promotion, an absent replica can still have its mark. A newer time outranks it.
mark_rejoin() {
  own_mark=$(read_mark "$PGDATA") own_timeline=$(read_own_timeline) || return
  if [ "$1" ] && { [ "${1%% *}" -gt "$own_timeline" ] || is_newer_mark "$1" "$own_mark"; }; then
    write_mark "$own_timeline $(choose_time "$own_mark" "$1")"
  elif [ "$2" = true ] && [ "$own_mark" != "${own_mark% contested}" ]; then
    write_mark "${own_mark% contested}"
  fi
}
