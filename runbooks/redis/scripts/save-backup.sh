#!/bin/sh
# Lets the running server write a snapshot, and puts it into the new folder $SIDE as backup.rdb.
# Prints its keys and its memory as JSON.
set -e
. ./lib/server.sh # include
. ./lib/side.sh # include
find_server

create_side
lock_side "$SIDE"
snapshot=$(print_snapshot_path)
stamp_snapshot() { stat -Lc '%i %y' "$snapshot" 2>/dev/null || true; }

trap 'remove_own_snapshot "$SIDE"' EXIT
trap 'exit 1' HUP INT TERM PIPE
while :; do
  await_child # a present child has older data
  old_stamp=$(stamp_snapshot)
  # The files count only if nothing can change the setting in the running server.
  save_points=$(read_setting save) || { save_points=unknown; [ "$(command_name config)" ] || save_points=$(option save default); }
  if [ -z "$old_stamp$save_points" ]; then note_own_snapshot; fi
  answer=$(ask bgsave) || true
  case $answer in
  'Background saving started'*) break ;;
  *'already in progress'* | *'child process'*) rm -f "$SIDE/own-snapshot"; sleep 1 ;;
  *NOPERM*) fail "quorate may not send BGSAVE. Run and save: ACL SETUSER ${user:-default} +bgsave" ;;
  *) fail "Redis has refused the command BGSAVE: $answer" ;;
  esac
done
await_child
[ "$(field rdb_last_bgsave_status)" = ok ] || fail_with_log "Redis has not saved its data. Repair the cause in this log."
[ "$(stamp_snapshot)" != "$old_stamp" ] || fail "Redis has not written $snapshot. Correct the setting 'data', or try again."
ln -L "$snapshot" "$SIDE/backup.rdb" 2>/dev/null || cp -pL "$snapshot" "$SIDE/backup.rdb"
count_keys
echo "{\"keys\": $keys, \"memory\": $(field used_memory)}"
