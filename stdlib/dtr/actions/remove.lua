-- Remove replicas from the cluster: `docker/dtr remove --existing-replica-id A --replica-ids B,C`.
-- The tool needs a healthy replica, and a majority of the replicas must be healthy. Remove unhealthy replicas before you join new ones
-- (https://docs.mirantis.com/containers/v2.1/dockeree-products/dtr/dtr-admin/disaster-recovery/repair-a-single-replica.html).

local products = library "products"

local as_it_was, remember, through, drop, recount = lib.was, lib.before, lib.through, lib.drop, lib.recount

-- Selects the IDs in `with.replicas` that the state still contains, including replicas that are not members. → list of IDs
local function victims(d, with)
  local r = list{}
  for _, id in ipairs(with.replicas or {}) do
    if type(id) == "string" and d.replicas[id] then r[#r + 1] = id end
  end
  return r
end

-- The effect of removing replicas. → false if the cluster refuses the change
local function remove(state, before, with, ids, clear)
  local old = as_it_was(state, before)
  if #ids == 0 then return nil end
  local was = remember(old)
  local via, i = through(old, was, with.existing_replica)
  if not via or contains(ids, via) then return false end
  local d = state.dtr
  drop(state, was, via, i, ids, clear)
  recount(d, was)
end

return action {
  summary  = "Remove replicas from the DTR cluster, through a healthy replica",
  describe = "remove the DTR replicas ${replicas}",
  timeout  = "15m",
  inputs   = { existing_replica = { type = "string", required = true, description = "ID of a healthy replica to keep" },
               replicas = { type = "list", items = "string", required = true, description = "IDs of the replicas to remove" },
               nodes = { type = "list", items = "string",
                         description = "names of their nodes. A plan or an attestation can name a replica by its node" },
               protect_images = { type = "boolean", default = false, description = "fail if a volume dtr-registry-ID of these replicas may contain images" },
               image = { type = "image", description = "DTR's tool, such as docker/dtr:2.6.4; default: the image of the running version" },
               options = { type = "map", description = "more options of the tool, such as { debug: true }" },
               args = { type = "list", items = "string", description = "more arguments of the tool, such as [--debug]" },
               on = { type = "node", description = "node on which the tool runs; default: the node of the existing replica" } },
  changes  = { "dtr" },
  targets  = { "replicas", "nodes" },
  destroys = "the containers and volumes of the replicas that are removed, and the images in their volumes dtr-registry-ID if DTR stores them there",
  no_return = true,
  on_unknown = "check",
  membership = "dtr",
  settle   = "2m",

  effect = products.tool_effect(function(state, with, before)
    return remove(state, before, with, victims(as_it_was(state, before), with), true)
  end),

  outcomes = {
    partial = function(state, with, before)
      local ids = victims(as_it_was(state, before), with)
      if #ids < 2 then return false end
      return remove(state, before, with, take(ids, 1), true)
    end,
    late_error = function(state, with, before)
      local ids = victims(as_it_was(state, before), with)
      if #ids == 0 then return false end
      return remove(state, before, with, ids, false)
    end,
  },
  outcome_texts = { partial = "removes the first replica only", late_error = "removes the replicas, but leaves their containers running" },

  done = function(state, with)
    if lib.busy(state.dtr) then return "pending" end
    local d, told = state.dtr, false
    for _, id in ipairs(with.replicas or {}) do
      if d.replicas[id] then return false end
    end
    for _, r in pairs(d.replicas) do
      if r.health == "healthy" then
        told = true
        if any(with.replicas or list{}, function(id) return contains(r.members, id) end) then return false end
      end
    end
    return told and {} or "pending" -- only the member list of a healthy replica can confirm the removal
  end,

  images = lib.images,

  follow = lib.follow,

  run = function(ctx, with)
    local d, ids = dtr.observe(ctx), list{}
    for _, id in ipairs(with.replicas) do
      if d.replicas[id] or any(d.replicas, function(r) return contains(r.members, id) end) then ids[#ids + 1] = id end
    end
    if #ids == 0 then return {} end
    if contains(ids, with.existing_replica) then
      return ctx.fail("the replica " .. with.existing_replica .. " cannot be removed, because it is also " ..
        "'existing_replica'. Set 'existing_replica' to a healthy replica that stays")
    end
    local volumes = with.protect_images and dtr.image_volumes(d, map(ids, function(id) return { id = id } end)) or ""
    if volumes ~= "" then
      return ctx.fail("quorate removed no replica, because these volumes can have the only copy of images: " .. volumes ..
        ". To see the next steps: " .. suggest{ runbook = "dtr/repair-replicas" })
    end
    dtr.run_tool(ctx, { command = "remove", via = with.existing_replica, on = with.on, image = with.image, with = with, seen = d, within = 120,
      argv = list{ "--existing-replica-id", with.existing_replica, "--replica-ids", table.concat(ids, ",") },
      advice = "Check which replicas are left (" .. suggest("diagnose") .. "). If there is no healthy majority: " ..
        suggest{ runbook = "dtr/emergency-repair" },
      holds = function(now)
        for _, id in ipairs(ids) do
          local still = now.replicas[id]
          if still then return false, "the replica " .. id .. " is still there" .. (still.why and " (" .. still.why .. ")" or "") end
          for other, r in pairs(now.replicas) do
            if r.health == "healthy" and contains(r.members, id) then return false, "the replica " .. other .. " still counts " .. id .. " as a member" end
          end
        end
        return true
      end })
    return {}
  end,
}
