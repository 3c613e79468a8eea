# shellcheck shell=sh disable=SC2034,SC2154
# Reads the commits around a target time, for feeder.sh. A server stops at a time only when it reads the next commit. It has then
# replayed all other records of this transaction, and those of DROP DATABASE have deleted the files (dbase_redo in dbcommands.c).
# So the feeder reads ahead, and the last commit before the time becomes the target.

# search_archive NAME PATH: like fetch_wal. A search that has met an error proves no end of the WAL, so the error is kept.
search_archive() {
  search_error=$(fetch_wal "$1" "$2") && return
  [ $? = 1 ] || printf '%s\n' "${search_error:-it has failed for $1}" >"$side/search-error"
  return 1
}

# provide_file POSITION: puts this WAL file into $side/ahead. pg_waldump reads one timeline, so it gets the name of `timeline`.
provide_file() (
  name=$(name_file "$1") copy=$(segment "$1")
  [ ! -e "$side/ahead/$copy" ] && ! search_archive "$name" "../ahead/$copy" || exit 0
  rm -f "$side/ahead/$copy" # a restore_command with > leaves an empty file
  is_on_disk "$name" || file=$data/pg_wal/$name
  [ -e "$file" ] && ln -sf "$file" "$side/ahead/$copy"
)

# dump_transactions FROM FILES: prints the commits and aborts from this position on, and a line "complete" without an error.
dump_transactions() (
  limit=$(($1 / size * size))
  while [ "$limit" -lt $(($1 / size * size + $2 * size)) ] && provide_file "$limit"; do limit=$((limit + size)); done
  export TZ=UTC
  [ "$limit" -le "$1" ] || ! dump_wal "$side/ahead" "$1" "$limit" -r Transaction || echo complete
)

# Prints a verdict on the file at `scanned`, and the LSN of its last commit before the target. The verdict is "before",
# "reached" or "unread". A record can continue in the next file.
judge_file() {
  dump_transactions "$scanned" 2 | awk -v limit="$(printf x%016X $((scanned + size)))" -v target="${TARGET%+00}" '
    $0 == "complete" { verdict = "before" }
    $1 != "rmgr:" || !match($0, /lsn: [0-9A-F\/]+/) { next }
    { split(lsn = substr($0, RSTART + 5, RLENGTH - 5), part, "/") }
    "x" substr("00000000", length(part[1]) + 1) part[1] part[2] >= limit { verdict = "before"; exit }
    / desc: (COMMIT|ABORT)/ && match($0, /[0-9]+-[0-9]+-[0-9]+ [0-9:.]+/) {
      if (substr($0, RSTART, RLENGTH) >= target) { verdict = "reached"; exit }
      if (/ desc: COMMIT/) last = lsn
    }
    END { print verdict ? verdict : "unread", last }'
}

begin_reading_ahead() {
  scanned='' last_commit='' reads_ahead=false
  [ "$TARGET_TYPE" != time ] || [ -e "$side/target" ] || reads_ahead=true
  rm -rf "$side/ahead" "$side/search-error"
  mkdir "$side/ahead"
}

# read_ahead POSITION: returns when a commit before the target follows this file. If it finds the last such commit, it ends the
# feeder, and the next server gets it as its target. WAL that pg_waldump cannot read leaves the decision to the server.
read_ahead() {
  scanned=${scanned:-$1}
  while $reads_ahead && [ "$(bytes "${last_commit:-0/0}")" -lt $(($1 + size)) ]; do
    judgement=$(judge_file) found=${judgement#* }
    last_commit=${found:-$last_commit}
    case $judgement in
    reached*) echo "${last_commit:-immediate}" >"$side/target.part"; mv "$side/target.part" "$side/target"; exit 0 ;;
    unread*) reads_ahead=false ;;
    esac
    [ "$scanned" -lt $(($1 + 4 * size)) ] || rm -f "$side/ahead/$(segment "$scanned")"
    scanned=$((scanned + size))
  done
}

# take_read_file POSITION PATH: saves a second fetch. A link leads to a file that the archive lacks.
take_read_file() {
  set -- "$side/ahead/$(segment "$1")" "$data/$2"
  [ -f "$1" ] && [ ! -L "$1" ] && mv "$1" "$2" && archive=has reason=''
}

# find_first_commit POSITION: prints its time. The mistake that a restore has undone can fill many files before its commit.
find_first_commit() {
  position=$1 result=complete
  while [ "$result" = complete ]; do
    result=$(dump_transactions "$position" 4 | awk '$0 == "complete" { print }
      / desc: COMMIT/ && match($0, /[0-9]+-[0-9]+-[0-9]+ [0-9:.]+/) { print substr($0, RSTART, RLENGTH); exit }')
    position=$(((position / size + 3) * size))
    rm -f "$side"/ahead/*
  done
  echo "$result"
}

# find_abandoned_timeline TIME: prints a timeline that has a commit between this time and the target. BRANCHES has a word
# TIMELINE:POSITION for the newest parts of the history that do not lead to the copy.
find_abandoned_timeline() (
  for branch in $BRANCHES; do
    timeline=$(printf %08X "${branch%:*}") HISTORY=${branch%:*}:0
    if find_first_commit "${branch#*:}" | awk -v from="$1" -v target="${TARGET%+00}" '{ exit !($0 > from && $0 < target) }'; then
      echo "${branch%:*}"
      break
    fi
  done
  rm -rf "$side/ahead"
)

has_file() ( provide_file "$1"; status=$?; rm -f "$side"/ahead/*; exit "$status" )

# find_last_commit POSITION: prints the time of the last commit in the newest files. restore_command cannot list an archive.
find_last_commit() {
  last=$(($1 / size * size)) step=$size
  has_file "$last" || return 0
  while has_file $((last + step)); do last=$((last + step)) step=$((step * 2)); done
  while step=$((step / 2)) && [ "$step" -ge "$size" ]; do ! has_file $((last + step)) || last=$((last + step)); done
  last=$((last - 7 * size))
  dump_transactions $((last > $1 ? last : $1)) 8 | sed -nE 's/.* desc: COMMIT ([0-9-]+ [0-9:.]+).*/\1/p' | tail -n 1
  rm -f "$side"/ahead/*
}

# find_rival TIME: prints a timeline of RIVALS that has a later commit, and its time. RIVALS has the form of BRANCHES.
find_rival() (
  for branch in ${RIVALS-}; do
    timeline=$(printf %08X "${branch%:*}") HISTORY=${branch%:*}:0
    find_last_commit "${branch#*:}" | awk -v from="$1" -v name="${branch%:*}" '$0 > from { print name, $0 }' | grep . && break
  done
  rm -rf "$side/ahead"
)
