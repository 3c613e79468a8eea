-- Tests when quorate starts an engine a second time. tests/lab/swarm/registration.bats has the restart itself.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local swarm, test, same, library = H.family("swarm"), H.test, H.same, H.env.library
local down, well = "manager down reachable", "manager ready reachable"

local function make_record(words, i)
  local role, status, reachability = string.match(words, "(%a+) (%a+) ?(%a*)")
  return { ID = "id" .. i, Spec = { Role = role }, Status = { State = status },
           ManagerStatus = reachability ~= "" and { Reachability = reachability, Leader = i == 2 } or nil }
end

-- The number of restarts of node1. `case`: the records, of which the second one leads, and optionally `facts`, `local_state`,
-- `pending_until` and `ready_at` (in seconds), and `after`, the local state after a restart. Sets `log` to the last line.
local function count_restarts(case)
  local seconds, restarts, records = 0, 0, H.env.map({ table.unpack(case) }, make_record)
  local function get(node, path)
    if seconds >= (case.ready_at or math.huge) then records[1].Status.State = "ready" end
    local state = seconds < (case.pending_until or 0) and "pending" or restarts > 0 and case.after or case.local_state or "active"
    local own = node == "node1" and { NodeID = "id1", LocalNodeState = state } or { NodeID = "id2", ControlAvailable = true }
    return { ok = true, body = ({ ["/info"] = { Swarm = own }, ["/nodes"] = records, ["/nodes/id1"] = records[1] })[path] }
  end
  local ctx = { nodes = { node1 = { docker = true }, node2 = { docker = true } }, progress = tostring }
  function ctx.log(line) case.log = line end
  function ctx.fail(message) error(message, 0) end
  function ctx.now() return seconds * 1000 end
  function ctx.sleep(pause) seconds = seconds + pause end
  function ctx.all(tasks) return H.env.map(tasks, function(task) return task() end) end
  function ctx.docker(node) return { get = function(_, path) return get(node, path) end } end
  swarm.ask_engine = function() return {} end
  H.libs["swarm/last_probe"] = { get = function() return { leader = "id2", managers = { id2 = { name = "node2" } } } end }
  H.libs["swarm/startup"] = { read = function() return case.facts == nil and { node_id = "id1" } or case.facts end }
  H.libs["swarm/restart"] = { around = function() restarts = restarts + 1 end }
  library("swarm/registration").repeat_if_lost(ctx, "node1", { "stop" }, { "start" })
  return restarts
end

test("only an active engine that stays down restarts", function()
  same(1, count_restarts{ "worker down", well })
  same(1, count_restarts{ "worker down", well, pending_until = 10 })
  same(0, count_restarts{ "worker ready", well })
  same(0, count_restarts{ "worker down", well, ready_at = 15 })
  same(0, count_restarts{ "worker down", well, local_state = "pending" })
  same(0, count_restarts{ down, well, well, local_state = "locked" })
end)

test("a manager restarts only if the others keep the quorum", function()
  same(1, count_restarts{ down, well, well })
  same(0, count_restarts{ down, well, "worker ready" })
  same(0, count_restarts{ "manager down", well })
  same(0, count_restarts{ down, well, "manager ready unreachable" })
  same(0, count_restarts{ down, well, down })
end)

test("an engine does not restart without the certificate of its role", function()
  same(0, count_restarts{ "worker down", well, facts = {} })
  same(0, count_restarts{ "worker down", well, facts = { node_id = "id1", has_old_role = true } })
end)

test("unreadable files prevent a restart, and are no missing certificate", function()
  local case = { "worker down", well, facts = false }
  same(0, count_restarts(case))
  assert(case.log:find("could not read its files", 1, true))
end)

test("an error of the engine after the restart fails the step", function()
  local ok, message = pcall(count_restarts, { "worker down", well, after = "error" })
  assert(not ok and message:find("journalctl -u docker", 1, true))
end)

H.run()
