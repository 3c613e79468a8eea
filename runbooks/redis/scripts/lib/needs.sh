# shellcheck shell=sh disable=SC2154
# What a member needs for a new role. Each function prints a problem of $node with its remedy, or nothing.
# $info is empty while the server is down.

# explain_command COMMAND ARGUMENT...: the arguments are invalid, so the server can only refuse them.
explain_command() {
  answer=$(ask "$@") || true
  case $answer in NOPERM* | *'unknown command'*) name=$(echo "$1" | tr '[:lower:]' '[:upper:]') ;; esac
  case $answer in
  NOPERM*) echo "quorate may not send $name to $node. On $node, run and save 'ACL SETUSER ${user:-default} +$1'." ;;
  *rename-command*) echo "$node has disabled $name. On $node, remove 'rename-command $name' from $config, and" \
    "$(advise_restart)" ;;
  *'unknown command'*) echo "$node does not know $name. Restart it after a change of rename-command, or upgrade it to 6.2." ;;
  esac
}

# The program can be missing, and that of BusyBox lacks these options.
as_owner() { setpriv --reuid "$owner" --regid "$group" --init-groups "$@" 2>/dev/null; }

# A replica writes the copy of the primary to its data folder, even if it saves nothing else. $room is from print_room.
explain_disk() {
  get_option owner @user root
  get_field pid process_id
  # shellcheck disable=SC2086 # five words
  set -- $room
  if [ $# = 0 ]; then
    echo "The data folder $data is missing on $node. Mount or create it there."
  elif [ "$2" != 0 ] && [ "$1" -lt 1024 ]; then
    explain_full_disk "$node" "$data"
  elif [ "$4" != 0 ] && [ "$3" = 0 ]; then
    echo "The disk of $node has no free inodes. Delete files there. To see how many are used: df -i $data"
  elif [ ! -w "$data" ]; then
    echo "The data folder $data is read-only on $node. Repair its file system."
  elif group=$(id -g "$owner" 2>/dev/null) && ! as_owner test -w "$data" && as_owner true; then
    echo "Redis cannot write to its data folder $data on $node. Let the user $owner write there, or change 'dir'."
  elif [ "$pid" ] && [ -d "/proc/$pid/root$data" ] && [ ! -w "/proc/$pid/root$data" ] && is_server_process "$pid"; then
    explain_read_only_folder "$data"
  elif has_field rdb_last_bgsave_status err; then
    echo "$node cannot save its data, so it can neither stop nor accept writes. Repair the cause in its log, and send BGSAVE."
  fi
}
