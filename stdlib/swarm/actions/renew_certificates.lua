-- Give every node a new certificate by rotating the swarm's CA: POST /swarm/update with a higher ForceRotate, like `docker swarm ca --rotate`.
--
-- The API has no request that renews the certificate of one node (https://docs.docker.com/reference/api/engine/). During a rotation, the swarm asks the nodes
-- to renew their certificates. The rotation ends when every node has a certificate of the new CA (rootRotationReconciler in
-- https://github.com/moby/swarmkit/blob/master/ca/reconciler.go). quorate assumes that the join tokens then change.

local with_engine = library "docker/nodes".with_engine

local patience = 240 -- seconds

-- Logs the new expiry time of each certificate that quorate can read. → the outputs of the action
local function log_expiry(ctx)
  ctx.all(map(with_engine(ctx.nodes), function(_, name)
    return function()
      local answer = lib.info(ctx, name)
      local ends = answer.ok and seen(swarm.read_engine_files(ctx, name, answer.body), "cert_expires")
      if ends then ctx.log(name .. " has a new certificate, valid until " .. ends) end
    end
  end))
  return {}
end

-- The nodes whose certificate does not come from the CA with this public key; nil if GET /nodes fails.
local function waiting(engine, key)
  local nodes = engine:get("/nodes", { timeout = 20 })
  if not nodes.ok then return nil end
  local r = list{}
  for _, n in ipairs(nodes.body) do
    local about = n.Description or {}
    if (about.TLSInfo or {}).CertIssuerPublicKey ~= key then r[#r + 1] = (about.Hostname or n.ID) .. " (" .. tostring(n.Status and n.Status.State) .. ")" end
  end
  return sorted(r)
end

return action {
  summary  = "Renew the certificates of all nodes by rotating the swarm's CA",
  describe = "renew the certificates of all nodes",
  timeout  = "6m",
  changes  = { "swarm" },
  on_unknown = "again", -- if a rotation is in progress, the action only waits for its end
  membership = "swarm",

  effect = function(state)
    local s = state.swarm
    if not lib.decides(s) then return false, lib.refusal(s) end
    for id, n in pairs(s.nodes) do
      if n.state ~= "ready" then return false, lib.label(n, id) .. " is " .. n.state .. ", so it cannot renew its certificate" end
    end
    for _, e in pairs(s.engines) do
      if e.node_id and s.nodes[e.node_id] then e.cert_expires = nil end -- the swarm chooses the new time
    end
  end,

  run = function(ctx)
    local via, engine = lib.spokesman(ctx)
    local got = engine:get("/swarm", { timeout = 20, newest_api = true })
    if not got.ok then return lib.fail(ctx, via, "GET /swarm", got) end
    if got.body.RootRotationInProgress == nil then return ctx.fail(via .. ": its engine cannot rotate the CA. Docker Engine 17.06 or later is needed") end
    if not got.body.RootRotationInProgress then
      local spec = got.body.Spec
      local ca = spec.CAConfig or {}
      if swarm.has_custom_ca(got.body) then
        return ctx.fail(via .. ": the swarm uses a custom CA, and quorate does not replace this CA. Ask the administrator of the CA to renew the certificates")
      end
      ca.ForceRotate = (ca.ForceRotate or 0) + 1
      spec.CAConfig = ca
      local put = engine:post("/swarm/update?version=" .. tostring(got.body.Version.Index), spec, { timeout = 30, newest_api = true })
      if not put.ok then return lib.fail(ctx, via, "POST /swarm/update", put) end
    end
    ctx.progress("waiting until every node has a new certificate")
    local late
    local ended = lib.poll(ctx, patience, 2, function()
      local now = engine:get("/swarm", { timeout = 20 })
      late = now.ok and waiting(engine, (now.body.TLSInfo or {}).CertIssuerPublicKey) or late
      return now.ok and now.body.RootRotationInProgress == false and late and #late == 0
    end)
    if ended then return log_expiry(ctx) end
    return ctx.fail(via .. ": the rotation of the CA has begun, but has not ended after " .. patience .. " s" ..
      (late and #late > 0 and ". These nodes have no new certificate: " .. table.concat(late, ", ") or "") ..
      ". The rotation ends when every node is ready. Start the missing nodes, or run " ..
      suggest("diagnose") .. " to remove them", { unknown = true })
  end,
}
