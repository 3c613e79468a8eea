#!/bin/sh
# shellcheck disable=SC2154 # the functions of lib set these variables
# Loads $SIDE/backup.rdb in a side server, and prints the number of its keys as JSON. Fails if the file is not usable, and then
# names $OTHER_BACKUP.
# With $WILL_RESTORE, the side server also writes the append-only files. With `appendonly yes`, Redis would ignore a snapshot,
# and then overwrite it.
set -e
. ./lib/server.sh # include
. ./lib/loading.sh # include
. ./lib/json.sh # include
find_server

# This machine cannot run the side server now. A backup continues without its test.
report_obstacle() {
  [ -z "${WILL_RESTORE-}" ] || fail "$@"
  echo "{\"obstacle\": $(quote "$*")}"
  exit 0
}

refuse_file() {
  fail "$1${OTHER_BACKUP:+ For the newest other backup that seems usable, begin a new run with --input file=$OTHER_BACKUP}"
}

has_written_log() { [ "$(field aof_rewrite_in_progress)$(field aof_rewrite_scheduled)" = 00 ]; }

write_log() {
  answer=$(ask_side config set appendonly yes)
  [ "$answer" != OK ] || await_side has_written_log
  [ "$answer" = OK ] && [ "$(field aof_last_bgrewrite_status)" = ok ] ||
    report_obstacle "The side server cannot write its append-only file: $(print_side_error). Free space in $data."
}

# A cache lives near its limit, and the overhead differs between two servers.
check_limit() {
  most=$(field maxmemory) used=$(field used_memory)
  [ "$most" = 0 ] || [ "$used" -le $((most + most / 5)) ] ||
    report_obstacle "The data needs $((used / 1048576 + 1)) MiB, so Redis would evict keys or refuse writes." \
      "Raise maxmemory in $config, and on the other members."
}

problem=$(explain_isolation)
[ -z "$problem" ] || report_obstacle "$problem"
has_neighbor=''
if is_running; then has_neighbor=yes; fi
lock_side "$SIDE"
cd "$SIDE"
umask 077
find . -mindepth 1 ! -name backup.rdb -delete
if [ "$has_neighbor" ] && [ "${NEEDED_MEMORY:-0}" -gt "$(count_spare_memory)" ]; then
  report_obstacle "The side server needs $((NEEDED_MEMORY / 1048576 + 1)) MiB of memory, which the running Redis" \
    "does not leave. Free memory."
fi
if [ "${WILL_RESTORE-}" ]; then find_owner; chown -h "$owner:$group" backup.rdb; fi
print_side_settings "$(side_log_name)" >side.conf
trap 'stop_side "$SIDE"' EXIT
trap 'exit 1' HUP INT TERM PIPE
start_side
await_side has_loaded
count_keys
expired=$(field rdb_last_load_keys_expired)
[ "${expired:-0}" = 0 ] || echo "$expired keys of the file have expired." >&2
if [ "${WILL_RESTORE-}" ]; then
  [ "$keys" != 0 ] || refuse_file "The file has no keys, or all of them have expired."
  check_limit
  [ "$(option appendonly)" != yes ] || write_log
  ask_side shutdown nosave >/dev/null
  wait "$side_pid" || fail "The side server has not stopped cleanly: $(print_side_error)"
  label_like "$data" "$SIDE"
  sync -f .
  : >ready
fi
echo "{\"keys\": $keys, \"lasting_keys\": $lasting_keys}"
