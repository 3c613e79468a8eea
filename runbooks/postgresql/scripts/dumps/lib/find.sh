# shellcheck shell=sh
# Prints a line "dump PATH CHANGED ZONE BYTES KIND DATABASE CREATED CONTENT" for each file below DUMPS. The kinds:
#   archive         the custom, tar or directory format    cluster, roles   pg_dumpall with and without databases
#   create, plain   SQL with and without CREATE DATABASE   empty, other     no dump
#   needs PROGRAM   this machine cannot unpack it          open             a program still writes it
#   cut             pg_dumpall has ended before its first database and before the end of the roles
#   link            it leads out of the folder. Root does not follow it, because postgres can have made it
# CONTENT is `yes` for tables with their data, and `schema` for tables without. The search can read much of a file, so a BRIEF
# reading of a server with tables omits it.
. ./compression.sh # include

export LC_ALL=C
tab=$(printf '\t') cr=$(printf '\r') line_end='
'

# A folder with toc.dat is one dump. A data folder and a WAL archive have many files, and no dump.
list_files() {
  wal='[0-9A-F][0-9A-F][0-9A-F][0-9A-F]'
  find . \( -name "*$tab*" -o -name "*$line_end*" -o -name '*quorate-side*' -o -name "$wal$wal$wal$wal$wal$wal*" \) -prune -o \
    -type f -printf '%P\t%T@\t%Tz\t%s\n' | awk -F '\t' -v OFS='\t' '
    function folder(path) { return sub(/\/[^\/]*$/, "", path) ? path : "." }
    { line[NR] = $0 }
    $1 ~ /(^|\/)toc\.dat$/ { is_dump[folder($1)] = 1 }
    $1 ~ /\/global\/pg_control$/ { is_data[folder(folder($1))] = 1 }
    END {
      for (n = 1; n <= NR; n++) {
        $0 = line[n]; $2 = int($2)
        for (above = folder($1); above != "." && !(above in is_data); above = folder(above)) continue
        if (above != ".") continue
        if (!(folder($1) in is_dump)) { print; continue }
        bytes[folder($1)] += $4
        if ($1 ~ /(^|\/)toc\.dat$/) head[folder($1)] = $2 OFS $3
      }
      for (dump in head) printf "%s\t%s\t%.0f\n", dump, head[dump], bytes[dump]
    }'
}

# Each command of quorate waits for this reading. So of the paths that differ only in digits and days, it reads the last two
# by their time and by their name.
select_newest() {
  for key in 2,2nr 1,1r; do printf '%s\n' "$1" | sort -t "$tab" -k "$key" | awk -F '\t' '
    { series = $1; gsub(/[0-9]+|(Mon|Tues|Wednes|Thurs|Fri|Satur|Sun)day/, "", series) } count[series]++ < 2'
  done | sort -u
}

# The header of an archive, which has been the same since PostgreSQL 8: WriteHead in pg_backup_archiver.c. The pg_restore of
# this machine may be too old for it. A tar file begins with the 512 bytes that describe toc.dat.
describe_archive() {
  od -An -v -tu1 -j "$1" -N 512 <"$top" | awk '
    function number(  value, i) { for (i = size; i > 0; i--) value = value * 256 + byte[at + i]; at += size + 1; return value }
    { for (i = 1; i <= NF; i++) byte[count++] = $i }
    END {
      size = byte[8]; at = byte[6] >= 15 ? 12 : 12 + size
      for (field = 0; field < 7; field++) time[field] = number()
      for (left = number(); left-- > 0 && at < count; at++) name = name sprintf("%c", byte[at] < 32 ? 63 : byte[at] + 0)
      if (name == "" || at >= count) { printf "other\t\t"; exit }
      printf "archive\t%s\t%04d-%02d-%02d %02d:%02d:%02d", name, time[5] + 1900, time[4] + 1, time[3], time[2], time[1], time[0]
    }'
}

print_content() { if [ "$unpacker" ]; then "$unpacker" -dc; else cat; fi <"$file" 2>/dev/null; }
has_line() { print_content | grep -aqE "$1"; }

describe_text() {
  case $1 in
  *'-- PostgreSQL database cluster dump'*)
    if has_line '^\\connect '; then printf 'cluster\t\t'
    elif has_line '^-- PostgreSQL database cluster dump complete'; then printf 'roles\t\t'
    else printf 'cut\t\t'; fi ;;
  *'-- PostgreSQL database dump'*)
    database=$(sed -nE "s/$cr\$//; s/^-- Name: (.*); Type: DATABASE; .*/\\1/p" "$top" | head -n 1 | tr "$tab" '?')
    if [ "$database" ]; then printf 'create\t%s\t' "$database"; else printf 'plain\t\t'; fi ;;
  '') printf 'empty\t\t' ;;
  *) printf 'other\t\t' ;;
  esac
}

# Prints KIND, DATABASE and CREATED.
describe() {
  if [ "$unpacker" ] && ! command -v "$unpacker" >/dev/null; then printf 'needs %s\t\t' "$unpacker"; return; fi
  print_content | head -c 16384 >"$top"
  beginning=$(head -c 2048 "$top" | tr -d '\0')
  case $beginning in
  PGDMP*) describe_archive 0 ;;
  toc.dat*PGDMP*) describe_archive 512 ;;
  *)
    [ "$(tail -c +258 "$top" | head -c 5 | tr -d '\0')" != ustar ] || beginning=tar
    describe_text "$beginning" ;;
  esac
}

[ -d "$DUMPS" ] || { echo "The folder $DUMPS is missing. Mount its disk, or correct dumps under 'with'" >&2; exit 1; }
cd "$DUMPS" || exit
top=$(mktemp -p /dev/shm)
trap 'rm -f "$top"' EXIT
root=$(pwd -P) files=$(list_files)
[ -z "${BRIEF-}" ] || [ "${IS_EMPTY-}" != false ] || files=$(select_newest "$files")
written=$line_end$(find /proc/[0-9]*/fd -maxdepth 1 -perm -u+w -lname "$root/*" -printf '%l\n' 2>/dev/null || true)$line_end
find . -name '*quorate-side*' -prune -o -type l ! -name "*$tab*" -printf '%P\n' | while IFS= read -r link; do
  case $(readlink -f "./$link") in "$root"/*) ;; *) printf 'dump\t%s\t0\t+0000\t0\tlink\t\t\t\n' "$link" ;; esac
done
printf '%s\n' "$files" | while IFS=$tab read -r path about; do
  file=./$path
  [ ! -d "$file" ] || file=$file/toc.dat
  [ "$path" ] && [ -f "$file" ] || continue
  unpacker=$(find_unpacker "$file") content=''
  case $written in
  *"$line_end$root/$path$line_end"* | *"$line_end$root/$path/"*) description="open$tab$tab" ;;
  *) description=$(describe) ;;
  esac
  case ${BRIEF:+${IS_EMPTY-}}:$description in
  false:*) ;;
  *:archive* | *:create* | *:plain* | *:cluster*)
    if has_line 'TABLE DATA'; then content=yes; elif has_line 'CREATE (UNLOGGED )?TABLE '; then content=schema; fi ;;
  esac
  printf 'dump\t%s\t%s\t%s\t%s\n' "$path" "$about" "$description" "$content"
done
