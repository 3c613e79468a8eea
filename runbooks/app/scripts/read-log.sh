#!/bin/sh
# Reads lines "SERVICE CONTAINER", and prints the last lines of each log.
. ./lib/mask.sh # include

while read -r service container && [ "$container" ]; do print_log "$container" </dev/null | sed "s/^/$service: /"; done
