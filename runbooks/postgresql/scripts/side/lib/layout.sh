# shellcheck shell=sh disable=SC2034,SC2154
# The folders of the side copy SIDE, and the room for them. The folder `side` has data/, the settings and the log. Its file
# `folders` has a line "PART<tab>LOCATION" for a linked pg_wal and for each tablespace. LOCATION is production's folder.
# PGDATA is the member's data folder, and is empty on another machine. SIDE_FOLDER replaces the places beside production.
. ./../../lib/server.sh # include
. ./../../lib/folders.sh # include

umask 077
tab=$(printf '\t')
[ "${PGDATA-}" ] || SIDE_FOLDER=${SIDE_FOLDER:-~postgres}

# list_places NAME: prints where a copy can be. A fence changes the result of `place`.
list_places() {
  [ -z "$SIDE_FOLDER" ] || { echo "$SIDE_FOLDER/$1$SIDE_OWNER"; return; }
  set -- "$1" "$(realpath -m "$PGDATA")"
  printf '%s\n' "$2.$1" "$2.quorate/$1" "$2/quorate/pgsql_tmp.$1"
}
find_side() { list_places "$1" | while IFS= read -r path; do [ ! -d "$path" ] || { realpath "$path"; break; }; done; }
choose_side() {
  if [ "$SIDE_FOLDER" ]; then realpath -m "$(list_places "$SIDE")"; else place "$(realpath -m "$PGDATA")" "$SIDE"; fi
}
use_side() { side=${1:-$(choose_side)}; data=$side/data wal_home=$side/data; }
use_side "$(find_side "$SIDE")"

require_side() { [ -e "$side/fetched" ] || fail "The side copy in $side is gone. Start this runbook again"; }

# The script of a killed run can still work on the copy.
lock_side() {
  exec 9<"$side"
  flock -n 9 || { echo "Waiting for an earlier run, which still works in $side." >&2; flock 9; }
}

remove_side() { if [ -s "$side/remove" ]; then sh "$side/remove"; else rm -rf "$side"; fi; }

list_parts() { echo "$side"; cut -f 1 "$side/folders" 2>/dev/null || true; }
measure_kib() { list_parts | xargs -d '\n' du -skc 2>/dev/null | tail -n 1 | cut -f 1; }
find_part() { awk -F '\t' -v location="$(realpath -m "$1")" '$2 == location { print $1 }' "$side/folders"; }

# A backup of production would include a part that lies in its data folder.
fits_beside() {
  [ -z "$SIDE_FOLDER" ] && [ -w "$1" ] && case $1 in "$(realpath -m "$PGDATA")"/*) mountpoint -q "$1" ;; esac
}

# add_part LOCATION: prints the folder that stands for this one. It is on the same disk, so that a rename can exchange them.
add_part() (
  location=${1:+$(realpath -m "$1")} part=${1:+$(find_part "$1")}
  if [ -z "$part" ]; then
    part=$side/part-$(wc -l <"$side/folders")
    ! fits_beside "$location" || part=$(place "$location" "$SIDE")
    printf '%s\t%s\n' "$part" "$location" >>"$side/folders"
    rm -rf "$part"
    create_private_folder "$part" || exit
  fi
  echo "$part"
)

# find_location LINK: prints the member's folder for pg_wal or pg_tblspc/OID, if it has its own.
find_location() { [ -z "${PGDATA-}" ] || list_folders "$PGDATA" | sed -n "s,^$1 ,,p"; }

# adopt_wal_folder FOLDER: the backup's server had its pg_wal there. The link is lost with a data folder, but that disk can
# have commits that the archive lacks. A member that has this database knows its own folder better.
adopt_wal_folder() {
  [ -z "$SIDE_FOLDER" ] && [ "$1" ] && [ -z "$(find_location pg_wal)" ] || return 0
  [ "$(read_wal_system "$PGDATA/pg_wal")" != "$SYSTEM" ] && ! has_server_with "$1" || return 0
  echo "$1" >"$side/former-wal"
  explain_hidden_wal "$1" >"$side/hidden-wal"
  [ -w "$1" ] && [ ! -s "$side/hidden-wal" ] || return 0
  case $(read_wal_system "$1") in '' | "$SYSTEM") echo "$1" >"$side/adopted-wal" ;; esac
}
read_wal_system() { set -- "$1/$(list_segments "$1" | head -n 1)"; [ ! -f "$1" ] || read_header "$1" 24; }
# shellcheck disable=SC3013 # dash, bash and BusyBox have `test -ef`
has_server_with() { for pid in $(list_servers); do [ ! "/proc/$pid/cwd/pg_wal" -ef "$1" ] || return 0; done; false; }
find_member_wal() { cat "$side/adopted-wal" 2>/dev/null || echo "${PGDATA-}/pg_wal"; }

# explain_hidden_wal FOLDER: prints why this folder can have WAL that the copy does not get.
explain_hidden_wal() {
  [ ! -e "$1" ] || [ -w "$1" ] || echo "$1 does not belong to postgres"
  q_find_unmounted "$1" | while read -r _ _ point; do echo "The disk $point is not mounted"; done
}

# can_fill FOLDER [PART]: whether postgres can write or create the folder, and a rename can move the files of the part there.
can_fill() {
  [ -e "$1" ] || set -- "${1%/*}/" "${2-}"
  [ -w "$1" ] && { [ -z "${2-}" ] || [ "$(stat -L -c %d "$1")" = "$(stat -c %d "$2")" ]; }
}

# Prints the folders of production into which postgres cannot move their parts.
list_misplaced() {
  while IFS=$tab read -r part location; do
    [ -z "$location" ] || can_fill "$location" "$part" || echo "$location"
  done <"$side/folders"
}

place_tablespace() ( own=$(find_location "pg_tblspc/$1"); add_part "${own:-$2}" )

# ---- room

list_servers() { pgrep -f '^([^ ]*/)?(postgres|postmaster)( |$)'; }
list_busy_disks() {
  for pid in $(list_servers); do
    grep -qas quorate-side- "/proc/$pid/cmdline" ||
      stat -L -c %d "/proc/$pid/cwd" "/proc/$pid/cwd/pg_wal" "/proc/$pid/cwd"/pg_tblspc/* 2>/dev/null || true
  done
}
read_free_kib() { set -- "$(stat -f -c '%a * %S' "$1")"; echo $(($1 / 1024)); }

# Reads folders, and prints a line "ALLOWED FREE FOLDER" in KiB for each of their disks. A running server keeps a fifth.
find_disks() (
  busy=$(list_busy_disks) seen=''
  while IFS= read -r folder; do
    while [ ! -d "$folder" ]; do folder=$(dirname "$folder"); done
    disk=$(stat -L -c %d "$folder") free=$(read_free_kib "$folder")
    case "$seen " in *" $disk "*) continue ;; esac
    seen="$seen $disk" allowed=$((free - free / 20))
    ! printf '%s\n' "$busy" | grep -qx "$disk" || allowed=$(spare_kib "$folder")
    echo "$allowed $free $folder"
  done
)
list_disks() { { list_parts; [ "$SIDE_FOLDER" ] || list_folders "$PGDATA" | sed '1d; s/^[^ ]* //'; } | find_disks; }

# The copy stops when half of the reserve of a disk is gone.
check_room() {
  while read -r allowed free folder; do
    [ "$(read_free_kib "$folder")" -gt $(((free - allowed) / 2)) ] ||
      fail "quorate has stopped the side copy, because the disk of $folder has only $(($(read_free_kib "$folder") / 1024)) MB" \
        "left. $IF_FULL"
  done <<END
$disks
END
}

# watch_until TEST PROGRESS: guards the disks until the function TEST succeeds. PROGRESS prints a line after every 10 s at
# first, and later every minute.
watch_until() {
  disks=$(list_disks) ticks=0
  until "$1"; do
    sleep 0.1
    check_room
    ticks=$((ticks + 1))
    [ $((ticks % (ticks < 600 ? 100 : 600))) != 0 ] || "$2" >&2
  done
}

# ---- processes

# A process that has ended, but has no parent that waits, keeps its ID. It has no working folder.
is_alive() { [ -e "/proc/$1/cwd" ]; }
kill_tree() (
  kill -STOP "$1" 2>/dev/null || exit 0
  for child in $(pgrep -P "$1"); do kill_tree "$child"; done
  kill -KILL "$1" 2>/dev/null || true
)

# After a reboot, another process can have the ID. A server with dumps has its own namespace, where its ID is 1.
# shellcheck disable=SC3013 # dash, bash and BusyBox have `test -ef`
is_side_process() { read -r server 2>/dev/null <"$1" && [ "/proc/$server/cwd" -ef "$data" ]; }
is_side_running() {
  if [ -e "$side/outer-pid" ]; then is_side_process "$side/outer-pid"; else is_side_process "$data/postmaster.pid"; fi
}

stop_side() {
  ! is_side_running || { kill -INT "$server" && while is_alive "$server"; do sleep 0.05; done; }
  rm -f "$data/postmaster.pid"
}

# ask_side ARGUMENT…: runs psql. The settings of a database or a role must not limit it.
# A transaction that was open at the target keeps its locks for ever.
ask_side() {
  PGOPTIONS='-c statement_timeout=0 -c lock_timeout=5s -c default_transaction_isolation=repeatable\ read' \
    "$BIN/psql" -XAtqw -v ON_ERROR_STOP=1 -h "$(cat "$side/socket")" -p 5432 "$@"
}

# link_parts [visible]: the replay of CREATE TABLESPACE links to production's folder. This leads such links to their parts.
# While the server runs, its mount hides a part that lies inside production's folder.
link_parts() {
  for link in "$data"/pg_tblspc/*; do
    [ -L "$link" ] && location=$(realpath -m "$link") && part=$(find_part "$location") && [ "$part" ] || continue
    case ${1-}:$part in "visible:$location"/*) ;; *) ln -sfn "$part" "$link" ;; esac
  done
}
