local machine, services, startup = library "app/machine", library "app/services", library "app/startup"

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
  is_way_back = true,
  outputs = { summary = "the state of the application" },
  run = function(_, _, m)
    local former = m:read_json(m.former_file)
    local function end_switch() m:each(function(own) own:run { "rm", "-rf", own.home .. "/switch" } end) end
    if not former then
      end_switch()
      return { summary = "The application has its former data." }
    end
    for tag, image in pairs(former.tags) do
      if image then m:try { "docker", "tag", image, tag } end
    end
    local notes = concat(list{ "" }, former.services[1] and services.bring_back(m, former) or list{})
    for _, container in ipairs(former.services[1] and {} or former.containers) do revive(m, container) end
    local running = unique(map(filter(former.containers, function(one)
      return lib.is_up(one) and m.all[one.on or m.job.node] ~= nil
    end), "service"))
    local problem = startup.run(m, { containers = former.containers, services = running,
                                     name_of = function(container) return not former.services[1] and container.Id end })
    end_switch()
    return { summary = "The application has its former data again" .. (problem and ", but " .. problem or ".") ..
               table.concat(notes, " ") }
  end,
})
