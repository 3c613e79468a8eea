-- Write the networks, configs, secrets and services of a swarm to a file: GET /networks, /configs, /secrets, /services.
-- An engine does not return the contents of secrets (https://docs.docker.com/reference/api/engine/). The file contains the environment variables and the
-- arguments of services. These values may contain passwords.

local objects = library "swarm/objects"

-- A swarm that was set up anew after a disaster has no services, and an engine can omit all networks (see objects.list_all). The
-- old export is the only copy of these objects then. → the kind of objects that the new export would lose completely, or nil
local function find_lost_kind(ctx, file, listed, declared)
  local kinds = list{}
  if count(declared.services) == 0 then kinds[#kinds + 1] = "services" end
  if not listed.has_networks then kinds[#kinds + 1] = "networks" end
  if #kinds == 0 or not ctx.stat(file) then return nil end
  local old, why = ctx.text(file, 16 << 20)
  if not old then return ctx.fail("quorate cannot check the old export, and does not replace it: " .. tostring(why)) end
  return find(kinds, function(kind) return string.find(old, '"' .. kind .. '"%s*:%s*{%s*"') ~= nil end)
end

return action {
  summary  = "Write a swarm's networks, configs, services and secret names to a file that you can keep in git",
  describe = "export the swarm's objects to ${file}",
  timeout  = "5m",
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
    local listed = objects.list_all(ctx, via, engine)
    local declared = swarm.portable_objects(listed)
    local lost = find_lost_kind(ctx, with.file, listed, declared)
    if lost then
      return ctx.fail(with.file .. " has " .. lost .. ", but " .. via .. " lists none, so quorate did not replace the file. " ..
        "swarm/recreate-objects can create them again. If you do not need them any more, delete the file, or export to " ..
        "another file.")
    end
    local ok, why = ctx.write(with.file, swarm.to_sorted_json(declared))
    if not ok then return ctx.fail(tostring(why)) end
    return { services = count(declared.services), secrets = count(declared.secrets) }
  end,
}
