#!/bin/sh
# Reads the rows `path` and `skip`, and prints the rows for app.plan_copy. A walk through all files can take minutes, so the sizes
# are those of the last backup if it had the same paths.
# shellcheck source-path=SCRIPTDIR/lib
set -e
. ./lib/restic.sh # include

find_folders
rows=$(cat)
if [ "$rows" = "$(cat "$home/measured" 2>/dev/null)" ]; then cat "$home/sizes"; else printf '%s\n' "$rows" | measure_paths; fi
print_row spare "$(spare_kib "$root")" "$(du -sk "$home/staging" 2>/dev/null | cut -f 1)"
