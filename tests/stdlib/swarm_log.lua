-- Tests the finding about an unreadable Raft log, and the scripts that copy and cut the log. The scripts run in the shells of
-- this machine.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local E, swarm, test, same = H.env, H.family("swarm"), H.test, H.same
local raft_log, log_file = E.library "swarm/raft_log", E.library "swarm/log_file"

local function has(text, words) assert(tostring(text):find(words, 1, true), tostring(text) .. "\nlacks: " .. words) end

local function exceeded(length, size, offset, padding)
  return ("wal: max entry size limit exceeded, recBytes: %d, fileSize(%d) - offset(%d) - padBytes(%d) = entryLimit(%d)")
    :format(length, size, offset, padding, size - offset - padding)
end

-- ---- errors and advice

local function broken(message)
  return { answers = true, local_state = "error", control = false, members = {}, error = message, root_dir = "/srv/my docker",
           swarm_dir = "present" }
end

local function state(engines)
  return { swarm = { cluster = {}, quorum = { held = E.unobserved("no manager answers") }, leaders = {}, split = false,
                     engines = engines, managers = {}, nodes = {}, services = {} } }
end

local function find(s) return (swarm.unreadable_log.when(s, "2026-03-01T12:00:00Z") or {})[1] end
local function runbooks(found) return table.concat(E.map(found.advice.fix, "runbook"), " ") end
local torn = exceeded(24, 200, 184, 0)

test("errors of the log and of snapshots are recognized, but not errors of a join", function()
  local raft = "manager stopped: can't initialize raft node: "
  for _, message in ipairs{ torn, raft .. "WAL error cannot be repaired: unexpected EOF", "failed to decrypt WAL: x",
                            "walpb: crc mismatch", "snap: crc mismatch", raft .. "proto: illegal wireType 7",
                            "read /var/lib/docker/swarm/raft/x: input/output error" } do
    same(true, raft_log.is_unreadable(broken(message)), message)
  end
  for _, message in ipairs{ raft .. "rpc error: code = Unavailable desc = dial tcp wal-1:2377",
                            raft .. "failed to rejoin cluster",
                            "x509: certificate has expired", "blocked by a firewall", "no such snapshotter" } do
    same(false, raft_log.is_unreadable(broken(message)), message)
  end
  same(false, raft_log.is_unreadable(broken(nil)))
end)

test("an offset counts only if the numbers describe an incomplete record", function()
  same(184, raft_log.incomplete_record(torn).offset)
  same(184, raft_log.incomplete_record((torn:gsub("exceeded", 'exceeded when decoding "0-0.wal"'))).offset)
  for _, message in ipairs{ "wal: max entry size limit exceeded", exceeded(8, 200, 184, 0), exceeded(240, 200, 0, 0),
                            exceeded(24, 200, 208, 0), (torn:gsub("24", ("9"):rep(30))) } do
    same(nil, raft_log.incomplete_record(message), message)
  end
end)

test("the advice begins with the copy, and offers the cut only where it is accepted", function()
  local s = state{ m1 = broken(torn) }
  same(1, (find(s).advice.text:find("^First copy the swarm folder")))
  has(find(s).advice.text, "cp -a '/srv/my docker/swarm' '/srv/my docker/swarm.saved'")
  same("swarm/repair-log swarm/restore", runbooks(find(s)))
  same(0, #swarm.engine_error.when(s))
  s.swarm.engines.m1.swarm_dir = "unknown"
  same("swarm/restore", runbooks(find(s)))
  has(find(s).advice.text, "ssh://")
  s.swarm.engines.m1 = broken("snap: crc mismatch")
  same("swarm/restore", runbooks(find(s)))
  has(find(s).advice.text, "rename its swarm folder")
end)

test("each damaged manager is copied, and the cut names the manager that it can repair", function()
  local s = state{ m1 = broken("walpb: crc mismatch"), m2 = broken(torn), m3 = { answers = false, members = {} },
                   w = broken("x") }
  for _, words in ipairs{ "On m1, run", "On m2, run", "start m3" } do has(find(s).advice.text, words) end
  same("m2", find(s).advice.fix[1].inputs.node)
  same("If you can, repair the cause that the engine of w reports, and restart this engine", swarm.engine_error.when(s)[1].advice)
end)

test("the newest backup is the alternative", function()
  local s = state{ m1 = broken(torn) }
  s.backup_folder = { files = E.list{ { kind = "swarm", file = "/backups/a.tgz", made = 0 } } }
  same("/backups/a.tgz", find(s).advice.fix[2].inputs.file)
  s.swarm.engines.m1 = broken("snap: crc mismatch")
  same("/backups/a.tgz", find(s).fix.inputs.file)
  has(find(s).advice, "First copy")
end)

test("beside a cut, the empty machine belongs to the restore", function()
  local s = state{ m1 = broken(torn), m2 = { answers = false, members = {} } }
  s.backup_folder = { files = E.list{ { kind = "swarm", file = "/backups/a.tgz", made = 0 } } }
  same("swarm/repair-log swarm/restore", runbooks(find(s)))
  same(nil, find(s).advice.text:find("empty machine"))
  has(find(s).advice.fix[2].advice, "set up an empty machine at its address")
end)

test("a damaged manager is not the last copy while another manager is intact, locked or refuses quorate", function()
  for _, other in ipairs{ { answers = true, control = true }, { answers = true, local_state = "locked" }, { refuses = true } } do
    same(nil, find(state{ m1 = broken(torn), m2 = other }))
  end
end)

-- ---- scripts

local function shell(command)
  local p = assert(io.popen(command))
  return p:read("a"), p:close()
end
local function read(path)
  local f <close> = assert(io.open(path, "rb"))
  return f:read("a")
end
local function write(path, bytes)
  local f <close> = assert(io.open(path, "wb"))
  f:write(bytes)
end

local dir = shell("mktemp -d"):gsub("\n", "")
local live, saved = dir .. "/a root/swarm", dir .. "/a root/saved"
local older, newest = "/raft/wal-v3-encrypted/0-0.wal", "/raft/wal-v3-encrypted/1-9.wal"

local function record(length, claimed)
  local padding = -length % 8
  return string.pack("<I7B", claimed or length, padding > 0 and 0x80 | padding or 0) .. "\8\2\16" .. ("x"):rep(length - 3) ..
    ("\0"):rep(padding)
end

local intact = record(20) .. record(64)
local damaged = intact .. record(300):sub(1, 100)
local message = exceeded(300, #damaged, #intact, 4)

for _, sh in ipairs{ "sh", "busybox sh" } do
  local ctx = { log = function() end, fail = function(text) return { failed = text } end }
  function ctx.exec(c)
    local words = E.map(c.argv, function(word, i) return i == 1 and sh or "'" .. word:gsub("'", "'\\''") .. "'" end)
    local out, ok = shell((ctx.limit or "") .. table.concat(words, " ") .. " 2>&1")
    return { ok = ok == true, stdout = out, message = out }
  end
  local function copy() return swarm.copy_directory.run(ctx, { node = "m1", root = dir .. "/a root", to = saved }) end
  local function prepare(bytes)
    shell("rm -rf '" .. dir .. "/a root' && mkdir -p '" .. live .. "/raft/wal-v3-encrypted'")
    write(live .. older, intact)
    write(live .. newest, bytes)
    return copy()
  end
  local function refused(text, words)
    local before, done = read(live .. newest), log_file.cut(ctx, "m1", text, live, saved)
    same(false, done.ok)
    has(done.message, words)
    same(before, read(live .. newest))
  end

  test(sh .. ": only the cut changes the newest file, and it can be repeated", function()
    prepare(damaged)
    same(true, log_file.check(ctx, "m1", message, live).ok)
    same(damaged, read(live .. newest))
    for _ = 1, 2 do
      same(true, log_file.cut(ctx, "m1", message, live, saved).ok)
      same(intact .. intact .. damaged, read(live .. older) .. read(live .. newest) .. read(saved .. newest))
    end
  end)

  test(sh .. ": a file that does not match the error is not cut", function()
    prepare(damaged)
    refused(exceeded(300, #damaged + 8, #intact, 4), "but the error names")
    refused(exceeded(308, #damaged, #intact, 4), "is not the record")
    refused(exceeded(300, #damaged, #intact, 3), "is not the record")
    refused(exceeded(300, #damaged, #intact - 8, 4), "is not the record")
    prepare(intact)
    write(saved .. older, damaged)
    refused(message, "but the error names")
  end)

  test(sh .. ": a later record prevents the cut, but unused space does not", function()
    for _, length in ipairs{ 24, 32, 29 } do
      local unused = record(length, 1 << 30) .. ("\0"):rep(4096)
      for _, tail in ipairs{ record(length, 1 << 30) .. record(24), unused .. record(21), unused } do
        prepare(intact .. tail)
        local text = exceeded(1 << 30, #intact + #tail, #intact, -length % 8)
        same(tail == unused, log_file.check(ctx, "m1", text, live).ok)
        if tail ~= unused then refused(text, "damaged in the middle") end
      end
    end
  end)

  test(sh .. ": a log that differs from its copy is not cut", function()
    prepare(damaged)
    write(live .. newest, damaged .. "more")
    refused(message, "differs from its copy")
    write(live .. "/raft/wal-v3-encrypted/2-20.wal", damaged)
    refused(message, "new file")
    shell("rm -r '" .. saved .. "'")
    refused(message, "no readable log file")
  end)

  test(sh .. ": a copy that does not fit leaves nothing behind", function()
    ctx.limit = "trap '' XFSZ; ulimit -f 1; "
    has(prepare(("x"):rep(9000)).failed, "cp -a")
    ctx.limit = nil
    same("swarm\n", (shell("ls '" .. dir .. "/a root'")))
  end)
end

local real_exit = os.exit
function os.exit(ok) -- luacheck: ignore
  os.execute("rm -rf " .. dir)
  real_exit(ok)
end
H.run()
