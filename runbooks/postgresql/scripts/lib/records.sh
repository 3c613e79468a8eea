# shellcheck shell=sh disable=SC2034,SC2154
# Reads WAL files without a server. The functions read BIN, and `timeline` (8 hexadecimal digits) and `size` (of a file).

bytes() { echo $((0x${1%/*} << 32 | 0x${1#*/})); }
lsn() { printf %X/%X $(($1 >> 32)) $(($1 & 0xFFFFFFFF)); }

# segment POSITION: prints the name of the file. segment_start NAME is the reverse.
segment() { printf %s%08X%08X "$timeline" $(($1 >> 32)) $((($1 & 0xFFFFFFFF) / size)); }
segment_start() (
  digits=${1#????????}
  echo $((0x${digits%????????} << 32 | 0x${digits#????????} * size))
)

# shellcheck disable=SC2010 # WAL files have plain names
list_segments() { ls "$1" 2>/dev/null | grep -xE '[0-9A-F]{24}'; }
newest_timeline() (
  name=''
  for file in "$1"/????????????????????????; do
    case ${file##*/} in *[!0123456789ABCDEF]*) ;; *) name=${file##*/} ;; esac
  done
  echo "${name%????????????????}"
)

# digest_history TIMELINE: prints a digest of its history file in PGDATA. A missing file counts as an empty one.
digest_history() (
  file=$PGDATA/pg_wal/$1.history
  [ -r "$file" ] || file=/dev/null
  digest=$(md5sum <"$file") && echo "${digest%% *}"
)

# The first page of a file has its position at byte 8, and the system ID at byte 24 (XLogLongPageHeaderData, 15 and 17).
read_header() { od -An -t u8 -j "$2" -N 8 "$1" 2>/dev/null | tr -d ' '; }

# list_written FOLDER: prints the first position of each file of the timeline that has WAL. The server renames old files for
# later use, and they keep their old position. There can be thousands of files, so one program reads them all.
# Fails if a file is truncated or cannot be read.
list_written() (
  cd "$1" || exit
  set -- "$timeline"????????????????
  [ -e "$1" ] && [ -z "$(find . -maxdepth 1 -name "$timeline????????????????" ! -size "${size}c")" ] || exit
  headers=$(print_headers "$@" | od -An -v -t x8 -w16)
  starts=''
  while read -r _ hex && [ "$hex" ] && [ $# != 0 ]; do
    digits=${1#????????}
    case $digits in *[!0123456789ABCDEF]*) ;; *)
      start=$((0x${digits%????????} << 32 | 0x${digits#????????} * size))
      case $hex in [0-7]*) [ $((0x$hex)) != "$start" ] || starts="$starts $start" ;; esac ;;
    esac
    shift
  done <<END
$headers
END
  [ $# = 0 ] || exit
  for start in $starts; do echo "$start"; done
)

# The arguments of one program can have 128 KiB on Linux.
print_headers() { if [ $# -lt 3000 ]; then head -q -c 16 "$@"; else printf '%s\n' "$@" | xargs head -q -c 16; fi; }

# dump_wal FOLDER FROM TO OPTION…. Without file names, pg_waldump takes the size from any file, even an empty one, and
# prints no --stats if the next file is missing (seen on 15).
dump_wal() (
  folder=$1 from=$2 to=$3
  shift 3
  range=$(printf %s --start=; lsn "$from"; printf ' --end='; lsn "$to"; echo; segment "$from"; echo; segment $((to - 1)))
  # shellcheck disable=SC2086 # four words
  LC_ALL=C exec "$BIN/pg_waldump" "$@" -p "$folder" $range 2>/dev/null
)

# find_end FOLDER FROM TO: prints the end of the last complete record, or nothing.
find_end() (
  statistics=$(dump_wal "$@" --stats) || true
  case $statistics in
  *'WAL statistics between '*' and '*:*) end=${statistics#*WAL statistics between * and }; bytes "${end%%:*}" ;;
  *) case $(LC_ALL=C "$BIN/pg_waldump" --version 2>/dev/null) in *") 1"[0-4].*) compute_end "$@" ;; esac ;;
  esac
)

# Before version 15, pg_waldump prints only where a record begins. A page has a header of 24 bytes, and the first page of a
# file one of 40 bytes, with the size of a page at byte 36. A record ends at a multiple of 8, and a SWITCH ends its file
# (xlog_internal.h and xlogreader.c). The status 1 is the normal end of the WAL.
compute_end() (
  read -r length start kind <<END
$({ dump_wal "$@" || [ $? = 1 ] || echo 'rmgr: failed'; } | grep '^rmgr: ' | tail -n 1 |
  sed -nE 's,^rmgr: (\w+) +len \(rec/tot\): *[0-9]+/ *([0-9]+)\, tx: *[0-9]+\, lsn: (\S+)\, prev \S+ desc: (\w*).*,\2 \3 \1:\4,p')
END
  [ "$start" ] || exit 0
  end=$(bytes "$start")
  page=$(od -An -t u4 -j 36 -N 4 "$1/$(segment "$end")")
  while room=$((page - end % page)); [ "$length" -gt "$room" ]; do
    length=$((length - room)) end=$((end + room))
    end=$((end + (end % size ? 24 : 40)))
  done
  unit=8
  [ "$kind" != XLOG:SWITCH ] || unit=$size
  echo $(((end + length + unit - 1) / unit * unit))
)

# find_range FOLDER: prints the positions at which the newest files without a hole begin and end, or nothing.
find_range() (
  first='' limit=''
  starts=$(list_written "$1") || exit
  for start in $starts; do
    [ "$start" = "$limit" ] || first=$start
    limit=$((start + size))
  done
  echo "${first:+$first $limit}"
)

# has_later_records FOLDER END LIMIT: whether complete records follow the end, so that the WAL is damaged there. The
# length of the damage is not known, so it looks at growing distances, and into the last file.
has_later_records() (
  distance=8192
  while at=$(($2 - $2 % 8192 + distance)); [ "$at" -lt "$3" ]; do
    [ -z "$(dump_wal "$1" "$at" "$3" --limit=1)" ] || exit 0
    distance=$((distance * 4))
  done
  [ $(($3 - size)) -gt "$2" ] && [ "$(dump_wal "$1" $(($3 - size)) "$3" --limit=1)" ]
)

# list_commits FOLDER FROM TO: prints a line "LSN TIME" for each commit. A prepared transaction has no TIME.
list_commits() {
  (export TZ=UTC; dump_wal "$@" -r Transaction || echo failed) | awk '$0 == "failed" { exit 1 }
    / desc: (COMMIT|COMMIT_PREPARED|PREPARE) / {
    time = match($0, /[0-9-]+ [0-9:]+\./) ? substr($0, RSTART, RLENGTH - 1) " UTC" : ""
    sub(/.* lsn: /, ""); sub(/,.*/, ""); print $0, time }'
}

# read_control NAME: prints a line of pg_controldata for PGDATA.
read_control() { find_control_line "$(print_control_file)" "$1"; }
print_control_file() { LC_ALL=C "$BIN/pg_controldata" 2>/dev/null || true; }

# find_control_line TEXT NAME: like read_control, for the output of print_control_file.
find_control_line() {
  printf '%s\n' "$1" | while read -r line; do
    case $line in "$2":*) line=${line#*:}; printf '%s\n' "${line#"${line%%[! ]*}"}" ;; esac
  done
}

# Reads the record of the last checkpoint in PGDATA. If this fails, it prints why, and ends with 1.
# The functions above print nothing both at the end of the WAL and after such a failure.
check_wal_reader() (
  control=$(print_control_file)
  checkpoint=$(find_control_line "$control" 'Latest checkpoint location')
  size=$(find_control_line "$control" 'Bytes per WAL segment')
  [ "$checkpoint" ] || { echo "$BIN/pg_controldata cannot read $PGDATA"; exit 1; }
  [ -x "$BIN/pg_waldump" ] || { echo "the program $BIN/pg_waldump is missing, or postgres may not run it"; exit 1; }
  timeline=$(printf %08X "$(find_control_line "$control" "Latest checkpoint's TimeLineID")")
  start=$(bytes "$checkpoint")
  # The record can continue in the next file.
  limit=$((start + size))
  [ -e "$PGDATA/pg_wal/$(segment "$limit")" ] || limit=$start
  said=$(LC_ALL=C "$BIN/pg_waldump" -p "$PGDATA/pg_wal" -s "$checkpoint" --limit=1 "$(segment "$start")" \
    "$(segment "$limit")" 2>&1) || true
  case $said in *'rmgr: '*) exit 0 ;; esac
  echo "$BIN/pg_waldump fails: $(printf '%s\n' "${said:-it prints nothing}" | sed -E 's/^pg_waldump: (error|fatal): //; q')"
  exit 1
)
