-- faults.lua SEED: writes now.yaml and site.yaml for a swarm with a random sequence of one to four faults. The first line of the output lists the lost
-- machines. Each further line describes a fault.

local here = arg[0]:match("^(.*)/")
package.path = here .. "/?.lua;" .. here .. "/../stdlib/?.lua;" .. package.path
local E, M = require "harness".env, require "cluster"
local pairs, keys, count, filter, map = E.pairs, E.keys, E.count, E.filter, E.map

local function pick(items) return items[math.random(#items)] end

-- Each fault changes the cluster `c`. `s` is the first swarm of the cluster, and `m` is a running machine of that swarm. `role`: the role that the machine must
-- have. `leader`: the fault needs a swarm with a leader. `apply` returns false if the fault is not possible.
local faults = {}

local function switch_off(_, _, m) m.state = "off" end
local function wipe(_, _, m) M.leave(m) end
local function rejoin(c, s, m)
  local manager = M.is_manager(m)
  M.leave(m)
  if not M.leader(s) then return false end
  M.join(c, m, s, manager)
end

faults.manager_lost = { role = "manager", apply = switch_off }
faults.worker_lost = { role = "worker", apply = switch_off }
faults.manager_wiped = { role = "manager", apply = wipe }
faults.worker_wiped = { role = "worker", apply = wipe }
faults.manager_rejoined = { role = "manager", apply = rejoin }
faults.worker_rejoined = { role = "worker", apply = rejoin }
faults.manager_demoted = { role = "manager", leader = true, apply = function(_, s, m) s.records[m.id].manager = false end }
faults.manager_damaged = { role = "manager", apply = function(_, _, m) m.state, m.error = "error", "manager stopped: irreparable WAL error" end }
faults.certificate_old = { apply = function(_, _, m) m.expires = "2026-12-05T00:00:00Z" end }

faults.certificate_expired = { apply = function(_, _, m)
  m.state, m.expires, m.error = "error", "2026-11-01T00:00:00Z", "certificate (1 - " .. m.id .. ") not valid after Sun, 01 Nov 2026 00:00:00 UTC"
end }

faults.majority_lost = { role = "manager", leader = true, apply = function(_, s, survivor)
  for id, r in pairs(M.members(s)) do
    if M.leader(s) and M.runs(s, id) and r.machine ~= survivor then r.machine.state = "off" end
  end
  return not M.leader(s)
end }

faults.manager_locked = { role = "manager", apply = function(c, _, m) c.autolock, m.state = true, "locked" end }

faults.all_locked = { role = "manager", apply = function(c, s)
  for id, r in pairs(M.members(s)) do
    if M.runs(s, id) then c.autolock, r.machine.state = true, "locked" end
  end
end }

faults.addresses_changed = { leader = true, apply = function(c)
  for i, m in ipairs(c.machines) do m.address = "10.0.1." .. i end
end }

faults.own_swarm = { role = "worker", apply = function(c, _, m)
  c.swarms[#c.swarms + 1] = { id = "second", records = {}, services = {} }
  M.join(c, m, c.swarms[#c.swarms], true)
end }

faults.cluster_forced = { role = "manager", apply = function(c, s, m)
  m.swarm = { id = s.id, records = { [m.id] = s.records[m.id] }, services = E.copy(s.services) }
  c.swarms[#c.swarms + 1] = m.swarm
end }

faults.tasks_stuck = { leader = true, apply = function(_, s)
  local service = s.services[pick(keys(s.services))]
  service.desired, service.stuck = service.desired + 1, service.stuck + 1
end }

faults.tasks_crowded = { leader = true, apply = function(_, s, m) s.services.web.spread = { [m.id] = s.services.web.running } end }

-- Whether runbooks can repair the cluster without manual work. If not, quorate refuses the repair and names the manual work that must come first.
local function has_runbook(c)
  local s = c.swarms[1]
  local members = M.members(s)
  local running = count(members, function(_, id) return M.runs(s, id) end)
  local intact = running + count(members, function(r, id) return M.has_state(s, id) and r.machine.state == "locked" end)
  local has_new_address = E.any(members, function(r) return r.address ~= r.machine.address end)
  if intact == 0 then return false end -- only a backup can restore the swarm
  if c.autolock and intact <= count(members) // 2 then return false end -- quorate never forces a new cluster in an autolocked swarm
  if has_new_address then -- swarm/change-address needs all managers, and at least two running nodes
    return #c.swarms == 1 and running == count(members) and count(s.records, function(_, id) return M.runs(s, id) end) > 1
  end
  return #c.swarms == 1 or #c.swarms == 2 and M.leader(s) ~= nil -- swarm/merge needs exactly two swarms, each with a quorum
end

-- Returns the cluster and a line for each fault, or nil if the sequence is not possible.
local function try_sequence(length)
  local c, story = M.new(pick{ 3, 3, 3, 5, 5, 1 }, math.random(3), false), {}
  local s = c.swarms[1]
  for i = 1, length do
    local name = pick(keys(faults))
    local fault = faults[name]
    local machines = filter(c.machines, function(m)
      return m.swarm == s and m.state == "active" and (not fault.role or M.is_manager(m) == (fault.role == "manager"))
    end)
    if #machines == 0 or fault.leader and not M.leader(s) then return nil end
    local m = pick(machines)
    if fault.apply(c, s, m) == false or not has_runbook(c) then return nil end
    for _, swarm in ipairs(c.swarms) do M.schedule(swarm) end
    story[i] = name .. " " .. m.name
  end
  return c, story
end

local function to_json(v)
  if type(v) ~= "table" then return string.format("%q", v) end
  if getmetatable(v) then return "[" .. table.concat(map(v, to_json), ", ") .. "]" end
  return "{" .. table.concat(map(keys(v), function(k) return to_json(k) .. ": " .. to_json(v[k]) end), ", ") .. "}"
end

local function write(path, v) assert(assert(io.open(path, "w")):write(to_json(v), "\n")):close() end

math.randomseed((assert(math.tointeger(arg[1]), "usage: faults.lua SEED")))
local length, c, story = math.random(4), nil, nil
repeat c, story = try_sequence(length) until c
local world = M.to_world(c)
write("now.yaml", world)
write("site.yaml", { site = "random", nodes = world.nodes, inputs = { ["swarm/unlock"] = { key_file = "unlock-key" } } })
print(table.concat(map(filter(c.machines, function(m) return m.state == "off" or m.state == "error" end), "name"), " "))
print(table.concat(story, "\n"))
