# shellcheck shell=sh disable=SC2154
# Finds the last records of the Raft log, without a transfer of the log. stdlib/common/lib/wal.lua describes its format.

# print_tail FILE BYTES: prints the bytes before the zeros at the end of the file, in hexadecimal, 8 on each line.
# A value can have zeros too, so each test covers the whole rest.
print_tail() {
  low=0 high=$(stat -c %s "$1")
  while [ $((high - low)) -gt 16384 ]; do
    middle=$((((low + high) >> 4) << 3))
    if cmp -s -n $((high - middle)) -i "$middle:0" "$1" /dev/zero; then high=$middle; else low=$middle; fi
  done
  low=$((low > $2 ? low - $2 : 0))
  od -An -v -tx1 -w8 -j "$low" -N $((high + 40 - low)) "$1" | tr -d ' '
}

# Reads such lines, and prints the first bytes of the last entry and of the last state as JSON. Fails without an entry.
print_heads() {
  awk '/^080[23]10/ && before ~ /000000(00|8[1-7])$/ && before !~ /^00000000/ {
      type = substr($0, 4, 1); head[type] = ""; left = 5
    }
    left-- > 0 { head[type] = head[type] $0 }
    { before = $0 }
    END { if (head[2] == "") exit 1; printf "{\"entry\": \"%s\", \"state\": \"%s\"}\n", head[2], head[3] }'
}

# The last entry can be large, or lie before many elections or in the file before the newest one.
print_log_end() {
  command -v cmp >/dev/null || return
  set -- "$wal"/*.wal
  [ $# -le 2 ] || shift $(($# - 2))
  print_tail "${2:-$1}" 16384 | print_heads || print_tail "${2:-$1}" 262144 | print_heads ||
    for file; do print_tail "$file" 4194304; done | print_heads
}
