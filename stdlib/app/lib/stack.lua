-- The objects of a Swarm stack. A backup has them in the format of swarm/export-objects, beside a folder with the secrets.

local lib, objects = library "app", library "swarm/objects"
local stack = {}

-- No request returns a secret. An engine has it in a tmpfs, which can exist only in its own mount namespace.
local copy_script = [[
umask 077
mkdir -p "${2%/*}"
for view in '' $(grep -ls '^dockerd' /proc/[0-9]*/comm | sed 's/comm$/root/'); do
  [ ! -f "$view$1" ] || exec cp -p "$view$1" "$2"
done
echo "a task has no file for $2" >&2
exit 1
]]

function stack.list_services(m)
  return filter(m.info.Swarm.ControlAvailable and m:get "/services" or list{}, function(service)
    return (service.Spec.Labels or {})["com.docker.stack.namespace"] == m.job.project
  end)
end

-- The secrets and configs of a service, as { kind, name, id, target }.
function stack.list_files(spec)
  local files = list{}
  for kind, folder in pairs { Secret = "/run/secrets/", Config = "/" } do
    for _, entry in ipairs(spec.TaskTemplate.ContainerSpec[kind .. "s"] or {}) do
      files[#files + 1] = entry.File and { kind = string.lower(kind) .. "s", name = entry[kind .. "Name"],
        id = entry[kind .. "ID"], target = string.match(entry.File.Name, "^/.*") or folder .. entry.File.Name }
    end
  end
  return files
end

-- Each task has its files with its own owner and mode.
function stack.task_file(container, file) return "tasks/" .. container.service .. "/" .. file.kind .. "-" .. file.name end

function stack.find_task(containers, name)
  return (find(containers, function(container) return lib.label(container, "swarm.service.name") == name end))
end

-- Copies the secrets into the folder. Returns the part `stack` of the record, and what it lacks.
function stack.record(m, containers, folder)
  local raw, saved, lacking = { services = stack.list_services(m), networks = {}, secrets = {}, configs = {} }, {}, list{}
  if not raw.services[1] then return nil, lacking end
  local function read(kind, id)
    raw[kind][id] = raw[kind][id] or m:get("/" .. kind .. "/" .. id) or m.ctx.fail("The stack has changed. Try again")
  end
  for _, service in ipairs(raw.services) do
    local task = stack.find_task(containers, service.Spec.Name)
    lacking[#lacking + 1] = not task and "the image of " .. service.Spec.Name .. " (it has no task)" or nil
    for _, network in ipairs(service.Spec.TaskTemplate.Networks or {}) do read("networks", network.Target) end
    for _, file in ipairs(stack.list_files(service.Spec)) do
      read(file.kind, file.id)
      local source = task and m.root .. "/containers/" .. task.Id .. "/mounts/secrets/" .. file.id
      if source then m:run_script(copy_script, source, folder .. "/" .. stack.task_file(task, file)) end
      if source and file.kind == "secrets" and not saved[file.name] then
        m:run_script(copy_script, source, folder .. "/secrets/" .. file.name)
        saved[file.name] = file.id
      end
    end
  end
  local portable = swarm.portable_objects(map(raw, function(found) return values(found) end))
  for name in pairs(portable.secrets) do
    lacking[#lacking + 1] = not saved[name] and "the secret " .. name .. " (no task has it)" or nil
  end
  m:write(folder .. "/objects.json", swarm.to_sorted_json(portable))
  return { objects = portable, saved = saved, nodes = m.info.Swarm.Nodes }, lacking
end

-- `swarm init` would delete the state of a manager that has not loaded it.
function stack.find_obstacle(m, record)
  if m.info.Swarm.ControlAvailable then return nil end
  local has_state = m:ask_script([[ls -A "$1/swarm/raft" 2>/dev/null || true]], m.root) ~= ""
  if m.info.Swarm.LocalNodeState ~= "inactive" or has_state then return "This machine must be a working manager of its swarm." end
  return record.stack.nodes > 1 and "The stack ran in a swarm of " .. record.stack.nodes .. " machines. Join this one as a " ..
    "manager. If that swarm is lost, run docker swarm init here." or nil
end

local function list_present(m)
  return { networks = m:get "/networks", secrets = m:get "/secrets", configs = m:get "/configs", services = list{} }
end

local function plan(record, present)
  return swarm.plan_recreation(record.stack.objects, swarm.portable_objects(present), { given = record.stack.saved })
end

-- Creates the swarm, the configs and the secrets that are missing. Returns sentences about those that stay.
function stack.prepare(m, record)
  if not m.info.Swarm.ControlAvailable then
    local address = string.match(m.job.address or "", "^[%d.]+$")
    m:docker("swarm", "init", address and { "--advertise-addr", address } or list{})
  end
  local present, notes = list_present(m), list{}
  local todo = plan(record, present)
  for _, object in ipairs(filter(todo.create, function(one) return one.kind == "secrets" or one.kind == "configs" end)) do
    local body = copy(record.stack.objects[object.kind][object.name])
    body.Name = object.name
    if object.kind == "secrets" and not body.Driver then
      body.Data = m:ask("base64", "-w0", m.work .. "/quorate/secrets/" .. object.name)
    end
    m:post("/" .. object.kind .. "/create", body, "create " .. object.name)
  end
  for _, name in ipairs(todo.differ) do notes[#notes + 1] = "The present " .. name .. " stays, and differs from the backup." end
  for _, secret in ipairs(present.secrets) do
    local is_other = (record.stack.saved[secret.Spec.Name] or secret.ID) ~= secret.ID
    notes[#notes + 1] = is_other and "The present secret " .. secret.Spec.Name .. " stays, and can differ from the backup." or nil
  end
  for _, name in ipairs(todo.blocked) do notes[#notes + 1] = name .. " is not restored, because the backup lacks its secret." end
  return notes
end

-- A task would pull its tag again, and a loaded image has no digest of a registry. Only the ID keeps the image of the backup.
-- A new task would also get new anonymous volumes.
local function bind_to_backup(spec, task, record)
  local container = spec.TaskTemplate.ContainerSpec
  container.Image, container.Mounts = record.images[task.Image], lib.name_volumes(container.Mounts, task)
end

-- A new service would run its finished job again. Returns a sentence for such a service.
function stack.create_service(m, spec, has_run)
  if spec.Mode.ReplicatedJob or spec.Mode.GlobalJob then return "The job " .. spec.Name .. " needs a new deployment." end
  local is_held = not has_run and ((spec.TaskTemplate.RestartPolicy or {}).Condition or "any") ~= "any" and spec.Mode.Replicated
  if is_held then spec.Mode.Replicated.Replicas = 0 end
  m:post("/services/create", spec, "create the service " .. spec.Name)
  return is_held and spec.Name .. " had ended, so it has 0 replicas." or nil
end

function stack.create_services(m, record)
  local present, existing = list_present(m), map(stack.list_services(m), function(service) return service.Spec.Name end)
  local notes = list{ "The services are bound to this machine and to the images of the backup. Check the constraints in your " ..
                      "stack file before you deploy it." }
  for _, object in ipairs(plan(record, present).create) do
    if object.kind == "services" and not contains(existing, object.name) then
      local spec, missing = objects.with_ids(record.stack.objects.services[object.name], object.name, objects.ids_in(present))
      if not spec then m.ctx.fail(object.name .. " needs the " .. missing .. ", which is gone") end
      local task = stack.find_task(record.containers, object.name)
      if task then bind_to_backup(spec, task, record) end
      spec.TaskTemplate.Placement = { Constraints = list{ "node.id==" .. m.info.Swarm.NodeID } }
      notes[#notes + 1] = stack.create_service(m, spec, task ~= nil)
    end
  end
  return notes
end

return stack
