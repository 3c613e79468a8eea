#!/bin/sh
# Brings the part of the machine NODE into the repository. It is no backup until a head names it.
# shellcheck source-path=SCRIPTDIR/lib
set -e
. ./lib/passes.sh # include
. ./lib/stored.sh # include

enter_backup
SERIES=$SERIES@$NODE
IFS=$tab read -r mode kib was_unfinished <begun
IFS=$tab read -r marks snapshot ended <copied
use_mode "$mode"
least_free=''
await_health >recovered </dev/null 2>/dev/null 9>&- &
health_watch=$!
[ "$(cat verdict)" = doubtful ] || remember_data
verdict=part
if [ "$MODE" = staged ]; then
  upload
  [ "$backup" ] || fail_with_errors "the repository does not list the part of $NODE"
  forget_drafts
fi
rm -f unfinished
wait "$health_watch"
[ "$(cat recovered)" = "$ended" ] ||
  echo "After the pause, the next health checks have taken $(format_seconds $(($(cat recovered) - ended)))."
