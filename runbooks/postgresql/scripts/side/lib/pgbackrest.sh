# shellcheck shell=sh disable=SC2034,SC2154
# pgBackRest, for tools.sh: https://pgbackrest.org/command.html

# find_pgbackrest ARCHIVE_COMMAND: prints the lines for print_source, or nothing. The options become variables, because
# pgBackRest ignores a variable that a command does not know, but refuses this option. xargs runs nothing.
find_pgbackrest() {
  printf '%s\n' "$1" | sed 's/[;&|]\+/ ; /g' | xargs printf '%s\n' 2>/dev/null | awk '
    function put(name, value) { gsub(/-/, "_", name); print "variable PGBACKREST_" toupper(name) "=" value }
    function put_flag() { if (flag) { value = sub(/^no-/, "", flag) ? "n" : "y"; put(flag, value) } flag = "" }
    !found && /^[A-Za-z_][A-Za-z_0-9]*=/ { before = before "variable " $0 "\n"; next }
    !found { if (found = /^([^ ]*\/)?pgbackrest$/) printf "tool pgbackrest\ncommand %s\n%s", $0, before; next }
    $0 == ";" { exit }
    /^--/ { put_flag(); at = index($0, "=")
      if (at) put(substr($0, 3, at - 3), substr($0, at + 1)); else if (!/^--reset-/) flag = substr($0, 3); next }
    flag && $0 != "archive-push" && !/%p/ { put(flag, $0); flag = "" }
    { put_flag() }
    END { put_flag(); exit !found }' || find_stanza
}

# A script can hide the call, and archive_command can be lost with the data. pgBackRest's own settings then name the data folder.
find_stanza() {
  cat /etc/pgbackrest.conf /etc/pgbackrest/pgbackrest.conf /etc/pgbackrest/conf.d/*.conf 2>/dev/null | awk -v data="$PGDATA" '
    /^ *\[/ { section = $0; gsub(/[][ \t\r]/, "", section) }
    sub(/^ *(pg|db)[0-9]*-path *= */, "") { sub(/\/*[ \t\r]*$/, "")
      if ($0 == data && !seen[section]++) { stanza = section; n++ } }
    END { if (n == 1) print "tool pgbackrest\ncommand pgbackrest\nvariable PGBACKREST_STANZA=" stanza }'
}

# A restore empties the spool folder of its stanza, so a side copy has its own.
run_pgbackrest() (
  while IFS= read -r variable; do [ -z "$variable" ] || export "${variable?}"; done <<END
$variables
END
  [ -z "${side-}" ] || export PGBACKREST_SPOOL_PATH="$side/spool" PGBACKREST_LOCK_PATH="$side/lock"
  export PGBACKREST_LOG_LEVEL_FILE=off PGBACKREST_LOG_LEVEL_CONSOLE=off PGBACKREST_LOG_LEVEL_STDERR=error
  export PGBACKREST_LOG_TIMESTAMP=n
  exec "$tool_command" "$@" </dev/null
)

pgbackrest_list() {
  info=$(run_pgbackrest info --output=json) || return
  printf 'pgbackrest\t%s\n' "$info"
  [ -z "${BRIEF-}" ] || return 0
  for folder in $(printf '%s\n' "$info" | grep -oE '"id":"[0-9.]+-[0-9]+"' | cut -d '"' -f 4 | sort -u); do
    archive=archive/$(printf '%s\n' "$info" | sed -E 's/.*"name":"([^"]*)".*/\1/')/$folder
    names=$(run_pgbackrest repo-ls --filter='\.history$' "$archive") || return
    for name in $names; do
      text=$(run_pgbackrest repo-get "$archive/$name") || return
      printf '%s\n' "$text" | print_history "$name" "$folder"
    done
  done
}

# Reads the text of `info --set`, and prints a line "OID LOCATION" for each tablespace.
find_pgbackrest_tablespaces() { sed -nE '/^ *tablespaces:$/,/^ *$/s,^.* \(([0-9]+)\) => (/.*)$,\1 \2,p'; }

# The site's settings can name production's folders, or ask for a part of the databases. Without --delta, pgBackRest
# writes only into empty folders. It checks each file against its checksum.
pgbackrest_fetch() {
  label=$1 target=$2
  about=$(run_pgbackrest info --set="$label" --output=text) || return
  set --
  while read -r oid location; do
    [ -z "$oid" ] || set -- "$@" "--tablespace-map=$oid=$(place_tablespace "$oid" "$location")"
  done <<END
$(printf '%s\n' "$about" | find_pgbackrest_tablespaces)
END
  run_pgbackrest restore --set="$label" --pg1-path="$target" --type=none --no-delta --no-link-all --reset-link-map \
    --reset-pg1-host --reset-db-include --reset-db-exclude --reset-recovery-option \
    --tablespace-map-all="$target/pg_tblspc.unknown" "${@:---reset-tablespace-map}"
}

pgbackrest_wal() (
  cd "${wal_home:-$PGDATA}" || exit 2
  said=$(run_pgbackrest archive-get --pg1-path="$(pwd -P)" --reset-pg1-host "$1" "$2" 2>&1) && exit
  [ $? != 1 ] || exit 1
  printf '%s\n' "$said" | tr -s ' \n' ' '
  exit 2
)
