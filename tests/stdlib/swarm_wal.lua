-- Tests the parser of the Raft log with random and damaged logs, and the edit of its files. SEED=N chooses other logs.
-- tests/lab/swarm/last-change.bats has the logs of real engines.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local E, test, same = H.env, H.test, H.same
local wal, last_changes = E.library "swarm/wal", E.library "swarm/last_changes"
local seed, random = tonumber(os.getenv("SEED") or "") or 1, math.random

local function crc32c(text, crc)
  crc = ~(crc or 0) & 0xffffffff
  for i = 1, #text do
    crc = crc ~ text:byte(i)
    for _ = 1, 8 do crc = crc >> 1 ~ 0x82f63b78 * (crc & 1) end
  end
  return ~crc & 0xffffffff
end

local function varint(n)
  local bytes = {}
  repeat bytes[#bytes + 1], n = n & 127 | (n >> 7 ~= 0 and 128 or 0), n >> 7 until n == 0
  return string.char(table.unpack(bytes))
end

local vote = 0xfedcba9876543210 -- IDs of members use all 64 bits

local function new_file(crc)
  local f = { bytes = "", crc = crc or 0, ends = {} }
  function f.record(kind, data)
    f.crc = crc32c(data, f.crc)
    local record = "\8" .. varint(kind) .. "\16" .. varint(f.crc) .. (data ~= "" and "\26" .. varint(#data) .. data or "")
    local padding = -#record % 8
    f.bytes = f.bytes .. string.pack("<I7B", #record, padding > 0 and 128 + padding or 0) .. record .. ("\0"):rep(padding)
    f.ends[#f.bytes] = true
    return f
  end
  function f.entry(term, index, kind)
    local data = ("x"):rep(random(1, 150))
    return f.record(2, "\8" .. varint(kind or 0) .. "\16" .. varint(term) .. "\24" .. varint(index) ..
      "\34" .. varint(#data) .. data)
  end
  function f.state(term, commit) return f.record(3, "\8" .. varint(term) .. "\16" .. varint(vote) .. "\24" .. varint(commit)) end
  function f.snapshot(term, index) return f.record(5, "\8" .. varint(index) .. "\16" .. varint(term)) end
  return f.record(4, "").record(1, "member")
end

local function parse(bytes, block)
  local log, at = wal.new_log(), 1
  block = block or #bytes
  local why = wal.read_file(log, function()
    at = at + block
    return bytes:sub(at - block, at - 1)
  end, crc32c)
  return not why and log or nil, why
end

-- A history with new leaders that replace uncommitted entries. → the file, the kinds of its entries, its term and its commit
local function random_history()
  local f, kinds, term, commit = new_file().snapshot(0, 0).state(1, 0), {}, 1, 0
  for _ = 1, random(12) do
    if random(4) == 1 then
      term = term + random(200)
      for i = #kinds, random(commit, #kinds) + 1, -1 do kinds[i] = nil end
    end
    for _ = 1, random(3) do
      kinds[#kinds + 1] = random(6) == 1 and 1 or 0
      f.entry(term, #kinds, kinds[#kinds])
    end
    commit = random(commit, #kinds)
    f.state(term, commit)
  end
  return f, kinds, term, commit
end

test("the new record commits all entries before the first change of the members (SEED=" .. seed .. ")", function()
  math.randomseed(seed)
  same(0xe3069283, crc32c("123456789"))
  for _ = 1, 200 do
    local f, kinds, term, commit = random_history()
    local log, last = assert(parse(f.bytes .. ("\0"):rep(random(0, 40)), random(300))), commit
    while kinds[last + 1] == 0 do last = last + 1 end
    local kept, dropped = wal.count_uncommitted(log)
    same(last - commit, kept)
    same(#kinds - last, dropped)
    same(#f.bytes, log.size)
    if kept > 0 then same(f.bytes .. wal.commit_frame(log, kept, crc32c), f.state(term, last).bytes) end
  end
end)

test("a damaged log is refused, unless the damage changes nothing (SEED=" .. seed .. ")", function()
  math.randomseed(seed)
  local refused = 0
  for _ = 1, 60 do
    local f = random_history()
    local intact = parse(f.bytes)
    for _ = 1, 25 do
      local at, noise = random(#f.bytes), string.pack("<jj", random(0), random(0))
      local patch = ({ string.char(f.bytes:byte(at) ~ 1 << random(0, 7)), noise, ("\0"):rep(16), ("\255"):rep(12) })[random(4)]
      local log = parse(f.bytes:sub(1, at - 1) .. patch .. f.bytes:sub(at + #patch))
      if log then -- the checksum covers neither the padding nor the type
        same(intact.checksum, log.checksum)
        same(intact.size, log.size)
        local kept = wal.count_uncommitted(log)
        if kept then same(intact.commit + wal.count_uncommitted(intact), log.commit + kept) end
      else
        refused = refused + 1
      end
      if not f.ends[at] then same(nil, (parse(f.bytes:sub(1, at))), "a file that ends at " .. at) end
    end
  end
  assert(refused > 1400, refused)
  same(nil, (parse("")))
end)

test("entries after a gap, and entries that a snapshot has replaced, are not committed", function()
  local function kept(f) return (wal.count_uncommitted(parse(f.bytes))) end
  same(nil, kept(new_file().state(2, 5).entry(2, 7)))
  same(nil, kept(new_file().state(2, 5).entry(2, 6).snapshot(3, 9)))
  same(0, kept(new_file().state(2, 5).entry(2, 6).entry(2, 7).snapshot(3, 6).state(3, 6)))
  same(1, kept(new_file().state(2, 5).entry(2, 6).entry(2, 7).state(2, 6).snapshot(2, 6)))
end)

-- ---- files

local function shell(command)
  local p = assert(io.popen(command))
  return p:read("a"), p:close()
end
local function quoted(word) return "'" .. word:gsub("'", "'\\''") .. "'" end

for _, sh in ipairs{ "sh", "busybox sh" } do
  test(sh .. ": the edit reads earlier files, and is put back only while the engine has the original open", function()
    local dir = shell("mktemp -d"):gsub("\n", "")
    local _ <close> = setmetatable({}, { __close = function() shell("rm -rf " .. quoted(dir)) end })
    local root, ctx = dir .. "/a root", { crc32c = crc32c, fail = error, limit = "" }
    function ctx.exec(c)
      local words = E.map(c.argv, function(word) return word == "sh" and sh or quoted(word) end)
      local out, ok = shell("exec 2>/dev/null; " .. ctx.limit .. table.concat(words, " "))
      return { ok = ok == true, stdout = out, message = "failed" }
    end
    function ctx.list(_, path)
      local names = E.list{}
      for name in shell("ls " .. quoted(path)):gmatch("[^\n]+") do names[#names + 1] = name end
      return names
    end
    local folder = root .. "/swarm/raft/wal-v3-encrypted/"
    local first = new_file().entry(1, 1).entry(1, 2).state(1, 1)
    local second = new_file(first.crc).state(1, 1).entry(1, 3)
    shell("mkdir -p " .. quoted(folder))
    io.open(folder .. "0-0.wal", "wb"):write(first.bytes):close()
    local engine = io.open(folder .. "1-3.wal", "wb"):write(second.bytes, ("\0"):rep(4096))
    engine:flush()
    local function read() return assert(last_changes.read(ctx, "m1", root)) end
    local found = read()
    local function edit()
      same(nil, last_changes.prepare(ctx, "m1", root, found))
      same(2, read().kept)
      for _ = 1, 2 do same(nil, last_changes.replace(ctx, "m1", root, found)) end
      same(3, read().log.commit)
      same(#second.bytes + 4096, #shell("cat " .. quoted(folder .. "1-3.wal")))
    end
    ctx.limit = "ulimit -f 0; "
    assert(last_changes.prepare(ctx, "m1", root, found), "a full disk is an error")
    ctx.limit = ""
    edit()
    same(true, last_changes.put_back(ctx, "m1", root))
    edit()
    engine:close()
    same(false, last_changes.put_back(ctx, "m1", root))
    last_changes.clean(ctx, "m1", root)
    same(3, read().log.commit)
    same(1, #ctx.list("m1", root .. "/swarm/raft"))
  end)
end

H.run()
