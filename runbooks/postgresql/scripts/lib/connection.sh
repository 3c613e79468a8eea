# shellcheck shell=sh
# A part of state.sh. Finds the server's sockets. The member that sends the WAL lists a receiver under `connections`.

# find_connection PID: prints the local end of the connection of this process. ss needs 40 ms, so it is the second choice.
find_connection() {
  find_ipv4_connection "$1" 2>/dev/null && return
  { find "/proc/$1/fd" -lname 'socket:*' -printf '%l\n' || true; exec ss -Htne state established; } 2>/dev/null | awk '
    /^socket:/ { gsub(/[^0-9]/, ""); own["ino:" $0]; next }
    { for (i = 5; i <= NF; i++) if ($i in own) { gsub(/[][]/, "", $3); print $3; exit } }'
}

# Since Linux 5.14, fdinfo has the inode. /proc/net/tcp shows an address in the byte order of the processor, which is the
# opposite one on IBM Z, and only there /proc/sysinfo exists: https://docs.kernel.org/networking/proc_net_tcp.html
find_ipv4_connection() {
  [ ! -e /proc/sysinfo ] || return
  inodes=''
  for file in "/proc/$1/fd"/*; do
    [ -S "$file" ] || continue
    while read -r key value; do [ "$key" != ino: ] || inodes="$inodes${inodes:+|}$value"; done <"/proc/$1/fdinfo/${file##*/}"
  done
  [ "$inodes" ] && line=$(grep -m 1 -E "^ *([^ ]+ +){3}01 +([^ ]+ +){5}($inodes) " "/proc/$1/net/tcp") || return
  line=${line#*: } line=${line%% *}
  address=$((0x${line%:*}))
  echo "$((address & 255)).$((address >> 8 & 255)).$((address >> 16 & 255)).$((address >> 24)):$((0x${line#*:}))"
}

# add_local_names FACTS: adds the names in listen_addresses that lead only to this machine. Debian gives its own name 127.0.1.1.
add_local_names() {
  names=${1#*'"listen_addresses" : ['}
  add_lines local_names "$(printf '%s\n' "${names%%]*}" | tr -d '"' | tr , '\n' | grep '^[A-Za-z]' | while read -r name; do
    addresses=$(timeout 2 getent ahosts "$name") || continue
    printf '%s\n' "$addresses" | grep -qvE '^(127\.|::1 )' || echo "$name"
  done)"
}

# add_sockets PORT: adds the addresses at which a program listens on this port. The server starts if it gets one of its addresses:
# https://www.postgresql.org/docs/15/runtime-config-connection.html#GUC-LISTEN-ADDRESSES
add_sockets() {
  sockets=$(ss -Hltn "sport = :$1" 2>/dev/null) || return 0
  add "\"sockets\": [$(echo "$sockets" | awk 'NF {
    sub(/(%.*)?:[0-9]+$/, "", $4); gsub(/[][]/, "", $4); printf "%s\"%s\"", (NR > 1 ? ", " : ""), $4 }')]"
}
