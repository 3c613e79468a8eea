#!/bin/sh
# Ends a script or a function that blocks Redis. Redis refuses this if it has written. Prints as JSON whether Redis works again.
set -e
. ./lib/server.sh # include
find_server

is_busy() { case $(limit=3; ask ping) in BUSY*) ;; *) return 1 ;; esac; }

if is_busy; then
  for kind in script function; do ask $kind kill >/dev/null || true; done
  for _ in 1 2 3 4 5; do is_busy || break; sleep 0.2; done
fi
has_ended=false
! read_info || has_ended=true
echo "{\"has_ended\": $has_ended}"
