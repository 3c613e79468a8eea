#!/bin/sh
# Prints a line "TIMELINE TIME" for each of RIVALS that has a commit in the archive: the time of its last one, in UTC.
# RIVALS has a word TIMELINE:POSITION for each. The archive has the file BACKUP_FILE, which shows the size of all.
# shellcheck disable=SC2034,SC2154 # the included files set and read the variables
set -e
. ./../side/lib/feeder.sh # include

# archive-get needs the control file of the database, which a new machine lacks. repo-get decrypts, but does not decompress.
pgbackrest_wal() (
  for archive in $ARCHIVES; do
    folder=${archive#*:}/${1%????????}
    file=$(run_pgbackrest repo-ls --repo="${archive%%:*}" --filter="^$1-" "$folder") || exit 2
    file=$(echo "$file" | head -n 1)
    [ "$file" ] || continue
    case $file in *.gz) unpack=gzip ;; *.bz2) unpack=bzip2 ;; *.lz4) unpack=lz4 ;; *.zst) unpack=zstd ;; *) unpack='' ;; esac
    run_pgbackrest repo-get --repo="${archive%%:*}" "$folder/$file" | ${unpack:-cat} ${unpack:+-dc} >"$wal_home/$2" || exit 2
    [ -s "$wal_home/$2" ] || exit 2
    exit 0
  done
  exit 1
)

load_source
side=$(mktemp -d) DISK_WAL=false
trap 'rm -rf "$side"' EXIT
trap 'exit 1' HUP INT TERM
data=$side/data wal_home=$side/data
mkdir "$data" "$side/ahead"
fetch_wal "$BACKUP_FILE" known >&2 || fail "The archive does not return $BACKUP_FILE"
size=$(stat -c %s "$data/known")
for branch in $RIVALS; do
  timeline=$(printf %08X "${branch%:*}") HISTORY=${branch%:*}:0
  time=$(find_last_commit "${branch#*:}")
  [ -z "$time" ] || [ -e "$side/search-error" ] || echo "${branch%:*} $time"
  rm -f "$side/search-error"
done
