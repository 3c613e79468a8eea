# shellcheck shell=sh disable=SC2016
# Reads the options of etcd from a unit, a process or a configuration file. Each function prints
# lines NAME=VALUE. Apart from the options, these names occur:
#   program, owner, cwd   the file of etcd, its user, and its working folder
#   flag, variable        NAME=VALUE of each flag, and of each variable that a wrapper sets
#   wrapper               the script or shell that starts etcd
#   unread                why the options can be incomplete

o_functions='
  function is_etcd(path) { return path ~ /(^|\/)etcd(\.bin|[-_.]?v?[0-9][0-9.]*)?$/ }
  function emit(line,   field) {
    if (index(line, "\001") && split(line, field, "=")) {
      line = "unread=quorate cannot compute the value of " (field[1] ~ /^(flag|variable)$/ ? field[2] : field[1])
    }
    print line
  }
  function print_options(word, first, last,   i, name, flag) {
    for (name in env) if (name ~ /^ETCD_/ && env[name] != "") {
      flag = tolower(substr(name, 6)); gsub(/_/, "-", flag); emit(flag "=" env[name])
    }
    for (i = first; i <= last && word[i] ~ /^[-\001]/; i++) {
      if (word[i] !~ /^-/) { emit("arguments=\001"); continue }
      flag = word[i]; sub(/^--?/, "", flag)
      if (flag !~ /=/) flag = flag "=" (i < last && word[i + 1] !~ /^(-|[0-9]?[<>|&;])/ ? word[++i] : "true")
      emit(flag); emit("flag=" flag)
    }
  }'

# read_process PID
read_process() {
  o_cwd=/
  # shellcheck disable=SC3013 # dash and BusyBox have -ef
  [ "/proc/$1/cwd" -ef / ] || o_cwd=$(readlink "/proc/$1/cwd") || true
  cat "/proc/$1/environ" "/proc/$1/cmdline" 2>/dev/null | tr '\0' '\n' |
    awk -v cwd="$o_cwd" "$o_functions"'
      !first && (at = index($0, "=")) { env[substr($0, 1, at - 1)] = substr($0, at + 1); next }
      { word[++n] = $0; if (!first && is_etcd($0)) first = n }
      END { if (first) { print "cwd=" cwd; print_options(word, first + 1, n) } }'
}

# read_unit UNIT FILE…: finds the call of etcd in the result of read_unit_files. In a wrapper, it
# understands assignments and one call of etcd. The character \001 stands for a value that only a
# shell could compute.
read_unit() {
  read_unit_files "$@" | awk "$o_functions"'
    function assign(text,   at) {
      if (text !~ /^[A-Za-z_][A-Za-z_0-9]*=/) return ""
      at = index(text, "="); env[substr(text, 1, at - 1)] = substr(text, at + 1)
      return substr(text, 1, at - 1)
    }
    # Returns the value of the $ at the start of the text, and sets `used` to its length.
    function substitute(text,   name) {
      if (match(text, /^[$][(]hostname( -s)?[)]/)) { used = RLENGTH; return used > 11 ? label[1] : host }
      if (match(text, /^[$]([A-Za-z_][A-Za-z_0-9]*|[{][A-Za-z_0-9]+[}])/)) {
        used = RLENGTH; name = substr(text, 2, used - 1); gsub(/[{}]/, "", name)
        if (name in env) return env[name]
        return name == "HOSTNAME" ? host : ENVIRON["Q_UNKNOWN"]
      }
      if (text ~ /^[$]@/) { used = 2; return "" }
      used = match(text, /^([$][(][^)]*[)]|[$][{][^}]*[}]|`[^`]*`)/) ? RLENGTH : 1
      return "\001"
    }
    function split_words(text, word,   n, c, quote, is_open, value) {
      for (; text != ""; text = substr(text, used + 1)) {
        c = substr(text, 1, 1); used = 1
        if (!quote && c ~ /[ \t\r]/) { is_open = 0; continue }
        if (!is_open && c == "#") break
        if (quote != "\047" && c ~ /[$`]/) {
          c = substitute(text)
          if (!quote && !is_open) { text = c substr(text, used + 1); used = 0; continue }
        } else if (c == "\\" && quote != "\047") { c = substr(text, 2, 1); used = 2 }
        else if (c == quote) c = quote = ""
        else if (!quote && c ~ /["\047]/) { quote = c; c = "" }
        if (!is_open) { word[++n] = ""; is_open = 1 }
        word[n] = word[n] c
      }
      return n + 0
    }
    function is_file(path) { return path ~ /^\/[-A-Za-z0-9_.\/+@]+$/ && !system("test -f " path) }
    function is_script(path,   line) {
      if (!is_file(path)) return 0
      getline line <path; close(path)
      return line ~ /^#!/
    }
    function read_script(path, depth,   line, held) {
      while ((getline line <path) > 0) {
        if (sub(/\\$/, "", line)) { held = held line; continue }
        read_line(held line, depth); held = ""
      }
      close(path)
    }
    function read_line(text, depth,   word, n, i, name) {
      n = split_words(text, word)
      if (word[1] ~ /^(\.|source)$/ && depth < 3 && is_file(word[2])) return read_script(word[2], depth + 1)
      if (word[1] == "cd" && !program) {
        sub(/;$/, "", word[2])
        setting["WorkingDirectory"] = word[2] ~ /^[\/~]/ ? word[2] : setting["WorkingDirectory"] "/" word[2]
      }
      for (i = word[1] == "export" ? 2 : 1; i <= n && (name = assign(word[i])); i++) is_wrapped[name]
      read_command(word, i, n, depth)
    }
    function read_command(word, first, n, depth,   i, name, has_env) {
      for (i = first; i <= n && !program && !unread; i++) {
        if (word[i] ~ /(^|\/)env$/) has_env = 1
        else if (has_env && (name = assign(word[i]))) is_wrapped[name]
        else if (word[i] ~ /(^|\/)(docker|docker-compose|podman|nerdctl|ctr|rkt|snap|sudo|su|runuser|setpriv|chroot)$/) {
          unread = "it starts etcd through " word[i]
        } else if (word[i] ~ /(^|\/)(ba|da)?sh$/ && word[i + 1] ~ /^-[a-z]*c$/) {
          wrapper = word[i]; return read_line(word[i + 2], depth + 1)
        } else if (depth < 3 && is_script(word[i])) {
          read_script(word[i], depth + 1)
          if (!is_etcd(word[i]) || unread || has_flags) wrapper = word[i]
          else { program = word[i]; keep_flags(word, i + 1, n) }
        } else if (is_etcd(word[i]) && (i == first || has_env || word[i - 1] ~ /(^|\/)exec$/ || is_file(word[i]))) {
          program = word[i]; has_flags = word[i + 1] ~ /^-/; keep_flags(word, i + 1, n)
        }
      }
    }
    function keep_flags(word, i, n) { for (flags = 0; i <= n; i++) flag_word[++flags] = word[i] }
    BEGIN { getline host <"/proc/sys/kernel/hostname"; split(host, label, ".") }
    sub(/^set /, "") { at = index($0, "="); setting[substr($0, 1, at - 1)] = substr($0, at + 1); next }
    sub(/^env /, "") { assign($0); next }
    sub(/^missing /, "") { missing = $0; next }
    sub(/^word /, "") { command[++words] = $0 }
    END {
      sub(/^-/, "", setting["WorkingDirectory"])
      for (n = split(setting["UnsetEnvironment"], part); n; n--) delete env[part[n]]
      read_command(command, 1, words, 0)
      if (!program && !unread) unread = "quorate finds no call of etcd in " command[1]
      if (missing) unread = "its file " missing " is missing"
      if (setting["Type"] ~ /forking|oneshot/) unread = "it has Type=" setting["Type"]
      emit("program=" program); emit("wrapper=" wrapper); emit("unread=" unread)
      cwd = setting["WorkingDirectory"]
      if (cwd ~ /^~/) {
        lookup = "getent passwd \047" (setting["User"] ? setting["User"] : 0) "\047"; lookup | getline account
        split(account, part, ":"); cwd = part[6] substr(cwd, 2)
      }
      # Only relative paths need this folder, so the script continues if the folder is unknown.
      emit("owner=" setting["User"]); print "cwd=" (index(cwd, "\001") ? "?" : cwd)
      for (name in is_wrapped) if (name ~ /^ETCD_/) emit("variable=" name "=" env[name])
      print_options(flag_word, 1, flags)
    }'
}

# read_config FILE: YAML in the style of etcd's sample, or JSON. The keys of the two sections for
# TLS get the names of their flags. The state of a member is read in one command on its machine, so
# quorate's own YAML reader cannot serve here.
read_config() {
  awk '
    function unquote(text) {
      sub(/^[ \t]+/, "", text)
      if (match(text, /^("[^"]*"|\047[^\047]*\047)/)) return substr(text, 2, RLENGTH - 2)
      sub(/(^|[ \t]+)#.*$/, "", text); sub(/[ \t\r]+$/, "", text)
      return text ~ /^(~|null)$/ ? "" : text
    }
    function flush() {
      sub(/^[ \t]*[>|][-+]?[ \t]/, "", value)
      if (value ~ /^[ \t]*[*&!]/) print "unread=quorate cannot read the YAML of the key " key
      else if (key != "") { value = unquote(value); gsub(/, +/, ",", value); print prefix key "=" value }
      key = value = ""
    }
    function read_line(line, depth) {
      if (!match(line, /^[ \t]*("[^"]+"[ \t]*:|\047[^\047]+\047[ \t]*:|[-a-z0-9]+[ \t]*:([ \t\r]|$))/)) {
        value = value " " line; return
      }
      head = substr(line, 1, RLENGTH); rest = substr(line, RLENGTH + 1); gsub(/[ \t\r"\047:]/, "", head)
      flush()
      if (depth <= section_depth) { prefix = ""; section_depth = -1 }
      if (head ~ /-transport-security$/) { prefix = head ~ /^peer/ ? "peer-" : ""; section_depth = depth }
      else { key = head; value = rest }
    }
    BEGIN { section_depth = -1 }
    /^[ \t\r]*(#|$)/ || /^(---|\.\.\.)/ { next }
    !braces && !/^[ \t]*([-a-z]+: *)?[{]/ { match($0, /^ */); indent = RLENGTH; read_line($0, indent); next }
    {
      for (i = 1; i <= length($0); i++) {
        c = substr($0, i, 1)
        if (c == quote) quote = ""; else if (!quote && c ~ /["\047]/) quote = c
        if (quote || c !~ /[{},]/) { piece = piece c; continue }
        read_line(piece, indent + braces); piece = ""; braces += (c == "{") - (c == "}")
      }
    }
    END { flush() }' "$1"
}
