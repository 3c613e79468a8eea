#!/bin/sh
# Logs in to each database of the side copy, and runs the query CHECK. Prints the results, and that of the replay, as JSON.
# The rows of the query stay on this machine.
# shellcheck disable=SC2154,SC2034 # lib/layout.sh sets `side` and `data`, and lib/json.sh reads `facts`
set -e
. ./lib/layout.sh # include
. ./../lib/objects.sh # include

require_side
is_side_running && facts=$(cat "$side/result") || fail "The side copy in $side no longer runs. Start this runbook again"
add_text folder "$side"
add_text data "$data"
add_text socket "$(cat "$side/socket")"
add_objects ask_side
[ -z "${LOADS-}" ] || add_rows ask_side 3000 # more than restore/read-objects.sh, because the estimates differ
[ -z "$(ask_each ask_side 'select 1 from pg_catalog.pg_partitioned_table limit 1')" ] || add '"has_partitions": true'
[ "$SIDE_FOLDER" ] || add_lines misplaced "$(list_misplaced | tee "$side/misplaced")"
if IFS= read -r former_wal 2>/dev/null <"$side/former-wal"; then
  add_text former_wal "$former_wal"
  add_lines hidden_wal "$(tail -n 1 "$side/hidden-wal")"
fi

# psql would read a name with "=" as a connection string, and a query with a backslash as its own command.
check=$({ PGDATABASE=$DATABASE ask_side -v VERBOSITY=terse -c "/**/ $CHECK" 2>"$side/check" || echo quorate-error; } | awk '
  { last = $0 } $0 == "f" { has_false = 1 } $0 != "t" && $0 != "f" { has_other = 1 }
  END { print last == "quorate-error" ? "error" : has_other || !NR ? "other" : has_false ? "false" : "true" }')
add_text check "$check"
[ "$check" != error ] ||
  add_text check_error "$(sed -nE 's/^(.*(ERROR|FATAL): +|psql: error: )//p' "$side/check" | head -n 1 | cut -c 1-200)"
finish 0
