#!/bin/sh
# Prints the newest backup of the cluster CLUSTER in FOLDER, and its age in hours. The names of the
# files have their time, so a copy keeps the order.
set -e

for file in "$FOLDER/$CLUSTER"-[0-9]*T*Z.db; do newest=$file; done
[ -f "$newest" ] || exit 0
newest=$(cd "$FOLDER" && pwd)/${newest##*/}
echo "$newest"
echo $((($(date +%s) - $(date -r "$newest" +%s)) / 3600))
