-- The objects of a Swarm stack. A backup has them in the format of swarm/export-objects, beside a folder with the secrets.

local lib, nodes, text = library "app", library "app/nodes", library "common/text"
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

-- Asks the manager. → { services, portable, machines }, or nil without a service
function stack.read(m)
  local raw = { services = stack.list_services(m), networks = {}, secrets = {}, configs = {} }
  if not raw.services[1] then return nil end
  local function read(kind, id)
    raw[kind][id] = raw[kind][id] or m:get("/" .. kind .. "/" .. id) or m.ctx.fail("The stack has changed. Try again")
  end
  for _, service in ipairs(raw.services) do
    for _, network in ipairs(service.Spec.TaskTemplate.Networks or {}) do read("networks", network.Target) end
    for _, file in ipairs(stack.list_files(service.Spec)) do read(file.kind, file.id) end
  end
  return { services = raw.services, portable = swarm.portable_objects(map(raw, function(found) return values(found) end)),
           machines = nodes.read(m) }
end

-- → the part `stack` of a record
function stack.describe(found)
  return { objects = found.portable, saved = {}, nodes = count(found.machines), machines = found.machines }
end

-- The same for one machine, whose secrets it copies into the backup.
function stack.record(m, found, containers)
  local record, folder = stack.describe(found), m.work .. "/quorate"
  record.node_id = m.info.Swarm.NodeID
  m:run { "rm", "-rf", folder .. "/tasks", folder .. "/secrets" }
  for _, service in ipairs(found.services) do
    local task = stack.find_task(containers, service.Spec.Name)
    for _, file in ipairs(task and stack.list_files(service.Spec) or {}) do
      local source = m.root .. "/containers/" .. task.Id .. "/mounts/secrets/" .. file.id
      m:run_script(copy_script, source, folder .. "/" .. stack.task_file(task, file))
      if file.kind == "secrets" and not record.saved[file.name] then
        m:run_script(copy_script, source, folder .. "/secrets/" .. file.name)
        record.saved[file.name] = file.id
      end
    end
  end
  m:write(folder .. "/objects.json", swarm.to_sorted_json(found.portable))
  return record
end

-- What none of these records has. `head`: the answer of the manager.
function stack.list_lacks(m, found, records, head)
  local lacking = list{}
  for name in pairs(found.portable.services) do
    local service = lib.short_name(m.job.project, name)
    local host = (head.outside or {})[service]
    if not any(records, function(record) return stack.find_task(record.containers, name) ~= nil end) then
      local unsaved = filter(values(not host and head.swarm and head.swarm.writes[service] or {}), function(source)
        local is_anonymous = string.find(source, "^[^/]*:") ~= nil
        return not is_anonymous and not any(records, function(record)
          return record.layout.sources[source] or record.layout.written[source] or record.layout.links[source]
        end)
      end)
      lacking[#lacking + 1] = "the image of " .. name .. (unsaved[1] and " and its data in " .. text.names(unsaved) or "") ..
        (host and ", and any anonymous volume (it runs outside the members)" or " (it has no task)")
    end
  end
  for name in pairs(found.portable.secrets) do
    local is_saved = any(records, function(record) return record.stack.saved[name] ~= nil end)
    lacking[#lacking + 1] = not is_saved and "the secret " .. name .. " (no task on a member has it)" or nil
  end
  return lacking
end

function stack.find_obstacle(m, record)
  if m.info.Swarm.ControlAvailable then return nil end
  if m.info.Swarm.LocalNodeState ~= "inactive" or nodes.has_manager_state(m) then
    return "This machine must be a working manager of its swarm."
  end
  return record.stack.nodes > 1 and "The stack ran in a swarm of " .. record.stack.nodes .. " machines. Join this one as a " ..
    "manager. If that swarm is lost, run docker swarm init here." or nil
end

function stack.list_present(m)
  return { networks = m:get "/networks", secrets = m:get "/secrets", configs = m:get "/configs", services = list{} }
end

function stack.plan(record, present)
  return swarm.plan_recreation(record.stack.objects, swarm.portable_objects(present), { given = record.stack.saved })
end

-- Creates the swarm, the configs and the secrets that are missing. Returns sentences about those that stay.
function stack.prepare(m, record)
  if not m.info.Swarm.ControlAvailable then
    local address = string.match(m.job.address or "", "^[%d.]+$")
    m:docker("swarm", "init", address and { "--advertise-addr", address } or list{})
    m.info = m:get "/info"
  end
  local present, notes = stack.list_present(m), list{}
  local todo = stack.plan(record, present)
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

return stack
