# shellcheck shell=sh disable=SC2154,SC2034
# Asks the server many questions over one connection. An error has no fixed form, so a failed question is repeated alone.

# The client would take a renamed command of digits for a number of repetitions, so each line begins with this number.
print_question() {
  get_command_name name "$1"
  shift
  [ -z "$name" ] || printf '1 "%s"%s\n' "$name" "${1+ $*}"
}

# The settings come last, because a password can have any text.
print_questions() {
  print_question info
  "$1"
  for setting_name in $asked_settings; do print_question config get "$setting_name"; done
}

# Each line of INFO ends with a carriage return. Both ends name a link by the replica's address and port. In CLIENT LIST,
# the flag M marks the primary of this server, and S a replica.
sort_answers() {
  awk -v asked=" $asked_settings " '
    function get(key) {
      return match($0, " " key "=[^ ]*") ? substr($0, RSTART + length(key) + 2, RLENGTH - length(key) - 2) : ""
    }
    function text(key, value) { if (value != "") printf "\"%s\": \"%s\", ", key, value }
    function number(key, value) { if (value != "") printf "\"%s\": %s, ", key, value }
    NR == 1 && /^Could not connect/ { failure = $0 }
    $0 == "@timeout" { has_timed_out = 1; next }
    is_value { setting[name] = $0; is_value = 0; next }
    /^[a-z-]+$/ && index(asked, " " $0 " ") { name = $0; is_value = 1; next }
    name != "" { delete setting[name]; next } # the value can have several lines
    /^ERR (Invalid|value is not)/ { may_change_role = 1 }
    /^id=[0-9]+ / {
      has_clients = 1
      if (/ name=sentinel-/) has_sentinel = 1
      if (get("flags") ~ /M/) connection = get("laddr")
      if (get("flags") ~ /S/) connections = connections (connections ? ", " : "") "\"" get("addr") "\""
    }
    !sub(/\r$/, "") || !(at = index($0, ":")) { next }
    { info[substr($0, 1, at - 1)] = substr($0, at + 1); print }
    /^db[0-9]+:/ { split($0, part, /[=,]/); keys += part[2]; expiring += part[4] }
    /^slave[0-9]+:/ { gsub(/[\\"]/, ""); feeds = feeds (feeds ? ", " : "") "\"" substr($0, at + 1) "\"" }
    END {
      print "\n@failure " (failure ? failure : has_timed_out ? "timeout" : "")
      print "@clients " (has_sentinel ? "sentinel" : has_clients ? "listed" : "")
      if (may_change_role) print "@may-change-role yes"
      for (name in setting) print "@setting " name " " setting[name]
      printf "@fields "
      text("role", info["role"]); text("link", info["master_link_status"]); text("source", info["master_host"])
      text("id", info["master_replid"]); text("run", info["run_id"]); text("priority", info["slave_priority"])
      text("version", info["valkey_version"] != "" ? "Valkey " info["valkey_version"] : "Redis " info["redis_version"])
      if (info["second_repl_offset"] + 0 > 0) text("old_id", info["master_replid2"])
      text("failover", info["master_failover_state"]); text("policy", info["maxmemory_policy"]); text("connection", connection)
      if (info["rdb_last_bgsave_status"] == "err") text("failed_save", "BGSAVE")
      else if (info["aof_enabled"] && info["aof_last_bgrewrite_status"] == "err") text("failed_save", "BGREWRITEAOF")
      number("expiring", sprintf("%.0f", expiring))
      number("max_memory", info["maxmemory"]); number("max_clients", info["maxclients"])
      number("peak_memory", info["used_memory_peak"]); number("is_logging", info["aof_enabled"] == 1 ? "true" : "false")
      number("changes", sprintf("%.0f", info["rdb_changes_since_last_save"] + info["expired_keys"] + info["evicted_keys"]))
      number("keys", sprintf("%.0f", keys)); number("memory", info["used_memory"])
      number("clients", info["connected_clients"] - 1); number("alone_for", info["master_link_down_since_seconds"])
      # This difference can overflow: https://github.com/redis/redis/issues/13973
      if (info["used_memory_dataset"] + 0 > info["used_memory"] + 0) info["used_memory_dataset"] = info["used_memory"]
      number("data_bytes", info["used_memory_dataset"])
      number("uptime", info["uptime_in_seconds"]); number("full_copies", info["sync_full"])
      if (info["master_sync_in_progress"] == 1) number("is_copying", "true")
      printf "\"repl_offset\": %s, \"old_end\": %s, \"replicas\": %d, \"feeds\": [%s], \"connections\": [%s]\n",
        info[info["role"] "_repl_offset"], info["second_repl_offset"], info["connected_slaves"], feeds, connections
    }'
}

# ask_all COMMAND SETTINGS: like read_info. The command prints further questions, and read_setting then knows these settings.
# Sets `answers` to the lines of sort_answers. They can have a password, unlike $info.
ask_all() {
  asked_settings=$2
  answers=$(print_questions "$1" | { run_client 2>&1 || [ $? != 124 ] || printf '\n@timeout\n'; } | sort_answers)
  get_last info "$answers" '@failure '
  [ "$info" != timeout ] || info=$(explain_timeout)
  [ -z "$info" ] || return 1
  info=${answers%%"$newline"@*}
  ! has_field role || return 0
  # If the server answers now, it has ended the first connection.
  ! read_info || info='Redis has closed the connection during INFO'
  return 1
}
