#!/bin/sh
# Finds the instance on this host, and prints its settings, role and position as JSON.
# Ends with status 3 if the server is down, and with 1 if its role is not known.
#
# UNIT, PORT, BIN, CONFIG and DATA are the site's settings, and are usually empty.
# A run calls this script between its steps, and once while a switchover accepts no writes. So it starts few programs.
set -e

. ./lib/json.sh # include
manager=''
# report STATUS
report() { [ -z "$manager" ] || add_text managed_by "$manager"; finish "$1"; }
explain() { echo "$1" >&2; add_text reason "${1%.}"; }
# refuse REASON ADVICE
refuse() { explain "$1"; add_text advice "$2"; report 1; }
setting() { "$bin/postgres" -C "$1" -D "$config" ${data:+--data-directory="$data"}; }

. ./lib/stopped.sh # include
. ./lib/english.sh # include
. ./lib/folders.sh # include
. ./lib/guard.sh # include
. ./lib/query.sh # include
. ./lib/connection.sh # include
. ./lib/instance.sh # include
. ./lib/wal.sh # include
add '"position_format": "lsn"'
BIN=$bin CONFIG=$config
export PGDATA="$data"
! has_guard || add '"has_guard": true'

# ---- the disks. stdlib/postgresql/exhaustion.lua judges them.

set --
for folder in "$data/pg_wal" "$data" "$data"/pg_tblspc/[1-9]*; do [ ! -d "$folder" ] || set -- "$@" "$folder"; done
disks=''
[ $# = 0 ] || while read -r free total free_inodes inodes is_read_only folder && [ "$folder" ]; do
  disks="$disks${disks:+, }{\"folder\": \"$folder\", \"free_kib\": $free, \"total_kib\": $total, \"free_inodes\": $free_inodes,"
  disks="$disks \"total_inodes\": $inodes, \"is_read_only\": $is_read_only}"
done <<END
$(print_rooms "$@" 2>/dev/null)
END
add "\"disks\": [$disks]"

# ---- the role

# Without its file, a socket has no server. Each client that tries it costs 10 ms.
may_answer() { [ "$port" ] && case $socket in /*) [ -e "$socket/.s.PGSQL.$port" ] ;; esac; }

export PGHOST="$socket" PGPORT="$port" PGDATABASE=postgres
choose_session_options "$data"
if [ -z "$answer" ] && may_answer && ! answer=$(query_server 2>/dev/null); then
  # Since version 12, WAL senders do not count for max_connections, and a sender with a database also runs SQL.
  if answer=$(as_sender=true query_server 2>/dev/null); then add '"read_as_sender": true'; else answer=''; fi
fi
{ read -r served; IFS='|' read -r position replayed receiver others; IFS='|' read -r awaits_delay health
  IFS='|' read -r system size redo _; } <<END || true
$answer
END
cluster_state=''
[ "$system" ] || read_control_file
[ -z "$size" ] || add "\"wal_file_kib\": $((size / 1024))"
[ -z "$system" ] || has_user_objects || add '"is_empty": true'
if [ "$answer" ]; then
  [ "$served" = "$data" ] || [ "$(resolve_path "$served")" = "$(resolve_path "$data")" ] ||
    refuse "The server on the port $port has the data folder $served, but $unit has $data." "$(advise_choice)"
  add_history
  [ -z "$replayed" ] || omit_incomplete_record
  [ -z "$receiver" ] || add "\"connection\": \"$(find_connection "$receiver")\""
  if [ "$awaits_delay" = t ]; then
    ! reaches_primary || add '"connects_after_delay": true'
    # After a restart, the server does not know the end of the WAL that it has received.
    [ "$position" ] || ! find_last_wal || position=$end
  fi
  case $others in *'"listen_addresses" : ['*) add_sockets "$port"; add_local_names "$others" ;; esac
  for link in "$data"/pg_tblspc/[1-9]*; do
    set -- "$link"/PG_*
    [ ! -L "$link" ] || [ -e "$1" ] || has_no_tables "${link##*/}" || { add_text lost_tablespace "$(readlink "$link")"; break; }
  done
  add "$others, $health, \"position\": ${position:-null}"
  report 0
fi

# pg_isready ends with 2 if nothing answers.
if $is_running || { may_answer && { "$bin/pg_isready" -q; [ $? != 2 ]; }; }; then
  # psql ends with 3 after an error in a script.
  said=$(query_server 2>&1 >/dev/null) || [ $? != 3 ] ||
    refuse "The query of quorate fails: $(printf '%s\n' "$said" | sed -n 's/.*ERROR: *//p')" "Correct this error of the server."
  said=$(shorten_login_error "$said")
  case $said in
  *password* | *authentication* | *pg_hba.conf*)
    refuse "$said" "Let the user postgres log in. Put this line first into pg_hba.conf, and reload: local all postgres peer." ;;
  *'shared memory segment'*) # https://www.postgresql.org/docs/15/kernel-resources.html#SYSTEMD-REMOVEIPC
    refuse "$said" "Set RemoveIPC=no in /etc/systemd/logind.conf. Then stop $unit, and run repair, which starts it." ;;
  *'too many clients'*) refuse "$said" "Stop the client that holds the connections. To find it: ps -fu postgres" ;;
  *) refuse "${said:-The server does not answer the query}" "Wait, and read the server's log. If it hangs, stop $unit." ;;
  esac
fi
if [ -z "$port" ] && is_service_active; then
  refuse "$unit runs, but $config has no settings." "Set 'config' under 'with' of the cluster."
fi

# The unit of a package is often unused beside a container. A server that has crashed with data was in use.
if [ -z "$is_chosen_by_site" ] && ! $is_member_fenced; then
  case $cluster_state in '' | 'shut down') refuse_container ;; *) has_user_objects || refuse_container ;; esac
fi

saved=$(saved_folder "$data")
[ ! -d "$saved" ] || has_login=$(data=$saved; setting primary_conninfo 2>/dev/null) || has_login=''
[ -z "$has_login" ] || add '"has_login": true'

# A stopped server has the WAL up to its last checkpoint. After a primary's clean shutdown, this is all.
[ -z "$checkpoint" ] || add "\"position\": $(bytes "$checkpoint")"
[ "$cluster_state" = "shut down" ] || add '"at_least": true'
[ -z "$cluster_state" ] || add_text cluster_state "$cluster_state"
[ ! -e "$data/recovery.signal" ] || add '"is_restoring": true'
add_history
if [ -e "$data/global/pg_control" ] || [ "$timeline" ]; then
  [ ! -e "$data/standby.signal" ] || add '"was_replica": true'
  add_last_wal "$checkpoint"
fi
# find_closed_folder PATH: a file seems to be missing if this user cannot enter a folder above it.
find_closed_folder() {
  while [ "$1" ] && [ ! -e "$1" ]; do set -- "${1%/*}"; done
  [ -d "$1" ] && [ ! -x "$1" ] && echo "$1"
}
! has_service_start_failed || add '"has_failed_start": true'
if guarding=$(describe_guard); then
  explain "$guarding"
  ! $is_member_fenced || add_text forced_by postgresql/reinstate
  $is_member_fenced || add_text start "$(print_start_command)"
elif $is_member_fenced; then
  explain "the unit $unit is fenced"
elif closed=$(find_closed_folder "$data/global"); then
  explain "the unit $unit does not run, and postgres cannot enter $closed. Correct its owner, or mount its disk"
  add '"is_unreadable": true'
elif [ ! -e "$data/global/pg_control" ] && [ -z "$(find_stray)" ]; then
  explain "the unit $unit does not run, and $data has no data. Check that its disk is mounted"
  add '"lacks_files": true'
else
  stray=$(find_stray)
  explain "the unit $unit does not run${stray:+. A server without a unit runs in ${stray##* }}"
  [ "$stray" ] || add_text start "$(print_start_command)"
fi
report 3
