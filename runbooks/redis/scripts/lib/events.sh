# shellcheck shell=sh disable=SC2154
# The sources of read-log.sh. Each list has a line "TIME TEXT" for each event of the last $seconds before $now.

# Up to 7.0, Redis logs these ordinary events as warnings. Each start repeats the advice that begins with WARNING.
ordinary_events='oO0Oo| version=|Configuration loaded|Server initialized|^WARNING|requested shutdown|ready to exit'
ordinary_events=$ordinary_events'|replication ID|Diskless rdb transfer|Done loading RDB|CONFIG REWRITE executed|systemd'
ordinary_events=$ordinary_events'|Waiting for replicas|Failover target|FAILOVER re|Failover request|terminated by signal 10'
ordinary_events=$ordinary_events'|Connection with (replica|master|primary)|Killing running AOF|AOF was enabled but there is'
ordinary_events=$ordinary_events'|There is a child|You requested maxclients|t set maximum open files|Current maximum open files'
ordinary_events=$ordinary_events'|t open the append-only file.*No such|Lagging replica|replicas are in sync'
ordinary_events=$ordinary_events'|argv.[0-9]|found in DB' # the data of users in a crash report
ordinary_events=$ordinary_events'|^Background saving error|^Failed listening on port' # the line before has the cause

# These errors of a replica are over as soon as it has a link, or is the primary. Each stop of its primary causes them.
link_errors='SYNC|(MASTER|PRIMARY) timeout|Timeout (connecting|receiving)|sync with (MASTER|PRIMARY)|reply (to PING|from)'
link_errors=$link_errors'|(Master|Primary) did not (respond|reply)|Unable to connect to|Failed to read response'
link_errors=$link_errors'|Connection reset|Broken pipe|Unable to AUTH'

# filter_log IS_UP: reads the log. For a stopped server, the minutes before its last line count. A crash report has the
# arguments of a client's command, so only its cause stays. The log has the local time, as `date` has.
filter_log() {
  mask_log | ORDINARY=$ordinary_events LINK_ERRORS=$link_errors awk -v is_up="$1" -v now="$now" -v seconds="$seconds" \
    -v clock="$(date '+%d %b %Y %H:%M:%S')" -v is_replica="$(field master_link_status)" '
    function count_seconds(day, name, year, time,  month, part) {
      month = (index("MarAprMayJunJulAugSepOctNovDecJanFeb", name) - 1) / 3
      year -= month >= 10
      split(time, part, ":")
      return (((year * 365 + int(year / 4) + int((153 * month + 2) / 5) + day) * 24 + part[1]) * 60 + part[2]) * 60 + part[3]
    }
    BEGIN { split(clock, word); shift = now - count_seconds(word[1], word[2], word[3], word[4]) }
    !match($0, /^[0-9]+:[A-Z] [^#*]* [#*] /) { next }
    { level = substr($0, RLENGTH - 1, 1); text = substr($0, RLENGTH + 1); last = shift + count_seconds($2, $3, $4, $5) }
    text ~ /crashed by signal|ASSERTION FAILED|Guru Meditation/ { crashed = $1; time[++n] = last; said[n] = text; next }
    text ~ /oO0Oo/ { crashed = "" }
    # A server can start without an optional address.
    text ~ /^Ready to accept/ { for (i = 1; i <= n; i++) if (said[i] ~ /Could not create server TCP/) time[i] = 0 }
    text ~ /sync: Finished|Successful partial|(MASTER|PRIMARY) MODE enabled/ { linked = n }
    $1 == crashed || text ~ ENVIRON["ORDINARY"] || level != "#" && text !~ /fsync is taking too long/ { next }
    {
      if (sub(/^Client id=[0-9]+ /, "Client ", text)) sub(/ (laddr|fd)=.* (resp|user|tot-cmds)=[^ ]*( [a-z-]+=[^ ]*)*/, "", text)
      sub(/ after processing the command .*/, "", text); sub(/, with args beginning with.*/, "", text)
      time[++n] = last; said[n] = text; is_link_error[n] = $1 ~ /:S/ && text ~ ENVIRON["LINK_ERRORS"]
    }
    END {
      for (i = 1; i <= n; i++) {
        if (time[i] < (is_up ? now : last) - seconds || is_link_error[i] && (i <= linked || is_replica == "up")) continue
        printf "%d %s\n", time[i], said[i]
      }
    }'
}

# filter_manager_warnings IS_UP: systemd can have started the server again. For a stopped server, state.sh reports the ending.
filter_manager_warnings() {
  awk -v is_up="$1" -v since=$((now - seconds)) '
    $1 + 0 >= since && (/oom-kill|Failed at step/ || is_up && /Main process exited/) {
      time = int($1); sub(/^[^ ]+ [^ ]+ [^ ]+ ([^ ]+\.service: )?/, ""); print time, "systemd: " $0
    }'
}

# ask_csv COMMAND ARGUMENT...: prints the answer in one line, in which each text has quotes. Without the right to this command,
# the other sources must do.
ask_csv() (
  name=$(command_name "$1")
  shift
  [ -z "$name" ] || limit=2 run_client --csv "$name" "$@" 2>/dev/null </dev/null || true
)

# All clients wait for a slow command. Its arguments are data of users, and a new name from rename-command is a secret.
list_slow_commands() {
  own_commands="info client config acl ping save shutdown replicaof slaveof failover psync $(options rename-command | xargs)"
  ask_csv slowlog get 128 | grep -oE '[0-9]+,[0-9]+,[0-9]+,"[A-Za-z][A-Za-z._-]*"' | tr -d '"' |
    OWN=$own_commands awk -F , -v since=$((now - seconds)) '
      $2 >= since && $3 >= 200000 && !index(" " tolower(ENVIRON["OWN"]) " ", " " tolower($4) " ") {
        printf "%d %s has blocked all clients for %d ms\n", $2, toupper($4), $3 / 1000
      }'
}

# quorate itself tries the rights of its user, the logins between the members, and masterauth on this server. The last
# login looks like that of a local client with a wrong password.
list_denials() {
  ask_csv acl log 20 | sed 's/"count",/\n/g' | awk -v now="$now" -v seconds="$seconds" -v own_user="$user" \
    -v members=" $other_addresses " -v tries_masterauth="${other_addresses:+yes}" '
    function get(key) {
      return match($0, "\"" key "\",\"[^\"]*") ? substr($0, RSTART + length(key) + 4, RLENGTH - length(key) - 4) : ""
    }
    !match($0, / addr=[^ ]*:/) { next }
    { address = substr($0, RSTART + 6, RLENGTH - 7); age = get("age-seconds") + 0; name = get("username") }
    age > seconds || name == own_user || index(members, " " address " ") { next }
    get("reason") != "auth" {
      printf "%d the user %s at %s lacks the right to a %s\n", now - age, name, address, get("reason")
    }
    get("reason") == "auth" && !(tries_masterauth && name == "default" && index($0, " laddr=" address ":")) {
      printf "%d a client at %s has sent a wrong user or password\n", now - age, address
    }'
}

# INFO has no time for these events, so they count while their effect lasts. A server without files is a cache.
list_lost_keys() {
  [ "$(field role)" = master ] || return 0
  [ "$(field aof_enabled)" = 1 ] || [ "$(setting save default)" ] || return 0
  memory=$(field used_memory) maximum=$(field maxmemory) evicted=$(field evicted_keys)
  if [ "$evicted" != 0 ] && [ "$maximum" != 0 ] && [ $((memory * 10)) -ge $((maximum * 9)) ]; then
    echo "$now maxmemory is reached, and $(field maxmemory_policy) has evicted $evicted keys since the start"
  fi
  case $info in *"${newline}db"[0-9]*) [ $((memory * 4)) -lt "$(field used_memory_peak)" ] || return 0 ;; esac
  ask info commandstats | sed -nE "s/^cmdstat_(flushall|flushdb):calls=[1-9].*/\\1/p" | tr '[:lower:]' '[:upper:]' |
    sed "s/.*/$now all or most keys are gone, and a client has sent & since the start/"
}

# A replica confirms its offset each second, and keeps its link until repl-timeout.
list_late_replicas() {
  printf '%s\n' "$info" | awk -F '[=,]' -v now="$now" -v offset="$(field master_repl_offset)" '
    /^slave[0-9]+:ip=.*,state=online,offset=[1-9]/ && ($10 > 15 || offset - $8 > 64 * 2 ^ 20) {
      printf "%d the replica %s is %d kB behind, and has last answered %d s ago\n", now, $2, (offset - $8) / 1024, $10
    }'
}

# A single server can be meant only for its own machine. So a closed address counts only with a sign of clients that miss it.
list_missed_clients() {
  case $address in - | 127.* | localhost) return 0 ;; esac
  [ "$port" != 0 ] && has_unused_keys || return 0
  if ! has_other_address; then
    echo "$now no client has used the keys since the start, and 'bind' accepts only this machine"
  elif is_protected && [ "$(field rejected_connections)" = 0 ] && ! has_local_client; then
    echo "$now no client has used the keys since the start, and protected-mode accepts only this machine"
  fi
}

has_unused_keys() {
  case $info in *"${newline}db"[0-9]*) ;; *) return 1 ;; esac
  [ "$(field keyspace_hits) $(field keyspace_misses) $(field rdb_changes_since_last_save) $(field rdb_saves)" = '0 0 0 0' ]
}

# A client can connect for each request, so its commands count too. The other readings of quorate connect only for a moment.
has_local_client() {
  own_commands='info|client|config|acl|auth|ping|set|slowlog|bgsave|command|failover|role|replicaof|slaveof|save|script|function'
  ask info commandstats | grep '^cmdstat_' | grep -vE "^cmdstat_($own_commands)[|:]" >/dev/null ||
    ask client list | grep -E ' age=([3-9]|[0-9]{2,}) ' >/dev/null
}

# Before Redis 7, any `bind` turns this mode off (the comment on protected-mode in redis.conf of 6.2).
is_protected() {
  case $(field redis_version) in [1-6].*) [ -z "$(option bind)" ] || return 1 ;; esac
  [ -z "$password" ] && [ "$(setting protected-mode yes)" = yes ]
}

does_rejection_continue() (
  earlier=$(field rejected_connections)
  sleep 1
  read_info && [ "$(field rejected_connections)" != "$earlier" ]
)

# Prints a code for each reason for which the server refuses clients now. For several members, state.sh tests protected-mode.
list_refusals() {
  counters='^errorstat_(READONLY|NOAUTH|OOM|MASTERDOWN):count=[1-9]'
  if [ "$(field rejected_connections)" != 0 ]; then
    if ! is_protected; then
      counters="$counters|^rejected_connections:"
    elif [ -z "$other_addresses" ] && has_other_address; then
      # Beside a local client, the count can be from a port scan, so only its rise is a failure.
      if ! has_local_client || does_rejection_continue; then echo protected; else echo DENIED; fi
    fi
  fi
  printf '%s\n' "$info" | grep -qE "$counters" || return 0
  { ask info; sleep 1; echo later; ask info; } | grep -E "$counters|^errorstat_WRONGPASS|^later" | select_rising_counters
}

# The counters of INFO begin at the start of the server, so only their rise shows a present error. They have no sender.
# A test of a link by quorate causes up to two errors. NOAUTH also follows each wrong password, and a replica without a link
# causes it with each attempt.
select_rising_counters() {
  awk -F '[:=]' -v link="$(field master_link_status)" -v is_linked="$is_linked" '
    $0 == "later" { is_later = 1; next }
    { sub(/^errorstat_/, ""); rise[$1] += is_later ? $NF : -$NF }
    END {
      if (rise["rejected_connections"] > 0) print "rejected_connections"
      if (rise["READONLY"] > 0 && link == "up") print "READONLY" # otherwise the clients can have no primary to use
      if (rise["NOAUTH"] > 2 && is_linked && !rise["WRONGPASS"]) print "NOAUTH"
      if (rise["OOM"] > 0) print "OOM"
      if (rise["MASTERDOWN"] > 2) print "MASTERDOWN"
    }'
}

# Reads lines "TIME|SOURCE|TEXT", and prints the field `lines`. INFO has no times. A log can have bytes that are not UTF-8.
report_events() {
  tr -c '\n -~' '?' | sed 's/[\\"]/\\&/g' | awk -F '|' -v now="$now" '
    BEGIN { printf "\"lines\": [" }
    {
      printf "%s{", (NR > 1 ? ", " : "")
      if ($2 != "INFO") printf "\"age\": %d, ", now - $1
      if ($2 != "log") printf "\"command\": \"%s\", ", $2
      printf "\"text\": \"%s\"}", substr($0, length($1 $2) + 3)
    }
    END { print "]" }'
}
