#!/bin/sh
# Prints as JSON how the data of this fenced member relates to the primary's. postgresql.choose_way judges these facts.
# The variables are those of postgresql.history. If READS_WAL is true, the member replays its own WAL, and can then start as a
# replica. The script removes no commit.
set -e
. ./lib/rewind.sh # include
. ./lib/json.sh # include

# add_answer NAME COMMAND…: adds whether the command succeeds.
add_answer() { name=$1; shift; if "$@"; then add "\"$name\": true"; else add "\"$name\": false"; fi; }

# A former primary on the primary's timeline has been promoted at the same position, and has other WAL under this name.
is_ancestor() { [ "$SHARED" != 0 ] && { [ -e standby.signal ] || [ "$TIMELINE" != "$CURRENT" ]; }; }
# The script reads pg_control only before it replays the WAL.
read_old_control() { find_control_line "$control" "$1"; }
has_same_system() { [ "$(read_old_control 'Database system identifier')" = "$SYSTEM" ]; }

# After a switchover, the last record is the checkpoint of the clean stop, and the primary's timeline begins right after it.
is_handed_over() {
  [ "$WAS_RUNNING" = true ] && [ "$checkpoint" -lt "$SHARED" ] && [ "$(find_end pg_wal "$checkpoint" "$SHARED")" = "$SHARED" ]
}

# Prints the end of a cleanly stopped primary's WAL if it needs no replay, which would empty the unlogged tables.
find_clean_end() {
  [ "$state" = 'shut down' ] && checkpoint=$(bytes "$(read_old_control 'Latest checkpoint location')") || return 0
  if is_handed_over; then
    echo "$SHARED"
  elif [ "$checkpoint" -ge "$SHARED" ] && range=$(find_range pg_wal) && [ "$range" ]; then
    find_end pg_wal "$checkpoint" "${range#* }"
  fi
}

# The WAL can end inside a record. The server would then ask the primary for the rest, which the new timeline lacks.
cut_incomplete_record() {
  range=$(find_range pg_wal) && ! has_later_records pg_wal "$end" "${range#* }" ||
    fail "The WAL of this member is damaged after $(lsn "$end")."
  # The tables of a primary can have changes up to the true end of its WAL, and it had all WAL that it has sent.
  [ "$end" -ge "$SHARED" ] || ! grep -q '^# quorate' standby.signal ||
    fail "The WAL of this former primary ends at $(lsn "$end"), so a part is missing."
  [ "$end" -le "$SHARED" ] || return 0
  for start in $(list_written pg_wal); do
    [ "$start" -lt "$end" ] || rm -f "pg_wal/$(segment "$start")" "pg_wal/archive_status/$(segment "$start")".*
  done
  [ $((end % size)) = 0 ] || head -c $((size - end % size)) /dev/zero |
    dd of="pg_wal/$(segment "$end")" bs=64k seek=$((end % size)) oflag=seek_bytes conv=notrunc,fsync status=none
}

# Prints the end of the WAL, or fails with the reason why the WAL cannot be used.
read_wal() {
  state=$(read_old_control 'Database cluster state')
  # Only after a clean shutdown is the end of the WAL known without pg_waldump.
  [ "$TIMELINE" = "$CURRENT" ] || [ "$state" = 'shut down' ] || why=$(check_wal_reader) ||
    fail "quorate cannot read the WAL of this member: $why."
  mark_as_replica
  end=$(find_clean_end)
  # The checkpoint of a handover is the last record, and it is complete.
  if [ "$end" != "$SHARED" ]; then
    [ "$end" ] || end=$(replay_own_wal)
    [ "$TIMELINE" = "$CURRENT" ] || cut_incomplete_record
  fi
  [ "$end" -gt "$SHARED" ] || : >standby.signal
  echo "$end"
}

add_own_commits() {
  [ "$(find_end pg_wal "$SHARED" "$end")" = "$end" ] && commits=$(list_commits pg_wal "$SHARED" "$end") || return 0
  add "\"own_commits\": $(echo "$commits" | grep -c . || true)"
}

# A kept copy lies beside its folder. In a mount point, it lies inside, where pg_rewind would delete it.
is_copy_outside() {
  folders=$(list_folders "$PGDATA")
  echo "$folders" | while read -r _ folder; do
    kept=$(place "$folder" before)
    echo "$folders" | while read -r _ other; do case $kept in "$other"/*) exit 1 ;; esac; done || exit
  done
}

add_rewind_facts() {
  add_own_commits
  add_answer is_copy_outside is_copy_outside
  endangered=$(list_endangered | sed -n 1p)
  if [ "$endangered" ]; then
    add_text rewind_error "it could delete $endangered"
  elif ! said=$(run_pg_rewind --dry-run); then
    add_text rewind_error "$(printf '%s\n' "$said" | tail -n 2)"
  fi
}

accept_login
PGDATA=$(resolve_path "$PGDATA")
stop_replay
if [ -d "$(saved_folder "$PGDATA")" ]; then add_text unfinished pg_rewind; finish 0; fi
if has_half_copy "$PGDATA"; then add_text unfinished copy; finish 0; fi
cd "$PGDATA"
control=$(print_control_file)
add_answer is_synced is_synced
add_answer has_data test -e global/pg_control
add_answer has_same_system has_same_system
add_answer is_ancestor is_ancestor
[ "$READS_WAL" = true ] && ! is_synced && has_same_system && is_ancestor || finish 0

size=$(read_old_control 'Bytes per WAL segment') timeline=$(printf %08X "$TIMELINE")
# In a condition, the shell would ignore set -e inside the function.
set +e
said=$(set -e; read_wal 2>&1)
status=$?
set -e
if [ "$status" != 0 ]; then add_text wal_error "$said"; finish 0; fi
end=${said##*"$line_end"}
add "\"wal_end\": $end"
add_answer has_restore_command test -n "$(read_setting restore_command)"
[ "$end" -le "$SHARED" ] || add_rewind_facts
finish 0
