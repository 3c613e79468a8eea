-- The former containers stay until the restored ones work. They lose their restart policies, so no boot starts them.

local machine, obstacles, project = library "app/machine", library "app/obstacles", library "app/project"
local lib = library "app"
local stack, startup = library "app/stack", library "app/startup"

-- Swarm deletes the anonymous volumes of a removed task, unless another container has them.
local function remove_services(m)
  local function list_tasks() return filter(m:list(), function(one) return lib.label(one, "swarm.task.id") ~= nil end) end
  local services, mark = stack.list_services(m), "quorate.side=" .. m.job.project .. "-keeper"
  for _, task in ipairs(services[1] and filter(list_tasks(), lib.is_up) or {}) do
    m:docker("create", "--label", mark, "--network", "none", "--volumes-from", task.Id, task.Image, "never-started")
  end
  if services[1] then m:docker("service", "rm", map(services, "ID")) end
  for _ = 1, 600 do
    if not list_tasks()[1] then break end
    m.ctx.sleep(0.5)
  end
  if any(list_tasks(), lib.is_up) then m.ctx.fail("A task of " .. m.job.project .. " does not stop") end
  m:run_script([[docker ps -aq -f "label=$1" | xargs -r docker rm]], mark)
end

local function stop_containers(m, former, only_restored)
  local ids = map(former.containers, "Id")
  local containers = startup.order(filter(m:list(), function(container)
    return not lib.label(container, "swarm.task.id") and not (only_restored and contains(ids, container.Id))
  end))
  if containers[1] then m:docker("update", "--restart=no", map(containers, "Id")) end
  for i = #containers, 1, -1 do
    local container = containers[i]
    m:docker("stop", container.Id)
    if not contains(ids, container.Id) then
      m:docker("rm", container.Id)
    elseif not lib.is_former(container) then
      m:docker("rename", container.Id, lib.name_of(container) .. lib.former_suffix)
    end
  end
end

return action(machine.declare {
  summary = "Stop an application for a restore, and keep its containers and definitions",
  describe = "stop the application, and keep its definitions",
  inputs = { only_restored = { type = "boolean", default = false, description = "only remove what the restore has created" } },
  run = function(_, with, m)
    local former = m:read_json(m.former_file)
    if with.only_restored and not former then return end
    if not former then
      local record = m:read_record()
      obstacles.refuse(m, record, lib.column(lib.read_rows(m:read(m.work .. "/places") or ""), "replace"))
      former = { containers = filter(m:list(), lib.is_current), services = map(stack.list_services(m), "Spec"),
                 tags = project.read_tags(m, record) }
      m:write(m.former_file, json.encode(former, { indent = true }))
    end
    if m.info.Swarm.ControlAvailable then remove_services(m) end
    stop_containers(m, former, with.only_restored)
  end,
})
