-- Delete the record of a node that has left or is lost: DELETE /nodes/{id}. The action needs the ID, because two records can have the same host name
-- (https://github.com/moby/moby/issues/30059).
-- An engine refuses to delete the record if the node is Ready or is a member of Raft. A member must be demoted first (RemoveNode in
-- https://github.com/moby/swarmkit/blob/master/manager/controlapi/node.go). As long as lost managers could return together, their records must stay. Without
-- these records, the returned managers would elect their own leader (seen on Docker Engine 20.10.24).

local last_probe, merge, places = library "swarm/last_probe", library "merge", library "swarm/places"

-- The effect of demoting a node before its record is deleted. → false if the swarm refuses the change, or would lose its quorum
local function demoted(state, id)
  local s = state.swarm
  local n, m = s.nodes[id], s.managers[id]
  if not lib.decides(s) or id == s.leader or (n and n.state == "ready" and lib.engine_of(s, id)) then return false end
  if m then
    lib.leave_behind(state, id, m, keys(s.managers))
    lib.drop_member(s, id)
    if n then n.role, n.in_raft = "worker", false end
    lib.settle(s)
  end
  return s.quorum.held
end

local function removed(state, with)
  local s, id = state.swarm, with.node_id
  local place = s.nodes[id] and places.for_removal(s, with, s.nodes[id])
  if not demoted(state, id) then return false end
  local old = places.all(s)[with.name or ""]
  if place and (not old or places.succeeds(place, old)) then places.predict(s, with.name, place) end
  s.nodes[id] = nil
  return true
end

return action {
  summary  = "Delete the record of a node that is gone",
  describe = "remove the record ${node_id} of ${name}",
  timeout  = "3m",
  inputs   = { node_id = { type = "string", required = true, description = "ID of the record" },
               name = { type = "string", description = "name of the node, for messages" },
               left = { type = "boolean", default = false, description = "the node has just left the swarm, so it cannot return with its old state" },
               may_return = { type = "boolean", description = "the node needs an attestation, even if the engine of its machine is in no swarm or has another node ID" },
               place = { type = "string", enum = { "rejoin", "keep" }, description =
                         "the swarm keeps the role, labels and availability for the next join of the machine `name`. " ..
                         "With rejoin, a machine that answers is a fault until it has joined" },
               via = { type = "node", description = "a manager of the swarm that the step changes; only needed if the site has several swarms" } },
  changes  = { "swarm" },
  targets  = { "name", "node_id" },
  destroys = "the node's record with its labels",
  losses   = { { text = "the node ID of ${name|node_id}" },
               { text = "its labels", id = "swarm.labels ${name}", from = "labels" } },
  on_unknown = "check",
  membership = "swarm",

  before = function(state, with)
    local one = merge.state_of_one(state, with)
    local n = one and one.swarm.nodes[with.node_id]
    if not n then return {} end
    local id = swarm.node_id(one.swarm, with.name or "")
    local successor = id ~= with.node_id and one.swarm.nodes[id]
    local is_stored = with.place ~= nil and one.swarm.engines[with.name or ""] ~= nil
    if successor and (is_stored or next((places.find_missing(successor, n))) == nil) then return { labels = false } end
    return { labels = not is_stored and n.labels or nil } -- each later join of the machine applies its place
  end,

  attests = function(state, with)
    local one, s = merge.state_of_one(state, with), state.swarm
    local n = one and one.swarm.nodes[with.node_id]
    local e = n and n.name and s.engines[n.name]
    if with.left or not n or lib.engine_of(s, with.node_id) then return {} end
    if not with.may_return and (n.ghost or e and e.answers and e.local_state == "inactive") then return {} end
    if not with.may_return and library "swarm/identity".has_locked_successor(s, with.node_id, n) then return {} end
    local reason = lib.attest_reason(s, n, "quorate will delete its record. It is a " .. tostring(n.role))
    return { [lib.label(n, with.node_id)] = reason }
  end,

  effect = merge.effect_in_one(function(state, with)
    if not removed(state, with) then return false end
  end),

  outcomes = {
    half = merge.effect_in_one(function(state, with)
      local s = state.swarm
      if not s.nodes[with.node_id] or not s.managers[with.node_id] or not demoted(state, with.node_id) then return false end
    end),
    late_error = merge.effect_in_one(function(state, with)
      if not state.swarm.nodes[with.node_id] or not removed(state, with) then return false end
    end),
  },
  outcome_texts = { half = "demotes the node, but its record stays", late_error = "reports an error although it has succeeded" },

  done = function(state, with)
    local one = merge.state_of_one(state, with)
    if not one or not one.swarm.quorum.held then return "pending" end
    return one.swarm.nodes[with.node_id] == nil and {}
  end,

  run = function(ctx, with)
    local id, name = with.node_id, with.name or with.node_id
    ctx = merge.ctx_of_one(ctx, with.via)
    local via, engine, _, leader = lib.spokesman(ctx)
    if id == leader then return ctx.fail(via .. ": " .. name .. " (" .. id .. ") is the leader of the swarm, so quorate does not delete its record") end
    local record, got = lib.record(engine, id)
    if not record then
      if got.status == 404 then return {} end
      return lib.fail(ctx, via, "GET /nodes/" .. id, got)
    end
    local is_wiped = (((last_probe.get() or {}).nodes or {})[id] or {}).is_wiped
    local state, why
    local down = lib.poll(ctx, 60, 1, function()
      local r, g = lib.record(engine, id)
      state, why = r and r.Status.State, not r and lib.answer_text(g)
      return g.status == 404 or state == "down" or state == "disconnected" or is_wiped and state == "unknown"
    end)
    if why and not down then
      return ctx.fail(via .. ": quorate could not find out whether node " .. name .. " (" .. id .. ") is down (" .. why .. "), so its record stays")
    elseif not down then
      return ctx.fail(via .. ": node " .. name .. " (" .. id .. ") is '" .. tostring(state) ..
        "' in the swarm after 60 s, so it may still run. Run " .. suggest("diagnose"))
    end
    local place = with.place and places.for_removal(last_probe.get(), with, places.read_record(record))
    if place then places.store(ctx, engine, with.name, place, record) end
    if record.ManagerStatus then lib.demote(ctx, via, engine, id) end
    local deleted
    local done = lib.poll(ctx, 30, 1, function()
      deleted = engine:delete("/nodes/" .. id, { timeout = 25 })
      return deleted.ok or deleted.status == 404 or not (lib.no_leader(deleted.message) or lib.says(deleted, "out of sequence") or
        lib.says(deleted, "must be demoted"))
    end)
    if not done or not (deleted.ok or deleted.status == 404) then return lib.fail(ctx, via, "DELETE /nodes/" .. id .. " (" .. name .. ")", deleted) end
    return {}
  end,
}
