#!/bin/sh
# Prints the replication login for a member: a connection string without the server's
# address, and in a second line the password. Other users could see a password in an argument.
#
# STANDBY is the name of that member as a standby, OWNER is this member, and SITE_LOGIN is the site's login.
# Without it, the login comes from primary_conninfo. A member keeps its own application_name, because
# synchronous_standby_names can refer to it.
set -e
. ./lib/folders.sh # include

member=$STANDBY owner=$OWNER login=$SITE_LOGIN

data=$(saved_folder "$PGDATA") own=''
[ -d "$data" ] || data=$PGDATA
# All output of this script becomes a secret, so a notice of postgres would hide its paths on later screens.
read_own() { "$BIN/postgres" -C primary_conninfo -D "$CONFIG" --data-directory="$data"; }
[ ! -e "$CONFIG/postgresql.conf" ] || own=$(read_own 2>/dev/null) || own=$(read_own)
[ "$login$own" ] || { echo "$owner has no primary_conninfo. Set 'login' under 'with'." >&2; exit 1; }

# Other users cannot read the environment of a program.
LOGIN=${login:-$own} OWN=$own MEMBER=$member OWNER=$owner LC_ALL=C awk '
  function digit(text, i) { return index("123456789abcdef", tolower(substr(text, i, 1))) }
  function decode(text,   part, count, n) {
    count = split(text, part, "%"); text = part[1]
    for (n = 2; n <= count; n++) text = text sprintf("%c", 16 * digit(part[n], 1) + digit(part[n], 2)) substr(part[n], 3)
    return text
  }
  function unescape(text,   done, at) {
    for (done = ""; (at = index(text, "\\")); text = substr(text, at + 2))
      done = done substr(text, 1, at - 1) substr(text, at + 1, 1)
    return done text
  }
  function add(name, text) { key[++total] = name; value[total] = text }
  function parse_uri(text,   login, at, pair, count, n) {
    sub(/^[a-z]+:\/\//, "", text)
    if (match(text, /^[^@\/]*@/)) { login = substr(text, 1, RLENGTH - 1); text = substr(text, RLENGTH + 1) }
    at = index(login ":", ":"); add("user", decode(substr(login, 1, at - 1))); add("password", decode(substr(login, at + 1)))
    sub(/^[^\/?]*\/?/, "", text)
    at = index(text "?", "?"); add("dbname", decode(substr(text, 1, at - 1)))
    count = split(substr(text, at + 1), pair, "&")
    for (n = 1; n <= count; n++)
      if ((at = index(pair[n], "="))) add(decode(substr(pair[n], 1, at - 1)), decode(substr(pair[n], at + 1)))
  }
  # Fills key and value with the settings of a connection string or a URI.
  function parse(text,   name, is_quoted) {
    total = 0
    if (text ~ /^postgres(ql)?:\/\//) return parse_uri(text)
    while (match(text, /[a-z_]+ *= */)) {
      name = substr(text, RSTART, RLENGTH); sub(/ *= *$/, "", name); text = substr(text, RSTART + RLENGTH)
      if (!(is_quoted = match(text, /^\047([^\047\\]|\\.)*\047/))) match(text, /^([^ \\]|\\.)*/)
      add(name, unescape(substr(text, 1 + is_quoted, RLENGTH - 2 * is_quoted))); text = substr(text, RLENGTH + 1)
    }
  }
  function keep(name, text,   escaped, n, letter) {
    if (text == "") return
    for (n = 1; (letter = substr(text, n, 1)) != ""; n++) escaped = escaped (index("\\\047", letter) ? "\\" : "") letter
    line = line (line == "" ? "" : " ") name "=" (escaped != text || index(text, " ") ? "\047" escaped "\047" : text)
  }
  BEGIN {
    parse(ENVIRON["LOGIN"])
    for (i = 1; i <= total; i++) {
      if (key[i] == "sslpassword" && value[i] != "") exit 3
      if (key[i] == "password") password = value[i]
      else if (key[i] !~ /^(host|hostaddr|port|application_name)$/ && key[i] "=" value[i] != "dbname=replication")
        keep(key[i], value[i])
    }
    if (ENVIRON["OWN"] == "" || ENVIRON["MEMBER"] "" != ENVIRON["OWNER"] "") keep("application_name", ENVIRON["MEMBER"] "")
    else {
      parse(ENVIRON["OWN"])
      for (i = 1; i <= total; i++) if (key[i] == "application_name") keep(key[i], value[i])
    }
    print line; print password
  }' && exit
# libpq has no variable for this setting, so it would be in the arguments of each program.
[ $? != 3 ] ||
  echo "The login of $owner has sslpassword. Move it into a service file, and set 'login: service=NAME' under 'with'." >&2
exit 1
