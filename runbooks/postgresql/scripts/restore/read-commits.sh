#!/bin/sh
# Reads the WAL of this member from its end backwards, from its disk and then from the archive, for at most 15 seconds.
# Prints lines for postgresql.parse_commits. With POSITION, it counts the commits that a restore to this position of the
# timelines HISTORY loses, without the transaction OWN_XID. Otherwise it finds the commits that have destroyed the most.
# shellcheck disable=SC2034,SC2154 # the included files set and read the variables
set -e
. ./../side/lib/feeder.sh # include
. ./../lib/places.sh # include

# Prints a word TIMELINE:BEGIN for each timeline of the member, as in HISTORY.
print_own_history() (
  begin=0
  [ "$timeline" = 00000001 ] || while read -r parent fork _; do
    case $parent in [0-9]*) echo "$parent:$begin"; begin=$(bytes "$fork") ;; esac
  done <"$PGDATA/pg_wal/$timeline.history"
  echo "$((0x$timeline)):$begin"
)

# The restored data can lie on a timeline that the member has left, or never had.
find_shared_end() {
  # shellcheck disable=SC2086 # words
  { echo "$POSITION"; printf '%s\n' $HISTORY $own_history | sort | uniq -u | cut -d : -f 2; } | sort -n | head -n 1
}

# pg_waldump reads one timeline, so each file gets the name of the newest one.
provide_own_file() (
  name=$(name_file "$1") path=$side/$(segment "$1")
  if [ "$(read_header "$PGDATA/pg_wal/$name" 8)" = "$1" ]; then
    ln -s "$PGDATA/pg_wal/$name" "$path"
  else
    [ "$tool" ] && fetch_wal "$name" "$path" >/dev/null
  fi
)

# A record can continue in the next file, so each dump reads a little further than its file.
dump_backwards() {
  start=$last deadline=$(($(date +%s) + 15)) overlap=0
  while [ $((start + size)) -gt "$from" ]; do
    [ "$start" -gt 0 ] && [ "$(date +%s)" -le "$deadline" ] && provide_own_file "$start" || return 0
    printf 'range %016X %016X\n' "$from" $((start + size))
    (export TZ=UTC; dump_wal "$side" "$start" $((start + size + overlap)) ${POSITION:+-r Transaction}) || [ $? = 1 ] || return 0
    rm -f "$side/$(segment $((start + size)))"
    start=$((start - size)) overlap=$((1024 * 1024))
  done
  echo complete
}

# The objects of users have numbers from 16384 on. DROP DATABASE deletes the files before its commit, so a restore must end
# before its first change of a shared catalog, which is in the tablespace 1664 (dropdb in dbcommands.c). The change that marks
# the database as invalid can come before the transaction has an ID.
summarize() {
  awk -v own="$OWN_XID" -v OFS='\t' '
    function field(pattern, skip) { return match($0, pattern) ? substr($0, RSTART + skip, RLENGTH - skip) : "" }
    function sortable(lsn,  part) { split(lsn, part, "/"); return "x" substr("00000000", length(part[1]) + 1) part[1] part[2] }
    function print_best(kind, score, n,  xid, best) {
      for (; n > 0; n--) {
        best = ""
        for (xid in score) if (xid in commit && (best == "" || score[xid] > score[best])) best = xid
        if (best == "") return
        print kind, commit[best], time[best], amount[best], place[best]
        delete commit[best]
      }
    }
    $1 == "range" { low = "x" $2; high = "x" $3; marked = "" }
    $1 == "complete" { is_complete = 1 }
    $1 != "rmgr:" || $2 !~ /^(Transaction|Heap|Database)$/ { next }
    { lsn = field("lsn: [0-9A-F/]+", 5); at = sortable(lsn); xid = field("tx: *[0-9]+", 3) + 0 }
    at < low || at >= high { next }
    $2 == "Heap" && / desc: (DELETE|UPDATE|HOT_UPDATE|INPLACE)/ {
      split(relation = field("blkref #0: rel [0-9/]+", 15), number, "/")
      if (number[3] >= 16384 && !/ desc: INPLACE/) rows[xid, relation]++
      if (number[1] == 1664 && !xid) marked = lsn
      first = marked != "" && / desc: DELETE/ && number[3] == 1262 ? marked : lsn
      if (number[1] == 1664 && (!(xid in shared) || at < sortable(shared[xid]))) shared[xid] = first
    }
    $2 == "Database" && / desc: DROP / { databases[xid] = at }
    $2 == "Transaction" && / desc: COMMIT(_PREPARED)? / && xid != own {
      if (/ desc: COMMIT_PREPARED /) xid = field("PREPARED [0-9]+", 9) + 0
      when = field("[0-9]+-[0-9]+-[0-9]+ [0-9:]+", 0)
      if (!total++ || when > newest) newest = when
      if (total == 1 || when < oldest) oldest = when
      if (ENVIRON["POSITION"] != "") next
      commit[xid] = lsn; time[xid] = when
      n = split(field("subxacts:[ 0-9]+", 9), words, " ")
      while (n > 0) parent[words[n--]] = xid
      if (n = split(field("; rels:[^;]+", 7), words, " ")) {
        n = split(words[1], number, "/"); drops[xid] = at; amount[xid] = 0; place[xid] = "0/" number[n - 1] "/0"
      }
    }
    END {
      print "commits", total + 0, is_complete + 0, oldest, newest
      for (xid in databases) if (xid in commit && xid in shared) commit[xid] = shared[xid]
      print_best("database", databases, 2)
      print_best("drop", drops, 3)
      for (key in rows) { split(key, part, SUBSEP); sums[part[1] in parent ? parent[part[1]] : part[1], part[2]] += rows[key] }
      for (key in sums) {
        split(key, part, SUBSEP); xid = part[1]
        if (sums[key] > 1 && sums[key] > most[xid] + 0) { most[xid] = amount[xid] = sums[key]; place[xid] = part[2] }
      }
      print_best("change", most, 3)
    }'
}

ask_names() { PGDATABASE=$1 "$BIN/psql" -XAtqw -c "$2"; }

# Replaces TABLESPACE/DATABASE/FILE by the names that the running server knows.
name_places() {
  while IFS= read -r line; do
    case $line in
    drop* | change*)
      name_place "${line##*"$tab"}"
      printf '%s\t%s\t%s\n' "${line%"$tab"*}" "$database" "$table" ;;
    *) printf '%s\n' "$line" ;;
    esac
  done
}

tab=$(printf '\t') size=$(read_control 'Bytes per WAL segment') timeline=$(newest_timeline "$PGDATA/pg_wal")
[ "$size" ] && [ "$timeline" ] && last=$(list_written "$PGDATA/pg_wal" | tail -n 1) && [ "$last" ] ||
  fail "quorate cannot read the WAL of this member"
[ -z "$SYSTEM" ] || [ "$SYSTEM" = "$(read_control 'Database system identifier')" ] || fail "This member has another database"
load_source
own_history=$(print_own_history) from=0
[ -z "$POSITION" ] || from=$(find_shared_end)
HISTORY=$own_history side=$(mktemp -d)
trap 'rm -rf "$side"' EXIT
trap 'exit 1' HUP INT TERM
dump_backwards | summarize | name_places
