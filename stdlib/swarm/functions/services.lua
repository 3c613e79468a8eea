-- Functions about the health of services. lib/health.lua judges a service.

local health, text = library "swarm/health", library "common/text"
local identity, placement = library "swarm/identity", library "swarm/placement"
local waiting_data = library "swarm/waiting_data"
local services = {}

services.service_health = func {
  public = true,
  summary = "service_health(swarm, name) → {judgement, fault, evidence, since, nodes}, or nil if there is no such service. " ..
            "judgement: " ..
    "healthy, finished, starting, updating, paused, rolled_back, restarting, unplaceable, rejected, failed or unknown",
  call = function(s, name)
    local service = s.services[name]
    if not service then return nil end
    local r, nodes = { evidence = list{} }, {}
    r.judgement, r.fault = health.judge(service)
    for i, p in ipairs(health.problems(service)) do
      r.evidence[i] = p.what
      if p.since and (not r.since or p.since < r.since) then r.since = p.since end
      for _, node in ipairs(p.nodes or {}) do nodes[node] = true end
    end
    r.nodes = keys(nodes)
    return r
  end,
}

services.has_all_tasks = func {
  summary = "has_all_tasks(swarm, service) → whether all tasks of the service run on ready nodes or have finished, without a crash loop",
  call = function(s, name)
    local service = s.services[name]
    return service ~= nil and not health.lacks_tasks(service)
  end,
}

-- The text never claims that a node runs no tasks. The swarm can start more tasks before the node leaves.
services.task_loss = func {
  public = true,
  summary = "task_loss(swarm, name) → a sentence without a full stop, for the note of a step in which this node leaves the " ..
            "swarm. An example is \"This stops 2 tasks of web and 1 task of db\"",
  call = function(s, name)
    local id, tasks, with_volumes = (s.engines[name] or {}).node_id, list{}, list{}
    local numbers = copy(seen(s.engines[name] or {}, "tasks") or {})
    for service, x in pairs(id and seen(s, "services") or {}) do
      numbers[service] = (x.spread or {})[id] or numbers[service]
      if numbers[service] and x.local_volume then with_volumes[#with_volumes + 1] = service end
    end
    for service, n in pairs(numbers) do tasks[#tasks + 1] = n .. text.plural(n, " task of ", " tasks of ") .. service end
    local own = identity.node_id(s.engines[name] or {})
    local sentences = list{ "This stops " .. (#tasks > 0 and text.names(tasks) or "all tasks on the node") }
    if #with_volumes > 0 then sentences[2] = "The local volumes of " .. text.names(with_volumes) .. " stay on " .. name end
    -- The ID of a node that joins in the same plan is only a placeholder.
    sentences[#sentences + 1] = type(own) == "string" and placement.describe_bound_services(s, name, own) or nil
    return table.concat(sentences, ". ")
  end,
}

services.underreplicated_services = func {
  public = true,
  summary = "underreplicated_services(swarm) → the services that lack tasks or are in a crash loop, as sorted texts such as \"web 3/4\". " ..
    "Jobs and finished services are left out",
  call = function(s) return health.labels(s, health.survey(s).lacking) end,
}

services.lacking_services = func {
  summary = "lacking_services(swarm) → underreplicated_services, without those that wait for their data",
  call = function(s) return health.labels(s, waiting_data.without_waiting(s, health.survey(s).lacking)) end,
}

services.tasks_may_start = func {
  summary = "tasks_may_start(swarm) → whether a service lacks tasks, and the swarm has a node that may take them",
  call = function(s)
    return any(waiting_data.without_waiting(s, health.survey(s).lacking), function(name)
      local has_one_home = #(s.services[name].homes or {}) == 1 -- otherwise the next task can find its path on another node
      local is_blocked = any(health.problems(s.services[name]), function(p)
        return p.kind == "blocked" or p.kind == "ended" or p.kind == "mount" and has_one_home
      end)
      return not (is_blocked or placement.lacks_node(s, s.services[name]))
    end)
  end,
}

services.faulty_services = func {
  public = true,
  summary = "faulty_services(swarm) → the services and jobs with a fault, as sorted texts such as \"web 3/4\". Services that " ..
            "are only " ..
    "starting or being updated are left out",
  call = function(s) return health.labels(s, health.survey(s).faulty) end,
}

-- A service that restarts in a loop runs its tasks only by chance.
services.steady_tasks = func {
  summary = "steady_tasks(swarm) → running_tasks without the services that restart in a loop, or nil if the services are unknown",
  call = function(s)
    if not (swarm.has_quorum(s) and seen(s, "services")) then return nil end
    return filter(swarm.running_tasks(s), function(_, name) return not health.is_looping(s.services[name]) end)
  end,
}

-- A service that only starts slowly must not fail each nightly run.
services.describe_new_failures = func {
  summary = "describe_new_failures(swarm, before) → a sentence about the services with a fault that run fewer tasks than in " ..
    "`before` (from steady_tasks), or \"\". Without `before`, each service that lacks tasks because of a fault counts",
  call = function(s, before)
    local without = before and waiting_data.without_homeless or waiting_data.without_waiting
    local names = filter(without(s, health.survey(s).lacking), function(name)
      local service = s.services[name]
      return (not before or service.running < (before[name] or 0)) and any(health.problems(service), health.is_fault)
    end)
    return #names == 0 and "" or "Services whose tasks cannot run: " .. table.concat(health.labels(s, names), ", ") .. "."
  end,
}

services.stuck_services = func {
  public = true,
  summary = "stuck_services(swarm) → sorted names of the services that lack tasks although nothing is missing, so that a restart can " ..
    "help. Services with a paused update, or with running tasks that have local volumes, are left out",
  call = function(s)
    return filter(health.survey(s).lacking, function(name) return health.is_stuck(s.services[name]) end)
  end,
}

services.can_restart = func {
  summary = "can_restart(swarm, name) → whether a restart can help this service. A restart can help if the tasks are stuck, or if they have ended and the restart policy does not start them again",
  call = function(s, name) return s.services[name] ~= nil and health.can_restart(s.services[name]) end,
}

services.have_ended = func {
  summary = "have_ended(swarm, names) → whether the tasks of all these services have ended, so that only a restart starts them",
  call = function(s, names)
    return all(names, function(name)
      local problems = s.services[name] and health.problems(s.services[name]) or list{}
      return #problems > 0 and all(problems, function(p) return p.kind == "ended" end)
    end)
  end,
}

services.restart_fix = func {
  summary = "restart_fix(swarm, tried) → a fix that restarts the services for which a restart can help, without those in " ..
            "`tried`; or nil",
  call = function(s, tried)
    local names = filter(health.survey(s).lacking, function(name)
      return health.can_restart(s.services[name]) and not contains(tried or {}, name)
    end)
    return #names > 0 and { advice = "To restart the tasks", runbook = "swarm/repair-services", inputs = { services = names } } or
      nil
  end,
}

services.restart_loss = func {
  summary = "restart_loss(swarm, name) → what a restart of this service can lose, as a note, or \"\"",
  call = function(s, name)
    local service, r = s.services[name], list{}
    if not service then return "" end
    if health.risks_data(service) then
      local nodes = map(keys(service.spread or {}), function(id) return lib.label(s.nodes[id] or {}, id) end)
      r[1] = "Its local volumes stay on " .. text.few_names(sorted(nodes)) .. ", so a task that moves STARTS WITHOUT ITS DATA"
    end
    local judgement = health.judge(service)
    if judgement == "paused" then
      r[#r + 1] = "This continues its paused update, and can stop the tasks that still work"
    elseif judgement == "finished" then
      r[#r + 1] = "Its tasks have finished, and do their work again"
    elseif health.lacks_tasks(service) and not health.can_restart(service) then
      r[#r + 1] = "It lacks tasks already, so the new tasks may not start"
    end
    return table.concat(r, ". ")
  end,
}

-- This is the state in which a new task would break the rule swarm.local_volume.
services.second_start_risk = func {
  summary = "second_start_risk(swarm, names, attested) → why a new task of one of these services could run beside its old " ..
    "task, with another volume; or \"\"",
  call = function(s, names, attested)
    for _, name in ipairs(names) do
      local service = s.services[name]
      if service and service.running < service.desired and seen(service, "local_volume") then
        local is_attested = {}
        for _, label in ipairs(attested) do is_attested[label] = true end
        local node, id = lib.hidden_node(s, s.nodes, is_attested)
        if node then
          return name .. " has local volumes and lacks tasks, which " .. lib.label(node, id) .. " (" .. node.state ..
            ") may still run"
        end
      end
    end
    return ""
  end,
}

local most_causes = 30

-- Services with the same cause share a line, so that people read each cause only once.
services.missing_tasks = func {
  public = true,
  summary = "missing_tasks(swarm) → why services lack tasks or fail, and what a person can do: a text with a line for each cause",
  call = function(s)
    local names, causes = {}, list{}
    local function add(name, cause)
      if not names[cause] then names[cause], causes[#causes + 1] = list{}, cause end
      table.insert(names[cause], name)
    end
    for _, name in ipairs(health.survey(s).notable) do
      local service = s.services[name]
      if health.lacks_tasks(service) or select(2, health.judge(service)) then
        local problems = health.causes(service)
        for _, p in ipairs(problems) do add(name, p.what .. ". " .. p.next) end
        if #problems == 0 then add(name, "its tasks have not started yet. Look at its tasks: docker service ps --no-trunc " .. name) end
      end
    end
    local lines = map(take(causes, most_causes), function(cause, i)
      return "(" .. i .. ") " .. table.concat(names[cause], ", ") .. ": " .. cause
    end)
    if #causes > most_causes then lines[#lines + 1] = "There are " .. #causes - most_causes .. " more causes." end
    return table.concat(lines, "\n")
  end,
}

services.describe_rollback = func {
  summary = "describe_rollback(swarm, name) → the notes for the rollback of a service with `failed_update`",
  call = function(s, name)
    local service = s.services[name]
    local update, cause = service.failed_update or {}, find(health.causes(service), health.is_fault) or health.causes(service)[1]
    return list{ cause and "Now " .. cause.what or "",
                 "It gets its settings from before " .. string.gsub(string.sub(update.began or "", 1, 16), "T", " ") .. " UTC" ..
                   (update.image and ", with the image " .. update.image or ""),
                 service.has_data and "The new version can have converted its data, so keep a copy of the data first" or "" }
  end,
}

services.describe_refused_rollbacks = func {
  summary = "describe_refused_rollbacks(swarm, names) → sentences about these services that quorate does not roll back, or \"\"",
  call = function(s, names)
    local sentences = list{}
    for _, name in ipairs(names) do
      local update = (s.services[name] or {}).failed_update
      sentences[#sentences + 1] = not update and "No update explains a fault of " .. name .. "." or
        update.obstacle and "quorate offers no rollback of " .. name .. ", because " .. update.obstacle .. "." or nil
    end
    return table.concat(sentences, " ")
  end,
}

services.unproven_services = func {
  summary = "unproven_services(swarm, names) → those of these services whose tasks have not stayed up since their rollback",
  call = function(s, names) return filter(names, function(name) return (s.services[name] or {}).is_unproven end) end,
}

services.awaits_proof = func {
  summary = "awaits_proof(swarm, names) → whether one of unproven_services has no fault beyond a single failure",
  call = function(s, names)
    return any(swarm.unproven_services(s, names), function(name)
      return all(health.problems(s.services[name]), function(p) return p.kind == "failure" or not health.is_fault(p) end)
    end)
  end,
}

services.after_tasks_restarted = func {
  summary = "after_tasks_restarted(swarm, name[, update]) → the predicted state after the new tasks of this service have started",
  call = function(s, name, update)
    s = copy(s)
    local service = s.services[name] or {}
    service.running, service.update, service.waiting, service.problems = service.desired, update or "completed", nil, nil
    return s
  end,
}

services.unknown_services = func {
  summary = "unknown_services(swarm, names) → the names in `names` that are not services of the swarm",
  call = function(s, names)
    return filter(names, function(name) return s.services[name] == nil end)
  end,
}

return services
