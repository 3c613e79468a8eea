#!/bin/sh
# Copies the data of the machine NODE while the stack works. app.pause then copies the last changes.
# shellcheck source-path=SCRIPTDIR/lib
set -e
. ./lib/first.sh # include

enter_backup
SERIES=$SERIES@$NODE
prepare_copy
for attempt in 1 2 3 4 5; do
  copy_while_running
  [ -z "$snapshot" ] && remove_obstacle "$attempt" || break
done
[ "$snapshot" ] || fail_with_errors "restic has failed"
print_row "$MODE" "$kib" "$was_unfinished" >begun
