-- Make a manager a worker: POST /nodes/{id}/update with Role "worker".
-- The engine refuses the demotion if the node is the last manager, or if the swarm would lose its quorum (UpdateNode in
-- https://github.com/moby/swarmkit/blob/master/manager/controlapi/node.go). The engine also cannot demote a former manager that is not a member of Raft (seen
-- on Docker Engine 20.10.24).

local last_probe, places = library "swarm/last_probe", library "swarm/places"

local function demoted(s, id)
  local n, m = s.nodes[id], s.managers[id]
  if not n or not lib.decides(s) then return false end
  if not m then return n.role == "worker" end
  lib.drop_member(s, id)
  n.role, n.in_raft = "worker", false
  local e = lib.engine_of(s, id)
  if e then e.control, e.leader = false, nil end
  lib.settle(s)
  return true -- plans do not rely on the engine's refusal, because the engine may not have detected all lost managers yet
end

local function id_of(state, with) return with.node_id or swarm.node_id(state.swarm, with.node) end

-- The name and the place of a manager that will join again. After its demotion, its record no longer shows its role.
local function find_place(s, id, with)
  local n = with.rejoin and s.nodes[id]
  if not n or not n.name or n.role ~= "manager" then return nil end
  return n.name, library "swarm/waiting_data".add_holds(s, n.name, places.for_rejoin(id, n, {}))
end

return action {
  summary  = "Make a manager a worker",
  describe = "demote ${node|node_id}",
  timeout  = "2m",
  inputs   = { node_id = { type = "string", description = "ID of the node" },
               node = { type = "node", description = "instead of node_id, for a node that gets a new ID in the same run" },
               rejoin = { type = "boolean", description =
                          "the node will leave, and join again as a manager. The swarm keeps this role until then" } },
  changes  = { "swarm" },
  targets  = { "node_id", "node" },
  destroys = "one vote of the swarm's quorum",
  on_unknown = "check",
  membership = "swarm",

  effect = function(state, with)
    local name, place = find_place(state.swarm, id_of(state, with), with)
    if not demoted(state.swarm, id_of(state, with)) then return false end
    if name then places.predict(state.swarm, name, place) end
  end,

  outcomes = {
    half = function(state, with)
      local s = state.swarm
      local n = s.nodes[id_of(state, with)]
      if not n or not n.in_raft or not lib.decides(s) then return false end
      n.role = "worker"
      return "unknown"
    end,
    late_error = function(state, with)
      if not demoted(state.swarm, id_of(state, with)) then return false end
    end,
  },
  outcome_texts = { half = "sets the role, but the node stays a member of Raft", late_error = "reports an error although it has succeeded" },

  done = function(state, with)
    local n = state.swarm.nodes[id_of(state, with)]
    if not n then return false end
    if n.role == "worker" and not n.in_raft then return {} end
    return n.role == "worker" and "pending" or false
  end,

  run = function(ctx, with)
    local id = with.node_id or with.node and select(2, lib.info(ctx, with.node, 30)).NodeID or ""
    if id == "" then return ctx.fail(with.node and with.node .. ": its engine reports no node ID" or "Set node_id or node") end
    local via, engine, _, _, own = lib.spokesman(ctx)
    local other, its = nil, nil
    -- After its demotion, this manager cannot be used to read the record.
    if own == id then other, its = lib.spokesman(ctx, via, true) end
    if other then via, engine = other, its end
    local record, got = lib.record(engine, id)
    if not record then return lib.fail(ctx, via, "GET /nodes/" .. id, got) end
    if not record.ManagerStatus and record.Spec.Role == "manager" then
      return ctx.fail(via .. ": node " .. id .. " has the role of a manager, but is not a member of Raft, so it cannot " ..
        "be demoted. Use swarm/reset-node for its machine.")
    end
    local name, place = find_place(last_probe.get(), id, with)
    if name then places.store(ctx, engine, name, place) end
    lib.demote(ctx, via, engine, id)
    return {}
  end,
}
