# shellcheck shell=sh
# Reads a database or a snapshot of etcd without its tools, and without a lock. It needs only POSIX.
# The format is that of https://github.com/etcd-io/bbolt/tree/v1.3.11 (page.go, db.go, bucket.go).

# read_revision FILE: prints the revision, or 0. Fails for any other kind of file, and for a file that
# changes. A compaction can delete the newest key, so its revision counts too, as it does for etcd.
read_revision() { set -- "$(read_database "$1")"; [ -n "$1" ] && echo "${1% *}"; }

# read_index FILE: likewise for the last entry of the Raft log that the database has applied.
read_index() { set -- "$(read_database "$1")"; [ -n "$1" ] && echo "${1#* }"; }

# read_database FILE: prints both numbers.
read_database() {
  FILE=$1 awk '
    # Each read starts two programs, so it takes a whole block, and keeps it.
    function open_block(start,   command, line) {
      if (!(start in blocks)) {
        command = sprintf("od -An -v -tu1 -j %.0f -N %d \"$FILE\" 2>/dev/null", start, block_size)
        while ((command | getline line) > 0) blocks[start] = blocks[start] " " line
        close(command)
      }
      first = start; last = start + split(blocks[start], block, " ") - 1
    }
    function load(offset, count,   i) {
      for (i = 0; i < count; i++) {
        if (offset + i < first || offset + i > last) open_block(int((offset + i) / block_size) * block_size)
        if (offset + i > last) exit 1
        byte[i] = block[offset + i - first + 1]
      }
    }
    function number(at, count,   sum) { while (count--) sum = sum * 256 + byte[at + count]; return sum }
    function big_number(   i, sum) { for (i = 0; i < 8; i++) sum = sum * 256 + byte[i]; return sum }
    # Returns the offset of the value of this key in a leaf, or 0. It compares only the length and one letter.
    function find(page, letters, letter,   n, at, place) {
      load(page, 16)
      if (byte[8] != 2) exit 1
      load(page, 16 + 16 * (n = number(10, 2)))
      for (at = 16; at <= 16 * n; at += 16) if (number(at + 8, 4) == letters) place[page + at + number(at + 4, 4)]
      for (at in place) { load(at, 1); if (byte[0] == letter) return at + letters }
      return 0
    }
    # A small bucket has its page behind its header.
    function open_bucket(at) { load(at, 8); return number(0, 8) ? number(0, 8) * size : at + 16 }
    BEGIN {
      CONVFMT = "%.0f"; block_size = 8192; last = -1
      load(0, 80); size = number(24, 4); root = number(32, 8); change = number(64, 8)
      if (number(16, 4) != 3977042669) exit 1
      load(size, 80)
      if (number(64, 8) > change) { root = number(32, 8); change = number(64, 8) }
      # The buckets "meta" and "key", and the keys "finishedCompactRev" and "consistent_index".
      if (at = find(root * size, 4, 109)) {
        meta = open_bucket(at)
        if (at = find(meta, 18, 102)) { load(at, 8); compacted = big_number() }
        if (at = find(meta, 16, 99)) { load(at, 8); applied = big_number() }
      }
      if (at = find(root * size, 3, 107)) for (page = open_bucket(at); ; page = number(8, 8) * size) {
        load(page, 16); kind = byte[8]; at = page + 16 * number(10, 2)
        if (kind != 1 && kind != 2 || ++depth > 20) exit 1
        if (at == page) break
        load(at, 16)
        if (kind == 2) { load(at + number(4, 4), 8); revision = big_number(); break }
      }
      # A server that writes can have reused the pages meanwhile.
      split("", blocks); last = -1
      for (at = 0; at < 2; at++) { load(at * size, 80); if (number(64, 8) > change) exit 1 }
      if (compacted > revision) revision = compacted
      printf "%.0f %.0f\n", revision, applied
    }'
}
