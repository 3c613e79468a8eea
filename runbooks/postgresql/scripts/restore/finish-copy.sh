#!/bin/sh
# Turns the side copy into the folder of a stopped primary, whose timeline begins at POSITION. Then checks all that its exchange
# needs. Production still runs, and keeps its data.
# shellcheck disable=SC2034,SC2154 # the included files set and read the variables
set -e
. ./lib/promotion.sh # include
. ./../dumps/lib/finish.sh # include

# The copy had no archiver. The server would queue each old file again, and many commands refuse a file that the archive has.
queue_new_files() (
  cd "$data/pg_wal"
  size=$(read_copy 'Bytes per WAL segment') current=$(bytes "$(read_copy 'Latest checkpoint location')")
  find . archive_status -maxdepth 1 -type f ! -name "$timeline*" ! -name '*.history' -delete
  find . -maxdepth 1 -name '*.history' -empty -delete
  touch "archive_status/$timeline.history.ready"
  for start in $(list_written .); do
    [ $((start + size)) -gt "$current" ] || touch "archive_status/$(segment "$start").ready"
  done
)

# Prints a line "LINK FOLDER" for each link of the copy. If production's folder is lost, the files stay on the disk of the data.
choose_folders() {
  for link in $(cd "$data" && find pg_wal pg_tblspc -maxdepth 1 -type l); do
    part=$(realpath "$data/$link")
    folder=$(awk -F '\t' -v part="$part" '$1 == part { print $2 }' "$side/folders")
    if [ "$folder" ] && can_fill "$folder" "$part" && { [ -d "$folder" ] || mkdir -m 700 "$folder"; }; then
      echo "$link $folder"
    elif [ "$link" = pg_wal ]; then
      echo "postgres cannot write $folder, so pg_wal will be a folder in $PGDATA." >&2
      rm "$data/pg_wal"
      mv -T "$part" "$data/pg_wal"
    else
      spare=$(place "$PGDATA" "tablespace-${link##*/}")
      create_folder "$spare"
      echo "The folder of the tablespace ${link##*/} is ${folder:+missing ($folder) or }not known, so it will be in $spare." >&2
      echo "$link $spare"
    fi
  done
}

# A publisher continues at the position of its slot, so it would not send again what the restore has given up.
disable_subscriptions() {
  databases=$(ask_side -d postgres -c 'select distinct datname from pg_subscription join pg_database as d on d.oid = subdbid
    where subenabled')
  printf '%s\n' "$databases" | while IFS= read -r database; do
    [ -z "$database" ] || (export PGDATABASE="$database"; ask_side) <<'SQL'
set default_transaction_read_only = off;
select format('alter subscription %I disable', subname) from pg_subscription
where subdbid = (select oid from pg_database where datname = current_database()) \gexec
SQL
  done
}

trap '[ $? = 0 ] || echo "$OTHER_WAY"' EXIT
[ -z "${LOADS-}" ] || end_load
! is_replaying || promote_side
if [ "$DISABLES_SUBSCRIPTIONS" = true ] && is_side_running; then disable_subscriptions; fi
stop_side
link_parts
check_finished_copy
queue_new_files
[ ! -e "$side/postgresql.auto.conf" ] || mv "$side/postgresql.auto.conf" "$data"
touch "$data/postgresql.auto.conf"

PGDATA=$(realpath -m "$PGDATA")
create_folder "$PGDATA"
choose_folders >"$data/quorate-folders"
folders=$(list_folders "$PGDATA") version=$(read_version)
each_folder refuse_inner_links
# Clients would wait for these two during the exchange and the stop.
list_parts | while IFS= read -r part; do [ ! -d "$part" ] || sync -f "$part"; done
! is_server_running || PGOPTIONS='-c statement_timeout=0' ask checkpoint || true
