#!/bin/sh
# Deletes the list of list-keys.sh. RUN is the ID of the run.
set -e
. ./lib/server.sh # include
. ./lib/side.sh # include
find_server

data=$(limit=2; read_setting dir || echo "$data")
remove_side "$(side_prefix)$RUN"
