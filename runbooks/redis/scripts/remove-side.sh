#!/bin/sh
# Ends the side server, and deletes its folder $SIDE.
set -e
. ./lib/server.sh # include
. ./lib/side.sh # include

[ ! -e "$SIDE/own-snapshot" ] || find_server
remove_side "$SIDE"
