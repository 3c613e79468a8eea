#!/bin/sh
# Removes the fence, and starts the server unless it runs. If MUST_STREAM is true, it waits until the server streams.
set -e
. ./lib/stop.sh # include
. ./lib/folders.sh # include

[ ! -d "$(saved_folder "$PGDATA")" ] || fail "A pg_rewind did not finish. Run postgresql/rejoin."
! has_half_copy "$PGDATA" || fail "A copy did not finish. Run postgresql/rejoin."
list_folders "$PGDATA" | while read -r _ folder; do
  for side in "$folder.quorate" "$folder/quorate"; do [ ! -d "$side" ] || rmdir "$side" 2>/dev/null || true; done
done
# A stop that has failed or timed out continues, and PostgreSQL cannot cancel it.
! is_server_stopping || stop_server
[ ! -e "$(kept_note "$PGDATA")" ] || as_postgres rm "$(kept_note "$PGDATA")"
unfence_data "$PGDATA"
unfence_service
is_server_running || start_server
# A crash recovery can take long, or fail.
until [ -e "$PGDATA/standby.signal" ] || has_server_status ready; do
  ! has_server_status stopping || fail_with_log "PostgreSQL stops again."
  is_server_running || fail_with_log "PostgreSQL has stopped again."
  sleep 0.2
done
[ "$MUST_STREAM" = true ] || exit 0
. ./await-stream.sh # include
