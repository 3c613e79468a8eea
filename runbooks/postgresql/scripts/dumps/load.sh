#!/bin/sh
# Creates a side copy, and loads the dumps LOADS into it. side/report.sh prints the result.
# LOADS has a line "KIND DATABASE ORDER PATH" for each. With the order `fills`, it loads only what the earlier ones lack.
# A dump is untrusted. Root only opens its file, and creates the namespaces in which the server and the clients run: without a
# network, another process or a socket, and with no writable folder but the data of the copy. The input is that of fetch.sh.
set -e
cd /
export LC_ALL=C
. ./lib/compression.sh # include
SOURCE=$(cat) NEEDS_PUBLIC='' begin=$(date +%s) tab=$(printf '\t')
export SOURCE

print_work() {
  cat <<'END_OF_WORK'
. ./lib/work.sh # include
END_OF_WORK
}
client=$(cat <<'END_OF_CLIENT'
. ./lib/client.sh # include
END_OF_CLIENT
)
# A server that starts later would create a socket that confine.sh has not hidden.
confinement=$(cat <<'END_OF_CONFINEMENT'
. ./../side/lib/confine.sh # include
case $MOUNTS in */run/*) ;; *) mount -n -t tmpfs -o ro none /run ;; esac
exec setpriv --reuid postgres --regid "$(id -g postgres)" --init-groups --no-new-privs \
  env -i PATH=/usr/local/bin:/usr/bin:/bin "$@"
END_OF_CONFINEMENT
)

work() { runuser -u postgres -- sh -e "$side/work" "$@" 9<&-; }

# confine LAUNCHER MOUNTS [VARIABLE=VALUE…] COMMAND…: replaces this shell. All that the command starts ends with it.
confine() {
  launcher=$1
  export MOUNTS="$2" SIDE_PATH="$side"
  SOCKETS=$(sed -n 's|^[^/@]* \(/.*\)$|\1|p' /proc/net/unix | grep -vF "$socket/" | sort -u)
  export SOCKETS
  shift 2
  exec "$launcher" unshare --mount --net --ipc --pid --fork --mount-proc sh -ec "$confinement" sh "$@" 8>&- 9<&-
}

# run_client ACTION KIND UNPACKER FOLDER [DATABASE]
run_client() (
  confine env "$socket$tab$socket" LC_ALL=C BIN="$BIN" NEEDS_PUBLIC="$NEEDS_PUBLIC" PGHOST="$socket" PGPORT=5432 \
    PGDATABASE="${5-}" PGOPTIONS='-c statement_timeout=0 -c default_transaction_read_only=off -c lc_messages=C' \
    sh -c "$client" sh "$@"
)

# read_dump ACTION [DATABASE]. postgres gets a copy of a folder, of which the scan needs only the table of contents.
read_dump() {
  file=$DUMPS/$path
  if [ -d "$file" ]; then
    tar -C "$file" -c "$([ "$1" = scan ] && echo toc.dat || echo .)" | work receive_folder
    run_client "$1" "$kind" '' "$side/folder" "${2-}" </dev/null
  elif [ -f "$file" ]; then
    # shellcheck disable=SC2094 # both read
    run_client "$1" "$kind" "$(find_unpacker "$file")" '' "${2-}" <"$file"
  else
    printf 'said\t%s\n' 'The file is gone.'
  fi
}

each_dump() {
  number=0
  while IFS=$tab read -r kind database order path; do
    number=$((number + 1))
    "$1" </dev/null
  done <<END
$LOADS
END
}

scan_dump() { read_dump scan | work note_scan "$number" "$path"; }

# The server outlives this script.
start_server() {
  mounts=$(work prepare)
  # shellcheck disable=SC2016 # the inner shell expands them
  (
    exec </dev/null >/dev/null 2>&1
    confine setsid "$mounts" sh -c 'exec "$1/postgres" -D "$2/data" --config-file="$2/postgresql.conf" >>"$2/log" 2>&1' \
      sh "$BIN" "$side"
  ) &
  work await_server
}

load_dump() {
  into=$(work open_dump "$number" "$kind" "$database" "$order" "$path")
  [ "$into" ] || return 0
  if [ "$kind" = plain ] && [ "$database" != template1 ]; then
    work print_definition "$database" | run_client load plain '' '' template1 >/dev/null
    work create_database "$number" "$database"
  fi
  read_dump load "$into" | work close_dump "$number" "$path"
}

# The last line tells `watch` that no step has failed.
load_all() {
  each_dump scan_dump
  start_server
  each_dump load_dump
  work analyze </dev/null
  echo loaded
}

# The load of a killed run goes on, and its cleanup outlives its folder and the lock on it.
exec 8>"/run/quorate-load-$(echo "$SIDE ${SIDE_OWNER-} $SIDE_FOLDER ${PGDATA-}" | cksum | cut -d ' ' -f 1).lock"
flock -n 8 || { echo 'Waiting for an earlier run, which still loads dumps.' >&2; flock 8; }

trap '[ $? = 0 ] || [ -z "$side" ] || [ ! -e "$side/remove" ] || runuser -u postgres -- sh "$side/remove"' EXIT
trap 'exit 143' HUP INT TERM
side='' status=75
while [ "$status" = 75 ]; do
  exec 9<&-
  side=$(print_work | runuser -u postgres -- sh -es create) status=0
  exec 9<"$side"
  flock 9
  print_work | runuser -u postgres -- tee "$side/work" >/dev/null
  socket=$(work print_socket)
  load_all 2>&1 | work watch "$begin" "$NEEDS_PUBLIC" &
  wait $! || status=$?
  NEEDS_PUBLIC=true
done
exit "$status"
