-- The former containers stay until the restored ones work. They lose their restart policies, so no boot starts them.

local machine, obstacles, project = library "app/machine", library "app/obstacles", library "app/project"
local lib = library "app"
local services, stack, startup = library "app/services", library "app/stack", library "app/startup"

-- Swarm deletes the anonymous volumes of a removed task, unless another container has them. `ignored`: IDs of containers
local function remove_services(m, ignored)
  local function list_tasks()
    return filter(m:list_all(), function(one) return lib.label(one, "swarm.task.id") and not contains(ignored, one.Id) end)
  end
  local present, mark = stack.list_services(m), "quorate.side=" .. m.job.project .. "-keeper"
  for _, task in ipairs(present[1] and filter(list_tasks(), lib.is_up) or {}) do
    local anonymous = filter(task.Mounts, function(mount) return mount.Name and lib.is_anonymous(mount.Name) end)
    local options = map(anonymous, function(mount) return "--volume=" .. mount.Name .. ":" .. mount.Destination end)
    if options[1] then
      m.all[task.on]:docker("create", "--label", mark, "--network", "none", options, task.Image, "never-started")
    end
  end
  if present[1] then m:docker("service", "rm", map(present, "ID")) end
  -- After a power cut, Docker never removes the container of a task that has not started (seen on 29.10.2).
  local function is_unstarted(task) return task.State.Status == "created" end
  for _ = 1, 600 do
    if all(list_tasks(), is_unstarted) then break end
    m.ctx.sleep(0.5)
  end
  local tasks = list_tasks()
  for _, task in ipairs(filter(tasks, is_unstarted)) do m.all[task.on]:try { "docker", "rm", task.Id } end
  local left = find(tasks, lib.is_up)
  if left then m.ctx.fail("A task of " .. m.job.project .. " does not stop on " .. left.on) end
  m:each(function(own) own:run_script([[docker ps -aq -f "label=$1" | xargs -r docker rm]], mark) end)
end

-- The head writes last, so its file shows that all machines with a part know of the restore.
local function keep_former(m)
  local function is_new(own) return (own == m or own.job.part ~= "-") and not own:read(own.former_file) end
  m:each(function(own)
    if not is_new(own) then return end
    obstacles.refuse(own, own:read_record(), lib.column(lib.read_rows(own:read(own.work .. "/places") or ""), "replace"))
  end)
  m:each(function(own)
    if own == m or not is_new(own) then return end
    own:write(own.former_file, json.encode { containers = filter(own:list(), lib.is_current), services = list{}, tags = {} })
  end)
  local former = m:read_json(m.former_file)
  if former then return former end
  local present = stack.list_services(m)
  former = { containers = filter(m:list_all(), lib.is_current), services = map(present, "Spec"),
             tags = project.read_tags(m, m:read_record()), places = services.read_places(m, present) }
  m:write(m.former_file, json.encode(former, { indent = true }))
  m:write(m.home .. "/switch/manager", "true")
  return former
end

local function stop_containers(m, former, only_restored)
  local ids = map(former.containers, "Id")
  local containers = startup.order(filter(m:list(), function(container)
    local is_spared = only_restored and contains(ids, container.Id) and not lib.is_former(container)
    return not lib.label(container, "swarm.task.id") and not is_spared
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
  outputs = { kept = "the copies of files in blocked volumes" },
  run = function(_, with, m)
    local former = not with.only_restored and keep_former(m) or m:read_json(m.former_file)
    if not former then return end
    -- A former task that does not stop must not block the way back.
    local is_removed = with.only_restored and not stack.list_services(m)[1]
    if m.info.Swarm.ControlAvailable then remove_services(m, is_removed and map(former.containers, "Id") or list{}) end
    stop_containers(m, former, with.only_restored)
    if not m.info.Swarm.ControlAvailable or with.only_restored then return end
    return { kept = table.concat(m:collect(library "app/volumes".replace_blocked), "\n") }
  end,
})
