-- Write the networks, configs, secrets and services of a swarm to a file: GET /networks, /configs, /secrets, /services.
-- An engine does not return the contents of secrets (https://docs.docker.com/reference/api/engine/). The file contains the environment variables and the
-- arguments of services. These values may contain passwords.

local objects = library "swarm/objects"

return action {
  summary  = "Write a swarm's networks, configs, services and secret names to a file that you can keep in git",
  describe = "export the swarm's objects to ${file}",
  inputs   = { file = { type = "path", required = true, description = "JSON with sorted keys, on this machine" } },
  outputs  = { services = { type = "integer", description = "number of services" }, secrets = { type = "integer", description = "number of secrets; the file does not have their contents" } },
  changes  = list{},
  on_unknown = "again",

  effect = function(state)
    if state.swarm and not lib.decides(state.swarm) then return false, lib.refusal(state.swarm) end
    return { services = count(state.swarm and state.swarm.services or {}), secrets = 0 }
  end,

  run = function(ctx, with)
    local via, engine = objects.spokesman(ctx)
    local declared = swarm.portable_objects(objects.list_all(ctx, via, engine))
    local ok, why = ctx.write(with.file, swarm.to_sorted_json(declared))
    if not ok then return ctx.fail(tostring(why)) end
    return { services = count(declared.services), secrets = count(declared.secrets) }
  end,
}
