#!/bin/sh
# Provides data/side for the side copy. Its writes must never reach production, so a restore tests a copy of the fetched files.
# Without room for this copy, it fetches them a second time.
set -e
. ./lib/fetch.sh # include

print_copied() { echo "Copied $(du -sm data/side | cut -f 1) of $((KIB / 1024)) MB for the test."; }

enter_work
remove_side_copy
rm -f unfetched
# Each machine of a stack needs room only for its own part, so a restore can go on without its test.
if [ "$PURPOSE" = trial ] && ! (remove_fetched; create_data_folder) 2>errors; then
  mv errors unfetched
  exit
fi
fetch_backup
if [ "$PURPOSE" = restore ] && can_take data/ "$KIB"; then
  watch_disk data/ print_copied cp -a --reflink=auto data/tree data/side || fail "$(head -n 1 errors)"
else
  rm fetched
  sync .
  mv data/tree data/side
fi
[ "$PURPOSE" != restore ] || echo "The fetched backup is in $(realpath data)."
