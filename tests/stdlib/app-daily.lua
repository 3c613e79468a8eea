-- The decisions of app/prune, app/list and `new site`.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local E, test, same, list = H.env, H.test, H.same, H.env.list
E.json = { decode = function() return list{} end }
local app = H.family("app")
local day, now = 86400, 1799000000

local function has(text, part) assert(text and text:find(part, 1, true), tostring(text) .. " lacks " .. part) end

local function entry(kind, id, at, ...)
  return table.concat({ "entry", kind, id, os.date("!%Y-%m-%dT%H:%M:%S.5Z", at), "", ... }, "\t") .. "\n"
end
local function backup(id, days, verdict, ...)
  return entry("backup", id, now - days * day, verdict or "verified", "at=" .. now - days * day, "run=" .. id, ...)
end
local function result(id, of, days, verdict, at)
  return entry("result", id, now, verdict, "at=" .. now - days * day, "run=" .. of, "tested=" .. (at or now))
end
local function read(...)
  return { ok = true, value = app.parse_backups("now\t" .. now .. "\nseries\ts\nsnapshots\t[]\n" .. table.concat({ ... })) }
end
local function prune(numbers, ...)
  local plan = app.plan_prune(read(...), { daily = numbers[1], weekly = numbers[2], monthly = numbers[3] })
  local ids = {}
  for id in (plan.orders or ""):gmatch("delete\t(%S+)") do ids[#ids + 1] = id end
  return table.concat(ids, " "), plan
end

test("the last backup that has passed stays with all later ones, and results go with their backups", function()
  same("a of-a old-c orphan", (prune({ 0, 0, 0 }, backup("a", 4), backup("c", 3), backup("d", 2), backup("e", 1),
    result("of-a", "a", 4, "passed"), result("of-c", "c", 3, "passed"), result("old-c", "c", 3, "failed", 5),
    result("of-e", "e", 1, "failed"), result("orphan", "x", 9, "passed"))))
end)

test("only the last result of a backup counts, and within a second the failure", function()
  for _, at in ipairs { now, now + 1 } do
    local ids, plan = prune({ 0, 0, 0 }, backup("a", 2), backup("b", 1), result("1", "b", 1, "passed"),
                            result("2", "b", 1, "failed", at))
    same("", ids)
    has(plan.warning, "no backup has passed")
  end
end)

test("a doubtful snapshot neither counts nor protects, and stays until a later backup goes", function()
  local all = { backup("d1", 6, "doubtful"), backup("a", 5), backup("d2", 4, "doubtful"), backup("b", 3), backup("c", 2),
                backup("d3", 1, "doubtful"), result("1", "d3", 1, "passed") }
  same("", (prune({ 2, 0, 0 }, table.unpack(all))))
  same("a d1", (prune({ 2, 0, 0 }, result("2", "c", 2, "passed"), table.unpack(all))))
end)

test("a stranger's snapshot with the same host, and a backup with a person's tag stay", function()
  same("b", (prune({ 1, 0, 0 }, entry("backup", "x", now - 9 * day, "verified"), backup("a", 3, "verified", "hold"),
                   backup("b", 2), backup("c", 1), result("1", "c", 1, "passed"))))
end)

test("a second machine with the same host keeps its snapshots, and the origin before a restore does not", function()
  local own = backup("b", 3, "verified", "origin=new") .. backup("c", 1, "verified", "origin=new") ..
    result("1", "c", 1, "passed")
  same("b a", (prune({ 1, 0, 0 }, own, backup("a", 5, "verified", "origin=old"))))
  same("b", (prune({ 1, 0, 0 }, own, backup("a", 5, "doubtful", "origin=other"), backup("d", 2, "doubtful", "origin=other"))))
end)

test("each week keeps its Sunday, and each month its last day, also in a leap year", function()
  local rows, wanted = { result("1", "n0", 0, "passed") }, {}
  for days = 0, 1200 do
    rows[#rows + 1] = backup("n" .. days, days)
    local is_last = os.date("!%w", now - days * day) == "0" or os.date("!%d", now - days * day + day) == "01"
    wanted[#wanted + 1] = days > 0 and not is_last and "n" .. days or nil
  end
  same(table.concat(wanted, " "), (prune({ 0, 999, 999 }, table.concat(rows))))
end)

test("the list has the newest backup last, with its test and its lacks", function()
  local text = app.describe_history(read(backup("a", 2), backup("b", 1, "doubtful", "kib=2048", "lacks=the volume x"),
                                         result("1", "a", 2, "failed"))).text
  assert(text:find("\na .*FAILED.*not recorded\nb .*2048 kB  not tested +the volume x. It is DOUBTFUL"), text)
end)

test("only a new lack is named, whatever its size is", function()
  local backups = { list = { { lacks = list{ "the 25 MB that web has written" } } } }
  same(nil, app.name_new_lacks(backups, "the 1030 kB that web has written\n"))
  same("the volume db2", app.name_new_lacks(backups, "the 26 MB that web has written\nthe volume db2\n"))
end)

local function container(name, project, stack, ...)
  local text = table.concat({ "container", "/" .. name, "running", project, project ~= "" and "False" or "",
                              project ~= "" and "/srv/" .. project or "", stack }, "\t") .. "\n"
  for _, mount in ipairs { ... } do text = text .. "mount\t/" .. name .. "\t" .. mount:gsub(" ", "\t") .. "\n" end
  return text
end

test("each project with data gets a cluster, and all other data is named", function()
  local stdout = container("a", "blog", "", "volume true /v") .. container("b", "proxy", "", "bind false /srv/proxy/conf") ..
    container("c", "watch", "", "bind true /var/run/docker.sock", "bind false /") .. container("d", "", "", "bind true /opt/d") ..
    container("e", "known", "", "volume true /v") .. container("f", "", "shop", "volume true /v") ..
    "volume\tdown\nvolume\tblog\n"
  local function propose(engine, other)
    return app.propose_clusters(list{ { node = "n", stdout = stdout .. "engine\t" .. engine .. "\n" }, other },
                                list{ { name = "k", members = list{ "n" }, with = { project = "known" } },
                                      { name = "blog", members = list{ "other" }, with = {} } })
  end
  same("blog proxy shop", table.concat(E.map(propose(1).clusters, "name"), " "))
  same("blog proxy", table.concat(E.map(propose("0\tfalse\tid").clusters, "name"), " "))
  local spread = propose("0\tfalse\tid", { node = "m", stdout = "engine\t2\ttrue\tid\n" })
  same("m n", table.concat(spread.clusters[3].members, " "))
  assert(table.concat(propose("0\tfalse\tid").gaps, "|"):find(": shop|.*: down|.*: d$"))
  has(propose(1).notes[1], ": watch")
end)

test("a stack can have data on a silent machine, and a machine with its data must be a member", function()
  local task = "container\t/t\trunning\t\t\t\tshop\n"
  local function gaps(size, worker, clusters)
    local manager = { node = "m", stdout = task .. "engine\t" .. size .. "\ttrue\tid\n" }
    return table.concat(app.propose_clusters(list{ manager, worker }, clusters or list{}).gaps, "|")
  end
  same("", gaps(1))
  has(gaps(2), "has not answered: shop")
  local worker = { node = "w", stdout = task .. "mount\t/t\tvolume\ttrue\t/v\nengine\t0\tfalse\tid\n" }
  has(gaps(2, worker, list{ { name = "shop", members = list{ "m" } } }), "w: these stacks have data here")
  same("", gaps(2, worker, list{ { name = "shop", members = list{ "m", "w" } } }))
end)

H.run()
