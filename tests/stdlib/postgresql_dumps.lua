-- The choice among the dumps in a folder, and the judgement of their load.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local E, test, same, list = H.env, H.test, H.same, H.env.list
local postgresql = H.family("postgresql")
local names, dumps, loaded = E.library "postgresql/dump_names", E.library "postgresql/dumps", E.library "postgresql/loaded"

local function has(text, part) assert(text and text:find(part, 1, true), tostring(text) .. " lacks " .. part) end

local day, now = 86400, 1799150400 -- 2027-01-05 12:00 UTC

-- o: kind, days since its last change, bytes, database, created, zone, tables
local function file(path, o)
  o = o or {}
  return table.concat({ "dump", path, math.floor(now - (o.days or 0.4) * day), o.zone or "+0000", o.bytes or 1000,
                        o.kind or "plain", o.database or "", o.created or "",
                        o.tables == true and "yes" or o.tables or "" }, "\t")
end

local function read(...)
  return postgresql.parse_backups(table.concat({ "now\t" .. now, "tool\tdumps", "dump_folder\t/d", ... }, "\n"))
end

-- → the loads as "DATABASE=PATH", or the refusal; and the plan. o: purpose, before, backup, databases, checked
local function choose(o, ...)
  local plan = { purpose = o.purpose or "restore", target = postgresql.parse_target(o.before) }
  local env, refusal = dumps.fill_plan(plan, read(...), { restore_database = o.checked }, o, list(o.databases or {}))
  return refusal or (env.LOADS:gsub("%a+\t([^\t]*)\t(%a+)\t", function(name, order)
    return name .. (order == "fills" and "?" or "=")
  end):gsub("\n", " ")), plan
end

test("the paths of the usual tools give their series and their database", function()
  for path, wanted in pairs {
    ["daily/shop/shop_2027-01-05_02h00m.Tuesday.sql.gz"] = "daily/shop/shop_*.*.sql.gz shop",
    ["weekly/shop/shop_week.01.2027-01-02_02h00m.sql.gz"] = "weekly/shop/shop_*.*.sql.gz shop",
    ["2027-01-05T020000Z.dump/shop.dump"] = "*.dump/shop.dump shop",
    ["shop2_2027-01-05T02:00:00+01:00.sql"] = "shop2_*.sql shop2",
    ["weekly/shop-202701.sql.gz"] = "weekly/shop-*.sql.gz shop", ["shop/1799112000.sql"] = "shop/*.sql shop",
    ["2027/01/05/example.com.sql.zst"] = "*/example.com.sql.zst example.com", ["shop.sql.2.gz"] = "shop.sql.*.gz shop",
    ["backup_app_db_05-01-2027_02_00_00.sql"] = "backup_app_db_*.sql app_db", ["shop-Mon.sql"] = "shop-*.sql shop",
    ["postgres-20270105020000.sql"] = "postgres-*.sql postgres", ["sales_2024.sql"] = "sales_2024.sql sales_2024",
    ["shop.pg"] = "shop.pg shop", ["shop.sql.gz.in_progress"] = "shop.sql.gz.in_progress shop",
    ["shop_270105.sql"] = "shop_*.sql shop", ["shop_05.01.27-0200.sql"] = "shop_*.sql shop",
    ["shop-05-Jan-2027.sql"] = "shop-*.sql shop", ["a-05-Jan-27.sql"] = "a-*.sql a",
    ["shop_100101.sql"] = "shop_100101.sql shop_100101",
    ["tenant_100224_2027-01-05.sql"] = "tenant_100224_*.sql tenant_100224", ["shop_20270105_201012.sql"] = "shop_*.sql shop",
    ["odoo_20240315_2027-01-05.sql"] = "odoo_20240315_*.sql odoo_20240315", ["t_100234.sql"] = "t_100234.sql t_100234",
  } do
    local series = names.read_path(path, now)
    same(wanted, series .. " " .. names.name_database(path, series, list{}))
  end
end)

test("the databases of the server and restore_database name a file, but not one of a similar database", function()
  same("shop=shop_db.sql", (choose({ databases = { "shop", "wiki" } }, file "shop_db.sql")))
  same("shop=backup.sql", (choose({ databases = { "postgres", "shop" } }, file "backup.sql")))
  same("shop=pg_dump.sql", (choose({ checked = "shop" }, file "pg_dump.sql")))
  same("backup=backup.sql", (choose({ databases = { "shop", "wiki" } }, file "backup.sql")))
  same("shop_test=shop_test.sql", (choose({ databases = { "shop" } }, file "shop_test.sql")))
  same("sun=sun-20270105.sql", (choose({ databases = { "shop", "sun" } }, file "sun-20270105.sql")))
end)

test("the time in an archive or a path counts before that of a copied file", function()
  same("a=a-2027-01-05.sql", (choose({}, file("a-2027-01-05.sql", { days = 0.1 }), file("a-2027-01-04.sql", { days = 0 }))))
  same("a=x", (choose({}, file("x", { kind = "archive", database = "a", created = "2027-01-05 02:00:00", days = 0.1 }),
                      file("y", { kind = "archive", database = "a", created = "2027-01-04 02:00:00", days = 0 }))))
  same("a=a-01-05-2027.sql", (choose({}, file("a-01-05-2027.sql", { days = -2 }), file("a-12-31-2026.sql", { days = -2 }))))
  same("a=a-20270104.sql", (choose({}, file("a-20270104.sql", { days = 1.4 }), file("weekly/a-202652.sql", { days = 0 }))))
  same("a=a.sql", (choose({}, file("a-20240101.sql", { days = 1100 }), file "a.sql")))
end)

test("after a copy, the dates of all files decide whether the day, the month or the year comes first", function()
  for _, form in ipairs { "01-0%d-2027", "0%d-01-2027", "27010%d", "0%d0127", "01.0%d.27", "0%d-Jan-2027" } do
    local function dump(n) return file("a_" .. form:format(n) .. ".sql", { days = n / 1000 }) end
    same("a=a_" .. form:format(4) .. ".sql", (choose({}, dump(2), dump(3), dump(4))))
  end
end)

test("files that differ only in a number are a doubt, unless the server has these databases", function()
  local function doubt(o) return select(2, choose(o, file "shop_04.sql", file "shop_05.sql")).dumps.doubts[1] end
  has(doubt {}, "two databases")
  same(nil, doubt { databases = { "shop_04", "shop_05" } })
end)

test("the file of a failed night belongs to its database", function()
  local whole = file("2027-01-04/a.sql.gz", { days = 1.4 })
  same("a=2027-01-04/a.sql.gz", (choose({}, whole, file("2027-01-02/a.sql.gz.in_progress", { days = 3.4 }))))
  local function cut(date, days) return file(date .. "/a.sql.gz.in_progress", { bytes = 50, days = days }) end
  local found = read(cut("2027-01-05", 0.4), cut("2027-01-04", 1.3), whole)
  local env = dumps.fill_plan({ purpose = "test", target = {} }, found, {}, {})
  has(env.LOADS, "2027-01-05/a.sql.gz.in_progress")
  same("backup=2027-01-04/a.sql.gz", env.DAMAGED:match "%S+$")
  local _, plan = choose({}, file("all-20270104.sql", { kind = "cluster", days = 1.4 }),
                         file("all-20270105.sql", { kind = "cut" }))
  same("all-20270104.sql", plan.earlier.inputs.backup)
end)

test("a dump that was written until after the target is a doubt", function()
  local function doubt(before) return select(2, choose({ before = before }, file "a_20270105_0200.sql")).dumps.doubts[1] end
  has(doubt "2027-01-05 02:10Z", "after the target")
  same(nil, doubt "2027-01-05 03:00Z")
  local abroad = file("a.dump", { kind = "archive", database = "a", created = "2027-01-04 21:23:00" })
  has(select(2, choose({ before = "2027-01-05 02:20Z" }, abroad)).dumps.doubts[1], "after the target")
  same(nil, select(2, choose({ before = "2027-01-04 09:00Z" }, file "a_20270103.sql")).dumps.doubts[1])
end)

test("a table that the dumps lack, or its rows, owner, rights or keys, is a doubt. A test accepts new rows", function()
  local function doubt(purpose, copied, present)
    local _, plan = choose({ purpose = purpose }, file "a.sql")
    local function objects(line)
      return { rows = list { "2 90 a" }, databases = list { "a" }, tables = list { "90 -or a.public.orders", line }, seconds = 1 }
    end
    plan.size, plan.age = "1 kB", "1 s"
    return loaded.judge(plan, objects(copied), objects(present)).doubts[1]
  end
  has(doubt("test", "0 - a.public.users", "10 - a.public.users"), ": a.public.users.")
  has(doubt("test", nil, "0 - a.public.users"), ": a.public.users.")
  has(doubt("test", nil, "1 - a.pg_catalog.pg_largeobject"), "the large objects of a")
  for _, marks in ipairs { "o", "r" } do
    has(doubt("test", "5 -" .. marks .. " a.public.users", "5 -or a.public.users"), "rights of a.public.users")
  end
  has(doubt("test", "5 -or a.public.users", "5 -ori a.public.users"), "keys and indexes of a.public.users")
  same(nil, doubt("test", "5 -ori a.public.users", "5 -or a.public.users"))
  for _, present in ipairs { "9 - a.public.queue", "900 -u a.public.queue" } do
    same(nil, doubt("test", "0 - a.public.queue", present))
    has(doubt("restore", "0 - a.public.queue", present), "a.public.queue")
  end
  same(nil, doubt("restore", "5 -or a.public.users", "0 - a.public.users"))
end)

test("`before` uses the zone of the machine", function()
  local files = { file("a_20270105_0200.sql", { zone = "+0200" }), file("a_20270104_0200.sql", { zone = "+0200", days = 1.4 }) }
  same("a=a_20270105_0200.sql", (choose({ before = "2027-01-05 00:30Z" }, table.unpack(files))))
  same("a=a_20270104_0200.sql", (choose({ before = "2027-01-04 23:30Z" }, table.unpack(files))))
  has(choose({ before = "2027-01-01 00:00Z" }, table.unpack(files)), "No dump is older")
  has(choose({ before = "0/1000" }, table.unpack(files)), "neither an LSN")
end)

test("a newer empty or foreign file fails the test, and a restore names the night before", function()
  for _, kind in ipairs { "empty", "other", "needs zstd" } do
    local files = { file("a-20270105.sql", { kind = kind }), file("a-20270104.sql", { days = 1.4 }), file "b-20270105.sql" }
    local refusal, plan = choose({}, table.unpack(files))
    has(refusal, "/d/a-20270105.sql")
    same("a-20270104.sql", plan.earlier.inputs.backup)
    same("a=a-20270104.sql b=b-20270105.sql", (choose({ backup = "/d/a-20270104.sql" }, table.unpack(files))))
    has(select(2, choose({ purpose = "test" }, table.unpack(files))).dumps.faults[1], "a-20270105.sql")
  end
  same("a=a-20270105.sql", (choose({}, file "a-20270105.sql", file("a-20270105.log", { kind = "empty", days = 0 }),
    file("blog.sql", { kind = "other" }), file("a-20270106.sql", { kind = "open", days = 0 }))))
end)

test("a series that has ended is skipped and named, unless it has the roles or a person names it", function()
  local files = { file "a-20270105.sql", file("old-20261201.sql", { days = 35 }),
                  file("roles.sql", { kind = "roles", days = 35 }) }
  local loads, plan = choose({}, table.unpack(files))
  same("-=roles.sql a=a-20270105.sql", loads)
  has(plan.dumps.doubts[1], "backup=old-20261201.sql")
  has(choose({ backup = "old-20261201.sql" }, table.unpack(files)), "old=old-20261201.sql")
end)

test("a dump of the cluster has the older databases and roles, and a newer dump replaces one of them", function()
  local files = { file("all.sql", { kind = "cluster", days = 2 }), file "a.sql", file("b.sql", { days = 3 }),
                  file("roles.sql", { kind = "roles", days = 3 }) }
  same("-=all.sql a=a.sql b?b.sql", (choose({}, table.unpack(files))))
  same("-=all.sql b?b.sql", (choose({ backup = "all.sql" }, table.unpack(files))))
end)

test("a small dump of the same night is left out, and one that has shrunk is a doubt", function()
  local schema = file("schema/a.sql", { days = 0.3, bytes = 50 })
  same("a=a.sql", (choose({}, file "a.sql", schema)))
  same("a=a_full.sql", (choose({ databases = { "a" } }, file "a_full.sql", file("a.sql", { days = 0.3, bytes = 50 }))))
  local function doubt(...) return select(2, choose({}, ...)).dumps.doubts[1] end
  has(doubt(file("a-20270105.sql", { bytes = 50 }), file("a-20270104.sql", { days = 1.4 })), "tenth")
  has(doubt(file("a-Mon.sql", { days = 0, bytes = 990 }), file("a-Tue.sql", { days = 0 })), "can be older")
end)

test("a dump of the schema replaces no dump with rows, whatever their kinds, sizes and times", function()
  local function dump(path, kind, tables, days) return file(path, { kind = kind, tables = tables, days = days }) end
  same("-=all.sql a?a.sql", (choose({}, dump("all.sql", "cluster", true, 0.4), dump("a.sql", "plain", "schema", 0.3))))
  same("-=all.sql a=a.sql", (choose({}, dump("all.sql", "cluster", "schema", 0.3), dump("a.sql", "plain", true, 0.4))))
  local loads, plan = choose({}, dump("schema/a.sql", "plain", "schema", 0.3), dump("a.sql", "plain", true, 0.4))
  same("a=a.sql", loads)
  same(nil, plan.dumps.doubts[1])
  loads, plan = choose({}, dump("schema/a.sql", "plain", "schema", 0.3), dump("a.sql", "plain", true, 9))
  same("a=a.sql", loads)
  assert(plan.dumps.is_old)
end)

test("a job whose dumps have lost their rows does not hide behind an earlier night", function()
  local broken = file("daily/a-20270105.sql", { tables = "schema", bytes = 50 })
  local function whole(folder) return file(folder .. "/a-20270104.sql", { tables = true, days = 1.4 }) end
  same("a=daily/a-20270105.sql", (choose({}, broken, whole "daily", whole "weekly")))
  has(select(2, choose({}, broken, whole "daily", whole "other")).dumps.doubts[1], "backup=daily/a-20270105.sql")
  for old, days in pairs { ["a-20270101.sql"] = 4.4, ["a-20260105.sql"] = 365.4 } do
    same("a=a.sql b=b.sql", (choose({}, file("a.sql", { tables = "schema" }), file(old, { tables = true, days = days }),
                                    file "b.sql")))
  end
end)

test("of a job's two formats, the one with rows wins, and a compressed one is no doubt for a test", function()
  local function archive(path, bytes, days)
    return file(path, { kind = "archive", database = "a", tables = true, bytes = bytes, days = days })
  end
  same("a=a-20270105.dump", (choose({}, archive("a-20270105.dump", 1000, 0.4),
    file("a-20270105.sql", { tables = "schema", days = 0.39 }), file("a-20261220.sql", { tables = true, days = 16.4 }))))
  for path, small in pairs { ["a.dump"] = archive("a.dump", 50, 0.39),
                             ["a.sql.gz"] = file("a.sql.gz", { tables = true, bytes = 50, days = 0.39 }) } do
    local loads, plan = choose({ purpose = "test" }, file("a.sql", { tables = true }), small)
    same("a=" .. path, loads)
    same(nil, plan.dumps.doubts[1])
  end
end)

test("a format excuses a small dump only as far as compression can", function()
  local function archive(path, bytes, days)
    return file(path, { kind = "archive", database = "a", tables = true, bytes = bytes, days = days })
  end
  local function plain(path, bytes, days) return file(path, { tables = true, bytes = bytes, days = days }) end
  for large, files in pairs { ["a.dump"] = { archive("a.dump", 1000, 0.4), plain("a.sql", 50, 0.39) },
                              ["a.sql.gz"] = { plain("a.sql.gz", 1000, 0.4), plain("a.sql", 50, 0.39) },
                              ["a.sql.bak"] = { plain("a.sql.bak", 1000, 0.4), plain("a.sql", 50, 0.39) },
                              ["a-latest.sql"] = { plain("a-latest.sql", 1000, 0.4), archive("a.tar", 50, 0.39) },
                              ["a.sql"] = { plain("a.sql", 10000, 0.4), archive("a.dump", 50, 0.39) } } do
    local loads, plan = choose({ purpose = "test" }, table.unpack(files))
    same("a=" .. large, loads)
    has(plan.dumps.doubts[1], "quorate leaves out")
  end
end)

test("a later dump of the schema is no fault if a dump of one of its days has rows, and is never silent otherwise", function()
  local function rows(path, days) return file(path, { tables = true, days = days }) end
  local function schema(path, days) return file(path, { tables = "schema", days = days }) end
  local function judge(...)
    local loads, plan = choose({ purpose = "test", databases = { "a" } }, ...)
    return loads .. " " .. table.concat(plan.dumps.doubts, " ")
  end
  same("a=a.dump ", judge(rows("a.dump", 0.4), schema("a.sql", 0.1)))
  same("a=a_full_20270103.sql ",
       judge(rows("a_full_20270103.sql", 2.4), schema("a_20270103.sql", 2.39), schema("a_20270105.sql", 0.4)))
  same("a=a.dump ", judge(rows("a.dump", 0.4), schema("a.sql", 0.1), rows("a-20260101.sql", 369)))
  same("a=a_full.sql ", judge(rows("a_full.sql", 3.4), schema("schema/a.sql", 0.4)))
  has(judge(schema("a-20270105-1100.sql", 0.04), rows("a-20270105-1000.sql", 0.08), rows("a-latest.sql", 0.07)),
      "leaves out a-20270105-1100.sql")
  has(judge(schema("a.sql", 0.4), rows("old/a-20270101.sql", 4.4)), "The newer a.sql has only the schema")
  for _, old in ipairs { "a.sql.1", "a.sql.1.gz", "a.sql.bak", "a.dump" } do
    has(judge(schema("a.sql", 0.4), rows(old, 1.4)), "a=a.sql ")
  end
end)

test("a restore asks about a dump of the schema if it has loaded it", function()
  local _, plan = choose({}, file("all.sql", { kind = "cluster", tables = true }), file("big.sql", { tables = "schema" }))
  plan.size, plan.age = "1 kB", "1 s"
  local function doubt(skipped)
    return loaded.judge(plan, { rows = list { "1 5 a" }, skipped = list(skipped), seconds = 1 }).doubts[1]
  end
  has(doubt {}, "big.sql has only the schema")
  same(nil, doubt { "2" })
end)

test("the dump before a damaged one is neither its copy nor a schema, but can be of the same day", function()
  local function earlier(...)
    return dumps.fill_plan({ purpose = "test", target = {} }, read(...), {}, {}).DAMAGED:match "%S+$"
  end
  same("backup=daily/a-20270103.sql", earlier(file "daily/a-20270105.sql", file "weekly/a-20270105.sql",
    file("a-20270104.sql", { days = 1.4, tables = "schema" }), file("daily/a-20270103.sql", { days = 2.4, tables = true })))
  same("backup=a-20270105-0100.sql", earlier(file "a-20270105-0200.sql", file "a-20270105-0100.sql"))
  same("backup=a.sql", earlier(file("a.dump", { kind = "archive", database = "a", bytes = 300 }), file("a.sql", { days = 0.5 })))
  same("backup=other/a.sql", earlier(file("a.sql", { days = 0.39 }), file("users/a.sql", { bytes = 50 }),
                                     file("other/a.sql", { days = 1.4 })))
end)

test("the output of a job beside its dump fails no test, and a restore only names it", function()
  local function plan(purpose)
    local files = { file "a.sql", file("a.dump.out", { kind = "other", days = 0.39 }) }
    return select(2, choose({ purpose = purpose, databases = { "a" } }, table.unpack(files))).dumps
  end
  same(0, #plan "test".faults + #plan "test".doubts)
  has(plan "restore".doubts[1], "a.dump.out")
  for _, path in ipairs { "a.dump.out", "mysql/a.sql.gz", "a-backup.bak" } do
    local _, late = choose({ purpose = "test", databases = { "a" } }, file("a_20270105_0100.sql", { days = 0.45 }),
                           file(path, { kind = "other", days = 0.1 }))
    same(0, #late.dumps.faults)
  end
end)

test("a dump of an earlier night does not excuse a file with an error text", function()
  for old, days in pairs { ["a-20270101.sql"] = 4.4, ["a-20260105.sql"] = 365.4, ["a.sql.1.gz"] = 1.4, ["a.sql.bak"] = 1.4 } do
    local _, plan = choose({ purpose = "test", databases = { "a", "b" } }, file("a.sql", { kind = "other" }),
                           file(old, { days = days }), file "b.sql")
    has(plan.dumps.faults[1], "a.sql, is no dump")
  end
end)

test("a restore names each file that can be a dump and is left out, and a test fails if the server has its database", function()
  local function plan(o, ...) return select(2, choose(o, file "a.sql", ...)).dumps end
  has(plan({}, file("wiki.dump", { kind = "open" })).doubts[1], "wiki.dump")
  local broken = file("wiki.dump", { kind = "other" })
  has(plan({}, broken).doubts[1], "wiki.dump")
  has(plan({ purpose = "test", databases = { "a", "wiki" } }, broken).faults[1], "wiki.dump")
  local foreign = plan({ purpose = "test", databases = { "a" } }, broken)
  same(0, #foreign.faults + #foreign.doubts)
  same(nil, plan({}, file("databases.sql", { kind = "other" }), file("job.log", { kind = "other" })).doubts[1])
end)

test("dumps from before and after the installation of the server are a doubt", function()
  local function doubt(installed)
    local roles = file("roles-20270105.sql", { kind = "roles", days = 0.1 })
    return select(2, choose({}, "system\t" .. (installed << 32), file "a-20270105.sql", roles)).dumps.doubts[1]
  end
  has(doubt(now - day // 4), "roles-20270105.sql is newer than the installation")
  same(nil, doubt(now - day))
  same(nil, doubt(now))
end)

test("a dump of the schema hides neither the data nor an empty file", function()
  local schema, data = file("schema/a-20270105.sql", { bytes = 50, days = 0.3 }), file("data/a-20270104.sql", { days = 1.4 })
  local _, plan = choose({}, schema, data, file("data/a-20270105.sql", { kind = "empty" }))
  same("data/a-20270104.sql", plan.earlier.inputs.backup)
  has(select(2, choose({}, schema, file("data/a-20270102.sql", { days = 3.4 }))).dumps.doubts[1], "backup=data/a-20270102.sql")
  same("-=all.sql a=a.sql", (choose({}, file "a.sql", file("all.sql", { kind = "cluster", bytes = 50, days = 0.3 }))))
end)

test("a second job, old roles and a name that only the server knows are doubts, and the series of one job are none", function()
  local function doubt(o, ...) return select(2, choose(o, ...)).dumps.doubts[1] end
  has(doubt({}, file "15-main/20270105/a.sql", file("15-test/20270105/a.sql", { days = 0.39 })), "backup=15-main/")
  same(nil, doubt({}, file "daily/a/a_2027-01-05.Tuesday.sql.gz", file "monthly/a/a_2027-01-05.January.a.sql.gz",
                  file "a-20270105.dump"))
  local function archive(path, o) return file(path, { kind = "archive", database = "a", bytes = o.bytes, days = o.days }) end
  for _, days in ipairs { 0.3, 0.5 } do
    has(doubt({}, archive("a-public.dump", {}), archive("a-billing.dump", { bytes = 50, days = days })), "backup=a-billing.dump")
  end
  has(doubt({}, file "a.sql", file("roles.sql", { kind = "roles", days = 700 })), "of the roles is of 2025")
  has(doubt({ purpose = "test", databases = { "shop" } }, file "backup.sql"), "would become the database backup")
  same(nil, doubt({ purpose = "test", databases = { "shop" }, checked = "shop" }, file "backup.sql"))
  same("-=roles.sql a=a.sql", (choose({}, file("a.sql", { days = 9 }), file("roles.sql", { kind = "roles" }))))
end)

test("an empty server lacks the tables of its dumps, unless it has lost them on purpose", function()
  local function judge(installed, ...)
    return postgresql.judge_backups(read("empty\tyes", "system\t" .. (installed << 32), ...))
  end
  local full, empty = file("all-20270103.sql", { kind = "cluster", tables = true, days = 2.4 }),
    file("all-20270105.sql", { kind = "cluster" })
  assert(judge(now - 9 * day, full).restores.empty_database)
  assert(judge(now - day, full, empty).restores.empty_database)
  same(nil, judge(now - 9 * day, full, empty).restores.empty_database)
  local refusal, plan = choose({}, "empty\tyes", full, empty)
  has(refusal, "no table")
  same("-=all-20270103.sql", (choose({ before = plan.earlier.inputs.before }, "empty\tyes", full, empty)))
end)

test("a database with a tenth of its rows fails, and one without a dump warns, unless no other has one", function()
  local function judge(copied, present)
    local function objects(rows)
      return { rows = list(rows), databases = E.map(list(rows), function(row) return row:match "%S+$" end) }
    end
    local _, plan = choose({ purpose = "test" }, file "a.sql")
    plan.size, plan.age = "1 kB", "1 s"
    local report = objects(copied)
    report.seconds = 1
    local result = loaded.judge(plan, report, objects(present))
    return #result.faults .. " " .. #result.doubts
  end
  same("0 0", judge({ "2 100 a", "0 0 postgres" }, { "2 1000 a", "0 0 postgres" }))
  same("1 0", judge({ "2 99 a" }, { "2 1000 a" }))
  same("0 0", judge({ "2 0 a" }, { "2 9 a" }))
  same("0 1", judge({ "1 900 a" }, { "2 1000 a" }))
  same("0 1", judge({ "2 900 a" }, { "2 1000 a", "1 5 b" }))
  same("1 0", judge({ "2 900 backup" }, { "2 1000 a" }))
end)

H.run()
