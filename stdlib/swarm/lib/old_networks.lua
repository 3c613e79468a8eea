-- Makes sure that an engine that has left a swarm has removed the swarm's networks.
--
-- The engine removes these networks a few seconds after it has answered the request to leave. If it joins earlier, it keeps a
-- network with the old address of its load balancer. The swarm can assign this address again, and the new tasks of the node may
-- reach no other task (seen on Docker Engine 28.5.2). The API cannot delete the networks, because it sends this request to a
-- manager.
--
-- If the node's record changes while the engine leaves, the engine can keep its ingress network until it restarts: the removal
-- waits behind a setup that waits for the next join (setupIngress in
-- https://github.com/moby/moby/blob/v20.10.24/daemon/network.go). After that join, the removal fails if a task has already
-- attached (seen on Docker Engine 20.10.24).

local text, swarm_lib = library "common/text", library "swarm"
local last_probe = library "swarm/last_probe"
local lib = {}

local patience = 30 -- seconds

-- The names of an engine's swarm networks, by ID. nil if the engine does not list its networks.
local function read_networks(engine)
  local got, r = engine:get("/networks", { timeout = 20 }), {}
  if not got.ok or type(got.body) ~= "table" then return nil end
  for _, n in ipairs(got.body) do
    if n.Scope == "swarm" then r[n.Id] = n.Name end
  end
  return r
end

local function has_root_shell(ctx, node)
  return ctx.nodes[node].shell == "ssh" and (last_probe.engine(node) or { swarm_dir = "unknown" }).swarm_dir ~= "unknown"
end

-- The sentences for the plan of a join. Without containers, the restart interrupts nothing.
function lib.describe(ctx, join)
  local own = seen(last_probe.engine(join.node) or {}, "standalone")
  if not own or not has_root_shell(ctx, join.node) then return list{} end
  return list{ "If its engine keeps an old network, quorate restarts it, which stops " ..
               text.few_names(map(own.containers, "name")) .. " for a moment." }
end

-- Only a restart removes such a network. quorate does it only if each container then starts again. → nil, or why it has not
local function restart(ctx, node, root)
  if not has_root_shell(ctx, node) then return "quorate has no root shell there" end
  local lost = library "swarm/standalone".describe_not_returning(ctx, node)
  if lost then return string.sub(lost, 1, -2) end
  ctx.log(node .. ": quorate restarts its engine, because it has kept a network from before it left the swarm")
  return library "swarm/restart".around_outside(ctx, node, root, function() return { ok = true } end)
end

-- Fails if the inactive engine `node` keeps a network of the swarm that it will join, also after a restart. `manager`: the engine
-- of a manager of this swarm.
function lib.remove(ctx, node, manager, root)
  local left = read_networks(ctx.docker(node))
  if next(left or {}) == nil then return end
  local used = read_networks(manager) or left
  local function is_clean()
    left = filter(read_networks(ctx.docker(node)) or left, function(_, id) return used[id] ~= nil end)
    return next(left) == nil
  end
  ctx.progress("waiting until the engine has removed its old networks")
  if swarm_lib.poll(ctx, patience, 0.5, is_clean) then return end
  local problem = restart(ctx, node, root)
  if not problem and is_clean() then return end
  return ctx.fail(node .. ": its engine still has " .. text.plural(count(left), "the network ", "the networks ") ..
    text.few_names(sorted(left)) .. " from before it left the swarm, so its tasks could not reach other tasks. " ..
    (problem and "A restart by this step was not possible (" .. problem .. "). " or "") .. "Restart the engine of " .. node ..
    ", and repeat this step. To restart it: " .. suggest{ runbook = "swarm/restart", inputs = { nodes = node } })
end

return lib
