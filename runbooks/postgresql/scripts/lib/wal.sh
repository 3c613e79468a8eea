# shellcheck shell=sh disable=SC2034,SC2154
# A part of state.sh. Reads the history and the position from the files of the instance.
. ./records.sh # include
. ./archive.sh # include

# Sets five variables from pg_control. They are empty if the file cannot be read.
read_control_file() {
  system='' cluster_state='' checkpoint='' redo='' size=''
  while read -r line; do
    case $line in *'CRC checksum does not match'*) return 0 ;; esac # this line comes first, and random values follow it
    value=${line#*:} value=${value#"${value%%[! ]*}"}
    case ${line%%:*} in
    'Database system identifier') system=$value ;;
    'Database cluster state') cluster_state=$value ;;
    'Latest checkpoint location') checkpoint=$value ;;
    "Latest checkpoint's REDO location") redo=$value ;;
    'Bytes per WAL segment') size=$value ;;
    esac
  done <<END
$("$bin/pg_controldata" "$data" 2>&1)
END
}

# Each database, table and tablespace of a user has a file whose number is at least 16384 (FirstNormalObjectId in transam.h).
# Most servers have a database, so the search rarely lists the files. A folder that cannot be read can have such a file.
has_user_objects() {
  has_user_number "$data"/base/[1-9]????* "$data"/pg_tblspc/[1-9]* && return
  for folder in "$data"/base/ "$data"/base/*/; do
    [ "$folder" = "$data/base/*/" ] || [ -r "$folder" ] || return 0
    ! has_user_number "$folder"[1-9][0-9][0-9][0-9][0-9]* || return 0
  done
  return 1
}
has_user_number() {
  for entry; do
    case ${entry##*/} in *[!0-9]*) ;; *) [ "${entry##*/}" -lt 16384 ] || return 0 ;; esac
  done
  return 1
}

# ---- the history. Two promotions can give the same timeline, so its name includes the fork.

forks='' begin=''
add_history() {
  timeline=$(newest_timeline "$data/pg_wal")
  file=$data/pg_wal/$timeline.history
  [ "$system" ] && [ "$timeline" ] || return 0
  [ -r "$file" ] || file=/dev/null
  while read -r parent fork _ || [ "$parent" ]; do
    case $parent in [0-9]*) ;; *) continue ;; esac
    forks="$forks${forks:+, }\"$system:$parent$begin\": $((0x${fork%/*} << 32 | 0x${fork#*/}))"
    begin=@$fork
  done <"$file"
  add "\"history\": \"$system:$((0x$timeline))$begin\", \"forks\": {$forks}"
}

# ---- the position
#
# A promotion replays all WAL that a replica has received, so received WAL counts. After a
# restart, the received position is null until the replica has replayed the WAL on its disk.
#
# A lost primary can have sent a part of a record. The next timeline begins before this part, so a
# position after it would look diverged. If pg_waldump finds no record, all received WAL counts.

omit_incomplete_record() {
  [ "$size" ] && [ "$timeline" ] || return 0
  start=$(((position - 16 * 1024 * 1024) / size * size)) # after a switch, the rest of a file has no records
  # WAL before the checkpoint can be missing, and WAL before the fork is in other files.
  for limit in $redo ${begin#@}; do
    [ "$start" -ge "$(bytes "$limit")" ] || start=$(bytes "$limit")
  done
  end=$(find_end "$data/pg_wal" "$start" "$position")
  if [ "$end" ] && [ "$end" -ge "$replayed" ]; then position=$end; fi
}

# ---- a stopped server
#
# pg_control shows only the last checkpoint, so the WAL is read. Each look at the cluster does this, so only its end is read.

# Prints the last 100 commits and ever fewer of the earlier ones, each with the number of commits from it on.
sample_commits() {
  awk 'NF { at[++total] = $1; last = substr($0, length($1) + 2) }
    END { print last
      for (number = 1; number <= total; number++)
        if (number <= 100 || number >= next_one || number == total) {
          print at[total + 1 - number], number; next_one = number * 1.05
        }
    }' | {
    read -r last || true
    printf '"last": "%s", "counts": [' "$last"
    while read -r at number; do printf '%s[%s, %s]' "${comma-}" $((0x${at%/*} << 32 | 0x${at#*/})) "$number"; comma=,; done
    printf ']'
  }
}

# Only a logical slot has a database, whose OID is at byte 80 (ReplicationSlotOnDisk, 15 and 17).
add_logical_slots() {
  slots=''
  for file in "$data"/pg_replslot/*/state; do
    folder=${file%/state}
    [ ! -s "$file" ] || [ "$(od -An -t u4 -j 80 -N 4 "$file")" -eq 0 ] || slots="$slots${slots:+,}\"${folder##*/}\""
  done
  add "\"logical_slots\": [$slots]"
}

# Sets `first` and `limit` to the range of the files, `start` to a position near their end, and `end`. Or it sets `why`.
find_last_wal() {
  why="pg_wal has no files, or a file is truncated or unreadable"
  [ "$size" ] && [ "$timeline" ] && range=$(find_range "$data/pg_wal") && [ "$range" ] || return
  first=${range% *} limit=${range#* }
  start=$((limit - size - (size > 16777216 ? size : 16777216)))
  [ "$start" -ge "$first" ] || start=$first
  end=$(find_end "$data/pg_wal" "$start" "$limit")
  why="the WAL is damaged, or files were deleted"
  [ "$end" ] && { ends_with_shutdown || ! has_later_records "$data/pg_wal" "$end" "$limit"; }
}

# The checkpoint of a clean shutdown is the last record. With the header of a page, it has less than 200 bytes.
ends_with_shutdown() {
  [ "$cluster_state" = 'shut down' ] && distance=$((end - $(bytes "$checkpoint"))) &&
    [ "$distance" -gt 0 ] && [ "$distance" -lt 200 ]
}

# add_last_wal CHECKPOINT: adds `wal`, `commits` and `logical_slots`. If it cannot read the WAL, it adds `wal_error`.
add_last_wal() {
  if ! { find_last_wal && [ "$1" ] && [ "$end" -gt "$(bytes "$1")" ] && add_commits; }; then
    why=$(check_wal_reader && echo "$why") || true
    add_text wal_error "$why"
    return
  fi
  add "\"wal\": {\"timeline\": \"$timeline\", \"size\": $size, \"first\": $first, \"last\": $end"
  add "\"unarchived\": \"$(list_unarchived "$end" | { read -r name && echo "$name"; })\"}"
  add_logical_slots
}

add_commits() {
  commits=$(list_commits "$data/pg_wal" "$start" "$end") || return
  # pg_waldump skips a record that begins before its start.
  from=$(dump_wal "$data/pg_wal" "$start" "$end" --limit=1) || true
  case $from in *' lsn: '*', prev'*) from=${from#* lsn: } ;; *) return 1 ;; esac
  add "\"commits\": {\"from\": $(bytes "${from%%,*}"), $(echo "$commits" | sample_commits)}"
}
