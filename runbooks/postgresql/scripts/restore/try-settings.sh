#!/bin/sh
# Chooses the files of the backup that replace the untouched settings of this new member, and starts an empty server with the
# result. It changes only the side copy. Prints JSON for postgresql.describe_settings. ADDRESS is that of the member.
# shellcheck disable=SC2034,SC2154 # the included files set and read the variables
set -e
. ./lib/settings.sh # include
. ./../lib/json.sh # include
. ./../lib/records.sh # include

trial=$side/trial
machine_settings='data_directory|hba_file|ident_file|external_pid_file|port|unix_socket_directories'

# list_lines [FILE]: prints the lines without comments, with one space between their words. A # within quotes is no comment.
list_lines() { sed -E "s/^(([^'#]|'[^']*')*)#.*/\\1/; s/[[:space:]=]+/ /g; s/^ //; s/ \$//; /^\$/d" "$@" 2>/dev/null || true; }

find_member_file() {
  case $1 in
  postgresql.auto.conf) echo "$PGDATA/$1" ;;
  postgresql.conf) echo "$CONFIG/$1" ;;
  *) read_setting "$(echo "$1" | sed 's/^pg_//; s/.conf$/_file/')" 2>/dev/null || echo "$CONFIG/$1" ;;
  esac
}

# is_untouched NAME FILE: whether it has only what initdb, pg_createcluster or the package of PGDG write (14 to 18).
# quorate asks for a restore_command before the restore.
is_untouched() {
  case $1 in
  postgresql.conf)
    [ -z "$(for included in "$CONFIG"/conf.d/*.conf; do list_lines "$included"; done)" ] || return 1
    usual="max_connections 100|shared_buffers 128MB|include_dir 'conf.d'|ssl_(cert|key)_file .*snakeoil.*|($machine_settings"
    usual="$usual|restore_command|m(in|ax)_wal_size|dynamic_shared_memory_type|datestyle|timezone|lc_[a-z]+|log_[a-z_]+|ssl"
    usual="$usual|logging_collector|default_text_search_config|password_encryption|cluster_name|stats_temp_directory"
    usual="$usual|autovacuum_worker_slots) .*" ;;
  postgresql.auto.conf) usual="($machine_settings|restore_command|quorate.timeline) .*" ;;
  pg_hba.conf) usual='(local (all|replication) (all|postgres)|host (all|replication) all (127.0.0.1/32|::1/128)) [-a-z0-9]+' ;;
  *) usual='' ;;
  esac
  ! list_lines "$2" | grep -qviEx "$usual"
}

# Settings name keys and further files beside them. Logs and large files are no settings.
collect_backup_set() {
  mkdir "$backup_set"
  list_own_entries "$data" | grep -vxE 'log|pg_log|quorate-.*|.*\.signal' | while IFS= read -r name; do
    [ "$(du -sk "$data/$name" | cut -f 1)" -gt 10240 ] || cp -a "$data/$name" "$backup_set"
  done
  [ ! -e "$side/postgresql.auto.conf" ] || cp -p "$side/postgresql.auto.conf" "$backup_set"
}

# print_for_member FILE MEMBER_FILE: a member without settings has no paths and no port of its own.
print_for_member() {
  [ -e "$CONFIG/postgresql.conf" ] || { cat "$1"; return; }
  sed -E "s/^[[:space:]]*($machine_settings)[[:space:]=]/# on the machine of the backup: &/I" "$1"
  echo
  grep -siE "^[[:space:]]*($machine_settings|restore_command)[[:space:]=]" "$2" || true
  # An included file of the backup would win against a default of the member.
  [ "${1##*/}" != postgresql.conf ] || for own in port unix_socket_directories; do
    own_value=$(read_setting "$own") || fail "quorate cannot read the setting $own in $CONFIG. Correct it, and try again"
    printf "%s = '%s'\n" "$own" "$own_value"
  done
}

choose_files() {
  rm -rf "$backup_set" "$taken.part"
  collect_backup_set
  mkdir "$taken.part"
  for name in $setting_files; do
    path=$(find_member_file "$name")
    [ "$(list_lines "$backup_set/$name")" ] || { [ -e "$backup_set/$name" ] && [ ! -e "$path" ]; } || continue
    is_untouched "$name" "$path" && { [ -w "${path%/*}" ] || [ "${path%/*}" = "$PGDATA" ]; } || continue
    echo "$path" >"$taken.part/$name.path"
    case $name in
    postgresql.*) print_for_member "$backup_set/$name" "$path" ;;
    *) cat "$backup_set/$name" ;;
    esac >"$taken.part/$name"
  done
  mv "$taken.part" "$taken"
}

# The folder gets the files that the member's data folder would have. Sets `config`.
build_trial() {
  size=$(PGDATA=$data read_control 'Bytes per WAL segment')
  "$BIN/initdb" -D "$trial" --no-sync --locale=C --auth=trust --wal-segsize=$((size >> 20)) >/dev/null
  for name in $setting_files; do
    rm "$trial/$name"
    [ ! -e "$taken/$name" ] || ln -s "$taken/$name" "$trial"
  done
  for folder in "$PGDATA" "$backup_set"; do
    [ ! -d "$folder" ] || list_own_entries "$folder" | grep -vxE 'recovery.conf|.*\.signal' | while IFS= read -r name; do
      [ -e "$trial/$name" ] || ln -sfn "$folder/$name" "$trial/$name"
    done
  done
  config=$trial
  [ -e "$taken/postgresql.conf" ] || config=$CONFIG
  [ -e "$config/postgresql.conf" ] ||
    fail "Neither the backup nor $CONFIG has a postgresql.conf. Put the settings there, and try again"
}

ask_trial() { "$BIN/postgres" -C "$1" -D "$config" --data-directory="$trial" 2>/dev/null; }

is_own_address() {
  case $1 in '*' | localhost | 0.0.0.0 | ::) return 0 ;; esac
  own_addresses=$(PATH=$PATH:/usr/sbin:/sbin ip -o address 2>/dev/null) || return 0
  resolved=$(getent ahosts "$1" | sed 's/ .*//; q')
  case $resolved:$own_addresses in 127.* | *" $resolved/"*) ;; *) false ;; esac
}

# A server starts if it can listen at one of its addresses. The others stay, because a floating address can return.
add_own_address() {
  last=$taken/postgresql.auto.conf
  [ -e "$last" ] || last=$taken/postgresql.conf
  [ -e "$last" ] && old=$(ask_trial listen_addresses) && [ "$old" != "$(read_setting listen_addresses 2>/dev/null)" ] || return 0
  own=$ADDRESS
  [ "$own" ] && is_own_address "$own" || own=localhost
  printf '%s\n' "$old" | tr -s ', ' '\n' >"$trial/addresses"
  ! grep -qxF "$own" "$trial/addresses" || return 0
  while read -r address; do
    [ -z "$address" ] || is_own_address "$address" || { echo "listen_addresses = '$old,$own'" >>"$last"; break; }
  done <"$trial/addresses"
}

stop_trial() {
  [ ! -e "$trial/postmaster.pid" ] || "$BIN/pg_ctl" stop -s -m immediate -D "$trial" || true
  rm -rf "$trial"
}

refuse_settings() {
  place="Its own settings are in $CONFIG"
  [ -z "$(ls "$taken")" ] || place="The files that it takes from the backup are in $taken"
  fail "The restored server would not work on this machine: $1. $place. Correct them, or install what they need, and try again"
}

# The server has no network, archive or log of the member. pg_ctl gives the options to a shell.
# shellcheck disable=SC2016
start_trial() {
  socket=$(cat "$side/socket")
  export config trial taken
  options='--config-file="$config/postgresql.conf" -c data_directory="$trial" -c external_pid_file="$trial/pid"'
  options="$options -k $socket -p 5433 -c listen_addresses= -c archive_mode=off"
  options="$options -c logging_collector=off -c log_destination=stderr"
  # A running member has taken its huge pages.
  [ ! -e "$PGDATA/postmaster.pid" ] || grep -qE '^HugePages_Total: +0$' /proc/meminfo || options="$options -c huge_pages=try"
  [ "$(read_version)" -ge 15 ] || options="$options -c stats_temp_directory=pg_stat_tmp"
  [ ! -e "$taken/pg_hba.conf" ] || options=$options' -c hba_file="$taken/pg_hba.conf"'
  [ ! -e "$taken/pg_ident.conf" ] || options=$options' -c ident_file="$taken/pg_ident.conf"'
  "$BIN/pg_ctl" start -s -D "$trial" -l "$trial/server.log" -o "$options" </dev/null >/dev/null 2>&1 9<&- ||
    refuse_settings "$(sed -nE 's/.*(LOG|FATAL): +//p' "$trial/server.log" | grep -vE '^(starting|listening|database system)' |
      head -n 2 | paste -sd ' ' | cut -c 1-300)"
  # The empty server has no passwords.
  [ -e ~postgres/.pgpass ] || "$BIN/psql" -XAtqw -h "$socket" -p 5433 -d postgres -c '' 2>/dev/null ||
    refuse_settings 'quorate could not log in. pg_hba.conf needs this first line: local all postgres peer'
  logs=$(ask_trial log_directory)
  case $(ask_trial logging_collector):$logs in
  on:/*) can_fill "$logs" || refuse_settings "postgres cannot write its log into $logs" ;;
  esac
}

# print_settings CONFIG DATA CONTROL: prints a line "NAME VALUE" for each setting of the files, and of this control file.
print_settings() (
  extension_settings=''
  load_settings "$1" "$2" 2>/dev/null
  { "$BIN/pg_controldata" "$3" | sed -nE 's/_xacts /_transactions /; s/_xact /_transaction /; s/ setting: */ /p'
    printf '%s\n' "$loaded_settings" "$extension_settings" | grep -v '^quorate[.]'
  } | list_lines | tr -d "'" | awk '!seen[$1]++' | sort
)

# Values can be secrets, so it prints only names.
list_differences() {
  print_settings "$backup_set" "$backup_set" "$data" >"$trial/then"
  print_settings "$config" "$trial" "$trial" | comm -23 "$trial/then" - | cut -d ' ' -f 1
  for name in pg_hba.conf pg_ident.conf; do
    [ ! -e "$backup_set/$name" ] || [ -e "$taken/$name" ] ||
      [ "$(list_lines "$backup_set/$name")" = "$(list_lines "$(find_member_file "$name")")" ] || echo "$name"
  done
}

list_unset_files() {
  for name in postgresql.conf pg_hba.conf; do
    [ -e "$taken/$name" ] || ! is_untouched "$name" "$(find_member_file "$name")" || find_member_file "$name"
  done
}

[ -d "$data" ] || fail "The side copy in $side is gone. Start this runbook again"
lock_side
export LC_ALL=C
# Since the last attempt, the operator can have corrected the chosen files, or those of the member.
[ -d "$taken" ] || choose_files
for name in $setting_files; do
  if [ -e "$taken/$name" ] && ! is_untouched "$name" "$(cat "$taken/$name.path")"; then
    echo "The member keeps its $name, because it has changed. The file that quorate had chosen stays as $name.unused." >&2
    mv "$taken/$name" "$side/$name.unused"
  fi
  if [ -e "$taken/$name" ]; then touch "$taken/$name.path"; else rm -f "$taken/$name.path"; fi
done
stop_trial
trap stop_trial EXIT
trap 'exit 1' HUP INT TERM
build_trial
add_own_address
start_trial
add_lines taken "$(for name in $setting_files; do [ ! -e "$taken/$name" ] || echo "$name"; done)"
add_lines differing "$(list_differences)"
add_lines unset "$(list_unset_files)"
finish 0
