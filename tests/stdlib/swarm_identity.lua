-- Tests that a swarm is its ID, and what a backup costs and keeps.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local E, test, same, list = H.env, H.test, H.same, H.env.list
local swarm = require "engines".swarm

local now = "1970-01-01T00:01:00Z"

-- node1 leads a swarm with one service, which is younger than the backup. `change(s, file)` can alter both.
local function diagnose(change)
  local s = { cluster = { id = "new", created = 2000 }, leader = "a", quorum = { held = true }, services = { panel = {} },
              managers = { a = { name = "node1", in_raft = true } }, nodes = { a = { name = "node1" } }, leaders = {},
              engines = { node1 = { answers = true, control = true, node_id = "a", address = "10.0.0.1", engine_id = "e" } } }
  local file = { file = "old.tgz", kind = "swarm", readable = true, cluster_id = "old", made = 1000, node = "node1",
                 address = "10.0.0.1", engine_id = "e", services = list{ "shop" } }
  local files = list{ file }
  change(s, file, files)
  local found = (swarm.replaced.when({ swarm = s, backup_folder = { folder = "b", files = files } }, now) or {})[1]
  local fix = found and (found.fix or found.advice.fix[1])
  return found and (found.severity or "fault") .. " " .. (fix.inputs.file or fix.runbook) or "quiet"
end

local function add_stray(s, of)
  s.engines.node2 = { answers = true, node_id = "b", tasks = { shop = 1 }, tasks_of = of, members = { gone = "10.0.0.1:2377" } }
end

test("a backup of these machines with missing services is a fault, whatever the new swarm has", function()
  same("fault old.tgz", diagnose(function() end))
  same("fault old.tgz", diagnose(function(_, f) f.address = "10.0.0.9" end), "a new address")
  same("fault old.tgz", diagnose(function(_, f) f.engine_id = "reinstalled" end))
  same("warning old.tgz", diagnose(function(_, f) f.services, f.engine_id = nil, nil end), "a manifest of 0.8.0")
end)

test("other backups are no evidence", function()
  for case, change in pairs{
    other_site = function(_, f) f.address, f.engine_id = "10.9.0.1", "other" end,
    same_swarm = function(_, f) f.cluster_id = "new" end,
    deployed_again = function(s) s.services.shop = {} end,
    too_old = function(_, f) f.readable = nil end,
    after_a_restore = function(_, f) f.made = 3000 end,
  } do same("quiet", diagnose(change), case) end
end)

test("a task of another swarm is a fault, and chooses the backup", function()
  same("fault old.tgz", diagnose(function(s, f, files)
    add_stray(s, "old")
    table.insert(files, 1, E.copy(f))
    files[1].file, files[1].cluster_id, files[1].services, f.readable = "between.tgz", "between", list{ "a", "b" }, nil
  end))
  for _, of in ipairs{ "old", false } do
    same("fault swarm/reset-node", diagnose(function(s, _, files) add_stray(s, of or nil) files[1] = nil end))
  end
  same("quiet", diagnose(function(s, _, files) add_stray(s, "new") files[1] = nil end), "a removed node of this swarm")
end)

test("an empty swarm gets the offer of a backup if no shell can read the ID of the running tasks", function()
  local function with_stray(of)
    return diagnose(function(s, f)
      s.services, f.node, f.address, f.engine_id = {}, nil, nil, nil
      add_stray(s, of)
    end)
  end
  same("fault old.tgz", with_stray(nil))
  same("fault swarm/reset-node", with_stray("third"))
end)

test("saved tasks stay a fault until their services exist", function()
  local s = { cluster = { id = "new" }, quorum = { held = true }, services = { panel = {} },
              engines = { node2 = { saved_tasks = list{ "/d/t" }, only_copies = { ["/d/t"] = list{ "shop" } } } } }
  assert(swarm.describe_undeployed(s):find("lacks shop"))
  s.services.shop = {}
  same("", swarm.describe_undeployed(s))
end)

test("a backup replaces only a file of its own swarm", function()
  local function keep(files)
    local ctx = {}
    function ctx.stat(path) return files[path] and { kind = "file", size = #files[path] } end
    function ctx.text(path) return files[path] end
    function ctx.exec() return { ok = false } end
    function ctx.archive() return { ok = false, members = {} } end
    function ctx.write(path, text) files[path] = text return true end
    function ctx.rename(from, to) files[to], files[from] = files[from], nil return true end
    E.library "swarm/former_backup".keep(ctx, "b.d/s.tar.gz", "new")
    return table.concat(E.keys(E.filter(files, function(text) return text == "data" end)), " "), files
  end
  local path, old = "b.d/s.tar.gz", '{"cluster_id": "old"}'
  same(path, keep{ [path] = "data", [path .. ".json"] = '{"cluster_id":"new"}' })
  same("b.d/s.of-unknown.tar.gz", keep{ [path] = "data" })
  local name, files = keep{ [path] = "data", [path .. ".json"] = old, ["b.d/s.of-old.tar.gz"] = "older" }
  same("b.d/s.of-old-2.tar.gz", name)
  same(old, files[name .. ".json"])
end)

test("without a manager, the workers choose among the backups of two swarms", function()
  local function advise(of)
    local s = { managers = {}, nodes = {}, engines = { node2 = { answers = true, local_state = "active", tasks_of = of } } }
    local files = E.map(list{ "new", "old" }, function(id) return { file = id, kind = "swarm", cluster_id = id, made = 0 } end)
    return select(2, E.library "swarm/leaderless".restore_advice({ swarm = s, backup_folder = { files = files } }, now))
  end
  same("old", advise("old").inputs.file)
  local fix, evidence = advise(nil)
  assert(fix.inputs.file == "new" and evidence:find("old is of ANOTHER swarm"))
end)

test("a backup names the target of the link that it replaces", function()
  local ctx = { stat = function() end, exec = function() return { ok = true, stdout = "/mnt/nas/s.tar.gz\n" } end }
  assert(E.library "swarm/former_backup".keep(ctx, "s.tar.gz", "new"):find("/mnt/nas/s.tar.gz, which does NOT", 1, true))
end)

test("a backup stops the manager without data, and then the one with the fewest tasks", function()
  local s = { leader = "id1", managers = {}, engines = {}, services = { web = { spread = { id2 = 2, id3 = 1 } } } }
  for i = 1, 3 do
    s.managers["id" .. i] = { name = "node" .. i }
    s.engines["node" .. i] = { answers = true, control = true, node_id = "id" .. i }
  end
  same("node3", swarm.best_backup_node(s))
  s.services.once = { may_stay_down = true, spread = { id3 = 1 } }
  s.services.web.spread.id2 = 3
  same("node2", swarm.best_backup_node(s))
  s.services.once = nil
  s.services.db = { has_data = true, spread = { id3 = 1 } }
  s.services.web.spread.id2 = 9
  same("node2", swarm.best_backup_node(s))
  s.services.web.movable_volumes = { can_move = true }
  same("node2", swarm.best_backup_node(s), "never the leader")
  s.nodes = { id2 = { availability = "drain" } }
  same("node2", swarm.best_backup_node(s))
  s.engines.node2.standalone = { containers = list{ { networks = { edge = {} } } } }
  same("node3", swarm.best_backup_node(s), "the container of a drained node could not start again")
end)

test("the loss of the quorum says that services continue only if a task runs", function()
  local function effect(runs_tasks)
    local s = { quorum = { held = false, answering = 1, voters = 3, needed = 2 }, managers = {}, clones = { a = {} },
                leaders = {}, services = {},
                engines = { node1 = { answers = true, local_state = "active", runs_tasks = runs_tasks } } }
    return swarm.no_quorum.when{ swarm = s }[1].evidence[3]:match("^%a+")
  end
  same("Running", effect(true))
  same("Nothing", effect(nil))
end)

test("a container that is gone is lost, unless it has ended before the stop of its engine", function()
  local engines, running = require "engines", E.library "swarm/running"
  local function count_lost(node, is_removed_before)
    local answers = { ["/networks/bridge?scope=local"] = engines.ok{ Id = "first" },
                      ["/containers/json"] = engines.ok(list{ { Id = "c", Names = { "/db" }, State = "running" } }) }
    local ctx = engines.world({ [node] = answers }, { node })
    local function probe()
      local e = { answers = true, swarm_dir = "unknown" }
      running.read_all(ctx, { [node] = e })
      return e
    end
    local before = probe().standalone
    answers["/containers/json"] = engines.ok(list{})
    if is_removed_before then probe() end
    answers["/networks/bridge?scope=local"] = engines.ok{ Id = "second" }
    running.restore(ctx, { [node] = before })
    return #running.list_lost(node, before, probe())
  end
  same(1, count_lost("node1", false))
  same(0, count_lost("node2", true))
end)

test("a fixed address must return, and the plan names an address that may be fixed", function()
  local running = E.library "swarm/running"
  local function with_address(address, is_fixed)
    local networks = { edge = { aliases = list{}, address = address, is_fixed = is_fixed } }
    return { containers = list{ { name = "db", has_policy = true, networks = networks } } }
  end
  local function list_lost(is_fixed, address)
    return running.list_lost("node1", with_address("10.7.0.9", is_fixed), { standalone = with_address(address) })
  end
  assert(list_lost(true, "10.7.0.2")[1]:find("docker network connect --ip 10.7.0.9 edge db", 1, true))
  same(0, #list_lost(true, "10.7.0.9") + #list_lost(false, "10.7.0.2") + #list_lost(nil, "10.7.0.2"))
  assert(running.describe_unknown_addresses{ node1 = with_address("10.7.0.9") }:find("db on node1"))
  same(nil, running.describe_unknown_addresses{ node1 = with_address("10.7.0.9", false) })
end)

H.run()
