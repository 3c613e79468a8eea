# shellcheck shell=sh disable=SC2016,SC2154
# Chooses the severe lines of the log, and masks them. The texts are those of PostgreSQL 14 to 17 (src/backend/po).

# The first rule that fits a line decides. A rule has a topic, the number of lines from which it counts, and a pattern.
# A line without a rule is severe if it is FATAL or PANIC, or a repeated ERROR of a worker.
#   none     harmless
#   stop     severe only while the server is down. Each line of a start that has not ended has this topic
#   crash    stays after the next start, because it explains this start
#   memory   the same
#   page, file, shared: damage that clients meet. It is a fault while it recurs
#   link, archive, writes: severe only while the member does not stream, does not archive, or leads
log_rules='
none 0 ^FATAL: (the database system is|terminating (connection due to (admin|unexpected|idle|transaction)|autovacuum|background))
none 0 ^FATAL: (terminating (logical|walreceiver process)|connection to client lost|canceling authentication|postmaster exited)
none 0 ^FATAL: (unsupported frontend|no PostgreSQL user name|invalid (frontend|startup|message)|using recovery command file)
none 0 ^FATAL: (no pg_hba.conf entry for|pg_hba.conf rejects) replication|^FATAL: terminating connection because protocol
none 0 ^ERROR: (canceling autovacuum|could not open file .* for (reading|writing)|requested WAL segment)
none 0 ^LOG: (starting PostgreSQL|listening on|database system (is|was) |redo |(redirecting|ending) log output|connection )
none 0 ^LOG: (aborting startup|terminating any other|startup process .* exited|shutting down)
none 0 ^LOG: (received .* shutdown|checkpoint (starting|complete))
link 1 ^FATAL: .*(primary server|the primary|WAL stream|end-of-streaming|walreceiver|connection string|between the primary)
link 1 ^LOG: (new timeline .* (forked off|is not a child)|recovery has paused)|^WARNING: hot standby is not possible
archive 1 ^(LOG|FATAL): archive command |^WARNING: (archiving write-ahead log file|archive_mode enabled)
writes 3 ^ERROR: cannot execute .* in a read-only transaction
memory 1 ^(ERROR|FATAL): out of memory|^[A-Z]+: could not .*Cannot allocate memory|^host: .*(OOM killer|oom-kill|Killed process)
crash 1 ^PANIC: |^LOG: .*[(]PID [0-9]+[)] was terminated by signal|^[A-Z]+: could not .*No space left on device
server 3 ^FATAL: (.*authentication failed|no pg_hba.conf entry|pg_hba.conf rejects|(role|database) .* (does not exist|is not))
server 3 ^FATAL: permission denied|^(ERROR|FATAL): .* due to conflict with recovery
server 3 ^LOG: could not accept SSL .*(certif|unknown ca)
server 1 ^(LOG|WARNING|ERROR): could not .*Too many open files
page 1 ^ERROR: (invalid page in block|[0-9]+ invalid pages among)
file 1 ^ERROR: could not (open|read) (file|blocks? [0-9.]+ in file) "(base|global|pg_tblspc)/[0-9]
file 1 ^ERROR: could not access status of transaction
shared 1 ^(ERROR|FATAL): could not open shared memory segment
server 1 ^(ERROR|WARNING): (invalid page|page verification failed|could not (read|write) block|could not access status of trans)
server 1 ^ERROR: (missing chunk|unexpected chunk|found (xmin|xmax|multixact)|compressed .*data is corrupt)
server 1 ^ERROR: index .* (contains|is not a)
server 1 ^(ERROR|WARNING): (database is not accepting|database .* must be vacuumed|multixact .* limit|.*oldest .* far in the past)
server 1 ^ERROR: (nextval: reached|out of shared memory)|^WARNING: .* has a collation version mismatch
server 1 ^(LOG|WARNING|ERROR): could not .*(Input/output error|Read-only file system|quota exceeded)
server 2 ^(ERROR|WARNING): could not (open|read|write|extend|fsync|truncate|create|access|rename|remove) .*(file|directory)
server 2 ^ERROR: (could not (load library|resize)|temporary file size exceeds|all replication slots)|^WARNING: out of .* slots
server 1 ^LOG: (could not fork|out of file descriptors|invalidating .*slot|could not bind .*in use)
server 1 ^WARNING: could not create listen
settings 1 ^LOG: (invalid value for parameter|unrecognized configuration|syntax error in file|.* is outside the valid range)
settings 1 ^LOG: (invalid (authentication|connection type|IP mask|CIDR)|end-of-line before)
settings 1 ^LOG: .*(conf|configuration) was not reloaded
settings 1 ^LOG: (could not (open|load|access) .*(configuration|certificate|key) file|private key file|parameter .* requires a )
stop 1 ^host: .*(Main process exited, code=(killed|dumped)|Failed (at step|to (locate|execute))|Dependency failed|timed out)
stop 1 ^program: (postgres: |Error: [^/]|Error: .* (is not accessible|does not exist)|.*error while loading shared libraries)'

list_setting_names() { as_postgres "$BIN/postgres" --describe-config 2>/dev/null </dev/null | cut -f 1; }

# judge_log FORMAT STATE [TOPICS [ROLE]]: reads the output of print_catalogs and split_log_records.
#   FORMAT  json: the line of print_damage, and then the fields of the reading server_log. text: the last severe lines
#   STATE   running: the last ten minutes count. stopped: the last ten minutes of the log
#   TOPICS  some of link, archive and writes
#   ROLE    the role with which quorate tests logins
judge_log() {
  LOG_SETTINGS=$(list_setting_names) LOG_RULES=$log_rules LOG_ROLE=${4-} LC_ALL=C \
    awk -v format="$1" -v state="$2" -v topics="${3-}" -v now="$(date +%s)" "$english_awk"'
    # A quoted text stays only after a word that makes it a name, or if it is a setting. A value can contain quotes, so the mask
    # ends at the last one.
    function mask(text,   done, at) {
      for (done = ""; (at = index(text, "\"")); text = substr(text, RLENGTH + 1)) {
        done = done substr(text, 1, at - 1); text = substr(text, at)
        if (match(text, /^"[^"= ]*"|^"[a-z ]+ worker"/) && (done ~ names || substr(text, 2, RLENGTH - 2) in is_setting))
          done = done substr(text, 1, RLENGTH)
        else { if (!match(text, /^".*"/)) match(text, /.*/); done = done "\"...\"" }
      }
      text = done text
      gsub(/password=[^ ]*/, "password=...", text); gsub(/:\/\/[^ ]*@/, "://...@", text)
      return text
    }
    # An unknown line can have a value without quotes after its colon. An error of the system has none.
    function cut_value(text) {
      if (text !~ /^could not /) sub(/: [^"].*/, ": ...", text)
      return text
    }
    # The output of archive_command has no known form, so each word that can be a key is masked.
    function mask_output(text,   word, count, i) {
      count = split(mask(text), word, " "); text = ""
      for (i = 1; i <= count; i++) {
        sub(/=.*/, "=...", word[i])
        if (length(word[i]) > 7 && word[i] ~ /[0-9]/ && word[i] ~ /[a-zA-Z]/ && word[i] !~ /^.?(\/|pg_wal|0000)|=/)
          word[i] = "..."
        text = text (i > 1 ? " " : "") word[i]
      }
      return text
    }
    # Without a translation, the first foreign character can be a quote. A translated line can contain a foreign text of libpq.
    function read_message(text) {
      sub(/^[0-9][0-9A-Z][0-9A-Z][0-9A-Z][0-9A-Z]: |^[FHPX][0-9A-Z][0-9][0-9][0-9]: /, "", text)
      text = to_english(text)
      if (!is_translated) sub(/[^ -~].*/, "...", text)
      gsub(foreign_quotes, "\"", text); gsub(/[^ -~]+/, "?", text)
      return text
    }
    function keep(topic, minimum, text,   kind) {
      kind = text; gsub(/[0-9]+/, "", kind)
      lines[++count] = mask(text); topic_of[count] = topic; minimum_of[count] = minimum; kind_of[count] = kind
      time_of[count] = record_time; latest = count
    }
    # The error of a worker looks like that of an application. A worker repeats its attempt, so only a repeated error counts.
    function blame_worker(name,   kept) {
      if (error) { keep("server", 2, error); kept = latest } else kept = kept_error
      if (kept) lines[kept] = name ": " lines[kept]
      error = ""; kept_error = 0
    }
    function forget(pattern,   i) { for (i = oldest + 1; i <= count; i++) if (topic_of[i] ~ pattern) topic_of[i] = "none" }
    function follow_event(message,   word) {
      if (message ~ /^starting PostgreSQL/) {
        is_new = is_starting = 1; forget("^(server|settings|stop|link|archive|writes|page|file|shared)$")
      } else if (message ~ /^entering standby mode/ && is_new && state == "running") oldest = count
      else if (message ~ /^database system is ready to accept/) { is_new = is_starting = 0; forget("writes|stop") }
      else if (message ~ /^database system is shut down/) is_starting = 1
      else if (message ~ /^received SIGHUP/) forget("settings")
      else if (message ~ /^(started streaming WAL|selected new timeline|parameter "primary_conninfo" changed)/) forget("link")
      else if (message ~ /^background worker ".*" .* exited with exit code 1/ && split(message, word, "\""))
        blame_worker(word[2])
      else if (message ~ /^(statement|duration|execute [^:]*): /) { is_statement[beginning] = 1; is_starting = 0 }
    }
    function judge(level, message,   line, i) {
      line = level ": " message; latest = 0
      if (level == "LOG") follow_event(message)
      error = ""; kept_error = 0
      if (level == "FATAL" && role != "" && index(message, "user \"" role "\"") && message !~ /connection to server/) return
      for (i = 1; i <= rules && line !~ rule_pattern[i]; i++) continue
      if (i <= rules) { if (rule_topic[i] != "none") keep(rule_topic[i], rule_minimum[i], line) }
      else if (level == "FATAL") keep("server", 1, line)
      else if (is_starting && level ~ /^(LOG|WARNING)$/) keep("stop", 1, level ": " cut_value(message))
      else if (level == "ERROR") error = line
      if (level == "ERROR") kept_error = latest
      if (latest && line ~ /nextval: reached/) lines[latest] = lines[latest] " (give it and its column a larger type or limit)"
      if (latest && topic_of[latest] == "archive" && output != "") lines[latest] = lines[latest] " (" mask_output(output) ")"
      if (latest && line ~ /by signal 9/) lines[latest] = lines[latest] " (the OOM killer sends this signal)"
      output = level == "program" ? message : ""
    }
    function read_record(head, text,   level) {
      if (head ~ /^@/) { gsub(/[^ -~]+/, "?", text); judge(substr(head, 2), text); return }
      level = find_level(head); beginning = substr(text, 1, 8)
      if (level == "STATEMENT") { error = ""; kept_error = 0 }
      else if (level == "DETAIL" || level == "HINT") {
        if (latest && (text = read_message(text)) ~ (level == "HINT" ? hints : details)) {
          sub(/[.]$/, "", lines[latest]); lines[latest] = lines[latest] ". " mask(text)
        }
      } else if (level == "CONTEXT") {
        if ((text = read_message(text)) !~ workers) return
        if (text ~ /^processing/) { blame_worker("logical replication worker"); return }
        if (error) keep("server", 2, error)
        if (latest) lines[latest] = lines[latest] " (" mask(text) ")"
        error = ""
      } else if (level == "LOG" && beginning in is_statement) latest = 0
      else if (level != "") judge(level, read_message(text))
    }
    function is_shown(i) {
      if (topic_of[i] ~ /^(link|archive|writes)$/) return index(topics, topic_of[i])
      return topic_of[i] != "none" && (topic_of[i] != "stop" || state == "stopped")
    }
    # Prints "COUNT AGE TOPIC FILE" for the newest damage that recurs. It has ended after twice its longest gap, and 30 s.
    function print_damage(   i, key, number, last, gap, best) {
      for (i = oldest + 1; i <= count; i++) if (topic_of[i] ~ /^(page|file|shared)$/) {
        match(lines[i], /(base|global|pg_tblspc|pg_xact)\/[^" ]*/)
        key = topic_of[i] " " substr(lines[i], RSTART, RSTART ? RLENGTH : 0)
        if (number[key]++ && time_of[i] - last[key] > gap[key]) gap[key] = time_of[i] - last[key]
        last[key] = time_of[i]
      }
      for (key in number)
        if (number[key] > 1 && now - last[key] <= 30 + 2 * gap[key] && (!best || last[key] > last[best])) best = key
      if (!best || state != "running") print ""
      else printf "%d %.0f %s\n", number[best], (now > last[best] ? now - last[best] : 0), best
    }
    function tidy(text) { sub(/^(host|program): /, "", text); return substr(text, 1, 300) }
    BEGIN {
      names = "([Uu]ser|[Rr]ole|file|directory|relation|table|index|database|parameter|slot|segment|sequence|constraint|address" \
        "|host|server at|socket for|library|subscription|worker|location|multixact|method|increase|increasing) $"
      details = "is a lower setting|^Permissions should|^File must have|initialized by PostgreSQL|^Latest checkpoint" \
        "|identifier is|has an expired password|^Role .* does not exist|^Could not (open|read|write)"
      # Other hints can destroy data, such as the advice to remove backup_label.
      hints = "^(You (might|may) need to (increase|raise)|Consider increasing|Increase |Check free disk|Please REINDEX)"
      workers = "^(automatic (vacuum|analyze)|while (scanning|vacuuming|truncating|cleaning)|writing block" \
        "|processing remote data|line [0-9]+ of configuration file)"
      foreign_quotes = "\302\253|\302\273|\342\200\234|\342\200\235|\342\200\236"
      role = ENVIRON["LOG_ROLE"]
      for (n = split(ENVIRON["LOG_SETTINGS"], row, "\n"); n > 0; n--) is_setting[row[n]] = 1
      for (n = split(ENVIRON["LOG_RULES"], row, "\n"); rules + 1 < n; ) {
        split(row[++rules + 1], column, " "); rule_topic[rules] = column[1]; rule_minimum[rules] = column[2] + 0
        rule_pattern[rules] = substr(row[rules + 1], length(column[1] column[2]) + 3)
      }
    }
    # A line without a time counts only for a stopped server.
    $2 !~ /^@/ { if ($1 > 0) has_time = 1; else lacks_time = 1 }
    state == "stopped" || $1 > now - 600 { times[++records] = $1; heads[records] = $2; texts[records] = $3 }
    END {
      if (format == "json" && state == "running" && lacks_time && !has_time) {
        print "log_line_prefix has no time, so quorate cannot tell which lines are new. Add %m to it" >"/dev/stderr"
        exit 1
      }
      for (n = 1; n <= records; n++) if ((record_time = times[n]) > times[records] - 600) read_record(heads[n], texts[n])
      for (n = oldest + 1; n <= count; n++) if (is_shown(n)) seen[kind_of[n]]++
      for (n = oldest + 1; n <= count; n++) {
        if (!is_shown(n) || seen[kind_of[n]] < minimum_of[n] || format == "text" && is_printed[lines[n]]++) continue
        shown[++total] = tidy(lines[n]); ages[total] = time_of[n] > 0 ? sprintf("%.0f", now - time_of[n]) : "null"
        if (topic_of[n] == "memory") lacks_memory = 1
      }
      if (format == "text") { for (n = total > 8 ? total - 7 : 1; n <= total; n++) print shown[n]; exit }
      print_damage()
      printf "\"lacks_memory\": %s, \"lines\": [", lacks_memory ? "true" : "false"
      for (n = total > 500 ? total - 499 : 1; n <= total; n++) {
        gsub(/\\/, "/", shown[n]); gsub(/"/, "\\\"", shown[n])
        printf "{\"age\": %s, \"text\": \"%s\"}%s", ages[n], shown[n], n < total ? ", " : ""
      }
      print "]"
    }'
}
