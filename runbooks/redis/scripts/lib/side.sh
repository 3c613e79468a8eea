# shellcheck shell=sh disable=SC2154,SC2034
# The side server, which loads a backup beside production. All its files are in the folder $SIDE.

# The process has this name, so that state.sh does not take it for a second server.
side_name=quorate-side

side_prefix() { echo "${data%/}/side-$port-"; }

# A unit with DynamicUser has its user only while it runs.
find_owner() {
  owner_name=$(option @user root)
  if owner=$(id -u "$owner_name" 2>/dev/null); then group=$(id -g "$owner_name"); return; fi
  owner=$(stat -Lc %u "$data") group=$(stat -Lc %g "$data")
}

# Prints the bytes of memory that the side server may take. A twentieth of the machine's memory stays free.
count_spare_memory() {
  awk '{ kib[$1] = $2 } END { printf "%.0f\n", (kib["MemAvailable:"] - kib["MemTotal:"] / 20) * 1024 }' /proc/meminfo
}

# Prints why this machine cannot run a side server, or nothing.
explain_isolation() {
  for tool in unshare setpriv flock mount; do
    command -v $tool >/dev/null || { echo "The side server needs the program $tool. Install util-linux."; return; }
  done
  problem=$(unshare --net --mount mount --bind /etc /etc 2>&1) ||
    echo "The side server needs a network namespace and a mount namespace ($problem). Allow root to create them."
}

# stop_side FOLDER: ends the server and its child, also those that a killed script has left.
stop_side() {
  for side_process in $(grep -lsx $side_name /proc/[0-9]*/comm | cut -d / -f 3); do
    [ "$(stat -Lc %d:%i "/proc/$side_process/cwd" 2>/dev/null)" != "$(stat -c %d:%i "$1")" ] ||
      kill -KILL "$side_process" 2>/dev/null || true
  done
}

# The script of a killed run can still work in the folder.
lock_side() {
  exec 9<"$1"
  until stop_side "$1"; flock -w 1 9; do :; done
}

# Redis has only one child at a time.
await_child() {
  while :; do
    read_info || fail_with_log "Redis does not answer ($info)."
    ! { has_field rdb_bgsave_in_progress 0 && has_field aof_rewrite_in_progress 0; } || return 0
    sleep 0.2
  done
}

print_snapshot_path() { echo "$(read_setting dir || echo "$data")/$(setting dbfilename dump.rdb)"; }

# A server that saves nothing starts empty. With the snapshot of a backup, it would start with old data.
# Call this just before BGSAVE, which begins within the 10 s of `ask`. The note outlasts a killed script.
note_own_snapshot() { echo "$(field run_id) $(($(date +%s) + 12))" >"$SIDE/own-snapshot"; }

# remove_own_snapshot FOLDER: the file stays if a later save has replaced it, or if its server has ended, because it can
# then be the only copy of the data.
remove_own_snapshot() {
  [ -s "$1/own-snapshot" ] && is_running || return 0
  read -r server_run latest_begin <"$1/own-snapshot"
  await_child
  save_began=$(($(field rdb_last_save_time) - $(field rdb_last_bgsave_time_sec)))
  # A person can have put another file there. The note was written 12 s before latest_begin, and the times are whole seconds.
  own_file=$(print_snapshot_path)
  written=$(stat -c %Y "$own_file" 2>/dev/null) || written=0
  if has_field run_id "$server_run" && [ "$save_began" -le "$latest_begin" ] &&
    [ "$written" -ge $((latest_begin - 13)) ] && [ "$written" -le "$(field rdb_last_save_time)" ]; then rm -f "$own_file"; fi
  rm "$1/own-snapshot"
}

remove_side() ( [ ! -d "$1" ] || { lock_side "$1"; remove_own_snapshot "$1"; rm -rf "$1"; } )

# Also removes the folders of earlier runs for this server.
create_side() {
  for old_side in "$(side_prefix)"*; do remove_side "$old_side"; done
  find_owner
  mkdir -m 700 "$SIDE" # unlike install, it names a full disk
  chown "$owner:$group" "$SIDE"
}

# The side server gets only the settings that decide how the data is loaded and stored. So it has no login, no renamed
# command and no primary. $1 is the name of its append-only file.
print_side_settings() {
  printf '%s\n' 'port 0' 'unixsocket side.sock' 'unixsocketperm 700' 'save ""' 'dbfilename backup.rdb' 'appendonly no' \
    'auto-aof-rewrite-percentage 0' "appendfilename \"$1\""
  printf '%s\n' "$lines" | DATA=$data awk '
    $1 == "loadmodule" && $2 !~ /^\// { $2 = ENVIRON["DATA"] "/" $2 }
    $1 ~ /^(databases|loadmodule|maxmemory|rdbcompression|list-compress-depth|(hash|list|set|zset|stream-node)-max-.*)$/'
}

# Starts the server in the present folder, and sets `side_pid`. It has no network, and production's folders are read-only for it.
# If memory runs out, the kernel kills it first.
start_side() {
  find_owner
  find_log_file
  ln -sf "$(command -v "$(option @program redis-server)")" $side_name
  chown -h "$owner:$group" side.conf
  # shellcheck disable=SC2016 # the inner shell expands them
  unshare --net --mount sh -ec '
    side=$PWD program=$1 owner=$2 group=$3
    shift 3
    echo 1000 >/proc/self/oom_score_adj
    mount --bind "$side" "$side"
    for folder; do
      [ -d "$folder" ] || continue
      mount --rbind "$folder" "$folder"
      mount -o remount,bind,ro "$folder"
    done
    cd "$side"
    exec setpriv --reuid "$owner" --regid "$group" --clear-groups --no-new-privs env -i PATH="$PATH" "./$program" ./side.conf
  ' sh $side_name "$owner" "$group" "$data" "$data/$(option appenddirname appendonlydir)" "${config%/*}" "${log_file%/*}" \
    >side.log 2>&1 </dev/null &
  side_pid=$!
}

ask_side() (
  unset REDISCLI_AUTH VALKEYCLI_AUTH
  timeout "${side_seconds:-60}" "$client" -s side.sock "$@" 2>&1 </dev/null | tr -d '\r'
)

# Sets `keys` and `lasting_keys`, which have no expiry, from $info. A hash ends with its last field. Redis 7.4 counts the hashes
# whose fields expire as subexpiry, and Valkey 9 as keys_with_volatile_items. A key can have both kinds of expiry.
count_keys() {
  read -r keys lasting_keys <<END
$(printf '%s\n' "$info" | awk -F '[=,]' '/^db[0-9]+:/ { own = $2
    for (i = 3; i < NF; i += 2) if ($i ~ /^(expires|subexpiry|keys_with_volatile_items)$/) own -= $(i + 1)
    all += $2; if (own > 0) lasting += own } END { printf "%.0f %.0f", all, lasting }')
END
}

# The manifest of Redis 7 names its files. With these names, they fit beside the old files, and one rename exchanges all.
side_log_name() { echo "$(option appendfilename appendonly.aof).${SIDE##*/side-}"; }
