-- Add a replica: `docker/dtr join --ucp-node NODE --existing-replica-id A`. Add only one replica at a time, because each new replica changes the majority.
-- During a network cut, the new replica can join the side with fewer replicas, which can cause a split brain
-- (https://docs.mirantis.com/containers/v2.1/dockeree-products/dtr/dtr-admin/disaster-recovery/repair-a-single-replica.html). quorate never uses
-- `--unsafe-join`.

local products = library "products"

local as_it_was, remember, through, on, add, recount, future_id = lib.was, lib.before, lib.through, lib.on, lib.add, lib.recount, lib.future_id

local function new_id(with)
  return type(with.replica) == "string" and with.replica or future_id(with.node)
end

-- Finds the replica through which the new replica joins. → the groups of the replicas, the index of the found replica, and the side of the new replica; nil if
-- the cluster refuses the join
local function start(d, with)
  local was = remember(d)
  local via, i = through(d, was, with.existing_replica)
  if not via or on(d, with.node) then return nil end
  local node = d.nodes and d.nodes[with.node]
  return was, i, node and node.side
end

-- The index of the first member on the given side of a network cut; nil if this side has no member.
local function on_side(d, v, side)
  for i = 1, v.n do
    if v.mates[i] ~= 0 and d.replicas[v.ids[i]].side == side then return i end
  end
  return nil
end

-- Finds a replica that a network cut separates from replica i. The group of the separated replica must not be larger than the group of replica i. → the index
-- of the separated replica, or nil
local function minority(v, i)
  for j = 1, v.n do
    if v.mates[j] ~= 0 and v.sees[j] & v.sees[i] == 0 and v.alive[j] <= v.alive[i] then return j end
  end
  return nil
end

local function half(d, with, was, side)
  d.replicas[new_id(with)] = { node = with.node, answers = true, health = "unhealthy", members = list{}, volumes = "absent", side = side }
  recount(d, was)
end

return action {
  summary  = "Join a new replica to the DTR cluster",
  describe = "join a DTR replica on ${node}",
  timeout  = "20m",
  inputs   = { node = { type = "node", required = true, description = "UCP node that gets the new replica; the node must not have a replica" },
               existing_replica = { type = "string", required = true, description = "ID of a healthy replica" },
               replica = { type = "string", pattern = "^[0-9a-f]{12}$", description = "ID of the new replica; default: a random ID" },
               image = { type = "image", description = "DTR's tool, such as docker/dtr:2.6.4; default: the image of the running version" },
               http_port = { type = "integer", min = 1, max = 65535, description = "published HTTP port; default: the port of the existing replica" },
               https_port = { type = "integer", min = 1, max = 65535, description = "published HTTPS port; default: the port of the existing replica" },
               options = { type = "map", description = "more options of the tool, such as { skip-network-test: true }" },
               args = { type = "list", items = "string", description = "more arguments of the tool, such as [--debug]" },
               on = { type = "node", description = "node on which the tool runs; default: the node of the existing replica" } },
  outputs  = { replica = { type = "string", description = "ID of the new replica" } },
  changes  = { "dtr" },
  targets  = { "node", "replica" },
  on_unknown = "check",
  membership = "dtr",
  settle   = "5m",
  shows    = "1m",

  effect = products.tool_effect(function(state, with, before)
    local old = as_it_was(state, before)
    local was, i, side = start(old, with)
    if not was then return false end
    local own = old.replicas[was.ids[i]].side
    if old.cut and side and side ~= own then
      i = on_side(old, was, side)
      if not i then return false end
    end
    local d = state.dtr
    add(d, was, new_id(with), with.node, i, side or own)
    recount(d, was)
    return { replica = new_id(with) }
  end),

  outcomes = {
    minority = function(state, with, before)
      local old = as_it_was(state, before)
      if not old.cut then return false end
      local was, i, side = start(old, with)
      if not was or side then return false end
      local j = minority(was, i)
      if not j then return false end
      local d = state.dtr
      add(d, was, new_id(with), with.node, j, d.replicas[was.ids[j]].side)
      recount(d, was)
      return "ok"
    end,
    half = function(state, with, before)
      local old = as_it_was(state, before)
      local was, i, side = start(old, with)
      if not was then return false end
      half(state.dtr, with, was, side or old.replicas[was.ids[i]].side)
    end,
  },
  outcome_texts = { minority = "adds the replica to another side of the network cut", half = "creates containers, but adds no member" },

  -- Records the node of the existing replica. The tool runs on this node unless the input `on` is set.
  before = function(state, with) return lib.place(state, { replica = with.existing_replica }) end,

  done = function(state, with, before)
    local d = state.dtr
    if lib.busy(d) or lib.silent(d, with.node) or lib.silent(d, with.on or before and before.node) then return "pending" end
    local id, r = on(d, with.node)
    if not id then return false end
    if #r.members == 0 or r.health ~= "healthy" then return "pending" end
    return { replica = id }
  end,

  images = lib.images,

  follow = lib.follow,

  run = function(ctx, with)
    local d = dtr.observe(ctx)
    local there, old = on(d, with.node)
    if there then
      return ctx.fail(with.node .. ": this node has a replica already, " .. there .. " (" .. old.health .. "). " ..
        (#old.members > 0 and "Remove it first (dtr.remove)" or "It is not a member of the cluster, so destroy it first (dtr.destroy)"))
    end
    local argv = list{ "--ucp-node", lib.host_name(ctx, with.node), "--existing-replica-id", with.existing_replica }
    local existing = d.replicas[with.existing_replica] or {}
    lib.add_settings(argv, with, { ["replica-id"] = with.replica, ["replica-http-port"] = with.http_port or existing.http_port,
      ["replica-https-port"] = with.https_port or existing.port })
    dtr.run_tool(ctx, { command = "join", via = with.existing_replica, on = with.on, image = with.image, with = with, seen = d, argv = argv,
      advice = "If " .. with.node .. " has a new replica now, delete it before the next attempt. Use dtr.remove if the replica is a member, otherwise " ..
        "dtr.destroy.",
      holds = function(now)
        local id, r = on(now, with.node)
        if not id then return false, "there is no replica on " .. with.node end
        there = id
        if #r.members == 0 then return false, "the replica " .. id .. " is not a member of the cluster" end
        return r.health == "healthy", "the replica " .. id .. " is " .. r.health .. (r.why and " (" .. r.why .. ")" or "")
      end })
    return { replica = there }
  end,
}
