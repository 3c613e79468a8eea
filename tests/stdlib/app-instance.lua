-- How the answers of a swarm's machines become one instance of a stack.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local E, test, same, list = H.env, H.test, H.same, H.env.list
H.family("app")
local instance = E.library "app/instance"

local function has(text, part) assert(text and text:find(part, 1, true), tostring(text) .. " lacks " .. part) end

local key = "db:/data"
local hold = { node = "w", id = "id-w", key = key, identity = "old", name = "shop_db" }

-- A worker without containers. `changes` replaces fields of its `swarm`.
local function machine(name, changes)
  local swarm = { id = "id-" .. name, managers = list{ "id-m" }, nodes = {}, tasks = list{}, has_stack = true, writes = {},
                  holds = list{}, remembered = list{}, last_nodes = {}, mounted = {}, remote = {}, folders = {}, ended = {} }
  for field, value in pairs(changes or {}) do swarm[field] = value end
  local layout = { data = list{}, idle_data = list{} }
  return { role = "down", value = { swarm = swarm, runs = true, evidence = list{}, layout = layout } }
end

-- The manager m, with the service db on the node `place`, if any.
local function manager(place, holds)
  return machine("m", { is_manager = true, nodes = { ["id-m"] = "m", ["id-w"] = "w", ["id-x"] = "x" }, known_since = "1",
                        writes = { db = { [key] = "shop_db" } }, holds = holds or list{ hold },
                        tasks = list{ place and { service = "db", node = "id-" .. place } } })
end

local function holder(name, identity) return machine(name, { mounted = { [key] = identity } }) end

local function combine(members)
  instance.combine(members)
  return members.m.value, (members.m.faults or {})[1]
end

test("a manager leads, its workers follow, and data on a worker is no fault", function()
  local members = { m = manager "w", w = holder("w", "old") }
  local head, fault = combine(members)
  same("leading following m,w", members.m.role .. " " .. members.w.role .. " " .. table.concat(head.members, ","))
  same(nil, fault or head.doubt)
end)

test("the same stack in another swarm is a second instance", function()
  local members = { m = manager "w", w = holder("w", "old"), y = machine("y", { is_manager = true, nodes = { ["id-y"] = "y" } }) }
  combine(members)
  same("leading leading", members.m.role .. " " .. members.y.role)
end)

test("a silent machine is a fault only if the swarm has lost its task", function()
  same(nil, (select(2, combine { m = manager "w", w = { role = "down", unreachable = true } })))
  local _, fault = combine { m = manager(), w = { role = "down", unreachable = true } }
  has(fault.message, "does not answer: shop_db of w")
  same("app/restore", fault.repair)
end)

test("without a manager, the refusal names a member that quorate cannot read", function()
  local function refuse(members)
    instance.combine(members)
    return members.w.value.refusal
  end
  has(refuse { w = holder("w", "old") }, "Add a manager to `members`")
  has(refuse { w = holder("w", "old"), m = { role = "unknown", why = "Docker does not answer" } },
      "cannot read m (Docker does not answer)")
end)

test("a folder of a file server is not lost with its client, but a local folder of the same identity can be a clone", function()
  local function find_fault(remote)
    local other = machine("x", { mounted = { [key] = "old" }, remote = remote })
    return (select(2, combine { m = manager "x", w = { role = "down", unreachable = true }, x = other }))
  end
  same(nil, find_fault { [key] = { identity = "old", path = "/nfs/db" } })
  has(find_fault {}.message, "does not answer")
end)

test("a new volume of the same name is lost data, also on a machine that has joined again", function()
  for _, id in ipairs { "id-w", "id-x" } do
    local _, fault = combine { m = manager "w", w = machine("w", { id = id, mounted = { [key] = "new" } }) }
    has(fault.message, "is gone: shop_db of w")
  end
end)

test("a member with a new name still has its data", function()
  same(nil, (select(2, combine { m = manager "w", renamed = holder("w", "old") })))
end)

test("a task that keeps running behind a partition does not hide its empty successor", function()
  local _, fault = combine { m = manager "x", w = holder("w", "old"), x = holder("x", "new") }
  has(fault.message, "db has moved to x")
  local both = manager "x"
  table.insert(both.value.swarm.tasks, { service = "db", node = "id-w" })
  same(nil, (select(2, combine { m = both, w = holder("w", "old"), x = holder("x", "new") })))
end)

test("a folder of a file server within that of another member is shared, and its neighbour is not", function()
  local function find_doubt(path)
    return combine { m = manager("w", list{}), w = machine("w", { remote = { a = { path = "/nfs/app" } } }),
                     x = machine("x", { remote = { b = { path = path } } }) }.doubt
  end
  has(find_doubt "/nfs/app/uploads", "x and w write to the same folder /nfs/app/uploads")
  same(nil, find_doubt "/nfs/app2")
end)

test("a service that has left its data gets no restore", function()
  local _, fault = combine { m = manager "x", w = machine("w", { remembered = list{ key } }), x = holder("x", "new") }
  has(fault.message, "db has moved to x, and has left shop_db on w")
  same(nil, fault.repair)
end)

test("data outside the members, and a folder that two of them share, make a backup doubtful", function()
  has(combine { m = manager("x", list{}) }.doubt, "db writes to shop_db on x")
  local function user(name, identity) return machine(name, { folders = { [identity] = "/srv" } }) end
  has(combine { m = manager("w", list{}), w = user("w", "1"), x = user("x", "1") }.doubt, "w and x write to the same folder /srv")
  same(nil, combine { m = manager("w", list{}), w = user("w", "1"), x = user("x", "2") }.doubt)
end)

H.run()
