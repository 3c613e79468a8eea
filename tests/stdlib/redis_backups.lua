-- The decisions of redis/backup and redis/restore. Each function has a table of cases.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local D = require "mocks.decisions"
local cases = D.cases_for("redis", { "backups", "restore" })

-- The first 80 bytes of files that Redis 6.2.6 and Valkey 9.1.0 have written.
local redis_head = "524544495330303039fa0972656469732d76657205362e322e36fa0a72656469732d62697473c040fa056374696d65c2bbfe346b" ..
  "fa08757365642d6d656dc2a84e1d00fa0e7265706c2d73747265616d"
local valkey_head = "56414c4b4559303830fa0a76616c6b65792d76657205392e312e30fa0a72656469732d62697473c040fa056374696d65c2bd" ..
  "fe346bfa08757365642d6d656dc2482f1000fa0e7265706c2d7374726561"
local function found(file) return { now = 1798635200, files = { file } } end

cases("read_backups", {
  { "Redis", "{files={{age=5 format=9 keys=7 made=1798635195 memory=1920680}}}",
    found { head = redis_head, has_end = true, keys = "7" } },
  { "Valkey, without its end", "{files={{age=3 damage=is damaged, because its end is missing format=80 made=1798635197 " ..
    "memory=1060680}}}", found { head = valkey_head } },
  { "more than 2 GiB of memory are a text", "{files={{format=11 memory=5000000000}}}",
    found { head = "524544495330303131fa08757365642d6d656d0a35303030303030303030fa", has_end = true } },
  { "another kind of file", "{files={{damage=is not an RDB file of Redis. If it is compressed, unpack it}}}", found {} },
  { "a path of a member", "{files={{damage=is missing on the machine where you run quorate, or you may not read it. If it is " ..
    "on a member, copy it here}}}", found { is_unreadable = true } },
  { "a folder without permission", "{files={} problem=You have no permission to read /b}", { files = {}, denied = "/b" } },
  { "no answer", "{files={} problem=quorate could not read the folder with the backups}", nil },
})
cases("judge_backups", {
  { "keys", "{files={{file=a format=9 keys=7}} restores={evidence=The backup a has 7 keys runbook=redis/restore}}",
    found { file = "a", head = redis_head:sub(1, 18), has_end = true, keys = "7" } },
  { "a start after the backup", "{files={{age=5 file=a format=9 keys=7 made=1798635195 memory=1920680}} newest_age=5 " ..
    "restores={age=5 " ..
    "evidence=The backup a has 7 keys has_restarted=true runbook=redis/restore}}",
    { now = 1798635200, uptime = "4", files = { { file = "a", head = redis_head, has_end = true, keys = "7" } } } },
  { "no backup", "{files={} missing=Run redis/backup each day from cron.}", found(nil) },
})
local function of_format(format) return { file = "a", format = format } end
cases("explain_unusable", {
  { "an older format", "nil", of_format(9), "Redis 7.0.15" }, { "an unknown server", "nil", of_format(99), nil },
  { "a future Redis", "nil", of_format(15), "Redis 9.0.0" }, { "Valkey's own format", "nil", of_format(80), "Valkey 9.1.0" },
  { "Redis 7.4 for Valkey", "a has the format 12, which Valkey 9.1.0 cannot load. Install the newer Redis that has written it",
    of_format(12), "Valkey 9.1.0" },
  { "Valkey 9 for Redis", "a has the format 80, which Redis 8.8.0 cannot load. Install the Valkey that has written it",
    of_format(80), "Redis 8.8.0" },
  { "no keys", "a has no keys", { file = "a", keys = 0 }, nil },
})
local three = { { file = "c", format = 9 }, { file = "b", format = 9 }, { file = "a", format = 9 } }
cases("other_backup", {
  { "an earlier one comes first", "{file=a format=9}", three, three[2] }, { "the oldest", "{file=c format=9}", three, three[3] },
  { "only a damaged one", "{}", { { file = "b", damage = "is damaged" } }, { file = "x" } },
})
cases("fuller_backup", {
  { "half of the keys", "nil", { { keys = 10 } }, 5 }, { "fewer", "{keys=10}", { { keys = 1 }, { keys = 10 } }, 4 },
  { "an unknown number", "nil", { { keys = 10 } }, nil },
})
cases("describe_age", { { "hours", " (2 h old)", { age = 7200 } }, { "days", " (4 days old)", { age = 350000 } },
                        { "unknown", "", {} } })
cases("describe_restore_loss", {
  { "a known backup", "all writes since 2026-12-30 12:53:15 UTC (backup: 7 keys)", { made = 1798635195, keys = 7 } },
  { "January", "all writes since 2027-01-01 00:00:00 UTC", { made = 1798761600 } },
  { "no time", "all writes since the backup", {} },
})

local base = { kind = "primary", has_history = true, members = {
  r1 = { role = "leading", position = 500, history = "a",
         value = { keys = 9, free = 9 << 20, spare_bytes = 1 << 20 } },
  r2 = { role = "following", position = 500, history = "a", value = { keys = 9 } },
} }
local function cluster(changes, backups)
  local c = D.cluster(base, changes)
  c.state = { backups = { r1 = { ok = true, value = backups or { files = {} } } } }
  return c
end
local empty = { ["r1.position"] = 0, ["r1.value.keys"] = 0, ["r2.position"] = 0, ["r2.value.keys"] = 0 }
local stopped = { role = "down", value = { starts_as = "primary", file_bytes = 900, free = 9 << 20 } }
local gone, full = { role = "down", unreachable = true }, { files = { { keys = 9, age = 60 } } }
local damaged = { r1 = { ok = true, value = { damaged = "/data/dump.rdb" } } }

cases("first_reachable", { { "the primary", "{r1}", cluster() }, { "no machine", "{}", cluster { r1 = gone, r2 = gone } } })
cases("find_backup_problem", {
  { "a site without backups", "nil", cluster(), "r1" }, { "a recent one", "nil", cluster(nil, full), "r1" },
  { "an old one", "the newest backup is 8 days old", cluster(nil, { files = { { age = 700000 } } }), "r1" },
})
cases("backup_for_empty", {
  { "all are empty", "{age=60 keys=9}", cluster(empty, full), "r1" }, { "no backup", "nil", cluster(empty), "r1" },
  { "a replica has keys", "nil", cluster({ ["r1.value.keys"] = 0 }, full), "r1" },
})
local few = { ["r1.value.keys"] = 2 }
cases("find_keys_in_backup", {
  { "an empty primary", "{age=60 keys=9}", cluster(empty, full), "r1" }, { "keys have expired", "nil", cluster(few, full), "r1" },
  { "new keys after a restart", "{age=60 keys=9}",
    cluster(few, { files = full.files, restores = { has_restarted = true } }), "r1" },
})
cases("reachable_members", { { "the primary is last", "{r2 r1}", cluster() }, { "a lost one", "{r2}", cluster { r1 = gone } } })
cases("member_to_restore", {
  { "the last primary", "r1", cluster { r1 = stopped } }, { "its machine is lost", "r2", cluster { r1 = gone } },
})
cases("side_of", {
  { "an answer", "{damaged=/data/dump.rdb}", damaged, "r1" },
  { "no answer", "{obstacle=quorate could not read its memory and its files. Try again.}", {}, "r1" },
})
cases("better_sources", {
  { "a working primary", "{}", cluster(), {}, {} }, { "a stopped server", "{r1}", cluster { r1 = stopped, r2 = gone }, {}, {} },
  { "its file is damaged", "{}", cluster { r1 = stopped, r2 = gone }, damaged, {} },
  { "a replica has the keys", "{r2}", cluster { r1 = stopped, ["r2.role"] = "alone" }, damaged, {} },
  { "it is discarded", "{}", cluster { r1 = stopped, ["r2.role"] = "alone" }, damaged, { "r2" } },
  { "an empty primary", "{r2}", cluster { ["r1.position"] = 0, ["r2.role"] = "alone" }, {}, {} },
})
cases("describe_sources", {
  { "a replica", "r2 has data, which can be newer than the backup. To keep it, run diagnose. " ..
    "To give it up, add --discard r1,r2.", cluster { r1 = stopped }, { "r2" } },
})
cases("explain_lack_of_room", {
  { "a stopped server", "nil", cluster { r1 = stopped }, "r1", 5 << 20 },
  { "a running server", "The data folder of r1 has room for 1 MiB beside the running server, but this run needs 6 MiB. " ..
    "Free space there, for example old copies before-RUN.", cluster(), "r1", 5 << 20 },
})
cases("bytes_to_restore", {
  { "a log", "10", { bytes = 5 }, { has_log = true } }, { "a last snapshot", "8", { bytes = 5 }, { snapshot_bytes = 3 } },
})
cases("explain_lack_of_memory", {
  { "a stopped server", "nil", cluster { r1 = stopped }, "r1", { memory = 9 }, { spare_memory = 1 } },
  { "enough", "nil", cluster(), "r1", { memory = 9 }, { spare_memory = 9 } },
})
cases("find_restore_obstacle", {
  { "a replica's disk does not block", "nil", cluster { ["r2.value.problems"] = { disk = "Full." } }, "r1" },
  { "its unit does", "Outside.", cluster { ["r2.value.problems"] = { unit = "Outside." } }, "r1" },
})

H.test("repair offers the restore only if an empty primary has started after the backup", function()
  local finding = assert(loadfile(H.root .. "/stdlib/clusters/lost_data.lua", "t", H.env))("db").lost_data
  local function offer(changes, has_restarted)
    local restores = { runbook = "redis/restore", has_restarted = has_restarted }
    local found_faults = finding.when { db = cluster(changes, { restores = restores }) }
    return found_faults and found_faults[1].fix[1].runbook
  end
  H.same("redis/restore", offer(empty, true))
  H.same(nil, offer(empty, false), "a client has deleted the keys")
  H.same(nil, offer({ ["r1.position"] = 0 }, true), "a replica has keys")
end)

H.run()
