#!/bin/sh
# Deletes the tables of this fenced member, so that the backup fits. Its WAL, its control file and its settings stay.
# shellcheck disable=SC2034,SC2154 # the included files set and read the variables
set -e
. ./../lib/old-data.sh # include
. ./../side/lib/tools.sh # include
. ./lib/tables.sh # include

# The list of pgBackRest has shown that its repository answers. Plain backups can have their archive in another place.
check_archive() (
  wal_home=$(mktemp -d)
  trap 'rm -rf "$wal_home"' EXIT
  fetch_wal "$BACKUP_FILE" probe >&2 ||
    fail "restore_command cannot fetch $BACKUP_FILE, the first WAL file of the backup. quorate has deleted nothing." \
      "Mount or repair the archive"
)

load_source
[ -z "$BACKUP_FILE" ] || check_archive
folders=$(list_folders "$PGDATA")
each_folder refuse_inner_links
list_tables | xargs -d '\n' rm -rf --
sync -f "$PGDATA"
