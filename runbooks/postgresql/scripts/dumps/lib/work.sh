# shellcheck shell=sh disable=SC2034,SC2154
# The parts of load.sh that run as postgres. The arguments name a function. The folder `notes` has what client.sh has printed:
# scan-NUMBER and load-NUMBER.
. ./../../side/lib/create.sh # include
. ./../../side/lib/tools.sh # include
. ./../../lib/json.sh # include
. ./member.sh # include

notes=$side/notes

# Unlike ask_side, it may write, whatever the dump has set. It connects to template1, or else to `changed_database`.
change() {
  PGOPTIONS='-c statement_timeout=0 -c default_transaction_read_only=off -c client_min_messages=error -c search_path=pg_catalog' \
    PGDATABASE=${changed_database:-template1} \
    "$BIN/psql" -XAtqw -v ON_ERROR_STOP=1 -v VERBOSITY=terse -h "$(cat "$side/socket")" -p 5432 "$@"
}
read_notes() { key=$1; shift; sed -n "s/^$key$tab//p" "$@"; }
print_socket() { cat "$side/socket"; }

# ---- the server

# Prints the folder. The member gets the settings of initdb if it has lost its own.
create() {
  [ -x "$BIN/initdb" ] || fail "This machine lacks $BIN/initdb. Install the member's version of PostgreSQL"
  if [ -d "$side" ]; then lock_side; remove_side; use_side ''; fi
  [ "$IS_MEASURED" = true ] || require_room
  trap remove_side EXIT
  create_side
  mkdir "$side/notes" "$side/settings"
  if [ "$SOURCE" ]; then printf %s "$SOURCE" | base64 -d; else print_source; print_origin; fi >"$side/origin"
  set -- --no-sync --locale=C.UTF-8 --auth-local=peer --auth-host=scram-sha-256
  location=$(find_location pg_wal)
  [ -z "$location" ] || set -- "$@" --waldir="$(add_part "$location")"
  said=$(sed -n 's/^initdb //p' "$side/origin" | xargs -d '\n' "$BIN/initdb" -D "$data" "$@" 2>&1 >/dev/null) ||
    fail "quorate cannot create a server like the member's: $(printf '%s\n' "$said" | head -n 1)"
  cp -p "$data"/*.conf "$side/settings"
  mktemp -d /tmp/quorate-side.XXXXXX >"$side/socket"
  trap - EXIT
  echo "$side"
}

receive_folder() { rm -rf "$side/folder"; mkdir "$side/folder"; tar -C "$side/folder" -x; chmod -R u+rwX "$side/folder"; }

# is_free_location FOLDER. A dump may name only a folder that has nothing to lose, or a tablespace of the member.
is_free_location() {
  case $SIDE:$1 in quorate-side-restore:/?*) ;; *) return 1 ;; esac
  [ -z "$(list_entries "$1" 2>/dev/null)" ] || list_folders "$PGDATA" | cut -d ' ' -f 2- | grep -qxF "$1"
}

# Prints a line "NAME OWNER PART" for each tablespace of a dump or, in a restore, of the member. A dump without --create does not
# name that of its database. The member knows the place best.
place_tablespaces() {
  print_member_tablespaces | cut -f 2- >"$notes/own-tablespaces"
  {
    read_notes tablespace "$notes"/scan-* | sort -r
    [ "$SIDE" != quorate-side-restore ] || cut -f 1 "$notes/own-tablespaces"
  } | awk -F '\t' '{ name = $1; gsub(/^"|"$/, "", name) } !seen[name]++' | while IFS=$tab read -r name owner location; do
    own=$(NAME=$name awk -F '\t' '$1 == ENVIRON["NAME"] || "\"" $1 "\"" == ENVIRON["NAME"]' "$notes/own-tablespaces")
    is_free_location "$location" || location=''
    [ -z "$own" ] || location=${own##*"$tab"} owner=${owner:-$(echo "$own" | cut -f 2)}
    part=$(add_part "$location") || exit
    printf '%s\t%s\t%s\n' "$name" "${owner:-postgres}" "$part"
  done
}

# Prints the folders that the server may write. It starts no background worker, so that no job of the dump runs.
prepare() {
  place_tablespaces >"$notes/tablespaces"
  echo 'local all all trust' >"$side/pg_hba.conf"
  : >"$side/log"
  { sed -n 's/^setting //p' "$side/origin"; cat <<END; } >"$side/postgresql.conf"
shared_preload_libraries = '$(sed -n 's/^libraries //p' "$side/origin")'
timescaledb.restoring = on
listen_addresses = ''
unix_socket_directories = '$(cat "$side/socket")'
hba_file = '$side/pg_hba.conf'
ident_file = '/dev/null'
lc_messages = C
log_min_messages = fatal
log_min_error_statement = panic
huge_pages = off
dynamic_shared_memory_type = sysv
autovacuum = off
max_worker_processes = 0
max_logical_replication_workers = 0
max_locks_per_transaction = 1024
maintenance_work_mem = 256MB
fsync = off
full_page_writes = off
wal_level = minimal
max_wal_senders = 0
max_wal_size = $(PGDATA=$data read_control 'Bytes per WAL segment' | awk '{ print ($1 > 2 ^ 26 ? $1 / 2 ^ 18 : 256) }')MB
min_wal_size = $(PGDATA=$data read_control 'Bytes per WAL segment' | awk '{ print $1 / 2 ^ 19 }')MB
END
  { echo "$data"; echo "$side/log"; cut -f 1 "$side/folders" "$side/socket"; } | sed "s/.*/&$tab&/"
}

await_server() {
  for _ in $(seq 600); do
    "$BIN/pg_isready" -q -h "$(cat "$side/socket")" -p 5432 && break
    said=$(grep -E '(FATAL|PANIC): ' "$side/log" | grep -v 'is starting up') && break
    sleep 0.1
  done
  for pid in $(pgrep -x postgres); do
    echo "$pid" >"$side/outer-pid"
    ! is_side_running || ! grep -qE '^NSpid:.*[^0-9]1$' "/proc/$pid/status" || { create_tablespaces; return; }
  done
  fail "The server of the side copy does not start${said:+: ${said#*:  }}"
}

# The exchange would mistake a tablespace for the member's one with the same number. A file in it defeats the drop of --clean.
create_tablespaces() {
  while IFS=$tab read -r name _ part; do
    until echo "create tablespace $name location :'part'" | change -v part="$part" &&
      oid=$(change -c 'select max(oid::int8) from pg_tablespace') && [ -z "$(find_location "pg_tblspc/$oid")" ]; do
      change -c "drop tablespace $name"
    done
    for folder in "$part"/PG_*; do mkdir "$folder/quorate-hold"; touch "$folder/quorate-hold/file"; done
  done <"$notes/tablespaces"
}

# ---- the dumps

# refuse_dump NUMBER PATH NOTE. DAMAGED has a line of advice for each dump.
refuse_dump() {
  said=$(read_notes said "$3" | head -n 1 | sed 's/[. ]*$//')
  error=$(read_notes error "$3" | awk -F '\t' '{ print $2 ($4 == "" ? "" : " (" $4 ")") ($5 == "" ? "" : ": " $5) }')
  case $said in *'unsupported version'*)
    fail "A newer pg_dump has written $DUMPS/$2, so $BIN/pg_restore cannot read it. Take the dumps with $BIN/pg_dump. To use" \
      "this one, convert it with the newer program: pg_restore --create -f DATABASE.sql FILE" ;;
  esac
  problem="is not complete${said:+ ($said)}"
  [ -z "$error" ] || [ "$said" ] || problem="does not load to its end. Its first error is in line $error"
  fail "The dump $DUMPS/$2 $problem. $(printf '%s\n' "$DAMAGED" | sed -n "$1p")"
}

# note_scan NUMBER PATH
note_scan() {
  echo "reading $2" >"$notes/progress"
  cat >"$notes/scan-$1"
  grep -qx complete "$notes/scan-$1" || refuse_dump "$1" "$2" "$notes/scan-$1"
}

has_database() { [ "$(echo "select 1 from pg_database where datname = :'name'" | change -v name="$1")" ]; }

# A test must show what the dumps alone bring back.
take_member_roles() {
  [ "$SIDE" = quorate-side-restore ] && [ ! -e "$notes/has-member-roles" ] || return 0
  touch "$notes/has-member-roles"
  known='{}'
  [ ! -e "$notes/has-roles" ] ||
    known=$(change -c "select replace(json_object_agg(rolname, rolpassword is not null)::text, '\$', '\\u0024') from pg_authid")
  [ "$MEMBER_SOCKET" ] || return 0
  statements=$(print_member_roles "$known" 2>/dev/null) && printf '%s\n' "$statements" | change -1 -f - >/dev/null 2>&1 ||
    touch "$notes/lacks-member-roles"
}

# create_missing_roles NUMBER. They cannot log in.
create_missing_roles() {
  change -c 'select quote_ident(rolname) from pg_roles' >"$notes/roles"
  read_notes role "$notes/scan-$1" | sed 's/.*/create role &;/' | change -v ON_ERROR_STOP=0 >/dev/null 2>&1
  change -c 'select quote_ident(rolname) from pg_roles' | grep -vxFf "$notes/roles" >>"$notes/missing" || true
}

list_tables() {
  (changed_database=$1; change -c "select current_database() || '.' || oid::regclass from pg_class
    where relkind = 'r' and oid >= 16384" </dev/null)
}

# The tables that an earlier dump has loaded, and the dump that has replaced their database lacks.
list_dropped_tables() {
  print_note replaced-databases | while IFS= read -r name; do list_tables "$name"; done >"$notes/tables"
  print_note replaced | grep -vxFf "$notes/tables" | head -n 100
}

# PostgreSQL drops no template, and no database with a subscription.
drop_database() {
  list_tables "$1" >>"$notes/replaced"
  printf '%s\n' "$1" >>"$notes/replaced-databases"
  (changed_database=$1; change) <<'SQL'
select format('alter subscription %I disable', subname), format('alter subscription %I set (slot_name = none)', subname),
  format('drop subscription %I', subname)
from pg_subscription join pg_database as d on d.oid = subdbid and datname = current_database() \gexec
SQL
  echo 'alter database :"name" is_template false; drop database :"name" with (force)' | change -v name="$1"
}

# open_dump NUMBER KIND DATABASE ORDER PATH: prints the database to which psql connects, or nothing to skip the dump.
open_dump() {
  echo "loading $5" >"$notes/progress"
  case $2 in roles | cluster) touch "$notes/has-roles"; echo postgres; return ;; esac
  take_member_roles
  if [ "$4" = fills ] && has_database "$3"; then echo "$1" >>"$notes/skipped"; return; fi
  create_missing_roles "$1"
  if [ "$3" != template1 ] && has_database "$3"; then drop_database "$3"; fi
  case $2:$3 in plain:*) printf '%s\n' "$3" ;; *:template1) echo postgres ;; *) echo template1 ;; esac
}

print_definition() { [ "$SIDE" != quorate-side-restore ] || print_member_database "$1"; }

# create_database NUMBER NAME. pg_dump writes in the encoding of its database. Only the locale C fits each encoding.
create_database() {
  ! has_database "$2" || return 0
  [ "$2" = postgres ] || printf '%s\n' "$2" >>"$notes/bare"
  set -- -v name="$2" -v code="$(read_notes encoding "$notes/scan-$1" | grep . || echo UTF8)"
  statement="create database :\"name\" template template0 encoding :'code'"
  echo "$statement" | change "$@" 2>/dev/null || echo "$statement locale 'C'" | change "$@" 2>/dev/null ||
    echo "$statement locale 'C' locale_provider libc" | change "$@"
}

# close_dump NUMBER PATH
close_dump() {
  cat >"$notes/load-$1"
  rm -rf "$side/folder"
  is_side_running || fail "The server of the side copy has stopped in $DUMPS/$2. Check the memory of this machine"
  grep -qx complete "$notes/load-$1" || refuse_dump "$1" "$2" "$notes/load-$1"
  read_notes error "$notes/load-$1" | sed "s/^/$1 /; s/$tab/|/g" >>"$notes/errors"
}

# A dump has no statistics for the planner before version 18.
analyze() {
  echo 'collecting the statistics' >"$notes/progress"
  take_member_roles
  has_database postgres || change -c 'create database postgres template template0'
  while IFS=$tab read -r name owner part; do
    rm -r "$part"/PG_*/quorate-hold
    change -c "alter tablespace $name owner to $owner" 2>/dev/null || true
  done <"$notes/tablespaces"
  PGOPTIONS='-c statement_timeout=0 -c default_transaction_read_only=off -c client_min_messages=error' \
    "$BIN/vacuumdb" -qw --all --analyze-only -h "$(cat "$side/socket")" -p 5432 >/dev/null 2>&1 || touch "$notes/unanalyzed"
}

# ---- the result

# The roles that no object needs were only text in a dump.
list_missing_roles() {
  [ -s "$notes/missing" ] || return 0
  change -c 'select setrole::regrole from pg_db_role_setting' >"$notes/roles"
  grep -vxFf "$notes/roles" "$notes/missing" | sed 's/.*/drop role &;/' | change -v ON_ERROR_STOP=0 >/dev/null 2>&1
  change -c 'select quote_ident(rolname) from pg_roles order by 1' | grep -xFf "$notes/missing" || true
}

print_note() { cat "$notes/$1" 2>/dev/null || true; }
has_ended() { ! is_alive "$reader"; }
print_progress() { echo "The side copy has $(($(measure_kib) / 1024)) MB, and quorate is $(print_note progress)."; }

# watch BEGIN NEEDS_PUBLIC: guards the disks until its input ends, and writes the result. The status 75 asks for another load.
watch() {
  trap '[ $? = 0 ] || remove_side' EXIT
  exec 3<&0
  tail -n 20 <&3 >"$notes/said" &
  reader=$!
  watch_until has_ended print_progress
  if [ -z "$2" ] && grep -qsx needs_public "$notes"/load-*; then exit 75; fi
  [ "$(tail -n 1 "$notes/said")" = loaded ] || { check_room; fail "$(grep . "$notes/said" || echo 'The load has stopped')"; }
  add '"outcome": "loaded"'
  add_lines errors "$(print_note errors)"
  add_lines missing_roles "$(list_missing_roles)"
  add_lines dropped "$(list_dropped_tables)"
  ! grep -q '^initdb --locale=' "$side/origin" || add '"has_guessed_locale": true'
  add_lines skipped "$(print_note skipped)"
  add_lines bare "$(print_note bare)"
  add_lines unfilled "$(read_notes unfilled "$notes"/load-*)"
  add_lines disabled "$(change -c 'select subname from pg_subscription order by 1')"
  [ -z "$2" ] || add '"needs_public": true'
  [ ! -e "$notes/lacks-member-roles" ] || add '"lacks_member_roles": true'
  [ ! -e "$notes/unanalyzed" ] || add '"is_unanalyzed": true'
  add "\"position\": $(change -c "select pg_current_wal_insert_lsn() - '0/0'"), \"seconds\": $(($(date +%s) - $1))"
  echo 'default_transaction_read_only = on' >>"$side/postgresql.conf"
  is_side_running && kill -HUP "$server"
  printf '%s\n' "$LOADS" >"$side/fetched"
  printf '%s\n' "$facts" >"$side/result"
}

# The shell reads this script from its input, until the side copy has it.
if [ "$1" = create ]; then create </dev/null; else "$@"; fi
