#!/bin/sh
# Prints the member's backups, for postgresql.parse_backups. It changes nothing. It runs as postgres, or with DUMPS as root,
# who usually owns the dumps. They count only if the member has no other tool.
set -e

# list_own [PREFIX…]
list_own() {
  "$@" sh -es <<'END_OF_LIST'
. ./lib/list.sh # include
END_OF_LIST
}

[ "${DUMPS-}" ] || { list_own; exit; }
own=$(list_own runuser -u postgres --)
printf '%s\n' "$own"
! printf '%s\n' "$own" | grep -qx 'tool.dumps' || (
  printf '%s\n' "$own" | grep -qx 'empty.yes' || IS_EMPTY=false
. ./../dumps/lib/find.sh # include
)
