-- Tests how long the loss of the quorum counts as watched, and that actions declare their targets.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local E, test, same = H.env, H.test, H.same

local members = {}
for n = 1, 5 do members["id" .. n] = "10.0.0." .. n .. ":2377" end
local lost = { lost = true, why = "no leader" }

-- Returns a new measurement, and a function that adds a round at a time in seconds. `views`: the answers, by the number of the
-- node.
local function new_watch()
  local watch = E.library "swarm/loss_watch"
  return watch, function(seconds, views, more)
    local engines, named = more or {}, {}
    for n, view in pairs(views) do
      engines["node" .. n], named["node" .. n] = { answers = true, control = true, node_id = "id" .. n, members = members }, view
    end
    return watch.add_round(seconds * 1000, engines, named)
  end
end

test("rounds add up for each manager from its first answer", function()
  local watch, round = new_watch()
  round(0, { lost })
  round(10, { lost, lost })
  round(25, { lost, lost })
  same(25.0, watch.seconds("node1"))
  same(15.0, watch.seconds("node2"))
end)

test("a pause counts for at most 15 s, and a long pause starts the measurement again", function()
  local watch, round = new_watch()
  round(0, { lost })
  round(50, { lost })
  same(15.0, watch.seconds("node1"))
  round(111, { lost })
  same(0.0, watch.seconds("node1"))
end)

test("a leader, an unclear answer and a manager that refuses each start the measurement again", function()
  local refusing = { node2 = { answers = false, refuses = true, why = "403", site_address = "10.0.0.2", members = {} } }
  for _, case in ipairs{ { { { leader = "id3" } } }, { { lost, { why = "403" } } }, { { lost }, refusing } } do
    local watch, round = new_watch()
    round(0, { lost })
    round(10, { lost })
    assert(round(13, case[1], case[2]))
    same(nil, watch.seconds("node1"))
    round(16, { lost })
    same(0.0, watch.seconds("node1"))
  end
end)

test("managers that have answered in different rounds can be a majority", function()
  local _, round = new_watch()
  same(nil, (round(0, { lost, lost })))
  local doubt, is_final = round(3, { [1] = lost, [3] = lost })
  assert(is_final and doubt:find("node1, node2, node3 answer"))
end)

-- Without `targets`, a run could not compare the action with the names in its plan.
test("each action that changes members or destroys something declares its targets, or changes the whole cluster", function()
  local whole = { ["swarm.extract"] = true, ["swarm.unpack"] = true, ["swarm.put_in_place"] = true,
                  ["swarm.renew_certificates"] = true, ["ucp.restore"] = true, ["ucp.uninstall"] = true,
                  ["dtr.reconfigure"] = true }
  local only_starts = { ["swarm.start_engine"] = true, ["swarm.unlock"] = true }
  for _, family in ipairs{ "swarm", "ucp", "dtr" } do
    local definitions, files = H.family(family), assert(io.popen("cd \"$ROOT\" && ls stdlib/" .. family .. "/actions"))
    for file in files:lines() do
      local action, name = definitions[file:sub(1, -5)], family .. "." .. file:sub(1, -5)
      assert(action.targets or whole[name] or only_starts[name] or not (action.destroys or action.membership),
        name .. " has no targets")
    end
    files:close()
  end
end)

H.run()
