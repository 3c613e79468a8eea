-- Rebuild DTR as a cluster of one replica. The volumes of this replica must be usable.
-- The command is `docker/dtr emergency-repair --existing-replica-id A --yes`.
-- The tool checks the volumes, redeploys the components and removes all other replicas from the cluster
-- (https://docs.mirantis.com/containers/v2.1/dockeree-products/dtr/dtr-admin/disaster-recovery/repair-a-cluster.html).
-- Replicas that do not answer could return and form the old cluster again, so each of these replicas needs an attestation. The runbook tries another replica
-- only after quorate has confirmed that the tool has failed.

local products = library "products"

-- The effect of an emergency repair. `clear`: whether the tool removes the containers of the other replicas that answer.
local function repair(state, before, with, clear)
  local was, d = lib.before(lib.was(state, before)), state.dtr
  local r = d.replicas[with.replica]
  for id, other in pairs(d.replicas) do
    if id ~= with.replica then
      if not other.answers then
        lib.leave_behind(state, id)
      elseif clear then
        d.replicas[id] = nil
      end
    end
  end
  r.volumes, r.members, r.needed, r.stopped = "present", list{ with.replica }, nil, nil
  lib.recount(d, was, with.replica)
end

local function can(d, with)
  local r = d.replicas[with.replica]
  return r and r.answers and r.volumes ~= "absent" and r.volumes ~= "corrupt"
end

return action {
  summary  = "Rebuild DTR as a cluster of one replica, and drop all other replicas",
  describe = "repair DTR from the replica ${replica} alone",
  timeout  = "30m",
  inputs   = { replica = { type = "string", required = true, description = "ID of the replica to repair from (--existing-replica-id)" },
               overlay_subnet = { type = "string", description = "subnet of the overlay network dtr-ol" },
               prune = { type = "boolean", default = false, description = "delete the volumes of all other replicas too, with the images in them" },
               image = { type = "image", description = "DTR's tool, such as docker/dtr:2.6.4; default: the image of the running version" },
               options = { type = "map", description = "more options of the tool, such as { debug: true }" },
               args = { type = "list", items = "string", description = "more arguments of the tool, such as [--debug]" },
               on = { type = "node", description = "node on which the tool runs; default: the node of the replica" } },
  changes  = { "dtr" },
  targets  = { "replica" },
  destroys = "the membership of every other replica, and the data that only those replicas have. " ..
    "With prune, also their volumes and images",
  no_return = true,
  on_unknown = "check",
  membership = "dtr",
  settle   = "5m",

  attests = function(state, with)
    return lib.absent(state.dtr, with.replica)
  end,

  effect = products.tool_effect(function(state, with, before)
    if not can(lib.was(state, before), with) then return false end
    repair(state, before, with, true)
  end),

  outcomes = {
    fails_on_replica = function(state, with, before)
      local old = lib.was(state, before)
      if not old.replicas[with.replica] or not old.replicas[with.replica].answers then return false end
      local d, was = state.dtr, lib.before(old)
      local r = d.replicas[with.replica]
      r.volumes, r.health = "corrupt", "unhealthy"
      lib.recount(d, was)
    end,
    late_error = function(state, with, before)
      if not can(lib.was(state, before), with) then return false end
      repair(state, before, with, false)
    end,
  },
  outcome_texts = { fails_on_replica = "finds the volumes of this replica corrupt",
                    late_error = "makes a cluster of one, but leaves the containers of the others running" },

  before = lib.place,

  -- If the result is false, the runbook tries the next replica. So the result stays "pending" while the engine does not answer.
  done = function(state, with, before)
    if lib.busy(state.dtr) or lib.silent(state.dtr, before and before.node) then return "pending" end
    local r = state.dtr.replicas[with.replica]
    if not r then return false end
    if not r.answers then return "pending" end
    return #r.members == 1 and r.members[1] == with.replica and r.health == "healthy" and {}
  end,

  images = lib.images,

  follow = lib.follow,

  run = function(ctx, with)
    local d, id = dtr.observe(ctx), with.replica
    local r = d.replicas[id]
    if not r then return ctx.fail("there is no replica " .. id .. " on any engine that answers") end
    if r.volumes == "absent" then
      return ctx.fail("the volumes of replica " .. id .. " are gone, so DTR cannot be repaired from it. Try another replica, or " ..
        "restore a backup: " .. suggest{ runbook = "dtr/restore-from-backup", inputs = { file = "BACKUP" } })
    end
    local argv = lib.options(list{ "--existing-replica-id", id, "--yes" }, { ["overlay-subnet"] = with.overlay_subnet, prune = with.prune == true })
    dtr.run_tool(ctx, { command = "emergency-repair", via = id, on = with.on, image = with.image, with = with, seen = d, argv = argv,
      advice = "Make sure that the tool has ended, and then try another replica. If no replica can be repaired, restore a backup: " ..
        suggest{ runbook = "dtr/restore-from-backup", inputs = { file = "BACKUP" } },
      holds = function(now)
        local here = now.replicas[id]
        if not here then return false, "the replica " .. id .. " was not found" end
        if here.health ~= "healthy" then return false, "the replica " .. id .. " is " .. here.health .. (here.why and " (" .. here.why .. ")" or "") end
        return #here.members == 1 and here.members[1] == id, "the replica " .. id .. " counts " .. #here.members .. " members, but must count only itself"
      end })
    return {}
  end,
}
