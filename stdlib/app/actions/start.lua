local machine, startup = library "app/machine", library "app/startup"
local definitions, text = library "app/definitions", library "common/text"

return action(machine.declare {
  summary = "Start the stopped or paused containers of these services, and wait until they work",
  describe = "start ${services}",
  inputs = { services = { type = "list", required = true, description = "their names" } },
  run = function(ctx, with, m)
    local containers = filter(m:list_all(), lib.is_current)
    local orphans = filter(definitions.list_orphans(m, containers), function(name) return contains(with.services, name) end)
    local services = filter(with.services, function(name) return not contains(orphans, name) end)
    if orphans[1] then
      (services[1] and ctx.progress or ctx.fail)("quorate does not start " .. text.names(orphans) ..
        ", which the Compose files no longer have. To remove such containers: docker compose up -d --remove-orphans")
    end
    for _, container in ipairs(containers) do
      local is_paused = container.State.Paused and contains(with.services, container.service)
      if is_paused then m.all[container.on]:docker("unpause", container.Id) end
    end
    local problem = startup.run(m, { containers = containers, services = services,
                                     name_of = function(container) return container.Id end })
    if problem then ctx.fail(problem) end
  end,
})
