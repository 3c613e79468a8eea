#!/bin/sh
# Checks that this primary can commit a write.
#
# Only a transaction that has written WAL waits for synchronous standbys. The server has no timeout
# for this wait. The arguments are further options of psql.
. ./lib/session.sh # include

timeout 20 "$BIN/psql" -XAtqw -v ON_ERROR_STOP=1 -d postgres -c 'create temporary table quorate () on commit drop' "$@" && exit
[ $? != 124 ] || echo "The server is the primary, but its commits wait. If a synchronous" \
  "standby is missing, run postgresql/rejoin, or change synchronous_standby_names." >&2
exit 1
