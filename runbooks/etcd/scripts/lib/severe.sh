# shellcheck shell=sh disable=SC2034
# Finds the severe lines in the logs of etcd. The formats were seen on 3.4.23 and 3.5.30:
#   the journal   JSON of journalctl. Only the field PRIORITY has the level of etcd 3.4 and of systemd
#   a pod         TIME stderr F LINE
#   etcd 3.4      2026-01-02 03:04:05.678 W | package: text
#   zap           {"level":"warn","ts":"TIME","msg":"text",…}, or with log-format=console: TIME warn FILE text {…}
# The texts are those of https://github.com/etcd-io/etcd in the versions 3.4.23 and 3.6.14.

unread_mark='quorate: unread'

# print_journal_records COUNT MATCH…: the newest records. Without --reverse, systemd 252 gives the oldest ones since that time.
print_journal_records() {
  records=$(timeout 10 journalctl --quiet --no-pager --output json --output-fields MESSAGE,PRIORITY --reverse \
    ${since:+--since "@$since"} --lines "$@") || return
  [ -z "$records" ] || printf '%s\n' "$records" | tac
}

# The classes of warnings. A line of no class counts, so an unknown problem is shown.
severe_classes='
  function is_own_read(text) { return text ~ /key:\\"health\\"/ }
  # Each start prints them, clients that leave or quorate cause them, or a fault or another line says the same.
  function is_harmless(text) {
    return text ~ /simple token is not|on single port|check file permission|[Dd]eprecated|use default name|unrecognized env/ ||
      text ~ /data-dir.* (was empty|provided)|found invalid file|ignored file|non.snap|consistent index (was )?never/ ||
      text ~ /[Ii]gnor(ed|ing) (peer )?key|[Ff]ailed to detect|^\/[^ ]*:[0-9]+: |command vanished|but unset env/ ||
      text ~ /gRPC stream|\/health|grpc server due to error|rejected connection.*(EOF|reset by peer)/ || is_own_read(text) ||
      text ~ /alarm.* raised|raising alarm|exceeded backend quota|no space$|^request stats|likely overloaded$|for ReadIndex/ ||
      text ~ /streaming connection|^Failed to start |Failed with result .(exit-code|signal)/
  }
  function is_own_gateway(text,   n, address) {
    if (text !~ /rejected connection.*incompatible key usage/ || text ~ /peer endpoint/) return 0
    for (n = split(gateway_addresses, address, " "); n; n--)
      if (index(text, " " address[n] ":") || index(text, "\"" address[n] ":") || index(text, "[" address[n] "]:")) return 1
  }
  # A busy machine has some. They count if they are frequent, or if one took as long as the default timeout of an election.
  function is_occasional(text) {
    return text ~ /took too long|heartbeat on time|read index|failed to (apply request|revoke)|(lost|changed) leader/
  }
  # The stop or the join of another member causes them.
  function is_about_peers(text) {
    if (text ~ /x509|tls:|mismatch|no such host/) return 0
    return text ~ /on stream|became inactive|prober detected|could not connect|the peer ?URL/ ||
      text ~ /get (the )?version|cluster response|find (remote peer|member)|removed member|it was removed|publish/ ||
      text ~ /[Rr]eject(ing)? (member|add|remove|promote)|promot(e|ing) (a )?member|stepped down|leadership/ ||
      text ~ /process [Rr]aft message|sending buffer is full|hash.?(kv|KV)|hash (of|from)/
  }'

severe_times='
  # Converts a time such as 2026-01-02T03:04:05.678+01:00. Without a zone, it is local.
  function seconds(time,   part, year, zone, days) {
    split(time, part, /[-\/T :.+Z]/); year = part[1] - (part[2] < 3)
    days = 365 * year + int(year / 4) - int(year / 100) + int(year / 400) + int((153 * ((part[2] + 9) % 12) + 2) / 5) + part[3]
    zone = time ~ /Z$/ ? 0 : match(substr(time, 20), /[-+][0-9:]+$/) ? substr(time, 19 + RSTART) : local_zone
    sub(/:/, "", zone)
    return (((days - 719469) * 24 + part[4] - int(zone / 100)) * 60 + part[5] - zone % 100) * 60 + part[6]
  }'

# Only these fields of zap are shown. Others have the keys of clients, or settings.
severe_texts='
  function field(json, name,   text) {
    if (!match(json, "\"" name "\" ?: ?(\"([^\"\\\\]|\\\\.)*\"|[0-9]+)")) return ""
    text = substr(json, RSTART, RLENGTH); sub(/^[^:]*: ?"?/, "", text); sub(/"$/, "", text)
    gsub(/\\\\/, "\001", text); gsub(/\\"/, "\"", text); gsub(/\\[nt]/, " ", text); gsub(/\001/, "\\", text)
    return text
  }
  function condense(json,   n, i, name, text, value) {
    if (is_own_read(json)) return ""
    text = field(json, "msg"); n = split("took exceeded-duration clock-drift used limit path remote-addr", name, " ")
    for (i = 1; i <= n; i++) if ((value = field(json, name[i])) != "") text = text ", " name[i] " " value
    return text ((value = field(json, "error")) != "" ? ": " value : "")
  }
  function mask(text) {
    sub(/request ".*" took/, "request took", text); sub(/ on (key|resource) .*/, "", text); sub(/token: .*/, "token", text)
    sub(/invalid value ".*" for/, "invalid value for", text); gsub(/:\/\/[^\/@ ]+@/, "://***@", text)
    if (match(text, /ETCD_[A-Z_0-9]+=/)) text = substr(text, 1, RSTART + RLENGTH - 1) "***"
    gsub(/[?][?]s/, "us", text) # tr has replaced the sign for "micro"
    text = substr(text, 1, 300); gsub(/\\/, "/", text); gsub(/"/, "\\\"", text); sub(/ +$/, "", text)
    return text
  }'

# select_severe [SINCE]: reads records, and prints the reading server_log. Without this Unix time, the ten minutes before the
# last record count. Fails after the line $unread_mark.
select_severe() {
  tr '\200-\377' '?' | tr '\1-\11\13-\37' ' ' |
    awk -v since="$1" -v unread="$unread_mark" -v local_zone="$(date +%z)" -v shows_peers="${SHOWS_PEERS-}" \
      -v gateway_addresses="${gateway_addresses-}" "$severe_classes$severe_times$severe_texts"'
    $0 == unread { is_unread = 1; exit }
    { text = $0; is_severe = 0 }
    /^[{].*"__REALTIME_TIMESTAMP"/ {
      time = int(field($0, "__REALTIME_TIMESTAMP") / 1000000); text = field($0, "MESSAGE")
      is_severe = field($0, "PRIORITY") ~ /^[0-4]$/
    }
    /^[^ ]+ std(out|err) [FP] / { time = seconds($1); sub(/^[^ ]+ [a-z]+ . /, "", text) }
    {
      is_dated = text != $0
      if (match(text, /^[-0-9]+ [0-9:.]+ [A-Z] [|] /)) {
        is_severe = substr(text, RLENGTH - 3, 1) ~ /[CEW]/; text = substr(text, RLENGTH + 1)
        if (!is_dated) time = seconds($1 " " $2)
      } else if (text ~ /^[{]"level"/) {
        if (!is_dated) time = seconds(field(text, "ts"))
        if (text ~ /^[{]"level":"(info|debug)"/ && text !~ /leader|signal|starting an etcd/) text = ""
        if (text ~ /^[{]"level":"(warn|error|dpanic|panic|fatal)"/) is_severe = 1
        if (text != "") text = condense(text)
      } else if (match(text, /^[0-9][^ ]+ (info|warn|error|dpanic|panic|fatal) /)) {
        is_severe = substr(text, 1, RLENGTH) !~ / info $/; text = substr(text, RLENGTH + 1)
        if (!is_dated) time = seconds($1)
        sub(/^([a-z]+ )?[^ ]+\.go:[0-9]+ /, "", text); at = index(text, " {")
        if (at) text = condense("{\"msg\":\"" substr(text, 1, at - 1) "\"," substr(text, at + 2))
      }
      if (time > last) last = time
    }
    # A stop causes many errors.
    text ~ /^Stopping |received ([a-z]+ )?signal/ { is_stopping = 1 }
    text ~ /^Start(ing|ed) |etcd Version|starting an etcd|Killed process/ { is_stopping = 0 }
    sub(/^raft[0-9\/]+ [0-9:]+ /, "", text) { is_severe = text !~ /^(INFO|DEBUG)/; sub(/^[A-Z]+: /, "", text) }
    # The messages of Go have no level, and etcd calls some causes "info".
    text ~ /^(panic|fatal error):|^(flag |invalid value)/ { is_severe = 1 }
    text ~ /rejected connection|raft.node: .* (lost|changed) leader/ { is_severe = 1 }
    !is_severe || is_stopping || text == "" || time < since + 0 || is_harmless(text) || is_own_gateway(text) { next }
    !is_occasional(text) && !shows_peers && is_about_peers(text) { next }
    { n++; times[n] = time; texts[n] = mask(text); is_mild[n] = is_occasional(text) }
    END {
      if (is_unread) { print "quorate cannot read the journal or the log file of etcd" >"/dev/stderr"; exit 1 }
      if (since == "") since = last - 600
      for (i = 1; i <= n; i++) mild += is_mild[i] && times[i] >= since + 0
      for (i = 1; i <= n; i++) {
        is_slow = texts[i] ~ /(took|duration|for|long) \(?([0-9]+m)?[0-9.]+s/
        if (times[i] >= since + 0 && (!is_mild[i] || is_slow || mild >= 10)) printf "%.0f %d \"%s\"\n", times[i], i, texts[i]
      }
      print "done"
    }' | sort -k 1,1n -k 2,2n | awk -v now="$(date +%s)" '
      $0 == "done" { is_done = 1; next }
      { age = now - $1; sub(/^[^"]*/, ""); line[++n] = sprintf("{\"age\": %.0f, \"text\": %s}", age, $0) }
      END {
        if (!is_done) exit 1
        printf "{\"lines\": ["
        for (i = n > 500 ? n - 499 : 1; i <= n; i++) printf "%s%s", line[i], (i < n ? ", " : "")
        print "]}"
      }'
}
