#!/bin/sh
# Stops Redis, and keeps it from starting, also after a reboot.
#
# A mask would hide the options of the unit, and fails for a unit file in /etc.
set -e
. ./lib/server.sh # include
find_server

mkdir -p "${fence%/*}"
printf '%s\n' '# quorate has fenced this server. To lift the fence, run redis/rejoin.' '[Unit]' \
  "AssertPathExists=!$(echo "$fence" | sed 's/%/%%/g')" >"$fence"
sync -f "$fence"
systemctl daemon-reload
systemctl stop "$unit"
