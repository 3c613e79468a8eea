# shellcheck shell=sh disable=SC2154,SC2034,SC2030,SC2031
# The link from a replica to its primary.

# Takes the variables of redis.link. A dash is an address that the site does not know.
read_link() {
  node=$NODE primary=$PRIMARY address=${PRIMARY_ADDRESS:--} primary_port=${PRIMARY_PORT:-$replication_port}
}

# explain CAUSE REMEDY…: prints a line for each of the two.
explain() { printf '%s\n' "$1"; shift; printf '%s\n' "$*"; }

explain_closed_port() {
  explain "$primary accepts no connection at $address:$primary_port." \
    "If this 'address' is right, open the port in its firewall," \
    "or add the address to 'bind'. To avoid a restart, also send on $primary: CONFIG SET bind '127.0.0.1 $address'"
}

explain_protected_mode() {
  explain "$primary refuses other machines, because it has no password." "On $primary, set requirepass or 'protected-mode no'," \
    "in the configuration file and with CONFIG SET."
}

# Prints why $node could not follow $primary at $address:$primary_port. Logs in as the server would.
# REPLCONF without arguments changes nothing.
explain_link() (
  [ "$address" != - ] || { explain "The replicas need the address of $primary." "Add 'address' to this node."; exit; }
  replica_user=$(setting masteruser) replica_password=$(setting masterauth)
  answer=$(
    user=$replica_user password=$replica_password host=$address port=$primary_port limit=${link_seconds:-4}
    [ "$password" ] || user=''
    uses_tls=$(option tls-replication no) tls_ca='' tls_cert='' tls_key=''
    find_tls_files
    printf 'ping\nreplconf\n' | run_client 2>&1 || [ $? != 124 ] || echo 'timed out'
  )
  case $answer in
  *'Connection refused'*) explain_closed_port ;;
  *DENIED*) explain_protected_mode ;;
  *'without any password'*)
    explain "$primary has no password, but the other members send one." \
      "On $primary, set requirepass as on the other members, in the configuration file and with CONFIG SET." ;;
  *WRONGPASS* | *'invalid password'* | *NOAUTH*) explain_refused_login ;;
  *NOPERM*) explain_rights ;;
  *OK | *OK"$newline"*)
    case $(ask_at "$address" "$primary_port" acl dryrun "${replica_user:-default}" psync '?' -1) in
    NOPERM*) ;;
    *'no permissions'*) explain_rights ;;
    esac ;;
  *'timed out'* | *'No route'*)
    explain "$node gets no answer from $primary at $address:$primary_port." \
      "Open this port for $node in the firewall of $primary." ;;
  *)
    explain "$node cannot connect to $primary at $address:$primary_port (${answer%%"$newline"*})." \
      "Compare the address, and tls-replication and the certificates on both members." ;;
  esac
)

# The password that the clients use must stay.
explain_refused_login() {
  if [ "$replica_password" ]; then
    explain "$primary refuses the masterauth of $node." "Give all members the password of your clients as requirepass and" \
      "masterauth, or the same masteruser. Do this in $config, and with CONFIG SET."
  else
    explain "$node cannot log in at another member, because its masterauth is missing." "On $node, set it in $config," \
      "and with CONFIG SET. All members need the same password."
  fi
}

explain_rights() {
  explain "The replication user may not copy from $primary." "On $primary, run and save" \
    "'ACL SETUSER ${replica_user:-default} +psync +replconf +ping'."
}

has_other_address() (
  [ "$port" != 0 ] || exit 1
  set -f
  for bound in $(setting bind '*'); do
    case ${bound#-} in 127.* | ::1 | localhost) ;; *) exit 0 ;; esac
  done
  exit 1
)

# Behind NAT, a machine may not reach its own address.
explain_own_address() {
  [ "$address" != - ] || return 0
  ! has_other_address || case $(ip -o address 2>/dev/null) in *" $address/"*) ;; *) return 0 ;; esac
  case $(password='' user=''; ask_at "$address" "$primary_port" ping) in
  *'Connection refused'*) warn_of_copy; explain_closed_port ;;
  *DENIED*) warn_of_copy; explain_protected_mode ;;
  esac
}

# Redis starts without an address that has a minus in `bind`, and does not try it again.
misses_optional_address() {
  case " $(setting bind) " in *" -$address "*) ;; *) return 1 ;; esac
  sockets=$(ss -Hltn "sport = :$port" 2>/dev/null) && [ "$sockets" ] || return
  case $sockets in *[\ []"$address"[]:]* | *' 0.0.0.0:'[0-9]* | *' *:'[0-9]*) return 1 ;; esac
}

# A primary that no replica reaches can have restarted empty, or with old data.
warn_of_copy() {
  [ "$(field role)" = master ] && [ "$(field connected_slaves)" = 0 ] || return 0
  keys=$(printf '%s\n' "$info" | awk -F '[=,]' '/^db[0-9]+:/ { keys += $2 } END { printf "%.0f", keys }')
  echo "First compare the data: $primary has $keys keys, and each replica that reaches it drops its own." \
    "Only if $primary has restarted with less data than a replica, stop Redis there instead, and run diagnose."
}

require_link() {
  obstacle=$(explain_link | paste -sd ' ' -)
  [ -z "$obstacle" ] || fail "$obstacle"
}

# Waits while the copy makes progress. Returns 1 if the server has ended, or is a primary.
await_link() {
  pause=0.1 idle=0 told='' first_copies='' restarts=$(count_restarts) began=$(date +%s)
  while :; do
    if ! read_info; then
      is_running || return 1
      # systemd starts a server again that has ended, so it can seem to run.
      [ "$(count_restarts)" -le "$restarts" ] || return 1
      state='Redis does not answer'
    elif has_field master_link_status up; then
      return 0
    elif has_field role master; then
      return 1
    elif has_field loading 1; then
      state='Redis loads its data' idle=0
    elif has_field master_sync_in_progress 1; then
      state='Redis receives the data of the primary' idle=0
    else
      state='Redis has no link to the primary'
      info=$(ask_at "$address" "$primary_port" info) || true
      case $info in *state=wait_bgsave* | *state=send_bulk*) state='The primary prepares a copy of its data' idle=0 ;; esac
      copies=$(field sync_full)
      [ "$idle" = 0 ] || [ $(($(date +%s) - idle)) -lt 3 ] || require_link
      : "${first_copies:=$copies}"
      [ $((${copies:-0} - ${first_copies:-0})) -le 5 ] ||
        fail_with_log "The copy from the primary fails again and again. Repair the cause in this log or in that of the primary."
    fi
    [ "$idle" != 0 ] || idle=$(date +%s)
    [ $(($(date +%s) - idle)) -lt 30 ] || fail_with_log "$state after 30 s. Repair the cause in this log."
    if [ "$state" != "$told" ] && [ $(($(date +%s) - began)) -ge 3 ]; then told=$state pause=0.5; echo "$state."; fi
    sleep $pause
  done
}

require_replica() {
  ! await_link || return 0
  ! read_info || fail_with_log "Redis is not a replica any more. Another program has changed its role, or has restarted it."
  fail_with_log "Redis has ended. Repair the cause in this log."
}

# find_replica ADDRESS PORT: prints "ADDRESS PORT" as this primary knows the replica. FAILOVER accepts no other name.
find_replica() (
  known=$(printf '%s\n' "$info" | sed -nE 's/^slave[0-9]+:ip=([^,]*),port=([0-9]+),.*/\1 \2/p')
  if echo "$known" | grep -qxF "$1 $2"; then echo "$1 $2"; exit; fi
  identity=$(ask_at "$1" "$2" info server | grep ^run_id:) || exit
  echo "$known" | while read -r address number; do
    [ "$(ask_at "$address" "$number" info server | grep ^run_id:)" != "$identity" ] || echo "$address $number"
  done | grep -m 1 .
)

# Needs $info. Only a replica with the replication ID of this primary is its own. It can also follow a second primary.
explain_announcement() {
  [ "$(field role)" = master ] || return 0
  other=$(ask_at "$address" "$primary_port" info replication) || return 0
  [ "$(find_last "$other" master_link_status:)" = up ] || return 0
  [ "$(find_last "$other" master_replid:)" = "$(field master_replid)" ] || return 0
  find_replica "$address" "$primary_port" >/dev/null ||
    echo "$node does not know $primary as its replica at $address." \
      "On $primary, set 'replica-announce-ip $address', and $(advise_restart)"
}
