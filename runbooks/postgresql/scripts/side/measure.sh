#!/bin/sh
# Prints a line "KIND KIB DISK FOLDER" for each folder that a copy of BACKUP needs, for postgresql.judge_room. It changes nothing.
# The kinds are need (for the backup and its WAL), room (that the copy may take), copy (an old one) and tables (of the member).
# shellcheck disable=SC2034,SC2154 # the included files set and read the variables
set -e
. ./lib/layout.sh # include
. ./lib/tools.sh # include
. ./../restore/lib/tables.sh # include

# TOOL_tablespaces prints a line "OID KIB LOCATION" for each tablespace of the backup. It can lack the location.
pgbackrest_tablespaces() {
  about=$(read_backup_info "$BACKUP")
  locations=$(printf '%s\n' "$about" | find_pgbackrest_tablespaces)
  [ "$locations" ] || return 0
  stanza=$(printf '%s\n' "$about" | sed -n 's/^stanza: //p')
  run_pgbackrest repo-get --repo="${REPOSITORY:-1}" "backup/$stanza/$BACKUP/backup.manifest" | sum_tablespaces '"size":' |
    grep . || fail "quorate cannot read the manifest of the backup $BACKUP"
}

plain_tablespaces() {
  backup=$BASE_BACKUPS/$BACKUP locations=''
  if find_tar "$backup/base" >/dev/null && ls "$backup"/[0-9]*.tar* >/dev/null 2>&1; then
    locations=$(untar "$(find_tar "$backup/base")" -O --occurrence=1 tablespace_map)
  fi
  if [ -e "$backup/backup_manifest" ]; then
    sum_tablespaces '"Size":' <"$backup/backup_manifest"
  else
    du -skL "$backup"/[0-9]*.tar* "$backup"/pg_tblspc/* 2>/dev/null |
      sed -E "s,^([0-9]+).*/([0-9]+)[^/]*\$,pg_tblspc/\\2/ KiB \\1," | sum_tablespaces KiB 1
  fi
}

# sum_tablespaces KEY [UNITS_PER_KIB]: reads a line for each file, with its size after the key.
sum_tablespaces() {
  LOCATIONS=$locations awk -v key="$1" -v unit="${2:-1024}" '
    BEGIN { for (n = split(ENVIRON["LOCATIONS"], line, "\n"); n > 0; n--) {
      at = index(line[n], " "); location[substr(line[n], 1, at - 1)] = substr(line[n], at + 1) } }
    (at = index($0, key)) && match($0, /pg_tblspc\/[0-9]+\//) {
      sum[substr($0, RSTART + 10, RLENGTH - 11)] += substr($0, at + length(key)) }
    END { for (oid in sum) printf "%s %.0f %s\n", oid, sum[oid] / unit, location[oid] }'
}

# put KIND KIB FOLDER
put() (
  folder=$3
  while [ ! -d "$folder" ]; do folder=$(dirname "$folder"); done
  printf '%s\t%s\t%s\t%s\n' "$1" "$2" "$(stat -L -c %d "$folder")" "$folder"
)
put_sizes() { xargs -r -d '\n' du -sk 2>/dev/null | while read -r size folder; do put "$1" "$size" "$folder"; done; }

load_source
tablespaces=$("${tool}_tablespaces") rest=$BACKUP_KIB places=$side
while read -r oid size location; do
  own=$(find_location "pg_tblspc/$oid")
  [ "$oid" ] && fits_beside "${own:-$location}" || continue
  put need "$size" "${own:-$location}"
  rest=$((rest - size)) places="$places
${own:-$location}"
done <<END
$tablespaces
END
put need $((rest + ${WAL_KIB:-0})) "$side"
printf '%s\n' "$places" | find_disks | while read -r allowed _ folder; do put room "$allowed" "$folder"; done
list_parts | put_sizes copy
list_tables | put_sizes tables
