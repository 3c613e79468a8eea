#!/bin/sh
# Fails unless root can confine a side copy on this machine, as replay.sh and load.sh do. The mounts end with the script.
set -e
set -- --mount --net --ipc
[ -z "${HAS_DUMPS-}" ] || set -- "$@" --pid --fork --mount-proc
MOUNTS=$(printf '/tmp\t/tmp') SOCKETS='' SIDE_PATH=/tmp unshare "$@" sh -es <<'END_OF_TRIAL' && exit
. ./lib/confine.sh # include
exec setpriv --reuid postgres --regid "$(id -g postgres)" --init-groups --no-new-privs true
END_OF_TRIAL
[ -z "${OTHER_WAY-}" ] || echo "$OTHER_WAY"
echo "A side copy needs mount${HAS_DUMPS:+, process} and network namespaces, which root cannot create on this machine" >&2
exit 1
