-- `docker service rollback`. With this query, the swarm ignores the body, and uses PreviousSpec (UpdateService in
-- https://github.com/moby/swarmkit/blob/master/manager/controlapi/service.go).

local objects = library "swarm/objects"

local options = { timeout = 30, newest_api = true }

return action {
  summary  = "Give a service the settings from before its failed update",
  describe = "roll back ${service}",
  timeout  = "3m",
  inputs   = { service = { type = "string", required = true, description = "name of the service" },
               update = { type = "string", required = true, description = "`failed_update.began` of the service" } },
  changes  = { "swarm" },
  targets  = { "service" },
  destroys = "the new settings of the service, and its running tasks with their anonymous volumes",
  losses   = { { text = "the update of ${service}, and its running tasks" } },
  on_unknown = "check",

  effect = function(state, with)
    local service = state.swarm.services[with.service]
    if not service or not lib.decides(state.swarm) then
      return false, lib.refusal(state.swarm, not service and "the service does not exist")
    end
    service.failed_update, service.update = nil, "rollback_started"
  end,

  done = function(state, with)
    local service = state.swarm.services[with.service]
    return service ~= nil and string.find(service.update or "", "^rollback") ~= nil and {}
  end,

  -- A second rollback would bring the failed version back, so the request is for one version of the service.
  run = function(ctx, with)
    local via, engine = objects.spokesman(ctx)
    local path = "/services/" .. with.service
    local got = engine:get(path, options)
    if not got.ok then return lib.fail(ctx, via, "GET " .. path, got) end
    local status = got.body.UpdateStatus or {}
    if status.StartedAt ~= with.update or string.find(status.State or "", "^rollback") then
      return ctx.fail(with.service .. " has got another update since the plan. Run " .. suggest("diagnose"))
    end
    local query = "/update?rollback=previous&version=" .. got.body.Version.Index
    local put = engine:post("/services/" .. got.body.ID .. query, got.body.Spec, options)
    if not put.ok then return lib.fail(ctx, via, "POST " .. path .. "/update", put) end
    return {}
  end,
}
