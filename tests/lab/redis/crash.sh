#!/bin/sh
# crash.sh UNIT: kills Redis, and keeps systemd from starting it again. A stop job would wake a frozen server, which then saves.
drop_in=/run/systemd/system/${1%.service}.service.d/crash.conf
printf '%s\n' '[Service]' Restart=no | install -D -m 644 /dev/stdin "$drop_in"
systemctl daemon-reload
systemctl kill -s KILL "$1"
while systemctl is-active --quiet "$1"; do sleep 0.05; done
systemctl stop "$1"
rm "$drop_in"
systemctl daemon-reload
