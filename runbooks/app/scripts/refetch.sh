#!/bin/sh
# Without room for a copy, the side copy has used the fetched files.
set -e
. ./lib/fetch.sh # include

enter_work
remove_side_copy
fetch_backup
