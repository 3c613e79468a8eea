# shellcheck shell=sh disable=SC2034,SC2154
# shellcheck disable=SC3013 # dash, bash and BusyBox have `test -ef`
# A part of state.sh. Chooses the instance, and sets UNIT, unit, bin, config, data, port, socket and is_running.
# It can also set `answer` to the result of query_server, and has_login for a stopped server.

. quorate/containers.sh # include

# A process in another namespace has several IDs (NSpid in proc_pid_status(5)).
count_ids() { awk '/^NSpid:/ { print NF }' "/proc/$1/status" 2>/dev/null; }

# Prints the process, the programs and the data folder of a running server that belongs to no instance, as after pg_ctl start.
find_stray() {
  for pid in $(pgrep -u postgres -f '^([^ ]*/)?(postgres|postmaster)( |$)'); do
    folder=$(readlink "/proc/$pid/cwd") && program=$(readlink "/proc/$pid/exe") || continue
    [ "$(count_ids "$pid")" = "$(count_ids $$)" ] && ! grep -qasE "/etc/postgresql/|quorate-side-" "/proc/$pid/cmdline" || continue
    echo "$instances" | while read -r _ _ known _; do realpath -m "${known:-/}"; done | grep -qxF "$folder" ||
      { echo "$pid ${program%/*} $folder"; return; }
  done
}

# The script runs as postgres, so it sees only running containers. The reading `container` finds a stopped one.
refuse_container() {
  [ -z "$manager" ] && container=$(find_container 'postgres|postmaster') || return 0
  # shellcheck disable=SC2086 # three words
  set -- $container
  if [ "$2" = kubernetes ]; then manager=Kubernetes; fi
  refuse "$(explain_container PostgreSQL "$@")" "$(advise_container "$@")"
}

# Each look at the cluster runs this script, and `postgres -C` takes 30 ms. So ports are read only for a choice or a message.
UNIT=${UNIT%.service} data=$DATA is_chosen_by_site=$UNIT$PORT$DATA
instances=$({ list_debian_instances; list_other_instances; } | while read -r unit bin config port; do
  echo "$unit ${BIN:-$bin} ${CONFIG:-$config} $port"
done)
list_with_ports() {
  echo "$instances" | while read -r unit bin config port; do
    [ -z "$unit" ] || echo "$unit $bin $config ${port:-$(setting port 2>/dev/null || true)}"
  done
}
list_names() { list_with_ports | awk '{ printf "%s%s (port %s)", s, $1, $4 ? $4 : "unknown"; s = ", " }'; }
[ "$UNIT" ] || [ -z "$PORT" ] || instances=$(list_with_ports)
chosen='' names=''
while read -r unit bin config port; do
  if [ "$UNIT" ]; then [ "$unit" = "$UNIT" ]; else [ "$unit" ] && [ "${PORT:-$port}" = "$port" ]; fi || continue
  case "$names " in *" $unit "*) continue ;; esac
  names="$names $unit" chosen="${chosen:+$chosen
}$unit $bin $config $port"
done <<END
$instances
END
daemons=''
for file in /proc/[0-9]*/comm; do
  read -r name <"$file" || continue
  case $name in patroni | pg_autoctl | repmgrd) daemons="$daemons $name" ;; esac
done 2>/dev/null
runs() { case $daemons in *" $1"*) ;; *) false ;; esac; }

# Patroni and operators start their servers without a unit, often beside an unused instance.
if [ -z "$chosen" ] || [ -z "$UNIT$PORT" ]; then
  if runs patroni; then manager=Patroni; elif runs pg_autoctl; then manager=pg_auto_failover; fi
fi
if [ -z "$chosen" ]; then
  refuse_container
  if [ "$UNIT" ] && has_service; then
    refuse "quorate cannot read the program and the data folder from the unit $UNIT." "$(advise_choice)"
  fi
  names=$(list_names)
  refuse "This host has no PostgreSQL instance${UNIT:+ $UNIT}${PORT:+ with the port $PORT}.${names:+ It has $names.}" \
    "$(advise_choice)"
fi
case $chosen in
*"
"*) refuse "This host has several instances: $(list_names)." "Choose one in the site, as in: with: { unit: NAME }." ;;
esac
read -r unit bin config port <<END
$chosen
END
UNIT=$unit

# read_pid_file FOLDER: reads postmaster.pid (pidfile.h), and sets is_running, postmaster, port and socket.
read_pid_file() {
  is_running=true
  { read -r postmaster; read -r _; read -r _; read -r port; read -r socket; } <"$1/postmaster.pid"
}

# Like pg_ctl status, which only looks for the process. A server in single-user mode writes a minus before its ID.
has_postmaster() {
  { read -r pid <"$1/postmaster.pid"; } 2>/dev/null || return
  pid=${pid#-}
  [ "$pid" -gt 0 ] 2>/dev/null && [ "$pid" != $$ ] && [ "$pid" != "$PPID" ] && kill -0 "$pid" 2>/dev/null
}

# A running server reads the files much faster than `postgres -C`.
ask_running_server() {
  [ -z "$DATA" ] && [ -x "$bin/postgres" ] || return
  folder=$config
  if read -r pid <"$(print_pid_path)"; then folder=/proc/$pid/cwd; fi
  read_pid_file "$folder" && [ "/proc/$postmaster/cwd" -ef "$folder" ] || return
  choose_session_options "$folder"
  answer=$(query_server "$config") || return
  data=${answer%%"$line_end"*}
  [ "$data" -ef "$folder" ]
}

# Sets data, and for a stopped server has_login, socket and port.
read_settings() {
  folder=$(setting data_directory 2>/dev/null) && [ "$folder" ] || return 0
  data=${data:-$folder}
  load_settings "$config" "$data" 2>/dev/null
  { [ "$port" ] || port=$(read_plain_setting port)
    socket=$(read_plain_setting unix_socket_directories)
    socket=${socket%%,*}
    [ -z "$(read_plain_setting primary_conninfo '')" ] || has_login=true
  } 2>/dev/null
  case $port in 0* | *[!0-9]*) port=$(setting port) ;; esac
}
read_plain_setting() { BIN=$bin CONFIG=$config PGDATA=$data read_setting "$@" || true; }

# A value can be a secret.
refuse_settings() {
  said=$(setting data_directory 2>&1 | sed -E 's/.*(LOG|FATAL): *//; s/(near token|":) ".*/\1 "..."/; q')
  refuse "PostgreSQL cannot read the settings in $config${said:+: $said}" "Correct this error in the settings."
}

answer='' as_sender='' has_login='' given_port=${PORT:-$port}
if ! ask_running_server 2>/dev/null; then
  answer='' data=$DATA port=$given_port socket='' is_running=false
  # Outside Debian, the settings are in the data folder, and can be lost with it.
  if [ -e "$config/postgresql.conf" ] && ! { [ "$data" ] && has_postmaster "$data"; }; then
    read_settings
    [ "$data" ] || refuse_settings
  fi
  data=${data:-$config}
  if [ -e "$data" ] && [ ! -x "$data" ] && [ "$(stat -L -c %U "$data")" != root ]; then
    refuse "$data belongs to $(stat -L -c %U "$data")." "quorate repairs only servers that run as the user postgres."
  fi
  if has_postmaster "$data"; then read_pid_file "$data" || true; fi
fi
! is_other_unit || refuse "$unit does not run the server in $data." "$(advise_unit "$bin" "$config")"
rival=$(list_rivals)
[ -z "$rival" ] || add_text rival "$rival"
add "\"env\": {\"UNIT\": \"$unit\", \"BIN\": \"$bin\", \"CONFIG\": \"$config\", \"PGDATA\": \"$data\""
[ -z "$port" ] || add "\"PGPORT\": \"$port\""
add "\"PGHOST\": \"$socket\"}"

version=''
read -r version 2>/dev/null <"$data/PG_VERSION" || true
version=${version%%[!0-9]*}
[ -z "$version" ] || add "\"version\": $version"
[ -x "$bin/pg_rewind" ] && [ -x "$bin/pg_basebackup" ] || add '"lacks_tools": true'
if is_service_fenced || has_data_fence "$data"; then
  is_member_fenced=true
  add '"unfenced_by": "postgresql/start"'
else
  is_member_fenced=false
  add '"has_no_fence": true'
fi
# The server has looked for these lines, unless its answer lacks the word.
case $answer in
*'|unmanaged') marks='' ;;
*) marks=$(grep -s -e 'overwritten by Patroni' -e '^ *include.*postgresql-auto-failover' "$config/postgresql.conf") || true ;;
esac
case $marks in
*Patroni*) manager=Patroni ;;
?*) manager=pg_auto_failover ;;
esac
if runs repmgrd && setting shared_preload_libraries | grep -qw repmgr; then manager=repmgrd; fi
if is_run_by_pacemaker; then manager=Pacemaker; fi
for file in /etc/repmgr.conf /etc/repmgr/*/repmgr.conf; do
  [ ! -e "$file" ] || { add '"has_repmgr": true'; break; }
done
