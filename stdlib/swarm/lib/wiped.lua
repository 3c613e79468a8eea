-- Counts the managers that can still have the state of a swarm without a leader. If they are no majority, no election can
-- succeed, and a wait for one is needless. The count uses the survivors' list of managers, so each sign that this list is old,
-- or that a manager runs elsewhere, is a doubt.

local address = library "common/address"
local lib = {}

local least_uptime = 60 * 1000 -- ms. A manager learns the present list from the leader soon after its start

local confirmed = {} -- by node ID. Like lib/loss_watch.lua, this is valid only in the process that has forced the cluster

local function is_empty(e) return e.answers and e.local_state == "inactive" and e.swarm_dir == "empty" end

-- A locked or broken engine does not say what it knows.
local function agrees(e, members)
  if is_empty(e) then return true end
  if not e.answers or not e.node_id or e.local_state ~= "active" and e.local_state ~= "pending" then return false end
  return all(e.members, function(addr, id) return members[id] == addr end) and
    (not e.control or members[e.node_id] ~= nil and count(e.members) == count(members))
end

-- Each start of an engine creates the network `bridge` again (seen on Docker Engine 20.10.24 and 28.5.2). A manager that runs
-- elsewhere keeps a connection to the survivor. The listening socket proves that the shell sees the network of the engine.
local function is_undisturbed(ctx, name, engines)
  local e, known = engines[name], {}
  if e.swarm_dir ~= "present" then return false end
  local port = string.match(e.members[e.node_id], ":(%d+)$") or "2377"
  local script = 'PATH=$PATH:/usr/sbin:/sbin; date +%s && ss -tna "sport = :$1"'
  local got = ctx.exec{ argv = list{ "sh", "-c", script, "quorate", port }, on = name, timeout = 10, reads = true }
  if not got.ok or not string.find(got.stdout, "\nLISTEN ") then return false end
  for _, other in pairs(engines) do
    known[address.host_key(other.address) or ""], known[address.host_key(other.site_address) or ""] = true, true
  end
  for peer in string.gmatch(got.stdout, "\nESTAB +%d+ +%d+ +%S+ +(%S+)") do
    local host = address.host_key(string.match(peer, "::ffff:([%d.]+)") or peer)
    if host and not known[host] then return false end
  end
  local bridge = ctx.docker(name):get("/networks/bridge?scope=local", { timeout = 5 })
  local started = bridge.ok and swarm.parse_time(bridge.body.Created)
  return started and tonumber(string.match(got.stdout, "(%d+)\n")) * 1000 - started >= least_uptime
end

-- The IDs of the managers that have lost their state, if the others are certainly no majority; otherwise nil.
-- `engines`: from swarm.read_engine, by name. `views`: from swarm.ask_managers.
function lib.find(ctx, engines, views)
  local survivors = keys(views)
  if #survivors == 0 or not all(views, "lost") then return nil end
  local members = engines[survivors[1]].members
  if not all(ctx.nodes, function(_, name) return engines[name] and agrees(engines[name], members) end) then return nil end
  local ids = keys(filter(members, function(addr, id)
    return not any(engines, function(e) return e.node_id == id end) and
      any(engines, function(e) return is_empty(e) and address.same_host(e.site_address, addr) end)
  end))
  if count(members) - #ids >= quorum(count(members)) then return nil end
  return all(survivors, function(name) return is_undisturbed(ctx, name, engines) end) and ids or nil
end

-- Keeps the result of the last count before a force.
function lib.confirm(ids)
  confirmed = {}
  for _, id in ipairs(ids or {}) do confirmed[id] = true end
end

-- Sets `is_wiped` in the records of these managers. `s` is state.swarm.
function lib.mark(s)
  for id in pairs(confirmed) do
    local n = s.nodes[id]
    if n and n.ghost and not n.in_raft then n.is_wiped = true end
  end
end

-- Whether the leader only has not noticed yet that the node of this record is gone.
function lib.is_gone(n) return n.is_wiped == true and n.state == "unknown" end

return lib
