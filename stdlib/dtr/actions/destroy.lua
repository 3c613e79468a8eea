-- Delete the containers and volumes of one replica: `docker/dtr destroy --replica-id A`.
-- The other replicas still count the deleted replica as a member
-- (https://docs.mirantis.com/containers/v2.1/dockeree-products/dtr/dtr-cli-reference/dtr-cli-destroy.html). So use this action only to delete all replicas
-- before a restore. In a running cluster, use `dtr.remove`.

local products = library "products"

-- The names that the containers or volumes of a replica can have. `what`: "containers" or "volumes"
local function names(what, id)
  local r = list{}
  for _, rows in ipairs{ products.dtr[what], products.dtr["old_" .. what] } do
    for _, row in ipairs(rows) do r[#r + 1] = "dtr-" .. row.value .. "-" .. id end
  end
  return r
end

-- quorate assumes that DTR's tool deletes all volumes of the replica. So this function does not use the tool. It deletes the containers and volumes through the
-- engine, except for the volume with the images.
local function destroy_except_images(ctx, d, id, node)
  if lib.busy(d) then return ctx.fail("DTR's tool runs on " .. next(d.busy) .. ". Wait until this tool has ended") end
  if not node then return ctx.fail("quorate does not know on which node the replica " .. id .. " runs. Add all nodes of DTR to the site") end
  products.delete(ctx, node, names("containers", id), filter(names("volumes", id), function(name) return name ~= "dtr-registry-" .. id end))
  return {}
end

return action {
  summary  = "Delete a replica's containers and volumes. The other replicas still count it as a member",
  describe = "destroy the DTR replica ${replica}",
  timeout  = "10m",
  inputs   = { replica = { type = "string", required = true, description = "ID of the replica" },
               keep_images = { type = "boolean", default = false, description = "keep the volume dtr-registry-ID. " ..
                 "quorate then deletes the replica without DTR's tool" },
               image = { type = "image", description = "DTR's tool, such as docker/dtr:2.6.4; default: the image of the running version" },
               options = { type = "map", description = "more options of the tool, such as { debug: true }" },
               args = { type = "list", items = "string", description = "more arguments of the tool, such as [--debug]" },
               on = { type = "node", description = "node on which the tool runs; default: the node of the replica" } },
  changes  = { "dtr" },
  targets  = { "replica" },
  destroys = "the containers and volumes of the replica, also dtr-registry-ID with its images unless the step keeps them",
  no_return = true,
  on_unknown = "check",
  membership = "dtr",

  effect = products.tool_effect(function(state, with, before)
    local old = lib.was(state, before)
    local r = old.replicas[with.replica]
    if not with.keep_images and (old.image_volumes or {})[with.replica] then state.dtr.image_volumes[with.replica] = nil end
    if not r and old.leftovers and old.leftovers[with.replica] then
      state.dtr.leftovers[with.replica] = nil
      lib.tally(state.dtr, lib.view(state.dtr), "predicted")
      return nil
    end
    if not r then return nil end
    if not r.answers then return false end
    local d, was = state.dtr, lib.before(old)
    d.replicas[with.replica] = nil
    lib.recount(d, was)
    lib.haunt(d, with.replica)
  end),

  outcomes = {
    volumes_only = function(state, with, before)
      local old = lib.was(state, before)
      if not old.replicas[with.replica] or not old.replicas[with.replica].answers then return false end
      local d, was = state.dtr, lib.before(old)
      local r = d.replicas[with.replica]
      r.volumes, r.health = "absent", "unhealthy"
      lib.recount(d, was)
    end,
  },
  outcome_texts = { volumes_only = "deletes its volumes, but not its containers" },

  before = lib.place,

  done = function(state, with, before)
    local d = state.dtr
    if lib.busy(d) or lib.silent(d, before and before.node) then return "pending" end
    if d.leftovers and d.leftovers[with.replica] then return false end
    local r = d.replicas[with.replica]
    return (not r or not r.answers and r.volumes == "absent") and {}
  end,

  images = lib.images,

  follow = lib.follow,

  run = function(ctx, with)
    local d, id = dtr.observe(ctx), with.replica
    local r, left = d.replicas[id], d.leftovers and d.leftovers[id]
    if not left and (not r or r.volumes == "absent" and not r.answers) then return {} end
    if r and not r.answers then
      return ctx.fail("the replica " .. id .. " does not answer (" .. tostring(r.why) .. "), so it cannot be deleted now. " ..
        "To remove only its membership, use dtr.remove.")
    end
    if with.keep_images then return destroy_except_images(ctx, d, id, left or r.node) end
    dtr.run_tool(ctx, { command = "destroy", via = id, on = with.on or left, image = with.image, with = with, seen = d,
      argv = list{ "--replica-id", id }, within = 120,
      advice = "To list the remaining parts, run `docker ps -a` and `docker volume ls`" .. lib.where(r and r.node or left) ..
        ", and look for names that end in -" .. id .. ".",
      holds = function(now)
        local still, at = now.replicas[id], now.leftovers and now.leftovers[id]
        if not at and (not still or not still.answers and still.volumes == "absent") then return true end
        return false, at and "the replica's volumes are still on " .. at or "the replica may still have containers or volumes"
      end })
    return {}
  end,
}
