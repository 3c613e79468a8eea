-- Checks and cuts the newest file of a manager's Raft log.
--
-- A record begins at a multiple of 8 bytes, with a header of 8 bytes: the length in 7 bytes, little-endian, and then 0, or 0x80
-- plus the length of the padding. The record's own first bytes are 08 TYPE 10, and the rest is encrypted. The names of the files
-- have a fixed width, so the last name belongs to the newest file. Sources: see lib/raft_log.lua; seen on Docker Engine 26.1.5.

local raft_log = library "swarm/raft_log"
local lib = {}

-- Arguments: FOLDER FILE_SIZE OFFSET LENGTH_AS_HEX PADDING [LIVE_FOLDER]
-- Checks the log in the swarm folder FOLDER, and prints the name of its newest file. With LIVE_FOLDER, FOLDER is a copy, and the
-- script cuts the file in LIVE_FOLDER. The cut needs no disk space, and it is safe to run the script again.
local cut_script = [[
size=$2 offset=$3 length=$4 padding=$5 live=${6-}
fail() { echo "$*" >&2; exit 1; }
newest() {
  for file in "$1"/raft/wal-v3-encrypted/*.wal; do :; done
  [ -f "$file" ] || fail "found no readable log file in $1/raft/wal-v3-encrypted"
}
size_of() { echo $(($(wc -c <"$1"))); }
flush() { sync -f "$1" 2>/dev/null || sync; }

newest "$1"
checked=$file
[ "$(size_of "$file")" = "$size" ] || fail "the newest file $file has $(size_of "$file") bytes, but the error names $size"
header=$(od -An -v -tx1 -j "$offset" -N 8 "$file" | tr -d ' \n')
last=0x${header#"$length"}
[ ${#last} = 4 ] && [ $((last >= 128 ? last & 7 : 0)) = "$padding" ] ||
  fail "the record at offset $offset of $file is not the record that the error names"

# A damaged header in the middle of the file causes the same error. od abbreviates repeated lines, such as unused space, to "*".
following=$({ od -An -tx1 -j "$offset" "$file" && echo end; } | awk '
  function word(w) { if (before ~ /000000(00|8[1-7])$/ && w ~ /^080[1-5]10/ && words > 1) found++; before = w; words++ }
  $1 == "end" { print found + 0 }
  NF > 1 { word($1 $2 $3 $4 $5 $6 $7 $8); if (NF > 8) word($9 $10 $11 $12 $13 $14 $15 $16) }')
[ -n "$following" ] || fail "could not read $file to its end"
[ "$following" = 0 ] || fail "$file is damaged in the middle. A cut at offset $offset would lose later records ($following found)"

if [ -n "$live" ]; then
  newest "$live"
  [ "${file##*/}" = "${checked##*/}" ] || fail "the log has a new file since it was copied: $file"
  if [ "$(size_of "$file")" != "$offset" ]; then
    cmp -s "$file" "$checked" || fail "$file differs from its copy $checked"
    flush "$checked" && dd if=/dev/null of="$file" bs=1 seek="$offset" || exit 1
  fi
  flush "$file" || exit 1
fi
echo "$file"
]]

local function run_script(ctx, node, message, folder, live)
  local record, length = raft_log.incomplete_record(message), ""
  if not record then return { ok = false, message = "the error of the engine names no incomplete record" } end
  for byte = 0, 6 do length = length .. string.format("%02x", record.length >> 8 * byte & 255) end
  local argv = list{ "sh", "-c", cut_script, "quorate", folder, tostring(record.file_size), tostring(record.offset), length,
                     tostring(record.padding), live }
  return ctx.exec{ argv = argv, on = node, timeout = 180, reads = live == nil }
end

-- Whether the log in the swarm folder `folder` ends with the record that the error `message` names. → the result of ctx.exec
function lib.check(ctx, node, message, folder) return run_script(ctx, node, message, folder) end

-- Cuts off this record, if `saved` is a copy of `folder` that passes the check. → the result of ctx.exec
function lib.cut(ctx, node, message, folder, saved) return run_script(ctx, node, message, saved, folder) end

return lib
