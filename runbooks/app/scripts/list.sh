#!/bin/sh
# Prints the rows for app.parse_backups: the newest verified snapshots of SERIES, and the contents of the snapshot BACKUP.
set -e
. ./lib/restic.sh # include

refuse() { print_row problem "$*"; exit 0; }

# ask COMMAND ARGUMENT…: prints the answer. Each line of an error becomes a row.
ask() {
  { { restic --no-lock --no-cache --quiet "$@" </dev/null || echo "status $?" >&2; } \
    2>&1 >&3 | shorten_errors | sed "s/^/error$tab/"; } 3>&1
}

command -v restic >/dev/null || refuse "restic is missing. Install it, in version 0.14 or later."
version=$(restic version)
case $version in 'restic 0.'?.* | 'restic 0.1'[0-3].*) refuse "quorate needs restic 0.14 or later, not ${version%% c*}." ;; esac
load_credentials
[ "${RESTIC_PASSWORD-}${RESTIC_PASSWORD_FILE-}${RESTIC_PASSWORD_COMMAND-}" ] ||
  refuse "The setting credentials has no line RESTIC_PASSWORD=."
print_row now "$(date +%s)"
print_row series "$SERIES"
folder=${REPOSITORY#local:}
[ ! -d "$folder" ] || print_row filesystem "$(findmnt -n -o FSTYPE -T "$folder" | tail -n 1)"
# Each start of restic derives its key for half a second, so both sides of this pipe ask at the same time.
ask snapshots --json --latest 2 --host "$SERIES" --tag verified | {
  [ "${BACKUP-}" != latest ] || set -- --host "$SERIES" --tag verified
  [ -z "${BACKUP-}" ] || ask dump "$BACKUP" /quorate/contents "$@"
  sed "s/^\\[/snapshots$tab&/"
}
[ "${BACKUP:-latest}" = latest ] || ask snapshots --json "$BACKUP" | sed "s/^\\[/wanted$tab&/"
