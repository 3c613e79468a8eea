# shellcheck shell=sh
# Gives the lines of the server's log one format, and removes secrets and the data of users. The texts are those of Redis 7.0.15.

# Valkey has log-format and log-timestamp-format: https://github.com/valkey-io/valkey/blob/9.0/valkey.conf (seen on 9.1.0).
unify_log() {
  awk '
    function get(key) {
      if (!match($0, "(^|[ ,{])\"?" key "\"?[=:](\"[^\"]*|[^ ,\"]*)")) return ""
      value = substr($0, RSTART, RLENGTH); sub(/^[^=:]*[=:]"?/, "", value)
      return value
    }
    function name_minute(minute,   command) {
      command = sprintf("date -d @%.0f \"+%%d %%b %%Y %%H:%%M\"", minute * 60)
      if (!(command in named)) { command | getline named[command]; close(command) }
      return named[command]
    }
    function unify_time(time,   part) {
      if (time ~ /^[0-9]+$/) return name_minute(int(time / 60000)) sprintf(":%06.3f", time % 60000 / 1000)
      if (split(time, part, /[-T+Z]/) < 4) return time
      return part[3] " " substr("JanFebMarAprMayJunJulAugSepOctNovDec", 3 * part[2] - 2, 3) " " part[1] " " part[4]
    }
    /^(pid=|[{]"pid":)[0-9]+/ && match($0, /[ ,]"?message"?[=:]"/) {
      text = substr($0, RSTART + RLENGTH); sub(/"[}]?$/, "", text)
      role = get("role") == "primary" ? "M" : get("role") == "replica" ? "S" : "C"
      level = get("level") == "warning" ? "#" : get("level") == "notice" ? "*" : "-"
      print get("pid") ":" role, unify_time(get("timestamp")), level, text
      next
    }
    match($0, /^[0-9]+:[A-Z] [0-9][0-9][0-9][0-9][^ ]* /) { $0 = $1 " " unify_time($2) substr($0, RLENGTH) }
    { print }'
}

# A replica logs the last writes after an error of its link. A mistyped rule of a user can be the password.
mask_log() {
  unify_log | sed -E "s/(>>> '[^ ]*(pass|auth|user|rename)[^ ]*) .*/\1 …'/I
    s/(Latest backlog is|Query buffer during protocol error|qbuf initial bytes): .*/\1: .../
    s/(in user declaration|loading ACL rule|in applying operation) '.*'/\1 '...'/"
}
