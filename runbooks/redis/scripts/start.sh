#!/bin/sh
# Starts Redis in the role that its files have, and waits until it has loaded its data.
set -e
. ./lib/server.sh # include
. ./lib/comparison.sh # include
find_server

rm -f "$(comparison_file)"
unfence_server
start_server || fail_with_log "Redis does not start. Repair the cause in this log."
tries=0
until read_info && [ "$(field loading)" = 0 ]; do
  if [ "$(field loading)" = 1 ]; then
    [ "$tries" = -1 ] || echo 'Redis loads its data.'
    tries=-1
  else
    case $info in 'no answer from '*) tries=$((tries + 4)) ;; *) tries=$((tries + 1)) ;; esac
    [ "$tries" -lt 120 ] && is_running || fail_with_log "Redis does not answer. Repair the cause in this log."
  fi
  sleep 0.25
done
