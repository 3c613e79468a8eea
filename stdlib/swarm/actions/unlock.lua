-- Unlock the engine of an autolocked swarm: POST /swarm/unlock.
--
-- The request does not return before the swarm has a leader, but the engine is unlocked even if the client does not wait for the answer. Until the swarm has a
-- leader, the engine is "pending" (seen on Docker Engine 20.10.24). So the request has a short timeout, and quorate reads the result from GET /info.

local patience = 10 -- seconds to wait for the answer

local function find_record(records, name)
  for id, r in pairs(records) do
    if r.name == name then return id, r end
  end
end

-- The keys to try, as functions that return a key, or nil and the reason. The swarm's current key does not unlock an engine that was off when the key was
-- changed (https://docs.docker.com/engine/swarm/swarm_manager_locking/#rotate-the-unlock-key).
local function find_keys(ctx, with)
  return {
    function()
      if not with.key_file then return nil, "the input key_file is not set" end
      local key, why = library "swarm/node_key".read_unlock_key(ctx, with.key_file)
      return key, not key and why or nil
    end,
    function()
      local via, engine = lib.spokesman(ctx, with.node, true)
      if not via then return nil, "no other manager can return the key" end
      local answer = engine:get("/swarm/unlockkey", { timeout = 20 })
      if not answer.ok then return nil, via .. ": " .. lib.request_text("GET /swarm/unlockkey", answer) end
      if (answer.body.UnlockKey or "") == "" then return nil, via .. " reports that the swarm has no unlock key any more" end
      return answer.body.UnlockKey
    end,
  }
end

return action {
  summary  = "Unlock the engine of an autolocked swarm, with the key from a file or with the key that an unlocked manager returns",
  describe = "unlock ${node}",
  timeout  = "3m",
  inputs   = { node = { type = "node", required = true, description = "node that has the locked engine" },
               key_file = { type = "path", exists = true, description = "file with the unlock key. Default: the key that an unlocked manager returns" } },
  outputs  = { node_id = { type = "string", description = "node ID" } },
  changes  = { "swarm" },
  on_unknown = "check",
  membership = "swarm",
  settle   = "60s",

  effect = function(state, with)
    local s = state.swarm
    local e = s.engines[with.node]
    if not e or not e.answers then return false, "its engine does not answer" end
    if e.local_state ~= "locked" then return { node_id = e.node_id or "" } end
    if next(s.managers) == nil then -- only the unlocked engine can name the other managers
      e.local_state, e.control, e.node_id = "pending", true, lib.future_id(with.node)
      return { node_id = e.node_id }
    end
    local m, id = library "swarm/identity".member_of(s, with.node)
    id = id or find_record(s.nodes, with.node) or lib.future_id(with.node)
    e.local_state, e.control, e.node_id, e.error = "active", m ~= nil, id, nil
    e.members = map(s.managers, function(o) return o.addr end)
    for other, n in pairs(s.nodes) do
      if other == id then
        n.state = "ready"
      elseif n.name == with.node then
        n.ghost, n.why = true, with.node .. " has another node ID now"
      end
    end
    if m then
      m.answers, m.reachability, m.members = true, "unknown", keys(s.managers)
      lib.settle(s)
      e.cluster_id = e.leader and s.cluster.id or nil
    end
    for _, other in pairs(s.engines) do
      if other.answers and (other.local_state == "pending" or other == e) then other.local_state = seen(s.quorum, "held") and "active" or "pending" end
    end
    return { node_id = id }
  end,

  done = function(state, with)
    local e = state.swarm.engines[with.node]
    if not e or not e.answers then return "pending" end
    return e.local_state ~= "locked" and { node_id = e.node_id or "" }
  end,

  run = function(ctx, with)
    local node = with.node
    local engine, reasons = ctx.docker(node), list{}
    local answer, its = lib.info(ctx, node)
    if not answer.ok then return lib.fail(ctx, node, "GET /info", answer) end
    if its.LocalNodeState ~= "locked" then return { node_id = its.NodeID or "" } end
    for _, find_key in ipairs(find_keys(ctx, with)) do
      local key, why = find_key()
      local sent = key and engine:post("/swarm/unlock", { UnlockKey = key }, { timeout = patience })
      if sent and (sent.ok or sent.status == 409 or sent.failure == "timeout") then -- 409: not locked any more (seen on Docker Engine 20.10.24)
        local open = lib.poll(ctx, 30, 0.5, function()
          local _, now = lib.info(ctx, node)
          return now.LocalNodeState and now.LocalNodeState ~= "locked" and now
        end)
        if not open then return ctx.fail(node .. ": quorate sent the unlock key, but the engine is still locked after 30 s", { unknown = true }) end
        if open.LocalNodeState == "error" then return ctx.fail(node .. ": it was unlocked, but cannot take part in the swarm: " .. tostring(open.Error)) end
        return { node_id = open.NodeID or "" }
      elseif sent and sent.status ~= 400 and sent.status ~= 401 then -- 400 and 401: the engine rejects the key (seen on Docker Engine 20.10.24)
        return lib.fail(ctx, node, "POST /swarm/unlock", sent)
      end
      reasons[#reasons + 1] = sent and lib.request_text("POST /swarm/unlock", sent) or why
    end
    return ctx.fail(lib.sentences{ node .. " is still locked", lib.sentences(reasons) } ..
      ". If the key was changed while " .. node .. " was off, use the old key: " ..
      suggest{ runbook = "swarm/unlock", inputs = { key_file = "FILE" } })
  end,
}
