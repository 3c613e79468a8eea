#!/bin/sh
# Writes the address PRIMARY and the login from the input into primary_conninfo, and makes a running server
# reload it. First checks the login, and creates the member's slot if the primary lacks it.
# shellcheck disable=SC2154 # is_server_running sets `pid`
set -e
. ./lib/login.sh # include
. ./lib/mark.sh # include
. ./lib/server.sh # include

accept_login
cd "$PGDATA"

# Before version 15, a replication connection cannot ask for a slot. 42710 is the error for a duplicate.
create_slot() {
  read -r version <PG_VERSION
  [ "$version" -lt 15 ] || [ "$(ask_primary "READ_REPLICATION_SLOT \"$1\"")" = '||' ] || return 0
  said=$(ask_primary "CREATE_REPLICATION_SLOT \"$1\" PHYSICAL RESERVE_WAL" -v VERBOSITY=verbose 2>&1) ||
    case $said in *42710*) ;; *) fail "$(printf '%s\n' "$said" | sed q)" ;; esac
}

# Reads the old settings, and prints the new ones.
edit_settings() {
  edit_mark "$mark" primary_conninfo
  case $conninfo in *[\\\']*) quoted=$(printf '%s\n' "$conninfo" | sed "s/[\\\\']/&&/g") ;; *) quoted=$conninfo ;; esac
  printf "primary_conninfo = '%s'\n" "$quoted"
  [ -z "$new_slot" ] || echo "primary_slot_name = '$new_slot'"
}

require_login
mark=$(read_primary_mark "$said")
slot=$(read_setting primary_slot_name)
# A member that was always the primary needs a slot if the replicas have one.
new_slot=''
if [ -z "$slot" ] && [ "$NEW_SLOT" != - ]; then slot=$NEW_SLOT new_slot=$NEW_SLOT; fi
[ -z "$slot" ] || create_slot "$slot"

password=$PGPASSWORD
case $password in *[\\\'\ ]*) password=$(printf '%s\n' "$password" | sed "s/[\\\\' ]/\\\\&/g") ;; esac
conninfo="$login ${password:+password=$password }$primary"
if [ ! -e postgresql.auto.conf.before-quorate ]; then
  kept=$(keep_file "$PGDATA/postgresql.auto.conf" quorate)
  echo "The old settings stay in $kept."
fi
replace_file postgresql.auto.conf edit_settings || fail "quorate cannot replace $PGDATA/postgresql.auto.conf."
[ "$(read_setting primary_conninfo)" = "$conninfo" ] ||
  fail "The server would not read the new primary_conninfo from $PGDATA/postgresql.auto.conf."
[ -z "$new_slot" ] || echo "primary_slot_name = '$new_slot'"

# MOVED_SLOTS belong to members that follow another server now. Here they would keep WAL for ever.
if is_server_running; then
  kill -s HUP "$pid"
  case $MOVED_SLOTS in *[!\ ]*) ;; *) exit 0 ;; esac
  "$BIN/psql" -XAtqw -v ON_ERROR_STOP=1 -d postgres -v slots="$MOVED_SLOTS" >/dev/null <<'SQL'
select pg_drop_replication_slot(slot_name) from pg_replication_slots
  where pg_is_in_recovery() and not active and slot_name = any (string_to_array(:'slots', ' '))
SQL
else
  for slot in $MOVED_SLOTS; do rm -rf "pg_replslot/${slot##*/}"; done
fi
