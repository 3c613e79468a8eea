#!/bin/sh
# shellcheck disable=SC2154 # the functions of lib set these variables
# Loads the data files of this member in a side server, and prints the number and a digest of its keys.
# EXPECTED can have this line from the primary. The script then fails if the data differs.
# The files stay as they are. A running server without append-only files first saves its data. RUN is the ID of the run.
set -e
. ./lib/server.sh # include
. ./lib/save.sh # include
. ./lib/loading.sh # include
find_server

report_obstacle() { fail "$@"; }
fail_unsaved() { fail "$@"; }
refuse_file() { fail "$1"; }

# A start can cut the last append-only file, so the side server gets copies of all but the snapshots.
share_files() {
  list_data_files | while read -r file; do
    mkdir -p "$(dirname "$SIDE/$file")"
    case $file in
    "$(option dbfilename dump.rdb)") [ "$has_log" != yes ] || continue; ln -L "$data/$file" "$SIDE/$file" && continue ;;
    *.rdb) ln -L "$data/$file" "$SIDE/$file" && continue ;;
    esac 2>/dev/null
    has_room "$SIDE" $(($(stat -Lc %s "$data/$file") / 1024)) || fail "$data has no room for a copy of $file. Free space there."
    cp -pL "$data/$file" "$SIDE/$file"
  done
  find "$SIDE" -type d -exec chown "$owner:$group" {} +
}

# As a replica, the side server lets no key expire. Since Redis 7, DEBUG needs a setting, which older versions refuse.
print_digest_settings() {
  print_side_settings "$(option appendfilename appendonly.aof)"
  printf '%s\n' 'replicaof 127.0.0.1 0' "appendonly $has_log" "dbfilename \"$(option dbfilename dump.rdb)\""
  [ -z "$(option appenddirname)" ] || echo "appenddirname \"$(option appenddirname)\""
  case $(print_side_version) in *' '[1-6].*) ;; *) echo 'enable-debug-command yes' ;; esac
}

problem=$(explain_isolation)
[ -z "$problem" ] || fail "$problem"
has_log=$(option appendonly no) has_neighbor=''
if has_data_in_memory; then
  has_neighbor=yes
  await_child
  complete_files
fi
SIDE=$(side_prefix)$RUN
trap 'cd /; remove_side "$SIDE"' EXIT
trap 'exit 1' HUP INT TERM PIPE
create_side
share_files
cd "$SIDE"
print_digest_settings >side.conf
start_side
await_side has_loaded
count_keys
digest=$(side_seconds=3600 ask_side debug digest)
case $digest in '' | *[!0-9a-f]*) fail "The side server gives no digest: $digest" ;; esac
echo "$keys keys, digest $digest"
case ${EXPECTED-$digest} in
*"$digest"*) ;;
*) fail "This replica has other data ($keys keys) than the files of the primary (${EXPECTED%% *} keys)." ;;
esac
