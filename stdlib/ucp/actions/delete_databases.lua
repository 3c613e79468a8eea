-- Delete the copy of UCP's databases on a machine that has left the swarm. quorate assumes that the machine could otherwise use its damaged copy when it joins
-- the swarm again. Every manager has a copy
-- (https://github.com/docker/docs/blob/3ac7303c6ab1/ee/ucp/admin/monitor-and-troubleshoot/troubleshoot-configurations.md). The action keeps the certificates
-- and all other volumes.

local products = library "products"

-- Why the copy on the node may still be needed; nil if it can be deleted. `local_state`: the state of the node's engine in the swarm.
local function refusal(u, node, local_state)
  if local_state ~= "inactive" then return "quorate could not confirm that this node has left the swarm" end
  for _, key in ipairs{ "kv", "auth" } do
    local healthy = count(u.managers, function(m, name) return name ~= node and m.ping == "healthy" and m[key] ~= "stopped" and m[key] ~= "absent" end)
    if healthy < lib.majority(u.managers, key).needed then return "too few other managers are healthy" end
  end
  return nil
end

return action {
  summary  = "Delete the copy of UCP's databases on a machine that has left the swarm",
  describe = "delete the copy of UCP's databases on ${node}",
  timeout  = "5m",
  inputs   = { node = { type = "node", required = true, description = "a former manager that is in no swarm" } },
  needs    = { "swarm" },
  changes  = { "ucp" },
  targets  = { "node" },
  destroys = "the node's volumes ucp-kv and ucp-auth-store-data",
  losses   = { { text = "the volumes ucp-kv and ucp-auth-store-data of ${node}" } },
  on_unknown = "again",
  membership = "ucp",

  effect = function(state, with)
    local u, s = state.ucp, state.swarm
    local e = s.engines[with.node]
    local why = not s.quorum.held and "the swarm has no quorum" or refusal(u, with.node, e and e.answers and e.local_state)
    if why then return false, why end
    u.managers[with.node] = nil
    lib.recount(u)
  end,

  run = function(ctx, with)
    local node, engine, u = with.node, ctx.docker(with.node), ucp.observe(ctx)
    local info = engine:get("/info", { timeout = 30 })
    local why = refusal(u, node, info.ok and (info.body.Swarm or {}).LocalNodeState)
    if why then return ctx.fail(node .. ": quorate did not delete UCP's databases, because " .. why .. " (" .. ucp.picture(u) .. ")") end
    products.delete(ctx, node, map(products.ucp.manager_containers, "value"), map(products.ucp.manager_volumes, "value"))
    return {}
  end,
}
