-- Restart the tasks of a service, so that the swarm spreads them over the nodes again: POST /services/{id}/update with ForceUpdate increased by 1.
-- This request corresponds to `docker service update --force`. The service's own settings for rolling updates apply
-- (https://docs.docker.com/engine/swarm/admin_guide/#force-the-swarm-to-rebalance).

local objects, health = library "swarm/objects", library "swarm/health"

-- Converts a duration such as "500ms", "30s", "5m" or "2h" to seconds. A number is returned unchanged.
local function seconds(v, default)
  if type(v) == "number" then return v end
  local n, unit = string.match(tostring(v or ""), "^(%d+%.?%d*)(%a+)$")
  local factor = unit and ({ ms = 0.001, s = 1, m = 60, h = 3600, d = 86400 })[unit]
  return n and factor and tonumber(n) * factor or default
end

return action {
  summary  = "Restart the tasks of a service, so that they are spread over the nodes again",
  describe = "restart the tasks of ${service}",
  timeout  = "15m",
  inputs   = { service = { type = "string", required = true, description = "name of the service" },
               wait = { type = "boolean", default = true, description = "wait for the end of the rolling update" },
               patience = { type = "duration", default = "10m", description = "how long the rolling update may take" } },
  changes  = { "swarm" },
  targets  = { "service" },
  destroys = "the running tasks of the service with their anonymous volumes. New tasks replace them, which can disrupt clients",
  losses   = { { text = "the running tasks of ${service} with their anonymous volumes" } },
  on_unknown = "check",

  before = function(state, with)
    local s = state.swarm.services[with.service]
    return { force_update = s and s.force_update or 0 }
  end,

  effect = function(state, with)
    local swarm = state.swarm
    local s = swarm.services[with.service]
    if not s or s.mode == "job" or not lib.decides(swarm) then
      return false, lib.refusal(swarm, not s and "the service does not exist" or s.mode == "job" and "the service is a job")
    end
    s.force_update, s.update = (s.force_update or 0) + 1, with.wait == false and "updating" or "completed"
    if with.wait == false then return end
    s.running, s.completed, s.problems = s.desired, nil, nil
    local nodes = health.suitable_nodes(swarm, s)
    if #nodes == 0 then return end
    s.spread = {}
    for i = 1, s.desired do
      local id = nodes[(i - 1) % #nodes + 1]
      s.spread[id] = (s.spread[id] or 0) + 1
    end
  end,

  outcomes = {
    paused = function(state, with)
      local s = state.swarm.services[with.service]
      if with.wait == false or not s or s.running < 1 or not lib.decides(state.swarm) then return false end
      s.force_update, s.update, s.running = (s.force_update or 0) + 1, "paused", s.running - 1
    end,
  },
  outcome_texts = { paused = "stops halfway: a new task does not start, and the update is paused" },

  done = function(state, with, before)
    local s = state.swarm.services[with.service]
    if not s then return false end
    if (s.force_update or 0) <= (before and before.force_update or 0) then return false end
    if with.wait == false or not health.lacks_tasks(s) and s.update ~= "updating" then return {} end
    return "pending"
  end,

  run = function(ctx, with)
    local replicas
    local via, engine, id = objects.update_service(ctx, with.service, function(spec)
      if spec.Mode.ReplicatedJob or spec.Mode.GlobalJob then return ctx.fail("service " .. with.service .. " is a job, so a forced update would run it again") end
      spec.TaskTemplate.ForceUpdate = (spec.TaskTemplate.ForceUpdate or 0) + 1
      replicas = spec.Mode.Replicated and spec.Mode.Replicated.Replicas
    end)
    if replicas == 0 or with.wait == false then return {} end -- without replicas, there are no tasks to wait for
    ctx.progress("rolling update")
    local state, message
    lib.poll(ctx, seconds(with.patience, 600), 1, function()
      local got = engine:get("/services/" .. id, { timeout = 20 })
      local update = got.ok and got.body.UpdateStatus
      if not update then return false end
      state, message = update.State, update.Message
      return state ~= "updating" and state ~= "rollback_started"
    end)
    if state ~= "completed" then
      local problem = state and "the update of service " .. with.service .. " is '" .. state .. "'" or
        "quorate could not read the state of the update of service " .. with.service
      return ctx.fail(via .. ": " .. problem .. (message and " (" .. message .. ")" or "") .. ". To see its tasks and their errors, run: docker service ps " .. with.service, { unknown = state == "updating" or state == nil })
    end
    return {}
  end,
}
