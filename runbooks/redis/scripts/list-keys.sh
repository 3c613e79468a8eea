#!/bin/sh
# shellcheck disable=SC2154 # the functions of lib set these variables
# Loads the data files of this member in a side server, and writes the list for redis.compare_keys. Prints its place as JSON.
# With WITH_SNAPSHOT, it also says whether the snapshot has the same data as the append-only files.
# The files stay as they are. A running server without append-only files first saves its data. RUN is the ID of the run.
# On the primary, UNLOADABLE_NOTE is the note for the case that Redis cannot load the files.
set -e
. ./lib/server.sh # include
. ./lib/save.sh # include
. ./lib/loading.sh # include
. ./lib/keys.sh # include
. ./lib/json.sh # include
. ./lib/comparison.sh # include
find_server

report_obstacle() { fail "$@"; }
fail_unsaved() { fail "$@"; }
refuse_file() { [ -z "${UNLOADABLE_NOTE-}" ] || store_comparison "$UNLOADABLE_NOTE"; fail "$1"; }

# A start can cut the last append-only file, so the side server gets copies of all but the snapshots.
share_files() {
  list_data_files | while read -r file; do
    mkdir -p "$(dirname "$SIDE/$file")"
    case $file in
    "$(option dbfilename dump.rdb)")
      [ "$has_log" != yes ] || [ "${WITH_SNAPSHOT-}" ] || continue
      ln -L "$data/$file" "$SIDE/$file" && continue ;;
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

# load_and_list FILE
load_and_list() {
  print_digest_settings >side.conf
  start_side
  await_side has_loaded
  list_keys "$1"
}

# A key can expire between two lists, and the times of expiry are rounded.
has_same_snapshot() {
  (has_log=no UNLOADABLE_NOTE=''; load_and_list snapshot-keys) 2>/dev/null || return
  now=$(date +%s)
  for list in keys snapshot-keys; do awk -v now="$now" '!$3 || $3 > now + 1' $list >$list.lasting || return; done
  paste -d ' ' keys.lasting snapshot-keys.lasting | awk 'NF != 6 || $1 $2 != $4 $5 || $3 > $6 + 1 || $6 > $3 + 1 { exit 1 }'
}

rm -f "$(comparison_file)"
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
load_and_list keys
equals_snapshot=false
if [ "${WITH_SNAPSHOT-}" ] && has_same_snapshot; then equals_snapshot=true; fi
remove_own_snapshot "$SIDE"
find . -mindepth 1 ! -name keys -delete
trap - EXIT
echo "{\"file\": $(quote "$SIDE/keys"), \"time\": $(date +%s), \"equals_snapshot\": $equals_snapshot}"
