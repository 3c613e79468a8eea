#!/bin/sh
# Provides data/side for the side copy. Its writes must never reach production, so a restore tests a copy of the fetched files.
# Without room for this copy, it fetches them a second time.
set -e
. ./lib/fetch.sh # include

print_copied() { echo "Copied $(du -sm data/side | cut -f 1) of $((KIB / 1024)) MB for the test."; }

enter_work
remove_side_copy
fetch_backup
if [ "$PURPOSE" = restore ] && can_take data/ "$KIB"; then
  watch_disk data/ print_copied cp -a --reflink=auto data/tree data/side || fail "$(head -n 1 errors)"
else
  rm fetched
  sync .
  mv data/tree data/side
fi
[ "$PURPOSE" = test ] || echo "The fetched backup is in $(realpath data)."
