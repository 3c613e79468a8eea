#!/bin/sh
# Prints how this member reaches its backups, for a side copy on another machine. The output can have secrets.
set -e
. ./lib/tools.sh # include
. ./../lib/folders.sh # include
. ./../dumps/lib/member.sh # include

{ print_source; [ -z "${HAS_DUMPS-}" ] || print_origin; } | base64 -w 0
