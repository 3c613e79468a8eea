#!/bin/sh
# shellcheck disable=SC2154 # the functions of lib set these variables
# Prints the facts about this member as JSON. The status 3 means that the server is down. The input is
# "NODE ADDRESS NUMBER_OF_MEMBERS".
# stdlib/redis/answers.lua draws the conclusions. The map `problems` has the objections that the other scripts would raise.
#
# SET with XX does not create its key, but Redis refuses it like any other write.
set -e
. ./lib/server.sh # include
. ./lib/role.sh # include
. ./lib/link.sh # include
. ./lib/needs.sh # include
. ./lib/json.sh # include
. ./lib/logins.sh # include
. ./lib/evidence.sh # include
. ./lib/answers.sh # include
. ./lib/comparison.sh # include

read -r node address members || true
[ "$members" != 1 ] || is_single=yes

manager='' obstacle='' is_found='' silence=''
give_up() {
  case $obstacle:${container-} in container:*' kubernetes '*) manager=Kubernetes ;; esac
  echo "$*" >&2
  reason=${1%.}
  shift
  read_clock
  echo "{$(report managed_by "$manager"; report obstacle "$obstacle"; report advice "$*"; [ -z "$is_found" ] || report_log)"
  [ -z "$silence" ] || { report node "$node"; report_silence "$silence"; }
  echo "\"reason\": $(quote "$reason")}"
  exit 1
}

report_problems() {
  primary=$node primary_port=$replication_port
  report role "$(explain_role_obstacle "$node")"
  report unit "$(explain_unit)"
  report disk "$(explain_disk)"
  [ "$info" ] && [ -z "${is_single-}" ] || return 0
  report listens "$(explain_own_address)"
  case $answers in *"$newline@may-change-role "*) return 0 ;; esac
  report command "$(explain_command replicaof none none)"
}

# Begins the JSON object with the facts that do not depend on a running server.
describe_machine() {
  echo "{\"port\": $replication_port,"
  [ -z "${is_single-}" ] || echo '"is_single": true,'
  room=$(print_room "$data" 2>/dev/null) || room=''
  measure_data_files
  report_map problems report_problems
  report managed_by "$manager"
  [ "$room" ] || return 0
  report folder "$data"
  # shellcheck disable=SC2086 # five words
  set -- $room
  echo "\"free\": $(($1 * 1024)), \"disk_bytes\": $(($2 * 1024)), \"free_inodes\": $3, \"inodes\": $4, \"is_read_only\": $5,"
  echo "\"spare_bytes\": $(($(spare_kib "$data") * 1024)), \"file_bytes\": $file_bytes,"
}

# A script could ignore the flag, and start the server.
read_program_version() {
  file=$(command -v "$(option @program)") && [ "$(head -c 2 "$file")" != '#!' ] && timeout 2 "$file" --version 2>/dev/null
}

describe_stopped() {
  refuse_stray_server
  info=''
  describe_machine
  report_stopped_server
  if [ "$(stored_role)" ]; then report starts_as replica; else report starts_as primary; fi
  report appendonly "$(option appendonly no)"
  report save "$(option save default)"
  has_option appendonly yes || [ "$(option save default)" ] || echo '"is_cache": true,'
  report program_version "$(read_program_version)"
  read_clock
  report_ages
  [ "${is_single-}" ] || { report_snapshot_place; report_comparison; }
  report_log
  report log_file "$log_file"
  echo '"role": null}'
  exit 3
}

# The invalid port makes REPLICAOF change nothing.
print_role_questions() {
  [ "${is_single-}" ] || print_question replicaof none none
  print_question client list
}

# Redis listens before it reads its files, so a start that fails resets the waiting connections (main in src/server.c of 7.0.15).
# A running server or a proxy can do the same. So a reset proves nothing, and the script asks again.
read_info_patiently() {
  for _ in 1 2 3 4; do
    ! ask_all print_role_questions 'bind save min-replicas-to-write masteruser masterauth' || return 0
    case $info in *'Connection reset'* | *'closed the connection'*) sleep 0.3 ;; *) break ;; esac
  done
  return 1
}

find_server
is_found=yes
if has_option cluster-enabled yes; then manager='Redis Cluster'; fi
if has_local_sentinel; then manager=Sentinel; fi

if ! read_info_patiently; then
  case $info in
  *'Connection refused'* | *'No such file'*) keeps_running || describe_stopped ;;
  *'Cannot assign requested address'* | *'No route to host'* | *'Network is unreachable'*) is_running || describe_stopped ;;
  *WRONGPASS*) give_up "Redis refuses the password." "Correct REDISCLI_AUTH, or the settings 'user' and 'password'." ;;
  *NOAUTH*) give_up "Redis needs a login." "Set REDISCLI_AUTH, or the settings 'user' and 'password'." ;;
  *NOPERM*) give_up "quorate may not send INFO." "Run and save: ACL SETUSER ${user:-default} +info +client|list +ping" ;;
  esac
  silence=$info
  case $info in
  *SSL* | *TLS*) give_up "$info" "Name a valid client certificate with the settings 'tls_cert', 'tls_key' and 'tls_ca'." ;;
  *'Connection refused'* | *'No such file'*)
    give_up "Redis runs, but does not listen at $(name_endpoint)." "Do not stop it, because it can have unsaved data. If it" \
      "listens elsewhere (sudo ss -lp | grep ${program##*/}), correct 'port', 'bind' or 'unixsocket' in $config." ;;
  esac
  give_up "$info" "Read the log of $(server_name), and wait."
fi
refuse_foreign_server
! has_field cluster_enabled 1 || manager='Redis Cluster'
# A server that loads its data answers INFO, but with the offset 0.
has_field loading 0 ||
  give_up "Redis is loading its data ($(field loading_loaded_perc) %)." "Wait until it has finished."
get_last clients "$answers" '@clients '
[ "$clients" ] || clients=$(ask client list) || true
case $clients in
sentinel) manager=Sentinel ;;
listed) ;;
id=*) give_up "Redis has not answered the first CLIENT LIST." "Try again." ;;
NOPERM* | *'unknown command'*)
  give_up "Redis refuses CLIENT LIST: $clients" "Allow this command. quorate needs it to detect Sentinel." ;;
*) silence=$clients; give_up "$clients" "Read the log of $(server_name), and try again." ;;
esac

can_follow=true write='' masterauth_answer=''
if [ "${is_single-}" ]; then
  :
elif [ -z "$(setting masterauth)" ]; then
  [ -z "$password$user" ] || case $(password='' user=''; ask ping) in NOAUTH*) can_follow=false ;; esac
elif ! has_field master_link_status up; then
  masterauth_answer=$(try_masterauth)
fi
if has_field role master && [ "$manager" != 'Redis Cluster' ]; then
  get_field failover_state master_failover_state
  case $failover_state in
  '' | no-failover) write=$(limit=3; ask set quorate:never-set 1 xx) || true ;;
  esac
fi
describe_machine
report masterauth_answer "$masterauth_answer"
! misses_optional_address || report closed_address "$address"
report write_error "${write#OK}"
has_field aof_enabled 1 || [ "$(setting save default)" ] || echo '"is_cache": true,'
has_field master_link_status up || { read_clock; report_ages; report_log; }
! has_field role master || report_unread_file
needs_replicas=$(setting min-replicas-to-write 0)
case $needs_replicas in '' | *[!0-9]* | 0*) needs_replicas=0 ;; esac
get_last fields "$answers" '@fields '
printf '"needs_replicas": %s, "can_follow": %s, %s}\n' "$needs_replicas" "$can_follow" "$fields"
