# shellcheck shell=sh disable=SC2154
# Compares the addresses in the settings with those of the machine and of the member list.

# Prints a problem if etcd would listen at an address that this machine lacks.
explain_listening() {
  # dash's `read` takes one byte at a time, and fails on a number in /proc/sys (seen with dash 0.5.12).
  [ "$(cat /proc/sys/net/ipv4/ip_nonlocal_bind)" = 0 ] && command -v ip >/dev/null || return 0
  local_host=
  for setting in listen-peer-urls listen-client-urls; do
    find_value "$boot_options" "$setting"
    while [ -n "$value" ]; do
      host=${value%%,*} && host=${host#*://} && host=${host%:*}
      case $value in *,*) value=${value#*,} ;; *) value= ;; esac
      case $host in '' | *[!0-9.]* | 0.0.0.0 | 127.* | "$local_host") continue ;; esac
      case $(ip route get "$host") in local*) local_host=$host; continue ;; esac
      echo "etcd would not start, because this machine lacks the address $host in $setting." \
        "Give it this address, or write its new address into all URLs in the settings of etcd."
      return
    done
  done
} 2>/dev/null

answers_at() { get "$peer_ca" "$peer_cert" "$peer_key" "$1/version" >/dev/null 2>&1; }

# find_old_peer LIST: prints this member's URL in the member list, if the member has left it. etcd ignores the option
# initial-advertise-peer-urls after its first start, so the option can be the outdated one. The URL that answers is right.
find_old_peer() {
  case $1 in *"\"$peer\"],\"name\":\"$name\""*) return ;; esac
  listed=$(printf '%s\n' "$1" | name=$name awk -v RS='{' '
    index($0, "\"name\":\"" ENVIRON["name"] "\"") && match($0, /"peerURLs":\[[^]]*/) {
      urls = substr($0, RSTART + 12, RLENGTH - 12); gsub(/"/, "", urls); found++
    }
    END { if (found == 1) print urls }')
  case ,$listed, in ,, | *",$peer,"*) return ;; esac
  answers_at "$peer" || return 0
  # If the list has the new URL for another member, the machines have exchanged addresses, so the old URL can answer too.
  case $1 in *"\"$peer\""*) ;; *) ! answers_at "${listed%%,*}" || return 0 ;; esac
  echo "${listed%%,*}"
}

# find_closed_url ADVERTISED LISTENING: prints the first advertised URL that refuses a connection. On its own machine, a name can
# lead to 127.0.1.1, and an address behind NAT to a router. So the URL must have an address of this machine, unless etcd listens
# only on loopback. Only the verbose output of curl 7.88 distinguishes a refusal from a missing route.
# Without the client's certificates, etcd would log a rejected connection, which diagnose shows as a warning.
find_closed_url() {
  is_local_only=true
  ! echo "$2" | tr , '\n' | grep -qvE '^unixs?:|://(localhost|127\.[0-9.]+|\[::1\]):' || is_local_only=false
  echo "$1" | tr , '\n' | grep -E '^https?://' | while read -r advertised; do
    "$is_local_only" || hostname -I 2>/dev/null | tr ' ' '\n' | grep . | grep -qxF "$(list_addresses "$advertised")" || continue
    said=$(export LC_ALL=C; get "$ca" "$cert" "$key" --verbose "$advertised/version" 2>&1) ||
      case $?:$said in 7:*'Connection refused'*) echo "$advertised"; break ;; esac
  done
}
