# shellcheck shell=sh disable=SC2154
# Lists the data of the side server. Each line is "KEY VALUE EXPIRY": two digests, and the time of the expiry in seconds or 0.

# Runs in the side server, with the arguments CURSOR and HAS_EXPIRING_FIELDS. It returns the next cursor, the command that reads
# the values, and a line "KEY MORE EXPIRY" for each key. MORE has what DEBUG DIGEST-VALUE omits (xorObjectDigest in Redis's
# src/debug.c): the consumer groups of a stream, the expiry times of a hash's fields, and the values of some modules, such as
# JSON. The last 10 bytes of a DUMP have the version of the server.
scan_script='
local function describe_groups(key)
  local parts = {}
  for _, group in ipairs(redis.call("xinfo", "groups", key)) do
    local from, pending = "-", ""
    repeat
      local entries = redis.call("xpending", key, group[2], from, "+", 1000)
      for _, entry in ipairs(entries) do
        pending, from = redis.sha1hex(pending .. entry[1] .. " " .. entry[2]), "(" .. entry[1]
      end
    until #entries < 1000
    parts[#parts + 1] = group[2] .. " " .. group[8] .. " " .. pending
  end
  return table.concat(parts, "\n") .. redis.call("xinfo", "stream", key)[8]
end

local function describe_fields(key)
  local parts = {}
  for _, name in ipairs(redis.call("hkeys", key)) do
    local expiry = redis.call("hexpiretime", key, "fields", 1, name)[1]
    if expiry > 0 then parts[#parts + 1] = redis.sha1hex(name) .. string.format("%.0f", expiry) end
  end
  table.sort(parts)
  return table.concat(parts)
end

local is_core = { string = true, list = true, set = true, zset = true, hash = true, stream = true, none = true,
                  vectorset = true } -- it has a digest, and its DUMP has a random graph (seen on Redis 8.8)
local has_times = type(redis.pcall("pexpiretime", "")) == "number" -- since Redis 7

local function read_expiry(key)
  local left = redis.call("pttl", key)
  if left < 0 then return left == -1 and 0 or 1 end
  if has_times then return redis.call("pexpiretime", key) / 1000 end
  local now = redis.call("time")
  return now[1] + (now[2] / 1000 + left) / 1000
end

local function escape(byte) return string.format("\\x%02x", string.byte(byte)) end

local found, words, lines = redis.call("scan", ARGV[1], "count", 20000), {}, {}
for i, key in ipairs(found[2]) do
  local kind, more = redis.call("type", key).ok, ""
  if kind == "stream" then more = describe_groups(key) end
  if kind == "hash" and ARGV[2] ~= "" then more = describe_fields(key) end
  if not is_core[kind] then more = string.sub(redis.call("dump", key) or "", 1, -11) end
  words[i] = "\"" .. string.gsub(key, "[^%w:/_.-]", escape) .. "\""
  lines[i] = string.format("%.16s %.8s %.0f", redis.sha1hex(ARGV[3] .. " " .. key), more == "" and "-" or redis.sha1hex(more),
                           read_expiry(key))
end
return { found[1], "debug digest-value " .. table.concat(words, " "), table.concat(lines, "\n") }'

# list_database NUMBER
list_database() {
  cursor=0 has_expiring_fields=$(printf '%s\n' "$info" | grep -E "^db$1:.*(subexpiry|volatile_items)=[1-9]") || true
  while :; do
    side_seconds=3600 ask_side -n "$1" eval "$scan_script" 0 "$cursor" "$has_expiring_fields" "$1" >scanned
    read -r cursor <scanned
    case $cursor in '' | *[!0-9]*) report_obstacle "The side server does not list its keys: ${cursor%%script*}" ;; esac
    sed '1,2d; /^$/d' scanned >described
    if [ -s described ]; then
      sed -n 2p scanned >question
      (unset REDISCLI_AUTH VALKEYCLI_AUTH; timeout 3600 "$client" -s side.sock -n "$1" <question >digests)
      awk '(getline value <"digests") < 1 || length(value) != 40 { exit 1 }
        { print $1, substr(value, 1, 12) ($2 == "-" ? "" : $2), $3 }' described ||
        report_obstacle "The side server gives no digests of its values, or $data is full."
    fi
    [ "$cursor" != 0 ] || return 0
  done
}

# The libraries of Redis 7 are replicated, too. Together, they count as one key.
list_functions() {
  ask_side function list withcode >functions
  ! grep -qx library_name functions || echo "0000000000000000 $(sort functions | sha256sum | cut -c 1-12) 0"
}

# list_keys FILE: ends the side server, whose memory `sort` can then use.
list_keys() {
  for database in $(printf '%s\n' "$info" | sed -n 's/^db\([0-9]*\):.*/\1/p'); do list_database "$database"; done >unsorted
  list_functions >>unsorted
  stop_side "$SIDE"
  wait "$side_pid" 2>/dev/null || true
  sort -u -T . -o "$1" unsorted || report_obstacle "$data has no room for the list of the keys. Free space there."
  rm unsorted
  count_keys
  [ "$(grep -c ' 0$' "$1")" -ge "$lasting_keys" ] || report_obstacle "The side server has not listed all its $keys keys."
}
