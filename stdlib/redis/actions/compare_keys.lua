local chunk_bytes = 2 << 20 -- ctx.exec returns at most 4 MiB
local tolerated_seconds = 2 -- Redis 6.2 sends its replicas the time that is left, and not the time of the expiry

-- Returns a function that gives the key, the value and the expiry of each line of a list by scripts/list-keys.sh, and then nil.
local function read_list(ctx, side, now)
  local offset, next_line, is_read = 0, function() end, false
  local function read_chunk()
    local argv = list{ "sh", "-c", 'exec <"$1"; tail -c "+$2" | head -c "$3"', "sh", side.file, offset + 1, chunk_bytes }
    local got = ctx.exec{ argv = map(argv, tostring), on = side.node, become = true, reads = true }
    if not got.ok then ctx.fail("quorate cannot read the list of the keys on " .. side.node .. ": " .. tostring(got.message)) end
    local whole = string.match(got.stdout, "^.*\n") or ""
    offset, is_read, next_line = offset + #whole, #got.stdout < chunk_bytes, string.gmatch(whole, "(%x+) (%x+) (%d+)\n")
  end
  return function()
    while true do
      local key, value, expiry = next_line()
      expiry = tonumber(expiry or 0)
      if key and (expiry == 0 or expiry > now) then return key, value, expiry end
      if not key and is_read then return nil end
      if not key then read_chunk() end
    end
  end
end

-- A key that has expired during the comparison can be in only one list, so it counts in none.
local function count_differences(ctx, files, replica)
  local now, counts = math.max(files.time, replica.time) + tolerated_seconds, { only_files = 0, only_replica = 0, differ = 0 }
  local next_own, next_other = read_list(ctx, files, now), read_list(ctx, replica, now)
  local key, value, expiry = next_own()
  local other_key, other_value, other_expiry = next_other()
  while key or other_key do
    local is_own, is_other = key and (not other_key or key <= other_key), other_key and (not key or other_key <= key)
    local kind = not is_other and "only_files" or not is_own and "only_replica" or
      (value ~= other_value or math.abs(expiry - other_expiry) > tolerated_seconds) and "differ"
    if kind then counts[kind] = counts[kind] + 1 end
    if is_own then key, value, expiry = next_own() end
    if is_other then other_key, other_value, other_expiry = next_other() end
  end
  return counts
end

return action {
  summary = "Count the keys in which the files of a stopped primary differ from its replicas",
  describe = "count the keys that differ",
  inputs = { node = { type = "node", required = true, description = "the primary" },
             files = { type = "map", description = "the answer of scripts/list-keys.sh there" },
             replicas = { type = "list", required = true, description = "the `items` of that step on the replicas" } },
  outputs = { differences = { type = "map", description = "{ only_files, only_replica, differ } of each one that differs" } },
  on_unknown = "again",
  effect = function() return { differences = {} } end,
  run = function(ctx, with)
    local files, differences = { node = with.node, file = with.files.file, time = with.files.time }, {}
    for _, replica in ipairs(with.replicas) do
      local name, answer = replica.item, replica.outputs.value
      local counts = count_differences(ctx, files, { node = name, file = answer.file, time = answer.time })
      differences[name] = any(counts, function(number) return number > 0 end) and counts or nil
    end
    return { differences = differences }
  end,
}
