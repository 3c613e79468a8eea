#!/bin/sh
# Prints as JSON the facts about this member from which stdlib/redis/risks.lua finds its risks.
# The first line of the input is its name. The word "stopped" after the name limits the answer to the logins in its files, and
# "hurry" shortens the wait for other members. Each further line, "ADDRESS PORT NAME", is a member that it may have to follow.
# A fourth word marks a replica of a replica.
set -e
. ./lib/server.sh # include
. ./lib/role.sh # include
. ./lib/link.sh # include
. ./lib/needs.sh # include
. ./lib/json.sh # include
. ./lib/logins.sh # include
. ./lib/answers.sh # include
find_server

read -r node mode
[ "$mode" != hurry ] || link_seconds=2
settings='appendonly protected-mode dbfilename bind dir save databases notify-keyspace-events min-replicas-to-write'
[ "$mode" = stopped ] || ask_all true "$settings replica-read-only masteruser masterauth requirepass" || fail "$info"

# The first element is the cause, and the others are the remedy.
report_link() {
  problem=$(explain_link; [ "$is_indirect" ] || explain_announcement)
  [ -z "$problem" ] || printf '%s\n' "$problem" | report_list "$primary"
}

# Prints the problems of the links in the input. It tries all at once, because a closed port takes seconds.
report_links() {
  while read -r address primary_port primary is_indirect; do
    [ "$primary" ] || continue
    [ "$primary_port" != - ] || primary_port=$replication_port
    # One write for each line keeps the lines apart.
    printf '%s\n' "$(report_link </dev/null | tr -d '\n')" &
  done | grep . || true
}

# Each of these functions prints a line "NAME RULES" for each user.
list_file_users() {
  first_password=$(option requirepass)
  if [ "$first_password" ]; then rule=$(hash_rule "$first_password"); else rule=nopass; fi
  case $newline$stored_users in *"${newline}default "*) ;; *) echo "default on $rule" ;; esac
  [ -z "$stored_users" ] || printf '%s\n' "$stored_users"
}
# Without the right to ACL LIST, the files must do.
list_users() { [ "$mode" != stopped ] && ask acl list | sed -n 's/^user //p' | grep . || list_file_users; }

hash_rule() { printf '#%.64s\n' "$(printf '%s' "$1" | sha256sum)"; }

# Only 16 bits of a digest leave the machine, because the text is a password or has the hashes of passwords.
digest() { [ -z "$1" ] || printf '%.4s\n' "$(printf '%s' "$1" | sha256sum)"; }

# Reads rules, one on each line. Prints the digest of each password, or "nopass".
digest_passwords() {
  awk '/^(reset|resetpass|nopass)$/ { n = 0 } /^[#>]/ && rule[n] == "nopass" { n = 0 }
    /^(nopass$|[#>])/ { rule[++n] = $0 } END { for (i = 1; i <= n; i++) print rule[i] }' |
    while read -r rule; do
      case $rule in
      nopass) echo nopass ;;
      \#*) printf '%.4s\n' "${rule#?}" ;;
      *) digest "${rule#?}" ;;
      esac
    done
}

# Reads the lines of the users, and prints the passwords of the user default.
list_passwords() { sed -n 's/^default //p' | tr ' ' '\n' | digest_passwords; }

# Prints the passwords of each user that can log in.
report_logins() {
  printf '%s\n' "$users" | while read -r name rules; do
    rules=$(printf '%s\n' "$rules" | tr ' ' '\n')
    [ "$(printf '%s\n' "$rules" | grep -xE 'on|off|reset' | tail -n 1)" = on ] || continue
    printf '%s: [%s],\n' "$(quote "$name")" "$(printf '%s\n' "$rules" | digest_passwords | sed 's/.*/"&"/' | paste -sd , -)"
  done
}

report_users() {
  printf '%s\n' "$users" | while read -r name rules; do
    rules=$(printf '%s\n' "$rules" | tr ' ' '\n' | grep -vxE 'sanitize-payload|resetchannels|alldbs' | sort)
    report "$name" "$(digest "rules $rules")"
  done
}

# These settings decide which data a primary keeps, and what its clients can do.
report_settings() {
  report maxmemory "$(field maxmemory)"
  report maxmemory-policy "$(field maxmemory_policy)"
  report min-replicas-to-write "$(setting min-replicas-to-write 0)"
  report databases "$(setting databases 16)"
  report notify-keyspace-events "'$(setting notify-keyspace-events)'"
  report loadmodule "($(printf '%s\n' "$info" | sed -nE 's/^module:name=([^,]*),.*/\1/p' | sort | xargs))"
}

# The settings that a restart must keep, with their defaults.
lasting='requirepass= masterauth= masteruser= appendonly=no protected-mode=yes dbfilename=dump.rdb bind=* dir='

# report_lasting NAME VALUE: an empty value counts, too.
report_lasting() {
  case $1 in
  requirepass | masterauth) set -- "$1" "$(digest "$2")" ;;
  dir) set -- dir "$(readlink -f "$2")" ;;
  esac
  printf '"%s": %s,\n' "$1" "$(quote "$2")"
}

report_stored() (
  set -f
  for pair in $lasting; do report_lasting "${pair%=*}" "$(option "${pair%=*}" "${pair#*=}")"; done
  report replicaof "$(stored_role)"
)

# It omits a setting that the server does not tell.
report_running() (
  set -f
  for pair in $lasting; do
    if value=$(read_setting "${pair%=*}"); then report_lasting "${pair%=*}" "$value"; fi
  done
  report replicaof "$(running_role)"
)

# Prints the bytes that the server has and can still get. Each control group above it can have a limit (cgroup-v2.rst and
# memory.rst of Linux). The kernel can free the cache of files, so it does not count.
report_memory() {
  pid=$(field process_id)
  awk '$1 ~ /^(VmRSS|VmSwap|MemAvailable|CommitLimit|Committed_AS):$/ { printf "\"%s\": %.0f,\n", substr($1, 1, length($1) - 1),
    $2 * 1024 }' /proc/meminfo "/proc/$pid/status"
  report overcommit "$(cat /proc/sys/vm/overcommit_memory)"
  group=$(sed -n 's,^[0-9]*:memory:,/sys/fs/cgroup/memory,p; s,^0::,/sys/fs/cgroup,p' "/proc/$pid/cgroup" | head -n 1)
  awk -v group="$group" '
    function read(file, key,  line, word, found) {
      while ((getline line <file) > 0) { split(line, word); if (!key) found = word[1]; else if (word[1] == key) found = word[2] }
      close(file)
      return found
    }
    BEGIN {
      for (; group ~ /^\/sys\/fs\/cgroup/; sub(/\/[^\/]*$/, "", group)) {
        limit = read(group "/memory.max") read(group "/memory.limit_in_bytes")
        if (limit !~ /^[0-9]+$/ || limit + 0 > 2 ^ 60) continue
        free = limit - read(group "/memory.stat", "anon") - read(group "/memory.stat", "total_rss")
        if (!lowest_limit || free < least) { least = free; lowest_limit = limit }
      }
      if (lowest_limit) printf "\"group_limit\": %s,\n\"group_free\": %.0f,\n", lowest_limit, least
    }'
}

# The files that the next start would read.
report_next_files() (
  data=$(option dir)
  list_data_files | grep -vxF "$(option dbfilename dump.rdb)" | grep -q . || exit 0
  report has_log yes
)

stored_users=$(list_stored_users) || true
users=$(list_users)
echo '{'
report_map users report_users
report_map logins report_logins
report_map stored report_stored
list_file_users | list_passwords | report_list stored_passwords
[ "$mode" != stopped ] || { echo "\"node\": $(quote "$node")}"; exit; }
report_map links report_links
report_map running report_running
report_map unit report_unit
report_map settings report_settings
report_map memory report_memory
report_map next_files report_next_files
report save_points "$(setting save default)"
printf '%s\n' "$users" | list_passwords | report_list passwords
printf '%s' "$stored_users" | cut -d ' ' -f 1 | report_list stored_users
list_role_files | report_list role_files
report config "$config"
report missing_file "$(option @missing)"
report has_log "$(field aof_enabled)"
report read_only "$(setting replica-read-only yes)"
report failover "$(explain_command failover none)"
[ "$(field aof_enabled)" = 1 ] || report save "$(explain_command save none)"
[ "$(command_name config)" ] || report lacks_config yes
echo "\"node\": $(quote "$node")}"
