#!/bin/sh
# Kills the server without a chance to save, and keeps systemd from starting it again. A stop job cannot do this, because its
# SIGTERM also wakes a frozen server, which then saves (SIGCONT in systemd.kill(5)).
set -e
. ./../scripts/lib/server.sh # include
find_server

drop_in=/run/systemd/system/${unit%.service}.service.d/zz-quorate-drill.conf
trap 'rm -f "$drop_in"; systemctl daemon-reload' EXIT
mkdir -p "${drop_in%/*}"
printf '%s\n' '[Service]' Restart=no >"$drop_in"
systemctl daemon-reload
systemctl kill -s KILL "$unit" || true
while is_running; do sleep 0.1; done
systemctl stop "$unit"
