#!/bin/sh
# Prints the slot, the timeline and the mark of this stopped member as JSON, and the copy that an unfinished rejoin has kept.
set -e
. ./lib/folders.sh # include
. ./lib/json.sh # include
. ./lib/mark.sh # include
. ./lib/records.sh # include
. ./lib/stopped.sh # include

PGDATA=$(resolve_path "$PGDATA")
list_folders "$PGDATA" | while read -r _ folder; do create_folder "$folder"; done
saved=$(saved_folder "$PGDATA")
[ ! -d "$saved" ] || restore_own_entries "$saved" "$PGDATA"
slot=''
if [ -e "$CONFIG/postgresql.conf" ]; then
  slot=$(read_setting primary_slot_name)
  load_settings "$CONFIG" "$PGDATA"
  # A primary ignores the target of an earlier restore. A replica stops there, or promotes itself.
  for name in recovery_target recovery_target_lsn recovery_target_name recovery_target_time recovery_target_xid; do
    [ -z "$(read_setting $name '')" ] ||
      fail "Remove $name from the settings of this member, or it could become a second primary."
  done
  # Before version 16, a forgotten trigger file promotes a replica when it starts.
  trigger=$(read_setting promote_trigger_file '' 2>/dev/null) || trigger=''
  [ -z "$trigger" ] || (cd "$PGDATA" && { [ ! -e "$trigger" ] || mv -v -- "$trigger" "$trigger.before-quorate" >&2; }) ||
    fail "Remove $trigger, or the member becomes a second primary."
fi
timeline=$(newest_timeline "$PGDATA/pg_wal")
past=$(digest_history "$timeline")
add "\"slot\": \"$slot\", \"timeline\": $((0x${timeline:-0})), \"past\": \"$past\""
add_text mark "$(read_mark "$PGDATA")"
[ -e "$PGDATA/standby.signal" ] || add '"was_primary": true'
kept=''
{ IFS= read -r kept <"$(kept_note "$PGDATA")"; } 2>/dev/null || true
[ ! -e "$kept/quorate-read" ] || add_text kept "$(name_readable_data "$kept")"
finish 0
