local machine, startup = library "app/machine", library "app/startup"

return action(machine.declare {
  summary = "Start the stopped or paused containers of these services, and wait until they work",
  describe = "start ${services}",
  inputs = { services = { type = "list", required = true, description = "their names" } },
  run = function(ctx, with, m)
    local containers = filter(m:list(), lib.is_current)
    for _, container in ipairs(containers) do
      if container.State.Paused and contains(with.services, container.service) then m:docker("unpause", container.Id) end
    end
    local problem = startup.run(m, { containers = containers, services = with.services,
                                     name_of = function(container) return container.Id end })
    if problem then ctx.fail(problem) end
  end,
})
