local machine, stack, startup = library "app/machine", library "app/stack", library "app/startup"

local function revive(m, container)
  local present = m:get("/containers/" .. container.Id .. "/json")
  if not present then return end
  if lib.is_former(present) then m:docker("rename", container.Id, lib.name_of(container)) end
  m:post("/containers/" .. container.Id .. "/update", { RestartPolicy = container.HostConfig.RestartPolicy },
         "update " .. lib.name_of(container))
end

return action(machine.declare {
  summary = "Start the containers or services again that app.stop has stopped",
  describe = "start the former application again",
  outputs = { summary = "the state of the application" },
  run = function(_, _, m)
    local former = m:read_json(m.former_file)
    if not former then return { summary = "The application has its former data." } end
    local notes, present = list{ "" }, map(stack.list_services(m), function(service) return service.Spec.Name end)
    for tag, image in pairs(former.tags) do
      if image then m:try { "docker", "tag", image, tag } end
    end
    for _, spec in ipairs(former.services) do
      local task, container = stack.find_task(former.containers, spec.Name), spec.TaskTemplate.ContainerSpec
      if task then container.Mounts = lib.name_volumes(container.Mounts, task) end
      if not contains(present, spec.Name) then notes[#notes + 1] = stack.create_service(m, spec, task ~= nil) end
    end
    for _, container in ipairs(former.services[1] and {} or former.containers) do revive(m, container) end
    local services = unique(map(filter(former.containers, lib.is_up), "service"))
    local problem = startup.run(m, { containers = former.containers, services = services,
                                     name_of = function(container) return not former.services[1] and container.Id end })
    m:run { "rm", "-r", m.home .. "/switch" }
    return { summary = "The application has its former data again" .. (problem and ", but " .. problem or ".") ..
               table.concat(notes, " ") }
  end,
})
