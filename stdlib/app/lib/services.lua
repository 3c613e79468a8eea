-- Creates the services of a stack, so that each task can start only where its data and its image are.

local lib, nodes, objects, stack = library "app", library "app/nodes", library "swarm/objects", library "app/stack"
local local_data, records, text = library "swarm/local_data", library "app/records", library "common/text"
local services = {}

local function set_constraints(spec, constraints)
  spec.TaskTemplate.Placement = spec.TaskTemplate.Placement or {}
  spec.TaskTemplate.Placement.Constraints = constraints
end

local function get_constraints(spec) return (spec.TaskTemplate.Placement or {}).Constraints or list{} end

local function is_subset(some, others) return all(some, function(id) return contains(others, id) end) end

-- Changes the constraints so that they lead to each of the `needed` nodes, and only to `allowed` ones. Constraints have no "or".
local function confine(spec, all_nodes, needed, allowed)
  local fitting = nodes.list_fitting(all_nodes, spec)
  if not is_subset(needed, fitting) or not any(fitting, function(id) return contains(allowed, id) end) then
    set_constraints(spec, list{})
    fitting = keys(all_nodes)
  end
  local others = filter(fitting, function(id) return not contains(allowed, id) end)
  if not others[1] then return end
  set_constraints(spec, concat(get_constraints(spec), not allowed[2] and "node.id==" .. allowed[1] or
    map(others, function(id) return "node.id!=" .. id end)))
end

-- `renamed`: the keys node.id and node.hostname → old value → new value
local function translate(spec, renamed)
  if not get_constraints(spec)[1] then return end
  set_constraints(spec, map(get_constraints(spec), function(constraint)
    local key, operator, value = string.match(constraint, "^%s*(.-)%s*([=!]=)%s*(.-)%s*$")
    local new = key and (renamed[string.lower(key)] or {})[string.lower(value)]
    return new and string.lower(new) ~= string.lower(value) and key .. operator .. new or constraint
  end))
end

local function list_renamed(m)
  local ids, hosts = {}, {}
  for _, own in pairs(m.all) do
    local former = nodes.find_former(own)
    if former then ids[former.id], hosts[string.lower(former.host)] = own.info.Swarm.NodeID, own.info.Name end
  end
  return { ["node.id"] = ids, ["node.hostname"] = hosts }
end

local function list_ids(machines) return map(machines, function(own) return own.info.Swarm.NodeID end) end

-- The machines that have got files of this service. Its volume can also be there without a task.
local function list_homes(m, name, spec)
  local mounts = spec.TaskTemplate.ContainerSpec.Mounts or list{}
  local function has_files(own, users)
    local layout = own:read_record().layout
    return any(users, function(mount)
      local source = mount.Name or mount.Source or ""
      return layout.sources[source] ~= nil or (layout.written or {})[source] ~= nil
    end)
  end
  local with_task = filter(values(m.all), function(own)
    local task = stack.find_task(own:read_record().containers, name)
    return task ~= nil and has_files(own, task.Mounts)
  end)
  if stack.find_task(m:read_whole().containers, name) then return with_task end
  return filter(values(m.all), function(own) return has_files(own, mounts) end)
end

-- Several tasks must not share the anonymous volumes of one of them.
local function has_one_task(spec, containers)
  return count(containers, function(container) return lib.label(container, "swarm.service.name") == spec.Name end) == 1 and
    ((spec.Mode.Replicated or {}).Replicas or 1) == 1
end

-- A task would pull its tag again, and a loaded image has no digest of a registry. Only the ID keeps the image of the backup.
-- But two image stores give it different IDs. A machine outside the members still has the image of its task, which is the same
-- only with a digest. → the machines to which the service must be confined, or nil
local function choose_image(m, spec, task, homes, runs_outside)
  local architecture = records.part_of(m:read_whole(), task).architecture
  local function find_id(own) return own.info.Architecture == architecture and own:read_record().images[task.Image] or nil end
  local holders = filter(values(m.all), find_id)
  if not holders[1] or not all(homes, find_id) then return nil end
  local ids, container = unique(map(holders, find_id)), spec.TaskTemplate.ContainerSpec
  if runs_outside and not string.find(container.Image, "sha256:") then
    for _, own in ipairs(holders) do
      if not own:get("/images/" .. container.Image .. "/json") then own:docker("tag", find_id(own), container.Image) end
    end
    return nil
  end
  container.Image = ids[2] and "quorate.invalid/restored:" .. string.sub(task.Image, 8) or ids[1]
  for _, own in ipairs(ids[2] and holders or {}) do own:docker("tag", find_id(own), container.Image) end
  return (ids[2] or not runs_outside) and holders or nil
end

-- A new service would run its finished job again. Returns a sentence for such a service.
local function create(m, spec, has_run)
  if spec.Mode.ReplicatedJob or spec.Mode.GlobalJob then return "The job " .. spec.Name .. " needs a new deployment." end
  local is_held = not has_run and ((spec.TaskTemplate.RestartPolicy or {}).Condition or "any") ~= "any" and spec.Mode.Replicated
  if is_held then spec.Mode.Replicated.Replicas = 0 end
  m:post("/services/create", spec, "create the service " .. spec.Name)
  return is_held and spec.Name .. " had ended, so it has 0 replicas." or nil
end

local function describe_constraints(spec, before, has_data)
  local now = table.concat(get_constraints(spec), ", ")
  return now ~= table.concat(before, ", ") and spec.Name .. " now has " .. (now ~= "" and "the constraints " .. now or
    "no constraint") .. (not has_data and ", and runs only where its image is. It can lack tasks until the next deployment." or
    ". Correct your stack file before you deploy it, or the service can start without its data.") or nil
end

-- A new node or service would give such a name another value.
local function fix_templates(mounts, task)
  for _, mount in ipairs(filter(mounts or list{}, function(one) return contains(one.Source or "", "{{") end)) do
    local used = find(task.Mounts, function(other) return other.Destination == lib.join("/", mount.Target) end) or {}
    mount.Source = used.Name or used.Source or mount.Source
  end
end

-- Data that the backup lacks stays where it is, so its service must stay, too. `holders`: see choose_image. → IDs, or nil
local function list_keepers(m, spec, holders)
  if spec.Mode.Global or not next(local_data.list_mounts { Spec = spec }) then return nil end
  local present = (m:read_json(m.former_file).places or {})[spec.Name] or list{}
  local saved = list_ids(filter(values(m.all), function(own)
    return stack.find_task(own:read_record().containers, spec.Name) ~= nil
  end))
  return lib.some(filter(lib.some(present) or saved, function(id) return not holders or contains(list_ids(holders), id) end))
end

-- → sentences
local function restore_service(m, spec, whole, all_nodes, renamed)
  local homes, before, notes = list_homes(m, spec.Name, spec), get_constraints(spec), list{}
  local task = stack.find_task(homes[1] and homes[1]:read_record().containers or whole.containers, spec.Name)
  local outside = (whole.outside or {})[lib.short_name(m.job.project, spec.Name)]
  local holders = task and choose_image(m, spec, task, homes, outside and not homes[1])
  local container = spec.TaskTemplate.ContainerSpec
  if task and has_one_task(spec, whole.containers) then
    container.Mounts = lib.name_volumes(container.Mounts, task) -- a new task would get new anonymous volumes
    fix_templates(container.Mounts, task)
  elseif task and lib.name_volumes(nil, task)[1] then
    notes[1] = spec.Name .. " gets new anonymous volumes, as after each update. The restored ones are unused."
  end
  translate(spec, renamed)
  local keepers = lib.some(list_ids(homes)) or list_keepers(m, spec, holders)
  local allowed = keepers or holders and list_ids(holders)
  local hosts = map(nodes.list_fitting(all_nodes, spec), function(id) return all_nodes[id].host end)
  local has_namesake = allowed and not allowed[2] and hosts[2] and #unique(concat(hosts, all_nodes[allowed[1]].host)) == 1 and
    table.concat(before, ",") == table.concat(get_constraints(spec), ",")
  if allowed then confine(spec, all_nodes, task and list_ids(homes) or {}, allowed) end
  notes[#notes + 1] = has_namesake and spec.Name .. " is bound to the ID of its node, because the swarm has an old record " ..
    "of the same name. Run swarm/clean-nodes before you deploy the stack again." or describe_constraints(spec, before, keepers)
  notes[#notes + 1] = outside and not (homes[1] or holders) and spec.Name .. " ran on " .. outside ..
    ", which is no member. So it uses the image " .. container.Image .. ", and quorate has not tested it there." or nil
  return concat(notes, list{ create(m, spec, task ~= nil or outside) })
end

local function list_names(m) return map(stack.list_services(m), function(service) return service.Spec.Name end) end

-- → sentences
function services.create(m, whole)
  local present, existing, notes = stack.list_present(m), list_names(m), nodes.restore_labels(m)
  local all_nodes, renamed = nodes.read(m), list_renamed(m)
  for _, object in ipairs(stack.plan(whole, present).create) do
    if object.kind == "services" and not contains(existing, object.name) then
      local spec, missing = objects.with_ids(whole.stack.objects.services[object.name], object.name, objects.ids_in(present))
      if not spec then m.ctx.fail(object.name .. " needs the " .. missing .. ", which is gone") end
      notes = concat(notes, restore_service(m, spec, whole, all_nodes, renamed))
    end
  end
  return concat(notes, "The services that run only on members are bound to the images of the backup, until you deploy the " ..
    "stack again.")
end

local function list_tasks(m, name)
  return m:get("/tasks?filters=" .. library "docker".quoted(json.encode { service = list{ name } })) or list{}
end

-- → the name of each service → the IDs of the nodes that run its tasks
function services.read_places(m, present)
  local is_ready = to_map(present[1] and m:get "/nodes" or list{}, "ID", function(node) return node.Status.State == "ready" end)
  return to_map(present, function(service) return service.Spec.Name end, function(service)
    return unique(map(filter(list_tasks(m, service.ID), function(task)
      return task.Status.State == "running" and task.DesiredState == "running" and is_ready[task.NodeID]
    end), "NodeID"))
  end)
end

-- Only an image shows the volumes that it declares.
local function may_have_anonymous_volume(m, container)
  local mounts = container.Mounts or list{}
  if any(mounts, function(mount) return mount.Type == "volume" and (mount.Source or "") == "" end) then return true end
  local image = values(m:each(function(own) return own:get("/images/" .. container.Image .. "/json") end))[1]
  return not image or any((image.Config or {}).Volumes or {}, function(_, path)
    return not any(mounts, function(mount) return lib.join("/", mount.Target) == lib.join("/", path) end)
  end)
end

-- What the removal of the present services can lose. quorate has no shell outside the members.
-- → a question or "", and sentences on the data that stays there
function services.describe_losses(m, whole)
  local present, ids, all_nodes = stack.list_services(m), list_ids(values(m.all)), nodes.read(m)
  local places, blocked, sentences = services.read_places(m, present), stack.plan(whole, stack.list_present(m)).blocked, list{}
  local left = list{}
  for _, spec in ipairs(map(present, "Spec")) do
    local outside = filter(places[spec.Name], function(id) return not contains(ids, id) end)
    local hosts = outside[1] and text.few_names(map(outside, function(id) return nodes.name(all_nodes[id]) end))
    local mounts = keys(local_data.list_mounts { Spec = spec })
    if outside[1] and mounts[1] and stack.find_task(whole.containers, spec.Name) then
      left[#left + 1] = "The data that " .. spec.Name .. " had on " .. hosts .. " stays there, in " .. text.names(mounts) .. "."
      sentences[#sentences + 1] = spec.Name .. " RUNS on " .. hosts .. ", which is no member, and can have newer data there. " ..
        "The restore gives it the data of the backup instead. To keep the present data, add this machine to `members`, and " ..
        "run diagnose. "
    end
    if contains(blocked, spec.Name) then
      sentences[#sentences + 1] = "The restore removes " .. spec.Name .. ", and cannot create it again, because the backup " ..
        "lacks its secret. You must then deploy it. "
    elseif outside[1] and may_have_anonymous_volume(m, spec.TaskTemplate.ContainerSpec) then
      sentences[#sentences + 1] = "If " .. spec.Name .. " has anonymous volumes on " .. hosts .. ", the restore DELETES them. " ..
        "To keep them, first add this machine to `members`. "
    end
  end
  return table.concat(sentences), left
end

-- Why the newest task of this service has not started, or nil.
function services.read_error(m, service)
  local name = find(list_names(m), function(one) return lib.short_name(m.job.project, one) == service end)
  local failed = sorted(filter(name and list_tasks(m, name) or list{}, function(task) return task.Status.Err end), "CreatedAt")
  return failed[1] and text.without_credentials(failed[#failed].Status.Err)
end

-- → the command that releases it
local function hold(spec)
  local replicas = (spec.Mode.Replicated or {}).Replicas
  if replicas then
    spec.Mode.Replicated.Replicas = 0
    return "docker service scale " .. spec.Name .. "=" .. replicas
  end
  set_constraints(spec, concat(get_constraints(spec), "node.id==held"))
  return "docker service update --constraint-rm node.id==held " .. spec.Name
end

-- Fails unless each volume or path of its arguments has data.
local data_script = [[
for source; do
  case $source in /*) ;; *) source=$(docker volume inspect -f '{{or (index .Options "device") .Mountpoint}}' "$source") ;; esac
  [ -f "$source" ] || [ "$(ls -A "$source")" ] || exit
done
]]

local function find_data(m, sources)
  return list_ids(filter(values(m.all), function(own)
    return own.info.Swarm.NodeID ~= "" and own:try(concat("sh", "-ec", data_script, "sh", sources), { reads = true }).ok
  end))
end

-- Creates the services that app.stop has removed. A machine can have joined since, so each must stay with its data. → sentences
function services.bring_back(m, former)
  local existing, all_nodes, notes = list_names(m), nodes.read(m), list{}
  for _, spec in ipairs(filter(former.services, function(one) return not contains(existing, one.Name) end)) do
    local task, container = stack.find_task(former.containers, spec.Name), spec.TaskTemplate.ContainerSpec
    local places, before = (former.places or {})[spec.Name] or list{}, get_constraints(spec)
    if task and has_one_task(spec, former.containers) then container.Mounts = lib.name_volumes(container.Mounts, task) end
    local sources = keys(local_data.list_mounts { Spec = spec })
    local will_run = spec.Mode.Global or spec.Mode.Replicated and spec.Mode.Replicated.Replicas > 0
    local homes = sources[1] and will_run and (lib.some(places) or find_data(m, sources))
    if homes and homes[1] then confine(spec, all_nodes, places, homes) end
    notes[#notes + 1] = describe_constraints(spec, before, true)
    notes[#notes + 1] = homes and not homes[1] and spec.Name .. " stays held, because no machine has its data. To start it " ..
      "empty: " .. hold(spec) .. "." or nil
    notes[#notes + 1] = create(m, spec, task ~= nil or places[1] ~= nil)
  end
  return notes
end

-- → service → the machines on which a task must run again
function services.list_awaited(m)
  local awaited = {}
  for name, spec in pairs(m:read_whole().stack.objects.services) do
    local homes = stack.find_task(m:read_whole().containers, name) and list_homes(m, name, spec)
    awaited[lib.short_name(m.job.project, name)] = homes and map(map(homes, "job"), "node")
  end
  return awaited
end

return services
