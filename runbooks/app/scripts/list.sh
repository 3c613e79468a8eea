#!/bin/sh
# Prints the rows for app.parse_backups: the newest snapshots of SERIES, and the contents of the snapshot BACKUP.
# With LISTS_ALL, it also prints each snapshot, and each result of a test.
set -e
. ./lib/restic.sh # include

refuse() { print_row problem "$*"; exit 0; }

# ask COMMAND ARGUMENT…: prints the answer. The errors become a row.
ask() {
  { { restic --no-lock --no-cache --quiet "$@" </dev/null || echo "status $?" >&2; } \
    2>&1 >&3 | shorten_errors | sed "s/^./error$tab&/"; } 3>&1
}

# Reads the list of restic, and prints a line "TIME SNAPSHOT" for each, the newest first.
split_snapshots() {
  sed 's/"short_id":"[0-9a-f]*"}/&\n/g' |
    sed -nE '/"tested=/!s/^[[,](.*"tags":[^]]*"at=([0-9]+)".*)/\2 \1/p' | sort -srn -k 1,1
}

# Reads the list of restic, and prints the rows for stdlib/app/lib/history.lua. restic 0.17 has added the size.
print_entries() {
  sed 's/"short_id":"[0-9a-f]*"}/&\n/g' | awk -v series="$SERIES" '
    function find(key, value) {
      return match($0, "\"" key "\":" value) ? substr($0, RSTART + length(key) + 3, RLENGTH - length(key) - 3) : ""
    }
    function text(key, quoted) { quoted = find(key, "\"[^\"]*\""); return substr(quoted, 2, length(quoted) - 2) }
    /"short_id"/ {
      host = text("hostname")
      if (host == series) kind = "backup"
      else if (host == series "+test") kind = "result"
      else if (index(host, series "@") == 1) kind = "part" substr(host, length(series) + 1)
      else next
      tags = find("tags", "\\[(\"([^\"\\\\]|\\\\.)*\",?)*")
      gsub(/","/, "\t", tags)
      print "entry\t" kind "\t" text("id") "\t" text("time") "\t" find("total_bytes_processed", "[0-9]+") "\t" \
        substr(tags, 3, length(tags) - 3)
    }'
}
# print_parts TAGS: only the head has the names of their hosts.
print_parts() {
  parts=$(ask snapshots --json --tag "$1")
  printf '%s\n' "$parts" | grep -qE '^(\[|null)' ||
    refuse "restic cannot list the parts of the backups: $(printf '%s\n' "$parts" | cut -f 2- | head -n 1)"
  printf '%s\n' "$parts" | print_entries
}
choose() { printf '%s\n' "$snapshots" | grep -m "$1" -e "$2" | cut -d ' ' -f 2-; }

case $REPOSITORY in *.example.org[:/]*) refuse "The repository is only an example. Put your own one into the site file." ;; esac
command -v restic >/dev/null || refuse "restic is missing. Install it, in version 0.14 or later."
version=$(restic version)
case $version in 'restic 0.'?.* | 'restic 0.1'[0-3].*) refuse "quorate needs restic 0.14 or later, not ${version%% c*}." ;; esac
load_credentials
[ "${RESTIC_PASSWORD-}${RESTIC_PASSWORD_FILE-}${RESTIC_PASSWORD_COMMAND-}" ] ||
  refuse "The setting credentials has no password. Write it after RESTIC_PASSWORD=."
[ -z "$ambiguous" ] || print_row ambiguous "$ambiguous"
print_row now "$(date +%s)"
print_row series "$SERIES"
folder=${REPOSITORY#local:}
[ ! -d "$folder" ] || print_row filesystem "$(findmnt -n -o FSTYPE -T "$folder" | tail -n 1)"
answer=$(ask snapshots --json --host "$SERIES" --host "$SERIES+test" --tag verified --tag doubtful \
  ${LISTS_ALL:+--tag passed --tag failed})
printf '%s\n' "$answer" | grep "^error$tab" || true
printf '%s\n' "$answer" | grep -qE '^(\[|null)' || exit 0
snapshots=$(printf '%s\n' "$answer" | split_snapshots)
print_row snapshots "[$(choose 2 '"tags":[^]]*"verified"' | paste -sd ,)]"
print_row doubtful "[$(choose 1 '"tags":[^]]*"doubtful"')]"
[ -z "${LISTS_ALL-}" ] || printf '%s\n' "$answer" | print_entries
[ -z "${LISTS_ALL-}" ] || case $snapshots in *'"pause='*) print_parts part ;; esac
[ "${BACKUP-}" ] || exit 0
# restic 0.15.0 and 0.15.1 ignore --host and --tag in `dump latest` (https://github.com/restic/restic/issues/4211).
if [ "$BACKUP" = latest ]; then
  chosen=$(choose 1 '"tags":[^]]*"verified"')
else
  chosen=$(choose 1 "\"id\":\"$BACKUP")
  print_row wanted "[$chosen]"
fi
pause=$(printf '%s\n' "$chosen" | sed -nE 's/.*"tags":[^]]*"(pause=[0-9]+)".*/\1/p')
[ -z "$pause" ] || [ "${LISTS_ALL-}" ] || print_parts "part,$pause"
[ -z "$chosen" ] || ask dump "$(printf '%s\n' "$chosen" | sed -E 's/.*"id":"([0-9a-f]+)".*/\1/')" /quorate/contents
