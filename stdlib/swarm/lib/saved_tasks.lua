-- Saves the tasks that no manager knows, before a step stops them. They have the only copy of their definitions, configs and
-- secrets. The folder has a file for swarm/recreate-objects. `tasks`: results of task_data.read for one node.

local last_probe, script, text = library "swarm/last_probe", library "swarm/save_tasks.sh", library "common/text"
local placement, task_data, task_store = library "swarm/placement", library "swarm/task_data", library "swarm/task_store"
local lib = {}

local prefix = "/swarm.quorate-tasks-"

local promised = {} -- by name: the tasks of this node that a plan of this process has said that it saves

function lib.list_promised() return keys(promised) end

function lib.can_save(node) return (last_probe.engine(node) or {}).swarm_dir == "present" end

-- The sentences for a plan. `tasks_by_node` has only the nodes with such tasks.
function lib.describe(tasks_by_node, is_waived)
  local function names(nodes)
    local tasks = list{}
    for _, node in ipairs(nodes) do table.move(tasks_by_node[node], 1, #tasks_by_node[node], #tasks + 1, tasks) end
    return text.names(task_data.service_names(tasks), 20)
  end
  local saving = filter(keys(tasks_by_node), function(node) return not is_waived and lib.can_save(node) end)
  local losing, r = filter(keys(tasks_by_node), function(node) return not contains(saving, node) end), list{}
  if #losing > 0 then
    r[1] = (is_waived and "This" or "Without a root shell on " .. text.few_names(losing) .. ", this") ..
      " LOSES the definitions and secrets of " .. names(losing) .. "."
  end
  for _, node in ipairs(saving) do promised[node] = tasks_by_node[node] end
  local root = saving[1] and last_probe.engine(saving[1]).root_dir
  if not all(saving, function(node) return last_probe.engine(node).root_dir == root end) then root = "DATA-ROOT" end
  r[#r + 1] = saving[1] and "First saves " .. names(saving) .. ", with secrets and configs, in " .. root .. prefix .. "* on " ..
    text.few_names(saving) .. "."
  return r
end

-- The nodes of the running tasks of each service: { [service ID] = list of names }. `answers`: from task_data.read_members.
function lib.find_replicas(answers)
  local r = {}
  for name, tasks in pairs(answers) do
    for _, task in ipairs(tasks or {}) do
      r[task.service_id] = r[task.service_id] or list{}
      table.insert(r[task.service_id], name)
    end
  end
  return r
end

-- A new swarm knows neither the old node ID nor where the data is. `nodes`: those of the service's tasks.
local function bind_to_machine(stored, host, nodes, notes)
  local template = stored.TaskTemplate
  local old = (template.Placement or {}).Constraints or list{}
  local kept = filter(old, function(source) return not placement.needs_id({ constraints = { source } }, stored.node_id) end)
  local has_data = stored.slot and #library "swarm/scheduler".local_volumes{ Spec = stored } > 0
  if #kept < #old or has_data and all(nodes, function(name) return name == nodes[1] end) then
    template.Placement = template.Placement or {}
    template.Placement.Constraints = concat(kept, list{ "node.hostname==" .. host })
    notes[#notes + 1] = "objects.json gives " .. stored.Name .. " the constraint node.hostname==" .. host .. ", so that it " ..
      "finds its data. If the swarm has this service already, it stays unchanged, and can run WITHOUT this data."
  elseif has_data then
    notes[#notes + 1] = stored.Name .. " has local data on several nodes. Give it a constraint, or it can start without it."
  end
end

-- → the lists for swarm.portable_objects, the labels that the node has had, and remarks
local function rebuild(ctx, node, e, tasks, replicas)
  local raw, labels, notes = { networks = list{}, configs = list{}, secrets = list{}, services = list{} }, {}, list{}
  local definitions = task_store.read(ctx, node, e.root_dir, tasks)
  for _, name in ipairs(task_data.service_names(tasks)) do
    local stored = definitions[name]
    if stored and not stored.is_job then
      local nodes = replicas[find(tasks, function(task) return task.service == name end).service_id] or list{ node }
      local constraints = (stored.TaskTemplate.Placement or {}).Constraints
      for key, value in pairs(placement.needed_labels{ constraints = constraints }) do labels[key] = value end
      bind_to_machine(stored, e.host, nodes, notes)
      for _, network in ipairs(stored.networks or {}) do
        network.Scope, network.Driver, raw.networks[#raw.networks + 1] = "swarm", network.Driver or "overlay", network
      end
      raw.services[#raw.services + 1] = { Spec = {
        Name = name, Labels = stored.Labels, TaskTemplate = stored.TaskTemplate, EndpointSpec = stored.EndpointSpec,
        Mode = stored.slot and { Replicated = { Replicas = #nodes } } or { Global = {} } } }
      notes[#notes + 1] = stored.unknown[1] and name .. " lacks these settings: " .. table.concat(stored.unknown, ", ") .. "."
    else
      notes[#notes + 1] = "objects.json LACKS " .. name .. ", because " ..
        (stored and "it is a job" or "quorate could not read its task") .. ". See inspect.json."
    end
  end
  return raw, labels, notes
end

-- → what `docker inspect` prints, { [secrets/NAME or configs/NAME] = { container, id } }, and the services whose containers have
-- all ended; or nil and the reason
local function inspect(ctx, node, root, tasks)
  local containers, files, is_running = list{}, {}, {}
  for _, task in ipairs(tasks) do
    local got = ctx.docker(node):get("/containers/" .. task.container .. "/json", { timeout = 20, newest_api = true })
    if not got.ok and got.status ~= 404 then return nil, library "swarm".request_text("GET /containers/ID", got) end
    local stored, why = "{}", nil -- a container that has ended has no secrets any more
    if got.ok and got.body.State.Running then
      is_running[task.service] = true
      stored, why = ctx.read(node, root .. "/containers/" .. task.container .. "/config.v2.json")
    end
    if not stored then return nil, why end
    containers[#containers + 1], stored = got.ok and got.body or nil, json.decode(stored)
    for kind, folder in pairs{ Secret = "secrets/", Config = "configs/" } do
      for _, used in ipairs(filter(stored[kind .. "References"] or list{}, "File")) do
        files[folder .. used[kind .. "Name"]] = { container = task.container, id = used[kind .. "ID"] }
      end
    end
  end
  return containers, files, filter(task_data.service_names(tasks), function(name) return not is_running[name] end)
end

local function name_of_service(service) return service.Spec.Name end

local function write_guide(node, host, labels, notes)
  local deploy = { runbook = "swarm/recreate-objects", inputs = { file = "saved/objects.json", secrets = "saved/secrets" } }
  local lines = list{ "quorate has saved these services before it stopped their tasks on " .. node .. ".",
                      "The folder has secrets in plain text.", "" }
  if next(labels) then
    lines = concat(lines, list{ "First give " .. node .. " its labels. Run on a manager:", "",
                                "  " .. swarm.label_command(host, labels), "" })
  end
  lines = concat(lines, list{
    "To deploy the services again, copy this folder to the machine of quorate as `saved`, and run there:", "",
    "  " .. suggest(deploy), "",
    "If other nodes have such a folder, too, use each of them, the oldest first.",
    "The number of replicas is that of the tasks that still ran. Settings for updates and logins to registries are missing.",
    "Labels and constraints are those of the start of each task. The service can have had newer ones.",
    "inspect.json has the output of docker inspect, also with the names of anonymous volumes.",
    "When the services work, delete the folder and its copies." }, notes)
  return table.concat(lines, "\n") .. "\n"
end

-- For a run: fails if the tasks cannot be saved. `tasks` is false if the engine has not listed them. `replicas`: from
-- lib.find_replicas. `waiver`: how to continue without. `is_only_copy`: no backup and no other swarm takes the place of these
-- services, so their absence stays a fault. → a line for the output `kept`, or nil
function lib.save(ctx, node, tasks, replicas, waiver, is_only_copy)
  local function fail(why)
    return ctx.fail(node .. ": quorate could not save its tasks, and has not stopped them (" .. tostring(why) ..
      "). Repair this, and try again. To LOSE their definitions and secrets instead, " .. waiver)
  end
  local running = task_data.service_names(tasks or {})
  tasks = tasks and concat(tasks, filter(promised[node] or list{}, function(task) return not contains(running, task.service) end))
  if tasks and #tasks == 0 or not lib.can_save(node) and not promised[node] then return nil end
  if not tasks then return fail("its engine does not list them") end
  if not lib.can_save(node) then return fail("it cannot read the files of the engine now") end
  local e = last_probe.engine(node)
  local folder, names = e.root_dir .. prefix .. ctx.run.since, text.few_names(task_data.service_names(tasks))
  local kept = "on " .. node .. ": " .. folder .. ", with " .. names .. " and their secrets. See its README"
  if contains(e.saved_tasks or {}, folder) then return kept end
  local function run(verb, arguments, input)
    local argv = concat(list{ "sh", "-c", script, "quorate", verb, folder }, arguments)
    local done = ctx.exec{ argv = argv, on = node, stdin = input, timeout = 120 }
    if not done.ok then fail(done.message) end
  end
  local containers, files, ended = inspect(ctx, node, e.root_dir, tasks)
  if not containers then return fail(files) end
  local raw, labels, notes = rebuild(ctx, node, e, tasks, replicas or {})
  if #ended > 0 then
    notes[#notes + 1] = "The tasks of " .. text.names(ended) .. " ended before the save, so the folder can LACK their secrets " ..
      "and configs."
    kept = "on " .. node .. ": " .. folder .. ", with " .. names .. ". " .. notes[#notes] .. " See its README"
  end
  local arguments = list{ e.root_dir }
  for path, file in pairs(files) do table.move({ file.container, file.id, path }, 1, 3, #arguments + 1, arguments) end
  run("begin", arguments)
  for path in pairs(files) do
    local kind, name = string.match(path, "^(%l+)/(.*)$")
    local spec = { Name = name }
    if kind == "configs" then
      local content, why = ctx.read(node, folder .. ".part/" .. path)
      spec.Data = base64.encode(content or fail(why))
    end
    table.insert(raw[kind], { Spec = spec })
  end
  run("write", list{ "inspect.json" }, json.encode(containers))
  run("write", list{ "objects.json" }, swarm.to_sorted_json(swarm.portable_objects(raw)))
  run("write", list{ "README" }, write_guide(node, e.host, labels, notes))
  if is_only_copy then run("write", list{ "missing" }, table.concat(map(raw.services, name_of_service), "\n")) end
  run("finish", list{})
  ctx.log(node .. ": quorate has saved " .. names .. " in " .. folder)
  return kept
end

return lib
